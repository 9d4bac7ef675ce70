"""The search against all orders, tried one by one; and against histories whose verdict is known."""

from itertools import permutations, product

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.stepping.simulator.histories.history import Operation, apply_operation, paths_overlap
from learnetcd.util.key_model import SOME_VALUE, KeyResponse
from learnetcd.util.linearizability import Impossible, Linearizable, check

LINEARIZABLE, NOT, UNKNOWN = (
    Linearizable.LINEARIZABLE,
    Linearizable.NOT_LINEARIZABLE,
    Linearizable.UNKNOWN,
)


def put(called, returned, value, found=None, *, done=True, **conditions):
    request = KeyRequest(Method.PUT, "/x", value, **conditions)
    reply = None if returned is None else KeyResponse(done, found)
    return Operation("put", called, returned, request, reply)


def get(called, returned, value):
    request = KeyRequest(Method.GET, "/x", read=ReadKind.QUORUM)
    return Operation("get", called, returned, request, KeyResponse(value is not None, value))


def delete(called, returned, found):
    request = KeyRequest(Method.DELETE, "/x")
    reply = None if returned is None else KeyResponse(found is not None, found)
    return Operation("delete", called, returned, request, reply)


@pytest.mark.parametrize(
    ("claim", "operations", "finding"),
    [
        ("nothing happened", [], LINEARIZABLE),
        ("a read sees the write before it", [put(0, 1, "a"), get(2, 3, "a")], LINEARIZABLE),
        ("a read misses the write before it", [put(0, 1, "a"), get(2, 3, None)], NOT),
        ("a read during a write may see it", [put(0, 5, "a"), get(1, 2, "a")], LINEARIZABLE),
        ("or may not", [put(0, 5, "a"), get(1, 2, None)], LINEARIZABLE),
        ("but not go back", [put(0, 9, "a"), get(1, 2, "a"), get(3, 4, None)], NOT),
        ("a value that no client wrote", [get(0, 1, "made up")], NOT),
        ("a write without an answer may be done late", [put(0, None, "a"), get(50, 51, "a")],
         LINEARIZABLE),
        ("or never", [put(0, None, "a"), get(50, 51, None)], LINEARIZABLE),
        ("but not be undone", [put(0, None, "a"), get(5, 6, "a"), get(7, 8, None)], NOT),
        ("two writers see each other", [put(0, 5, "a", None), put(0, 5, "b", "a")], LINEARIZABLE),
        ("they can't both be first", [put(0, 5, "a", None), put(0, 5, "b", None)], NOT),
        ("a swap without an answer may have failed",
         [put(0, 1, "a"), put(2, None, "b", prev_value="other"), get(3, 4, "a")], LINEARIZABLE),
        ("a swap that was refused finds some other value",
         [put(0, 1, "a"), put(2, 3, "b", SOME_VALUE, done=False, prev_value="z")], LINEARIZABLE),
        ("a swap that was refused though it fitted",
         [put(0, 1, "a"), put(2, 3, "b", SOME_VALUE, done=False, prev_value="a")], NOT),
        ("only one of two creates is done",
         [put(0, 5, "a", None, prev_exist=False), put(0, 5, "b", None, prev_exist=False)], NOT),
        ("a delete of a missing key is refused", [delete(0, 1, None)], LINEARIZABLE),
        ("a delete returns the old value", [put(0, 1, "a"), delete(2, 3, "a"), get(4, 5, None)],
         LINEARIZABLE),
    ],
)  # fmt: skip
def test_known_histories_get_the_expected_verdict(claim, operations, finding):
    assert check(operations, apply_operation, None).finding is finding, claim


times = st.tuples(st.integers(0, 12), st.integers(1, 8))
values = st.sampled_from(["a", "b"])
found = st.sampled_from([None, "a", "b"])


@st.composite
def operations(draw):
    called, length = draw(times)
    returned = called + length
    match draw(st.integers(0, 3)):
        case 0:
            end = draw(st.sampled_from([returned, returned, None]))
            return put(called, end, draw(values), draw(found))
        case 1:
            return get(called, returned, draw(found))
        case 2:
            return delete(called, draw(st.sampled_from([returned, None])), draw(found))
        case _:
            done = draw(st.booleans())
            seen = draw(values) if done else draw(st.sampled_from([None, SOME_VALUE]))
            end = draw(st.sampled_from([returned, None]))
            return put(called, end, draw(values), seen, done=done, prev_value=draw(values))


def is_linearizable_by_brute_force(history):
    """Whether any order of any choice of the unanswered ones explains all answers."""
    completed = [operation for operation in history if operation.returned is not None]
    open_ = [operation for operation in history if operation.returned is None]
    for included in product([False, True], repeat=len(open_)):
        took_part = completed + [
            operation for operation, done in zip(open_, included, strict=True) if done
        ]
        if any(is_valid_order(order) for order in permutations(took_part)):
            return True
    return False


def is_valid_order(order):
    value = None
    for index, operation in enumerate(order):
        if any(later.returned is not None and later.returned < operation.called
               for later in order[index + 1 :]):  # fmt: skip
            return False
        value = apply_operation(value, operation)
        if isinstance(value, Impossible):
            return False
    return True


@given(st.lists(operations(), max_size=5))
def test_the_search_agrees_with_brute_force(history):
    verdict = check(history, apply_operation, None)
    assert (verdict.finding is LINEARIZABLE) == is_linearizable_by_brute_force(history)
    assert verdict.finding is not UNKNOWN


@given(st.lists(operations(), max_size=6))
def test_the_reported_order_is_valid(history):
    verdict = check(history, apply_operation, None)
    assert is_valid_order(verdict.order)
    if verdict.finding is NOT:
        assert verdict.order.count(verdict.stuck) < history.count(verdict.stuck)


def test_a_search_over_its_limit_returns_unknown():
    history = [put(0, 9, "a", f"unseen {number}") for number in range(9)]
    assert check(history, apply_operation, None, steps=3).finding is UNKNOWN


def test_a_long_linearizable_history_is_checked_quickly():
    history = []
    for number in range(2000):
        before = None if number == 0 else str(number - 1)
        history.append(put(number * 10, number * 10 + 14, str(number), before))
    verdict = check(history, apply_operation, None)
    assert verdict.finding is LINEARIZABLE
    assert verdict.steps < 20_000


@pytest.mark.parametrize(("last_read", "finding"), [("lost 7", LINEARIZABLE), ("made up", NOT)])
def test_many_writes_without_a_response_do_not_blow_up_the_search(last_read, finding):
    history = [put(0, None, f"lost {number}") for number in range(15)]
    history += [put(0, None, "swapped", prev_value=f"never {number}") for number in range(15)]
    for number in range(50):
        before = None if number == 0 else str(number - 1)
        history.append(put(10 + number, 10.5 + number, str(number), before))
    history.append(get(100, 101, last_read))
    assert check(history, apply_operation, None, steps=100_000).finding is finding


@pytest.mark.parametrize(
    ("key", "other", "same"),
    [("/a", "/a", True), ("/a", "/a/b", True), ("/a/b", "/a", True), ("/a", "/ab", False)],
)
def test_same_branch_detects_ancestor_and_descendant_keys(key, other, same):
    assert paths_overlap(key, other) is same
