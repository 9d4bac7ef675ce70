"""The checks of the exercise `fenced_update`: who held the v3 lock, and with which tokens."""

from dataclasses import dataclass
from itertools import pairwise

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, V3MemberResponse
from learnetcd.etcd.tracing.v3 import LeaseEnded
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.cluster.request import status_of
from learnetcd.stepping.simulator.decisions import PauseClient
from learnetcd_lessons.chapters.leases_locks_and_fencing_tokens.checks import (
    NOT_SAVED,
    RELEASED,
    STILL_HELD,
    STOLEN,
    TTL_S,
    check_writes_are_fenced,
    lock_acquisition_steps,
)
from learnetcd_lessons.checks.client_programs.direct_connection import SAVED
from learnetcd_lessons.checks.client_programs.requests import ME, own_requests, own_revisions
from learnetcd_lessons.checks.run import Run


@dataclass(frozen=True, slots=True)
class Save:
    """An attempt to write to the storage."""

    name: str
    token: int
    is_accepted: bool
    step: int
    acquired_in: int
    """The step in which its client last acquired the lock before it, or 0."""


def check_v3_lock_fenced(run: Run, result: object) -> str:
    """The lock has a lease, is taken and released properly, and fences the program's save."""
    return (
        _check_lock(run)
        or check_writes_are_fenced(run)
        or _check_rejections(run)
        or _check_completion(run)
    )


def check_order_of_steps(run: Run, result: object) -> str:
    """The program saves before it releases the lock, and releases exactly its own."""
    own = own_revisions(run)
    own_saves = [save for save in _saves(run) if save.name == ME]
    for before, after in pairwise(_lock_history(run)):
        release = own.get(after.mod_revision)
        if release is None or after.version:  # a deletion has version 0
            continue
        if before.value != ME.encode():
            return RELEASED
        if any(save.acquired_in < release.asked_in < save.step for save in own_saves):
            return "your program saved after it had released the lock."
    if _has_lock_expired(run) and not run.decisions_of_type(PauseClient):
        return "your program let its lease expire, instead of releasing the lock."
    return ""


def explain_token(run: Run) -> str:
    """Say what the program used as its token, unless that was the revision of its acquisition."""
    acquisitions = {kv.mod_revision for kv in _lock_history(run) if kv.value == ME.encode()}
    tokens = [save.token for save in _saves(run) if save.name == ME]
    wrong = [token for token in tokens if token and token not in acquisitions]
    if not (wrong and acquisitions):
        return ""
    token = wrong[0]
    acquired = f"You acquired the lock in revision {max(acquisitions)}"
    if token > run.world.member(1).v3.store.keys.current_revision and token in _own_leases(run):
        return (
            f"Your token, {token}, is a lease's ID, which says nothing about the order of holders."
        )
    if token < max(acquisitions):
        return f"{acquired}. An earlier number, such as {token}, may be below an earlier holder's."
    return f"{acquired}. A later number, such as {token}, may reach that of a later holder."


def _check_lock(run: Run) -> str:
    for record in own_requests(run):
        match record.request:
            case V3Request(LeaseGrantRequest(TTL=ttl)) if ttl != TTL_S:
                return f"your lease has a TTL of {ttl} s; expected {TTL_S} s."
    history = _lock_history(run)
    if any(kv.value == ME.encode() and not kv.lease for kv in history):
        return "your lock has no lease, so it would stay forever if your program crashed."
    own = own_revisions(run)
    lease_ends = {end.event.revision for end in run.events(LeaseEnded)}
    for before, after in pairwise(history):
        is_foreign = before.version and before.mod_revision not in own
        if is_foreign and after.mod_revision in own and after.mod_revision not in lease_ends:
            return STOLEN if after.version else RELEASED  # a deletion has version 0
    return ""


def _check_rejections(run: Run) -> str:
    """The storage rejects a holder only because of a later one."""
    previous: Save | None = None
    for save in _saves(run):
        if save.is_accepted:
            previous = save
        elif previous and previous.acquired_in < save.acquired_in:
            if save.name == ME:
                return (
                    f"the storage rejected your token {save.token}, although {previous.name}, who "
                    f"saved with {previous.token}, held the lock before you."
                )
            return (
                f"{save.name} held the lock after you, but the storage rejected its token "
                f"{save.token} because of your {previous.token}."
            )
    return ""


def _check_completion(run: Run) -> str:
    """The program has tried to save, unless a pause cost it the lock, and no longer holds it."""
    history = _lock_history(run)
    savers = {save.name for save in _saves(run)}
    was_paused = "elm" in savers or run.decisions_of_type(PauseClient)
    if not any(kv.value == ME.encode() for kv in history) and ME not in savers:
        return "your program ended without ever acquiring the lock. Keep trying until it has."
    if ME not in savers and not (was_paused and _has_lock_expired(run)):
        return NOT_SAVED
    return STILL_HELD if history and history[-1].value == ME.encode() else ""


def _has_lock_expired(run: Run) -> bool:
    own = own_revisions(run)
    return any(
        before.value == ME.encode() and after.mod_revision not in own
        for before, after in pairwise(_lock_history(run))
    )


def _lock_history(run: Run) -> list[KeyValue]:
    """The states of the key `lock`, oldest first."""
    history = [record.kv for record in run.world.member(1).v3.store.keys.history(b"lock")]
    history.reverse()
    return history


def _saves(run: Run) -> list[Save]:
    saves = []
    for record in run.world.clients.values():
        if isinstance(record.request, KeyRequest) and record.request.key == f"/{SAVED}":
            token, _, name = record.request.value.partition(":")
            steps = [step for step in lock_acquisition_steps(run, name) if step < record.asked_in]
            is_accepted = status_of(record) == "ok"
            saves.append(
                Save(name, int(token), is_accepted, record.asked_in, max(steps, default=0))
            )
    return saves


def _own_leases(run: Run) -> set[int]:
    answers = (record.answer for record in own_requests(run))
    responses = (answer.response for answer in answers if isinstance(answer, V3MemberResponse))
    return {response.ID for response in responses if isinstance(response, LeaseGrantResponse)}
