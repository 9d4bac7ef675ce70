"""`learnetcd book`: the chapters as a book of web pages, made on this machine.

    $ learnetcd book --open

All pages go into one folder, which Sphinx builds: the extension MyST-NB reads the chapters, which
are notebooks with their outputs, and the theme furo fits the pages to a phone and to a wide screen.
Neither the build nor the finished book loads anything from the internet: no fonts, no scripts, no
search service. A cell that fails or a link without a target stops the build.

Left out: a command to publish the book. It is a folder of files, which any web server can serve.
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
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.grading.judging import to_open
from learnetcd_lessons.jupyter.lab import needs
from learnetcd_lessons.terminal import pages

HERE = Path(__file__).parent
Made = TypeVar("Made")


def run(args: Namespace) -> int:
    """Make the book, and say where it is."""
    out = Path(args.folder)
    refuse_unless_ours(out)
    make(out)
    index = (out / "index.html").resolve()
    print(f"The book is there: {index}")
    if args.open:
        webbrowser.open(index.as_uri())
    return 0


def refuse_unless_ours(out: Path) -> None:
    """Refuse to write without the extra, or into a folder with other things in it."""
    needs("book", "sphinx", "myst_nb", "furo", "anywidget", "griffe")
    if out.is_dir() and any(out.iterdir()) and not (out / ".buildinfo").is_file():
        raise UserError(f"{out} is a folder with other things in it; name another one.")


def make(out: Path, *, has_python: bool = False) -> None:
    """Write the pages to a temporary folder, and let Sphinx build the book from it."""
    from sphinx.application import Sphinx  # of the extra `book`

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
            raise UserError(f"The book has mistakes:\n{found}")
        # Not built in place: MyST-NB leaves a folder of its own beside the book.
        shutil.copytree(html, out, dirs_exist_ok=True)


def write_source(source: Path, *, has_python: bool) -> None:
    """A folder as Sphinx wants it: settings, pages, style sheets and scripts."""
    from learnetcd.widgets import looks  # of the extra `book`, as what needs it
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
    """What a function makes of each of its arguments, in their order."""
    with ProcessPoolExecutor() as pool:
        return [*pool.map(make, *arguments)]


def page(number: int) -> tuple[str, str]:
    """The file of a chapter, by its name."""
    from learnetcd_book.chapter_page import chapter_page  # of the extra `book`, too

    chapter = chapter_by_number(number)
    return f"{chapter.slug}.ipynb", chapter_page(chapter)


def recorded_runs() -> dict[str, str]:
    """The runs that a reader can step through, each as a script of its own."""
    named = {name: chapter.number for chapter in chapters() for name in chapter.scenes_played()}
    return dict(zip(named, on_all_cores(recorded_run, named, named.values()), strict=True))


def recorded_run(name: str, number: int) -> str:
    """The script of a run that the chapter of this number shows."""
    from learnetcd_book import frames  # of the extra `book`, too

    chapter = chapter_by_number(number)
    return frames.file_of(name, pages.played(chapter.scene(name)), to_open(chapter, name))


def script(*, has_python: bool) -> str:
    """The widget's own script, and what answers it in place of a notebook (`theme/`).

    A page that was opened as a file may not load modules; so the module becomes a constant.
    """
    widget = f"const widget = {scripts.script('stage/widget.js')}.default;"
    flag = f"const HAS_PYTHON = {'true' if has_python else 'false'};"
    names = ("python.js", "work.js", "book.js") if has_python else ("book.js",)
    answering = [(HERE / "theme" / name).read_text(encoding="utf-8") for name in names]
    return "(() => {\n" + "\n".join([widget, flag, *answering]) + "})();\n"
