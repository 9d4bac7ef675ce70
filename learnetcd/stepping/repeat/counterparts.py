"""Which function of the tiny edition does the work that a caption or a box is about."""

from __future__ import annotations

import sys

from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.etcd.tracing import clients, storage
from learnetcd.stepping.code_view.view import TracedStep
from learnetcd.stepping.repeat import raft, store
from learnetcd.stepping.repeat.excerpt import Excerpts
from learnetcd.stepping.repeat.real_step import READ_INDEX, CannotRepeatError, RealStep, lacks
from learnetcd.stepping.simulator.timeline import Timeline

HAS_TRIO = sys.platform != "emscripten"

COUNTERPARTS = {
    "election:campaign": "start_election",
    "election:become_candidate": "start_election",
    "election:handle_vote_request": "handle_vote_request",
    "election:count_vote": "count_vote",
    "election:become_leader": "count_vote",
    "election:become_follower": "step",
    "election:follow": "follow",
    "raft:Raft.handle_stale_term": "step",
    "replication:propose": "propose",
    "replication:append_as_leader": "propose",
    "replication:broadcast_heartbeat": "tick",
    "replication:send_append": "send_append",
    "replication:handle_heartbeat": "follow",
    "replication:handle_append": "handle_append",
    "replication:append_entries": "handle_append",
    "replication:truncate_on_conflict": "handle_append",
    "replication:reject_append": "handle_append",
    "replication:update_commit_index": "handle_append",
    "replication:handle_append_response": "handle_append_reply",
    "replication:handle_append_rejection": "handle_append_reply",
    "replication:handle_heartbeat_response": "handle_append_reply",
    "replication:advance_commit": "advance_commit",
    "compaction:send_snapshot": "send_append",
    "compaction:handle_snapshot": "handle_snapshot",
    "member:Member.__init__": "__init__",
    "recovery:recover": "__init__",
    "apply:apply_entry": "apply",
    "proposals:propose": "submit",
    "clients:expire": "submit",
    "clients:submit": "handle_key",
    "clients:reply": "handle_key",
    "clients:read": "handle_key",
    "v3_reads:read_from": "handle_key",
    "persistence:save": "write_and_sync",
    "send_after_sync:handle_saved": "write_and_sync",
    "snapshots:take_if_due": "take_snapshot",
    "snapshots:capture_snapshot": "take_snapshot",
    "snapshots:handle_saved": "compact",
    "snapshots:restore": "apply_committed",
}
"""By the full edition's module and function."""

RECOVERY_BOXES = {"load": "apply_committed", "read": "recover"}
"""The full edition does the work of both in one function."""

FEATURES = {
    "reads": READ_INDEX,
    "clients:serve_linearizable_reads": READ_INDEX,
    "clients:handle_read_index": READ_INDEX,
    "membership": "membership changes",
    "transfer": "leadership transfer",
    "expiry": "TTLs",
    "leases": "leases",
    "transaction": "transactions",
    "v3_watches": "watch streams",
    "clients:watch": "watch streams",
    "mvcc:Mvcc.compact": "old revisions",
    "mvcc:Mvcc.revoke": "leases",
    "progress": "flow control",
    "election:check_quorum": "CheckQuorum",
    "raft:Raft.step": "CheckQuorum",
}
"""What the tiny edition lacks, by the full edition's module or function."""

RULES = {
    "handle_vote_request": ("grant_vote", "promise"),
    "handle_append": ("accept_append", "truncate", "promise"),
    "advance_commit": ("commit", "count_self"),
    "write_and_sync": ("promise",),
    "__init__": ("remember_vote", "read_record"),
    "recover": ("remember_vote", "read_record"),
}
"""The rules that each function has built in. It would lie about a run in which one is off."""


def repeat(timeline: Timeline, traced: TracedStep) -> Excerpts:
    """Return the tiny edition's call for a step, followed by any that explain it."""
    real = RealStep.replay(timeline, traced)
    function = _counterpart(real, traced.symbol)
    config = real.after.config
    if config.parts.names:
        raise CannotRepeatError("does not run your code here")
    for rule in RULES.get(function, ()):
        if getattr(config.rules, rule).clauses != getattr(DEFAULT_RULES, rule).clauses:
            raise CannotRepeatError("cannot switch this rule off")
    try:
        return _repeat(real, function)
    except CannotRepeatError:
        raise
    except Exception as error:  # readers are invited to edit the tiny edition
        raise CannotRepeatError(f"fails here with {type(error).__name__}") from error


def _counterpart(real: RealStep, symbol: str) -> str:
    if real.box == "receive":
        return "handle_key"
    if real.box in RECOVERY_BOXES and real.has(storage.MemberStarted):
        return RECOVERY_BOXES[real.box]
    if isinstance(real.event, clients.RequestAnswered) and not real.box:
        store.request_of(real.event.request)  # or else it says what the tiny edition lacks
        if store.applied_requests(real):  # one caption covers both applying and responding
            return "execute" if HAS_TRIO else "apply"
    path, _, name = symbol.partition(":")
    module = path.rpartition(".")[2]
    place = f"{module}:{name}"
    if place not in COUNTERPARTS:
        raise lacks(FEATURES.get(place) or FEATURES.get(module, "such step"))
    if COUNTERPARTS[place] == "apply" and not store.applied_requests(real):
        return "apply_committed"  # a no-op never reaches the store
    return COUNTERPARTS[place]


def _repeat(real: RealStep, function: str) -> Excerpts:
    if function in raft.EXCERPTS:
        return (raft.repeat(real, function),)
    if function == "apply":
        return (store.repeat(real),)
    if not HAS_TRIO:
        raise CannotRepeatError("needs trio here, which a browser lacks")
    from learnetcd.stepping.repeat import member, wal  # lazy: they import trio

    return (member.STEPS | wal.STEPS)[function](real)
