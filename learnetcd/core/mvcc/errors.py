"""Errors: why the key space refuses a request.

    etcdserver: requested lease not found          what the client reads
    there is no lease 9                            why: `because`

The codes and texts of all errors of the v3 interface stand in `learnetcd.core.wire.rpcpb.errors`.
What is refused by a rule also keeps the verdict of that rule, with the facts that it looked at.

These errors depend on the content of the store alone. So all members that apply the same request
get the same error.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from learnetcd.core.tracing import Rule, Verdict
from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status

INVALID_SORT = Status(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option")
"""Differs: an unknown sort_target is refused, in etcd 3.5's words. It ends the process of 3.4."""

LONG_NAME = Status(Code.INVALID_ARGUMENT, "etcdserver: name is too long")
"""Differs: a name that etcd's database can't hold ends all members of etcd 3.4."""

EMPTY_ALARM = Status(Code.INVALID_ARGUMENT, "etcdserver: an alarm needs a member or a type")
"""Differs: an alarm without a member and a type is refused. etcd's database has no key for it."""

EMPTY_WATCH = Status(Code.INVALID_ARGUMENT, "mvcc: watcher range is empty")
"""No error of a call: the reason for which a watcher is canceled."""


class RefusedByRule(Refused):
    """The key space does not allow the request."""

    def __init__(self, status: Status, verdict: Verdict[Any]) -> None:
        super().__init__(status)
        self.verdict = verdict

    def because(self) -> str:
        """The reason in words, with the revisions and names in question."""
        return self.verdict.because()

    # Two errors that say the same are the same, as with every other part of an answer.

    def __eq__(self, other: object) -> bool:
        return isinstance(other, RefusedByRule) and self.status == other.status

    def __hash__(self) -> int:
        return hash(self.status)


def require_by(errors: Mapping[str, Status], rule: Rule[Any], facts: object) -> None:
    """Raise the error of the first clause that does not hold; `errors` has one for each name."""
    if not rule.allows(facts):
        verdict = rule.verdict(facts)
        raise RefusedByRule(errors[verdict.unmet[0].name], verdict)
