"""The README's screenshots of a notebook and a lecture: `make picture`.

pytest runs this file only when it is named, and supplies the browser and the servers.
"""

import shutil

import pytest
from playwright.sync_api import expect

from tests.lab.conftest import jupyter_server
from tests.lab.test_class import lecture
from tests.lab.test_lab import IDLE, run_cell
from tests.support.paths import ROOT

__all__ = ["lecture"]

CHAPTER = "01_a_first_cluster.ipynb"
PYTHON_CELL = 2


def test_chapter_1_shows_a_cluster(page, tmp_path):
    (tmp_path / "home").mkdir()
    shutil.copy(ROOT / "notebooks" / CHAPTER, tmp_path / "home")
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1100, "height": 850})
    with jupyter_server(tmp_path) as url:
        page.goto(url.replace("run.ipynb", CHAPTER))
        page.wait_for_function(IDLE)
        page.evaluate("window.jupyterapp.commands.execute('application:toggle-left-area')")
        run_cell(page, PYTHON_CELL)
        player = page.locator(".le-stage").first
        expect(player.locator(".leader")).to_have_count(1)
        player.evaluate("player => player.closest('.jp-Cell').scrollIntoView()")
        expect(player.get_by_text("Why?")).to_be_in_viewport()
        page.wait_for_function(IDLE)
        page.screenshot(path=ROOT / "docs/notebook.png", animations="disabled")


@pytest.mark.parametrize("lecture", ["election"], indirect=True)
def test_the_election_lecture_asks_its_first_question(lecture, page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1280, "height": 720})
    page.goto(lecture.window.address)
    expect(page.locator("#slide img")).to_be_visible()
    for _ in range(5):
        page.keyboard.press("PageDown")
    expect(page.locator("#question")).to_contain_text("When does S2 become the leader?")
    expect(page.locator("#options li").last).to_be_in_viewport(ratio=1)
    page.screenshot(path=ROOT / "docs/lecture.png", animations="disabled")
