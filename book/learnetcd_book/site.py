"""`learnetcd site`: the whole course as one folder of web pages, for any web server.

    $ learnetcd site etcd-course
    $ python3 -m http.server -d etcd-course

The site is the book, with more: a page for each scene, a page for links to a run, the notebooks of
all chapters, and Python in the browser, so that each stepper does all that a notebook's does. No
request leaves the folder.
"""

from __future__ import annotations

from argparse import Namespace
from pathlib import Path

from learnetcd_book import code_editor, command, notebook_lab, python_runtime
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.jupyter.lab import needs
from learnetcd_lessons.jupyter.notebook import text_of


def run(args: Namespace) -> int:
    """Make the site, and say how to look at it."""
    out = Path(args.folder)
    needs("site", "jupyterlite_core", "jupyterlite_pyodide_kernel")
    command.refuse_unless_ours(out)
    command.make(out, has_python=True)
    python_runtime.add_to(out / "_static" / "python", args.pyodide)
    if args.pyodide is None:  # with a folder, the build needs no npm
        code_editor.add_to(out / "_static" / "editor")
    notebooks = {f"{chapter.slug}.ipynb": text_of(chapter) for chapter in chapters()}
    notebook_lab.add_to(out / "lab", "../_static/python", notebooks)
    print(f"The site is in {out}. To look at it: python3 -m http.server -d {out}")
    return 0
