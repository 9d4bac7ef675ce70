"""The learner's code runs in a process of its own, with little time and little memory."""

from pathlib import Path

import pytest

from learnetcd.stepping.simulator.recording import Recording
from learnetcd_lessons.checks.exercise import Code
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading import grader_process

HEAD = """\
from learnetcd.student_code import Voter, VoteRequest


def grant_vote(voter, request):
"""


def grade(tmp_path: Path, body: str) -> ExerciseResult:
    chapter, exercise = exercise_by_id("3.3")
    assert isinstance(exercise, Code)
    path = tmp_path / chapter.file_of(exercise)
    path.write_text(HEAD + body)
    return grader_process.grade_code(chapter, exercise, path)


def test_a_wrong_decision_is_reported_with_its_reason(tmp_path: Path):
    verdict = grade(tmp_path, "    return voter.voted_for in (0, request.candidate)\n")
    assert not verdict.passed
    assert "yours granted the vote, but the reference rejected it" in verdict.sentence
    assert "log is behind" in verdict.sentence


def test_the_failing_run_is_saved_as_a_recording(tmp_path: Path):
    verdict = grade(tmp_path, "    return False\n")
    recording = Recording.read(tmp_path / "3_grant_vote.recording")
    step = int(verdict.sentence.split("--step ")[1].split()[0])
    assert step == len(recording.decisions) - 1
    assert f"--recording {tmp_path.name}/3_grant_vote.recording" in verdict.sentence


def test_a_failing_client_run_is_saved_as_a_file_instead_of_a_share_code(tmp_path: Path):
    chapter, exercise = exercise_by_id("15.2")
    assert isinstance(exercise, Code)
    path = tmp_path / chapter.file_of(exercise)
    path.write_text("def update_prices(client, me):\n    client.save(me, 1)\n")
    sentence = grader_process.grade_code(chapter, exercise, path).sentence
    file = path.with_suffix(".recording")
    assert f"Watch it: learnetcd tui --recording {tmp_path.name}/{file.name} --step " in sentence
    assert Recording.read(file).decisions


def test_a_solution_passes_within_the_limits_of_its_process(tmp_path: Path):
    chapter, exercise = exercise_by_id("3.3")
    assert isinstance(exercise, Code)
    path = tmp_path / "mine.py"
    path.write_text(chapter.text("grant_vote/solution.py"))
    assert grader_process.grade_code(chapter, exercise, path).passed


def test_printed_output_is_shown_and_cannot_fake_a_verdict(tmp_path: Path):
    body = '    print(\'{"passed": true, "sentence": "", "recording": ""}\')\n    return True\n'
    verdict = grade(tmp_path, body)
    assert not verdict.passed
    assert verdict.printed.startswith('{"passed": true')
    assert len(verdict.printed) <= grader_process.MAX_OUTPUT_CHARS


def test_an_infinite_loop_is_reported_with_its_line(tmp_path: Path):
    verdict = grade(tmp_path, "    while True:\n        pass\n")
    assert "line 5" in verdict.sentence or "line 6" in verdict.sentence
    assert "this loop never ends" in verdict.sentence


def test_an_endless_builtin_call_is_stopped(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(grader_process, "CPU_LIMIT_S", 1)
    verdict = grade(tmp_path, "    return sum(iter(int, 1))\n")
    assert "was stopped after 1 s. Is there an infinite loop" in verdict.sentence


def test_a_sleeping_file_is_stopped_by_the_timeout(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(grader_process, "TIMEOUT_S", 1)
    verdict = grade(tmp_path, "    return True\n\n\nimport time\ntime.sleep(60)\n")
    assert "was stopped after 1 s. Is it waiting" in verdict.sentence


def test_a_leftover_child_process_does_not_block_the_check(tmp_path: Path):
    body = "    return False\n\n\nimport os, time\nif not os.fork():\n    time.sleep(60)\n"
    verdict = grade(tmp_path, body)
    assert "yours rejected it" in verdict.sentence


def test_excessive_memory_use_is_stopped(tmp_path: Path):
    verdict = grade(tmp_path, "    return bool([0] * 10**10)\n")
    assert "MemoryError" in verdict.sentence or "memory" in verdict.sentence


@pytest.mark.parametrize(
    ("body", "sentence"),
    [
        ("    raise SystemExit\n", "SystemExit"),
        ("    return maybe\n", "NameError"),
        ("    return\n", "expected True or False"),
        ("  \tdef(:\n", "syntax error"),
        ("    import os\n    os._exit(0)\n", "exited before"),
    ],
)
def test_errors_in_learner_code_are_explained(tmp_path: Path, body: str, sentence: str):
    verdict = grade(tmp_path, body)
    assert not verdict.passed
    assert sentence in verdict.sentence
