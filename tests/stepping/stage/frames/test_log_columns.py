"""A log entry is readable or folded, in the terminal and in stored pictures."""

from dataclasses import replace

import pytest

from learnetcd import Cluster
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.facts.log_columns import (
    Column,
    fit_columns,
    fold_text,
    named_indexes,
    tiles_by_index,
)
from learnetcd.view_model.target import Target
from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd_tui.painters.logs import draw_entries, draw_logs
from learnetcd_tui.painters.timing import duration_s
from learnetcd_tui.players.player import Player
from tests.samples.logs import (
    backlog,
    puts,
    repair_beats,
    repaired_logs,
    sample_widths,
    stage_after,
    varied_beats,
)


@pytest.fixture(scope="module")
def state():
    return Player(repaired_logs()).state()


def rows_of(state, width):
    return [line.text[1:-1] for line in draw_logs(state, width)[:-1]]


def words_after(*commands, width=80):
    """The logs in a width that they have to themselves."""
    beat = stage_after(*commands).view().beat
    rows = [line.text for line in draw_entries(beat.after, beat.subjects, width)]
    return [" ".join(row.replace("─", " ").split()) for row in rows]


@pytest.mark.parametrize("room", [40, 55, 74, 110, 300])
def test_each_index_is_readable_or_folded_unless_it_conflicts(room):
    for beat in varied_beats():
        frame = beat.after
        widths = sample_widths(frame)
        named = named_indexes(frame, beat.subjects, beat.subject_index)
        columns = fit_columns(frame, named, widths, room)
        covered = [index for one in columns for index in range(one.first, one.last + 1)]
        assert covered == list(range(1, frame.last_index + 1))
        assert sum(column.width for column in columns) <= room
        texts = {one.first: one.width for one in columns if one.kind == "text"}
        assert set(named[:1]) <= texts.keys()
        assert all(texts[index] >= min(widths.least, widths.whole[index]) for index in texts)
        for column in columns:
            if column.kind == "term":
                tiles = tiles_by_index(frame)[column.first]
                assert len({one.term for one in tiles}) > 1 or any(one.conflicts for one in tiles)
        if room >= 74:
            assert {frame.diverges_at, frame.last_index} & widths.whole.keys() <= texts.keys()
        if room == 300:
            assert texts == {index: max(11, width) for index, width in widths.whole.items()}


def test_a_fold_says_whether_it_is_committed():
    for member in (member for beat in repair_beats() for member in beat.after.members):
        for last in range(1, 11):
            text = fold_text(member, Column(1, last, 5, "fold"))
            committed = member.commit_index
            assert text.endswith("✓") == (0 < min(last, member.last_index) <= committed)
            assert text.startswith("…") == (last <= member.last_index)


def test_an_election_shows_the_last_entry_of_each_voter():
    commands = "elect S3", *puts("S3", 4), "cut 12|3", *puts("S3", 4, "y"), "crash S3"
    stage = stage_after(*commands, "time out S1")
    _, first, second, _ = (row.partition("│")[0] for row in rows_of(Player(stage).state(), 80))
    assert "x=3" in first
    assert "x=3" in second


@pytest.mark.parametrize("waiting", range(2, 7))
def test_the_stores_fold_no_single_entry_between_visible_ones(waiting):
    stage = stage_after("elect S3", *puts("S3", 3), "cut 12|3", *puts("S3", waiting, "y"))
    header, *rows = rows_of(Player(stage).state(), 80)
    leader = next(row for row in rows if "★" in row)
    assert "Stores" in header
    folds = [cell for cell in header.split()[2:] if "–" in cell]
    assert leader.partition("t1")[2].count("…") == len(folds)


def test_a_backlog_hides_neither_the_counted_entry_nor_the_last_committed_one():
    frame = backlog().view().beat.after
    header, leader, *_ = (line.text for line in draw_entries(frame, (), 56))
    assert frame.tally[0].heading == "S1 counts copies of y=0"
    assert header.replace("─", " ").split()[:4] == ["Logs", "1–3", "4", "5"]
    assert "x=2 ✓ y=0" in " ".join(leader.split())


def test_settled_entries_fold_only_when_room_runs_out():
    commands = "elect S1", *puts("S1", 8)
    assert words_after(*commands, width=100)[0] == "Logs 1 2 3 4 5 6 7 8 9"
    header, leader, *_ = words_after(*commands, width=50)
    assert header == "Logs 1–4 5 6 7 8 9"
    assert leader == "S1 ★ … ✓ t1 x=3 ✓ x=4 ✓ x=5 ✓ x=6 ✓ x=7 ✓"


def test_what_a_lagging_member_lacks_folds_after_its_first_entry():
    header, *_, lagging = words_after(
        "elect S1", *puts("S1", 3), "crash S3", *puts("S1", 9, "color")
    )
    assert header == "Logs 1–4 5 6–9 10 11 12 13"
    assert lagging.replace("╌", "").split() == ["S3", "…", "✓", *["missing"] * 5]


def test_a_long_conflict_has_text_at_its_start_and_then_terms():
    lost = puts("S1", 5, "/config/a")
    rows = words_after("elect S1", "cut 1|23", *lost, "elect S2", *puts("S2", 6, "/config/b"))
    assert "t1 /config/a=0 ✗ t1✗ t1✗ t1✗ t1✗" in rows[1]
    assert rows[2].endswith("/config/b=5 ✓")


def test_a_repair_shows_the_entries_that_changed_before_what_they_replaced(state):
    assert all(text in rows_of(state, 80)[2] for text in ("no-op", "host=db7", "host=db8"))
    assert "entry 6 was /config/db/host=db4" in rows_of(state, 160)[2]


@pytest.mark.parametrize("width", [60, 70, 80, 120])
def test_the_stores_hide_no_entry_that_a_caption_names(state, width):
    def indexes(beat):
        header, *_ = rows_of(replace(state, view=replace(state.view, beat=beat)), width)
        return set(header.split())

    for beat in repair_beats():
        named = set(map(str, named_indexes(beat.after, beat.subjects, beat.subject_index)[:2]))
        plain = replace(beat, after=replace(beat.after, stores=None))
        assert named & indexes(plain) <= indexes(beat), beat.caption


def test_a_tally_names_a_long_entry_by_its_index():
    headings = {meter.heading for beat in repair_beats() for meter in beat.after.meters}
    assert "S2 counts entry 6" in headings


def test_selecting_a_folded_entry_shows_its_text(state):
    selected = replace(state, selected=Target("entry", member=1, index=2))
    assert "host=db0" not in rows_of(state, 80)[1]
    assert "/config/db/host=db0" in rows_of(selected, 80)[1]


def test_the_columns_stay_in_place_during_a_beat(state):
    final = rows_of(state, 80)[0].rstrip()
    for tenth in range(10):
        moving = replace(state, elapsed_s=duration_s(state.view.beat) * tenth / 10)
        assert rows_of(moving, 80)[0].startswith(final)


def test_a_stored_picture_folds_the_settled_entries_into_one_tile():
    svg = captioned_frame(stage_after("elect S1", *puts("S1", 12)).view().beat, WIDE)
    assert ">1–9<" in svg
    assert svg.count(">… ✓<") == svg.count(">x=8<") == 3


def test_a_snapshot_is_one_tile_and_stands_out_when_it_is_installed():
    cluster = Cluster(3, snapshot_entries=4, keep_entries=0)
    cluster["S3"].crash()
    for number in range(6):
        cluster.put("/config/db/host", f"db{number}")
    cluster["S3"].restart()
    stage = Stage(cluster._runner.session)
    assert any(stage.next().beat.kind == "snapshot" for _ in range(20))
    lines = draw_logs(Player(stage).state(), 80)[1:-1]
    assert [line.text.count("[") for line in lines] == [1, 1, 1]
    assert "snapshot-3" in stage.view().beat.subjects
    assert any("strong" in span.style for span in lines[2].spans if "[snap" in span.text)
