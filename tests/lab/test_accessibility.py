"""axe-core, with all of its default rules, finds nothing serious on any kind of page."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, Page, Response, expect

from learnetcd.checks.bench.site import serve_folder
from tests.lab.conftest import axe_script
from tests.lab.published import BASE_URL, CHAPTER, INCIDENT
from tests.support.waiting import TIMEOUT_S

AUDIT = """async (selector) => {
  await new Promise(requestAnimationFrame);
  for (const animation of document.getAnimations()) animation.cancel(); // of the theme's colors
  const { violations } = await axe.run(selector ?? document, { resultTypes: ["violations"] });
  return violations.flatMap(({ id, nodes }) => nodes
    .filter(({ impact }) => ["serious", "critical"].includes(impact))
    .map(({ html, failureSummary }) => `${id}: ${html.slice(0, 200)}\\n${failureSummary}`));
}"""

KINDS = {
    "start": ("index.html", ".member.leader"),
    "course": ("course.html", ".own-files button"),
    "first hour": ("00_etcd_in_one_hour.html", "h1"),
    "teach": ("teach.html", "h1"),
    "evening": ("evening.html", ".evening-parts"),
    "part of the evening": ("evening/conflict.html", ".task .board"),
    "scene list": ("scenes/index.html", ".scene-cards"),
    "playground": ("playground.html", ".cluster:not(:has(.loading)) .member.leader"),
    "on-call list": ("on-call.html", ".alerts"),
    "incident": (f"scenes/{INCIDENT}.html", ".alarm"),
    "walk": ("walk.html", ".code-line.decisive"),
    "search": ("search.html?q=leader", "#search-results li"),
    "manual": ("manual/publishing.html", "h1"),
    "API reference": ("learnetcd.recipes.lock.html", "dl.py"),
}
"""The address of a page, and an element that shows that it is ready."""


@pytest.fixture(scope="module")
def context(browser: Browser, published: Path) -> Iterator[BrowserContext]:
    """One visitor of the site, so that later pages restore Python from its snapshot."""
    with (
        serve_folder(published) as (address, _),
        browser.new_context(base_url=address, reduced_motion="reduce") as context,
    ):
        context.set_default_timeout(1000 * TIMEOUT_S)
        context.add_init_script(path=axe_script())
        yield context


@pytest.fixture
def page(context: BrowserContext) -> Iterator[Page]:
    with context.new_page() as page:
        yield page


def findings(page: Page, theme: str, selector: str | None = None) -> list[str]:
    page.emulate_media(color_scheme=theme)
    return [f"{theme} theme, {finding}" for finding in page.evaluate(AUDIT, selector)]


IS_LOADED = """stage => stage.matches(".alive, [data-run]:has(.le-stage), :has(> button)")"""
"""A stage is live, plays its recording, or offers to start Python."""


def check_both_themes(page: Page) -> None:
    """Load every stage that scrolling would load, so that none appears during the audit."""
    for stage in page.locator("details.frames[open]:visible").element_handles():
        stage.scroll_into_view_if_needed()
        page.wait_for_function(IS_LOADED, arg=stage)
    found = findings(page, "light") + findings(page, "dark")
    assert not found, "\n\n".join(found)


@pytest.mark.parametrize("kind", KINDS)
def test_a_page_is_accessible(kind: str, page: Page):
    address, ready = KINDS[kind]
    page.goto(address)
    expect(page.locator(ready).first).to_be_visible()
    check_both_themes(page)


@pytest.mark.parametrize(("width", "height"), [(1366, 768), (390, 844)])
def test_the_start_pages_story_fits_the_screen_and_needs_only_a_keyboard(
    width: int, height: int, page: Page
):
    responses: list[Response] = []
    page.on("response", lambda response: responses.append(response))
    page.set_viewport_size({"width": width, "height": height})
    page.goto("index.html")
    button = page.get_by_role("button", name="Crash the leader")
    while not button.evaluate("button => button === document.activeElement"):
        page.keyboard.press("Tab")
    for click, crashed in enumerate([0, 1, 2, 1, 0]):
        if click:
            page.keyboard.press("Enter")
        expect(page.locator(".member.crashed")).to_have_count(crashed)
        for selector in (".picture", ".act:visible", "#next"):
            expect(page.locator(selector)).to_be_in_viewport(ratio=1)
        assert page.evaluate("scrollY") == 0
    expect(page.locator("del")).to_contain_text("log is up to date")
    expect(page.locator(".erased")).to_have_count(2)
    check_both_themes(page)
    assert sum(len(response.body()) for response in responses) < 500_000


def test_an_act_of_the_start_page_plays_to_its_end(page: Page):
    page.emulate_media(reduced_motion="no-preference")
    page.goto("index.html")
    page.get_by_role("button", name="Crash the leader").press("Enter")
    expect(page.get_by_role("button", name="Crash another")).to_be_focused()
    expect(page.locator(".leader .name")).to_have_text("S2")


@pytest.mark.parametrize("kind", ["start", "walk", "playground", "on-call list", "incident"])
def test_a_shared_link_has_a_preview(kind: str, context: BrowserContext):
    address, _ = KINDS[kind]
    html = context.request.get(address).text()
    tags = dict(re.findall(r'<meta property="og:(\w+)" content="([^"]+)">', html))
    assert {"title", "description"} <= tags.keys()
    assert tags["url"] == BASE_URL + address
    assert tags["image"].startswith(BASE_URL)
    picture = context.request.get(tags["image"].removeprefix(BASE_URL))
    assert picture.headers["content-type"] == "image/jpeg"


@pytest.mark.parametrize("size", [{"width": 1366, "height": 768}, {"width": 390, "height": 844}])
def test_a_scenes_page_needs_no_scrolling(size: dict[str, int], page: Page):
    page.set_viewport_size(size)
    page.goto("scenes/first-leader.html")
    for part in (".picture", ".sentence", ".controls .next", ".controls .play"):
        expect(page.locator(part)).to_be_in_viewport(ratio=1)


def open_exercise(page: Page) -> None:
    page.goto(f"{CHAPTER.slug}.html")
    page.locator("details[data-writes] > summary").first.click()
    expect(page.locator(".ace_keyword").first).to_be_attached()


def test_a_chapter_with_live_stages_and_an_open_exercise_is_accessible(page: Page):
    open_exercise(page)
    check_both_themes(page)

    open_exercise(page)  # an editor keeps the theme in which it was opened
    expect(page.locator(".ace_editor.ace_dark")).to_be_visible()
    assert findings(page, "dark", "details[data-writes][open]") == []
