"""The picture of a history: bars, points, stale reads and unknown outcomes."""

import random

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import v3_value_at
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.pictures import history
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.view_model.model.board import Board
from learnetcd.view_model.requests.chart import MAX_CLIENTS, MAX_COLUMNS
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.board_routes import marker_x
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played
from learnetcd_tui.painters.board_layout import lay_out
from tests.samples.shipped import drawn_scenes


def boards_of(chapter: int, scene: str) -> list[Board]:
    return [beat.board for beat in Stage(played(chapter_by_number(chapter).scene(scene))).beats()]


def stage_after(*lines: str) -> Stage:
    stage = Stage(Session.open(members=3, profile="paper"))
    for line in ("elect S1", *lines):
        stage.session.full().act(line)
    stage.show("history")
    return stage


def row_text(board: Board, label: str) -> list[str]:
    row = next(row for row in board.rows if row.label == label)
    return [tile.text for tile in board.tiles if tile.row == row.id]


def labels(board: Board) -> list[str]:
    return [marker.label for marker in board.markers]


def assert_well_formed(board: Board) -> None:
    parts = (*board.rows, *board.tiles, *board.lines, *board.markers, *board.arrows)
    assert len({part.id for part in parts}) == len(parts)
    assert len(board.columns) <= MAX_COLUMNS
    assert sum(row.card is not None for row in board.rows) <= MAX_CLIENTS
    assert all(0 <= tile.first <= tile.last < len(board.columns) for tile in board.tiles)
    cells = [(t.row, column) for t in board.tiles for column in range(t.first, t.last + 1)]
    assert len(set(cells)) == len(cells)
    assert {tile.row for tile in board.tiles} <= {row.id for row in board.rows}


def test_a_stale_read_is_red_and_names_the_deposed_leader_that_served_it():
    board = boards_of(9, "deposed-leader")[-1]
    bob = next(row.card for row in board.rows if row.label == "Bob")
    assert [line.text for line in bob.lines] == ["serializable read", "S1: cut off, deposed"]
    assert [tile.text for tile in board.tiles if tile.tone == "bad"] == ["got x=1"]
    assert labels(board) == ["takes effect", "stale, from S1"]
    assert row_text(board, "x") == ["x=1", "x=2"]


def test_a_value_changes_at_the_dot_of_its_write():
    board = boards_of(9, "deposed-leader")[-1]
    values = [tile for tile in board.tiles if tile.row.startswith("key")]
    dot = next(marker for marker in board.markers if marker.label == "takes effect")
    (image,) = lay_out_boards([board], 800)
    old, new = map(image.tile, values)
    boundary = (old.x + old.width / 2 + new.x - new.width / 2) / 2
    assert boundary == pytest.approx(marker_x(dot, image))
    terminal = lay_out(board, 118, 31)
    old, new = map(terminal.tile, values)
    assert old.x + old.width == new.x == terminal.middle(dot.column)


def test_read_during_a_write_is_stale_only_after_another_read_saw_the_write():
    board = boards_of(9, "two-readers")[-1]
    write, new, old = (tile for tile in board.tiles if tile.row.startswith("client"))
    assert write.first <= new.first <= new.last < old.first <= write.last
    assert (new.tone, old.tone) == ("good", "bad")
    assert [(arrow.source, arrow.target) for arrow in board.arrows] == [(new.id, old.id)]
    lines = "put S1 x=1", "settle", "put S2 x=2", "run until S1 applied x=2", "get S3 x"
    assert labels(stage_after(*lines).view().beat.board)[-2:] == ["takes effect", "from S3"]


def test_a_write_that_timed_out_stays_open_until_it_takes_effect():
    *_, missing, applied, _ = boards_of(9, "late-write")
    assert labels(missing) == ["no response", "from S1"]
    assert [note.text for note in missing.rows[1].notes] == ["may take effect"]
    assert row_text(missing, "x") == ["x=1"]
    assert labels(applied)[:2] == ["no response", "takes effect"]
    assert row_text(applied, "x") == ["x=1", "x=2"]


def test_unapplied_write_has_no_linearization_point():
    assert row_text(boards_of(16, "ask-another")[-1], "x") == ["x=1", "x=3"]


def test_an_unscripted_run_has_computed_captions():
    lines = "put S1 x=1", "settle", "cut 1|23", "elect S2", "put S2 x=2", "settle", "get S1 x"
    caption = stage_after(*lines).view().beat.caption
    assert caption == "Client 1 reads x=1 from S1 (cut off, deposed), but that value is stale."


def test_a_key_that_a_transaction_changes_is_not_judged():
    txn = "v3 txn S1 if version(x)=1 then put x=2"
    stage = stage_after("v3 put S1 x=1", "settle", txn, "settle", "v3 get S1 x", "run 99 ms")
    assert row_text(stage.view().beat.board, "Client 1")[-1] == "got x=2"
    assert labels(stage.view().beat.board) == ["not checked"] * 3


@pytest.mark.parametrize("seed", range(3))
def test_concurrent_linearizable_requests_are_never_stale_and_end_with_the_real_value(seed):
    chance, session = random.Random(seed), Session.open(members=3, profile="paper")
    for line in ("elect S1", "v3 put S1 x=first", "settle"):
        session.act(line)
    for number in range(60):
        member = chance.randint(1, 3)
        session.act(chance.choice([f"v3 put S{member} x={number}", f"v3 get S{member} x"]))
        if number % 4 == 3:
            session.act("run 100 ms")
            timeline = session.history.timeline
            world = timeline.world_at(timeline.step)
            board = history.draw(BeatContext(world, world, (), (), {}, 0))
            assert_well_formed(board)
            assert all(tile.tone != "bad" for tile in board.tiles)
            value = v3_value_at(world, 1, b"x")
            assert row_text(board, "x")[-1] == f"x={value.decode()}"


def test_a_scene_of_any_kind_can_be_drawn_and_described():
    for name in drawn_scenes():
        result = play(load_scene(name))
        world = World(result.scene.setup)
        before, progress = world.fork(), None
        for decision in result.decisions:
            world.decide(decision)
            if progress != (progress := history.progress(world, 0)):
                context = BeatContext(world, before, (), (before,), {}, 0)
                assert_well_formed(history.draw(context))
                caption = history.describe(context)
                assert caption is None or len(caption.sentence.split()) <= 16, name
                before = world.fork()


def test_a_client_keeps_its_card_when_its_request_scrolls_out():
    session = played(chapter_by_number(9).scene("lagging-follower"))
    session.seek(session.view().length)
    for line in ("etcdctl put x 9", "etcdctl get x"):
        Prompt(session).enter(line)
    ann = next(row for row in Stage(session).view().beat.board.rows if row.label == "Ann")
    assert ann.card.lines[0].text == "put x=2"
