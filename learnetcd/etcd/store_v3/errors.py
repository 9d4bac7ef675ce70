"""Errors: why the key space rejects a request.

    etcdserver: requested lease not found          what the client reads
    there is no lease 9                            why: `because`

The codes and messages of all v3 errors are defined in `learnetcd.etcd.wire.rpcpb.errors`. An error
raised by a rule also carries the rule's verdict, including the facts that it examined.

These errors depend only on the contents of the store, so every member that applies the same request
gets the same error.
"""

from collections.abc import Mapping
from typing import Any

from learnetcd.etcd.tracing import Rule, Verdict
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status

INVALID_SORT = Status(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option")
"""Differs: an unknown sort_target is rejected with etcd 3.5's error. It crashes etcd 3.4."""

NAME_TOO_LONG = Status(Code.INVALID_ARGUMENT, "etcdserver: name is too long")
"""Differs: a name too long for the database is rejected. It crashes all etcd 3.4 members."""

EMPTY_ALARM = Status(Code.INVALID_ARGUMENT, "etcdserver: an alarm needs a member or a type")
"""Differs: an alarm with no member and no type is rejected. etcd's database cannot store it."""

EMPTY_WATCH = Status(Code.INVALID_ARGUMENT, "mvcc: watcher range is empty")
"""Not an RPC error, but the reason given when a watcher is canceled."""


class RuleViolationError(RpcError):
    """The key space does not allow the request."""

    def __init__(self, status: Status, verdict: Verdict[Any]) -> None:
        super().__init__(status)
        self.verdict = verdict

    def because(self) -> str:
        """Explain the rejection, naming the revisions and names involved."""
        return self.verdict.because()

    # Compare by value, like every other part of a response.

    def __eq__(self, other: object) -> bool:
        return isinstance(other, RuleViolationError) and self.status == other.status

    def __hash__(self) -> int:
        return hash(self.status)


def enforce_rule(errors: Mapping[str, Status], rule: Rule[Any], facts: object) -> None:
    """Raise the error for the first failing clause. `errors` maps clause names to errors."""
    if not rule.allows(facts):
        verdict = rule.verdict(facts)
        raise RuleViolationError(errors[verdict.unmet[0].name], verdict)
