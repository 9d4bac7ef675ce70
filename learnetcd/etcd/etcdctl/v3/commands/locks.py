"""Locks and elections: one program at a time does the work.

    $ learnetcd etcdctl lock backups ./make-backup     waits for the lock, runs it, frees the lock
    $ learnetcd etcdctl elect main 10.0.0.1            leads until Ctrl+C; others wait
    $ learnetcd etcdctl elect --listen main            shows each leader

The client puts a key into the queue (`learnetcd.etcd.api_v3.lock_queue`), attached to the lease of
its `session`, and watches the key ahead. No member keeps any state for it, so after a failure it
simply continues at the next one. If the client is killed or partitioned, its lease expires, and the
next client gets its turn.

Source: etcd 3.4 etcdctl/ctlv3/command/lock_command.go, elect_command.go;
clientv3/concurrency.

Differs: `ctl` ends the lease with the command. etcdctl leaves it to expire.
"""

import os
import signal
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from learnetcd.etcd.api_v3 import lock_queue
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.commands import keys, watch_command
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request, stream_responses
from learnetcd.etcd.etcdctl.v3.output import show
from learnetcd.etcd.etcdctl.v3.session import RETRY_S, Session, send_until_response, session
from learnetcd.etcd.etcdctl.v3.supervision import has_lease_time_left
from learnetcd.etcd.wire.rpcpb.kv import (
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lock import LockResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import (
    FilterType,
    WatchCreateRequest,
    WatchRequest,
    WatchResponse,
)
from learnetcd.util.text import go_quote, text_to_bytes

LOCK_TTL_S = 10
LEADER_TTL_S = 60
WATCH_S = 3.0
"""How often a waiting client rechecks, since a frozen or partitioned member sends no events."""


# --- locks --------------------------------------------------------------------------------------


def lock(call: Call) -> None:
    """Wait for a lock. Hold it while a command runs, or until Ctrl+C."""
    if not call.arguments:
        raise bad_arguments_error(
            "lock takes a lock name argument and an optional command to execute"
        )
    name, *command = call.arguments
    ttl = call.number("ttl") if "ttl" in call.flags else LOCK_TTL_S
    with session(call, ttl) as lock_session:
        held = wait_for_turn(
            call,
            lock_session,
            text_to_bytes(name),
            value=b"",
            expired_message="mutex: session is expired",
        )
        if command:
            run(call, command, held, lock_session)
        else:
            hold(call, held.key, lock_session, "session expired")


def run(call: Call, command: Sequence[str], held: LockResponse, lock_session: Session) -> None:
    """Run a command while the lock is held."""
    variables = {
        "ETCD_LOCK_KEY": os.fsdecode(held.key),
        "ETCD_LOCK_REV": str((held.header or ResponseHeader()).revision),
    }
    try:
        exit_code = host().run_command(command, variables, lock_session)
    except FileNotFoundError:
        raise error(f"exec: {go_quote(command[0])}: executable file not found in $PATH") from None
    except (OSError, ValueError) as failure:
        raise error(getattr(failure, "strerror", None) or str(failure)) from None
    if exit_code is None:
        raise error(
            "session expired: the lock's lease could not be renewed, so the command was stopped "
            "(a longer --ttl survives longer outages)"
        )
    if exit_code > 0:
        own_exit_code = exit_code if call.emulates_etcd_3_6 else 1
        raise error(f"exit status {exit_code}", own_exit_code)
    if exit_code < 0:  # the negated number of the signal that ended it
        raise error(f"signal: {signal.strsignal(-exit_code)}".lower())


def hold(call: Call, key: bytes, lock_session: Session, expired_message: str) -> None:
    """Print a key and hold it until Ctrl+C; fail with `expired_message` if the lease ends first."""
    with suppress(KeyboardInterrupt):
        response = send_until_response(
            call, "kv/range", RangeRequest(key), RangeResponse, lock_session.seconds_left
        )
        if response.kvs and lock_session.seconds_left > 0:
            show(call, response, keys.format_response(call, response))
            lock_session.wait_until_invalid()
        raise error(expired_message)


# --- elections ----------------------------------------------------------------------------------


def elect(call: Call) -> None:
    """Wait until this client leads, and lead until Ctrl+C; or show who leads."""
    if not 1 <= len(call.arguments) <= 2:
        raise bad_arguments_error(
            "elect takes one election name argument and an optional proposal argument"
        )
    name, *proposal = map(text_to_bytes, call.arguments)
    if call.bool_flag("listen"):
        if proposal:
            raise bad_arguments_error("proposal given but -l is set")
        observe(call, name)
        return
    if not proposal:
        raise bad_arguments_error("no proposal argument but -l not set")
    with session(call, LEADER_TTL_S) as lock_session:
        won = wait_for_turn(call, lock_session, name, proposal[0], "elect: session expired")
        hold(call, won.key, lock_session, "elect: session expired")


def observe(call: Call, name: bytes) -> None:
    """Show each leader, and each new value that it announces."""

    def show_leader(header: ResponseHeader | None, leader: KeyValue) -> None:
        response = RangeResponse(header, (leader,))
        show(call, response, keys.format_response(call, response))

    queue = lock_queue.read_queue(name)
    last_leader = None
    with suppress(KeyboardInterrupt):
        while True:  # repeats only if the watch falls behind a compaction
            listing = send_request(call.client, "kv/range", queue, RangeResponse)
            candidates = lock_queue.Candidates(listing.kvs)
            header = listing.header or ResponseHeader()
            if candidates.leader is not None and candidates.leader != last_leader:
                last_leader = candidates.leader
                show_leader(header, last_leader)
            request = WatchCreateRequest(queue.key, queue.range_end, header.revision + 1)
            for response in watch_command.watch_responses(call, request):
                if response.compact_revision:
                    break
                if response.canceled:
                    raise error("elect: observer lost")
                for revision, leader in candidates.follow(response.events):
                    last_leader = leader
                    show_leader(replace(response.header or header, revision=revision), leader)


# --- the queue ----------------------------------------------------------------------------------


def wait_for_turn(
    call: Call, lock_session: Session, name: bytes, value: bytes, expired_message: str
) -> LockResponse:
    """Join a queue and wait to reach its head.

    Fail with `expired_message` if the lease ends first.
    """
    try:
        join = lock_queue.join(name, lock_session.lease, value)
        joined = send_until_response(call, "kv/txn", join, TxnResponse)
        kv = lock_queue.key_from_join_response(joined)
        while True:
            header, predecessor = read_predecessor(call, name, kv, expired_message)
            if predecessor is not None:
                wait_for_deletion(call, predecessor, header.revision)
            elif has_lease_time_left(lock_session):
                return LockResponse(header, kv.key)
            else:  # after an outage: the next renewal shows whether the lease has survived it
                host().sleep(RETRY_S)
    except KeyboardInterrupt:  # an error, because the client never had its turn
        raise error("context canceled") from None


def read_predecessor(
    call: Call, name: bytes, kv: KeyValue, expired_message: str
) -> tuple[ResponseHeader, KeyValue | None]:
    """Read the predecessor of a client's key linearizably, if that key still exists."""
    read = RequestOp(request_range=lock_queue.predecessor(name, kv))
    still_exists = lock_queue.compare_create_revision(kv.key, kv.create_revision)
    request = TxnRequest(compare=(still_exists,), success=(read,))
    response = send_until_response(call, "kv/txn", request, TxnResponse)
    if not response.succeeded:
        raise error(expired_message)
    ahead = response.responses[0].response_range or RangeResponse()
    predecessor = ahead.kvs[0] if ahead.kvs else None
    return response.header or ResponseHeader(), predecessor


def wait_for_deletion(call: Call, predecessor: KeyValue, revision: int) -> None:
    """Watch a key briefly. The watch only prompts a recheck, so failures are ignored."""
    watch = WatchCreateRequest(
        predecessor.key, start_revision=revision + 1, filters=(FilterType.NOPUT,)
    )
    with suppress(RequestError):
        for response in stream_responses(
            call.client, "watch", WatchRequest(watch), WatchResponse, limit_s=WATCH_S
        ):
            if response.events:
                return
            if response.canceled:
                break
    host().sleep(RETRY_S)
