"""No kind of page clips or covers its text, on a laptop or on a phone."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, expect

from learnetcd.checks.bench.site import serve_folder
from learnetcd_lectures.room_server import lecturers_address
from tests.lab.published import CHAPTER
from tests.lab.running_lecture import running_lecture
from tests.lab.test_accessibility import KINDS
from tests.lectures.helpers import FULL
from tests.support.waiting import TIMEOUT_S

HIDDEN_TEXT = Path(__file__).with_name("hidden_text.js").read_text(encoding="utf-8")

SIZES = {"laptop": {"width": 1366, "height": 768}, "phone": {"width": 390, "height": 844}}

OPTIONAL = ".sidebar-drawer, .toc-drawer, .skip-to-content, .top > .hint, .shares"
"""Menus that slide in when asked for, and hints that are left out whole where they do not fit."""

BEHIND_A_SLIDE = ".screen:has(> .slide:not([hidden])) > .le-stage"

OVERLAPPED = """([over, under]) => {
  const box = document.querySelector(over).getBoundingClientRect();
  return [...document.querySelectorAll(under)].filter(element => {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    return left < box.right && box.left < right && top < box.bottom && box.top < bottom;
  }).map(element => element.textContent);
}"""
"""`HIDDEN_TEXT` allows fixed elements to cover text, but a lecture's pages cannot be scrolled."""

LOADED_STAGES = 2
"""A stage loads when it is scrolled into view, which takes seconds."""

PAGES = KINDS | {
    "chapter": (f"{CHAPTER.slug}.html", "details[data-writes]"),
    "scene": ("scenes/cut-leader.html", ".member.leader"),
    "part of the evening with a prompt": ("evening/quorum.html", ".task .le-stage"),
}


@pytest.fixture(scope="module")
def context(browser: Browser, published: Path) -> Iterator[BrowserContext]:
    """One visitor of the site, so that later pages restore Python from its snapshot."""
    with (
        serve_folder(published) as (address, _),
        browser.new_context(base_url=address, reduced_motion="reduce") as context,
    ):
        context.set_default_timeout(1000 * TIMEOUT_S)
        yield context


@pytest.fixture
def page(context: BrowserContext) -> Iterator[Page]:
    with context.new_page() as page:
        yield page


def hidden_text(page: Page, view: str) -> list[str]:
    found = []
    for device, size in SIZES.items():
        page.set_viewport_size(size)
        found += [f"{view}, {device}: {text}" for text in page.evaluate(HIDDEN_TEXT, OPTIONAL)]
    return found


def unfold(page: Page, selector: str) -> None:
    page.locator(selector).evaluate_all("folds => folds.forEach(fold => { fold.open = true })")


@pytest.mark.parametrize("kind", PAGES)
def test_a_page_shows_all_of_its_text(kind: str, page: Page):
    address, ready = PAGES[kind]
    page.goto(address)
    expect(page.locator(ready).first).to_be_visible()
    for stage in page.locator("details.frames[open]:visible").all()[:LOADED_STAGES]:
        stage.scroll_into_view_if_needed()
        expect(stage.locator(".le-stage").first).to_be_visible()
    unfold(page, "article details:not(.frames, [data-writes])")
    found = hidden_text(page, kind)
    assert not found, "\n".join(found)


def test_each_tab_and_level_of_the_playground_shows_all_of_its_text(page: Page):
    page.goto("playground.html")
    page.get_by_role("button", name="Your logs").click()
    expect(page.locator(".le-stage")).to_contain_text("These logs can happen")
    found = hidden_text(page, "your logs")
    page.get_by_role("button", name="Break it").click()
    levels = page.get_by_role("navigation", name="Levels").get_by_role("button")
    expect(levels.first).to_be_visible()
    for number, level in enumerate(levels.all(), 1):
        level.click()
        expect(page.locator(".le-stage .heading")).to_have_text(f"Level {number}")
        unfold(page, ".side details")
        found += hidden_text(page, f"level {number}")
    assert not found, "\n".join(found)


@pytest.mark.parametrize("kind", ["projector", "presenter"])
def test_a_lecturers_page_shows_all_of_its_text(
    kind: str, browser: Browser, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    with (
        running_lecture(FULL) as lecture,
        browser.new_page(viewport=SIZES["laptop"], reduced_motion="reduce") as page,
    ):

        def check(key: str, selector: str, text: str) -> None:
            page.keyboard.press(key)
            expect(page.locator(selector).filter(has_text=text).first).to_be_visible()
            assert page.evaluate(HIDDEN_TEXT, BEHIND_A_SLIDE) == []

        if kind == "projector":
            page.goto(lecture.window.address)
        else:
            page.goto(lecturers_address(lecture.presentation.room, lecture.presenter.address))
        expect(page.get_by_role("heading", name="Answer with your phone")).to_be_visible()
        check("PageDown", "#slide, #now .slide", "Leader election")
        check("?", ".explanation", "Why?")
        if kind == "projector":
            assert page.evaluate(OVERLAPPED, ["#keys", ".sentence"]) == []
        for _ in range(3):
            page.keyboard.press("PageDown")
        check("PageDown", "#hands", "")
        check("4", "dialog[open]", "Hands for")
        if kind == "projector":
            assert page.evaluate(OVERLAPPED, ["dialog[open]", ".member, #options li"]) == []
        page.keyboard.press("Escape")
        expect(page.locator("input:focus")).to_have_count(0)  # or the next key would go there
        check("w", "dialog[open]", "What if")
        expect(page.get_by_role("button", name="Start from these logs")).to_be_in_viewport(ratio=1)


def test_the_check_finds_clipped_and_covered_text(page: Page):
    page.set_content("""<!doctype html>
        <div style="overflow: hidden; width: 3em; white-space: nowrap">too wide for its box</div>
        <div style="overflow: auto"><p style="margin-left: -2em">before the scrolled area</div>
        <div style="overflow: auto; width: 3em; white-space: nowrap">can be scrolled to</div>
        <p style="height: 200vh">in plain view</p>
        <b>far down</b><i style="background: red; margin-left: -2em; position: relative">over</i>
    """)
    assert page.evaluate(HIDDEN_TEXT, OPTIONAL) == [
        '"too wide for its box" in div is clipped by div',
        '"before the scrolled area" in p is clipped by div',
        '"far down" in b is covered by i',
    ]
