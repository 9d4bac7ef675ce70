"""`learnetcd site`: build the whole course as a static site for any web server.

    $ learnetcd site etcd-course
    $ python3 -m http.server -d etcd-course

The site extends the book with a page for each scene, a page for shared runs, every chapter's
notebook, the lectures' slides, the PDF, and Python in the browser, which makes each stepper as
capable as a notebook's. The pages load nothing from outside the folder.
"""

import shutil
from argparse import Namespace
from functools import partial
from pathlib import Path

from learnetcd.util.edits import use_original
from learnetcd.util.platforms import shell_command
from learnetcd_book import code_editor, command, notebook_lab, python_runtime, teach_page
from learnetcd_book.workspace import Workspace, workspace
from learnetcd_lessons.jupyter.lab import require_optional_dependencies


def run(args: Namespace) -> int:
    """Build the site, and print how to view it."""
    use_original()
    out = Path(args.folder)
    require_optional_dependencies("site", "jupyterlite_core", "jupyterlite_pyodide_kernel")
    command.check_output_folder(out)
    with workspace("site") as work:
        # A program that calls this function may omit these two options.
        source_url = getattr(args, "source_url", None) or ""
        base_url = getattr(args, "base_url", None) or ""
        html = command.build(work, has_python=True, source_url=source_url, base_url=base_url)
        teach_page.add_files(work, html)
        add_python(work, html, args.pyodide)
        shutil.copytree(html, out, dirs_exist_ok=True)
    print(f"Built the site in {out}. To view it: python3 -m http.server -d {shell_command(out)}")
    return 0


def add_python(work: Workspace, html: Path, pyodide: Path | None) -> None:
    """Add the Python runtime, the code editor and JupyterLite to the pages."""
    python = html / "_static" / "python"
    runtime_folder = pyodide.resolve() if pyodide else None
    origin = str(runtime_folder)  # a different Pyodide makes the first two steps run again
    notebooks = {path.name: path.read_text("utf-8") for path in work.folder.glob("notebooks/*")}
    add_lab = partial(
        notebook_lab.install_jupyterlite, html / "lab", "../_static/python", notebooks
    )
    work.run_once("Adding Python", origin, partial(python_runtime.install_runtime, python, pyodide))
    work.run_once("Adding JupyterLite", origin, add_lab)
    if pyodide is None:  # with a folder, the build needs no npm
        add_editor = partial(code_editor.install_editor, html / "_static" / "editor")
        work.run_once("Adding the editor", inputs="", work=add_editor)
    python_runtime.pack_source(python / python_runtime.SOURCE)  # a chapter may have changed
    notebook_lab.update(html / "lab", python, notebooks)
