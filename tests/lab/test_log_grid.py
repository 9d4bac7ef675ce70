"""Figure 7 of the Raft paper is whole and legible in a browser, with its verdicts."""

import pytest
from playwright.sync_api import Page, expect

from learnetcd.session.opening import from_logs
from learnetcd.session.session import Session
from tests.lab.stage_page import StagePage
from tests.stage.test_log_picture import FIGURE_7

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
    view.press("Close")
    expect(grid.get_by_text("can win")).to_have_count(0)
