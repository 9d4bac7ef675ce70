"""The guided walk in a page that has no Python."""

import pytest
from playwright.sync_api import expect

from learnetcd_book.chapter_page import walk_block
from learnetcd_lessons.content import walk
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.pages import write_pages


@pytest.mark.parametrize("width", [390, 1200])
def test_each_step_shows_its_line_and_its_reason(width, page, tmp_path):
    write_pages(tmp_path, {"walk.html": walk_block().split("\n")[1]})
    page.set_viewport_size({"width": width, "height": 1300})
    page.emulate_media(reduced_motion="reduce")
    page.goto((tmp_path / "walk.html").as_uri())
    for step in walk.storyboard()["steps"]:
        expect(page.locator(".reason")).to_have_text(step["why"])
        expect(page.locator(".decisive")).to_contain_text(step["line"])
        expect(page.locator(".decisive")).to_be_in_viewport()
        page.locator(".le-stage").press("ArrowRight")
    for _ in range(6):
        page.locator(".le-stage").press("ArrowLeft")
    step = page.locator(".position").inner_text()
    page.get_by_role("button", name="Remove this line").click()
    expect(page.locator(".decisive")).to_contain_text("up_to_date = True")
    page.locator(".le-stage").press("End")
    expect(page.locator(".sentence [role=status]")).to_contain_text("S2 removed entry 2 (x=1")
    expect(page.locator(".tile > .was")).to_have_text("x=1")
    page.get_by_role("button", name="Back to the original").click()
    expect(page.locator(".position")).to_have_text(step)
    assert PAGE_ERRORS == []
