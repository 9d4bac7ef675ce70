"""A saved notebook reopens with its pictures and answers, and one button makes it live again."""

import json
import re
from pathlib import Path

import pytest
from nbconvert import HTMLExporter
from playwright.sync_api import Page, expect

from learnetcd_lessons.grading import folder
from learnetcd_lessons.jupyter.notebook import markdown_cell
from tests.lab.conftest import FRONT_ENDS, external_requests, jupyter_server, notebook
from tests.lab.test_lab import IDLE, save_screenshot

CELLS = [
    "from learnetcd_lessons.jupyter.cells import Lesson\n\nlesson = Lesson(3)",
    'lesson.quiz("split")',
    'lesson.predict("next_leader")',
    'lesson.open("split_vote")',
]
MAX_NOTEBOOK_BYTES = 40_000
RECORD_COMMANDS = """() => {
  window.commands = [];
  jupyterapp.commands.commandExecuted.connect((_, { id }) => commands.push(id));
}"""


def chapter_text() -> str:
    """A notebook with these cells, and with prose after them that fills the window."""
    chapter = notebook(CELLS)
    chapter["cells"].append(markdown_cell("A paragraph.\n\n" * 40) | {"id": "prose"})
    return json.dumps(chapter)


def cell(page: Page, number: int):
    """A cell, which Jupyter draws only near the visible part of the page."""
    found = page.locator(".jp-CodeCell").filter(has_text=CELLS[number].split("\n")[0])
    found.evaluate("node => node.scrollIntoView()")
    return found


def run_all_cells(page: Page) -> None:
    page.locator(".jp-InputPrompt").first.click()  # the menu acts on what has the focus
    page.get_by_role("menuitem", name="Run", exact=True).click()
    page.locator(".lm-Menu").get_by_text("Run All Cells", exact=True).click()


def work(page: Page, name: str) -> None:
    """The first sitting: a wrong answer to the quiz, a right prediction, and a solved exercise."""
    page.emulate_media(reduced_motion="reduce")
    run_all_cells(page)
    expect(page.locator(".le-stage")).to_have_count(3)
    quiz = cell(page, 1)
    quiz.locator(".options button").nth(0).click()
    expect(quiz.locator(".feedback.wrong")).to_be_visible()
    expect(quiz.locator(".feedback")).to_contain_text("The next cell shows this run.")
    save_screenshot(page, f"{name} 1 quiz")
    cell(page, 2).get_by_role("button", name="S2, follower").click()
    cell(page, 2).locator(".predicts").press("End")
    cell(page, 2).get_by_role("button", name="Next question").click()
    for member in ("S1", "S2", "S3"):
        cell(page, 3).get_by_role("button", name=f"{member}, follower").click()
        cell(page, 3).get_by_role("button", name="Time out").click()
        expect(cell(page, 3).get_by_role("button", name=f"{member}, candidate")).to_be_visible()
    expect(cell(page, 3).locator(".le-still .right")).to_be_attached()
    expect(page.locator(".le-still:visible")).to_have_count(0)


def save_from_the_prompt(page: Page) -> None:
    """Of the prompt's keys, only Ctrl+S reaches Jupyter, which must expose `jupyterapp`."""
    prompt = cell(page, 3).get_by_label("etcdctl command")
    page.evaluate(RECORD_COMMANDS)
    for key in ("Shift+Enter", "x", "Control+s"):
        prompt.press(key)
    page.wait_for_function("commands.includes('docmanager:save')")  # autosave runs no command
    assert [name for name in page.evaluate("commands") if name.startswith("notebook:")] == []


def expect_stills(page: Page, name: str) -> None:
    expect(cell(page, 1).get_by_text("You chose A. Incorrect.")).to_be_visible()
    save_screenshot(page, f"{name} 2 stills")
    expect(cell(page, 2).locator(".le-still").get_by_text("1: B ✓")).to_be_visible()
    expect(cell(page, 3).locator(".le-still .right")).to_be_visible()
    assert cell(page, 3).locator("img").evaluate("image => image.decode().then(() => true)")
    expect(page.locator(".jp-OutputArea-output.lm-Panel:visible")).to_have_count(0)
    save_screenshot(page, f"{name} 3 stills")


def resume(page: Page, name: str) -> None:
    """The second sitting continues where the first one ended."""
    cell(page, 2).get_by_role("button", name="Continue from here").click()
    question = page.locator(".predicts .question")
    expect(question).to_contain_text("2 of")
    expect(question).to_be_in_viewport()
    expect(page.locator(".predicts .earlier")).to_contain_text("1: B ✓")
    save_screenshot(page, f"{name} 4 resumed")
    if name == "jupyterlite":  # the site does not expose `jupyterapp`
        expect(page.get_by_text("Python (Pyodide) | Idle")).to_be_visible()
    else:
        page.wait_for_function(IDLE)
    expect(cell(page, 3).locator(".le-stage")).to_have_count(0)  # a later cell has not run
    cell(page, 3).get_by_role("button", name="Continue from here").press("Enter")
    expect(cell(page, 3).locator(".le-stage")).to_contain_text("You solved this with 3 commands")
    save_screenshot(page, f"{name} 5 resumed")
    expect(cell(page, 1).locator(".options button").nth(0)).to_have_attribute(
        "aria-pressed", "true"
    )
    cell(page, 1).locator(".options button").nth(1).click()
    expect(cell(page, 1).locator(".options button").nth(1)).to_have_attribute(
        "aria-pressed", "true"
    )
    expect(page.locator(".le-still:visible")).to_have_count(0)


@pytest.mark.parametrize("app", FRONT_ENDS)
def test_a_notebook_continues_after_its_server_was_stopped(app: str, page: Page, tmp_path: Path):
    path = tmp_path / "home" / "run.ipynb"
    folder.start(path.parent, only=[])
    path.write_text(chapter_text())
    with jupyter_server(tmp_path, app) as url:
        page.goto(url)
        page.wait_for_function(IDLE)
        work(page, app)
        save_from_the_prompt(page)
        page.wait_for_function("!jupyterapp.shell.currentWidget.context.model.dirty")
        page.evaluate("jupyterapp.shell.currentWidget.sessionContext.restartKernel()")
        expect_stills(page, f"{app} restarted")
        page.goto("about:blank")
    assert path.stat().st_size < MAX_NOTEBOOK_BYTES
    exported, _ = HTMLExporter().from_filename(str(path))
    with jupyter_server(tmp_path, app) as url:
        page.goto(url)
        expect(page.get_by_text("model not found").first).to_be_attached()  # but hidden
        expect_stills(page, app)
        resume(page, app)
    assert external_requests() == []
    page.goto("about:blank")
    page.set_content(re.sub(r"(?s)<script.*?</script>", "", exported))  # they come from a CDN
    expect(page.locator(".le-still:visible")).to_have_count(3)
    expect(page.locator("button:visible")).to_have_count(0)
    expect(page.get_by_text("no known leader")).to_have_count(0)
    save_screenshot(page, f"{app} 6 exported")
