"""A cluster in a real notebook: cells are run, buttons and keys pressed, and real members asked."""

import os
import re
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from learnetcd_book import frames
from tests.lab.conftest import CELLS, PAGE_ERRORS, REQUESTED_URLS, external_requests
from tests.lab.pages import write_pages

IDLE = "window.jupyterapp?.shell.currentWidget?.sessionContext?.session?.kernel?.status === 'idle'"

SLOW_COMPUTER = """
const timeout = AbortSignal.timeout.bind(AbortSignal);
AbortSignal.timeout = (ms) => {
  if (ms !== 2000) return timeout(ms);
  const expired = new AbortController();
  queueMicrotask(() => expired.abort());
  return expired.signal;
};
"""
"""As if no widget were loaded within the two seconds that anywidget allows."""


def run_cell(page: Page, number: int) -> None:
    page.evaluate(
        "number => { const app = window.jupyterapp; "
        "app.shell.currentWidget.content.activeCellIndex = number; "
        "void app.commands.execute('notebook:run-cell'); }",
        number,
    )


def save_screenshot(page: Page, name: str) -> None:
    """A screenshot, for whoever wants to look: LEARNETCD_PHOTOGRAPHS=FOLDER make lab-test."""
    if folder := os.environ.get("LEARNETCD_PHOTOGRAPHS"):
        page.screenshot(path=Path(folder) / f"{name}.png")


def test_notebook_steps_simulated_and_live_clusters(lab: str, page: Page):
    page.add_init_script(SLOW_COMPUTER)
    page.goto(lab)
    page.wait_for_function(IDLE)
    run_cell(page, 4)
    questions = page.locator(".predicts")
    questions.get_by_role("button", name="S2, follower").click()
    expect(questions.locator(".unsaved")).to_contain_text("Not saved")
    questions.press_sequentially("+++")
    expect(questions.locator(".feedback.right")).to_be_visible()  # once the run has played
    save_screenshot(page, "prediction in a notebook")
    questions.get_by_role("button", name="Next question").click()
    expect(questions.locator(".question")).to_contain_text("2 of")

    run_cell(page, 0)
    stage = page.locator(".le-stage:not(.predicts)").first
    stage.get_by_role("button", name="Next", exact=True).click()
    expect(stage.get_by_role("button", name="S2, candidate, term 1")).to_be_visible()
    save_screenshot(page, "stage in a notebook")
    page.keyboard.press("ArrowLeft")  # the notebook does not take it for one of its own
    expect(stage.get_by_role("button", name="S2, follower, term 0")).to_be_visible()

    stage.press("$")
    prompt = stage.get_by_role("textbox", name="etcdctl command")
    prompt.press_sequentially("add")  # in the notebook, these keys add and delete cells
    expect(prompt).to_have_value("add")
    expect(page.locator(".jp-Notebook .jp-Cell")).to_have_count(len(CELLS))

    prompt.fill("")
    stage.get_by_role("button", name="Details").click()
    stage.get_by_role("button", name="One message").click()
    expect(
        stage.get_by_role("tabpanel").get_by_role("button", name="S2 to S1: vote?")
    ).to_be_attached()

    # What another cell does moves the same picture.
    run_cell(page, 1)
    expect(stage.get_by_role("button", name="S2, leader, term 1")).to_be_visible()
    expect(page.locator(".jp-OutputArea").nth(1)).to_contain_text("S2")

    # Keys that are typed ahead of Python's response reach the field, and not the notebook.
    stage.focus()
    page.keyboard.type("Px=dd\nh")
    expect(stage.get_by_role("tabpanel")).to_contain_text("put x=dd → S2")
    save_screenshot(page, "led")

    # Real members: a cell asks one of them, and waits until somebody steps.
    run_cell(page, 2)
    live = page.locator(".le-stage:not(.predicts)").nth(1)
    expect(live.get_by_role("alert")).to_contain_text("Real members at http://127.0.0.1:")
    live.press("h")
    expect(live.get_by_role("tabpanel")).to_contain_text("Run one of these")
    run_cell(page, 3)
    expect(live.get_by_role("tabpanel")).to_contain_text("it is queued at S1")
    save_screenshot(page, "is queued")
    live.get_by_role("button", name="Play", exact=True).click()
    page.keyboard.type("+++")
    response = page.locator(".jp-Cell").nth(3).locator(".jp-OutputArea-executeResult")
    expect(response).to_have_text(re.compile("201"))
    live.get_by_role("button", name="Pause", exact=True).click()
    save_screenshot(page, "answered")

    # The same cell again: other members, at the same ports, for the first ones were ended.
    run_cell(page, 2)
    expect(page.locator(".jp-Cell").nth(2)).to_contain_text("[6]:")
    expect(page.locator(".le-stage").nth(1).get_by_role("alert")).to_contain_text("Real members")

    assert set(PAGE_ERRORS) <= {"[anywidget] Failed to initialize model."}
    assert external_requests() == []


def test_a_widget_does_not_break_notebook_shortcuts(lab: str, page: Page, tmp_path: Path):
    notebook = "window.jupyterapp.shell.currentWidget"
    page.goto(lab)
    page.wait_for_function(IDLE)
    run_cell(page, 0)
    stage = page.locator(".le-stage")
    stage.get_by_role("button", name="Next", exact=True).click()
    expect(stage.get_by_role("button", name="S2, candidate, term 1")).to_be_visible()
    page.keyboard.press("Control+s")
    page.wait_for_function(f"!{notebook}.context.model.dirty")
    assert "widget-view" in (tmp_path / "home" / "run.ipynb").read_text()

    # The notebook would edit the cell on Enter, cut it on `x`, and delete it on `dd`.
    stage.get_by_role("button", name="Details").press("Enter")
    expect(stage.get_by_role("tab", name="Diagram")).to_be_focused()
    page.keyboard.type("ddPx=dd")
    expect(stage.get_by_role("combobox")).to_have_value("x=dd")
    page.evaluate(f"{notebook}.context.model.dirty = true")
    page.keyboard.press("Control+s")
    page.wait_for_function(f"!{notebook}.context.model.dirty")
    page.keyboard.press("Escape")
    expect(stage.get_by_role("combobox")).to_be_hidden()
    assert page.evaluate(f"{notebook}.content.widgets.length") == len(CELLS)

    stage.get_by_role("button", name="Next", exact=True).press("Shift+Enter")
    expect(page.locator(".jp-Cell").first).to_contain_text("[1]:")
    page.wait_for_function(f"{notebook}.content.activeCellIndex === 1")


def test_a_put_is_followed_to_the_store_on_a_laptops_screen(lab: str, page: Page):
    page.set_viewport_size({"width": 1366, "height": 768})
    page.emulate_media(reduced_motion="reduce")
    page.goto(lab)
    page.wait_for_function(IDLE)
    expect(page.locator("#filebrowser")).to_be_visible()
    run_cell(page, 0)
    stage = page.locator(".le-stage")
    expect(stage).to_be_visible()
    run_cell(page, 1)
    stage.get_by_role("button", name="S2, leader").click()
    stage.get_by_role("button", name="Write", exact=True).click()
    stage.evaluate("stage => stage.scrollIntoView({block: 'nearest'})")
    panel = stage.get_by_role("tabpanel")
    next_button = stage.get_by_role("button", name="Next", exact=True)

    def see(text):
        expect(panel).to_contain_text(text)
        for part in (stage.locator(".picture"), next_button, panel):
            expect(part).to_be_in_viewport(ratio=0.99)
        save_screenshot(page, f"put {text}")

    stage.get_by_role("button", name="Details").click()
    expect(panel.get_by_role("button", name="You to S2: put x=1")).to_be_attached()
    see("You")
    stage.get_by_role("tab", name="More").click()
    panel.get_by_role("button", name="Clients").click()
    see("curl")
    stage.get_by_role("tab", name="Disk").click()
    see("entry 1")
    stage.get_by_role("tab", name="Diagram").click()
    while not stage.locator(".client.ok").count():
        position = stage.locator(".position").inner_text()
        next_button.click()
        expect(stage.locator(".position")).not_to_have_text(position)
    expect(panel.get_by_role("button", name=": commits x=1")).to_be_attached()
    stage.get_by_role("tab", name="Store").click()
    see("x = 1")


@pytest.fixture
def book_page(tmp_path: Path) -> str:
    """A page with one run, as the book has it: nothing but files."""
    write_pages(tmp_path, {"index.html": frames.collapsible_stepper("first-leader")})
    return (tmp_path / "index.html").as_uri()


@pytest.mark.parametrize("width", [390, 1280])
def test_widget_steps_through_a_recorded_run_without_a_kernel(
    page: Page, book_page: str, width: int
):
    page.set_viewport_size({"width": width, "height": 1400})
    page.goto(book_page)
    page.get_by_text("Step through first-leader here").click()
    for name in ("Next", "Next", "Next", "Back", "Code"):
        page.locator(".le-stage").get_by_role("button", name=name, exact=True).click()
    expect(page.get_by_role("tab")).to_have_text(["Why", "Code"])
    expect(page.locator(".code-title")).to_contain_text("handle_vote_request")
    save_screenshot(page, f"book {width}")
    page.get_by_role("tab", name="Why").click()
    page.keyboard.press("ArrowRight")
    expect(page.get_by_role("tabpanel")).to_contain_text("majority")
    for name in ("Details", "Actions", "One message"):  # these need Python
        expect(page.get_by_role("button", name=name)).to_be_hidden()

    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert PAGE_ERRORS == []
    assert [url for url in REQUESTED_URLS if not url.startswith("file://")] == []
