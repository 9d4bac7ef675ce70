"""What no recorded case shows: the traps, and that each refusal can say why."""

import importlib

import pytest

from learnetcd.etcd.store_v3 import Mvcc, RuleViolationError, account_rules, alarms, rules
from learnetcd.etcd.tracing import Rule
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmAction, AlarmRequest, AlarmType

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
    with pytest.raises(RuleViolationError):
        store.check_txn(txn)
    assert apply(store, txn=txn).answer.status == errors.FUTURE_REVISION
    assert store.keys.get(b"x") is not None
    assert store.revision == 2


def test_a_nested_read_with_a_bad_revision_stops_the_transaction():
    store = Mvcc()
    inner = RequestOp(request_txn=TxnRequest(success=(read(b"y", revision=1_000_000),)))
    response = apply(store, txn=TxnRequest(success=(put(b"x"), inner))).answer
    assert response.status == errors.FUTURE_REVISION
    assert store.keys.get(b"x") is None


def test_put_with_ignore_value_after_a_delete_in_one_txn_does_not_crash():
    store = Mvcc()
    apply(store, put=PutRequest(b"x", b"1"))
    delete = RequestOp(request_delete_range=DeleteRangeRequest(b"a", b"\0"))
    apply(store, txn=TxnRequest(success=(delete, put(b"x", ignore_value=True))))
    assert store.keys.get(b"x").value == b""


def test_transaction_reports_the_result_of_each_comparison():
    store = Mvcc()
    apply(store, put=PutRequest(b"a", b"1"))
    version = Compare(CompareResult.GREATER, CompareTarget.VERSION, b"a", version=0)
    missing = Compare(CompareResult.NOT_EQUAL, CompareTarget.VALUE, b"b", value=b"1")
    applied = apply(store, txn=TxnRequest((version, missing), failure=(put(b"c"),)))
    assert [comparison.allowed for comparison in applied.branch.comparisons] == [True, False]
    assert [comparison.because() for comparison in applied.branch.comparisons] == [
        "the version of a is 1, which is greater than 0",
        "b does not exist, so any comparison with its value is false",
    ]
    assert not applied.answer.succeeded


# --- why ----------------------------------------------------------------------------------------


def test_rejection_includes_its_reason():
    response = apply(Mvcc(), put=PutRequest(b"a", lease=9)).answer
    assert response.because() == "lease 9 does not exist"


@pytest.mark.parametrize("rule", [*RULES, *ACCOUNT_RULES], ids=lambda rule: rule.name)
def test_each_rule_source_is_an_existing_function(rule):
    module, _, name = rule.source.partition(":")
    target = importlib.import_module(module)
    for part in name.split("."):
        target = getattr(target, part)
    assert callable(target)


def test_each_clause_that_rejects_has_an_error():
    clauses = {
        clause.name for rule in RULES if rule is not rules.COMPARE for clause in rule.clauses
    }
    assert clauses == set(rules.ERRORS)


# --- alarms -------------------------------------------------------------------------------------


def test_alarm_blocks_writes_until_it_is_disarmed():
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
    history = [record.kv for record in store.keys.history(b"a")]
    assert [(kv.mod_revision, kv.create_revision, kv.version) for kv in history] == [
        *((6, 6, 1), (4, 0, 0), (3, 2, 2), (2, 2, 1))
    ]
    assert [store.keys.get(b"a", revision) is not None for revision in range(2, 7)] == [
        *(True, True, False, False, True)
    ]


def test_alarm_without_a_type_is_ignored():
    """No database could hold it."""
    assert alarms.apply_request((), AlarmRequest(AlarmAction.ACTIVATE))[0] == ()
