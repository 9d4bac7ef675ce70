"""Histories as other checkers write them: held against a judge that tries every order."""

import csv
import io
from dataclasses import replace
from random import Random

import pytest

from learnetcd.checks.jepsen_history import (
    apply_operation,
    check_each_key,
    check_history,
    operations_of,
)
from learnetcd.errors import UserError
from learnetcd.util.linearizability import Linearizable, check

YES, NO, UNKNOWN = Linearizable.LINEARIZABLE, Linearizable.NOT_LINEARIZABLE, Linearizable.UNKNOWN

# -- a judge that knows no cleverness ------------------------------------------------------------

FOREVER = 10**9


def is_linearizable_by_brute_force(history, state=None):
    """`history`: (f, value, type, called, returned); whether some order explains all of it."""
    open_ = [operation for operation in history if operation[2] in ("info", "none")]
    if all(operation in open_ for operation in history):
        return True  # the others may never have been done
    first_return = min(operation[4] for operation in history if operation not in open_)
    for index, operation in enumerate(history):
        if operation[3] <= first_return:  # else another one was over before it began
            rest = history[:index] + history[index + 1 :]
            for then in outcomes(operation, state):
                if is_linearizable_by_brute_force(rest, then):
                    return True
    return False


def outcomes(operation, state):
    """The states in which an operation can leave a register."""
    f, value, kind, *_ = operation
    sure = kind == "ok"
    if f == "read":
        return [state] if not sure or state == value else []
    if f in ("write", "delete"):
        return [value if f == "write" else None]
    if f == "append":
        return [(state or "") + value]
    if kind == "fail":
        return [state] if state != value[0] else []
    if state == value[0]:
        return [value[1]]
    return [] if sure else [state]


# -- random histories ----------------------------------------------------------------------------


WORDS = (("read", "write"), ("read", "write", "cas", "delete"), ("read", "append"))


def random_history(rng, max_operations=6):
    """A random history; half of the time one that a real register has given."""
    count = rng.randint(1, max_operations)
    moments = list(range(2 * count))
    rng.shuffle(moments)
    spans = sorted(sorted(moments[2 * i : 2 * i + 2]) for i in range(count))
    functions = rng.choice(
        (("read", "write"), ("read", "write", "cas", "delete"), ("read", "append"))
    )
    requests = []
    for _ in spans:
        f = rng.choice(functions)
        value = rng.choice("ab")
        requests.append((f, (rng.choice([None, "a", "b"]), value) if f == "cas" else value))
    kinds = [rng.choice(("ok", "ok", "ok", "ok", "fail", "info", "none")) for _ in spans]
    history = []
    state, results = None, {}
    points = sorted((rng.uniform(*span), i) for i, span in enumerate(spans))
    for _, i in points:
        f, value = requests[i]
        results[i] = state
        skipped = kinds[i] in ("info", "none") and rng.random() < 0.5
        if f == "cas":
            fits = state == value[0]
            kinds[i] = {"ok": "ok" if fits else "fail", "fail": "ok" if fits else "fail"}.get(
                kinds[i], kinds[i]
            )
            state = value[1] if fits and not skipped else state
        elif kinds[i] != "fail" and not skipped and f != "read":
            state = {"write": value, "delete": None, "append": f"{state or ''}{value}"}[f]
    lies = rng.random() < 0.8
    for i, (called, returned) in enumerate(spans):
        f, value = requests[i]
        if f == "read":
            value = rng.choice([None, "a", "b"]) if lies and rng.random() < 0.4 else results[i]
        kind = kinds[i]
        if lies and f == "cas" and rng.random() < 0.3:
            kind = rng.choice(("ok", "fail"))
        history.append((f, value, kind, called, FOREVER if kind in ("info", "none") else returned))
    return history


def events_of(history, keyed=False):
    """The same as rows."""
    rows = []
    for process, (f, value, kind, called, returned) in enumerate(history):
        began = None if f == "read" else value
        rows.append((called, (process, "invoke", f, ("x", began) if keyed else began)))
        if kind == "info":
            rows.append((called + 0.5, (process, kind, f, "timed out")))
        elif kind != "none":
            result = value if kind == "ok" else "timed out"
            rows.append((returned, (process, kind, f, ("x", result) if keyed else result)))
    return [row for _, row in sorted(rows, key=lambda timed: timed[0])]


def expected(history, fail_compares):
    counted = [
        operation
        for operation in history
        if operation[2] != "fail" or (fail_compares and operation[0] == "cas")
    ]
    return YES if is_linearizable_by_brute_force(counted) else NO


@pytest.mark.parametrize("fail_compares", [False, True])
def test_verdicts_agree_with_brute_force(fail_compares):
    rng, found = Random(7), []
    for _ in range(1_500):
        history = random_history(rng)
        verdict = check_history(events_of(history), fail_compares=fail_compares)
        assert verdict is expected(history, fail_compares), history
        found.append(verdict)
    assert min(found.count(YES), found.count(NO)) > 200


def test_an_exhausted_budget_gives_unknown_or_the_right_verdict():
    rng = Random(8)
    found = set()
    for _ in range(500):
        history = random_history(rng)
        verdict = check_history(events_of(history), steps=rng.randint(0, 20))
        assert verdict in (UNKNOWN, expected(history, False)), history
        found.add(verdict)
    assert found == {YES, NO, UNKNOWN}


def test_keys_are_checked_independently():
    rng = Random(9)
    for _ in range(300):
        first, other = random_history(rng, 4), random_history(rng, 4)
        rows = [
            (process + 100 * number, kind, f, (key, value))
            for number, (key, history) in enumerate((("x", first), ("y", other)))
            for process, kind, f, value in events_of(history)
        ]
        right = YES if expected(first, False) is expected(other, False) is YES else NO
        assert check_history(rows, keyed=True) is right
        assert check_history(events_of(first, keyed=True), keyed=True) is expected(first, False)


# -- what checkers stumble over ------------------------------------------------------------------


@pytest.mark.parametrize(
    ("claim", "rows", "finding"),
    [
        ("nothing", [], YES),
        ("the nemesis asks for nothing", [(":nemesis", ":info", ":start", None)], YES),
        ("a read of nothing", [(0, "invoke", "read", None), (0, "ok", "read", None)], YES),
        ("one of an unwritten value", [(0, "invoke", "read", None), (0, "ok", "read", 1)], NO),
        ("a write that failed was not done",
         [(0, "invoke", "write", 1), (0, "fail", "write", 1),
          (1, "invoke", "read", None), (1, "ok", "read", 1)], NO),
        ("one that may have failed was, if it is read",
         [(0, "invoke", "write", 1), (0, "info", "write", ":timed-out"),
          (1, "invoke", "read", None), (1, "ok", "read", 1)], YES),
        ("even late", [(0, "invoke", "write", 1), (0, "info", "write", 1),
          (1, "invoke", "read", None), (1, "ok", "read", None),
          (1, "invoke", "read", None), (1, "ok", "read", 1)], YES),
        ("but not undone", [(0, "invoke", "write", 1),
          (1, "invoke", "read", None), (1, "ok", "read", 1),
          (1, "invoke", "read", None), (1, "ok", "read", None)], NO),
        ("a cas without an answer may have failed, too",
         [(0, "invoke", "write", 1), (0, "ok", "write", 1), (0, "invoke", "cas", [2, 3]),
          (0, "info", "cas", [2, 3]), (1, "invoke", "read", None), (1, "ok", "read", 1)], YES),
        ("the ends of a list of rows are as good as any",
         [[0, ":invoke", ":cas", [None, 1]], [0, ":ok", ":cas", [None, 1]]], YES),
        ("processes may have names", [("c1", "invoke", "read", None), ("c1", "ok", "read", 1)], NO),
        ("a list is a value", [(0, "invoke", "write", [1, [2]]), (0, "ok", "write", None),
          (0, "invoke", "read", None), (0, "ok", "read", [1, [2]])], YES),
    ],
)  # fmt: skip
def test_known_histories_get_the_expected_verdict(claim, rows, finding):
    assert check_history(rows) is finding, claim


@pytest.mark.parametrize(
    ("rows", "message"),
    [
        ([(0, "ok", "read", 1)], "Event 0: process 0 completes a read that it never invoked"),
        (
            [(0, "invoke", "read", 1), (0, "ok", "write", 1)],
            "Event 1: process 0 completes a write that",
        ),
        ([(0, "invoke", "read", 1)] * 2, "Event 1: process 0 invokes an operation before"),
        ([(0, "begin", "read", 1)], "Event 0: expected the type invoke"),
        ([(0, "invoke", "enqueue", 1)], "Event 0: unknown operation 'enqueue'; expected one of"),
        ([(0, "invoke", "cas", 1)], r"Event 0: expected the value \(old, new\), not 1"),
        ([(0, "invoke", 1)], "Event 0: expected process, type, f and value"),
        ([{"process": 0}], "Event 0: expected process, type, f and value"),
        (["invoke"], "Event 0: expected process, type, f and value"),
    ],
)
def test_a_malformed_history_is_rejected(rows, message):
    with pytest.raises(UserError, match=message):
        check_history(rows)


@pytest.mark.parametrize(("called", "returned"), [(2, 1), (float("nan"), None), (0, float("nan"))])
def test_invalid_timestamps_are_rejected(called, returned):
    (operation,) = operations_of([(0, "invoke", "write", 1)])
    with pytest.raises(UserError, match="cannot return before it is called"):
        check([replace(operation, called=called, returned=returned)], apply_operation, None)


def test_operations_that_take_no_time_or_touch_may_be_in_either_order():
    """An operation that returns when another one begins overlaps with it."""
    write, read = operations_of(events_of([("write", "a", "ok", 0, 1), ("read", "a", "ok", 2, 3)]))

    def finding(found, *moments):
        timed = zip((write, replace(read, value=found)), moments, strict=True)
        history = [replace(operation, called=c, returned=r) for operation, (c, r) in timed]
        assert (
            check(history[::-1], apply_operation, None).finding
            is check(history, apply_operation, None).finding
        )
        return check(history, apply_operation, None).finding

    for found in (None, "a"):
        assert finding(found, (5, 5), (5, 5)) is YES
        assert finding(found, (0, 5), (5, 9)) is YES
        assert finding(found, (5, 9), (5, 5)) is YES
    assert finding(None, (0, 4), (5, 5)) is NO
    assert finding("a", (6, 6), (5, 5)) is NO


def long_history(rng, count):
    """What a real register gave: five processes, two thousand operations, some without an end."""
    rows, state, waiting, names = [], None, {}, iter(range(10**6))
    processes = [next(names) for _ in range(5)]
    for number in range(count):
        index = rng.randrange(5)
        process = processes[index]
        if process not in waiting:
            f = rng.choice(("read", "write", "cas"))
            value = {"read": None, "write": number, "cas": (state, number)}[f]
            waiting[process] = [f, value, None]
            rows.append((process, "invoke", f, value))
            continue
        f, value, _ = waiting.pop(process)
        kind = "info" if rng.random() < 0.01 else "ok"
        if f == "read":
            value = state
        elif f == "write" or value[0] == state:
            state = value if f == "write" else value[1]
        else:
            kind = "fail"
        rows.append((process, kind, f, value))
        if kind == "info":
            processes[index] = next(names)
    return rows


def test_one_wrong_response_in_a_long_history_is_found():
    rows = long_history(Random(3), 4_000)
    assert check_history(rows, fail_compares=True) is YES
    reads = [
        i for i, (_, kind, f, value) in enumerate(rows) if (kind, f) == ("ok", "read") and value
    ]
    index = reads[len(reads) // 2]
    process, kind, f, _ = rows[index]
    old = next(value for _, kind, f, value in rows if (kind, f) == ("ok", "write"))
    stale = [*rows[:index], (process, kind, f, old), *rows[index + 1 :]]
    assert check_history(stale) is NO
    forged = [*rows[:index], (process, kind, f, -1), *rows[index + 1 :]]
    (verdict,) = check_each_key(operations_of(forged)).values()
    assert (verdict.finding, verdict.stuck.value, verdict.steps) == (NO, -1, 0)


def test_a_history_that_exceeds_the_step_limit_is_unknown():
    """Twenty writes with unknown results, and a read of a value that none of them writes."""
    rows = [(process, "invoke", "append", chr(97 + process)) for process in range(20)]
    rows += [(99, "invoke", "read", None), (99, "ok", "read", "zz")]
    assert check_history(rows, steps=20_000) is UNKNOWN


def test_a_csv_saved_by_a_spreadsheet_is_accepted():
    saved = (
        "\ufeffprocess, type, f, value\r\n0,invoke ,write,1\r\n0,ok ,write,1\r\n1,invoke,read,\r\n"
    )
    rows = list(csv.DictReader(io.StringIO(saved + "1,ok,read,2\r\n")))
    assert check_history(rows) is NO
    assert check_history([*rows[:3], {**rows[3], " value": "1"}, {}]) is YES
