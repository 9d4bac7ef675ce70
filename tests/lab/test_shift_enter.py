"""After Shift+Enter, a cell's output is in view. Nothing else moves the page."""

import json
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from learnetcd_lessons.jupyter.notebook import markdown_cell
from tests.lab.conftest import jupyter_server, notebook
from tests.lab.test_lab import IDLE

WAIT = "while not os.path.exists('go'):\n    time.sleep(0.05)\nos.remove('go')\n"
CELLS = [
    "import os, time\nfrom learnetcd_lessons.jupyter.cells import Lesson\n"
    'lesson = Lesson(3)\nlesson.quiz("split")',
    'lesson.predict("next_leader")',
    'print("verdict", "\\ndetail" * 100)',
    WAIT + 'print("late", "\\ndetail" * 100)',
]
PROSE = "A paragraph.\n\n" * 12

COUNT_SCROLLS = """
window.scrolls = 0;
const scrollBy = Element.prototype.scrollBy;
Element.prototype.scrollBy = function (...options) {
  window.scrolls += 1;
  scrollBy.apply(this, options);
};
"""
"""JupyterLab's own scrolling uses other methods."""

FRAMES = """async () => {
  for (let frame = 0; frame < 30; frame++) await new Promise(requestAnimationFrame);
}"""
OUTPUT_TOP = """output =>
  output.getBoundingClientRect().top -
  output.closest('.jp-WindowedPanel-outer').getBoundingClientRect().top
"""


@pytest.fixture
def chapter(tmp_path: Path, page: Page):
    """An open notebook on a laptop's screen, with prose after each cell."""
    contents = notebook(CELLS)
    prose = [markdown_cell(PROSE) | {"id": f"prose-{number}"} for number in range(len(CELLS))]
    pairs = zip(contents["cells"], prose, strict=True)
    contents["cells"] = [cell for pair in pairs for cell in pair]
    path = tmp_path / "home" / "run.ipynb"
    path.parent.mkdir()
    path.write_text(json.dumps(contents))
    page.set_viewport_size({"width": 1366, "height": 768})
    page.add_init_script(COUNT_SCROLLS)
    with jupyter_server(tmp_path) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        yield path


def test_shift_enter_moves_on_from_a_widget_instead_of_discarding_it(chapter: Path, page: Page):
    page.keyboard.press("Shift+Enter")
    quiz = page.locator(".le-stage.quiz")
    quiz.locator(".options button").first.click()
    cells = page.locator(".jp-Cell")
    expect(cells.first).to_contain_class("jp-mod-active")
    for number in 1, 2:
        page.keyboard.press("Shift+Enter")
        expect(cells.nth(number)).to_contain_class("jp-mod-active")
    page.keyboard.press("Shift+Enter")
    expect(page.locator(".predicts")).to_be_visible()
    expect(cells.first.locator(".jp-InputPrompt")).to_have_text("[1]:")


def test_only_shift_enter_brings_an_output_into_view(chapter: Path, page: Page):
    def output(text):
        return page.locator(".jp-OutputArea").filter(has_text=text)

    def press(*keys):
        for key in keys:
            page.keyboard.press(key)
            page.evaluate(FRAMES)

    def scrolls_until_the_late_output():
        page.evaluate("scrolls = 0")
        chapter.with_name("go").touch()
        expect(output("late")).to_be_attached()
        page.wait_for_function(IDLE)
        page.evaluate(FRAMES)
        return page.evaluate("scrolls")

    press("Shift+Enter")
    expect(page.locator(".le-stage.quiz")).to_be_in_viewport(ratio=0.99)
    press("Shift+Enter", "Shift+Enter")
    expect(page.locator(".predicts")).to_be_in_viewport(ratio=0.99)
    press("Shift+Enter", "Shift+Enter")
    expect(output("verdict")).to_be_attached()
    page.evaluate(FRAMES)
    assert 0 <= output("verdict").evaluate(OUTPUT_TOP) < 20

    press("Shift+Enter", "Shift+Enter")
    assert scrolls_until_the_late_output() > 0
    assert 0 <= output("late").evaluate(OUTPUT_TOP) < 20

    press("ArrowUp", "Shift+Enter", "ArrowUp", "ArrowUp")  # the student moves on
    assert scrolls_until_the_late_output() == 0

    press("ArrowDown", "Shift+Enter")
    page.mouse.move(800, 400)
    page.mouse.wheel(0, -600)
    page.evaluate(FRAMES)
    assert scrolls_until_the_late_output() == 0

    page.get_by_role("menuitem", name="Run", exact=True).click()
    page.evaluate("scrolls = 0")
    page.locator(".lm-Menu").get_by_text("Run All Cells", exact=True).click()
    expect(output("late")).not_to_be_attached()
    chapter.with_name("go").touch()
    expect(output("late")).to_be_attached()
    page.evaluate(FRAMES)
    assert page.evaluate("scrolls") == 0

    press("Control+s")
    page.wait_for_function("!jupyterapp.shell.currentWidget.context.model.dirty")
    page.reload()
    page.wait_for_function("document.documentElement.dataset.followsOutputs")
    page.evaluate(FRAMES)
    assert page.evaluate("scrolls") == 0
