"""A method's check in JupyterLab, on a laptop's screen."""

import json

from playwright.sync_api import expect

from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import folder
from tests.lab.conftest import PAGE_ERRORS, jupyter_server, notebook
from tests.lab.test_lab import IDLE, run_cell, save_screenshot

CELLS = [
    "from learnetcd_lessons.jupyter.cells import Lesson\nlesson = Lesson(7)",
    folder.code_stub(*exercise_by_id("7.5")),
    'lesson.check("append", handle_append)',
]


def test_the_verdict_its_hint_and_next_fit_together(page, tmp_path):
    folder.start(tmp_path / "home", only=[])
    (tmp_path / "home" / "run.ipynb").write_text(json.dumps(notebook(CELLS)))
    page.set_viewport_size({"width": 1366, "height": 768})
    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        for number in range(len(CELLS)):
            run_cell(page, number)
        verdict = page.get_by_text("Not yet:")
        next_button = page.frame_locator("iframe").get_by_role("button", name="Next")
        expect(next_button).to_be_visible()
        assert page.evaluate("document.activeElement.tagName") != "IFRAME"
        verdict.evaluate("element => element.scrollIntoView()")
        save_screenshot(page, "a failed check")
        expect(verdict).to_be_in_viewport(ratio=0.95)
        expect(next_button).to_be_in_viewport(ratio=0.95)
        expect(page.get_by_text("Hint 2")).to_be_hidden()
        page.get_by_text("Hint 1").click()
        expect(page.get_by_text("Hint 2")).to_be_visible()
    assert not PAGE_ERRORS
