"""The panels of the timers, the quorum and the logs: what they say, and that they stay put."""

import re
from dataclasses import replace

import pytest

from learnetcd.stepping.session.opening import default_setup, new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.facts.quorum import slots_of, standing_meters
from learnetcd.view_model.facts.timers import unled_members
from learnetcd.views.pages.code import fold, unabridged
from learnetcd.views.pages.editions import page_of_beat
from learnetcd.views.pages.page import Code
from learnetcd_tui.drawing import to_text
from learnetcd_tui.guide import Guide, GuidePage
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.player import Player
from learnetcd_tui.theme import to_ascii
from tests.lectures.helpers import lecture_app, start_presentation
from tests.samples.logs import stage_right_after
from tests.tui.screen_helpers import ELECTION, SMALL, new_app, scene_app, tiny_app
from tests.tui.terminal_user import screen_after, use

LAPTOP = (120, 36)
MAXIMIZED = (180, 50)
TITLES = ("╭ Election timers", "╭ S2 counts votes")


def picture(stage, width=120, height=29, **changes):
    state = replace(Player(stage, animates=False).state(), **changes)
    return "\n".join(line.text for line in draw_picture(state, width, height, height))


def remarks(stage):
    frame = stage.view().beat.after
    (meter,) = frame.tally or standing_meters(frame)
    return {slot.name: slot.remarks[0] for slot in slots_of(meter, frame) if slot.remarks}


@pytest.mark.parametrize(
    ("size", "keys"),
    [(SMALL, ()), (LAPTOP, ()), (LAPTOP, ("?", "?")), (MAXIMIZED, ()), (SMALL, ("?", "?"))],
)
def test_no_panel_moves_between_steps(size, keys):
    async def scenario(user):
        await user.type(*(ELECTION if keys else ()), *keys)
        opening = [] if keys else [["right"], ELECTION[1:]]
        places = set()
        for step in (*opening, ["P", "enter"], *[["right"]] * 3, ["K"], *[["right"]] * 3):
            await user.type(*step)
            rows = enumerate(user.screen.splitlines())
            titles = r"╭ Logs|╭ Election timers|majority ┛|\? Why|─ Code"
            places.add(tuple(y for y, row in rows for _ in re.findall(titles, row)))
        return places

    (places,) = use(new_app(), scenario, size)
    assert len(places) >= (1 if size == SMALL else 3)


def test_why_and_code_leave_the_panels_beside_the_diagram():
    async def scenario(user):
        columns = set()
        for key in ("right", "?", "?"):
            await user.type(key)
            rows = user.screen.splitlines()
            columns |= {row.index(title) for row in rows for title in TITLES if title in row}
        return columns

    assert len(use(tiny_app(), scenario, LAPTOP)) == 1


@pytest.mark.plain(reason="compiled code cannot be traced")
def test_a_large_window_has_why_and_the_whole_function_without_a_key():
    screen = screen_after(new_app(), "right", "right", size=MAXIMIZED)
    assert "votes at most once per term" in screen
    assert "def handle_vote_request" in screen
    assert "RequestVoteReply(granted)" in screen


def test_a_lesson_gets_no_shortest_timer_and_no_second_page():
    guide = Guide([GuidePage("One", "Who times out first?")])
    screen = screen_after(scene_app("first-leader", guide=guide), "?", size=(240, 60))
    assert "Election timers" in screen
    assert "shortest" not in screen
    assert "def " not in screen
    assert "shortest" in screen_after(scene_app("first-leader"), size=(240, 60))


def test_no_panel_answers_the_first_question_of_a_lecture():
    async def scenario(user):
        while "When does S2 become the leader?" not in user.screen:
            await user.type("right")
        return user.screen

    screen = use(lecture_app(start_presentation("election")), scenario, LAPTOP)
    assert "Election timers" in screen
    assert not re.search("shortest|needs|majority", screen)


def test_a_lesson_gets_no_count_that_its_caption_is_not_about():
    stage = stage_right_after("elect S1", "settle", "crash S2", "crash S1")
    assert "A leader needs 2 of 3 votes" in picture(stage)
    assert not re.search("needs|majority", picture(stage, hides_answers=True))


@pytest.mark.plain(reason="compiled code cannot be traced")
def test_a_folded_method_stays_folded_where_there_is_room_for_all_of_it():
    stage = stage_right_after("time out S1")
    page = page_of_beat(stage, stage.next().beat)
    whole = unabridged(fold(page, "Write it first."))
    assert [len(block.code.lines) for block in whole.blocks if isinstance(block, Code)] == [1]


@pytest.mark.parametrize(
    ("commands", "expected"),
    [
        (["crash S3", "put S1 x=1"], {"S2": "no copy yet", "S3": "down"}),
        (["cut 12|3", "pause S2", "put S1 x=1"], {"S2": "paused", "S3": "cut off"}),
        (["cut 1|23", "put S1 x=1"], {"S2": "out of reach", "S3": "out of reach"}),
        (["cut 2>1 3>1", "put S1 x=1"], {"S2": "replies cut off", "S3": "replies cut off"}),
    ],
)
def test_an_empty_box_names_its_member_and_says_why(commands, expected):
    stage = stage_right_after("elect S1", "settle", *commands)
    assert remarks(stage) == expected
    for width, height in ((120, 29), (80, 19)):
        text = picture(stage, width, height)
        assert "majority" in text
        assert all(remark.split()[-2:][0] in text for remark in expected.values()), text


def test_a_small_window_has_the_reasons_of_five_members():
    session = Session(new_cluster(default_setup(5)))
    for command in ("elect S1", "settle", "crash S5", "put S1 x=1"):
        session.act(command)
    text = picture(Stage(session), 80, 19)
    assert "1 of 5: needs 2 more" in text
    assert text.count("(no copy)") == 3
    assert "S5 (down)" in text


def test_a_count_takes_its_quorum_from_the_frame():
    frame = replace(stage_right_after("elect S1", "settle", "crash S1").view().beat.after, quorum=1)
    assert [meter.text for meter in standing_meters(frame)] == ["A leader needs 1 of 3 votes"]


def test_a_repair_shows_the_missing_entries():
    writes = ("put S1 x=1", "settle", "put S1 x=2", "settle")
    stage = stage_right_after("elect S1", "settle", "crash S3", *writes, "restart S3")
    assert stage.view().beat.caption.startswith("S3 restarts. Entries 1 to 3 are committed")
    while "lacks" not in stage.next().beat.caption:
        pass
    text = picture(stage)
    assert re.search(r"S3 .*no-op ✓.* missing .* missing ", text)


def test_a_count_stays_until_it_is_decided():
    stage = stage_right_after("elect S1", "settle", "put S1 x=1", "settle", "crash S3")
    assert "counts" not in picture(stage)
    assert "The next commit needs 2 of 3 copies" in picture(stage)
    stage = stage_right_after("elect S1", "settle", "crash S2", "crash S3", "put S1 x=1")
    (meter,) = standing_meters(stage.view().beat.after)
    assert (meter.heading, meter.text) == ("S1 counts copies of x=1", "1 of 3: needs 1 more")


def test_a_deposed_leaders_count_says_that_its_entry_cannot_commit():
    commands = ("elect S1", "settle", "cut 1|23", "put S1 x=1", "elect S2", "run 300 ms")
    (meter,) = standing_meters(stage_right_after(*commands).view().beat.after)
    assert (meter.owner, meter.text) == (1, "1 of 3: cannot commit")


def test_a_candidates_count_stays_while_another_member_restarts():
    keys = (*ELECTION, "P", "enter", *["right"] * 5, "K", "1", "K", "escape", "right", "1", "U")
    screen = screen_after(new_app(), *keys, size=SMALL)
    assert "S1 restarts" in screen
    assert "S3 counts votes in term 2" in screen


def test_a_timer_has_run_out_only_in_the_step_of_its_timeout():
    assert "was reset" in screen_after(new_app(), "right", size=LAPTOP)
    assert "was reset" not in screen_after(new_app(), "right", "right", size=LAPTOP)


def test_a_rivals_timeout_does_not_say_that_an_earlier_candidates_timer_was_reset():
    stage = stage_right_after("elect S1", "settle", "crash S1", "cut 2|3", "time out S2")
    beats = (stage.next().beat for _ in range(5))
    beat = next(beat for beat in beats if beat.after.members[2].role == "candidate")
    assert (beat.kind, beat.after.members[1].term) == ("timeout", beat.before.members[1].term)
    assert len(re.findall(r"S\d +[\d.]+ s .*reset", picture(stage))) == 1


def test_a_vote_that_still_counts_is_not_said_to_be_of_an_earlier_term():
    stage = stage_right_after("crash S3", "time out S1", "pause S1", "run 2500 ms", "resume S1")
    assert any(stage.next().beat.kind == "elected" for _ in range(3))
    assert "sent before S2's new term" in picture(stage, 160, 44)
    assert "earlier term" not in picture(stage, 160, 44)


def test_a_commit_turns_only_the_leaders_copy_solid_green():
    stage = stage_right_after("elect S2", "settle", "put S2 x=1")
    assert any(stage.next().beat.kind == "commit" for _ in range(4))
    lines = draw_picture(Player(stage, animates=False).state(), 80, 19, 19)
    solid = (span.target for line in lines for span in line.spans if span.style == "commit-fill")
    entries = [(one.member, one.index) for one in solid if one and one.kind == "entry"]
    assert entries == [(2, 2)]


def test_a_laptop_shows_a_whole_election_and_the_color_of_its_term():
    screen = screen_after(new_app(), *ELECTION, "K", *["right"] * 6, size=LAPTOP)
    assert "times out: term 2" in screen
    assert "learns ✓ no-op" in screen
    assert "t2 term 2" in screen


def test_a_one_way_cut_leaves_only_the_deaf_follower_unled():
    frame = stage_right_after("elect S1", "settle", "cut 1>2 3>1").view().beat.after
    assert [member.name for member in unled_members(frame)] == ["S2"]


def test_a_timer_keeps_its_shape_with_and_without_a_leader():
    for fault in ("crash S3", "crash S1"):
        text = picture(stage_right_after("elect S1", "settle", fault), hides_answers=True)
        assert len(re.findall(r"S2 +[\d.]+ s █", text)) == 1
        assert "━" not in text


def test_an_entry_reads_the_same_in_cluster_and_logs():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter", *["right"] * 4)
        cluster = user.screen
        await user.type("tab", "tab")
        return cluster, user.screen

    for screen in use(new_app(), scenario, LAPTOP):
        assert screen.count("x=1 ✓") == 3
        assert "t1 term 1   committed ✓" in screen


def test_messages_above_the_code_leave_the_stores_alone():
    screen = screen_after(
        new_app(), *ELECTION, "P", "enter", "right", "right", "?", "?", size=SMALL
    )
    assert screen.count("│ store: empty") == 3
    assert "ack x=1 from S1" in screen


@pytest.mark.parametrize("name", ["split", "joint-elect", "fig8", "cut-leader"])
def test_every_beat_fills_its_room_exactly(name):
    stage = Stage.open(name)
    for number in range(len(stage.view().stops)):
        stage.seek(number)
        state = Player(stage, animates=False).state()
        for width, height in ((120, 20), (100, 43)):
            lines = draw_picture(state, width, height, height)
            assert len(lines) <= height
            assert max(line.width for line in lines) <= width
            assert all(to_ascii(line.text).isascii() for line in lines)
            assert to_text(lines, light=True).plain.count("\n") == len(lines) - 1


def test_no_arrowhead_covers_a_label_that_several_arrows_share():
    session = Session(new_cluster(default_setup(5)))
    for command in ("elect S3", "settle", "crash S3", "time out S1"):
        session.act(command)
    stage = Stage(session)
    while stage.next().beat.kind != "commit":
        pass
    stage.next()
    drawn = picture(stage, 80, 19)
    assert re.search(r"●\W*commit (2|no-op)\W*▶", drawn)
    assert "no-o▶" not in drawn
