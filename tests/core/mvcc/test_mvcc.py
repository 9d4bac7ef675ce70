"""What no recorded case shows: the traps, and that each refusal can say why."""

import importlib

import pytest

from learnetcd.core.mvcc import Mvcc, RefusedByRule, account_rules, alarms, rules
from learnetcd.core.tracing import Rule
from learnetcd.core.wire.rpcpb import errors
from learnetcd.core.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.core.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType

RULES = [rule for rule in vars(rules).values() if isinstance(rule, Rule)]
ACCOUNT_RULES = [rule for rule in vars(account_rules).values() if isinstance(rule, Rule)]


def apply(store, **request):
    return store.apply(InternalRaftRequest(**request), store.consistent_index + 1)


def put(key, value=b"", **options):
    return RequestOp(request_put=PutRequest(key, value, **options))


def read(key, revision=0):
    return RequestOp(request_range=RangeRequest(key, revision=revision))


# --- transactions -------------------------------------------------------------------------------


def test_a_read_with_a_bad_revision_does_not_stop_the_writes_of_its_transaction():
    """Real members that did not take the request write, so we must."""
    store = Mvcc()
    txn = TxnRequest(success=(put(b"x"), read(b"y", revision=1_000_000)))
    with pytest.raises(RefusedByRule):
        store.check_txn(txn)
    assert apply(store, txn=txn).answer.status == errors.FUTURE_REVISION
    assert store.keys.get(b"x") is not None
    assert store.revision == 2


def test_a_nested_read_with_a_bad_revision_stops_the_transaction():
    store = Mvcc()
    inner = RequestOp(request_txn=TxnRequest(success=(read(b"y", revision=1_000_000),)))
    answer = apply(store, txn=TxnRequest(success=(put(b"x"), inner))).answer
    assert answer.status == errors.FUTURE_REVISION
    assert store.keys.get(b"x") is None


def test_a_put_that_keeps_what_its_transaction_deleted_ends_no_member():
    store = Mvcc()
    apply(store, put=PutRequest(b"x", b"1"))
    delete = RequestOp(request_delete_range=DeleteRangeRequest(b"a", b"\0"))
    apply(store, txn=TxnRequest(success=(delete, put(b"x", ignore_value=True))))
    assert store.keys.get(b"x").value == b""


def test_a_transaction_says_which_comparisons_held():
    store = Mvcc()
    apply(store, put=PutRequest(b"a", b"1"))
    version = Compare(CompareResult.GREATER, CompareTarget.VERSION, b"a", version=0)
    missing = Compare(CompareResult.NOT_EQUAL, CompareTarget.VALUE, b"b", value=b"1")
    applied = apply(store, txn=TxnRequest((version, missing), failure=(put(b"c"),)))
    assert [one.allowed for one in applied.branch.comparisons] == [True, False]
    assert [one.because() for one in applied.branch.comparisons] == [
        "the version of a is 1, which is greater than 0",
        "b does not exist, so any comparison with its value is false",
    ]
    assert not applied.answer.succeeded


# --- why ----------------------------------------------------------------------------------------


def test_a_refusal_says_why():
    answer = apply(Mvcc(), put=PutRequest(b"a", lease=9)).answer
    assert answer.because() == "lease 9 does not exist"


@pytest.mark.parametrize("rule", [*RULES, *ACCOUNT_RULES], ids=lambda rule: rule.name)
def test_each_rule_names_the_function_that_asks_it(rule):
    module, _, name = rule.source.partition(":")
    found = importlib.import_module(module)
    for part in name.split("."):
        found = getattr(found, part)
    assert callable(found)


def test_each_clause_that_refuses_has_an_error():
    clauses = {
        clause.name for rule in RULES if rule is not rules.COMPARE for clause in rule.clauses
    }
    assert clauses == set(rules.ERRORS)


# --- alarms -------------------------------------------------------------------------------------


def test_an_alarm_counts_until_it_is_disarmed():
    store = Mvcc()
    for kind in (AlarmType.NOSPACE, AlarmType.CORRUPT):
        apply(store, alarm=AlarmRequest(AlarmAction.ACTIVATE, 1, kind))
    assert apply(store, put=PutRequest(b"a")).answer.status == errors.CORRUPT
    apply(store, alarm=AlarmRequest(AlarmAction.DEACTIVATE, 1, AlarmType.CORRUPT))
    assert apply(store, put=PutRequest(b"a")).answer.status == errors.NO_SPACE
    assert apply(store, delete_range=DeleteRangeRequest(b"a")).answer.deleted == 0
    apply(store, alarm=AlarmRequest(AlarmAction.DEACTIVATE, 1, AlarmType.NOSPACE))
    assert apply(store, put=PutRequest(b"a")).answer.header.revision == 2


# --- the past -----------------------------------------------------------------------------------


def test_a_key_that_is_deleted_and_put_again_begins_a_new_generation():
    store = Mvcc()
    for request in ("put", "put", "delete", "other", "put"):
        if request == "delete":
            apply(store, delete_range=DeleteRangeRequest(b"a"))
        else:
            apply(store, put=PutRequest(b"b" if request == "other" else b"a"))
    generations = store.keys.generations(b"a")
    assert [[one.main for one in lives] for lives in generations] == [[2, 3, 4], [6]]
    assert [store.keys.get(b"a", revision) is not None for revision in range(2, 7)] == [
        *(True, True, False, False, True)
    ]


def test_an_empty_alarm_in_the_log_raises_none():
    """No database could hold it."""
    assert alarms.after((), AlarmRequest(AlarmAction.ACTIVATE))[0] == ()
