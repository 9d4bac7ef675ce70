"""In the picture inside a member, Next and Back go by box, and the session stays with them."""

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.focus.nouns import names_on_board
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.target import Target
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages import Subject, catalog
from learnetcd.views.pages.page import Code
from learnetcd.views.widgets.stage_bridge import StageBridge

pytestmark = pytest.mark.plain("the compiled core cannot be traced")

WRITE = [
    "HTTP server receive",
    "Raft append",
    "WAL fsync",
    "S1 fsync",
    "S3 fsync",
    "Raft commit",
    "store apply",
    "HTTP server respond",
]


def walking(action="put", text="x=1", *, member=2, before=(), size=3, **knobs):
    """A user who has just sent a request to the default cluster, led by S2, and follows it."""
    controller = Controller(Session(new_cluster(default_setup(size).with_knobs(**knobs))))
    controller.boxes.is_enabled = True
    for command in ("elect S2", "settle", *before):
        controller.session.act(command)
    controller.member = member
    controller.do(action, text)
    key_defaults.show_picture(controller, "member")
    press_next(controller)
    return controller


def staying(controller, member=2):
    """The user selects a member, so that Inside does not turn to the others."""
    controller.select(Target("member", member=member))
    return controller


def press_next(controller, times=1):
    for _ in range(times):
        controller.boxes.next(lambda: controller.do("next_beat"))


def boxes(controller):
    """Walk through the remaining boxes, and yield the tile of each."""
    while controller.boxes.lit:
        yield controller.boxes.lit.tile
        press_next(controller)


def lit(controller):
    return controller.boxes.lit and controller.boxes.lit.tile


def texts(controller):
    rows = controller.boxes.view().beat.board.rows
    held = {f"{row.id}: {text}" for row in rows if row.holds for text in row.holds.texts}
    return held | {text.text for row in rows for text in row.texts}


def function(controller):
    blocks = catalog.build("code", Subject.of(controller)).blocks
    return next(block.code.function for block in blocks if isinstance(block, Code))


def test_each_press_adds_one_box_with_its_data_its_part_and_its_function():
    controller = staying(walking(snapshot_entries=1, keep_entries=0))
    expected = [
        ("put x=1", "HTTP server", "handle_key"),
        ("entry 2: x=1", "Raft", "propose"),
        ("entry 2 is on disk", "WAL", "write_and_sync"),
        ("in flight", "WAL", "write_and_sync"),
        ("1 copy, needs 2", "WAL", "write_and_sync"),
        ("2 of 3 copies", "Raft", "advance_commit"),
        ("store: x=1", "store", "put"),
        ("snapshot: due now", "HTTP server", "handle_key"),
        ("snapshot: x=1", "snapshot", "take_snapshot"),
    ]
    seen = []
    for tile, (data, part, name) in zip(boxes(controller), expected, strict=True):
        seen.append(tile)
        beat = controller.boxes.view().beat
        drawn = {one.id for one in beat.board.tiles if one.style == "filled"}
        assert drawn == ({tile} if tile == "snapshot save" else set(seen))
        assert tile in beat.subjects
        assert data in texts(controller)
        assert part in beat.caption
        assert function(controller).endswith(name)
        assert max(len(beat.caption), len(controller.boxes.aside)) <= 78
    assert seen == [*WRITE, "snapshot save"]


def held(controller, part):
    rows = controller.boxes.view().beat.board.rows
    return next([item.text for item in row.holds.items] for row in rows if row.id == part)


def test_a_part_changes_only_when_the_write_reaches_it():
    controller = staying(walking())
    for number, _ in enumerate(boxes(controller)):
        passed = WRITE[: number + 1]
        assert bool(held(controller, "HTTP server")) == ("HTTP server respond" not in passed)
        assert (len(held(controller, "Raft")) == 2) == ("Raft append" in passed)
        assert ("2: x=1 ✓" in held(controller, "Raft")) == ("Raft commit" in passed)
        assert bool(held(controller, "store")) == ("store apply" in passed)


def test_a_followers_log_has_an_entry_whenever_its_wal_does():
    controller = walking(member=1)
    for _ in boxes(controller):
        beat = controller.boxes.view().beat
        for board in (beat.board_before, beat.board):
            sizes = {row.id: len(row.holds.items) for row in board.rows if row.holds}
            assert sizes["Raft"] >= sizes["WAL"]


def after_a_write(*commands):
    """A user who has watched a whole write in Cluster, and then opens Inside; and that step."""
    controller = Controller(Session(new_cluster()))
    controller.boxes.is_enabled = True
    for command in ("elect S2", "settle", "put S2 x=1", "settle", *commands):
        controller.session.act(command)
    present = controller.session.view().step
    key_defaults.show_picture(controller, "member")
    return controller, present


def roles(controller):
    return {row.member: row.role for row in controller.boxes.view().beat.board.rows if row.member}


def test_a_finished_write_is_replayed_once_from_its_first_box():
    controller, present = after_a_write("run 50 ms")
    assert controller.session.view().step == present
    assert controller.boxes.offer.startswith("Press → to replay put x=1")
    press_next(controller)
    assert list(boxes(controller)) == WRITE
    assert controller.session.view().step == present
    for picture in ("raft", "member"):
        key_defaults.show_picture(controller, picture)
    assert "Press" not in controller.boxes.offer


def test_a_write_is_not_offered_while_the_map_shows_an_older_request_that_ended_later():
    slow_read = ("cut 1|23", "v3 get S1 x", "put S2 y=2", "run 100 ms", "heal", "run 700 ms")
    controller, _ = after_a_write(*slow_read)
    assert not controller.session.history.timeline.world.clients.pending
    assert "replay" not in controller.boxes.offer


def test_a_replay_has_the_roles_of_its_time_and_says_that_it_is_one():
    controller, present = after_a_write("crash S2", "elect S3", "restart S2", "run 2000 ms")
    board = controller.boxes.view().beat.board
    assert (roles(controller)[3], board.tiles, board.is_replay) == ("leader", (), False)
    press_next(controller)
    for _ in zip(WRITE, boxes(controller), strict=True):
        assert roles(controller) == {1: "follower", 2: "leader", 3: "follower"}
        assert controller.boxes.view().beat.board.is_replay
    assert controller.session.view().step == present
    assert not controller.boxes.view().beat.board.is_replay


def test_a_request_during_a_replay_keeps_the_finished_write():
    controller, _ = after_a_write()
    press_next(controller, 2)
    controller.do("put", "y=2")
    assert held(controller, "store") == ["x=1"]
    assert len(controller.session.branches()) == 1


@pytest.mark.parametrize("fault", ["crash S2", "cut 1|2|3"])
def test_no_replay_stands_in_the_way_of_an_election(fault):
    controller, _ = after_a_write(fault)
    assert not controller.boxes.offer


@pytest.mark.parametrize("presses", range(len(WRITE) + 1))
@pytest.mark.parametrize("first", ["raft", "member"])
def test_a_change_of_picture_keeps_the_step_its_caption_and_its_code(first, presses):
    controller = Controller(Session(new_cluster()))
    controller.boxes.is_enabled = True
    controller.session.act("elect S2")
    controller.session.act("settle")
    key_defaults.show_picture(controller, first)
    controller.do("put", "x=1")
    press_next(controller, presses)
    seen = set()
    for picture in (first, "member", "logs", "store", "disk", "raft", first):
        key_defaults.show_picture(controller, picture)
        beat = controller.boxes.view().beat
        seen.add((beat.last, str(beat.caption), beat.why, function(controller)))
    assert len(seen) == 1


def test_a_deposed_leaders_write_is_not_drawn_as_a_followers_append():
    controller = walking(before=("cut 2|13",))
    for command in ("elect S3", "cut 1>2", "run 100 ms"):
        controller.session.act(command)
    board = controller.stage.show("member").beat.board
    assert roles(controller)[2] == "follower"
    assert "append" not in {tile.text for tile in board.tiles}
    assert not any("S1" in arrow.id or "S3" in arrow.id for arrow in board.arrows)


def test_the_election_behind_a_waiting_write_has_its_timeout_and_its_vote():
    controller = walking(before=("cut 2|13",))
    kinds = []
    while "elected" not in kinds:
        press_next(controller)
        kinds.append(controller.stage.view().beat.kind)
    assert kinds[-3:] == ["timeout", "vote", "elected"]


@pytest.mark.parametrize("member", ["S1", "S2"])
def test_a_crashed_member_has_no_box(member):
    controller = walking()
    press_next(controller, 3)
    controller.do("more", f"crash {member}")
    staying(controller)
    rows = {tile.row for tile in controller.boxes.view().beat.board.tiles}
    assert "S1" not in rows
    assert bool(rows) == (member == "S1")


def test_a_read_asks_the_others_with_an_arrow_to_each():
    controller = walking("get", "x", before=("put S2 x=1", "settle"))
    press_next(controller)
    arrows = controller.boxes.view().beat.board.arrows
    assert {arrow.target for arrow in arrows if arrow.source == "Raft ask"} == {"S1", "S3"}


def test_a_read_asks_nobody_without_a_leader():
    controller = Controller(Session(new_cluster()))
    controller.do("more", "v3 get S1 x")
    board = controller.stage.show("member").beat.board
    assert [tile.text for tile in board.tiles] == ["receive", "wait"]


def test_back_retraces_the_same_pictures():
    controller = walking()
    views = [controller.boxes.view().beat for _ in boxes(controller)]
    for expected in reversed(views):
        controller.boxes.back()
        beat = controller.boxes.view().beat
        assert (beat.caption, beat.board.tiles) == (expected.caption, expected.board.tiles)


@pytest.mark.parametrize(
    ("action", "text", "member", "verbs"),
    [
        ("put", "x=2", 1, "forward append fsync fsync commit commit apply"),
        ("get", "x", 2, "ask confirm catch up read"),
        ("get", "x", 1, "ask confirm catch up read"),
        ("get", "x --consistency=s", 1, "read"),
    ],
)
def test_other_requests_have_boxes_with_code_and_reasons(action, text, member, verbs):
    controller = walking(action, text, member=member, before=("put S2 x=1", "settle"))
    staying(controller, member)
    names = []
    seen = set()
    for tile in boxes(controller):
        names.append(controller.boxes.lit.name)
        beat = controller.boxes.view().beat
        assert tile in beat.subjects
        seen.add(tile)
        assert {one.id for one in beat.board.tiles if one.style == "filled"} == seen
        assert beat.why
        assert function(controller)
        if tile == "Raft catch up":
            assert "read index 2" in texts(controller)
    assert " ".join(names) == f"receive {verbs} respond"


def test_a_write_at_a_follower_mentions_the_leaders_wal():
    controller = walking(member=1)
    press_next(controller, 2)
    assert controller.boxes.aside.startswith("S2 also saves it in its own WAL")


def test_a_write_behind_the_no_op_still_takes_one_press_for_each_box():
    controller = Controller(Session(new_cluster()))
    controller.boxes.is_enabled = True
    while controller.stage.view().beat.kind != "elected":
        controller.do("next_beat")
    controller.member = 2
    controller.do("put", "x=1")
    key_defaults.show_picture(controller, "member")
    press_next(controller)
    assert list(boxes(controller)) == WRITE
    for tile in reversed(WRITE):
        controller.boxes.back()
        assert lit(controller) == tile


def test_a_request_from_the_menu_is_followed_at_its_own_member():
    controller = walking()
    press_next(controller, len(WRITE))
    controller.stage.chosen_member = 3
    assert "no request" in texts(controller)
    controller.do("more", "v3 get S1 x serializable")
    assert controller.boxes.view().beat.caption.startswith("S1's HTTP server receives")
    assert list(boxes(controller)) == ["HTTP server receive", "store read", "HTTP server respond"]


def test_a_write_without_a_majority_stops_at_its_wal():
    controller = walking(before=("crash S1", "crash S3"))
    press_next(controller, 2)
    assert "cannot commit" in controller.boxes.aside
    assert "1 copy, needs 2" in texts(controller)
    assert list(boxes(controller)) == ["WAL fsync"]


@pytest.mark.parametrize("presses", range(len(WRITE)))
def test_a_crash_meets_the_cluster_that_is_shown(presses):
    controller = walking()
    press_next(controller, presses)
    step = controller.boxes.lit.done_in
    controller.do("crash")
    assert controller.session.view().step == step + 1
    assert controller.boxes.is_at_fault
    assert "branch" not in controller.notice
    assert ("same step" in controller.notice) == (presses in (0, 6))
    fate = ["not committed"] * 5 + ["already committed", "", ""]
    assert fate[presses] in controller.boxes.aside
    assert not any("unaware" in text for text in texts(controller))
    controller.do("undo")
    assert controller.boxes.lit.done_in == step


@pytest.mark.parametrize(
    ("command", "fate"),
    [("crash S2", "next leader"), ("crash S1", "can commit"), ("isolate S2", "cannot commit")],
)
def test_a_fault_from_the_menu_also_says_what_becomes_of_the_write(command, fate):
    controller = walking()
    press_next(controller, 2)
    controller.do("more", command)
    assert controller.boxes.is_at_fault
    assert fate in controller.boxes.aside


def test_a_crash_after_going_back_reports_its_branch():
    controller = walking()
    press_next(controller, 5)
    controller.boxes.back()
    controller.do("crash")
    assert "new branch" in controller.notice


def test_opening_the_picture_adds_nothing_to_undo():
    controller = walking()
    controller.do("undo")
    assert not controller.session.view().clients


def test_a_single_step_lights_the_box_that_it_completes():
    controller = walking()
    press_next(controller, 2)
    controller.do("step")
    assert lit(controller) == "S1 fsync"


def test_idle_time_does_not_swallow_the_box_of_a_snapshot():
    controller = walking(snapshot_entries=1)
    press_next(controller, 20)
    backward = []
    while lit(controller) != WRITE[0]:
        controller.boxes.back()
        backward.append(lit(controller))
    assert "snapshot save" in backward
    assert list(boxes(controller)) == [*WRITE, "snapshot save"]


def test_back_never_stops_within_the_action_that_takes_a_snapshot():
    controller = walking()
    press_next(controller, len(WRITE))
    controller.do("more", "take snapshot")
    assert controller.boxes.view().beat.caption.startswith("As you asked")
    assert "entry 3, a no-op" in controller.boxes.aside
    timeline = controller.session.history.timeline
    for _ in range(4):
        assert timeline.world.config(2).keep_entries > 0
        controller.boxes.back()


def test_why_gives_the_reason_for_the_lit_box():
    controller = walking()
    press_next(controller, 6)
    page = str(catalog.build("why", Subject.of(controller)))
    assert "applies an entry only once" in page
    assert "responds" not in page


def test_five_members_and_one_member_reach_the_response():
    assert list(boxes(walking(size=5))) == WRITE
    controller = Controller(Session(new_cluster(default_setup(1))))
    controller.boxes.is_enabled = True
    controller.session.act("elect S1")
    controller.do("put", "x=1")
    key_defaults.show_picture(controller, "member")
    press_next(controller)
    assert list(boxes(controller)) == [tile for tile in WRITE if not tile.startswith("S")]


def test_scenes_can_still_name_the_rows_and_the_boxes():
    controller = walking()
    press_next(controller, len(WRITE))
    names = names_on_board(controller.stage.view().beat.board)
    assert {"WAL's fsync", "store's apply", "store", "snapshot"} <= set(names)


def test_the_browser_goes_by_box_and_gets_the_aside():
    bridge = StageBridge(Controller(Session(new_cluster())))
    bridge.controller.session.act("elect S2")
    bridge.execute({"do": "put", "target": "member 2", "words": "x=1"})
    bridge.execute({"do": "show", "picture": "member"})
    for command in ("next", "next", "next", "back"):
        bridge.execute({"do": command})
    script = bridge.script()
    assert lit(bridge.controller) == "Raft append"
    assert "numbered list" in script["beats"][script["number"] - script["first"]]["aside"]


def test_a_new_leader_says_that_it_restarts_a_lease():
    stage = Stage(Session(new_cluster()))
    for command in ("elect S2", "settle", "v3 lease S2 grant 60", "settle", "crash S2"):
        stage.session.act(command)
    beats = [stage.next().beat for _ in range(6)]
    (beat,) = (beat for beat in beats if "restarts lease 1 at 60 s" in beat.caption)
    assert "full TTL" in beat.why


@pytest.mark.parametrize("picture", ["raft", "disk"])
def test_why_says_what_has_made_a_snapshot_due(picture):
    stage = Stage(Session(new_cluster(default_setup().with_knobs(snapshot_entries=1))))
    for command in ("elect S1", "settle", "put S1 x=1"):
        stage.session.act(command)
    stage.show(picture)
    beats = [stage.next().beat for _ in range(8)]
    reasons = [beat.why for beat in beats if "a snapshot" in beat.caption]
    assert reasons
    assert all("2 entries, which is more than its --snapshot-count of 1" in why for why in reasons)


def test_the_lit_box_is_always_in_the_picture_of_overlapping_requests():
    controller = walking()
    for presses, member in [(4, 1), (2, 3), (12, 2)]:
        for _ in range(presses):
            press_next(controller)
            tiles = {tile.id for tile in controller.boxes.view().beat.board.tiles}
            assert lit(controller) in {*tiles, None}
        controller.member = member
        controller.do("put", f"y={member}")


def test_idle_time_ahead_does_not_swallow_the_last_boxes():
    controller = walking()
    press_next(controller, len(WRITE) + 12)
    while lit(controller) != "Raft commit":
        controller.boxes.back()
    assert list(boxes(controller)) == WRITE[-3:]


def test_the_code_of_an_idle_picture_is_that_of_its_heartbeats():
    controller = walking()
    press_next(controller, len(WRITE) + 3)
    assert function(controller) == "Raft.follow"


def row_of(board, id_):
    return next(row for row in board.rows if row.id == id_)


def test_a_slow_disk_is_not_called_a_missing_majority():
    controller = walking(before=["disk S2 slow 400"])
    asides = [controller.boxes.aside for _ in boxes(controller)]
    assert len(asides) == len(WRITE)
    assert not any("cannot" in aside for aside in asides)


def test_an_entry_stays_in_the_wal_while_its_fsync_is_animated():
    controller = walking()
    press_next(controller, 2)
    assert lit(controller) == "WAL fsync"
    wal = row_of(controller.boxes.view().beat.board_before, "WAL").holds
    assert (wal.items[-1].text, wal.remark.text) == ("2: x=1", "not synced yet")


def test_a_slow_fsync_that_commits_has_the_time_and_the_acks_of_its_own_step():
    controller = walking(before=["disk S2 slow 400", "disk S3 slow 400", "delay S2>S1 50 80"])
    assert "WAL fsync" in boxes(controller)
    assert {text for text in texts(controller) if "waiting " in text} == {"waiting 400 ms"}
    assert "0 copies, needs 2" not in texts(controller)
    assert "S1 ack" in {tile.id for tile in controller.boxes.view().beat.board.tiles}


def test_an_entry_is_not_drawn_on_its_way_through_a_partition():
    controller = walking(before=["partition 2|13"])
    assert "Raft append" in boxes(controller)
    assert not {"S1", "S3"} & {arrow.target for arrow in controller.boxes.view().beat.board.arrows}


def test_a_crash_leaves_no_note_in_raft():
    controller = walking()
    assert "WAL fsync" in boxes(controller)
    controller.do("crash")
    assert not row_of(controller.boxes.view().beat.board, "Raft").notes


def test_a_second_write_at_another_member_reports_no_branch():
    controller = walking()
    press_next(controller)
    controller.select(Target("member", member=1))
    controller.stage.chosen_member = 1
    controller.do("put", "y=2")
    assert "branch" not in controller.notice


def test_an_overlapping_write_says_that_it_is_applied_when_code_shows_the_store():
    controller = walking()
    controller.do("put", "y=2")
    functions = {}
    for _ in range(8):
        functions[controller.boxes.view().beat.caption] = function(controller)
        press_next(controller)
    assert functions["S2 applies put x=1 and responds: OK."].endswith("put")


def test_a_followers_late_apply_is_not_captioned_as_the_leaders_commit():
    controller = walking(before=["disk S2 slow 400", "disk S3 slow 400", "delay S2>S1 50 80"])
    assert "Raft commit" in boxes(controller)
    controller.do("put", "x=2")
    press_next(controller)
    controller.do("crash")
    for command in ("run 500 ms", "time out S1", "restart S2", "run until S1 leads"):
        controller.session.act(command)
    key_defaults.show_picture(controller, "member")
    shown = {}
    for _ in range(7):
        press_next(controller)
        applied = controller.session.history.timeline.world.member(2).applied_index
        caption = controller.boxes.view().beat.caption
        shown.setdefault(applied, (caption, Subject.of(controller).code.member))
    assert shown[4] == ("S2 learns of the leader's commit, and applies entries 3 to 4.", "S2")


def board_of(controller):
    return controller.boxes.view().beat.board


def test_a_peers_store_never_goes_backwards():
    controller = staying(walking(member=1), 1)
    assert "HTTP server respond" in boxes(controller)
    controller.do("get", "x")
    has_key = [
        any(text.text == "keys x=1" for text in row_of(board_of(controller), "S3").texts)
        for _ in boxes(controller)
    ]
    assert has_key[-1]
    assert has_key == sorted(has_key)


def test_an_overlapping_commit_has_the_route_of_the_write_in_its_caption():
    controller = walking(member=1)
    press_next(controller)
    controller.do("put", "x=2")
    captions = []
    while "A majority has x=2 on disk, so S2 commits it." not in captions:
        assert len(captions) < 10
        press_next(controller)
        captions.append(controller.boxes.view().beat.caption)
    assert (board_of(controller).member, board_of(controller).tiles[-1].id) == (2, "S2 commit")
    key_defaults.show_picture(controller, "logs")
    view = controller.stage.view()
    assert History(controller.stage, view).in_context(view.beat).caption.startswith("A majority")


def test_a_write_loses_its_route_to_a_later_one_at_another_member():
    controller = walking()
    assert "HTTP server respond" in boxes(controller)
    for command in ("put S1 x=2", "settle"):
        controller.session.act(command)
    controller.stage.chosen_member = 2
    assert not board_of(controller).tiles


def test_a_note_in_raft_names_its_entry_unless_that_is_the_last():
    controller = staying(walking(member=1), 1)
    assert "S2 append" in boxes(controller)
    assert "entry 2: not committed" in texts(controller)
    press_next(controller)
    assert "not committed" in texts(controller)


def test_a_leader_that_is_cut_off_promises_no_copies():
    controller = walking(before=["partition 2|13"])
    assert "Raft append" in boxes(controller)
    assert "cannot reach a majority" in controller.boxes.aside


def test_a_leaders_late_fsync_says_why_the_client_still_waits():
    controller = walking(before=["disk S2 slow 400"])
    assert "WAL fsync" in boxes(controller)
    assert "already committed" in controller.boxes.aside


def test_a_peers_fsync_after_the_response_has_its_ack_in_flight():
    controller = walking(before=["delay S2>S1 50 80"])
    assert "S1 fsync" in boxes(controller)
    assert "S1 ack" in {tile.id for tile in board_of(controller).tiles}
    step = controller.session.view().step
    press_next(controller)
    assert controller.session.view().step > step


def test_a_confirmed_read_shows_the_answer_that_code_has_counted():
    controller = walking("get", "x")
    assert "S1 confirm" in boxes(controller)
    assert "S1 confirm" in {arrow.source for arrow in board_of(controller).arrows}


def test_inside_turns_to_the_member_of_each_box_and_keeps_the_numbers():
    controller = walking()
    shown = []
    for box in boxes(controller):
        board = board_of(controller)
        tile = next(tile for tile in board.tiles if tile.id == box)
        assert Subject.of(controller).code.member == f"S{board.member}"
        shown.append(f"S{board.member} {tile.row} {tile.first + 1}")
    assert shown[1:6] == ["S2 Raft 2", "S2 WAL 3", "S1 WAL 3", "S3 WAL 3", "S2 Raft 4"]


def test_the_steps_of_a_request_leave_the_map_after_its_response():
    controller = staying(walking())
    press_next(controller, len(WRITE))
    assert (board_of(controller).verbs, board_of(controller).arrows) == ({"result"}, ())


def test_two_writes_are_saved_in_presses_of_their_own():
    controller = walking()
    controller.do("put", "y=2")
    press_next(controller)
    assert "save x=1" in controller.boxes.view().beat.caption
    assert board_of(controller).rows[0].texts[0].text == "put x=1"
