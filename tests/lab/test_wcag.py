"""Requirements of WCAG 2.1 AA that axe cannot check: graphics, zoom, and the order of Tab."""

import json
import re

import pytest
from playwright.sync_api import expect

from learnetcd.checks.bench.site import serve_folder
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.session.session import Session
from learnetcd.views.widgets.playground_bridge import PlaygroundBridge
from learnetcd.views.widgets.scripts import script
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import serve_room
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.keyboard_users import TinyPage
from tests.lab.published import CHAPTER
from tests.lab.stage_page import StagePage
from tests.lab.test_arrivals import busy_run
from tests.lab.test_class import LAID_OUT
from tests.lab.test_lab import save_screenshot
from tests.lab.test_stage import CONTRAST, scene

IS_UNCOVERED = """element => {
  const { left, top, width, height } = element.getBoundingClientRect();
  const owner = element.closest(".member") ?? element;
  owner.style.pointerEvents = "auto"; // the student's stage ignores the pointer
  return owner.contains(document.elementFromPoint(left + width / 2, top + height / 2));
}"""


@pytest.fixture(autouse=True)
def reduced_motion(page):
    page.emulate_media(reduced_motion="reduce")


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_links_and_timers_keep_their_contrast(page, theme):
    page.set_viewport_size({"width": 900, "height": 560})
    StagePage(page, scene("first-leader"), theme).press("Next")
    save_screenshot(page, f"receded {theme}")
    for selector in (".link[data-receded] line:not(.grip)", ".member:not([data-subject]) .arc"):
        expect(page.locator(selector).first).to_have_css("stroke-opacity", "1")
        assert page.evaluate(CONTRAST, [[selector, "stroke"], [".scene", "backgroundColor"]]) >= 3


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_older_messages_keep_their_contrast(page, theme):
    TinyPage(page, busy_run(), theme)
    for kind in ("ack", "entry"):
        text, face, arrow = (
            [f".message.{kind}[data-receded] {part}", "fill"] for part in ("text", "rect", ".arrow")
        )
        assert page.evaluate(CONTRAST, [text, face]) >= 4.5
        assert page.evaluate(CONTRAST, [arrow, [".scene", "backgroundColor"]]) >= 3


def test_the_picture_is_one_tab_stop_and_the_arrows_reach_all_of_it(page):
    page.set_viewport_size({"width": 900, "height": 560})
    view = StagePage(page, scene("one-write"))
    view.press("Next", "Next")
    view.button("Full screen").press("Tab")
    expect(page.locator(".member:focus .name")).to_have_text("S1")
    save_screenshot(page, "focus in the picture")

    targets = [
        target.get_attribute("data-target") for target in page.locator("[data-target]").all()
    ]
    visited = []
    for _ in targets:
        page.keyboard.press("ArrowDown")
        visited.append(page.locator(":focus").get_attribute("data-target"))
    assert sorted(visited) == sorted(targets)

    page.keyboard.press("Enter")
    expect(view.button("Crash S1")).to_be_focused()
    page.keyboard.press("Escape")
    page.keyboard.press("Tab")
    expect(page.locator("[data-target]:focus")).to_have_count(0)
    expect(view.stage.locator('[tabindex="0"]:visible')).to_have_count(2)  # and one for the caption
    assert PAGE_ERRORS == []


def test_a_student_at_400_percent_zoom_reaches_the_cluster_and_the_options(page, tmp_path):
    page.set_viewport_size({"width": 320, "height": 256})
    room = Room(tmp_path / "class.room")
    with serve_room(room, port=0) as address:
        room.show(Session.open(seed=7))
        room.ask(Question("Which member starts an election first?", ("S1", "S2", "S3", "None")))
        page.goto(address)
        members = page.locator("#stage .disc")
        expect(members).to_have_count(3)
        save_screenshot(page, "zoomed question")
        for option in page.locator("#card button").all():
            option.click(trial=True)
        page.locator("#stage").evaluate("stage => stage.scrollIntoView()")
        save_screenshot(page, "zoomed cluster")
        for member in members.all():
            assert member.evaluate(IS_UNCOVERED)


def test_the_playground_announces_a_crash_and_the_new_leader(page):
    bridge = PlaygroundBridge(Sandbox.open())
    states = [bridge.state(), bridge.execute({"do": "crash", "member": 1})]
    states += [bridge.execute({"do": "advance", "value": 400}) for _ in range(10)]
    page.add_script_tag(
        content=f"""const states = {json.dumps(states)};
        const sandbox = new ({script("player/sandbox.js")}).Sandbox(states[0], null, () => {{}});
        document.body.append(sandbox.element);
        for (const state of states) sandbox.show(state);"""
    )
    sentences = page.get_by_role("log", name="Changes in the cluster").locator("p")
    expect(sentences).to_have_text(["S1 crashed.", re.compile("S[23] is the leader of term 2")])


@pytest.fixture
def chapter(page, published):
    """A chapter at 200% zoom on a laptop. Its stages play recordings, as Python never starts."""
    page.set_viewport_size({"width": 640, "height": 330})
    page.add_init_script("window.Worker = class extends EventTarget { postMessage() {} }")
    with serve_folder(published) as (address, _):
        page.goto(f"{address}/{CHAPTER.slug}.html")
        yield page


def test_a_zoomed_chapter_shows_every_member_together_with_next(chapter):
    stage = chapter.locator("details.stage[data-run]").first
    stage.scroll_into_view_if_needed()
    for width in (640, 568):
        chapter.set_viewport_size({"width": width, "height": 330})
        expect(stage.locator(".member").first).to_be_visible()
        chapter.evaluate(LAID_OUT)
        stage.locator(".picture").evaluate("one => one.scrollIntoView({behavior: 'instant'})")
        save_screenshot(chapter, f"zoomed chapter {width}")
        for part in stage.locator(".disc, .sentence, .controls .next").all():
            expect(part).to_be_in_viewport(ratio=0.99)
            assert part.evaluate(IS_UNCOVERED)


def test_a_stage_below_the_fold_has_a_name_and_takes_the_focus(chapter):
    stages = chapter.locator("details.stage:visible")
    for stage in stages.all():
        expect(stage).to_have_accessible_name(re.compile(r"\w"))
    stage = chapter.locator('details.stage[data-run="tiny.split"]').first
    expect(stage.locator(".le-stage")).to_have_count(0)
    stage.focus()
    expect(stage.locator(".le-stage")).to_be_focused()
