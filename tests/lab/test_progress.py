"""The evening in a browser, and the ticks that a reader finds at the next visit."""

import re
from contextlib import contextmanager

import pytest
from playwright.sync_api import expect

from learnetcd.checks.bench.site import serve_folder
from learnetcd_book import progress
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import correct_letter
from tests.lab.conftest import (
    CHROMIUM,
    OFFLINE_BROWSER_FLAGS,
    PAGE_ERRORS,
    REQUESTED_URLS,
    record_requests_and_errors,
)
from tests.lab.published import CHAPTER
from tests.support.waiting import TIMEOUT_S

REPAIR = (
    "compaction $(endpoint status -w fields | grep Revision | cut -d' ' -f3)",
    "etcdctl defrag --cluster",
    "alarm disarm",
)


@pytest.fixture(scope="module")
def address(published):
    with serve_folder(published) as (address, _):
        yield address


@contextmanager
def visit(browser, profile, address):
    """Start a browser on a profile, and close it afterward."""
    with browser.browser_type.launch_persistent_context(
        profile,
        executable_path=CHROMIUM,
        args=OFFLINE_BROWSER_FLAGS,
        base_url=address,
        reduced_motion="reduce",
    ) as context:
        context.set_default_timeout(1000 * TIMEOUT_S)
        page = context.new_page()
        record_requests_and_errors(page)
        yield page
        assert PAGE_ERRORS == []


def type_lines(page, *lines):
    for line in lines:
        page.locator(".task").get_by_role("textbox").fill(line)
        page.keyboard.press("Enter")
    page.locator(".task .alive").wait_for()
    expect(page.locator(".task .pending")).to_have_count(0)


def answer_all_predictions(exercise):
    for number in range(1, 6):
        if number > 1:
            exercise.get_by_role("button", name="Next question").click()
        exercise.locator(".le-stage").press(correct_letter("3.1", number))
        exercise.locator(".le-stage").press("End")
        expect(exercise.locator(".feedback.right")).to_be_visible()


def test_a_second_visit_shows_what_was_finished_without_python(browser, address, tmp_path):
    with visit(browser, tmp_path, address) as page:
        page.goto(f"{CHAPTER.slug}.html")
        answer_all_predictions(page.locator('[data-exercise-id="3.1"]'))
        expect(page.locator(".admonition-title.ticked")).to_have_count(1)

        page.goto("evening/no-space.html")
        type_lines(page, *REPAIR)
        expect(page.locator(".still-open a")).to_have_text(["question 1", "question 2"])
        assert page.locator(".notes").evaluate("notes => notes.scrollHeight <= notes.clientHeight")

        page.goto("evening/failover.html")
        type_lines(page, "", "", "", "restart S1", "sleep 2")
        for question in page.locator(".quiz").all():
            question.locator(".right > summary").click()
        expect(page.locator(".night .ticked")).to_have_text(["22:00"])

    with visit(browser, tmp_path, address) as page:
        for name in ("index.html", "evening.html"):
            page.goto(name)
            onward = page.get_by_role("link", name="Continue: 23:10")
            expect(onward).to_have_attribute("href", f"{address}/evening/quorum.html")
        expect(page.locator("article .ticked")).to_have_text([re.compile("22:00")])
        page.goto("on-call.html")
        expect(page.locator(".alerts .ticked")).to_contain_text("database space exceeded")
        page.goto("course.html")
        expect(page.locator("[data-continue]")).to_contain_text(CHAPTER.title)
        assert not [url for url in REQUESTED_URLS if "/python/" in url]

        page.context.route("**/python/**", lambda route: route.abort())
        page.goto("evening/failover.html")
        expect(page.locator(".quiz > .right[open]")).to_have_count(2)
        page.goto(f"{CHAPTER.slug}.html")
        expect(page.locator(".admonition-title.ticked")).to_contain_text("next_leader")
        expect(page.locator(".sidebar-tree .ticked")).to_have_count(0)
        # 3.3 counts for 3.6, so that a chapter that an earlier version ticked stays ticked.
        for id_ in {*progress.chapter_page(CHAPTER).required, "3.3"} - {"3.1", "3.6"}:
            page.evaluate(
                "detail => dispatchEvent(new CustomEvent('learnetcd-work', {detail}))", id_
            )
        expect(page.locator(".sidebar-tree .ticked")).to_contain_text(CHAPTER.title)


def test_the_picture_the_goal_and_the_prompt_stay_on_screen_together(page, address):
    page.emulate_media(reduced_motion="reduce")
    page.goto(f"{address}/evening/too-old.html")
    type_lines(page, *[""] * 6, "help")
    for width, height in ((1366, 768), (390, 700)):
        page.set_viewport_size({"width": width, "height": height})
        page.evaluate("scrollTo({top: 0, behavior: 'instant'})")
        expect(page.locator(".task .command-line")).to_be_in_viewport(ratio=1)
        page.locator(".task").evaluate("task => task.scrollIntoView({behavior: 'instant'})")
        for part in (".picture", ".goals", ".command-line"):
            expect(page.locator(f".task {part}")).to_be_in_viewport(ratio=0.99)
        assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_a_chapters_address_with_evening_leads_to_the_part_on_its_subject(page, address):
    old = f"{address}/{chapter_by_number(10).slug}.html?evening"
    page.goto(old, wait_until="commit")
    expect(page).to_have_url(f"{address}/evening/conflict.html")
