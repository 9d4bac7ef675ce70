"""The screen stays true and steady for a user who acts before the last action has played out."""

import random
import re
from collections import Counter
from dataclasses import replace

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.layout.diagram.stories import reported_occurrences
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.run_bridge import RunBridge
from learnetcd.views.widgets.stage_script import build_script
from learnetcd_tui.painters.caption import draw_caption
from learnetcd_tui.painters.diagram.cards import CARD_ROWS
from learnetcd_tui.painters.diagram.drawing import Viewport
from learnetcd_tui.painters.timeline import draw_timeline
from learnetcd_tui.players.player import Player
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.copies import play_until
from tests.tui.test_diagram import played, rows_of

DIAGRAM_ROWS = 9
"""At 80x24."""


def impatient_run(seed):
    """After each key, the state of the screen, and the write that the key has sent, if any."""
    rng = random.Random(seed)
    controller = Controller(Session(new_cluster()))
    for number in range(45):
        frame = controller.stage.view().beat.after
        is_down = not all(member.up for member in frame.members)
        actions = [
            ("next_beat", ""),
            ("put", f"x={number}"),
            ("restart" if is_down else "crash", ""),
            ("heal", "") if frame.groups else ("cut", rng.choice(["1|23", "2|13"])),
        ]
        action, text = rng.choices(actions, (14, 4, 1, 1))[0] if number > 5 else actions[0]
        controller.member = next((one.id for one in frame.members if one.up), 1)
        if action == "restart":
            controller.member = next(one.id for one in frame.members if not one.up)
        elif leaders := [one.id for one in frame.members if one.role == "leader"]:
            controller.member = leaders[0]
        controller.do(action, text)
        yield Player(controller.stage).state(), text if action == "put" else ""


def marks_in(rows):
    return [mark.id for row in rows for mark in row.marks if mark.id]


def check_run(seed):
    above = set()
    earlier = []
    for state, write in impatient_run(seed):
        beat = state.view.beat
        assert write in state.captioned_beat.caption
        assert len(draw_caption(state)) <= 2

        viewport = Viewport(state, DIAGRAM_ROWS)
        drawn = Counter()
        for arrow in (arrow for row in viewport._pending for arrow in row.arrows):
            several = re.fullmatch(r"(\d+) messages", arrow.label)
            drawn[arrow.sender, arrow.receiver] += int(several[1]) if several else arrow.repeats
        assert drawn == Counter((one.sender, one.receiver) for one in beat.after.messages)

        visible = marks_in(viewport._past[viewport._top :])
        assert above.isdisjoint(visible), "rows have slipped down"
        above = set(marks_in(viewport._past[: viewport._top]))
        reported = {item.id for item in reported_occurrences(beat)} & {*above, *visible}
        assert reported <= set(visible), beat.caption

        # Idle heartbeats fold into a count, but any other row stays in its place.
        items = state.history.diagram(DIAGRAM_ROWS).occurrences
        lasting = {one.id for one in items if not isinstance(one, Transit) or one.kind == "entry"}
        assert [mark for mark in marks_in(viewport._past) if mark in earlier] == earlier
        earlier = [mark for mark in visible if mark in lasting]


@pytest.mark.parametrize("seed", [0, 1, 9, 13])
def test_a_caption_names_the_action_and_no_message_or_row_goes_missing(seed):
    check_run(seed)


@pytest.mark.parametrize("seed", range(6))
def test_the_tiny_editions_caption_names_the_write_that_was_just_sent(seed):
    rng = random.Random(seed)
    controller = TinyController(open_run())
    for number in range(10, 22):
        for _ in range(rng.randrange(5)):
            controller.next()
        puts = [action for action in controller.run.actions() if action.verb == "put"]
        controller.perform(rng.choice(puts), f"x={number}")
        assert f"x={number}" in controller.view().beat.caption


def test_a_write_does_not_hide_the_response_to_the_previous_one():
    controller = TinyController(open_run())
    while not controller.run.moment.leader:
        controller.next()
    put = next(action for action in controller.run.actions() if action.verb == "put")
    controller.perform(put, "x=1")
    while controller.run.moment.next_gate != "response":
        controller.next()
    controller.perform(put, "x=2")
    assert re.search("x=2.*x=1: 201 Created", controller.view().beat.caption)


def words(stage):
    """The caption and its second line, which are the same in the browser."""
    beat = Player(stage).state().captioned_beat
    script = build_script(stage, reach=1)
    sent = script["beats"][script["number"] - script["first"]]
    assert (sent["caption"], sent.get("aside", "")) == (beat.caption, beat.aside)
    return beat.caption, beat.aside


def test_a_message_that_outlives_its_leader_says_so():
    caption, aside = words(played(6, "put S2 x=1", 3, "crash S2", 1))
    assert "leader" not in caption
    assert re.search("S2 .*commit x=1.* crashed", aside)


def test_a_caption_about_an_older_write_names_it_without_a_prefix():
    caption, _ = words(played(6, "put S2 x=1", "put S2 x=2", 1))
    assert re.match("S1 and S3 .*x=1", caption)


def test_a_remark_names_every_member_that_has_yet_to_save_an_entry():
    run = open_run(size=5)
    play_until(run, "idle")
    run.perform(Command("put", "S1", key="x", value="1"))
    beats = (run.next().beat for _ in range(20))
    beat = next(beat for beat in beats if beat.topic == "stored")
    unsaved = [one.name for one in beat.after.members if one.log[-1].state == "memory"]
    assert len(unsaved) == 3
    assert re.findall(r"S\d", Player(run).state().captioned_beat.aside) == unsaved


def test_the_tiny_editions_player_has_the_same_context_and_opens_on_the_logs():
    run = open_run()
    assert RunBridge(run).script()["pane"]["name"] == "code"
    play_until(run, "idle")
    run.perform(Command("put", "S1", key="x", value="1"))
    for _ in range(2):
        run.next()
    run.perform(Command("crash", "S1"))
    for _ in range(3):
        run.next()
    script = RunBridge(run).script()
    assert script["pane"] is None
    assert any(re.search("S1 .*x=1.* crashed", one.get("aside", "")) for one in script["beats"])


def test_an_action_on_a_quiet_cluster_starts_a_page_below_the_earlier_rows():
    stage = played(6, "put S2 x=1")
    first, *_ = rows_of(stage, (80, 40))[CARD_ROWS:]
    assert "put x=1" in first
    assert any("★ elected" in row for row in rows_of(stage, (80, 40), scrolled=100))


@pytest.mark.parametrize(
    ("steps", "cause"),
    [
        (["put S2 x=1", 3], "put x=1"),
        (["cut 1|23"], "partition"),
        (["cut 1|23", 2], "times out"),
    ],
)
def test_an_unfinished_story_stays_on_the_page(steps, cause):
    rows = rows_of(played(7, *steps, "put S2 x=2"), (80, 50))
    assert any(cause in row for row in rows[CARD_ROWS:])


def test_a_restart_stays_below_the_write_that_its_member_has_missed():
    rows = rows_of(played(7, "crash S3", "put S2 x=1", 6, "restart S3"), (80, 50))
    assert any("put x=1" in row for row in rows[CARD_ROWS:])


def test_the_indexes_appear_on_request_and_at_a_rejection():
    def has_indexes(stage, **changes):
        return any("commit match next" in row for row in rows_of(stage, (120, 34), **changes))

    stage = played(7, "put S2 x=1", 1)
    assert not has_indexes(stage)
    assert has_indexes(stage, selected_member=1)
    stage = played(7, "crash S3", "put S2 x=1", 5, "elect S1", "restart S3")
    assert any(stage.next().beat.kind == "mismatch" for _ in range(9))
    assert has_indexes(stage)


def test_the_timeline_leaves_out_no_fault_between_two_others():
    state = Player(played(7, *["crash S3", "restart S3"] * 6)).state()
    (track,) = draw_timeline(replace(state, is_in_flight=False), 80, 1)
    numbers = [span.target.index for span in track.spans if span.text.startswith(" S3")]
    assert numbers == list(range(numbers[0], state.view.number + 1))
    assert track.target_at(track.text.index("…")).index == 0
    assert track.width <= 80
