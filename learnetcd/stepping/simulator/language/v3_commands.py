"""The arguments of the v3 commands, which follow the verb and the member.

    v3 put S1 a=1 lease:7                                  PutRequest
    v3 get S1 a prefix revision:3                          RangeRequest, from a to b
    v3 txn S1 if version(a)=0 then put a=1 else get a      TxnRequest
    v3 lease S1 grant 30                                   LeaseGrantRequest

The vocabulary follows `etcdctl`, which is how most people first use this API.

Left out: nested transactions, and comparisons on a key range.
"""

import re
from collections.abc import Callable
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_descriptions import COMPARE_SYMBOLS
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest
from learnetcd.etcd.store_v3.key_range import end_of_prefix
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RequestOp,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseLeasesRequest,
    LeaseRevokeRequest,
    LeaseTimeToLiveRequest,
)
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator.language.corrections import Grammar, explain, extract_keywords
from learnetcd.stepping.simulator.language.form import MEMBER
from learnetcd.stepping.simulator.language.limits import LEASE_TTL, NUMBER

KEYS = r"(?P<key>[^ =,]+)(?: (?P<prefix>prefix)| to (?P<end>[^ =,]+))?"
"""A single key, a prefix, or a range from one key to another."""
PUT = r"(?P<key>[^ =,]+)=(?P<value>[^ ,]*)(?: lease:(?P<lease>\d+))?"
GET = rf"{KEYS}(?: revision:(?P<revision>\d+))?(?:(?P<serializable> serializable)| linearizable)?"
WATCH = rf"{KEYS}(?: revision:(?P<revision>\d+))?"
COMPARE = (
    r"(?P<target>version|create|mod|value|lease)\((?P<key>[^ )]+)\)(?P<result>[=<>]|!=)"
    r"(?P<wanted>\S*)"
)
TXN = r"(?:if (?P<compare>.+?) )?then (?P<success>.+?)(?: else (?P<failure>.+))?"
LEASE = r"(?P<verb>grant|keep-alive|timetolive|revoke) (?P<number>\d+)(?: id:(?P<id>\d+))?|list"

RESULTS = {symbol: result for result, symbol in COMPARE_SYMBOLS.items()}
FIELDS = {"create": "create_revision", "mod": "mod_revision"}
"""The comparison fields whose names differ from their target's."""

RegexMatch = re.Match[str]


def parse_put(match: RegexMatch) -> PutRequest:
    """Parse `a=1 lease:7`."""
    lease = NUMBER.parse(match["lease"] or 0)
    return PutRequest(match["key"].encode(), match["value"].encode(), lease)


def parse_key_range(match: RegexMatch) -> tuple[bytes, bytes]:
    """Return a request's `key` and `range_end`. The end is empty for a single key."""
    key = match["key"].encode()
    if match["prefix"]:
        return key, end_of_prefix(key)
    return key, (match["end"] or "").encode()


def parse_get(match: RegexMatch) -> RangeRequest:
    """Parse `a prefix revision:3 serializable`."""
    revision = NUMBER.parse(match["revision"] or 0)
    serializable = bool(match["serializable"])
    return RangeRequest(*parse_key_range(match), revision=revision, serializable=serializable)


def parse_delete(match: RegexMatch) -> DeleteRangeRequest:
    """Parse `a to c`."""
    return DeleteRangeRequest(*parse_key_range(match))


def parse_watch(match: RegexMatch) -> WatchCreateRequest:
    """Parse `a prefix revision:3`."""
    revision = NUMBER.parse(match["revision"] or 0)
    return WatchCreateRequest(*parse_key_range(match), start_revision=revision)


def parse_compact(match: RegexMatch) -> CompactionRequest:
    """Parse the revision at which to compact."""
    return CompactionRequest(NUMBER.parse(match["revision"]))


def parse_lease(match: RegexMatch) -> LoggedRequest | UnloggedRequest:
    """Parse `grant 30 id:7`, `keep-alive 7`, `timetolive 7`, `revoke 7`, `list`."""
    if match["id"] and match["verb"] != "grant":
        raise UserError(f"Only `grant` takes 'id:'. Put the ID directly after {match['verb']!r}.")
    match match["verb"]:
        case "grant":
            ttl = LEASE_TTL.parse(match["number"])
            return LeaseGrantRequest(ttl, NUMBER.parse(match["id"] or 0))
        case "keep-alive":
            return LeaseKeepAliveRequest(NUMBER.parse(match["number"]))
        case "timetolive":
            return LeaseTimeToLiveRequest(NUMBER.parse(match["number"]), keys=True)
        case "revoke":
            return LeaseRevokeRequest(NUMBER.parse(match["number"]))
        case _:
            return LeaseLeasesRequest()


# --- transactions -------------------------------------------------------------------------------


def parse_txn(match: RegexMatch) -> TxnRequest:
    """Parse `if version(a)=0 and value(b)=1 then put a=1, delete b else get a`."""
    conditions = match["compare"].split(" and ") if match["compare"] else []
    success = parse_operations(match["success"])
    failure = parse_operations(match["failure"] or "")
    return TxnRequest(tuple(map(parse_comparison, conditions)), success, failure)


def parse_comparison(text: str) -> Compare:
    """Parse `version(a)=0`; the words before the parenthesis are those of `etcdctl txn`."""
    match = re.fullmatch(COMPARE, text)
    if match is None:
        raise UserError(f"{text!r} is not a valid comparison{explain(text, COMPARISONS)}")
    target, operand = match.group("target", "wanted")
    if operand.startswith("="):
        raise UserError(f"Found '{match['result']}=' in {text!r}, expected one of =, !=, <, >.")
    if target != "value" and not operand.isdecimal():
        raise UserError(f"Expected a number to compare {target}() with, found {operand!r}.")
    value = operand.encode() if target == "value" else NUMBER.parse(operand)
    return Compare(
        RESULTS[match["result"]],
        CompareTarget[target.upper()],
        match["key"].encode(),
        **{FIELDS.get(target, target): value},  # type: ignore[arg-type]  # each field has its type
    )


def parse_operations(text: str) -> tuple[RequestOp, ...]:
    """Parse `put a=1, delete b`."""
    return tuple(parse_operation(part) for part in text.split(", ") if part)


def parse_operation(text: str) -> RequestOp:
    """Parse `put a=1`, `get a`, or `delete a`."""
    verb, _, arguments = text.partition(" ")
    if verb == "put" and (match := re.fullmatch(PUT, arguments)):
        return RequestOp(request_put=parse_put(match))
    if verb == "get" and (match := re.fullmatch(GET, arguments)):
        return RequestOp(request_range=parse_get(match))
    if verb == "delete" and (match := re.fullmatch(KEYS, arguments)):
        return RequestOp(request_delete_range=parse_delete(match))
    raise UserError(f"{text!r} is not a valid operation{explain(text, OPERATIONS)}")


def _build_grammar(patterns: list[str], examples: list[str]) -> Grammar:
    def accepts(text: str) -> bool:
        return any(re.fullmatch(pattern, text) for pattern in patterns)

    return Grammar(accepts, extract_keywords(patterns), examples)


COMPARISONS = _build_grammar([COMPARE], ["version(a)=0", "value(a)=1", "mod(a)<5"])
OPERATIONS = _build_grammar(
    [f"put {PUT}", f"get {GET}", f"delete {KEYS}"], ["put a=1", "get a", "delete a"]
)


# --- all of them --------------------------------------------------------------------------------

RequestParser = Callable[[RegexMatch], LoggedRequest | UnloggedRequest]


class RequestForm(NamedTuple):
    """One kind of v3 command, which is typed as `v3 VERB MEMBER ARGUMENTS`."""

    example: str
    meaning: str
    verb: str
    arguments: str
    """A regular expression for the words after the member."""
    parse: RequestParser

    @property
    def pattern(self) -> str:
        """A regular expression for all that follows `v3`, including an optional `as:alice`."""
        return rf"{self.verb} {MEMBER} (?:{self.arguments})(?: as:(?P<caller>[^ ]+))?"


FORMS: tuple[RequestForm, ...] = (
    RequestForm("v3 put S1 x=1", "write a key (with a lease: v3 put S1 x=1 lease:7)",
         "put", PUT, parse_put),
    RequestForm("v3 get S1 x", "read keys (also: a prefix revision:3, a to c serializable)",
         "get", GET, parse_get),
    RequestForm("v3 delete S1 x", "delete keys (also: a prefix, a to c)",
         "delete", KEYS, parse_delete),
    RequestForm("v3 txn S1 if version(x)=0 then put x=1 else get x",
         "run a transaction; join comparisons with `and`, and operations with commas",
         "txn", TXN, parse_txn),
    RequestForm("v3 lease S1 grant 30",
         "grant a lease with a 30 s TTL "
         "(also: grant 30 id:7, keep-alive 7, timetolive 7, revoke 7, list)",
         "lease", LEASE, parse_lease),
    RequestForm("v3 watch S1 x", "watch keys (also: a prefix revision:3)",
         "watch", WATCH, parse_watch),
    RequestForm("v3 compact S1 5", "discard the history before revision 5",
         "compact", r"(?P<revision>\d+)", parse_compact),
)  # fmt: skip
