"""Single calls of the leader's side of log replication, checked as in `raft_calls`."""

from collections.abc import Callable
from copy import copy
from itertools import product
from random import Random
from types import ModuleType
from unittest.mock import patch

from learnetcd_lessons.checks.raft_calls import LOG, TERM, BoundMethod, Instance

PEER = "S2"
BATCH_SIZE = 2
USE_METHODS = (
    "Here, a snapshot (chapter 12) replaces entry 1. `log.term_at` and `log.after` allow for that."
)


def check_send(module: ModuleType) -> str:
    """A request begins at the peer's next index, and carries as many entries as fit."""
    for discarded, next_index, match_index in product((0, 1), range(1, len(LOG) + 2), (0, 1)):
        if match_index >= next_index:
            continue
        raft = _new_leader(module, next_index, match_index)
        raft.log.compact(module.Snapshot(discarded, raft.log.term_at(discarded), ""))
        with patch.object(module, "MAX_ENTRIES", BATCH_SIZE):
            mistake = _check_send_call(module, raft, raft.send_append, PEER)
        if mistake := mistake or _check_batch(raft, next_index):
            return f"{mistake} {USE_METHODS}" if 0 < discarded < next_index else mistake
    return ""


def _check_send_call(module: ModuleType, raft: Instance, method: BoundMethod, peer: str) -> str:
    """Find what can stop replication. `_check_batch` finds what only wastes time."""
    log = raft.log
    indexes = raft.next_index[peer], raft.match_index[peer]
    next_index, _ = indexes
    situation = _describe_leader(raft, peer)
    sent = _call(raft, peer, method, peer)
    if next_index <= log.snapshot.index:
        if [type(body) for body in sent] == [module.InstallSnapshot, module.AppendEntries]:
            return ""
        return f"{situation} A snapshot has replaced that entry. Keep the stub's first branch."
    if len(sent) != 1 or not isinstance(sent[0], module.AppendEntries):
        got = " and ".join(type(body).__name__ for body in sent) or "nothing"
        reason = "" if sent else " Even a peer that lacks nothing needs a heartbeat."
        return f"{situation} Expected one AppendEntries for {peer}, but it gets {got}.{reason}"
    if (raft.next_index[peer], raft.match_index[peer]) != indexes:
        return f"{situation} Only a reply may change its indexes, because a request can be lost."
    request = sent[0]
    if not isinstance(request.entries, list):
        return f"{situation} Expected a list of entries, but got {request.entries!r}."
    previous = request.previous_index
    carried = [entry.index for entry in request.entries]
    situation += f" The request has `previous_index={previous}`, and the entries {carried}."
    if next_index <= log.last.index and next_index not in carried:
        return f"{situation} It leaves out entry {next_index}, the next one that {peer} needs."
    if carried and previous != carried[0] - 1:
        return f"{situation} The previous entry is the one just before the first that is sent."
    if not log.snapshot.index <= previous < next_index:
        return f"{situation} Expected the entry before the next index, {next_index - 1}."
    if request.previous_term != log.term_at(previous):
        return (
            f"{situation} Expected that entry's term, {log.term_at(previous)}, as "
            f"`previous_term`, but got {request.previous_term}."
        )
    if request.commit_index != raft.commit_index:
        return (
            f"{situation} Expected the leader's commit index, {raft.commit_index}, "
            f"but got {request.commit_index}."
        )
    return ""


def _check_batch(raft: Instance, next_index: int) -> str:
    if next_index <= raft.log.snapshot.index:
        return ""
    request = raft.outbox[0].body
    expected = list(range(next_index, len(LOG) + 1))[:BATCH_SIZE]
    carried = [entry.index for entry in request.entries]
    if (request.previous_index, carried) == (next_index - 1, expected):
        return ""
    return (
        f"{_describe_leader(raft, PEER)} `MAX_ENTRIES` is {BATCH_SIZE}. Expected "
        f"`previous_index={next_index - 1}` and the entries {expected}, but got "
        f"{request.previous_index} and {carried}. Begin at the next index, and send what fits."
    )


def check_reply(module: ModuleType) -> str:
    """Only a success counts toward a commit, and only a reply with news causes a request."""
    last = len(LOG)
    for next_index, match_index in (last, 0), (2, 0), (3, 2), (last + 1, last):
        for success, index in product((False, True), range(last + 1)):
            raft = _new_leader(module, next_index, match_index)
            reply = module.AppendEntriesReply(success, index)
            if mistake := _check_reply_call(module, raft, raft.handle_append_reply, PEER, reply):
                return mistake
    return ""


def _check_reply_call(
    _module: ModuleType, raft: Instance, method: BoundMethod, peer: str, reply: Instance
) -> str:
    old_next, old_match = raft.next_index[peer], raft.match_index[peer]
    situation = f"{_describe_leader(raft, peer)} {peer}, at match index {old_match}, sends {reply}."
    sent = _call(raft, peer, method, peer, reply)
    check = _check_success if reply.success else _check_rejection
    if mistake := check(raft, peer, reply.index, old_next, old_match):
        return f"{situation} {mistake}"
    next_index = raft.next_index[peer]
    has_moved = next_index > old_next if reply.success else next_index < old_next
    if has_moved and next_index <= raft.log.last.index and not sent:
        return (
            f"{situation} {peer} now needs entry {next_index}, but has to wait for the next "
            "heartbeat. Send it at once."
        )
    if sent and (next_index, raft.match_index[peer]) == (old_next, old_match):
        return (
            f"{situation} That changes neither index, but {raft.name} sends another request. "
            "A reply without news needs none, because its request has been followed up already."
        )
    return ""


def _check_success(raft: Instance, peer: str, index: int, old_next: int, old_match: int) -> str:
    next_index, match_index = raft.next_index[peer], raft.match_index[peer]
    if match_index != max(old_match, index):
        mistake = f"Expected match index {max(old_match, index)}, but got {match_index}."
        if index < old_match:
            return f"{mistake} This reply is late, and {peer} still has what it has confirmed."
        return f"{mistake} The reply confirms the log up to entry {index}, and no further."
    # It may also skip whatever else the peer has confirmed.
    lowest = max(index + 1, min(old_next, match_index + 1))
    if next_index < lowest:
        return (
            f"The next index is then {next_index}, so {raft.name} would send entries that "
            f"{peer} has confirmed. Expected {max(old_next, index + 1)}."
        )
    if next_index > max(old_next, match_index + 1):
        return f"The next index is then {next_index}, which skips an unconfirmed entry."
    trial = copy(raft)
    trial.outbox = []
    trial.advance_commit()
    if trial.commit_index != raft.commit_index:
        return f"A majority now has entry {trial.commit_index}. Call `advance_commit` to commit it."
    return ""


def _check_rejection(raft: Instance, peer: str, index: int, old_next: int, old_match: int) -> str:
    next_index = raft.next_index[peer]
    if raft.match_index[peer] != old_match:
        return (
            f"The match index changes to {raft.match_index[peer]}, but a rejection's index is "
            "only a suggestion. It confirms nothing, and takes nothing back."
        )
    if next_index > max(old_next, old_match + 1):
        return f"The next index rises to {next_index}. This rejection is late, so ignore it."
    if next_index < 1:
        return f"The next index falls to {next_index}, but the first entry has index 1."
    # A design may ignore a suggestion to resend what the peer has confirmed.
    if old_match <= index < old_next - 1 and next_index >= old_next:
        return (
            f"The next index stays at {old_next}, so {peer} will reject the next request too. "
            f"It suggests entry {index} as the previous entry."
        )
    return ""


LEADER_CALL_CHECKS: dict[str, Callable[..., str]] = {
    "send_append": _check_send_call,
    "handle_append_reply": _check_reply_call,
}
"""Like `raft_calls.CALL_CHECKS`."""


def _new_leader(module: ModuleType, next_index: int, match_index: int) -> Instance:
    entries = [module.Entry(index, term, f"x={index}") for index, term in enumerate(LOG, 1)]
    raft = module.Raft("S1", [PEER, "S3"], [module.HardState(TERM, "S1"), *entries], Random(1))
    raft.role = "leader"
    raft.leader = raft.name
    raft.next_index = {PEER: next_index, "S3": len(LOG)}
    raft.match_index = {PEER: match_index, "S3": 0}
    raft.commit_index = match_index if raft.log.term_at(match_index) == TERM else 1
    return raft


def _describe_leader(raft: Instance, peer: str) -> str:
    last_index = raft.log.last.index
    log = f"ends with entry {last_index}" if last_index else "is empty"
    return f"{raft.name}'s log {log}, and {peer}'s next index is {raft.next_index[peer]}."


def _call(raft: Instance, peer: str, method: BoundMethod, *arguments: object) -> list[Instance]:
    """Call a method, and return what it sends to one peer."""
    earlier = len(raft.outbox)
    method(*arguments)
    return [message.body for message in raft.outbox[earlier:] if message.receiver == peer]
