"""The cells that run the student's etcd show what the text says, and their goals are reachable."""

import json

import pytest

from learnetcd import TinyCluster
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.content.unnumbered import PAGES, folders_with_cells
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.cell_runner import run, run_cell
from learnetcd_lessons.terminal.output import code_cells, outputs
from learnetcd_lessons.terminal.recorded_blocks import RECORDED


@pytest.fixture
def run_cells(lesson_folder):
    """Return a function that runs a chapter's or a tutorial's cells, and returns their cluster."""

    def run_cells_of(place):
        chapter = PAGES[place].subfolder() if place in PAGES else chapter_by_number(place)
        names = {"lesson": Lesson(chapter.number, lesson_folder)}
        for cell in code_cells(chapter):
            if cell.runs_my_etcd and "v3=True" not in cell.code:
                run(cell.code, names)
                if place not in PAGES:
                    run(cell.code, names)  # a chapter's cell is safe to run again
        return names["mine"]

    return run_cells_of


def leaders(cluster):
    return [member.name for member in cluster if member.role == "leader"]


def commands(member):
    return [entry.command for entry in member.log]


def test_an_experiment_says_once_whose_code_runs(lesson_folder, capsys):
    lesson = Lesson(3, lesson_folder)
    clusters = [lesson.cluster(size=size) for size in (1, 5)]
    assert [(len(each.members), each.now_ms) for each in clusters] == [(1, 0), (5, 0)]
    assert capsys.readouterr().out == "(On our etcd, until you write a method.)\n"

    chapter, exercise = exercise_by_id("3.6")
    my_etcd.add(lesson_folder, "3.6", chapter.attempt(exercise, "second.py"))
    cluster = Lesson(3, lesson_folder).cluster(logs=[[1, 1], [1], [1]])
    assert [len(member.log) for member in cluster] == [2, 1, 1]
    assert "my_etcd" in cluster._run.title
    assert capsys.readouterr().out == "(On your etcd.)\n"


def test_a_browser_runs_all_of_them():
    cells = [cell for chapter in folders_with_cells() for cell in code_cells(chapter)]
    assert {cell.runs_in_browser for cell in cells if "mine." in cell.code} == {True}


def test_the_collision_has_one_winner_whom_one_lost_message_changes(run_cells):
    mine = run_cells(3)
    assert leaders(mine) == ["S1"]
    while mine["S2"].term:
        mine.back()
    assert f"rewind to step {mine._run.number}," in chapter_by_number(3).text("lesson.md")
    assert [each.kind for each in mine.messages] == ["RequestVote"] * 4
    link = mine["S1"], mine["S2"]
    (request,) = [each for each in mine.messages if (each.sender, each.receiver) == link]
    request.drop()
    mine.run(ms=50)
    assert (leaders(mine), mine.leader.term) == (["S3"], 1)


def test_the_collision_breaks_the_naive_voter(run_cells, lesson_folder):
    my_etcd.add(lesson_folder, "3.6", folder.code_stub(*exercise_by_id("3.6")))
    mine = run_cells(3)
    mine.run(ms=50)
    assert mine.violations


@pytest.mark.parametrize("names", [("S1", "S2"), ("S1", "S3"), ("S2", "S3")])
def test_any_two_members_bring_a_write_back(run_cells, names):
    mine = run_cells("wal")
    for name in names:
        mine[name].restart()
    assert mine.get("color") == "red"


def test_a_healed_leader_drops_its_uncommitted_entry(run_cells):
    mine = run_cells(7)
    assert commands(mine["S1"]) == commands(mine.leader)
    mine.run(ms=200)
    assert mine["S1"].store == {"x": "3"}


def test_a_new_leader_commits_an_inherited_write(run_cells):
    mine = run_cells(8)
    assert mine["S2"].store == {"x": "1"}
    mine.run(seconds=5)
    assert mine["S2"].store == {"x": "2"}


def test_a_follower_catches_up_through_the_students_compaction(run_cells, lesson_folder):
    chapter, exercise = exercise_by_id("12.6")
    my_etcd.add(lesson_folder, "12.6", chapter.attempt(exercise, "second.py"))
    assert "discarded.index" in (lesson_folder / "my_etcd/raft.py").read_text()
    cluster = run_cells(12)
    follower = cluster["S3"]
    assert sorted(follower.store) == ["a", "b", "c"]  # the cell stops at the snapshot
    cluster.run_until(lambda: "d" in follower.store)
    assert sorted(follower.store) == ["a", "b", "c", "d"]
    assert len(follower.log) == 1


@pytest.mark.parametrize(
    ("number", "printed"),
    [
        (9, "serializable: rome\nThe request get primary has no response yet.\nlinearizable: oslo"),
        (10, "elm SUCCESS at revision 3\nash FAILURE at revision 3"),
        (11, "early: rome oslo lima\nlate:  oslo lima"),
        (12, "at revision 4: ann 2\nat revision 3: `get visitors (revision 3)` at S1 was rejected"),
        (15, "revision 4: web/host is deleted\nrevision 4: web/port is deleted"),
    ],
    ids=["read", "txn", "poll", "compact", "revoke"],
)
def test_each_of_the_stores_chapters_steps_it_through_v3(number, printed):
    shown = outputs(chapter_by_number(number))
    [output] = [shown[cell] for cell in shown if "my_cluster(v3=True)" in cell.code]
    assert output.printed.startswith(RECORDED)
    assert printed in output.printed


@pytest.mark.parametrize(
    ("number", "labels"),
    [
        (9, {"✓ oslo": 1, "primary=oslo": 3}),
        (10, {"OK, revision 3": 1, "condition failed": 1}),
        (11, {"up to revision 4": 2}),
        (12, {"compacted": 1, "revision has been compacted": 1}),
        (15, {"deleted": 2}),
    ],
    ids=["read", "txn", "poll", "compact", "revoke"],
)
def test_a_v3_cell_draws_what_its_text_says(number, labels):
    shown = outputs(chapter_by_number(number))
    [output] = [shown[cell] for cell in shown if "my_cluster(v3=True)" in cell.code]
    assert {label: output.value.svg.count(f">{label}<") for label in labels} == labels
    has_board = bool(json.loads(output.script)["poster"]["beat"].get("board"))
    assert has_board == (number != 9)  # that text is about the logs


def test_a_film_has_both_watchers_of_a_key_and_names_no_key_of_the_tui():
    cluster = TinyCluster(v3=True)
    cluster.wait_for_leader()
    cluster.watch("a")
    cluster.watch("a")
    cluster.run(ms=50)
    output = run_cell(Cell("mine"), {"mine": cluster})
    assert output.value.svg.count(">up to revision 1<") == 2
    assert "Press $" not in output.script
