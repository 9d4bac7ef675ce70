"""A round of the tiny edition explains as much as the same moment of the full one."""

import re

import pytest

from learnetcd.view_model import wording
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.model.sentence import READER
from learnetcd.view_model.pictures import INSIDE
from learnetcd.view_model.run import Action
from learnetcd.view_model.target import Target
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.painters.state import StageState
from tests.tiny_stepper.copies import act, is_worded, play_until
from tests.tui.tiny_rounds import after_healed_partition, after_write, captions_until, idle


def picture(controller, width=80, height=20):
    view = controller.view()
    lines = draw_picture(StageState(view, History(controller.run, view)), width, height, height)
    return "\n".join(line.text for line in lines)


def test_a_commit_is_one_broadcast_without_a_second_acknowledgment():
    controller = after_write(idle())
    captions_until(controller, "commit-learned")
    for _ in range(2):  # also once the round is past
        text = picture(controller, height=24)
        assert len(re.findall("●─+ commit x=1 ─+▶", text)) == 2
        assert text.count("ack x=1") == 2
        controller.next()


def test_an_entry_that_a_member_lacks_is_not_drawn_as_a_commit():
    controller = idle()
    act(controller.run, "Crash S3")
    after_write(controller)
    assert picture(controller).count("─ x=1 (S3 down) ─") == 2


@pytest.mark.parametrize(("size", "width"), [(3, 80), (3, 160), (5, 80)])
def test_a_broadcast_from_an_outer_member_does_not_look_like_a_relay(size, width):
    controller = idle(size=size)
    leader = controller.run.moment.leader
    act(controller.run, f"Write to {leader}")
    for topic in ("append", "stored"):
        captions_until(controller, topic)
        text = picture(controller, width, 30)
        assert len(re.findall("[─╌] x=1 [─╌]", text)) == size - 1
        assert not re.search("[▶▷][─╌]|[─╌][◀◁]", text)


def test_a_broadcast_to_six_shares_a_line_and_names_its_sender_beyond_each_head():
    controller = idle(size=7)
    leader = controller.run.moment.leader
    act(controller.run, f"Write to {leader}")
    captions_until(controller, "stored")
    routes = re.findall(rf"{leader}→S(\d)", picture(controller, 120, 24))
    assert list(map(int, routes)) == [id_ for id_ in range(1, 8) if abs(id_ - int(leader[1])) > 1]


def test_with_room_each_receiver_has_an_arrow_of_its_own():
    controller = idle()
    act(controller.run, "Write to S1")
    captions_until(controller, "stored")
    text = picture(controller, 95, 38)
    assert [line.count("▶") for line in text.splitlines() if "─ x=1 ─" in line] == [1, 1]


def test_a_cross_at_a_partition_needs_no_words():
    controller = idle()
    act(controller.run, "Isolate S1")
    act(controller.run, "Write to S1")
    captions_until(controller, "append")
    captions_until(controller, "timeout")
    text = picture(controller)
    assert re.search(r"x=1 ×\d+ ─+✕", text)  # the leader's repeated attempts share a row
    assert re.search("✕─+ vote", text)
    assert "blocked" not in text


def test_a_request_from_a_key_is_the_readers():
    controller = after_write(idle())
    assert [client.name for client in controller.frame.clients] == [READER]
    assert picture(controller).split()[0] == READER
    controller.show(INSIDE)
    assert controller.view().beat.board.rows[0].label == READER


def test_a_round_keeps_what_a_deposed_leader_was_and_had():
    controller = after_healed_partition()
    captions_until(controller, "overwrite")
    assert controller.round.main is not controller.run.moment
    member = controller.view().beat.after.members[0]
    assert (member.was_leader, member.was_term, member.tile_at(2).was) == (True, 1, "x=1")


def test_a_save_has_the_caption_rather_than_an_obsolete_rejection():
    controller = idle()
    act(controller.run, "Isolate S1")
    act(controller.run, "Write to S1", "x=1")
    captions_until(controller, "response")
    act(controller.run, "Heal the network")
    captions_until(controller, "overwrite")
    controller.next()
    assert "obsolete" in {beat.topic for beat in controller.run.beats(controller.round.start)}
    assert is_worded(controller.view().beat.caption, wording.FSYNC_AND_ACKNOWLEDGE)


def test_inside_says_which_of_two_entries_with_one_index_is_replaced():
    controller = after_healed_partition()
    play_until(controller.run, "overwrite", "x=1")
    controller.select(Target("member", member=1))
    controller.show(INSIDE)
    (wal,) = (row for row in controller.view().beat.board.rows if row.id == "WAL")
    texts = [item.text for item in wal.holds.items]
    assert texts[-3:] == ["2: x=1 (being replaced)", "2: no-op", "3: y=2"]
    tiles = controller.view().beat.board.tiles
    assert [tile.text for tile in tiles if tile.tone == "bad"] == ["append (term 1)"]


def test_a_restarted_member_is_said_to_catch_up():
    controller = idle()
    act(controller.run, "Crash S2")
    act(controller.run, "Write to S1")
    assert is_worded(captions_until(controller, "stored")[-1], wording.STORED)
    captions_until(controller, "idle")
    act(controller.run, "Restart S2")
    retry, caught_up = captions_until(controller, "stored")
    assert is_worded(retry, wording.UNACKNOWLEDGED)
    assert is_worded(caught_up, wording.CATCHES_UP)
    assert controller.run.moment.states["S2"].store == controller.run.moment.states["S1"].store


def test_redo_shows_a_power_outage_as_a_whole():
    controller = idle()
    crashes = [action for action in controller.run.actions() if action.verb == "crash"]

    def crash_all(_):
        for action in crashes:
            action.perform("")

    controller.perform(Action("crash", "Power outage", crash_all))
    outage = controller.view().beat
    assert outage.focus == (1, 2, 3)
    keys = {key.action: key for key in KEYS_BY_NAME.values()}
    controller.press(keys["undo"])
    assert all(member.up for member in controller.frame.members)
    controller.press(keys["redo"])
    assert controller.view().beat.caption == outage.caption
