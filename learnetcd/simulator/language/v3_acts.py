"""The arguments of the v3 commands, which follow the verb and the member.

    v3 put S1 a=1 lease:7                                  PutRequest
    v3 get S1 a prefix revision:3                          RangeRequest, from a to b
    v3 txn S1 if version(a)=0 then put a=1 else get a      TxnRequest
    v3 lease S1 grant 30                                   LeaseGrantRequest

The vocabulary follows `etcdctl`, which is how most people first use this API.

Left out: nested transactions, and comparisons on a key range.
"""

from __future__ import annotations

import re
from collections.abc import Callable

from learnetcd.core.member.api_v3.v3_request import Logged, Unlogged
from learnetcd.core.member.api_v3.v3_words import SIGNS
from learnetcd.core.mvcc.key_range import end_of_prefix
from learnetcd.core.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.errors import UserError
from learnetcd.simulator.language.corrections import Grammar, explain, keywords_in
from learnetcd.simulator.language.limits import LEASE_TTL, NUMBER

KEYS = r"(?P<key>[^ =,]+)(?: (?P<prefix>prefix)| to (?P<end>[^ =,]+))?"
"""A single key, a prefix, or a range from one key to another."""
PUT = r"(?P<key>[^ =,]+)=(?P<value>[^ ,]*)(?: lease:(?P<lease>\d+))?"
GET = rf"{KEYS}(?: revision:(?P<revision>\d+))?(?P<serializable> serializable)?"
WATCH = rf"{KEYS}(?: revision:(?P<revision>\d+))?"
COMPARE = (
    r"(?P<target>version|create|mod|value|lease)\((?P<key>[^ )]+)\)(?P<result>[=<>]|!=)"
    r"(?P<wanted>\S*)"
)
TXN = r"(?:if (?P<compare>.+?) )?then (?P<success>.+?)(?: else (?P<failure>.+))?"
LEASE = r"(?P<verb>grant|keep-alive|timetolive|revoke) (?P<number>\d+)(?: id:(?P<id>\d+))?|list"

RESULTS = {sign: result for result, sign in SIGNS.items()}
FIELDS = {"create": "create_revision", "mod": "mod_revision"}
"""The comparison fields whose names differ from their target's."""

Found = re.Match[str]


def put(found: Found) -> PutRequest:
    """`a=1 lease:7`."""
    return PutRequest(
        found["key"].encode(), found["value"].encode(), NUMBER.read(found["lease"] or 0)
    )


def keys(found: Found) -> tuple[bytes, bytes]:
    """The two ends of a range of keys, as requests name them."""
    key = found["key"].encode()
    return key, end_of_prefix(key) if found["prefix"] else (found["end"] or "").encode()


def get(found: Found) -> RangeRequest:
    """`a prefix revision:3 serializable`."""
    revision, serializable = NUMBER.read(found["revision"] or 0), bool(found["serializable"])
    return RangeRequest(*keys(found), revision=revision, serializable=serializable)


def delete(found: Found) -> DeleteRangeRequest:
    """`a to c`."""
    return DeleteRangeRequest(*keys(found))


def watch(found: Found) -> WatchCreateRequest:
    """`a prefix revision:3`."""
    return WatchCreateRequest(*keys(found), start_revision=NUMBER.read(found["revision"] or 0))


def compact(found: Found) -> CompactionRequest:
    """`5`."""
    return CompactionRequest(NUMBER.read(found["revision"]))


def lease(found: Found) -> Logged | Unlogged:
    """`grant 30 id:7`, `keep-alive 7`, `timetolive 7`, `revoke 7`, `list`."""
    if found["id"] and found["verb"] != "grant":
        raise UserError(f"Only `grant` takes 'id:'. Put the ID directly after {found['verb']!r}.")
    match found["verb"]:
        case "grant":
            return LeaseGrantRequest(LEASE_TTL.read(found["number"]), NUMBER.read(found["id"] or 0))
        case "keep-alive":
            return LeaseKeepAliveRequest(NUMBER.read(found["number"]))
        case "timetolive":
            return LeaseTimeToLiveRequest(NUMBER.read(found["number"]), keys=True)
        case "revoke":
            return LeaseRevokeRequest(NUMBER.read(found["number"]))
        case _:
            return LeaseLeasesRequest()


# --- transactions -------------------------------------------------------------------------------


def txn(found: Found) -> TxnRequest:
    """`if version(a)=0 and value(b)=1 then put a=1, delete b else get a`."""
    conditions = found["compare"].split(" and ") if found["compare"] else []
    success, failure = (operations(found[name] or "") for name in ("success", "failure"))
    return TxnRequest(tuple(map(comparison, conditions)), success, failure)


def comparison(text: str) -> Compare:
    """`version(a)=0`; the words before the parenthesis are those of `etcdctl txn`."""
    found = re.fullmatch(COMPARE, text)
    if found is None:
        raise UserError(f"{text!r} is not a valid comparison{explain(text, COMPARISONS)}")
    target, wanted = found["target"], found["wanted"]
    if wanted.startswith("="):
        raise UserError(f"Found '{found['result']}=' in {text!r}, expected one of =, !=, <, >.")
    if target != "value" and not wanted.isdecimal():
        raise UserError(f"Expected a number to compare {target}() with, found {wanted!r}.")
    given = wanted.encode() if target == "value" else NUMBER.read(wanted)
    return Compare(
        RESULTS[found["result"]],
        CompareTarget[target.upper()],
        found["key"].encode(),
        **{FIELDS.get(target, target): given},  # type: ignore[arg-type]  # each field has its type
    )


def operations(text: str) -> tuple[RequestOp, ...]:
    """`put a=1, delete b`."""
    return tuple(operation(one) for one in text.split(", ") if one)


def operation(text: str) -> RequestOp:
    """`put a=1`, `get a`, or `delete a`."""
    verb, _, words = text.partition(" ")
    if verb == "put" and (found := re.fullmatch(PUT, words)):
        return RequestOp(request_put=put(found))
    if verb == "get" and (found := re.fullmatch(GET, words)):
        return RequestOp(request_range=get(found))
    if verb == "delete" and (found := re.fullmatch(KEYS, words)):
        return RequestOp(request_delete_range=delete(found))
    raise UserError(f"{text!r} is not a valid operation{explain(text, OPERATIONS)}")


def _grammar(patterns: list[str], examples: list[str]) -> Grammar:
    def accepts(text: str) -> bool:
        return any(re.fullmatch(pattern, text) for pattern in patterns)

    return Grammar(accepts, keywords_in(patterns), examples)


COMPARISONS = _grammar([COMPARE], ["version(a)=0", "value(a)=1", "mod(a)<5"])
OPERATIONS = _grammar(
    [f"put {PUT}", f"get {GET}", f"delete {KEYS}"], ["put a=1", "get a", "delete a"]
)


# --- all of them --------------------------------------------------------------------------------

Read = Callable[[Found], Logged | Unlogged]

FORMS: tuple[tuple[str, str, str, str, Read], ...] = (
    ("v3 put S1 x=1", "write a key (with a lease: v3 put S1 x=1 lease:7)", "put", PUT, put),
    ("v3 get S1 x", "read keys (also: a prefix revision:3, a to c serializable)", "get", GET, get),
    ("v3 delete S1 x", "delete keys (also: a prefix, a to c)", "delete", KEYS, delete),
    ("v3 txn S1 if version(x)=0 then put x=1 else get x", "run a transaction; join comparisons "
     "with `and`, and operations with commas", "txn", TXN, txn),
    ("v3 lease S1 grant 30", "grant a lease with a 30 s TTL (also: grant 30 id:7, keep-alive 7, "
     "timetolive 7, revoke 7, list)", "lease", LEASE, lease),
    ("v3 watch S1 x", "watch keys (also: a prefix revision:3)", "watch", WATCH, watch),
    ("v3 compact S1 5", "discard the history before revision 5", "compact",
     r"(?P<revision>\d+)", compact),
)  # fmt: skip
"""(example, description, verb, pattern for the arguments after the member, parser)."""
