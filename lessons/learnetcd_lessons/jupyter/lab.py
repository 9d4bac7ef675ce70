"""`learnetcd lab`: open the chapters as JupyterLab notebooks in the learner's folder.

    $ learnetcd lab raft

The notebooks are written next to the exercise files and belong to the learner, so an existing
notebook is never overwritten. To regenerate one, delete it and run the command again.

When run from a JupyterLab cell or terminal, for example on a school's JupyterHub, the command only
writes the notebooks: `!learnetcd lab raft`.

Left out: Jupyter configuration. The user's own settings apply, and running `jupyter lab` in that
folder is equivalent.
"""

from __future__ import annotations

import os
import sys
from argparse import Namespace
from importlib.util import find_spec
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.extras import how_to_add
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter import notebook

FOLDER = "learnetcd-lessons"
"""The default name of a new folder."""
INSIDE = ("JUPYTER_SERVER_URL", "JPY_SESSION_NAME")
"""The environment variables that JupyterLab sets in its terminals and notebooks."""


def run(args: Namespace) -> int:
    """Prepare the folder, then exec JupyterLab so that it receives signals directly."""
    needs("lab", "jupyterlab")
    print("Preparing the notebooks. The first time, this takes about half a minute.", flush=True)
    here = prepared(args.folder)
    if args.port is None and any(name in os.environ for name in INSIDE):
        print(f"The notebooks are in {here}. Open them in this JupyterLab.")
        return 0
    words = [sys.executable, "-m", "jupyterlab", f"--ServerApp.root_dir={here}"]
    words += [f"--{app}.default_url={first_page(here)}" for app in ("ServerApp", "LabApp")]
    if os.geteuid() == 0:  # usual in a container, but Jupyter refuses to run without this flag
        words.append("--allow-root")
    if args.no_browser:
        words.append("--no-browser")
    if args.port is not None:
        words.append(f"--port={args.port}")
    sys.stdout.flush()
    os.execve(sys.executable, words, environment())


def first_page(here: Path) -> str:
    """Return the URL path at which JupyterLab opens the notebook of chapter 1."""
    path = folder.home(here, chapters()[0]) / notebook.file_name(chapters()[0])
    return f"/lab/tree/{path.relative_to(here).as_posix()}"


def environment() -> dict[str, str]:
    """The environment for kernels: cells can import learnetcd even if it is not installed."""
    return os.environ | {"PYTHONPATH": os.pathsep.join(filter(None, sys.path))}


def prepared(name: str | None) -> Path:
    """The learner's folder, with a notebook for each chapter."""
    try:
        here = Path(name).resolve() if name else folder.find(Path())
    except UserError:
        here = Path(FOLDER).resolve()
    folder.start(here)
    for chapter in chapters():
        path = folder.home(here, chapter) / notebook.file_name(chapter)
        if not path.exists():
            folder.write(path, notebook.text_of(chapter, in_folders=True))
    return here


def needs(extra: str, *modules: str) -> None:
    """Raise an error with installation instructions if one of the extra's modules is missing."""
    missing = [module for module in modules if find_spec(module) is None]
    if missing:
        raise UserError(
            f"Required packages are missing: {', '.join(missing)}. "
            f"To install them, run: {how_to_add(extra)}"
        )
