"""Figure 7 of the Raft paper is whole and legible in a browser, with its verdicts."""

import pytest
from playwright.sync_api import Page, expect

from learnetcd.stepping.session.opening import from_logs
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets import scripts
from learnetcd.views.widgets.styles import style_sheet
from learnetcd_book.in_page import handle_request
from tests.lab.stage_page import StagePage
from tests.stepping.stage.pictures.test_log_picture import FIGURE_7

IS_LEGIBLE = """() => {
  const area = document.querySelector(".picture").getBoundingClientRect();
  return [...document.querySelectorAll(".log-grid text:not(:empty)")].every((text) => {
    const { left, right, top, bottom, height } = text.getBoundingClientRect();
    const isInside = left >= area.left && right <= area.right && top >= area.top;
    return isInside && bottom <= area.bottom && height >= 13;
  });
}"""


@pytest.mark.parametrize("width", [360, 1280])
def test_figure_7_fits_a_phone_and_a_projector(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 720})
    view = StagePage(page, Session(from_logs(FIGURE_7)))
    if width > 600:
        view.stage.evaluate("stage => stage.classList.add('fills')")
    grid = view.stage.locator(".log-grid")
    view.press("Why?")
    expect(grid.get_by_text("can win")).to_have_count(4)
    expect(grid.locator(".member, .number")).to_have_text(FIGURE_7.split())
    page.wait_for_function(IS_LEGIBLE)
    view.press("Close the pane")
    expect(grid.get_by_text("can win")).to_have_count(0)


def test_an_impossible_table_is_drawn_with_its_offending_entries(page: Page):
    reply = handle_request({"cluster": 0, "logs": "a: 1 3 2 / b: 1", "code": "", "step": 0})
    page.add_style_tag(content=style_sheet())
    page.add_script_tag(content=f"const parts = {scripts.script('player/page.js')}.default;")
    page.evaluate("grid => document.body.append(parts.stillGrid(grid, 700))", reply["grid"])
    expect(page.locator(".member")).to_have_text(["(a)", "(b)"])
    expect(page.locator(".outlined")).to_have_text(["3", "2"])
    expect(page.locator(".outlined").first).to_be_in_viewport(ratio=1)
