"""The pictures of one member show what its memory, its disk and its requests really hold."""

from dataclasses import replace

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.assembly.outline import Outline
from learnetcd.stepping.stage.pictures.catalog import PICTURES
from learnetcd.view_model.model.board import Board
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played
from tests.samples.shipped import drawn_scenes


def decisive_board(stage: Stage) -> Board:
    step = stage.session.history.storyboard.marked_steps[-1]
    return next(beat.board for beat in stage.beats() if beat.last == step)


def chapter_board(chapter: int, scene: str) -> Board:
    return decisive_board(Stage(played(chapter_by_number(chapter).scene(scene))))


def free_run(picture: str, *lines: str) -> Stage:
    stage = Stage(Session.open(members=3, profile="paper"))
    for line in ("elect S1", *lines):
        stage.session.full().act(line)
    stage.show(picture)
    return stage


def tiles(board: Board, row: str) -> list[tuple[str, str]]:
    on_row = sorted((tile for tile in board.tiles if tile.row == row), key=lambda tile: tile.first)
    return [(tile.text, tile.style) for tile in on_row]


def notes(board: Board, row: str) -> list[str]:
    return [note.text for other in board.rows if other.id == row for note in other.notes]


def card_tone(board: Board, row: str) -> str:
    return next(other.card.tone for other in board.rows if other.id == row)


def assert_well_formed(board: Board) -> None:
    rows = {row.id for row in board.rows}
    parts = [*board.rows, *board.tiles, *board.lines, *board.markers, *board.arrows]
    assert len({part.id for part in parts}) == len(parts)
    assert board.is_map or len(board.columns) <= 7  # a map's columns take no room
    cells = [(tile.row, at) for tile in board.tiles for at in range(tile.first, tile.last + 1)]
    assert len(set(cells)) == len(cells)
    cells += [(marker.row, marker.column) for marker in board.markers]
    cells += [(line.row, line.last) for line in board.lines]
    assert all(row in rows and 0 <= column < len(board.columns) for row, column in cells)
    ends = rows | {tile.id for tile in board.tiles}
    assert all({arrow.source, arrow.target} <= ends for arrow in board.arrows)


@pytest.mark.parametrize("scene", drawn_scenes())
def test_a_scene_of_any_kind_can_be_drawn(scene: str):
    outline = Outline(Stage.open(scene, api="scene").session.history, 0)
    outline.update()
    for name in ("disk", "member", "database"):
        for number, passage in enumerate(outline.lazy_beats(name)):
            # The members take turns, and include one that does not exist in most scenes.
            context = replace(passage.context, member=number % 5)
            assert_well_formed(PICTURES[name].draw(context))
            caption = PICTURES[name].describe(context)
            assert caption is None or len(caption.sentence.split()) <= 16


def test_a_crash_erases_the_memory_and_the_entries_after_the_last_fsync():
    board = decisive_board(Stage.open("crash-durability", api="scene"))
    assert tiles(board, "WAL") == [("x=1", "filled"), ("y=2", "filled"), ("z=3", "dashed")]
    assert {style for _, style in tiles(board, "log") + tiles(board, "store")} == {"dashed"}
    assert [(marker.style, marker.column) for marker in board.markers] == [("divider", 1)]


def green_entries(board: Board, row: str) -> list[str]:
    return [tile.text for tile in board.tiles if tile.row == row and tile.tone == "good"]


def test_an_entry_turns_green_only_when_its_member_learns_of_the_commit():
    beats = Stage.open("snapshot-keeps-tail", api="scene").beats()[-3:]
    for row in ("log", "WAL"):
        assert ["".join(green_entries(beat.board, row)) for beat in beats] == ["", "abc", "abcd"]


def test_a_crash_and_a_restart_keep_the_columns_and_the_crash_keeps_the_colors():
    beats = Stage(played(chapter_by_number(6).scene("torn-write"))).beats()[1:]
    assert len({beat.board.columns for beat in beats}) == 1
    running, crashed = (green_entries(beat.board, "WAL") for beat in beats[:2])
    assert running == crashed == ["f=1", "g=1", "h=1", "i=1", "j=1"]


def test_only_a_record_that_is_incomplete_in_the_file_is_shown_as_torn():
    board = chapter_board(6, "torn-write")
    assert (tiles(board, "WAL")[-1], notes(board, "WAL")) == (
        ("y=he", "dashed"),
        ["torn, but never acknowledged"],
    )
    assert notes(decisive_board(Stage.open("ack-after-sync", api="scene")), "WAL") == [
        "never synced"
    ]


def test_disk_that_fakes_fsync_marks_the_leader_and_then_the_client_as_wrong():
    stage = Stage(played(chapter_by_number(6).scene("lying-disk")))
    acknowledged = stage.beats()[2].board
    assert card_tone(acknowledged, "peer") == "bad"
    assert card_tone(acknowledged, "client Ann") == "plain"
    assert card_tone(decisive_board(stage), "client Ann") == "bad"


def test_recovery_loads_the_snapshot_and_the_entries_after_it():
    board = chapter_board(12, "snapshot-and-replay")
    assert tiles(board, "snapshot") == [("x=3 y=1", "filled")]
    assert tiles(board, "log") == []
    beats = Stage(played(chapter_by_number(12).scene("snapshot-and-replay"))).beats()[-4:]
    assert tiles(beats[1].board, "log") == [("in snapshot", "dashed"), ("z=1", "filled")]
    assert [[(arrow.source, arrow.target) for arrow in beat.board.arrows] for beat in beats] == [
        [("snapshot prefix", "store prefix")],
        [("WAL 5", "log 5")],
        [("peer 5", "log 5")],
        [("log 5", "store prefix")],
    ]


def test_a_new_request_lights_its_boxes_although_the_previous_one_had_the_same():
    for scene in ("store-last", "two-reads"):
        beat = Stage(played(chapter_by_number(2).scene(scene))).beats()[1]
        assert {tile.id for tile in beat.board.tiles} <= set(beat.subjects)


def test_a_long_log_shows_its_last_entries():
    puts = [f"v3 put S1 key{number}=1" for number in range(40)]
    board = free_run("disk", *puts, "settle").view().beat.board
    assert (board.columns[0], tiles(board, "WAL")[-1]) == ("35", ("key39=1", "filled"))
    assert tiles(board, "store") == [("40 keys", "outline")]


def test_an_unscripted_run_gets_captions_about_the_disk():
    stage = free_run("disk", "put S1 x=1", "settle", "crash S1", "restart S1")
    assert [beat.caption for beat in stage.beats()][-3:] == [
        "S1 applies entry 1 to its store.",
        "S1 crashes. It loses its memory, but its disk keeps every entry.",
        "S1 starts and reads its WAL.",
    ]


@pytest.mark.parametrize(
    ("request_line", "rows"),
    [
        ("put S1 x=2", {"Raft", "WAL", "S2", "S3"}),
        ("v3 put S2 x=2", {"Raft", "WAL", "S1", "S3"}),
        ("get S1 x quorum", {"Raft", "WAL", "S2", "S3"}),
        ("get S1 x index", {"Raft", "S2"}),  # S3's reply came after the read
        ("v3 get S2 x", {"Raft", "S1"}),
        ("get S2 x", set()),
        ("v3 get S1 x serializable", set()),
    ],
)
def test_a_request_passes_through_only_the_parts_that_it_needs(request_line: str, rows: set[str]):
    stage = free_run("member", "put S1 x=1", "settle", request_line, "run 200 ms")
    board = stage.view().beat.board
    assert {tile.row for tile in board.tiles} == {"client", "HTTP server", "store"} | rows


def test_an_uncommitted_write_stops_before_the_store():
    board = free_run("member", "cut 1|23", "put S1 x=1", "run 50 ms").view().beat.board
    assert notes(board, "Raft") == ["1 copy, needs 2"]
    assert tiles(board, "store") == []
    assert [row.holds.items for row in board.rows if row.id == "store"] == [()]


def test_a_stale_read_turns_its_client_red():
    assert card_tone(chapter_board(2, "two-reads"), "client Bob") == "bad"


def test_a_watcher_that_has_seen_revisions_beyond_a_restored_store_turns_red():
    ann = next(row for row in chapter_board(19, "revision-reused").rows if row.label == "Ann")
    assert [line.text for line in ann.card.lines] == ["has color=green", "but revision 4 is gone"]
    assert ann.card.tone == "bad"


def test_compaction_leaves_free_space_in_a_file_that_is_still_over_its_quota():
    board = chapter_board(19, "out-of-space")
    assert tiles(board, "file") == [("free", "dashed")] * 3 + [("x deleted", "outline")]
    assert notes(board, "size") == ["1,131 bytes: over the quota"]


@pytest.mark.parametrize(("groups", "label"), [("1|23", "S3 (link cut)"), ("12|3", "S3 (cut off)")])
def test_a_peer_in_the_majority_is_not_called_cut_off(groups: str, label: str):
    board = free_run("disk", "put S1 x=1", "settle", f"partition {groups}").beats()[-1].board
    assert [row.label for row in board.rows if row.id == "peer"] == [label]


def test_new_records_fill_the_free_space_and_the_others_stay_in_place():
    texts = [text for text, _ in tiles(chapter_board(23, "reused-space"), "file")]
    assert texts[:6] == ["a=1", "x=6", "x=7", "free", "free", "x=5"]


def test_a_defragmentation_shows_no_earlier_request():
    beats = Stage(played(chapter_by_number(23).scene("reused-space"))).beats()
    clients = [[row.label for row in beat.board.rows if row.card] for beat in beats]
    assert clients == [["App"], ["Operator"], ["App"], []]


def test_a_read_of_the_past_highlights_the_tombstone_that_it_finds():
    beats = Stage(played(chapter_by_number(23).scene("two-lives"))).beats()
    (beat,) = (beat for beat in beats if "tombstone" in beat.caption)
    assert [tile.text for tile in beat.board.tiles if tile.id in beat.subjects] == ["key deleted"]
