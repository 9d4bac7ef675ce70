"""What a `TinyCluster` starts from: an edit, given logs, or a saved run."""

import json
import shutil

import pytest

from learnetcd import TinyCluster, UserError, events
from learnetcd.tiny.raft import Raft
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.saved_run import read_run
from learnetcd.tiny_stepper.simulator.loading.edit import STAND_IN, with_edit
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER, read_sources

ANY_CANDIDATE = ("granted = can_vote and up_to_date", "granted = True")


def elect_two_leaders(cluster):
    s1, s2, s3 = cluster
    for candidate in s1, s3:
        candidate.campaign()
    for candidate in s1, s3:
        cluster.deliver(candidate, s2)
    for candidate in s1, s3:
        cluster.deliver(s2, candidate)
    return cluster


def code_lines(cluster):
    return [line for beat in cluster._run.beats() if beat.code for line in beat.code.lines]


@pytest.fixture
def own_copy(tmp_path):
    """A student's copy, with another `handle_vote_request`, and a method that is still folded."""
    text = (FOLDER / "raft.py").read_text()
    own = "granted = up_to_date\n        granted = granted and can_vote"
    (tmp_path / "raft.py").write_text(text.replace(ANY_CANDIDATE[0], own))
    shutil.copy(FOLDER / "member.py", tmp_path)
    (tmp_path / FOLDS_FILE).write_text(json.dumps({"raft.py": {"Raft.count_vote": "Later."}}))
    return tmp_path


def test_an_edit_breaks_a_rule_and_is_marked_in_the_code():
    assert elect_two_leaders(TinyCluster(edit=ANY_CANDIDATE)).violations
    cluster = TinyCluster(edit=ANY_CANDIDATE)
    cluster["S1"].campaign()
    cluster.deliver("S1", "S2")
    marked = {(line.edit, line.text.strip()) for line in code_lines(cluster) if line.edit}
    assert marked == set(zip("-+", ANY_CANDIDATE, strict=True))


def test_our_method_stands_in_for_a_students_whose_other_lines_keep_their_numbers(own_copy):
    cluster = elect_two_leaders(TinyCluster(own_copy, edit=ANY_CANDIDATE))
    assert cluster.violations
    views = {beat.code.summary: beat.code for beat in cluster._run.beats() if beat.code}
    marked = [(line.edit, line.text.strip()) for line in views[STAND_IN].lines if line.edit]
    assert marked == list(zip("-+", ANY_CANDIDATE, strict=True))
    (head,) = views["Later."].lines
    assert "def count_vote" in (own_copy / "raft.py").read_text().split("\n")[head.number - 1]


@pytest.mark.parametrize("is_ours", [False, True])
def test_an_edit_of_an_unsolved_method_shows_only_its_own_line(own_copy, is_ours):
    if is_ours:
        shutil.copy(FOLDER / "raft.py", own_copy)
    notes = {"Raft.count_vote": "Later.", "Raft.handle_vote_request": "Yours to write."}
    (own_copy / FOLDS_FILE).write_text(json.dumps({"raft.py": notes}))
    cluster = elect_two_leaders(TinyCluster(own_copy, edit=ANY_CANDIDATE))
    assert cluster.violations
    assert not any(moment.edited_code for moment in cluster._run.moments)
    assert {line.text.strip() for line in code_lines(cluster) if line.edit} == {ANY_CANDIDATE[1]}
    shown = "".join(line.text for line in code_lines(cluster))
    assert "up_to_date" not in shown
    assert "self.quorum" not in shown


def test_a_fold_moves_with_its_method(own_copy):
    sources = with_edit(read_sources(own_copy), "granted = up_to_date", "pass\n        granted = 1")
    (fold,) = sources.folds
    assert "def count_vote" in sources.line(sources.paths["raft"], fold.line)


@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({"edit": ("granted = can_vot and", "")}, "nearest line is `granted = can_vote and"),
        ({"edit": ("self.reset_election_timer()", "")}, "occurs 4 times, as in raft.py, line"),
        ({"edit": ("can_vote and up_to_date", "")}, r"raft\.py, line \d+: invalid syntax"),
        ({"edit": "granted = True"}, "Expected a pair"),
        ({"edit": ("", "x")}, "Expected a pair"),
        ({"edit": ANY_CANDIDATE, "raft": Raft}, "cannot change a class"),
        ({"max_entries": 0}, "max_entries"),
    ],
)
def test_a_bad_setting_says_what_to_do(settings, advice):
    with pytest.raises(UserError, match=advice):
        TinyCluster(**settings)


@pytest.mark.parametrize("layers", [False, True])
def test_given_logs_are_repaired_one_entry_at_a_time(layers):
    cluster = TinyCluster.from_logs("1 1 1 / 1 1 1 / -", max_entries=1, layers=layers)
    s1, _, s3 = cluster
    s1.campaign()
    cluster.run_until(lambda: s3.store == {"t1": ""} and s3.log == s1.log)
    sent = cluster.trace(events.MessageSent)
    assert max(len(event.message.entries) for event in sent) == 1
    assert [entry.term for entry in s3.log] == [1, 1, 1, 2]
    first = cluster._run.beats()[0]
    assert [len(member.log) for member in first.after.members] == [3, 3, 0]


def test_the_settings_of_a_program_open_in_the_terminal_too(tmp_path):
    settings = {"heartbeat_ms": 40, "election_timeout_ms": (120, 240), "latency_ms": (2, 9)}
    cluster = TinyCluster.from_logs("1 1 / 1 / 1 1", seed=5, max_entries=1, v3=True, **settings)
    cluster.put("x", "1", lease=cluster.grant_lease(5))
    cluster.leader.crash()
    cluster.wait_for_leader()
    cluster.step()
    cluster.back()
    cluster.save(tmp_path / "run")
    saved = read_run(tmp_path / "run")
    run = Watcher(None, **saved.settings).run
    assert saved.play(run) == ""
    assert run.moment.states == cluster._run.moment.states
    assert str(TinyCluster.load(tmp_path / "run")) == str(cluster)


def test_a_saved_edit_runs_only_if_it_is_passed_again(tmp_path):
    path = tmp_path / "run"
    elect_two_leaders(TinyCluster(edit=ANY_CANDIDATE)).save(path)
    assert TinyCluster.load(path, edit=ANY_CANDIDATE).violations
    with pytest.raises(UserError, match=r"pass edit=\('granted = can"):
        TinyCluster.load(path)
    saved = read_run(path)
    run = Watcher(None, **saved.settings).run
    assert "saved with 'granted = True' in place of" in saved.play(run)
    assert (run.sources.is_released, run.moment.beat.after.violation) == (True, "")


@pytest.mark.parametrize(
    ("line", "problem"),
    [
        ({"verb": "resume", "name": "S1"}, "not paused"),
        ({"verb": "pause"}, "no member"),
        ({"verb": "hold", "name": "S1", "subject": "S9"}, "needs two members"),
        ({"verb": "release", "message": "1-2-3-0"}, "no longer in flight"),
        ({"verb": "fail_disk", "name": "S1", "subject": "wet"}, "no disk fault"),
        ({"verb": "timers", "timeouts_ms": [["S9", 100]]}, "no member"),
    ],
)
def test_a_saved_run_stops_at_an_impossible_fault(line, problem, tmp_path):
    path = tmp_path / "run"
    path.write_text(f'learnetcd tiny run 5\n{{"end": ""}}\n{json.dumps(line)}\n')
    with pytest.warns(UserWarning, match=problem):
        TinyCluster.load(path)


@pytest.mark.parametrize(
    "head", [{"tick_ms": 0}, {"size": 3, "logs": [[1]], "term": 1}, {"edit": ["a"]}, None]
)
def test_damaged_settings_are_rejected(head, tmp_path):
    path = tmp_path / "run"
    text = f"learnetcd tiny run 5\n{json.dumps(head | {'end': ''})}\n" if head else ""
    path.write_text(text)
    with pytest.raises(UserError, match="is damaged" if head else "no run of the tiny edition"):
        TinyCluster.load(path)
