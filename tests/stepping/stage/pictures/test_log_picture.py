"""The picture of the logs shows what the members have, and a table as its reader wrote it."""

import re

import pytest

from learnetcd import Cluster
from learnetcd.etcd.raft.roles import Leader
from learnetcd.stepping.session.opening import from_logs
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.log_tables.outlook import current_logs
from learnetcd.stepping.simulator.log_tables.table import parse_table
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.pictures.log_table import table_grid
from learnetcd.view_model.focus.logs import CONFLICT, MATCH, NEXT
from learnetcd.views.figures.images.stage_animation import animate_beats
from learnetcd_lectures.spoilers import Spoilers

FIGURE_7 = """\
leader 1 1 1 4 4 5 5 6 6 6
(a) 1 1 1 4 4 5 5 6 6
(b) 1 1 1 4
(c) 1 1 1 4 4 5 5 6 6 6 6
(d) 1 1 1 4 4 5 5 6 6 6 7 7
(e) 1 1 1 4 4 4 4
(f) 1 1 1 2 2 2 3 3 3 3 3"""


def terms(row):
    return tuple(cell.term for cell in row.cells if cell.term)


def underlined(row):
    return sum(cell.is_underlined for cell in row.cells)


def marked(row, symbol):
    return next((cell.index for cell in row.cells if symbol in cell.marks), 0)


def test_each_row_has_its_members_terms_and_commit_index_and_the_leaders_indexes():
    stage = Stage.open("log-backtracking", api="scene")
    for beat in stage.beats():
        world = stage.session.history.timeline.world_at(beat.last)
        rows = {row.member: row for row in beat.after.log_grid.rows}
        assert {member: terms(row) for member, row in rows.items()} == current_logs(world)
        assert underlined(rows[3]) == world.member(3).raft.log.commit_index
        role = world.member(2).raft.role
        assert isinstance(role, Leader)
        for member in (1, 3):
            assert marked(rows[member], MATCH) == role.progress[member].match_index
            assert marked(rows[member], NEXT) == role.progress[member].next_index


@pytest.mark.parametrize("scene", ["first-leader", "one-write", "v3-history", "log-backtracking"])
def test_switching_reaches_the_logs_and_returns(scene):
    stage = Stage.open(scene, api="scene")
    pictures = [stage.view().picture]
    for _ in range(4):
        pictures.append(stage.show(stage.view().switch.picture).picture)
    assert {"logs", "raft", pictures[0]} <= set(pictures[1:])
    assert stage.show("logs").stops == stage.show("raft").stops


def test_figure_7_first_shows_what_was_read_and_then_the_verdicts():
    stage = Stage(Session(from_logs(FIGURE_7)))
    beat = stage.view().beat
    read = beat.after.log_grid.rows
    assert [" ".join([row.name, *map(str, terms(row))]) for row in read] == FIGURE_7.splitlines()
    assert not any(row.status or underlined(row) for row in read)
    judged = beat.verdicts.rows
    assert [row.status.count("●") for row in judged] == [5, 4, 2, 6, 7, 3, 1]
    assert [row.name for row in judged if "can win" in row.status] == [
        "leader",
        "(a)",
        "(c)",
        "(d)",
    ]
    assert list(map(underlined, judged)) == [9, 9, 4, 9, 9, 5, 3]
    assert not re.search(r"S\d", beat.why + stage.next().beat.caption)


def test_the_verdicts_count_no_vote_of_a_member_that_is_down():
    rows = Stage(Session(from_logs("1 2 2 / 1 2 / 1 (down)"))).view().beat.verdicts.rows
    assert [row.status for row in rows] == ["●●│○ can win", "●○│○ too few up", "down"]


def test_a_narrow_view_keeps_the_entries_that_make_a_table_impossible():
    grid = table_grid(parse_table("1 3 2 " + "4 " * 20))
    assert grid.columns(3) == [2, 3, 23]


def test_a_lecture_withholds_the_conflicts():
    stage = Stage(Session(from_logs("1 3 / 1 3 / 1 2")))
    for line in ("partition 12|3", "elect S1", "settle"):
        stage.session.act(line)
    beat = stage.view().beat
    assert marked(beat.after.log_grid.rows[2], CONFLICT) == 2
    hidden = Spoilers(conflicts=True).remove_from_beat(beat)
    assert not marked(hidden.after.log_grid.rows[2], CONFLICT)


def test_images_show_the_names_and_keep_commands_as_text():
    table = "Ann: <b>@1 / Bob: 1 / Cy: -"
    still = Cluster.from_logs(table).draw("logs").svg
    for image in (still, animate_beats(Stage(Session(from_logs(table))).beats())):
        assert ">Ann<" in image
        assert ">&lt;b&gt;<" in image


def test_an_entry_on_a_cut_link_is_not_noted_as_arriving():
    beats = Stage.open("fig8", api="scene").beats()
    frame = next(beat.after for beat in beats if "reaches no other member" in beat.caption)
    assert [row.note for row in frame.log_grid.rows] == ["cut off", "", ""]
