"""Where a reader's file and the reference first part, and what is said about it."""

from functools import partial
from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.errors import UserError
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.student_code import (
    Entry,
    Follower,
    StudentCode,
    load_source,
    random_workload,
    trial,
)
from learnetcd.student_code.adapters import build_overrides
from learnetcd.student_code.cases import CASES, EXCLUDABLE_CASES
from learnetcd.student_code.divergence import (
    SCENES,
    find_divergence_in_run,
    first_divergence,
    runs,
)
from learnetcd.student_code.parts import FUNCTIONS
from learnetcd.student_code.values import AppendRequest

from . import files

MINE = Path("mine.py")


def divergence_of(text: str, **options):
    return first_divergence(load_source(MINE, text), **options)


def test_correct_code_never_diverges_from_the_reference():
    assert divergence_of(files.RIGHT) is None


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        (
            files.ANY_LOG_WINS,
            "of the scene newer-beats-longer (RequestVote, S1 to S2), yours granted the vote, "
            "but the reference rejected it, because",
        ),
        (files.VOTES_TWICE, "because it already voted for S"),
        (
            files.ANY_TERM_COMMITS,
            "(AppendEntriesReply, S2 to S1), yours committed up to 1, but the reference "
            "committed up to 0, because it is from term 1, not term 3",
        ),
        (files.A_MINORITY_COMMITS, "because so far, S2 has it on disk (2 needed)."),
        (
            files.TRUNCATES_WITHOUT_CONFLICT,
            "yours returned the log 1@1, but the reference returned the log 1@1 2@1, because no "
            "existing entry conflicts",
        ),
        (
            files.COMPARES_NOTHING,
            "yours deleted the key, but the reference returned error 100 (Key not found), "
            "because /x does not exist, and the command is delete.",
        ),
        (
            files.HALF_IS_ENOUGH,
            "scene no-majority (timer S2), yours returned a quorum of 2, but the reference "
            "returned a quorum of 3, because the other 2 could",
        ),
        (
            files.ONE_COPY_IS_ENOUGH,
            "yours committed up to 1, but the reference committed up to 0, because entry 1 is "
            "stored on 1 of 3 (S2)",
        ),
        (
            files.READS_WITHOUT_QUORUM,
            "yours served the read, but the reference waited, because",
        ),
        (files.READS_TOO_EARLY, "because it has not committed an entry in term"),
        (
            files.CHANGES_TWICE,
            "yours allowed it, but the reference rejected it, because",
        ),
        (
            files.FORGETS_THE_TERM,
            "yours kept term 0 for entry 2, but the reference kept term 1 for entry 2, because the "
            "log had the entries 1@1 2@1 3@1",
        ),
    ],
)
def test_the_first_divergence_is_one_sentence_with_the_clause_that_decided(text, sentence):
    found = divergence_of(text)
    assert found is not None
    assert sentence in found.sentence
    assert not found.is_fault
    assert "\n" not in found.sentence


def test_a_divergence_has_a_recording_that_ends_at_its_step():
    found = divergence_of(files.ANY_LOG_WINS)
    assert found is not None
    recording = found.recording()
    assert recording is not None
    timeline: Timeline = recording.play()
    assert timeline.length == found.step + 1
    assert recording.decisions[-1].text().startswith("deliver S1>S2")


@pytest.mark.parametrize("name", SCENES)
def test_scenes_and_random_runs_call_each_student_function(name):
    """A run that asks nothing would show nothing."""
    calls: list[str] = []

    def call(function: str, *args: object) -> object:
        calls.append(function)
        return FUNCTIONS[function].reference(*args)

    for title, setup, decisions in runs(SCENES[name], seeds=()):
        calls.clear()
        overrides = build_overrides([name], call)
        assert find_divergence_in_run(title, setup, decisions, overrides) is None
        assert calls, title
    calls.clear()
    find_divergence_in_run(
        "storm",
        random_workload.random_setup(3),
        partial(random_workload.decisions, seed=3),
        build_overrides([name], call),
    )
    assert len(calls) > 5 or name == "start_change"  # the members of a storm stay the same


@pytest.mark.parametrize("name", CASES)
def test_cases_of_each_function_cover_several_results(name):
    results = {FUNCTIONS[name].describe(result, result) for result in reference_results(name)}
    assert len(results) > 1


def reference_results(name):
    return [FUNCTIONS[name].reference(*args) for args in CASES[name]()]


def test_divergence_search_can_exclude_log_conflict_cases():
    """Chapter 5 asks for appends without conflicts; chapter 7 for all of them."""
    no_conflict = files.RIGHT.replace("del log[entry.index - 1 :]", "pass")
    append = load_source(MINE, no_conflict).functions["append_entries"]
    only_append = StudentCode(MINE, {"append_entries": append})
    assert first_divergence(only_append) is not None
    assert first_divergence(only_append, without=["conflicts"]) is None
    log = (Entry(1, 1), Entry(2, 1))
    follower = Follower(2, log, 0)
    conflict = AppendRequest(2, 1, 1, (Entry(2, 2),), 0)
    assert EXCLUDABLE_CASES["conflicts"]("append_entries", (follower, conflict))
    assert not EXCLUDABLE_CASES["conflicts"](
        "append_entries", (follower, AppendRequest(2, 2, 1, (), 0))
    )


def test_an_exception_is_reported_with_its_step_and_line():
    found = divergence_of("def grant_vote(voter, request):\n    return 1 // voter.voted_for\n")
    assert found is not None
    assert found.is_fault
    assert found.sentence == (
        "After message 1 of the scene first-leader (RequestVote, S2 to S1): grant_vote, line 2 of "
        "mine.py: ZeroDivisionError: division by zero."
    )


# -- in a process of its own -----------------------------------------------------------------------


def test_a_subprocess_finds_the_same_divergence(tmp_path):
    path = tmp_path / "mine.py"
    path.write_text("print('not JSON')\n" + files.ANY_LOG_WINS, encoding="utf-8")
    in_subprocess = trial.run_trial(path, storms=1, seconds=60)
    assert in_subprocess is not None
    in_process = divergence_of(files.ANY_LOG_WINS)
    assert (in_subprocess.sentence, in_subprocess.setup, in_subprocess.decisions) == (
        in_process.sentence,
        in_process.setup,
        in_process.decisions,
    )


def test_an_endless_call_is_reported_with_its_line(tmp_path):
    path = tmp_path / "mine.py"
    path.write_text("def advance_commit(leader):\n    return 10 ** 10**9\n", encoding="utf-8")
    found = trial.run_trial(path, seconds=2)
    assert found is not None
    assert found.sentence == ("advance_commit, line 2 of mine.py: it did not finish within 2 s.")


def test_a_memory_error_is_reported_with_its_line(tmp_path):
    path = tmp_path / "mine.py"
    path.write_text("def grant_vote(a, b):\n    return [0] * 10**10\n", encoding="utf-8")
    found = trial.run_trial(path)
    assert found is not None
    assert found.sentence.endswith("grant_vote, line 2 of mine.py: MemoryError.")


def test_a_syntax_error_is_reported_by_the_subprocess(tmp_path):
    path = tmp_path / "mine.py"
    path.write_text("def grant_vote(:\n", encoding="utf-8")
    with pytest.raises(UserError, match="line 1: syntax error"):
        trial.run_trial(path)


def test_an_early_subprocess_exit_is_reported(tmp_path):
    path = tmp_path / "mine.py"
    path.write_text("import os\nos._exit(3)\n", encoding="utf-8")
    with pytest.raises(UserError, match="the process exited early"):
        trial.run_trial(path)


# -- the command -----------------------------------------------------------------------------------


def test_the_own_command_reports_the_divergence_and_how_to_watch_it(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("mine.py").write_text(files.ANY_LOG_WINS, encoding="utf-8")
    assert cli.main(["exercise", "mine.py", "--scene", "newer-beats-longer"]) == 1
    output = capsys.readouterr().out
    assert "yours granted the vote, but the reference rejected it" in output
    assert "learnetcd tui --impl mine.py --recording own-grant_vote.recording --step " in output
    assert Path("own-grant_vote.recording").exists()
    assert cli.main(["exercise", "mine.py", "--scene", "first-leader"]) == 0
    assert "mine.py matches the reference" in capsys.readouterr().out


def test_the_own_command_prints_a_stub_and_rejects_unknown_parts(capsys):
    assert cli.main(["exercise", "--stub", "wal"]) == 0
    assert "def read_log(log: bytes, running: int = 0) -> ReadLog:" in capsys.readouterr().out
    assert cli.main(["exercise", "--stub", "votes"]) == 2
    assert "There is no part 'votes'" in capsys.readouterr().err
    assert cli.main(["exercise"]) == 2
    assert "Expected a file" in capsys.readouterr().err
