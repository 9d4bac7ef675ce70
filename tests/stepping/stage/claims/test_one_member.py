"""In random runs, Memory and a single request in Inside claim only what is true of the members."""

import re
from random import Random

import pytest

from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.stepping.stage.pictures.inside import holdings
from learnetcd.stepping.stage.pictures.request.path import find_entry
from learnetcd.view_model.layout.member_map import words as map_words
from learnetcd.view_model.layout.member_map.places import Places
from learnetcd.view_model.layout.member_map.plan import plan_map
from learnetcd.view_model.layout.member_map.wires import Area
from learnetcd.view_model.model.board import Summary, Text
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.box_walk import BoxWalk
from learnetcd.views.controller.controller import Controller
from tests.stepping.stage.claims.inside import check_inside
from tests.stepping.stage.claims.record import Record
from tests.stepping.stage.pictures.test_disk_and_member_pictures import assert_well_formed

ACTIONS = (
    "put {member} {key}={value}",
    "put {member} {key}={value}",
    "v3 get {member} {key}",
    "reboot {member}",
    "crash {member}; put {leader} {key}={value}; run 80 ms; restart {member}",
    "backend commit {member}; put {leader} {key}={value}; run 15 ms; reboot {member}",
    "isolate {member}; put {leader} {key}={value}; run 80 ms; take snapshot; heal",
    "isolate {member}; put {member} {key}={value}",
    "heal",
)


def screens(seed):
    """Act, step and rewind at random. Yield the controller after each press."""
    random = Random(seed)
    setup = default_setup().with_knobs(
        snapshot_entries=random.choice((2, 1000)),
        keep_entries=random.choice((0, 2)),
        remember_commit_index=random.choice((False, True)),
    )
    controller = Controller(Session(new_cluster(setup)))
    controller.boxes.is_enabled = True
    learner = ("change S2 +S4 learner", "settle", "start S4", "run 300 ms") if seed % 2 else ()
    for command in ("elect S2", "put S2 x=0", "settle", *learner):
        controller.session.act(command)
    for value in range(1, 7):
        world = controller.session.history.timeline.world
        commands = random.choice(ACTIONS).format(
            member=f"S{random.choice(world.member_ids)}",
            leader=f"S{GroundTruth(world).leader or 1}",
            key=random.choice("xy"),
            value=value,
        )
        key_defaults.show_picture(controller, random.choice(("member", "member", "disk")))
        for command in commands.split("; "):
            controller.do("more", command)
            yield controller
        for _ in range(random.randint(3, 10)):
            if random.random() < 0.2:
                controller.boxes.back()
            else:
                controller.boxes.next(lambda: controller.do("next_beat"))
            yield controller


def keys_of(member):
    records = (record.kv for _, record in member.v3.store.keys.newest)
    return {f"{kv.key.decode()}={kv.value.decode()}" for kv in records}


def pairs_in(text):
    return set(re.findall(r"\w=\d+", text))


def member_named_in(text, world):
    return world.machine(int(re.search(r"S(\d)", text)[1])).member


def check_memory(board, world, member):
    rows = {row.id: row for row in board.rows}
    assert f"term {member.raft.term})" in rows["log"].group
    for tile in board.tiles:
        index = int(board.columns[tile.last])
        if tile.id in (f"log {index}", f"peer {index}"):
            owner = member if tile.row == "log" else member_named_in(rows["peer"].label, world)
            assert owner.raft.log.first_index <= index <= owner.raft.log.last_index
            assert "✓" not in tile.text or index <= owner.raft.log.commit_index
            assert tile.tone != "good" or index <= GroundTruth(world).commit_index
        elif tile.row == "WAL" and tile.style == "filled":
            stored = world_queries.stored_state(world, member.id)
            assert index <= stored.snapshot.index + len(stored.entries)
        elif tile.id == "store prefix":
            assert pairs_in(tile.text) <= keys_of(member)
            assert index == max(member.applied_index, int(board.columns[0]))
    for note in rows["store"].notes:
        if match := re.fullmatch(r"apply queue: (\d+) entr\w+", note.text):
            assert int(match[1]) == len(member.apply_queue)


def check_recovery(text, box, timeline, member):
    """Compare what is said about a box with the member before its step, and in the picture."""
    log = member.raft.log
    committed = GroundTruth(timeline.world).commit_index
    old = timeline.world_at(box.step - 1).machine(member.id).member
    if pairs_in(text) or re.search("no keys|starts empty", text):
        assert pairs_in(text) == keys_of(member)
    if match := re.search(r"up to (\d+) are committed", text):
        assert int(match[1]) <= log.commit_index
    if match := re.search(r"applies entr\w+ (\d+)(?: to (\d+))?", text):
        assert old.applied_index < int(match[1])
        assert int(match[2] or match[1]) == member.applied_index
    if match := re.search(r"sends entr\w+ (?:\d+ to )?(\d+), which", text):
        index = int(match[1])
        assert old.raft.log.term_at(index) != log.term_at(index)
    if match := re.search(r"reads its WAL: term (\d+)", text):
        assert old is None
        assert int(match[1]) == member.raft.term
    if "can apply nothing yet" in text:
        assert log.commit_index == member.applied_index
    if "no snapshot" in text:
        assert not read_wal(timeline.world, member.id).snapshot.index
    if "has caught up" in text:
        assert world_queries.has_leader(timeline.world)
        assert member.applied_index == committed
    if "still behind" in text:
        assert member.applied_index < committed


def check_request(board, text, world):
    record = world.clients[board.request]
    entry = find_entry(world, record)
    for tile in board.tiles:
        member = int(tile.row[1]) if re.fullmatch(r"S\d", tile.row) else record.member
        if tile.style != "filled":
            continue
        if tile.text == "respond":
            assert record.outcome in ("done", "refused")
        elif tile.text == "commit":
            assert entry.index <= GroundTruth(world).commit_index
        elif tile.text == "fsync":
            stored = world_queries.stored_state(world, member)
            assert entry in stored.entries or entry.index <= stored.snapshot.index
        elif tile.text == "apply" and record.outcome != "done":
            assert entry.index <= world.member(member).applied_index
    # There are always three voters, because S4 stays a learner.
    notes = " ".join(note.text for row in board.rows for note in row.notes)
    assert set(re.findall(r"(\d) needed", f"{text} {notes}")) <= {"2"}
    assert set(re.findall(r"\d of (\d) (?:counted|copies)", f"{text} {notes}")) <= {"3"}
    assert "S4 fsync to" not in " ".join(arrow.id for arrow in board.arrows)


@pytest.mark.parametrize("seed", range(4))
def test_every_screen_of_a_random_run_is_true(seed):
    for controller in screens(seed):
        view = controller.boxes.view_with_aside()
        words = " ".join([view.beat.caption, *view.beat.aside.splitlines()])
        board = view.beat.board
        timeline = controller.session.history.timeline
        if board and board.request:
            check_request(board, words, timeline.world)
        elif view.picture == "disk":
            assert_well_formed(board)
            group = next(row.group for row in board.rows if row.id == "log")
            if member := member_named_in(group, timeline.world):
                check_memory(board, timeline.world, member)
            if box := controller.boxes.lit:
                check_recovery(words, box, timeline, member)


def false_claims():
    """The kinds of claim that are false while the user follows a write, and just after it."""
    controller = Controller(Session(new_cluster()))
    controller.boxes.is_enabled = True
    for command in ("elect S2", "settle"):
        controller.session.act(command)
    key_defaults.show_picture(controller, "member")
    controller.member = 2
    controller.do("put", "x=1")
    timeline = controller.session.history.timeline
    record = Record(timeline.setup)
    found = set()
    plan_map.cache_clear()
    for _ in range(10):
        beat = controller.boxes.view().beat
        record.follow(timeline, beat.last)
        check_inside(beat, record, lambda kind, is_true, *_: is_true or found.add(kind))
        controller.boxes.next(lambda: controller.do("next_beat"))
    plan_map.cache_clear()
    return found


def only_last_entry(indexes):
    return Summary("WAL", (str(indexes.stop - 1),))


def in_frame(places, tile, text):
    return places._in_frame(tile.row, len(text))


FAULTS = {
    "Inside shows the caption's member": (BoxWalk, "_follows_caption", False),
    "a past route is not drawn": (BoxWalk, "_in_present", lambda walk, beat: beat),
    "each direction has its own wire": (Area, "lane", lambda area, shift: area.top + 1),
    "a peer lists all its entries": (holdings, "summarize_wal", only_last_entry),
    "no step covers a peer's contents": (Places, "_choices", in_frame),
    "a step is in plain words": (Places, "_text", lambda places, tile: f"3a {tile.text}"),
    "a border has no note": (map_words, "FaultText", Text),
}
"""By the kind of claim that the fault makes false."""


def test_a_write_makes_no_false_claim():
    assert not false_claims()


@pytest.mark.parametrize("kind", FAULTS)
def test_the_check_of_inside_finds_a_false_claim_of_each_kind(kind, monkeypatch):
    monkeypatch.setattr(*FAULTS[kind])
    assert kind in false_claims()
