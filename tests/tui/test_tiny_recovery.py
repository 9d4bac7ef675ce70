"""Inside, in the tiny edition: a recovery, a snapshot, and the code of the WAL's box."""

import pytest

from learnetcd.view_model.pictures import INSIDE
from tests.tiny_stepper.copies import act
from tests.tui.tiny_rounds import after_write, captions_until, idle


def take_snapshot(controller):
    controller.perform(controller.find_action("snapshot"))


def lit_boxes(controller):
    """Step until the cluster is idle. Return each box that is lit, with its member."""
    controller.picture = INSIDE
    lit = []
    while (beat := controller.view().beat).kind != "idle":
        board = beat.board
        lit += [(board.member, tile.verb) for tile in board.tiles if tile.id in beat.subjects]
        controller.next()
    assert not beat.board.is_recovery
    return lit


@pytest.mark.parametrize(
    ("misses_write", "has_snapshot", "verbs"),
    [
        (False, False, "read commit apply"),
        (True, False, "read fetch fsync apply"),
        (True, True, "read fetch install"),
    ],
)
def test_a_follower_recovers_box_by_box(misses_write, has_snapshot, verbs):
    controller = idle()
    if not misses_write:
        captions_until(after_write(controller), "idle")
    act(controller.run, "Crash S3")
    if misses_write:
        captions_until(after_write(controller), "idle")
    if has_snapshot:
        take_snapshot(controller)
    act(controller.run, "Restart S3")
    controller.round = None
    assert lit_boxes(controller) == [(3, verb) for verb in verbs.split()]


def test_a_snapshot_is_on_disk_after_one_action_and_a_restart_loads_it():
    controller = after_write(idle())
    captions_until(controller, "idle")
    take_snapshot(controller)
    assert controller.run.moment.states["S1"].durable.snapshot.index == 2
    assert controller.view().beat.caption == "S1 saves a snapshot of everything up to entry 2."
    controller.perform(controller.find_action("crash"))
    controller.perform(controller.find_action("restart"))
    assert lit_boxes(controller)[:2] == [(1, "read"), (1, "load")]


def test_inside_stays_with_a_recovery_and_then_shows_no_earlier_request():
    controller = idle()
    act(controller.run, "Crash S3")
    after_write(controller).next()
    take_snapshot(controller)
    controller.perform(controller.find_action("restart"))
    controller.show(INSIDE)
    while not controller.run.moment.states["S3"].store:
        assert controller.view().beat.board.member == 3
        controller.next()
    lit_boxes(controller)
    assert not controller.view().beat.board.request


def test_inside_lights_the_snapshot_until_it_is_saved():
    controller = after_write(idle())
    captions_until(controller, "idle")
    controller.show(INSIDE)
    take_snapshot(controller)
    assert set(lit_boxes(controller)) == {(1, "save")}


def test_each_members_wal_box_shows_its_fsync():
    controller = idle()
    controller.show(INSIDE)
    controller.perform(controller.find_action("put"))
    members = []
    while controller.run.moment.beat.kind != "response":
        controller.next()
        if controller.run.moment.beat.kind == "fsync":
            code = controller.outline.selected.view()
            assert any("os.fsync(" in line.text for line in code.lines if line.is_decisive)
            members.append(code.member)
    assert members == ["S1", "S2", "S3"]
