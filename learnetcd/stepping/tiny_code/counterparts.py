"""Which function of the tiny edition does the work that a caption or a box is about."""

import sys

from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.etcd.tracing import clients, storage
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.tiny_code import raft, store
from learnetcd.stepping.tiny_code.real_step import (
    CHECK_QUORUM,
    READS_BY_LOG,
    CannotRepeatError,
    RealStep,
    lacks,
)
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Excerpts
from learnetcd.view_model.code.view import TracedStep

HAS_THREADS = sys.platform != "emscripten"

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

READS = ("reads", "clients:serve_linearizable_reads", "clients:handle_read_index")
"""The full edition's modules and functions for ReadIndex."""

FEATURES = {
    "membership": "membership changes",
    "transfer": "leadership transfer",
    "expiry": "TTLs",
    "leases": "leases",
    "transaction": "transactions",
    "v3_watches": "watch streams",
    "clients:watch": "watch streams",
    "mvcc:Mvcc.compact": "old revisions",
    "mvcc:Mvcc.revoke": "leases",
    "progress": "limit on unanswered messages",
    "election:check_quorum": CHECK_QUORUM,
    "raft:Raft.step": CHECK_QUORUM,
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


def repeat(timeline: Timeline, traced: TracedStep, shown_step: int = 0) -> Excerpts:
    """Return the tiny edition's call for a step, followed by any that explain it.

    Its notes are true at `shown_step`, if the picture has gone on to that.
    """
    real = RealStep.replay(timeline, traced, shown_step)
    function = _counterpart(real, traced.symbol)
    config = real.after.config
    if config.parts.names:
        raise CannotRepeatError("does not run your code here")
    for rule in RULES.get(function, ()):
        if getattr(config.rules, rule).clauses != getattr(DEFAULT_RULES, rule).clauses:
            raise CannotRepeatError("always follows the rule that is off here")
    try:
        return _repeat(real, function)
    except CannotRepeatError:
        raise
    except Exception as error:  # readers are invited to edit the tiny edition
        raise CannotRepeatError(f"fails here with {type(error).__name__}") from error


def raft_method(traced: TracedStep) -> str:
    """The method of the tiny Raft that does a step's work, even if it cannot repeat it; or ""."""
    function = COUNTERPARTS.get(_place(traced.symbol))
    return f"Raft.{function}" if function in raft.EXCERPTS else ""


def _place(symbol: str) -> str:
    """A symbol without its package."""
    path, _, name = symbol.partition(":")
    return f"{path.rpartition('.')[2]}:{name}"


def _counterpart(real: RealStep, symbol: str) -> str:
    if real.box == "receive":
        return "handle_key"
    if real.box in RECOVERY_BOXES and real.has(storage.MemberStarted):
        return RECOVERY_BOXES[real.box]
    if isinstance(real.event, clients.RequestAnswered) and not real.box:
        store.request_of(real.event.request)  # or else it says what the tiny edition lacks
        if store.applied_requests(real):  # one caption covers both applying and responding
            return "execute" if HAS_THREADS else "apply"
    place = _place(symbol)
    module, _, _ = place.partition(":")
    if place in READS or module in READS:
        raise CannotRepeatError(READS_BY_LOG)
    if place not in COUNTERPARTS:
        raise lacks(FEATURES.get(place) or FEATURES.get(module, ""))
    if COUNTERPARTS[place] == "apply" and not store.applied_requests(real):
        return "apply_committed"  # a no-op never reaches the store
    return COUNTERPARTS[place]


def _repeat(real: RealStep, function: str) -> Excerpts:
    if function in raft.EXCERPTS:
        return (raft.repeat(real, function),)
    if function == "apply":
        return (store.repeat(real),)
    if not HAS_THREADS:
        raise CannotRepeatError("needs a thread here, which a browser lacks")
    from learnetcd.stepping.tiny_code import member, wal  # lazy: they import trio

    steps = member.STEPS | wal.STEPS
    excerpts = steps[function](real)
    if real.box == "load" and real.after.raft.log.snapshot_index:
        return *steps["recover"](real), *excerpts  # unlike etcd's, its snapshot is in its WAL
    return excerpts
