"""Inside's waiting requests: a user can build a queue, and the picture of it is true."""

import random
import re

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.formatting import payload_text
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.view_model.layout.member_map.plan import plan_map
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.menu.search import find_items
from learnetcd.views.controller.menu.session_items import menu_items
from learnetcd_lessons.terminal.pages import played
from tests.samples.board_checks import defects
from tests.suite.tiers import IS_LONG
from tests.support.paths import ROOT


@pytest.fixture
def open_player(tmp_path):
    def open_(setup="profile etcd-3.5", picture="member S1"):
        path = tmp_path / "queue.txt"
        path.write_text(
            f"claim: Requests wait.\npicture: {picture}\nsetup: api v3; {setup}\n"
            "start: elect S1; put S1 x=0; settle\n"
        )
        controller = Controller(Session.open(str(path)))
        controller.boxes.is_enabled = True
        return controller

    return open_


def world_of(controller):
    return controller.session.history.timeline.world


def statuses(controller):
    """What the HTTP server says about each request."""
    items = part(controller.stage.view().beat.board, "HTTP server").items
    return [re.search("(waits|got) .*", item.text)[0] for item in items]


def part(board, name):
    return next(row.holds for row in board.rows if row.id == name)


def cards(board):
    return [row for row in board.rows if len(row.texts) > 1 and not row.member]


@pytest.mark.parametrize("fault", ["applier S1 slow 3000", "disk S1 slow 400"])
@pytest.mark.parametrize("put", [("put", "x=2"), ("more", "put S1 x=2")])
@pytest.mark.parametrize("is_player", [True, False])
def test_only_a_program_skips_a_wait(open_player, fault, put, is_player):
    controller = open_player()
    controller.boxes.is_enabled = is_player
    controller.do("more", fault)
    controller.do("put", "x=1")
    controller.do("more", "run 100 ms")
    start = world_of(controller).now
    controller.do(*put)
    assert (world_of(controller).now - start < 50) == is_player


def test_the_menu_and_next_build_a_queue_and_drain_it(open_player):
    controller = open_player()
    controller.do("more", find_items("slow apply", menu_items(controller))[0].command)
    for write in ("x=1", "x=2"):
        controller.do("put", write)
        controller.do("next_beat")
    controller.do("get", "x")
    controller.do("next_beat")
    assert statuses(controller) == [*["waits for the applier"] * 2, "waits for x=2 to be applied"]
    controller.do("next_beat")
    assert [status.split()[1] for status in statuses(controller)] == ["OK", "OK", "x=2"]


def test_the_menu_and_next_step_through_the_two_second_read(open_player):
    controller = open_player()
    controller.do("more", find_items("slow backend commit", menu_items(controller))[0].command)
    controller.do("get", "x serializable")
    assert statuses(controller) == ["waits for the backend commit"]
    assert [tile.text for tile in controller.stage.view().beat.board.tiles] == ["receive"]
    controller.do("next_beat")
    assert statuses(controller) == ["got x=0 in 2 s"]


@pytest.mark.plain("the compiled core cannot be traced")
def test_the_code_of_a_queued_write_is_not_that_of_a_peer_that_applies_it(open_player):
    controller = queue_puts(open_player(picture="member"), 2)
    beat = controller.stage.view().beat
    assert "S1 queues the committed x=2" in beat.caption
    assert controller.stage.code(beat).member == "S1"


def test_memory_stops_between_a_commit_and_its_slow_apply(open_player):
    controller = open_player("link S1 S2 300 300; apply 200 200", "disk S2")
    controller.do("put", "y=2")
    states = set()
    for _ in range(6):
        controller.do("next_beat")
        member = world_of(controller).member(2)
        states.add((member.raft.log.commit_index, member.applied_index))
    assert {(2, 1), (2, 2)} <= states


def test_back_returns_to_that_window_after_a_typed_put(open_player):
    setup = "broken index-with-data; link S1 S2 300 300; apply 200 200"
    controller = open_player(setup, "disk S2")
    controller.do("etcdctl", "etcdctl put y 2")
    controller.stage.back()
    for line in ("backend commit S2", "crash S2", "restart S2"):
        controller.do("etcdctl", line)
    assert world_of(controller).machine(2).loaded.skipped == {2}


def queue_puts(controller, number):
    controller.do("more", "applier S1 slow 3000")
    for value in range(1, number + 1):
        controller.do("put", f"x={value}")
        controller.do("next_beat")
    return controller


@pytest.mark.parametrize(("puts", "drawn"), [(3, "x=1 x=2 x=3"), (7, "x=1 5 more x=7")])
def test_a_long_queue_shows_its_newest_entry_and_ends_as_one_batch(open_player, puts, drawn):
    controller = queue_puts(open_player(), puts)
    board = controller.stage.view().beat.board
    words = [word for word in plan_map(board, 78, 19).words if word.font == "item"]
    assert " ".join(word.text for word in words if word.owner == "apply queue") == drawn
    assert [note.text for row in board.rows if row.id == "store" for note in row.notes] == [
        "slow applier"
    ]
    controller.do("next_beat")
    beat = controller.stage.view().beat
    assert f"one batch, and responds to {puts} requests" in beat.caption
    assert [status.split()[1] for status in statuses(controller)] == ["OK"] * puts


def test_a_crash_shows_what_the_waiting_clients_got(open_player):
    controller = queue_puts(open_player(), 5)
    controller.do("more", "crash S1")
    for _ in range(4):
        board = controller.stage.show("member").beat.board
        assert [row.card.lines[1].text for row in cards(board)] == ["got no response"] * 5
        assert part(board, "store").texts == ["erased by the crash"]
        assert not board.tiles
        assert not list(defects(board))
        controller.do("next_beat")


@pytest.mark.parametrize("crash", [("crash",), ("more", "crash S1"), ("etcdctl", "crash S1")])
def test_a_crash_loses_the_write_that_waits_for_an_fsync(open_player, crash):
    controller = open_player()
    controller.do("more", "disk S1 slow 400")
    controller.do("put", "x=1")
    controller.do("put", "x=2")
    assert statuses(controller)[0] == "waits for an fsync"
    controller.do(*crash)
    assert controller.stage.view().beat.caption == "S1 crashes before its fsync, and loses x=1."


def test_the_two_second_read_keeps_its_picture_and_its_writer():
    scenes = ROOT / "lessons/learnetcd_lessons/chapters/who_waits_for_whom/scenes"
    controller = Controller(played(parse("read", (scenes / "slow-backend.txt").read_text("utf-8"))))
    for number in (1, 2, 3, 3):
        board = controller.stage.view().beat.board
        assert board.is_map
        assert sorted(row.label for row in cards(board)) == ["Ann", "Bob", "Cy"][:number]
        controller.do("next_beat")


# -- random runs ----------------------------------------------------------------------------------

FAULTS = (
    "applier {} slow 3000",
    "applier {} slow 200",
    "applier {} slow 1",
    "backend commit {} slow 900",
    "disk {} slow 300",
    "disk {} slow 1",
    "reboot {}",
    "isolate {}",
    "heal",
    "run 100 ms",
    "take snapshot {}",
)


def act_at_random(controller, rng, number):
    stage = controller.stage
    name = f"S{stage.chosen_member}"
    kinds = {"put": 5, "burst": 1, "get": 4, "next": 8, "back": 1, "fault": 3, "look": 1}
    match rng.choices(list(kinds), list(kinds.values()))[0]:
        case "put":
            controller.do("more", f"put {name} x={number}")
        case "burst":
            for value in range(rng.choice((3, 6, 22))):
                controller.session.put(stage.chosen_member, "y", f"{number}.{value}", api="v3")
        case "get":
            controller.do("more", f"v3 get {name} x{rng.choice(('', ' serializable'))}")
        case "next":
            controller.do("next_beat")
        case "back":
            stage.seek(max(0, stage.view().number - rng.randint(1, 3)))
        case "fault":
            controller.do("more", rng.choice(FAULTS).format(name))
        case "look":
            stage.chosen_member = rng.choice(world_of(controller).member_ids)


def check_counts(beat, world, member):
    board = beat.board
    own = [record for record in world.clients.values() if record.member == member.id]
    waiting = sum(not record.answer for record in own)
    items = [item.text for item in part(board, "HTTP server").items]
    assert sum(row.card.lines[1].text.startswith("waiting") for row in cards(board)) == waiting
    assert sum(" waits for " in text for text in items) == waiting
    assert len(part(board, "apply queue").items) == len(member.apply_queue)
    if responses := re.search(r"responds to (\d+) requests", beat.caption):
        assert int(responses[1]) == sum(record.answered_in >= beat.first for record in own)
        assert int(responses[1]) == len(items) - waiting


def check_wait(text, board, world, member):
    """Compare what a request is said to wait for with the member's log, and return that."""
    request, _, what = text.partition(" waits for ")
    log = member.raft.log
    indexes = range(log.first_index, log.last_index + 1)
    by_text = {payload_text(log.entry(index).payload, "v3"): index for index in indexes}
    write = request.partition("put ")[2]
    own = by_text.get(write)
    match what:
        case "the applier":
            assert member.applied_index < own <= log.commit_index
            assert write in part(board, "apply queue").texts
        case "a majority" | "news of a commit":
            assert log.commit_index < own <= log.durable_index
            assert (member.raft.role.name == "leader") == (what == "a majority")
        case "an fsync":
            assert world.machine(member.id).sync
        case "the backend commit":
            assert world.machine(member.id).backend
            assert "locked by the backend commit" in board.description
        case "a log entry" | "a leader" | "an overwritten entry":
            assert own is None
        case "a read index":
            assert "local" not in request
        case _ if what.endswith(" to be applied"):
            assert member.applied_index < max(member.fresh_reads.values())
            return "an entry"
    return what


def check_route(beat):
    """The route is that of the request that the caption names, if that is at the chosen member."""
    sources = {arrow.source for arrow in beat.board.arrows}
    followed = [row.card.lines[0].text for row in cards(beat.board) if row.id in sources]
    if followed:
        assert cards(beat.board)[0].id in sources, "the wires end at the first card"
    named = re.search(r"put \w=[\d.]*\d", beat.caption)
    if named and named[0] in (row.card.lines[0].text for row in cards(beat.board)):
        assert followed in ([], [named[0]]), beat.caption


@pytest.mark.parametrize("seed", range(24 if IS_LONG else 4))
def test_claims_and_counts_are_true_in_random_runs(open_player, seed):
    rng = random.Random(seed)
    setup = "profile etcd-3.5" if seed % 3 else "knob empty_entry on"
    controller = open_player(f"{setup}; members S1 S2 S3; learners S4")
    controller.stage.chosen_member = 1 + seed % 4
    controller.do("more", f"applier S{controller.stage.chosen_member} slow 300")
    claims = set()
    for number in range(1, 35):
        act_at_random(controller, rng, number)
        beat = controller.stage.show("member").beat
        world = world_of(controller)
        assert not list(defects(beat.board))
        if any(row.id == "apply queue" for row in beat.board.rows):
            member = world.member(controller.stage.chosen_member)
            check_counts(beat, world, member)
            check_route(beat)
            for text in part(beat.board, "HTTP server").texts:
                if " waits for " in text:
                    claims.add(check_wait(text, beat.board, world, member))
    assert claims
    assert not world.judge.violations
