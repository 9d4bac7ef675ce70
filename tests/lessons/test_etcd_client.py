"""The client of the v3 exercises, and the seeded faults that their programs meet."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd import Cluster, OutcomeUnknownError, RequestRejectedError, UserError
from learnetcd.client.v3 import Key, get, put
from learnetcd_lessons.assignments.originality import review_program
from learnetcd_lessons.checks.client_programs.check import first_mistake
from learnetcd_lessons.checks.client_programs.faults import LOST_RESPONSE, LOST_WRITE, late_commit
from learnetcd_lessons.checks.clients import Client
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.etcd_client import Etcd
from learnetcd_lessons.checks.exercise import ClientProgram, ClientScenario
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading.grader_process import failing_run, grade_in_process
from learnetcd_lessons.old_files.changed_tests import added_test_note

CALM = ClientScenario("calm", "elect S1; settle", setup="api v3")
EXERCISES = {
    exercise.name: (chapter, exercise)
    for chapter in chapters()
    for exercise in chapter.exercises
    if isinstance(exercise, ClientProgram)
}
OTHER_SOLUTIONS = [
    attempt.path
    for chapter, exercise in EXERCISES.values()
    if exercise.random_faults
    for attempt in chapter.attempts(exercise)
    if "/right/" in attempt.path or attempt.path.endswith("/second.py")
]
"""The test of each chapter covers its `solution.py` and `wrong/`."""
PASSED_IN_0_5_0 = {
    "claim/wrong/tries_five_times.py": True,
    "claim/wrong/timeout_means_no.py": False,
    "read_own_write/wrong/gives_up.py": True,
    "transfer/wrong/tries_five_times.py": True,
    "transfer/wrong/trusts_a_stale_balance.py": True,
    "promote/wrong/failed_retry_means_done.py": True,
    "fenced_update/wrong/waits_half_a_minute.py": True,
    "fenced_update/wrong/lease_id_as_the_token.py": True,
    "fenced_update/wrong/revision_from_before_the_lock.py": True,
}
"""Whether each of these mistakes did. In CI, the tests of the chapters leave them to this file."""


def use_every_verb(etcd, sleep):
    watch = etcd.watch("a/", prefix=True)
    lease = etcd.grant_lease(5)
    results = [
        etcd.put("a/1", "hello world"),
        etcd.put("a/2", "2", lease=lease),
        etcd.get("a/1"),
        etcd.get("a/", prefix=True, revision=2),
        etcd.compare_and_swap("a/1", "other", "x"),
        etcd.txn(when=[Key("a/1").mod_revision == 2], then=[put("a/3", ""), get("a/1")]),
        etcd.keep_alive(lease),
        etcd.revoke_lease(lease),
        etcd.delete("a/1"),
        etcd.compact(4),
    ]
    sleep()
    with pytest.raises(RequestRejectedError, match="compacted"):
        etcd.watch("a/1", revision=2)
    with pytest.raises(RequestRejectedError, match="lease not found"):
        etcd.put("b", "1", lease=lease)
    return [*results, watch.changes]


def test_the_client_has_the_results_and_exceptions_of_a_cluster():
    etcd = Etcd(Connection(CALM))
    cluster = Cluster(3)
    expected = use_every_verb(cluster, lambda: cluster.run(seconds=1))
    assert use_every_verb(etcd, lambda: etcd.sleep(1)) == expected


@pytest.mark.parametrize("value", ["hello world", '{"a": [1, 2]}', "a # b", "a; crash S1", ""])
def test_a_value_is_stored_as_it_is(value):
    etcd = Etcd(Connection(CALM))
    etcd.put("a key", value)
    assert etcd.get("a key") == value


def test_misuse_gets_advice():
    client = Client(CALM)
    with pytest.raises(UserError, match="omit wait=False"):
        Etcd(client).put("a", "1", wait=False)
    with pytest.raises(UserError, match="number of seconds"):
        Etcd(client).sleep("1")
    with pytest.raises(AttributeError, match="Did you mean 'get'"):
        Etcd(client).gett("a")


def test_the_storage_rejects_only_a_lower_token():
    etcd = Etcd(Connection(CALM))
    etcd.save("a # b", 7)
    etcd.save("again", 7)
    etcd.save("without a token")
    with pytest.raises(RequestRejectedError, match="token 7"):
        etcd.save("stale", 6)


@pytest.mark.parametrize(
    ("timeout", "values"),
    [
        (LOST_RESPONSE, ["1", "1", "1"]),
        (LOST_WRITE, [None, None, None]),
        (late_commit(2), [None, None, "1"]),
    ],
)
def test_a_write_that_times_out_has_the_effect_that_its_fault_describes(timeout, values):
    etcd = Etcd(Connection(replace(CALM, faults=(("write 1", timeout),))))
    with pytest.raises(OutcomeUnknownError):
        etcd.put("x", "1")
    assert [etcd.get("x") for _ in values] == values


def test_the_exercise_selects_the_client_whatever_its_parameter_is_called():
    received = []
    first_clients = []
    programs = [lambda etcd, me: received.append(etcd), lambda client, me: received.append(client)]
    for name in ("claim", "add_server"):
        for program in programs:
            received.clear()
            first_mistake(EXERCISES[name][1], program)
            first_clients.append(type(received[0]))
    assert first_clients == [Etcd, Etcd, Client, Client]


def test_a_program_that_catches_every_exception_is_still_stopped():
    def claim(etcd, me):
        while True:
            try:
                etcd.get("owner")
            except Exception:
                continue

    mistake, _ = first_mistake(EXERCISES["claim"][1], claim)
    assert "still running after 50 requests" in mistake


def grade_claim(source: str, folder: Path):
    file = folder / "claim.py"
    file.write_text(source, encoding="utf-8")
    return grade_in_process(EXERCISES["claim"][1], file)


def retry_loop(body: str, caught: str = "Exception") -> str:
    return f"while True:\n  try: {body}\n  except {caught}: pass"


CLAIM = "etcd.compare_and_swap('owner', None, me)"


@pytest.mark.parametrize(
    ("body", "feedback"),
    [
        (CLAIM, "returned None; expected a bool"),
        (f"{CLAIM}; return me", "returned 'me'; expected a bool"),
        ("etcd.txn(then=[etcd.put('a', '1')])", "The call is on line 2."),
        ("etcd.compare_and_set()", "Did you mean 'compare_and_swap'?\n"),
        (retry_loop("etcd.compare_and_set()"), "kept catching AttributeError on line 3: Etcd has"),
        (retry_loop("etcd.get('a'); put('a')"), "kept catching NameError on line 3"),
        (retry_loop("etcd.put('a', 1)", ""), "kept catching UserError on line 3"),
        (retry_loop("etcd.get('owner')", ""), "50 requests. The last one was `get owner`, with"),
        (retry_loop("etcd.revoke_lease(77)"), "The last one failed: "),
        ("import time\n while True: time.sleep(100)", "after 300 s.\nUse `etcd.sleep` instead"),
    ],
)
def test_a_slip_is_named(body, feedback, tmp_path):
    result = grade_claim(f"def claim(etcd, me):\n {body}\n", tmp_path)
    assert not result.passed
    assert feedback in result.sentence


def test_an_async_program_is_not_called(tmp_path, recwarn):
    result = grade_claim("async def claim(etcd, me): pass", tmp_path)
    assert not result.passed
    assert result.sentence.startswith("Define claim with `def`, not `async def`")
    assert not recwarn


def test_a_correct_program_that_sleeps_in_real_time_passes_with_advice(tmp_path):
    loop = retry_loop(f"{CLAIM}; return etcd.get('owner') == me").replace("pass", "sleep(1)")
    result = grade_claim(f"from time import sleep\ndef claim(etcd, me):\n {loop}\n", tmp_path)
    assert result.passed
    assert "Use `etcd.sleep` instead of `time.sleep`" in result.sentence


def grade(name: str, path: str, folder: Path):
    chapter, exercise = EXERCISES[name]
    file = folder / f"{name}.py"
    file.write_text(chapter.read_attempt(exercise, path).text, encoding="utf-8")
    return file, grade_in_process(exercise, file)


def test_a_random_failure_is_shrunk_and_opens_as_a_run(tmp_path):
    file, result = grade("mirror", "wrong/empty_means_deleted.py", tmp_path)
    _, _, *faults, _ = result.sentence.split("\n")
    assert [fault.partition(", ")[2] for fault in faults] == [
        "Elm gives web/e an empty value.",
        "Elm writes web/end.",
    ]
    assert failing_run(EXERCISES["mirror"][1], file, result) is not None


@pytest.mark.parametrize("path", OTHER_SOLUTIONS)
def test_a_solution_of_another_design_passes(path, tmp_path):
    name, attempt = path.split("/", 1)
    file, result = grade(name, attempt, tmp_path)
    assert result.passed, result.sentence
    assert "runs with random faults" in result.sentence
    chapter, exercise = EXERCISES[name]
    assert not review_program(chapter.id_of(exercise), file).rejection


@pytest.mark.parametrize("path", PASSED_IN_0_5_0)
def test_a_mistake_that_passed_in_0_5_0_gets_a_note(path, tmp_path):
    name, attempt = path.split("/", 1)
    _, result = grade(name, attempt, tmp_path)
    assert not result.passed
    chapter, exercise = EXERCISES[name]
    expected = chapter.read_attempt(exercise, attempt).expected_feedback
    assert expected
    assert expected in " ".join(result.sentence.split())
    assert bool(added_test_note(result, "0.5.0")) == PASSED_IN_0_5_0[path]
