"""`learnetcd book`: build the chapters into a book of web pages on this machine.

    $ learnetcd book --open

All pages are written to one folder and built by Sphinx. The MyST-NB extension reads the chapters,
which are notebooks with stored outputs, and the furo theme adapts the pages to both phones and wide
displays. Neither the build nor the finished book loads fonts, scripts, a search service or anything
else from the internet. A failing cell or a broken link stops the build.
"""

import io
import os
import shutil
import webbrowser
from argparse import Namespace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.edits import use_original
from learnetcd.util.progress import show_elapsed
from learnetcd_book.printed import command as printed
from learnetcd_book.workspace import Workspace, build_version, workspace
from learnetcd_lessons.jupyter.lab import require_optional_dependencies


def run(args: Namespace) -> int:
    """Build the book, and print its location."""
    use_original()
    # A program that calls this function may omit the options of the printed book.
    if getattr(args, "pdf", False):
        return printed.run(args)
    if getattr(args, "chapters", None) or getattr(args, "paper", None):
        raise UserError("--chapters and --paper apply only to the printed book. Add --pdf.")
    out = Path(args.folder)
    check_output_folder(out)
    with workspace("book") as work:
        shutil.copytree(build(work, has_python=False), out, dirs_exist_ok=True)
    index = (out / "index.html").resolve()
    print(f"Built the book: {index}")
    if args.open:
        webbrowser.open(index.as_uri())
    return 0


def check_output_folder(out: Path) -> None:
    """Check that the extra is installed and that the folder holds no unrelated files."""
    require_optional_dependencies("book", "sphinx", "myst_nb", "furo", "anywidget", "griffe")
    has_files = out.is_dir() and any(out.iterdir())
    if has_files and not (out / ".buildinfo").is_file():  # Sphinx writes this file in every book
        raise UserError(f"{out} is not empty and is not a book. Choose another folder.")


def build(work: Workspace, *, has_python: bool, source_url: str = "", base_url: str = "") -> Path:
    """Let Sphinx build the pages that have changed, and return the folder of all pages."""
    from sphinx.application import Sphinx  # these imports need the `book` extra
    from sphinx.builders.html import StandaloneHTMLBuilder

    from learnetcd_book import redirects, search_page, source_files

    source_files.write(work, has_python=has_python, source_url=source_url)
    source, html, doctrees = (work.folder / name for name in ("source", "html", "doctrees"))
    # After a failed build, read all pages again: Sphinx warns only about the pages that it reads.
    if not work.is_up_to_date("Sphinx", inputs=""):
        shutil.rmtree(doctrees, ignore_errors=True)
    warnings = io.StringIO()
    with show_elapsed("Building the pages"), work.stamp_on_success("Sphinx", inputs=""):
        sphinx = Sphinx(
            srcdir=source,
            confdir=source,
            outdir=html,
            doctreedir=doctrees,
            buildername="html",
            status=None,
            warning=warnings,
            parallel=os.cpu_count() or 1,
            confoverrides={"html_context": {"base_url": base_url}},
        )
        assert isinstance(sphinx.builder, StandaloneHTMLBuilder)
        sphinx.builder.search = False  # see `search_page`
        sphinx.connect("html-page-context", prepare_page)
        sphinx.build()
        if problems := warnings.getvalue().strip():
            raise UserError(f"Sphinx reported problems:\n{problems}")
    python_names = [
        (name, f"{target.docname}.html#{target.node_id}")
        for name, target in sorted(sphinx.env.domains.python_domain.objects.items())
    ]
    work.write({f"html/{search_page.PATH}": search_page.index_script(source, python_names)})
    moved = redirects.pages(has_scenes=has_python)
    work.write({f"html/{path}": text for path, text in moved.items()})
    return html


def prepare_page(
    _sphinx: object, page: str, _template: str, context: dict[str, object], _doctree: object
) -> str | None:
    """Add the build's version to a page's context. Return its template, or None for the default."""
    if page in ("index", "search"):
        context["build_version"] = build_version()
    return "start.html" if page == "index" else None
