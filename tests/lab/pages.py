"""Pages with a stepper, as in the book, without the minutes that Sphinx takes."""

from pathlib import Path

from learnetcd.stepping.stage import Stage
from learnetcd.views.widgets.styles import page_style_sheet
from learnetcd_book import frames, progress, source_files
from learnetcd_book.workspace import build_version
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal import pages
from tests.support.paths import ROOT

PAGE = """<!doctype html><meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<link rel="stylesheet" href="_static/widget.css"><link rel="stylesheet" href="_static/book.css">
<link rel="stylesheet" href="_static/playground.css">
<script defer src="_static/progress.js"></script><script defer src="_static/book.js"></script>
<body data-theme="light" style="margin: 0">{body}"""


def write_pages(folder: Path, bodies: dict[str, str]) -> None:
    """Write pages by their names, with the run `first-leader`."""
    session = pages.played(chapter_by_number(3).scene("first-leader"))
    command = "learnetcd tui --scene first-leader"
    run = frames.run_script("first-leader", Stage(session), command, has_python=False)
    texts = {
        **{name: PAGE.format(body=body) for name, body in bodies.items()},
        "_static/widget.css": page_style_sheet(),
        **{
            f"_static/{name}": (ROOT / "book/learnetcd_book/theme" / name).read_text("utf-8")
            for name in ("book.css", "playground.css")
        },
        "_static/book.js": source_files.bundle_script(has_python=False),
        "_static/progress.js": progress.script(has_python=False),
        "_static/version.txt": build_version(),
        "_static/runs/first-leader.js": run,
    }
    for name, text in texts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
