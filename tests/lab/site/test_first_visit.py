"""Every visit begins without Python, perhaps on a phone, and with a connection that may fail."""

import re

import pytest
from playwright.sync_api import Page, expect

from learnetcd.checks.bench import site as bench
from learnetcd_lessons.content.unnumbered import HOUR
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.site.pages import PYTHON_MS, SMALL_PHONE, python_requests


def test_on_a_phone_a_scene_fits_and_ends_without_python(site: str, page: Page):
    page.set_viewport_size(SMALL_PHONE)
    page.emulate_media(reduced_motion="reduce")
    page.context.route("**/python/**", lambda _: None)  # it never arrives
    page.goto(f"{site}/{HOUR.slug}.html")
    place = page.locator("details.stage").first
    place.locator(".le-stage.narrow").wait_for()
    place.evaluate("place => place.scrollIntoView({behavior: 'instant'})")
    expect(place.locator(".le-stage")).to_be_in_viewport(ratio=0.99)
    for _ in range(6):
        place.locator(".next").press("Enter")
    expect(place.locator(".next")).to_have_text("The end. Read on.")
    assert python_requests() == []

    page.evaluate("scrollBy({top: 300, behavior: 'instant'})")
    place.get_by_role("button", name="One message").click()
    expect(page.get_by_text("Your action will follow")).to_be_in_viewport(ratio=1)


def test_why_and_play_again_need_no_python(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.clock.install(time=0)
    page.goto(f"{site}/{HOUR.slug}.html")
    place = page.locator("details.stage").first
    why = place.get_by_role("button", name="Why?")
    place.locator(".next").wait_for()
    expect(why).to_be_hidden()  # it would only repeat the caption
    for _ in range(6):
        place.locator(".next").press("Enter")
        if why.is_visible() and not place.get_by_role("tabpanel").is_visible():
            why.click()
    expect(place.get_by_role("tabpanel")).not_to_be_empty()
    expect(place.locator(".next")).to_have_text("The end. Read on.")
    page.clock.pause_at(3600)
    place.get_by_role("button", name="Play").press("Enter")
    expect(place.locator(".position")).to_contain_text("1 of")
    assert python_requests() == []


def test_on_a_phone_the_start_pages_button_hides_nothing(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{site}/index.html")
    for size in (SMALL_PHONE, {"width": 390, "height": 664}):
        page.set_viewport_size(size)
        page.reload()
        for _ in range(4):
            page.locator("#next").click()
            last = page.locator(".act[aria-hidden=false] > :last-child")
            for part in (page.locator(".picture"), last, page.locator("#next")):
                expect(part).to_be_in_viewport(ratio=0.99)
            text, actions = last.bounding_box(), page.locator(".actions").bounding_box()
            assert text["y"] + text["height"] <= actions["y"] + 1


def test_an_action_follows_once_python_has_loaded_after_failed_downloads(site: str, page: Page):
    failures = {
        "pyodide.asm.mjs": lambda route: route.abort(),
        "pyodide.asm.wasm": lambda route: route.abort(),
        "python_stdlib.zip": lambda route: route.fulfill(status=503),
        "learnetcd.tgz": lambda route: route.fulfill(body="cut short"),
    }
    page.goto(f"{site}/scene.html")
    page.locator(".member").first.click()
    button = page.get_by_role("button", name="Crash S1")
    for name, fail in failures.items():
        page.context.route(f"**/{name}*", fail)
        button.click()
        expect(page.locator(".notices")).to_contain_text("could not be loaded", timeout=PYTHON_MS)
        page.context.unroute(f"**/{name}*")
        button = page.get_by_role("button", name="Try again")
    button.click()
    expect(page.locator(".crashed .name")).to_have_text("S1", timeout=PYTHON_MS)
    expect(page.locator(".notices")).to_be_empty()
    # Pyodide starts this download long before it awaits it, so its failure may be unhandled.
    expected = f"Failed to load '{site}/_static/python/python_stdlib.zip': request failed."
    assert set(PAGE_ERRORS) <= {expected}


def test_after_a_stalled_download_the_reader_can_return_to_the_recording(site: str, page: Page):
    page.clock.install()
    page.context.route("**/python/**", lambda _: None)
    page.goto(f"{site}/scene.html")
    page.get_by_role("button", name="One message").click()
    page.clock.fast_forward("01:00")
    expect(page.get_by_role("button", name="Try again")).to_be_visible()
    page.get_by_role("button", name="Cancel").click()
    expect(page.locator(".verdict")).to_contain_text("Python has not been loaded")
    page.get_by_role("button", name="Next", exact=True).click()
    expect(page.locator(".position")).to_contain_text("2 of")
    expect(page.locator(bench.LIVE_SELECTOR)).to_have_count(0)


@pytest.mark.parametrize("script", ["runs/web-created.js", "book.js"])
def test_a_script_that_failed_to_load_can_be_retried(script: str, site: str, page: Page):
    page.route(f"**/{script}*", lambda route: route.abort(), times=1)
    page.goto(f"{site}/{HOUR.slug}.html")
    expect(page.get_by_text("could not be loaded")).to_be_visible()
    page.get_by_role("button", name="Try again").click()
    expect(page.locator(".member").first).to_be_visible()
    expect(page.get_by_text("could not be loaded")).to_have_count(0)


def test_a_search_result_opens_the_fold_that_it_quotes(site: str, page: Page):
    page.set_viewport_size(SMALL_PHONE)
    page.goto(f"{site}/search.html?q=database space exceeded")
    page.locator("#search-results a").first.click()
    expect(page.get_by_text(re.compile("is about etcd.s own"))).to_be_in_viewport(ratio=1)
    expect(page.locator("details.later[open]")).to_have_count(1)
