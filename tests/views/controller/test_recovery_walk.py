"""In Inside and in Memory, a member recovers with one press for each part."""

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.controller import Controller
from learnetcd.views.widgets.stage_bridge import StageBridge
from tests.views.controller.test_box_walk import boxes, function, press_next, texts, walking

pytestmark = pytest.mark.plain("the compiled core cannot be traced")

MISSED_WRITE = ("put S2 y=2", "settle", "crash S1", "put S2 z=3", "settle")


def after(*commands, picture="member", **knobs):
    """A user in a picture, who has written x=1 and then chosen these commands from the menu."""
    controller = walking(**knobs)
    key_defaults.show_picture(controller, picture)
    for command in ("settle", *commands):
        controller.do("more", command)
        assert not controller.was_rejected, controller.notice
    return controller


def names(controller):
    return [controller.boxes.lit.name for _ in boxes(controller)]


def test_each_press_draws_one_arrow_with_its_function_and_nothing_else_moves():
    controller = after("backend commit S1", *MISSED_WRITE, "restart S1", picture="disk")
    seen = []
    layouts = set()
    for _ in boxes(controller):
        beat = controller.boxes.view().beat
        (arrow,) = beat.board.arrows
        assert arrow.id in beat.subjects
        assert beat.why
        assert all(len(line) <= 78 for line in (beat.caption, *controller.boxes.aside.split("\n")))
        seen.append((arrow.source, arrow.target, function(controller)))
        layouts.add((beat.board.columns, tuple(row.id for row in beat.board.rows)))
    assert seen == [
        ("database 2", "store 2", "recover"),
        ("WAL 3", "log 3", "Wal.recover"),
        ("peer 3", "log 3", "Raft.handle_append"),
        ("log 3", "store 3", "Store.put"),
        ("peer 4", "log 4", "Raft.handle_append"),
        ("log 4", "store 4", "Store.put"),
    ]
    assert len(layouts) == 1


def test_a_restart_stays_in_inside_and_shows_the_term_and_the_vote():
    controller = after(*MISSED_WRITE, "restart S1")
    states = []
    for _ in boxes(controller):
        view = controller.boxes.view()
        assert view.picture == "member"
        states.append(
            [row.holds.states for row in view.beat.board.rows if row.id in ("Raft", "WAL")]
        )
    saved = ("term 1, vote S2", "term 1")
    assert states[:2] == [[(), saved], [saved, saved]]


def test_back_retraces_the_same_pictures():
    controller = after(*MISSED_WRITE, "restart S1")
    beats = [controller.boxes.view().beat for _ in boxes(controller)]
    for expected in reversed(beats):
        controller.boxes.back()
        beat = controller.boxes.view().beat
        assert (beat.caption, beat.board.tiles) == (expected.caption, expected.board.tiles)


def test_an_election_is_a_part_of_a_former_leaders_recovery():
    assert names(after("reboot S2")) == ["load", "read", "elect", "commit", "apply"]


def test_a_running_follower_that_receives_a_snapshot_is_shown_in_inside():
    controller = after("isolate S1", "put S2 y=2", "settle", "take snapshot", "heal")
    press_next(controller)
    assert "inside S1 (follower)" in controller.boxes.view().beat.board.description
    assert names(controller) == ["transfer", "install"]


def test_inside_offers_a_recovery_after_a_restart():
    controller = after("crash S1")
    key_defaults.show_picture(controller, "raft")
    cycle = controller.stage.pictures()
    controller.do("more", "restart S1")
    assert controller.stage.view().picture == "raft"
    assert controller.stage.pictures().names == cycle.names
    key_defaults.show_picture(controller, controller.stage.pictures().neighbor("raft", -1))
    assert "S1's recovery" in controller.boxes.offer
    press_next(controller)
    assert names(controller) == ["load", "read", "commit", "apply"]


def test_memory_counts_the_entries_in_the_apply_queue():
    controller = after("put S2 y=2", "run until S2 committed 3")
    key_defaults.show_picture(controller, "disk")
    assert "apply queue: 1 entry" in texts(controller)


def test_a_restart_from_the_browsers_menu_starts_the_walk():
    bridge = StageBridge(Controller(Session(new_cluster())))
    for command in ("elect S2", "put S2 x=1", "settle", "crash S1"):
        bridge.controller.session.act(command)
    bridge.execute({"do": "show", "picture": "member"})
    bridge.execute({"do": "restart", "target": "member 1"})
    assert bridge.script()["has_lit_box"]
    bridge.execute({"do": "next"})
    script = bridge.script()
    assert "S1 reads its WAL" in script["beats"][script["number"] - script["first"]]["caption"]


def test_a_scene_has_the_code_of_each_part_without_the_walk():
    stage = Stage.open("consistent-index", api="scene")
    load, read, *others = map(stage.code, stage.beats()[-4:])
    assert (load.function, read.function) == ("recover", "recover")
    assert load.lines != read.lines
    assert [code.function for code in others] == ["update_commit_index", "put"]


def test_without_a_selection_a_crash_aims_at_the_member_in_memory():
    controller = after("reboot S1")
    controller.deselect()
    members = controller.stage.view().beat.after.members
    assert key_defaults.aimed_member(controller, "crash", members) == 1


def caption(controller):
    beat = controller.boxes.view_with_aside().beat
    return " ".join([beat.caption, *beat.aside.splitlines()])


@pytest.mark.parametrize("picture", ["member", "disk"])
@pytest.mark.parametrize(
    ("writes", "text", "sources"),
    [
        ((), "cannot use its snapshot", []),
        (("y=2", "z=3"), "old snapshot: x=1", ["snapshot"]),
    ],
)
def test_a_restart_says_why_it_ignores_a_snapshot(writes, text, sources, picture):
    puts = [command for write in writes for command in (f"put S2 {write}", "settle")]
    controller = after(*puts, "run 300 ms", "reboot S1", picture=picture, snapshot_entries=1)
    assert text in caption(controller)
    assert "does not mark committed" in caption(controller)
    board = controller.boxes.view().beat.board
    states = [state for row in board.rows if row.holds for state in row.holds.states]
    assert "unused" in [*states, *(tile.text for tile in board.tiles)]
    assert [arrow.source.split()[0] for arrow in board.arrows] == sources


def test_a_member_that_never_voted_restarts_without_a_vote():
    controller = Controller(Session(new_cluster()))
    controller.do("crash")
    controller.do("restart")
    assert "nothing in its WAL" in caption(controller)


def test_the_asides_explain_the_wait_for_an_fsync():
    controller = after("crash S2", "run 3000 ms", "put S1 y=2", "settle", "restart S2")
    told = " ".join(caption(controller) for _ in boxes(controller))
    for text in (
        "Entries 3 to 4 are still waiting for their fsync",
        "first be synced",
        "fsync has finished",
    ):
        assert text in told


def test_the_step_before_a_restart_has_the_same_columns_and_leaders_log():
    def layout():
        board = controller.boxes.view().beat.board
        return board.columns, [tile for tile in board.tiles if tile.row == "peer"]

    controller = after(*MISSED_WRITE, "restart S1", picture="disk")
    restarted = layout()
    controller.boxes.back()
    assert layout() == restarted
    assert "before S1 restarts" in controller.notice
    press_next(controller)
    assert controller.boxes.lit.name == "load"


def test_the_browser_says_once_that_a_typed_command_has_changed_the_picture():
    bridge = StageBridge(Controller(Session(new_cluster())))
    bridge.controller.session.act("elect S2")
    bridge.execute({"do": "run", "words": "etcdctl put x 1"})
    assert "The picture is now Data" in bridge.script()["notice"]
    bridge.execute({"do": "run", "words": "etcdctl put x 2"})
    assert not bridge.script()["notice"]
