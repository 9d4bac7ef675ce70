"""Rules for the key space. Each rule is a tuple of named clauses, each with an error.

    rule                 checked when
    READ_AT              a request reads at a specific revision
    COMPACT              history is compacted
    HASH                 the keys are hashed at a revision
    ATTACH               a put names a lease
    KEEP_VALUE_OR_LEASE  a put keeps the key's current value or lease
    GRANT                a lease is granted
    FIND_LEASE           a lease is revoked or checkpointed
    WRITE                an alarm is active
    COMPARE              a transaction compares a key or a key range

Every rule except COMPARE can reject a request, with the error of its first failing clause and the
facts behind it. A failed comparison is not an error, so COMPARE has none.

Every member must reach the same verdict, so the rules depend only on the request and the replicated
state.

Source: etcd 3.4 etcdserver/apply.go, mvcc/kvstore.go, lease/lessor.go.
"""

import operator
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple

from learnetcd.etcd.store_v3.errors import enforce_rule
from learnetcd.etcd.tracing import Clause, Rule
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.kv import Compare, CompareResult, CompareTarget
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmType
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import format_lease_id, printable

MAX_TTL = 9_000_000_000
"""In seconds, about 285 years (etcd 3.4 lease/lessor.go, MaxLeaseTTL)."""


MAX_DISPLAY_BYTES = 60
"""The maximum number of bytes shown of a key or value."""


def format_bytes(text: bytes) -> str:
    """Format a key or value for use in a sentence."""
    short = printable(text[:MAX_DISPLAY_BYTES].decode("utf-8", "backslashreplace")) or '""'
    return f"{short}..." if len(text) > MAX_DISPLAY_BYTES else short


# --- revisions ----------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class RevisionFacts:
    """A requested revision, and the range of available revisions."""

    revision: int
    current: int
    compacted: int
    """The oldest revision that can be read."""


NOT_IN_FUTURE: Clause[RevisionFacts] = Clause(
    "revision is there already",
    lambda facts: facts.revision <= facts.current,
    lambda facts: f"revision {facts.revision} is not in the future (current: {facts.current})",
    lambda facts: f"revision {facts.revision} is in the future (current: {facts.current})",
)
ABOVE_COMPACTION: Clause[RevisionFacts] = Clause(
    "revision is above the last compaction",
    lambda facts: facts.revision > facts.compacted,
    lambda facts: f"revision {facts.revision} has not been compacted yet",
    lambda facts: f"the history is already compacted up to revision {facts.compacted}",
)
NOT_COMPACTED: Clause[RevisionFacts] = Clause(
    "revision is not compacted",
    lambda facts: facts.revision >= facts.compacted,
    lambda facts: f"revision {facts.revision} is still in the history",
    lambda facts: f"the history before revision {facts.compacted} was compacted",
)

READ_AT: Rule[RevisionFacts] = Rule(
    name="read at a revision",
    source="learnetcd.etcd.store_v3.reads:check_revision",
    citation="etcd 3.4 mvcc/kvstore_txn.go, rangeKeys",
    clauses=(NOT_IN_FUTURE, NOT_COMPACTED),
)
COMPACT: Rule[RevisionFacts] = Rule(
    name="compact",
    source="learnetcd.etcd.store_v3.mvcc:Mvcc.compact",
    citation="etcd 3.4 mvcc/kvstore.go, updateCompactRev",
    clauses=(ABOVE_COMPACTION, NOT_IN_FUTURE),
)
HASH: Rule[RevisionFacts] = Rule(
    name="hash the keys",
    source="learnetcd.etcd.store_v3.hash_kv:hash_kv",
    citation="etcd 3.4.27 mvcc/kvstore.go, HashByRev",
    clauses=(NOT_COMPACTED, NOT_IN_FUTURE),
)

# --- puts ---------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class LeaseFacts:
    """The lease that a request names, and whether it exists."""

    lease: int
    exists: bool


LEASE_EXISTS: Clause[LeaseFacts] = Clause(
    "lease is there",
    lambda facts: facts.exists,
    lambda facts: f"lease {format_lease_id(facts.lease)} exists",
    lambda facts: f"lease {format_lease_id(facts.lease)} does not exist",
)
ATTACH: Rule[LeaseFacts] = Rule(
    name="attach a key to a lease",
    source="learnetcd.etcd.store_v3.mutations:check_lease",
    citation="etcd 3.4 etcdserver/apply.go, Put and checkRequestPut",
    clauses=(LEASE_EXISTS,),
)
FIND_LEASE: Rule[LeaseFacts] = Rule(
    name="change a lease",
    source="learnetcd.etcd.store_v3.leases:Leases.find",
    citation="etcd 3.4 lease/lessor.go, Revoke and Checkpoint",
    clauses=(LEASE_EXISTS,),
)


@fast_dataclass(frozen=True, slots=True)
class KeyFacts:
    """The key of a put with `ignore_value` or `ignore_lease`, and whether it exists."""

    key: bytes
    exists: bool


KEEP_VALUE_OR_LEASE: Rule[KeyFacts] = Rule(
    name="keep the value or the lease of a key",
    source="learnetcd.etcd.store_v3.mutations:check_key",
    citation="etcd 3.4 etcdserver/apply.go, Put and checkRequestPut",
    clauses=(
        Clause(
            "key is there",
            lambda facts: facts.exists,
            lambda facts: f"the key {format_bytes(facts.key)} exists",
            lambda facts: (
                f"{format_bytes(facts.key)} does not exist, so it has no value or lease to keep"
            ),
        ),
    ),
)

# --- leases -------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class GrantFacts:
    """A requested lease, and whether its ID is already in use."""

    lease: int
    ttl: int
    exists: bool


GRANT: Rule[GrantFacts] = Rule(
    name="grant a lease",
    source="learnetcd.etcd.store_v3.leases:Leases.grant",
    citation="etcd 3.4 lease/lessor.go, Grant",
    clauses=(
        Clause(
            "lease has an id",
            lambda facts: facts.lease != 0,
            lambda facts: f"the proposing member chose the ID {format_lease_id(facts.lease)}",
            lambda _: "the ID 0 means no lease, so the proposing member must choose another",
        ),
        Clause(
            "time to live is not too long",
            lambda facts: facts.ttl <= MAX_TTL,
            lambda facts: f"the TTL of {facts.ttl:,} s is within the limit of {MAX_TTL:,} s",
            lambda facts: f"the TTL of {facts.ttl:,} s exceeds the limit of {MAX_TTL:,} s",
        ),
        Clause(
            "id is free",
            lambda facts: not facts.exists,
            lambda facts: f"lease {format_lease_id(facts.lease)} does not exist yet",
            lambda facts: f"lease {format_lease_id(facts.lease)} already exists",
        ),
    ),
)

# --- alarms -------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class AlarmFacts:
    """The active alarms, and the space that a request would use."""

    alarms: frozenset[AlarmType | int]
    cost: int
    """In bytes. Deletes, compactions and lease revocations cost nothing."""


WRITE: Rule[AlarmFacts] = Rule(
    name="write while an alarm is active",
    source="learnetcd.etcd.store_v3.mvcc:Mvcc._check_alarms",
    citation="etcd 3.4 etcdserver/apply.go, applierV3Capped; etcdserver/corrupt.go",
    clauses=(
        Clause(
            "members agree",
            lambda facts: AlarmType.CORRUPT not in facts.alarms,
            lambda _: "no member has detected corruption",
            lambda _: "the CORRUPT alarm is active: the members' stores differ",
        ),
        Clause(
            "there is space",
            lambda facts: AlarmType.NOSPACE not in facts.alarms or not facts.cost,
            lambda _: "the database is below its quota, or the request needs no space",
            lambda _: "the NOSPACE alarm is active: free some space, then disarm it",
        ),
    ),
)

# --- comparisons --------------------------------------------------------------------------------


class Relation(NamedTuple):
    """A comparison operator."""

    description: str
    holds: Callable[[Any, Any], bool]


class Target(NamedTuple):
    """The part of a key's state that a comparison examines."""

    description: str
    field: str
    """The attribute that holds it, in both `KeyValue` and `Compare`."""


RELATIONS: dict[int, Relation] = {
    CompareResult.EQUAL: Relation("equal to", operator.eq),
    CompareResult.GREATER: Relation("greater than", operator.gt),
    CompareResult.LESS: Relation("less than", operator.lt),
    CompareResult.NOT_EQUAL: Relation("different from", operator.ne),
}
TARGETS = {
    CompareTarget.VERSION: Target("version", "version"),
    CompareTarget.CREATE: Target("create revision", "create_revision"),
    CompareTarget.MOD: Target("mod revision", "mod_revision"),
    CompareTarget.VALUE: Target("value", "value"),
    CompareTarget.LEASE: Target("lease", "lease"),
}


@fast_dataclass(frozen=True, slots=True)
class CompareFacts:
    """A transaction's comparison, and the keys that it applies to."""

    compare: Compare
    kvs: tuple[KeyValue, ...]
    """The matching keys as they were before the transaction; empty if there were none."""


def _comparison_holds(facts: CompareFacts) -> bool:
    compare = facts.compare
    if not facts.kvs:
        # A missing key's numeric fields count as 0. Its value has no such default, since the empty
        # string is a valid value, so a value comparison always fails, even with NOT_EQUAL.
        return compare.target != CompareTarget.VALUE and _holds_for(compare, KeyValue())
    return all(_holds_for(compare, kv) for kv in facts.kvs)


def _holds_for(compare: Compare, kv: KeyValue) -> bool:
    actual, expected = _operands(compare, kv)
    if compare.result not in RELATIONS:
        return True  # etcd 3.4 treats an unknown operator as true
    holds = RELATIONS[compare.result].holds
    return holds(actual, expected)


def _operands(compare: Compare, kv: KeyValue) -> tuple[Any, Any]:
    """Return the key's actual value for the target, and the value in the request."""
    if compare.target not in TARGETS:
        return 0, 0  # etcd 3.4 treats an unknown target as equal
    field = TARGETS[compare.target].field
    expected = getattr(compare, field)
    if expected is None:  # the operand is missing, or set in another target's field
        expected = b"" if field == "value" else 0
    return getattr(kv, field), expected


def _describe_comparison(facts: CompareFacts) -> str:
    """Explain a comparison by the first key that fails it, or else by the first key."""
    compare = facts.compare
    key = format_bytes(compare.key)
    target = TARGETS[compare.target].description if compare.target in TARGETS else "nothing"
    relation = "related to"
    if compare.result in RELATIONS:
        relation = RELATIONS[compare.result].description
    failing = [kv for kv in facts.kvs if not _holds_for(compare, kv)]
    examples = failing or list(facts.kvs)
    kv = examples[0] if examples else None
    actual, expected = _operands(compare, kv or KeyValue())
    if isinstance(expected, bytes):
        actual, expected = format_bytes(actual), format_bytes(expected)
    if kv is not None:
        state = f"the {target} of {format_bytes(kv.key)} is {actual}"
    elif compare.target == CompareTarget.VALUE:
        return f"{key} does not exist, so any comparison with its value is false"
    else:
        state = f"{key} does not exist, so its {target} counts as 0"
    verb = "is" if _comparison_holds(facts) else "is not"
    return f"{state}, which {verb} {relation} {expected}"


COMPARE: Rule[CompareFacts] = Rule(
    name="compare",
    source="learnetcd.etcd.store_v3.transaction:choose_branch",
    citation="etcd 3.4 etcdserver/apply.go, applyCompare and compareKV",
    clauses=(
        Clause("comparison holds", _comparison_holds, _describe_comparison, _describe_comparison),
    ),
)

ERRORS: dict[str, errors.Status] = {
    "revision is there already": errors.FUTURE_REVISION,
    "revision is not compacted": errors.COMPACTED,
    "revision is above the last compaction": errors.COMPACTED,
    "lease is there": errors.LEASE_NOT_FOUND,
    "key is there": errors.KEY_NOT_FOUND,
    "lease has an id": errors.LEASE_NOT_FOUND,
    "time to live is not too long": errors.LEASE_TTL_TOO_LARGE,
    "id is free": errors.LEASE_EXISTS,
    "members agree": errors.CORRUPT,
    "there is space": errors.NO_SPACE,
}
"""The error returned to the client when each clause fails."""

require = partial(enforce_rule, ERRORS)
"""`require(rule, facts)` raises the error of the first clause that does not hold."""
