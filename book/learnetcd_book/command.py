"""`learnetcd book`: build the chapters into a book of web pages on this machine.

    $ learnetcd book --open

All pages are written to one folder and built by Sphinx. The MyST-NB extension reads the chapters,
which are notebooks with stored outputs, and the furo theme adapts the pages to both phones and wide
displays. Neither the build nor the finished book loads fonts, scripts, a search service or anything
else from the internet. A failing cell or a broken link stops the build.

Left out: a command to publish the book. It is a static folder that any web server can serve.
"""

from __future__ import annotations

import io
import os
import shutil
import tempfile
import webbrowser
from argparse import Namespace
from collections.abc import Callable, Iterable
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import TypeVar

from learnetcd.errors import UserError
from learnetcd.simulator.language.library import scene_names
from learnetcd.widgets import scripts
from learnetcd_book import registers, scene_pages
from learnetcd_lessons.content import claims
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Played
from learnetcd_lessons.grading.judging import to_open
from learnetcd_lessons.jupyter.lab import needs
from learnetcd_lessons.terminal import pages

HERE = Path(__file__).parent
Made = TypeVar("Made")


def run(args: Namespace) -> int:
    """Build the book, and print its location."""
    out = Path(args.folder)
    refuse_unless_ours(out)
    make(out)
    index = (out / "index.html").resolve()
    print(f"Built the book: {index}")
    if args.open:
        webbrowser.open(index.as_uri())
    return 0


def refuse_unless_ours(out: Path) -> None:
    """Check that the extra is installed and that the folder holds no unrelated files."""
    needs("book", "sphinx", "myst_nb", "furo", "anywidget", "griffe")
    if out.is_dir() and any(out.iterdir()) and not (out / ".buildinfo").is_file():
        raise UserError(f"{out} is not empty and is not a book. Choose another folder.")


def make(out: Path, *, has_python: bool = False) -> None:
    """Write the pages to a temporary folder, and let Sphinx build the book from it."""
    from sphinx.application import Sphinx  # from the `book` extra

    warnings = io.StringIO()
    with tempfile.TemporaryDirectory(prefix="learnetcd-book-") as name:
        work = Path(name)
        source, html = work / "source", work / "html"
        write_source(source, has_python=has_python)
        Sphinx(
            source, source, html, work / "doctrees", "html", status=None, warning=warnings,
            parallel=os.cpu_count() or 1,
        ).build()  # fmt: skip
        if found := warnings.getvalue().strip():
            raise UserError(f"Sphinx reported problems:\n{found}")
        # Not built in place, because MyST-NB leaves a folder of its own next to the output.
        shutil.copytree(html, out, dirs_exist_ok=True)


def write_source(source: Path, *, has_python: bool) -> None:
    """Write the Sphinx source folder: settings, pages, style sheets and scripts."""
    from learnetcd.widgets import looks  # these imports need the `book` extra
    from learnetcd_book import api_reference

    shutil.copytree(HERE / "pages", source)
    shutil.copy(HERE / "conf.py", source)
    shutil.copytree(HERE / "theme", source / "_static")
    runs = {**(scene_pages.runs() if has_python else {}), **recorded_runs()}
    numbers = [chapter.number for chapter in chapters()]
    texts = {
        **dict(on_all_cores(page, numbers)),
        **registers.lists(),
        **dict(on_all_cores(scene_pages.thumbnail_file, scene_names() if has_python else ())),
        "lists/election.md": scene_pages.OPENING,
        **api_reference.pages(),
        **(scene_pages.pages() if has_python else {"lists/start.md": "", "lists/files.md": ""}),
        **{f"_static/runs/{name}.js": text for name, text in runs.items()},
        "_static/widget.css": looks.style_sheet(),
        "_static/book.js": script(has_python=has_python),
    }
    for name, text in texts.items():
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_text(text, encoding="utf-8")


def on_all_cores(make: Callable[..., Made], *arguments: Iterable[object]) -> list[Made]:
    """Map a function over its arguments in parallel, preserving their order."""
    with ProcessPoolExecutor() as pool:
        return [*pool.map(make, *arguments)]


def page(number: int) -> tuple[str, str]:
    """Return the name and contents of a chapter's file."""
    from learnetcd_book.chapter_page import chapter_page  # needs the `book` extra

    chapter = chapter_by_number(number)
    return f"{chapter.slug}.ipynb", chapter_page(chapter)


def recorded_runs() -> dict[str, str]:
    """The runs that a reader can step through, each as a script of its own."""
    named = {name: chapter.number for chapter in chapters() for name in chapter.scenes_played()}
    in_appendix = (part.scene for part in claims.parts() if isinstance(part, Played))
    named = dict.fromkeys(in_appendix, chapters()[0].number) | named  # all are library scenes
    return dict(zip(named, on_all_cores(recorded_run, named, named.values()), strict=True))


def recorded_run(name: str, number: int) -> str:
    """The script of a run that the chapter of this number shows."""
    from learnetcd_book import frames  # needs the `book` extra

    chapter = chapter_by_number(number)
    return frames.file_of(name, pages.played(chapter.scene(name)), to_open(chapter, name))


def script(*, has_python: bool) -> str:
    """Bundle the widget's script with the code that replaces a notebook kernel (`theme/`).

    A page that is opened as a local file may not load modules, so the module is inlined as a
    constant.
    """
    widget = f"const {{ widget, Predictions }} = {scripts.script('stage/page.js')}.default;"
    flag = f"const HAS_PYTHON = {'true' if has_python else 'false'};"
    names = ("python.js", "work.js", "book.js") if has_python else ("book.js",)
    answering = [(HERE / "theme" / name).read_text(encoding="utf-8") for name in names]
    return "(() => {\n" + "\n".join([widget, flag, *answering]) + "})();\n"
