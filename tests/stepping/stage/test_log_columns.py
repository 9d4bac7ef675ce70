"""The logs show their length, in the terminal and in stored pictures."""

import re
from dataclasses import replace

import pytest

from learnetcd import Cluster
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.frames.log_columns import (
    committed_stretches,
    fit_columns,
    index_label,
    known_indexes,
)
from learnetcd.views.figures.stage.stage_still import WIDE, captioned_frame
from learnetcd_tui.canvas import Target
from learnetcd_tui.stage.logs import draw_logs
from learnetcd_tui.stage.player import Player
from learnetcd_tui.stage.timing import duration_s
from tests.sample_logs import repair_beats, repaired_logs


@pytest.fixture(scope="module")
def state():
    return Player(repaired_logs()).state()


def rows_of(state, width):
    return [line.text for line in draw_logs(state, width)]


@pytest.mark.parametrize("subject", [1, 6, 10])
def test_the_oldest_columns_shrink_first_and_only_then_are_any_left_out(subject):
    frame = repair_beats()[-1].after
    wanted = dict.fromkeys(known_indexes(frame), 20)
    for room in range(30, 210):
        widths = fit_columns(frame, wanted, subject, room, narrow=4, readable=15)
        assert sum(widths.values()) <= room
        assert frame.diverges_at in widths
        assert widths.pop(subject) >= 15
        others = list(widths.values())
        assert others == sorted(others)
        assert len(others) == 9 or set(others) == {4}


def test_a_terminal_shows_ten_long_entries_and_the_leaders_indexes(state):
    indexes = [str(index) for index in range(1, 11)]
    assert rows_of(state, 80)[0].split() == ["log", *indexes]
    header, repaired, *_ = rows_of(state, 120)
    assert header.split() == ["log", *indexes, "commit", "match", "next"]
    assert "entry 6 was /config/db/host=db4" in repaired


def test_a_stretch_ends_at_a_new_term_a_gap_and_a_subject():
    member = repair_beats()[-1].after.members[0]
    stretches = committed_stretches(member, [1, 2, 4, 5, 6, 7, 8, 9], ["entry-1-8"])
    assert [[tile.index for tile in one] for one in stretches] == [[1, 2], [4, 5], [6, 7], [9]]


def test_only_committed_entries_join_a_stretch():
    for member in (member for beat in repair_beats() for member in beat.after.members):
        for stretch in committed_stretches(member, range(11), ()):
            assert stretch[-1].index <= member.commit_index


def test_a_stretch_has_one_term_and_one_check_mark(state):
    assert rows_of(state, 80)[1].split()[1:6] == ["t1·", "·", "·", "·", "✓"]
    assert captioned_frame(repair_beats()[-1], WIDE).count(">term 1 ✓<") == 3


def test_the_first_heading_shows_that_earlier_entries_are_left_out():
    frame = repair_beats()[-1].after
    assert [index_label(frame, index, [3, 4]) for index in (3, 4)] == ["…3", "4"]


def test_a_tally_names_a_long_entry_by_its_index():
    headings = {meter.heading for beat in repair_beats() for meter in beat.after.meters}
    assert "S2 counts entry 6" in headings


def test_selecting_a_narrow_entry_shows_its_text(state):
    selected = replace(state, selected=Target("entry", member=1, index=2))
    assert "host=db0" not in rows_of(state, 80)[1]
    assert "/config/db/host=db0" in rows_of(selected, 80)[1]


def test_the_columns_stay_in_place_during_a_beat(state):
    final = rows_of(state, 80)[0].rstrip()
    for tenth in range(10):
        moving = replace(state, elapsed_s=duration_s(state.view.beat) * tenth / 10)
        assert rows_of(moving, 80)[0].startswith(final)


def test_a_stored_picture_shows_at_least_eight_long_entries():
    texts = re.findall(r">…?(\d+)</text>", captioned_frame(repair_beats()[-1], WIDE))
    assert set(map(int, texts)) >= set(range(3, 11))


def test_a_snapshot_is_one_tile_and_stands_out_when_it_is_installed():
    cluster = Cluster(3, snapshot_entries=4, keep_entries=0)
    cluster["S3"].crash()
    for number in range(6):
        cluster.put("/config/db/host", f"db{number}")
    cluster["S3"].restart()
    stage = Stage(cluster._runner.session)
    assert any(stage.next().beat.kind == "snapshot" for _ in range(20))
    lines = draw_logs(Player(stage).state(), 80)[1:]
    assert [line.text.count("[") for line in lines] == [1, 1, 1]
    assert "snapshot-3" in stage.view().beat.subjects
    assert any("subject" in span.style for span in lines[2].spans if "snapshot" in span.text)
