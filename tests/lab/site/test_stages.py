"""Scenes, listings and transcripts on the site's pages."""

import re
from pathlib import Path

from playwright.sync_api import Page, expect

from learnetcd.checks.bench import site as bench
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.site.pages import PYTHON_MS


def test_a_listing_opens_a_beat_in_which_it_runs(site: str, page: Page):
    page.goto(f"{site}/listing.html")
    page.get_by_text("Watch it run").click()
    expect(page.locator(".code-title")).to_contain_text("handle_vote_request")
    assert PAGE_ERRORS == []


def test_a_scene_shows_its_point_until_the_reader_starts_it(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{site}/scenes/first-leader.html")
    expect(page.locator(".leader .name")).to_have_text("S1")
    page.get_by_role("button", name="Step through").click()
    expect(page.locator(".position")).to_have_text(re.compile("^1 of"))
    page.get_by_role("button", name="Next", exact=True).click()
    expect(page.locator(".candidate .name")).to_have_text("S2")

    page.reload()  # any other action applies to the beat that is shown
    page.locator(".member.leader").click()
    page.get_by_role("button", name="Crash S1").click()
    expect(page.get_by_role("button", name="S1, crashed, term 2")).to_be_visible(timeout=PYTHON_MS)

    page.goto(f"{site}/exercise.html")
    page.get_by_role("button", name="Solve this exercise here").click()
    expect(page.locator(".le-stage .member")).to_have_count(3, timeout=PYTHON_MS)
    assert PAGE_ERRORS == []


def test_a_scene_becomes_live_by_itself_once_python_has_started(site: str, page: Page):
    page.goto(f"{site}/two-scenes.html")
    bench.start_python(page)
    second = page.locator("details.stage").last
    second.scroll_into_view_if_needed()
    expect(page.locator(bench.LIVE_SELECTOR)).to_have_count(2, timeout=PYTHON_MS)
    expect(second.locator(".leader .name")).to_have_text("S1")
    expect(second.get_by_role("button", name="Step through")).to_be_visible()
    expect(second.get_by_text("Link to this run")).to_be_hidden()


def test_a_scene_plays_from_its_start(folder: Path, page: Page):
    page.clock.install()
    page.goto((folder / "scenes/first-leader.html").as_uri())
    page.get_by_role("button", name="Play from the start").click()
    expect(page.locator(".member.leader")).to_have_count(0)
    while not page.locator(".member.leader").count():
        page.clock.fast_forward(3000)
    assert PAGE_ERRORS == []


def test_a_transcript_runs_in_place_and_takes_the_readers_own_commands(site: str, page: Page):
    page.emulate_media(reduced_motion="reduce")
    held = []
    page.context.route("**/learnetcd.tgz", lambda route: held.append(route))
    page.goto(f"{site}/transcript.html")
    field, log = page.get_by_role("textbox", name="etcdctl command"), page.get_by_role("log")
    expect(page.locator(".upcoming")).to_contain_text("$ etcdctl get color --rev=4")
    expect(page.locator(".transcript > pre")).to_be_hidden()
    expect(log).to_be_empty()  # although the transcript before it has run
    expect(page.locator(".board")).to_contain_text("read at 4")  # what its commands lead to

    with page.expect_request("**/learnetcd.tgz"):
        field.press("Enter")
    field.press_sequentially("put note '<b>early</b>'")
    field.press("Enter")
    field.press("Enter")
    expect(log.locator(".pending")).to_have_count(3)
    held[0].continue_()
    expect(log.locator(".pending")).to_have_count(0, timeout=PYTHON_MS)
    assert log.locator("div").all_inner_texts() == [
        *("$ etcdctl del color", "1"),
        *("$ put note '<b>early</b>'", "OK", "$ etcdctl get color"),
    ]
    expect(page.locator(".board")).to_contain_text("deleted")

    field.press_sequentially("etcdctl compa")
    expect(page.locator(".ghost")).to_have_text("ction")
    field.press("Tab")
    field.press_sequentially("6")
    field.press("Enter")
    expect(log.locator(".pending")).to_have_count(0)  # the response may move the button
    page.get_by_role("button", name="Run 3 of 3").click()
    expect(log.locator(".is-error")).to_contain_text("required revision has been compacted")
    expect(log.locator(".is-hint")).to_contain_text("6")
    expect(page.locator(".goals .reached")).to_have_text(["Make a read of blue fail"])

    field.fill("help")
    field.press("Enter")
    expect(log.locator(".pending")).to_have_count(0)
    for width, height in ((390, 700), (1366, 650)):
        page.set_viewport_size({"width": width, "height": height})
        for part in (".goals", ".picture", ".command-line"):
            expect(page.locator(part)).to_be_in_viewport(ratio=0.99)

    field.press("ArrowUp")
    field.press("ArrowUp")
    field.press("ArrowUp")
    expect(field).to_have_value("etcdctl compaction 6")
    field.press("Escape")
    field.press("Tab")  # with nothing to complete, it moves on
    expect(page.get_by_role("button", name="Run", exact=True)).to_be_focused()
    assert PAGE_ERRORS == []


def test_a_transcript_is_printed_if_python_cannot_start(folder: Path, page: Page):
    page.goto((folder / "transcript.html").as_uri())
    expect(page.locator(".verdict")).to_contain_text("Python could not start")
    expect(page.locator(".transcript > pre")).to_be_visible()
    expect(page.locator(".le-stage")).to_be_hidden()
