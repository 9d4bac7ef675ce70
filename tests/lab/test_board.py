"""Boards in a real browser: their motion, and the switch to Raft and back."""

from playwright.sync_api import Page, expect

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.views.widgets.stage_page import render_stage_page
from learnetcd_lessons.terminal.pages import played
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.stage_page import StagePage
from tests.lab.test_class import LAID_OUT
from tests.support.paths import ROOT

SCENE = """\
claim: The later write wins.
picture: store
question: Whose value stays?
start: elect S1; settle

Ann: v3 put S1 x=<b>
settle
" Ann writes first.
Bob: v3 put S1 x=two
settle
" Bob writes second.
"""


def session() -> Session:
    return played(parse("two-writes", SCENE))


def test_switching_pictures_keeps_the_run_and_the_step(page: Page):
    page.emulate_media(reduced_motion="reduce")
    view = StagePage(page, session())
    view.press("Next")
    step, beat = view.session.view().step, view.bridge.controller.stage.view().beat
    expect(view.stage.get_by_role("img", name=beat.board.description)).to_be_visible()
    expect(view.stage.locator(".board .value")).to_have_text(["<b>"])

    view.press("Pictures ▾")
    view.press("Cluster")
    expect(view.stage.locator(".member")).to_have_count(3)
    view.press("Pictures ▾")
    view.press("Logs")
    expect(view.button("Pictures ▾")).to_be_focused()
    page.keyboard.press("Enter")
    view.press("Data")
    expect(view.caption).to_have_text("Ann writes first.")
    assert view.session.view().step == step
    assert PAGE_ERRORS == []


def test_exported_page_switches_pictures_without_python(page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.set_content(render_stage_page(session()))
    for name in ("Next", "Next", "Pictures", "Cluster", "Back"):
        page.get_by_role("button", name=name).click()
    expect(page.locator(".member")).to_have_count(3)
    position = page.locator(".position").inner_text()
    page.get_by_role("button", name="Pictures").click()
    page.get_by_role("button", name="Data").click()
    expect(page.get_by_role("status")).to_have_text("Bob writes second.")
    page.get_by_role("button", name="Pictures").click()
    page.get_by_role("button", name="Cluster").click()
    expect(page.locator(".position")).to_have_text(position)
    assert PAGE_ERRORS == []


def test_request_is_animated_before_its_tile_appears_and_back_removes_both(page: Page):
    page.clock.install(time=0)
    view = StagePage(page, session())
    page.clock.pause_at(3600)
    tiles, arrows = view.stage.locator(".board .value"), view.stage.locator(".board .route")
    view.press("Next")
    page.clock.run_for(800)
    expect(arrows).to_have_count(1)
    expect(tiles).to_have_count(0)
    page.clock.run_for(3000)
    expect(tiles).to_have_count(1)
    view.press("Back")
    expect(tiles).to_have_count(1)
    page.clock.run_for(3000)
    expect(tiles.or_(arrows)).to_have_count(0)
    assert PAGE_ERRORS == []


def test_a_stage_of_a_request_emphasizes_its_box_and_leads_to_its_code(page: Page):
    page.emulate_media(reduced_motion="reduce")
    run = Session.open(None, api="v3")
    for command in ("elect S1", "put S1 color=green", "settle"):
        run.act(command)
    view = StagePage(page, run)
    view.press("Pictures ▾")
    view.press("Inside", *["Next"] * 8, "Type etcdctl", "Why?")
    view.panel.get_by_text("S1 commits entry").click()
    expect(view.stage.locator(".board [data-subject]")).to_have_text(["4 commit"])
    view.press("Show its code")
    expect(view.panel).to_contain_text("advance_commit")
    view.stage.locator(".board .value", has_text="receive").click()
    expect(view.stage).to_contain_text("tiny/server.py")
    expect(view.panel).to_contain_text("async def handle_key")
    view.stage.locator(".board .value", has_text="fsync").first.click()
    expect(view.panel).to_contain_text("os.fsync(")
    assert PAGE_ERRORS == []


def test_next_and_play_go_by_box_beside_its_code(page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1200, "height": 700})
    run = Session.open(None, api="v3")
    for command in ("elect S1", "settle", "put S1 x=1"):
        run.act(command)
    view = StagePage(page, run)
    view.press("Pictures ▾", "Inside", "Next")
    expect(view.panel).to_contain_text("async def handle_key")
    view.press("Next", "Next", "Back")
    expect(view.panel).to_contain_text("propose")
    view.press("Next", "Next")
    page.clock.install()
    view.press("Play")
    for _ in range(12):
        page.clock.run_for(5000)
        view.wait()
    expect(view.stage.locator(".board")).to_contain_text("took")  # its client has the response
    assert PAGE_ERRORS == []


def test_the_code_opens_beside_the_boxes_in_a_laptops_notebook(page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 934, "height": 640})
    run = Session.open(None, api="v3")
    for command in ("elect S1", "settle", "put S1 x=1"):
        run.act(command)
    view = StagePage(page, run)
    view.press("Type etcdctl", "Pictures ▾", "Inside", "Next")
    expect(view.panel).to_contain_text("async def handle_key")
    view.press(*["Next"] * 7)
    expect(view.panel).to_contain_text("handle_key")
    expect(view.panel).to_be_in_viewport(ratio=0.99)

    # A notice takes some of the picture's height, but does not move the code.
    place = view.panel.bounding_box()["x"]
    page.evaluate("window.isKernelDead = true")
    view.press("Back")
    expect(view.stage.get_by_role("alert")).to_contain_text("Python is not responding")
    page.evaluate(LAID_OUT)
    assert view.panel.bounding_box()["x"] == place > 0


def test_a_phone_shows_the_whole_map_of_waiting_requests(page: Page):
    scene = ROOT / "lessons/learnetcd_lessons/chapters/who_waits_for_whom/scenes/apply-queue.txt"
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 375, "height": 720})
    view = StagePage(page, played(parse(scene.stem, scene.read_text("utf-8"))))
    view.press("Next", "Next", "Next")
    for words in ("Ann: put x=2 waits for the applier", "Cy: get x waits", "queue", "snapshot"):
        text = view.stage.locator(".board text", has_text=words).first
        expect(text).to_be_in_viewport(ratio=1)
        assert text.bounding_box()["height"] >= 12
    assert PAGE_ERRORS == []
