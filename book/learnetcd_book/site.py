"""`learnetcd site`: build the whole course as a static site for any web server.

    $ learnetcd site etcd-course
    $ python3 -m http.server -d etcd-course

The site extends the book with a page for each scene, a page for shared runs, every chapter's
notebook, and Python in the browser, which makes each stepper as capable as a notebook's. The pages
load nothing from outside the folder.
"""

from __future__ import annotations

from argparse import Namespace
from pathlib import Path

from learnetcd_book import code_editor, command, notebook_lab, python_runtime
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.jupyter.lab import needs
from learnetcd_lessons.jupyter.notebook import file_name, text_of


def run(args: Namespace) -> int:
    """Build the site, and print how to view it."""
    out = Path(args.folder)
    needs("site", "jupyterlite_core", "jupyterlite_pyodide_kernel")
    command.refuse_unless_ours(out)
    command.make(out, has_python=True)
    python_runtime.add_to(out / "_static" / "python", args.pyodide)
    if args.pyodide is None:  # with a folder, the build needs no npm
        code_editor.add_to(out / "_static" / "editor")
    notebooks = {file_name(chapter): text_of(chapter) for chapter in chapters()}
    notebook_lab.add_to(out / "lab", "../_static/python", notebooks)
    print(f"Built the site in {out}. To view it: python3 -m http.server -d {out}")
    return 0
