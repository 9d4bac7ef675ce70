"""The stage in a real browser: its sizes, what it shows, and what a user can do on it."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from learnetcd.cli import main
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.previews import animation
from learnetcd_book.chapter_page import work_area_block
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.transcripts import transcripts
from learnetcd_lessons.terminal.pages import WorkSaver, correct_letter, open_exercise_session
from tests.lab.conftest import PAGE_ERRORS, REQUESTED_URLS
from tests.lab.pages import write_pages
from tests.lab.stage_page import StagePage
from tests.lab.test_lab import save_screenshot

SMALLEST_TEXT = """root => {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), sizes = [];
  while (walker.nextNode()) {
    const owner = walker.currentNode.parentElement;
    if (!owner.checkVisibility() || owner.matches("title")) continue;
    sizes.push(parseFloat(getComputedStyle(owner).fontSize) * (owner.getScreenCTM?.().a ?? 1));
  }
  return Math.round(10 * Math.min(...sizes)) / 10;
}"""

CONTRAST = """([one, other]) => {
  const luminance = ([selector, property]) => {
    const color = getComputedStyle(document.querySelector(selector))[property];
    const [r, g, b] = color.match(/[\\d.]+/g).map((one) => ((one / 255 + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b + 0.05;
  };
  return Math.max(luminance(one) / luminance(other), luminance(other) / luminance(one));
}"""


@pytest.fixture
def still_page(page: Page) -> Page:
    """A page with reduced motion, on which each beat is shown at once."""
    page.emulate_media(reduced_motion="reduce")
    return page


def scene(name: str) -> Session:
    return Stage.open(name, api="scene").session.full()


@pytest.mark.parametrize(
    ("width", "height", "theme"), [(1366, 768, "light"), (1920, 1080, "dark"), (390, 844, "light")]
)
def test_the_stage_is_small_readable_and_steady(
    still_page: Page, width: int, height: int, theme: str
):
    still_page.set_viewport_size({"width": width, "height": height})
    view = StagePage(still_page, scene("one-write"), theme)
    if width < 600:
        expect(view.stage).to_contain_class("narrow")
    controls = view.stage.locator(".top button:visible, .controls button")
    boxes = [control.bounding_box() for control in controls.all()]
    assert len(boxes) <= 6
    assert min(box["height"] for box in boxes) >= 44
    for _ in range(4):
        view.press("Next")
        assert [control.bounding_box() for control in controls.all()] == boxes
        assert len(view.caption.inner_text().split()) <= 16
        assert view.stage.evaluate(SMALLEST_TEXT) >= 13
    save_screenshot(still_page, f"stage {width} {theme}")

    whole, picture = view.stage.bounding_box(), view.stage.locator(".picture").bounding_box()
    assert whole["height"] <= (560 if width > 600 else 660)
    assert picture["height"] / whole["height"] >= 0.6
    assert still_page.evaluate("document.documentElement.scrollWidth") <= width
    link, background = [".link line:not(.grip)", "stroke"], [".scene", "backgroundColor"]
    assert still_page.evaluate(CONTRAST, [link, background]) >= 3
    expect(view.stage.locator(link[0]).first).to_have_css("stroke-opacity", "1")
    expect(view.stage.locator(".leader .disc")).to_have_css("fill", "rgb(242, 177, 52)")
    expect(view.stage.locator(".leader .crown")).to_be_visible()
    assert PAGE_ERRORS == []


def test_a_leader_keeps_its_color_and_is_marked_once_it_is_outdated(still_page: Page):
    session = Session.open(api="v3")
    for line in ("elect S1", "partition 1|23", "elect S2", "settle", "crash S3"):
        session.act(line)
    view = StagePage(still_page, session)
    expect(view.stage.locator(".member[data-subject] .name")).to_have_text(["S3"])
    discs = view.stage.locator(".leader .disc")
    expect(discs).to_have_count(2)
    for disc in discs.all():
        expect(disc).to_have_css("fill", "rgb(242, 177, 52)")
    expect(view.stage.locator(".member:has(.outdated) .name")).to_have_text(["S1"])
    expect(view.stage.locator(".rules")).to_have_text("Rules: mostly the Raft paper")


def test_a_noun_and_its_object_highlight_each_other(browser: Browser):
    with browser.new_page(has_touch=True, reduced_motion="reduce") as page:
        view = StagePage(page, scene("first-leader"))
        view.press("Next")
        noun, pointed = view.caption.locator(".noun").first, page.locator(".member[data-pointed]")
        expect(page.locator(".member[data-subject] .name")).to_have_text(["S2"])
        for point in (noun.hover, noun.tap, lambda: view.button("Why?").press("Shift+Tab")):
            view.stage.locator(".heading").tap()
            expect(pointed).to_have_count(0)
            point()
            expect(pointed.locator(".name")).to_have_text("S2")
        view.stage.locator(".heading").tap()
        page.locator(".candidate").hover()
        expect(noun).to_have_attribute("data-pointed", "")


def test_a_scene_shows_its_prompt_on_request_and_keeps_its_size(still_page: Page):
    view = StagePage(still_page, scene("one-write"))
    field, size = view.stage.get_by_role("textbox"), view.stage.bounding_box()
    expect(field).to_be_hidden()
    view.stage.press("End")
    view.press("Type etcdctl")
    expect(field).to_be_focused()
    still_page.keyboard.type("put n 1\n")  # the stage does not take `n` for Next
    expect(view.stage.get_by_role("log")).to_have_text("$ put n 1OK")
    assert view.stage.bounding_box() == size
    assert view.stage.evaluate(SMALLEST_TEXT) >= 13


def test_enter_runs_a_transcript_with_terminals_and_typed_input(still_page: Page):
    *_, fencing = transcripts(chapter_by_number(15)).values()
    view = StagePage(still_page, fencing)
    field, log = view.stage.get_by_role("textbox"), view.stage.get_by_role("log")
    for _ in (line for line in fencing.commands if not line.startswith(">")):
        field.press("Enter")
        view.wait()
    expect(log).to_contain_text("FAILUREElm$ etcdctl get pricespricesmonday")
    expect(log.locator(".terminal").last).to_have_text("Elm$")
    field.fill("Bob$ watch prices")
    field.press("Enter")
    field.press("Control+z")
    expect(log).to_contain_text("Bob$ ^Z")
    assert PAGE_ERRORS == []


def test_full_screen_fills_a_projector_with_large_text(still_page: Page):
    still_page.set_viewport_size({"width": 1920, "height": 1080})
    view = StagePage(still_page, scene("one-write"))
    view.press("Next", "Next", "Full screen")
    still_page.wait_for_function(
        "document.querySelector('.disc').getBoundingClientRect().width > 190"
    )
    assert view.stage.bounding_box() == {"x": 0, "y": 0, "width": 1920, "height": 1080}
    assert view.stage.evaluate(SMALLEST_TEXT) >= 28


def test_the_picture_alone_shows_the_votes_and_the_commit(still_page: Page):
    view = StagePage(still_page, scene("cut-leader"))
    while not view.stage.locator(".meter.votes.reached").count():
        view.press("Next")
    expect(view.stage.locator(".meter.votes .yes")).to_have_text(["S2", "S3"])
    expect(view.stage.locator(".member.leader .name")).to_have_text(["S1", "S2"])
    expect(view.stage.locator(".tag.vote")).to_have_text("voted for S2")
    expect(view.stage.locator(".link.cut")).to_have_count(2)
    while not view.stage.locator(".meter.commit.reached").count():
        view.press("Next")
    expect(view.button("entry 2 at S2: x=B, term 2, committed")).to_be_visible()
    expect(view.button("entry 2 at S1: x=A, term 1, on disk")).to_be_visible()


def test_a_ballot_lands_in_the_meter_before_the_candidate_leads(page: Page):
    page.clock.install()
    view = StagePage(page, scene("first-leader"))
    page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 60)
    for _ in range(3):
        view.button("Next").dispatch_event("click")
    states: list[tuple[int, ...]] = []
    for _ in range(40):
        parts = (".message.ballot", ".meter .yes", ".meter.reached", ".crown")
        counts = tuple(view.stage.locator(part).count() for part in parts)
        states += [] if counts in states else [counts]
        page.clock.run_for(100)
    # The deciding ballot also stays on the ring, at the candidate.
    assert states == [(1, 1, 0, 0), (1, 2, 1, 0), (1, 2, 1, 1)]


def play_until(view: StagePage, position: str) -> list[str]:
    """Let time pass until the stage rests at a position; return the positions on the way."""
    positions: list[str] = []
    for _ in range(40):
        view.wait()
        positions.append(view.stage.locator(".position").inner_text())
        if positions[-1] == position and view.button("Play").count():
            break
        view.page.clock.fast_forward(2500)
    return list(dict.fromkeys(positions))


def test_play_stops_at_the_end_and_a_jump_from_python_is_played_beat_by_beat(page: Page):
    page.clock.install(time=0)
    view = StagePage(page, scene("split"))
    page.clock.pause_at(3600)
    stops = Stage(view.session).view().stops
    positions = [f"{number} of {len(stops)}" for number in range(1, len(stops) + 1)]
    view.session.seek(stops[3].step)
    page.evaluate("model.send({})")  # Python sends its state, as it does after a cell
    assert play_until(view, positions[3]) == positions[1:4]
    page.clock.fast_forward(5000)
    view.button("Play").dispatch_event("click")
    assert play_until(view, positions[-1]) == positions[4:]
    assert view.session.view().step == stops[-1].step
    assert PAGE_ERRORS == []


def open_exercise(page: Page, id_: str) -> StagePage:
    """An exercise's stage, with its prompt open."""
    chapter, exercise = exercise_by_id(id_)
    view = StagePage(page, open_exercise_session(exercise, WorkSaver(chapter, None)))
    view.stage.press("$")
    return view


@pytest.mark.parametrize("is_pasted", [False, True])
def test_the_picture_plays_only_the_last_command_and_the_goal_waits_for_it(
    page: Page, is_pasted: bool
):
    page.clock.install(time=0)
    view = open_exercise(page, "11.2")
    page.clock.pause_at(3600)
    field, position = view.stage.get_by_role("textbox"), view.stage.locator(".position")
    earlier = ["v3 watch S3 x", "settle", "cut 12|3", "v3 put S1 x=1", "settle"]
    last = "run 6 s"
    for text in ["\n".join([*earlier, last])] if is_pasted else [*earlier, last]:
        field.fill(text)
        field.press("Enter")
        view.wait()
    stage = view.bridge
    stops, typed_at = stage.stage.view().stops, stage.prompt.state()["typed_at"]
    skipped = sum(stop.step <= typed_at for stop in stops)
    assert skipped > 2
    expect(position).to_have_text(f"{skipped + 1} of {len(stops)}")
    assert stage.stage.goals()[0].is_reached
    expect(view.stage.locator(".goals > strong")).to_have_text("Goal")
    expect(view.stage.locator(".goals .remark")).to_be_hidden()  # it is about an earlier step
    for _ in range(2 * len(stops)):
        page.clock.fast_forward(5000)
    expect(position).to_have_text(f"{len(stops)} of {len(stops)}")
    expect(view.stage.locator(".goals > strong")).to_have_text("Done")
    expect(view.stage.locator(".goals .remark")).to_be_visible()
    assert PAGE_ERRORS == []


def test_an_exercise_offers_to_start_over_once_its_run_has_changed(still_page: Page):
    view = open_exercise(still_page, "10.1")
    opening, log = view.session.view().step, view.stage.get_by_role("log")
    attempt = "v3 txn {} if version(lock)=0 then put lock={}\n".format
    expect(view.button("Start over")).to_be_hidden()
    still_page.keyboard.type(attempt("S1", "ann") + attempt("S1", "bob") + "settle\n")
    expect(view.stage.locator(".goals")).to_contain_text("reached a member got the lock")
    save_screenshot(still_page, "exercise before starting over")
    view.press("Start over")
    assert view.session.view().step == opening
    expect(log.locator(".is-command")).to_have_count(0)
    expect(log).to_contain_text("delay S3>S1 8000")
    expect(view.button("Start over")).to_be_hidden()
    still_page.keyboard.type(attempt("S2", "ann") + attempt("S1", "bob") + "settle\n")
    expect(view.stage.locator(".goals > strong")).to_have_text("Done")
    expect(view.button("Start over")).to_be_visible()
    view.press("Undo")
    expect(log).to_contain_text("Took back `settle`")
    height = view.stage.bounding_box()["height"]
    still_page.keyboard.type("help\n")
    expect(log.get_by_text("Ann and Bob each try")).to_be_in_viewport(ratio=1)
    assert view.stage.bounding_box()["height"] == height


def test_members_links_and_messages_have_menus(still_page: Page):
    view = StagePage(still_page, Session.open(members=3, profile="paper", seed=7))
    view.press("S3, follower, term 0", "Time out now")
    view.press("vote request from S3 to S1", "Drop it")
    assert [packet.link for packet in view.session.view().packets] == [(3, 2)]
    view.press("vote request from S3 to S2", "Delay it")
    assert view.session.view().packets[0].held
    view.press("link between S1 and S2", "Cut the link S1–S2")
    assert set(view.session.view().cuts) == {(1, 2), (2, 1)}
    view.press("S1, follower, term 0", "Crash S1", "S1, crashed, term 0", "Restart S1")
    expect(view.stage.locator(".member .cross")).to_have_count(0)
    view.press("S3, candidate, term 1", "Why is it a candidate?")
    expect(view.panel).to_contain_text("S3")

    view.press("Close the pane", "S2, follower, term 0")
    view.stage.get_by_label("Key and value").fill("<b>=1")
    still_page.keyboard.press("Enter")
    expect(view.stage.locator(".client .code")).to_have_text("put <b>=1")
    view.press("S1, follower, term 0")
    expect(view.stage.get_by_label("Key and value")).to_have_value("<b>=2")
    assert PAGE_ERRORS == []


def test_the_keyboard_alone_can_step_explain_and_crash(still_page: Page):
    view = StagePage(still_page, scene("first-leader"))
    view.stage.focus()
    for key in ("ArrowRight", "PageDown", "ArrowRight", "ArrowRight", "ArrowLeft", "?"):
        still_page.keyboard.press(key)
    expect(view.panel).to_contain_text("majority")
    still_page.keyboard.press("Escape")
    view.button("S2, leader, term 1").focus()
    still_page.keyboard.press("Enter")
    expect(view.button("Crash S2")).to_be_focused()
    still_page.keyboard.press("Enter")
    expect(view.button("S2, crashed, term 1")).to_be_focused()
    still_page.keyboard.press("C")  # a key of the terminal that prompts for text
    expect(still_page.get_by_role("combobox", name="Partition")).to_be_focused()


def test_python_and_the_scrubber_stay_at_the_same_step(still_page: Page):
    view = StagePage(still_page, scene("one-write"))
    stops = Stage(view.session).view().stops
    view.stage.get_by_role("slider").fill("20")  # further than the browser has beats
    expect(view.stage.locator(".position")).to_have_text(f"21 of {len(stops)}")
    view.press("Back")
    assert view.session.view().step == stops[19].step
    view.type("End")
    expect(view.stage.locator(".position")).to_have_text(f"{len(stops)} of {len(stops)}")


def test_a_prediction_is_answered_on_the_picture(still_page: Page):
    view = StagePage(still_page, scene("first-leader"))
    view.stage.press("A")
    question = view.stage.get_by_role("dialog", name="Question")
    expect(question).to_be_visible()
    expect(view.stage.locator(".labels")).not_to_contain_text("S2")
    view.press("S2, follower, term 0")
    expect(question).to_contain_text("Correct")


def test_a_lessons_question_hides_the_run_until_a_member_is_picked(
    still_page: Page, tmp_path: Path
):
    exercise = exercise_by_id("3.1")[1]
    write_pages(tmp_path, {"index.html": work_area_block("3.1", exercise)})
    still_page.goto((tmp_path / "index.html").as_uri())
    stage = still_page.locator(".le-stage")
    expect(stage.locator(".milliseconds:visible")).to_have_count(3)
    expect(stage.get_by_role("slider")).to_have_count(0)
    for key in ("End", "ArrowRight", " ", "?"):
        stage.press(key)
    expect(stage.locator(".follower")).to_have_count(3)
    expect(stage.locator(".popup")).to_be_hidden()
    stage.get_by_role("button", name="S1, follower").click()
    expect(stage.locator(".feedback p")).to_have_text("You chose A: S1")
    expect(stage.locator(".feedback.wrong")).to_have_count(0)
    stage.press("End")
    expect(stage.locator(".feedback.wrong")).to_contain_text("S2")
    expect(stage.locator(".leader .name")).to_have_text("S2")
    stage.get_by_role("button", name="Next question").click()
    expect(stage.locator(".question")).to_contain_text("2 of")
    expect(stage.locator(".follower")).to_have_count(3)
    expect(stage.locator(".feedback p")).to_be_empty()
    stage.press("d")
    stage.get_by_role("button", name="Skip to the result").click()
    expect(stage.locator(".feedback.right")).to_be_visible()
    for number in (3, 4, 5, 1):
        onward = "Retry question 1" if number == 1 else "Next question"
        stage.get_by_role("button", name=onward).click()
        stage.press(correct_letter("3.1", number))
        stage.press("End")
        expect(stage.locator(".feedback.right")).to_be_visible()
    stage.get_by_role("button", name="Start over").click()
    expect(stage.locator(".question")).to_contain_text("1 of")
    assert PAGE_ERRORS == []


def test_the_end_of_a_scene_offers_to_repeat_it_or_break_it(still_page: Page):
    view = StagePage(still_page, scene("first-leader"))
    view.stage.press_sequentially("+++")

    def play_to_the_end() -> None:
        view.stage.press("End")
        expect(view.stage.locator(".leader .name")).to_have_text("S1")
        view.wait()
        view.press("Back", "Play")

    play_to_the_end()
    view.press("Break it")
    expect(view.button("Crash S1")).to_be_visible()
    play_to_the_end()
    view.press("Again")
    expect(view.stage.locator(".follower")).to_have_count(3)
    assert PAGE_ERRORS == []


def test_the_logs_have_a_legend_on_a_phone(still_page: Page):
    still_page.set_viewport_size({"width": 390, "height": 800})
    view = StagePage(still_page, scene("one-write"))
    view.stage.press("End")
    view.wait()
    expect(view.stage.locator(".legend")).to_contain_text("green ✓: committed")


def test_next_stops_at_the_end_of_a_scene_until_the_reader_changes_the_run(still_page: Page):
    view = StagePage(still_page, scene("first-leader"))
    view.stage.press("End")
    view.wait()
    length = view.session.view().length
    expect(view.button("The end. Read on.")).to_be_disabled()
    view.type("ArrowRight", "ArrowRight")
    assert view.session.view().length == length
    view.press("Back", "Next")
    expect(view.button("The end. Read on.")).to_be_visible()
    view.type("P", "Enter")
    expect(view.button("Next")).to_be_enabled()


def test_the_stage_plays_without_the_kernel_and_shows_an_alert(still_page: Page):
    still_page.clock.install()
    view = StagePage(still_page, scene("first-leader"))
    still_page.evaluate("window.isKernelDead = true")
    view.press("Next")
    expect(view.button("S2, candidate, term 1")).to_be_visible()
    still_page.clock.run_for(3000)
    expect(view.stage.get_by_role("alert")).to_contain_text("Python is not responding")
    still_page.evaluate("window.isKernelDead = false")
    view.press("Next")
    expect(view.stage.get_by_role("alert")).to_be_empty()


def test_an_exported_run_plays_by_itself_from_one_file(page: Page, tmp_path: Path):
    run, file = scene("first-leader"), tmp_path / "run.html"
    run.seek(run.view().length)
    run.put(1, "x", "</script><b>")
    assert main(["export", run.share_code(), "--format", "html", "-o", str(file)]) == 0
    page.clock.install(time=0)
    page.clock.pause_at(3600)
    page.goto(file.as_uri())
    expect(page.locator(".member")).to_have_count(3)
    page.clock.fast_forward(4000)
    expect(page.locator(".crown")).to_have_count(0)  # an election is slow enough to follow
    for _ in range(6):
        page.clock.fast_forward(3000)
    expect(page.locator(".leader .name")).to_have_text("S2")
    page.keyboard.press("End")
    expect(page.locator(".client title")).to_contain_text("</script>")
    expect(page.get_by_role("button", name="Again")).to_be_visible()
    assert PAGE_ERRORS == []
    assert REQUESTED_URLS == [file.as_uri()]  # noqa: SIM300  # it is no constant


def test_an_animated_image_plays_the_election_unless_motion_is_reduced(page: Page, tmp_path: Path):
    file = tmp_path / "election.svg"
    file.write_text(animation(Stage.open("first-leader", api="scene").session), encoding="utf-8")
    page.goto(file.as_uri())
    roles = """ms => {
      for (const one of document.getAnimations()) { one.pause(); one.currentTime = ms; }
      return [...document.querySelectorAll(".film text")]
        .filter((one) => getComputedStyle(one.closest(".film > g")).opacity > 0.5)
        .map((one) => one.textContent).filter((one) => /^(candidate|leader|crashed)$/.test(one));
    }"""
    samples = [tuple(sorted(page.evaluate(roles, ms))) for ms in range(0, 40_000, 1000)]
    changes = list(dict.fromkeys(sample for sample in samples if len(sample) < 2))
    assert changes[:3] == [(), ("candidate",), ("leader",)]
    page.emulate_media(reduced_motion="reduce")
    expect(page.locator(".film")).to_be_hidden()
    expect(page.locator(".still").get_by_text("leader", exact=True)).to_be_visible()


@pytest.mark.parametrize("width", [736, 390])
def test_a_banner_covers_neither_the_title_nor_the_picture(page: Page, width: int):
    page.set_viewport_size({"width": width, "height": 900})
    stage = Stage.open("fig8", api="scene")
    stage.seek(len(stage.view().stops) - 1)
    view = StagePage(page, stage.session.full())
    expect(view.stage.locator(".banner.violation")).to_be_visible()
    if width < 600:
        expect(view.stage).to_contain_class("narrow")
    title, banner, picture = page.evaluate(
        "['.top', '.banner', '.picture']"
        ".map((name) => document.querySelector(name).getBoundingClientRect())"
    )
    assert title["bottom"] <= banner["top"] < banner["bottom"] <= picture["top"] + 0.5


def test_a_change_of_the_past_offers_undo_instead_of_naming_keys(page: Page):
    page.emulate_media(reduced_motion="reduce")
    stage = Stage.open("first-leader", api="scene")
    stops = len(stage.seek(4).stops)
    view = StagePage(page, stage.session.full())
    expect(view.stage.locator(".meter")).to_contain_text("S2 counts votes in term 1: elected")
    expect(view.button("Undo")).to_be_hidden()
    view.stage.locator(".member.leader").click()
    view.press("Crash S2", "Next")
    expect(view.stage.locator(".banner")).to_be_empty()
    view.press("Undo")
    expect(view.stage.locator(".position")).to_have_text(f"5 of {stops}")
    expect(view.stage.locator(".leader .name")).to_have_text("S2")
    expect(view.button("Undo")).to_be_hidden()


def test_play_goes_on_after_a_crash_and_gives_no_advice(still_page: Page):
    stage = Stage.open("first-leader", api="scene")
    stage.seek(4)
    view = StagePage(still_page, stage.session.full())
    view.press("Play", "Actions", "Faster", "Faster", "Faster")  # it waits for the open list
    view.press("S1, follower, term 1", "Partition", "Actions", "Heal")
    view.stage.locator(".member.leader").click()
    view.stage.get_by_role("button", name="Crash S").click()
    expect(view.stage.locator(".crashed")).to_have_count(1)
    expect(view.caption).to_have_text("Nothing more will happen, except heartbeats.")
    expect(view.stage.locator(".member.leader")).to_have_count(1)
    view.press("Pause")
    expect(view.stage.locator(".time")).to_have_text(
        f"{view.bridge.stage.view().beat.after.now_ms / 1000:.3f} s"
    )


def test_a_shortened_entry_does_not_lose_a_member(still_page: Page):
    view = StagePage(still_page, scene("joint-commit"))
    lines = view.stage.locator(".tile").first.locator(".code").all_text_contents()
    assert "remove S2, S3" in " ".join(lines)


def test_the_browser_shows_what_a_candidate_will_need(still_page: Page):
    stage = Stage(Session.open(api="v3"))
    view = StagePage(still_page, stage.session.full())
    expect(view.stage.locator(".meter")).to_contain_text(stage.view().beat.after.empty_meter.text)


def test_the_browser_shows_the_stages_words_for_a_read(still_page: Page):
    stage = Stage(Session.open(api="v3"))
    for line in ("elect S1", "put S1 x=1", "settle", "get S1 x linearizable"):
        stage.session.act(line)
    while stage.view().beat.after.clients[-1].state == "waiting":
        stage.next()
    frame = stage.view().beat.after
    view = StagePage(still_page, stage.session.full())
    expect(view.stage.locator(".meter.read")).to_contain_text(frame.meters[0].wordings[0])
    expect(view.stage.locator(".client .status")).to_have_text(frame.clients[-1].status)
    expect(view.stage.locator(".member .role")).to_have_text([one.status for one in frame.members])


def test_a_widget_in_a_shadow_root_follows_the_pages_theme_and_keeps_the_focus(still_page: Page):
    StagePage(still_page, scene("one-write"), theme="")
    still_page.evaluate("""() => {
      const el = document.createElement("div");
      document.body.attachShadow({ mode: "open" }).append(document.querySelector("style"), el);
      document.body.replaceChildren();
      widget.render({ model, el });
    }""")
    stage = still_page.locator(".le-stage")
    for system, text, theme in [("dark", "black", "light"), ("light", "silver", "dark")]:
        still_page.emulate_media(color_scheme=system)
        still_page.evaluate("color => { document.body.style.color = color }", text)
        expect(stage).to_have_css("color-scheme", theme)
    stage.locator(".member").first.press("Enter")
    expect(stage.get_by_role("button", name="Crash S1")).to_be_focused()
