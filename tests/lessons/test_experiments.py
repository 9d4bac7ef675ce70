"""Each notebook runs once, prints what is stored, and supports its chapter's conclusions.

`make long` also checks the conclusions on other seeds.
"""

import re
import shutil
from functools import cache
from itertools import pairwise
from statistics import mean, median

import pytest

from learnetcd import events
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Cell
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.cell_runner import run, run_cell, run_plot
from learnetcd_lessons.terminal.output import code_cells, stored_outputs
from tests.lessons.notebook_runs import run_notebook
from tests.tiers import IS_LONG

OTHER_SEEDS = 5 if IS_LONG else 0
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
    """Run a chapter's cells with `offset` added to their seeds, and return their names."""
    names = {}
    for cell in code_cells(chapter_by_number(number)):
        code = re.sub(r"seed=1\b", f"seed={1 + offset}", cell.code)
        code = re.sub(r"seeds = range\((\d+)\)", rf"seeds = range({offset}, {offset} + \1)", code)
        if not cell.is_plot:
            run_cell(Cell(code), names)
    return names


@pytest.fixture(params=range(0, 1000 * OTHER_SEEDS + 1, 1000))
def results(request, notebook_run):
    if request.param == 0:
        return lambda number: notebook_run(number).names
    return lambda number: run_with_other_seeds(number, request.param)


@pytest.mark.parametrize("chapter", chapters(), ids=lambda chapter: chapter.slug)
def test_every_cell_runs_from_top_to_bottom(chapter, notebook_run, lessons_dir):
    assert notebook_run(chapter.number).displayed_count > 5
    done = [id_ for id_, state in Progress.read(lessons_dir).by_id.items() if state.done]
    assert done == [], "running the cells solves nothing"


@pytest.mark.parametrize("number", WITH_CELLS)
def test_the_stored_outputs_are_those_of_a_new_run(number, notebook_run):
    stored = stored_outputs(chapter_by_number(number))
    assert stored, "run `make picture`"
    for cell, old in stored.items():
        new = notebook_run(number).outputs[cell]
        if old.value is None or cell.is_plot:
            assert old.text == new.text, "run `make picture`"
        else:  # a reworded caption need not touch every chapter
            assert old.printed == new.printed.rstrip("\n"), "run `make picture`"


def test_a_key_survives_its_leader(results):
    cluster = results(1)["cluster"]
    assert sum(member.crashed for member in cluster.members) == 1
    assert cluster.requests[-1].result() == "hello"


def test_a_real_members_store_changes_after_the_commit(notebook_run):
    path = [event.name for event in notebook_run(2).names["path"]]
    assert path[0] == "HttpRequestReceived"
    assert path[-3:] == ["EntryCommitted", "KeyChanged", "RequestCompleted"]


def test_a_little_randomness_ends_split_votes_and_more_shortens_the_worst_case(results):
    downtimes = results(3)["downtimes"]
    assert min(downtimes[150, 150]) == 10_000
    assert max(downtimes[150, 200]) < max(downtimes[150, 155]) < 10_000
    assert 287 < median(downtimes[150, 155]) < 3 * 287


def test_a_fast_network_brings_the_median_below_the_papers(results):
    (cell,) = [cell for cell in code_cells(chapter_by_number(3)) if "def failover" in cell.code]
    names = {}
    run(cell.code.replace("(5, 8), fsync_ms=2", "1, fsync_ms=13"), names)
    assert median(names["failover"]((150, 155), seed)[0] for seed in results(3)["seeds"]) < 287
    assert names["failover"]((150, 150), results(3)["seeds"][0])[0] == 10_000


def test_the_papers_shortest_timeouts_can_be_measured_too(results):
    names = results(3)
    assert median(names["failover"]((12, 24), seed)[0] for seed in names["seeds"][:5]) < 1000


def test_the_slider_draws_a_plot(notebook_run):
    (cell,) = [cell for cell in code_cells(chapter_by_number(3)) if cell.is_interactive]
    code = re.sub(r"@interact.*\n", "", cell.code) + "\nplot_downtimes(300)"
    assert "without a leader" in run_plot(code, notebook_run(3).names).text


def test_availability_follows_the_formula_and_an_even_size_is_worse(results):
    names = results(4)
    available = names["available"]
    for size in available:
        assert available[size] == pytest.approx(names["binomial"](size, 0.2), abs=0.2)
    for even in (2, 4, 6):
        assert available[even] <= available[even - 1]
    assert available[2] < available[1]
    assert not names["succeeded"]


def test_only_the_second_slow_follower_delays_a_write(results):
    names = results(5)
    assert len(set(names["latencies"][1])) == 1
    for fsync_ms, latency_ms in zip(names["fsync_times"], names["latencies"][2], strict=True):
        assert latency_ms > fsync_ms
    slow = names["cluster"].followers[0]
    assert slow.durable_index < slow.last_index


def test_only_a_lying_disk_loses_an_acknowledged_write(results):
    outcomes = results(6)["outcomes"]
    assert set(outcomes[0]) == {"no response, lost", "no response, kept", "acknowledged, kept"}
    assert outcomes[3][-1] == "acknowledged, lost"


def test_skipping_terms_needs_one_guess_instead_of_one_for_each_entry(results):
    names = results(7)
    assert set(names["wrong_guesses"]["by term"]) == {1}
    assert names["wrong_guesses"]["by entry"] == [length + 1 for length in names["lengths"]]
    assert "2" not in [entry.value for entry in names["cluster"]["S1"].log]


def test_many_random_runs_pass_without_a_rule(results):
    names = results(8)
    failures = names["failures"]
    assert failures[None] == failures["own-term"] == []
    for rule in ("up-to-date", "sync-before-reply"):
        assert 0 < len(failures[rule]) <= 0.75 * len(names["seeds"])


def test_only_serializable_reads_are_stale(results):
    names = results(9)
    assert names["stale"]["serializable"][0] == 100
    assert set(names["stale"]["linearizable"]) == {0}
    round_trip_ms = 2 * mean([1, 20])
    assert round(mean(names["latencies"]) / round_trip_ms) == 2
    assert names["cluster"].requests[-1].result() == "rome"


def test_compare_and_swap_trades_lost_updates_for_retries(results):
    for clients, lost_by_put, lost_by_swap, retries in results(10)["results"]:
        assert (lost_by_put, lost_by_swap) == (clients - 1, 0)
        assert retries == clients * (clients - 1) // 2


def test_a_watcher_can_be_away_for_one_interval_but_not_for_more_than_two(results):
    names = results(11)
    resumed = names["resumed"]
    assert resumed[5] == 100 > resumed[7] > resumed[11] == 0
    assert names["cluster"].requests[-1].status == "rejected"


def test_snapshots_bound_the_replay(results):
    replayed = results(12)["replayed"]
    assert all(earlier < later for earlier, later in pairwise(replayed[1000].values()))
    for interval in (25, 10):
        assert interval <= max(replayed[interval].values()) <= interval + 1


def test_writes_wait_for_a_new_voter_but_not_for_a_learner(results):
    names = results(14)
    latencies = names["latencies"]
    assert len(set(latencies["learner"])) == 1
    for startup_ms, latency_ms in zip(names["startup_times"], latencies["voter"], strict=True):
        assert startup_ms < latency_ms < startup_ms + 500


def test_a_pause_shorter_than_the_ttl_can_give_a_lock_two_holders(results):
    names = results(15)
    two_holders = names["two_holders"]
    assert two_holders[2000] == 0 < two_holders[2750] < two_holders[3000] < two_holders[4000] == 100
    assert names["cluster"].get("lock") == "Elm"


def test_check_quorum_and_pre_vote_cure_different_faults(results):
    names = results(16)
    assert names["ten_writes"](names["leader_crashes"])[0] >= 5
    for name, settings in names["defenses"].items():
        has_recovered = names["failed"][names["leader_cannot_receive"], name] < 10
        assert has_recovered == ("check_quorum" in settings)
        is_stable = names["elected"][names["follower_flaps"], name] == 0
        assert is_stable == ("pre_vote" in settings)
    assert names["cluster"].trace(events.SteppedDown)
