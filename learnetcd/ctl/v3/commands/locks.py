"""Locks and elections: one program at a time does the work.

    $ learnetcd ctl lock backups ./make-backup         waits for the lock, runs it, frees the lock
    $ learnetcd ctl elect main 10.0.0.1                leads until Ctrl+C; others wait
    $ learnetcd ctl elect --listen main                shows each leader

The member does the waiting. This page has the lease that the lock or the leader hangs on: as long
as the command runs, a thread keeps it alive. If the command is killed or cut off, the lease ends
after its time to live, and the next client gets its turn.

Source: etcd 3.4 etcdctl/ctlv3/command/lock_command.go, elect_command.go.

Differs: `ctl` ends the lease with the command. etcdctl leaves it to expire.
"""

from __future__ import annotations

import os
import signal
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from threading import Event, Thread

from learnetcd.core.wire.rpcpb.election import (
    CampaignRequest,
    CampaignResponse,
    LeaderKey,
    LeaderRequest,
    LeaderResponse,
)
from learnetcd.core.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)
from learnetcd.core.wire.rpcpb.lock import LockRequest, LockResponse
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.ctl.call import Call
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.failures import Trouble
from learnetcd.ctl.v3.commands import keys
from learnetcd.ctl.v3.failures import error, misused
from learnetcd.ctl.v3.gateway import ask, ask_a_stream, listen
from learnetcd.ctl.v3.go_fields import quoted
from learnetcd.ctl.v3.output import show
from learnetcd.text import text_to_bytes

LOCK_TTL_S = 10
LEADER_TTL_S = 60
TRY_AGAIN_S = 0.5


# --- locks --------------------------------------------------------------------------------------


def lock(call: Call) -> None:
    """Wait for a lock. Hold it while a command runs, or until Ctrl+C."""
    if not call.arguments:
        raise misused("lock takes a lock name argument and an optional command to execute")
    name, *command = call.arguments
    ttl = call.number("ttl") if "ttl" in call.flags else LOCK_TTL_S
    with session(call, ttl) as own:
        request = LockRequest(text_to_bytes(name), own.lease)
        with until_interrupted():
            held = ask(call.client, "lock/lock", request, LockResponse, waits=True)
        if command:
            run(command, held)
        else:
            hold(call, held.key, own, "session expired")


def run(command: Sequence[str], held: LockResponse) -> None:
    """Run a command, and wait for its end. It decides itself what Ctrl+C means."""
    variables = {
        "ETCD_LOCK_KEY": os.fsdecode(held.key),
        "ETCD_LOCK_REV": str((held.header or ResponseHeader()).revision),
    }
    try:
        process = subprocess.Popen(
            [text_to_bytes(word) for word in command], env={**os.environ, **variables}
        )
    except FileNotFoundError:
        raise error(f"exec: {quoted(command[0])}: executable file not found in $PATH") from None
    except (OSError, ValueError) as trouble:
        raise error(getattr(trouble, "strerror", None) or str(trouble)) from None
    while process.returncode is None:
        with suppress(KeyboardInterrupt):
            process.wait()
    if process.returncode > 0:
        raise error(f"exit status {process.returncode}")
    if process.returncode < 0:
        raise error(f"signal: {signal.strsignal(-process.returncode)}".lower())


def hold(call: Call, key: bytes, own: Session, otherwise: str) -> None:
    """Show a key, and hold it until Ctrl+C; `otherwise`: the error if the lease ends before."""
    with suppress(KeyboardInterrupt):
        answer = ask(call.client, "kv/range", RangeRequest(key), RangeResponse)
        show(call, answer, keys.lines(call, answer))
        own.has_ended.wait()
        raise error(otherwise)


# --- elections ----------------------------------------------------------------------------------


def elect(call: Call) -> None:
    """Wait until this client leads, and lead until Ctrl+C; or show who leads."""
    if not 1 <= len(call.arguments) <= 2:
        raise misused("elect takes one election name argument and an optional proposal argument")
    name, *proposal = map(text_to_bytes, call.arguments)
    if call.is_on("listen"):
        if proposal:
            raise misused("proposal given but -l is set")
        observe(call, name)
        return
    if not proposal:
        raise misused("no proposal argument but -l not set")
    with session(call, LEADER_TTL_S) as own:
        request = CampaignRequest(name, own.lease, proposal[0])
        with until_interrupted():
            won = ask(call.client, "election/campaign", request, CampaignResponse, waits=True)
        hold(call, (won.leader or LeaderKey()).key, own, "elect: session expired")


def observe(call: Call, name: bytes) -> None:
    """Show each leader, and each of its proposals."""
    with suppress(KeyboardInterrupt):
        for leader in listen(call.client, "election/observe", LeaderRequest(name), LeaderResponse):
            answer = RangeResponse(leader.header, (leader.kv,) if leader.kv else ())
            show(call, answer, keys.lines(call, answer))
        raise error("elect: observer lost")


# --- the lease ----------------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class Session:
    """A lease that lives as long as the command runs."""

    lease: int
    has_ended: Event = field(default_factory=Event)
    """Set if the lease has ended nevertheless: the member was not reached in time."""


@contextmanager
def session(call: Call, ttl: int) -> Iterator[Session]:
    """Make a lease, and keep it alive until the block ends; then end it. SIGTERM is like Ctrl+C."""
    client = EndpointClient(call.settings)  # another thread uses it
    client.headers = call.client.headers
    granted = ask(client, "lease/grant", LeaseGrantRequest(ttl), LeaseGrantResponse)
    own, is_done = Session(granted.ID), Event()
    Thread(target=keep_alive, args=(client, own, granted.TTL, is_done), daemon=True).start()
    before = signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        yield own
    finally:
        signal.signal(signal.SIGTERM, before)
        is_done.set()
        with suppress(Trouble):  # without an answer, the lease expires
            ask(client, "lease/revoke", LeaseRevokeRequest(own.lease), LeaseRevokeResponse)


def keep_alive(client: EndpointClient, own: Session, ttl: int, is_done: Event) -> None:
    """Renew a lease whenever a third of its time is over."""
    request, ends_at, pause = LeaseKeepAliveRequest(own.lease), time.monotonic() + ttl, ttl / 3
    while not is_done.wait(pause) and time.monotonic() < ends_at:
        began = time.monotonic()
        try:
            answer = ask_a_stream(client, "lease/keepalive", request, LeaseKeepAliveResponse)
        except Trouble:
            pause = TRY_AGAIN_S
        else:
            ends_at, pause = began + answer.TTL, answer.TTL / 3
    own.has_ended.set()


@contextmanager
def until_interrupted() -> Iterator[None]:
    """Wait for one's turn; Ctrl+C is an error, because the client had none."""
    try:
        yield
    except KeyboardInterrupt:
        raise error("context canceled") from None
