"""What the book does without Python. `tests/lab/site/` tests what it shares with the site."""

import subprocess
import sys
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.stepping.stage import Stage
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd_book import frames
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.jupyter import lab
from learnetcd_lessons.terminal import pages as guiding
from tests.book.links import ONLY_ON_THE_SITE, broken_links, read_pages, resolve, size_of
from tests.book.sample_book import CHAPTER


def build(folder: Path, *command: str) -> Path:
    out = folder / "out"
    # In a process of its own: Sphinx warns of changes to come in its extensions.
    done = subprocess.run(
        [sys.executable, "-m", *command, str(out)],
        env=lab.environment() | {"XDG_CACHE_HOME": str(folder / "cache")},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, "")
    assert f"Built the book: {out / 'index.html'}" in done.stdout
    assert {path.name for path in folder.iterdir()} == {"cache", "out"}
    return out


def test_the_book_needs_neither_python_nor_the_sites_pages(tmp_path: Path):
    book = build(tmp_path, "tests.book.sample_book")
    assert "HAS_PYTHON = false" in (book / "_static/book.js").read_text()
    assert (book / "_static/runs/split.js").is_file()
    pages = read_pages(book, has_scenes=False)
    targets = {resolve(name, link) for name, page in pages.items() for link in page.links}
    assert f"{CHAPTER.slug}.html" in targets
    assert [target for target in targets if target.startswith(ONLY_ON_THE_SITE)] == []


def test_the_whole_book_is_small_and_has_no_broken_link(tmp_path: Path):
    book = build(tmp_path, "learnetcd", "book")
    assert broken_links(read_pages(book, has_scenes=False)) == []
    assert size_of(book) < 1_000_000 * len(chapters()) + 5_000_000  # the manual and the search


def test_a_recorded_run_is_what_the_widget_would_show_at_each_step():
    def listings(page):
        return [block["code"] for block in page["blocks"] if "code" in block]

    scene = chapter_by_number(3).scene("first-leader")
    script = frames.record_stage(Stage(guiding.played(scene)), has_code=True)["stage"]
    bridge = StageBridge.for_session(guiding.played(scene))
    bridge.execute({"do": "tab", "words": "code"})
    assert len(script["beats"]) > 5
    assert any(map(listings, script["code"]))
    for beat, code in zip(script["beats"], script["code"], strict=True):
        shown = bridge.script()
        assert shown["beats"][shown["number"] - shown["first"]] == beat
        assert listings(shown["pane"]["page"]) == listings(code)
        bridge.execute({"do": "next"})


def test_building_into_a_nonempty_folder_is_rejected(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    (tmp_path / "mine.txt").write_text("mine")
    assert main(["book", str(tmp_path)]) == 2
    assert "is not empty" in capsys.readouterr().err
