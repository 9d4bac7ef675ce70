"""Trace events, which describe a run as it happens, and rules that can explain their decisions.

A *trace event* records something that happened ("S3 rejects S2's RequestVote"). The code emits one,
in a single line, after every state change that a teacher would point out. A *rule* is a tuple of
named clauses. A decision and its explanation evaluate the same clauses, so they cannot contradict
each other.

This package is the lowest layer: it depends on no other package, and every other package may import
it.

Modules, in reading order: `rule`, `event`, then the event types: `elections`, `replication`,
`membership`, `storage`, `clients`, `v3`; and `guard` and `log_lines`.
"""

from learnetcd.etcd.tracing.event import TraceEvent, Tracer, discard, join_member_names
from learnetcd.etcd.tracing.rule import Clause, Rule, Verdict
from learnetcd.util.text import member_name

__all__ = [
    "Clause",
    "Rule",
    "TraceEvent",
    "Tracer",
    "Verdict",
    "discard",
    "join_member_names",
    "member_name",
]
