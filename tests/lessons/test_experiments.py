"""Each notebook runs once, prints what is stored, and supports its chapter's conclusions.

`make long` also checks the conclusions on other seeds.
"""

import re
import shutil
from functools import cache
from math import inf
from pathlib import Path
from statistics import mean, median

import pytest

from learnetcd import Cluster
from learnetcd.views.figures.database_pages import used_pages
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Cell, Suggestion
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.cell_runner import run_cell
from learnetcd_lessons.terminal.output import code_cells, stored_outputs
from tests.lessons.notebook_runs import NotebookRun, run_notebook
from tests.suite.tiers import IS_LONG

OTHER_SEEDS = 5 if IS_LONG else 0
PAPER_MEDIAN_MS = 287
PAPER_WORST_MS = 513
WITH_CELLS = [chapter.number for chapter in chapters() if code_cells(chapter)]


@pytest.fixture(scope="module")
def lessons_dir(template_folder, tmp_path_factory):
    return shutil.copytree(template_folder, tmp_path_factory.mktemp("notebooks") / "raft")


@pytest.fixture(scope="module")
def notebook_run(lessons_dir):
    """Return a function that gives the one run of a chapter's notebook."""
    return cache(lambda number: run_notebook(chapter_by_number(number), lessons_dir))


@cache
def run_with_other_seeds(number, offset):
    """Run a chapter's cells with `offset` added to their seeds."""
    run = NotebookRun(names={"lesson": Lesson(number)})
    for cell in code_cells(chapter_by_number(number)):
        code = re.sub(r"seed=1\b", f"seed={1 + offset}", cell.code)
        code = re.sub(r"seeds ?= ?range\((\d+)\)", rf"seeds=range({offset}, {offset} + \1)", code)
        if not cell.is_collapsed:
            run.outputs[cell] = run_cell(Cell(code), run.names)
    return run


def suggestions(chapter):
    return {part.name: part for part in chapter.body() if isinstance(part, Suggestion)}


class Results:
    """The variables and outputs of one run of a chapter."""

    def __init__(self, number, run):
        self.chapter = chapter_by_number(number)
        self.run = run

    def __getitem__(self, variable):
        return self.run.names[variable]

    def printed(self, position):
        return self.run.outputs[code_cells(self.chapter)[position]].text

    def tried(self, name):
        return self.run.outputs[suggestions(self.chapter)[name].cell]

    def numbers(self, name):
        """The numbers in each line of a suggestion's output."""
        lines = self.tried(name).text.splitlines()
        return [[float(word) for word in re.findall(r"\d+|\binf\b", line)] for line in lines]


@pytest.fixture(params=range(0, 1000 * OTHER_SEEDS + 1, 1000))
def results(request, notebook_run):
    if request.param == 0:
        return lambda number: Results(number, notebook_run(number))
    return lambda number: Results(number, run_with_other_seeds(number, request.param))


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
@pytest.mark.usefixtures("warm_servers", "warm_graders")
def test_every_cell_runs_from_top_to_bottom(chapter, notebook_run, lessons_dir):
    assert notebook_run(chapter.number).displayed_count > 5
    done = [id_ for id_, state in Progress.read(lessons_dir).by_id.items() if state.done]
    assert done == [], "running the cells solves nothing"


@pytest.mark.parametrize("number", WITH_CELLS)
def test_the_stored_outputs_are_those_of_a_new_run(number, notebook_run):
    stored = stored_outputs(chapter_by_number(number))
    assert stored, "run `make stored`"
    for cell, old in stored.items():
        new = notebook_run(number).outputs[cell]
        if old.value is None or cell.is_plot:
            assert old.text == new.text, "run `make stored`"
        else:  # a reworded caption need not touch every chapter
            assert old.printed == new.printed.rstrip("\n"), "run `make stored`"


def test_every_suggestion_has_a_test():
    tested = re.findall(r'\.(?:tried|numbers)\("(\w+)"\)', Path(__file__).read_text("utf-8"))
    names = [name for chapter in chapters() for name in suggestions(chapter)]
    assert sorted(names) == sorted(set(tested))


def test_a_write_to_a_leader_that_is_cut_off_survives_only_a_short_partition(results):
    run = results(1)
    assert run.printed(0).startswith("red from S1")
    assert re.search("timed out.*overwritten.*color is red", run.printed(1), re.S)
    assert ": ok after" in run.tried("short_partition").text


def test_the_same_error_hides_a_committed_write_and_a_lost_one(results):
    run = results(1)
    for text, color in (run.printed(2), "blue"), (run.tried("earlier_crash").text, "red"):
        assert re.search(f"unknown, the connection was closed.*color is {color}", text, re.S)


def test_only_a_side_with_a_majority_can_write(results):
    run = results(4)
    status = re.compile(r"put x=\w+ at S\d: (\w+)")
    assert status.findall(run.printed(0)) == ["ok", "ok"]  # with half as a quorum
    assert status.findall(run.printed(2)) == ["pending", "pending"]
    assert status.findall(run.tried("fifth_member").text) == ["pending", "ok"]


def test_the_same_timeout_hides_a_kept_write_and_a_lost_one(results):
    run = results(5)
    *_, timeout, outcome = run.printed(0).splitlines()
    assert "timed out" in timeout
    assert outcome == "The new leader has {'x': '1'}"
    assert run.tried("earlier_cut").text.splitlines()[-2:] == [timeout, "The new leader has {}"]


def test_a_little_randomness_ends_split_votes_and_more_ends_them_sooner(results):
    run = results(3)
    downtimes = run["downtimes"]
    assert run.printed(2) == "inf"
    assert max(downtimes[50]) < max(downtimes[5]) < inf
    assert median(downtimes[50]) < PAPER_MEDIAN_MS < median(downtimes[5])


def test_the_printed_worst_case_exceeds_the_papers(notebook_run):
    assert max(notebook_run(3).names["downtimes"][50]) > PAPER_WORST_MS


def test_a_fast_network_beats_both_of_the_papers_figures(results):
    (*_, median_at_5, _), (*_, worst_at_50) = results(3).numbers("fast_network")
    assert median_at_5 < PAPER_MEDIAN_MS
    assert worst_at_50 < PAPER_WORST_MS


def test_shorter_timeouts_help_only_down_to_a_round_trip(results):
    at_50, at_12, at_6 = [line[2] for line in results(3).numbers("short_timeouts")]
    assert at_12 < at_50 < at_6 == inf


def test_too_much_randomness_only_adds_waiting(results):
    run = results(3)
    assert median(run["measure"]((150, 1150), range(7))) > median(run["downtimes"][50])


def test_a_write_waits_only_for_the_fastest_majority(results):
    run = results(5)
    latencies = run["latencies"]
    assert max(latencies[0] + latencies[1] + latencies[2]) < 20
    assert min(latencies[3] + latencies[4]) > 100
    assert run.tried("slow_and_crashed").value > 100
    assert run.tried("slow_leader").value == pytest.approx(100, abs=5)


def test_a_write_needs_the_disks_of_the_leader_and_a_follower(results):
    run = results(6)
    assert run.printed(0).splitlines()[-2:] == [
        "The write is ok, and in the log of S1 S2 S3",
        "The write is pending, and in the log of S1 S2 S3",
    ]
    assert run.tried("slow_leader_disk").text.strip().endswith("pending, and in the log of S1")


def test_an_outage_loses_a_write_only_while_it_is_pending(results):
    outcomes = re.findall(r"(\w+), and an outage (\w+) x", results(6).printed(3))
    assert set(outcomes) == {("pending", "LOSES"), ("pending", "keeps"), ("ok", "keeps")}


def test_fast_disks_only_hide_an_early_reply(results, capsys):
    run = results(6)
    broken_promise = "ok, and an outage LOSES x"
    assert broken_promise in run.tried("early_reply").text
    capsys.readouterr()
    run["follow_write"](rules_off="sync-before-reply", fsync_ms=5)
    assert broken_promise not in capsys.readouterr().out
    run["follow_write"](rules_off="sync-before-reply", fsync_ms=5, latency_ms=2)
    assert broken_promise in capsys.readouterr().out


def test_a_repair_survives_a_repeated_rejection_and_may_shorten_a_log(results):
    run = results(7)
    assert run.printed(2).count("rejects") == 3
    assert "S2 [1, 3, 3, 4]" in run.printed(2)
    longer = run.tried("longer_follower").text
    assert longer.count("rejects") == 1
    assert "S2 [1, 3, 4]" in longer


def test_a_later_term_beats_a_longer_log():
    assert list(Cluster.from_logs("1 2 / 1 2 / 1 1 1").possible_leaders()) == ["S1", "S2"]


def test_all_but_the_lowest_log_of_figure_8c_can_win():
    cluster = Cluster.from_logs("1 2 4 / 1 2 / 1 2 / 1 / 1 3")
    assert list(cluster.possible_leaders()) == ["S1", "S2", "S3", "S5"]


def test_two_more_copies_shut_out_the_rival(results):
    assert "S5" in results(8).tried("shut_out").text
    assert "S5" not in Cluster.from_logs("1 2 4 / 1 2 4 / 1 2 4 / 1 / 1 3").possible_leaders()


def test_invariants_catch_bugs_that_no_client_notices(results):
    run = results(8)
    assert run["lost"]
    found = {rule: (any(losses), any(alarms)) for rule, (losses, alarms) in run["caught"].items()}
    assert found == {
        None: (False, False),
        "up-to-date": (True, True),
        "sync-before-reply": (True, True),
        "own-term": (False, True),
    }
    ((losses, runs, alarms),) = run.numbers("fast_disks")
    assert (losses, alarms) == (0, runs)


def test_a_serializable_read_is_stale_for_about_one_message(results):
    run = results(9)
    stale = {gap_ms: mean(reads) for gap_ms, reads in run["local"].items()}
    assert 1 == stale[0] > stale[5] > stale[15] > stale[25] == 0
    assert not any(run["stale_reads"](gap_ms=0, serializable=False))


def test_sleeping_does_not_make_a_serializable_read_safe(results):
    assert results(9).numbers("slow_follower") == [[pytest.approx(40, abs=3)], [0]]


def test_the_v2_store_forgets_a_change_after_a_thousand_others(results):
    assert results(10).printed(0) == "The event in requested index is outdated and cleared"


def test_an_isolated_member_reports_a_change_late_but_skips_none(results):
    run = results(11)
    assert run.printed(4).endswith("S2 reports ['blue']\nS3 reports []")
    assert run.tried("healed_watch").text.endswith("S3 reports ['blue', 'green']")


def test_the_naive_uses_break_their_guarantees(results):
    for output in results(11).tried("from_now"), results(15).tried("no_check"):
        assert "The guarantee is BROKEN" in output.text


def test_check_quorum_and_pre_vote_cure_different_faults(results):
    run = results(16)
    assert run["tally"](run["write_during"](run["dead_leader"]))["on time"] > 10
    for name, settings in run["defenses"].items():
        for writes in run["runs"][run["deaf_leader"], name]:
            assert (writes[-1].status == "ok") == ("check_quorum" in settings)
        for writes in run["runs"][run["flapping_link"], name]:
            assert (set(run["tally"](writes)) == {"on time"}) == ("pre_vote" in settings)
    assert run.tried("other_member").value["on time"] < 10


def test_only_copies_with_two_syncs_survive_every_power_failure(results):
    run = results(23)
    in_place, one_sync, two_syncs = (run.printed(position) for position in (1, 2, 5))
    assert "corrupt" in in_place
    assert "corrupt" in one_sync
    assert "corrupt" not in two_syncs
    assert "intact at revision 11" in two_syncs
    assert run.tried("torn_meta_page").value == "intact at revision 10"


def test_a_compaction_keeps_the_files_size_and_a_large_value_overflows(results):
    run = results(23)
    sizes = [len(data) for data in (run["new"], run["compacted"], run["db"].read())]
    assert sizes[0] == sizes[1] > sizes[2]
    assert "revision 2" in run.tried("large_value").text
    assert max(page.length for page in used_pages(run["large"].read()).values()) > 1


def test_a_leader_survives_a_slow_apply_but_not_a_slow_wal(results):
    run = results(24)
    put_ms, leader_read_ms, follower_read_ms = map(int, re.findall(r"(\d+) ms", run.printed(3)))
    assert min(put_ms, leader_read_ms) > 2500
    assert follower_read_ms < 100
    assert run.printed(3).endswith("same leader: True")
    assert run.tried("slow_wal").text.endswith("same leader: False")


def test_each_member_saves_an_entry_in_one_ready_and_applies_it_in_a_later_one(results):
    readies = results(24).printed(2).splitlines()
    for member in "S1", "S2":
        work = [line for line in readies if line.startswith(member) and "entry" in line]
        assert [re.findall(r"save|apply", line) for line in work] == [["save"], ["apply"]]
