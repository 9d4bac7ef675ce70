"""The code pane in a real browser."""

import pytest
from playwright.sync_api import Page, expect

from learnetcd.stage import Stage
from tests.lab.stage_page import StagePage


@pytest.mark.parametrize("width", [390, 900])
def test_the_code_is_one_click_away_and_follows_the_beats(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 800})
    stage = StagePage(page, Stage.open("first-leader", api="scene").session)
    pane = page.get_by_role("region", name="The code that ran")
    expect(pane).to_be_hidden()
    stage.press("Next", "Code", "Next")
    expect(pane).to_contain_text("handle_vote_request")
    expect(pane.locator(".decisive").first).to_contain_text("it has not voted in this term")
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    page.keyboard.press("Escape")
    expect(pane).to_be_hidden()


def test_inspect_shows_the_lines_that_ran_once_its_pane_is_open(page: Page):
    stage = StagePage(page, Stage.open("first-leader", api="scene").session)
    stage.press("Next", "Details")
    page.locator(".pane-source summary").click()
    expect(page.locator(".pane-source .code-line.ran").first).to_be_visible()
