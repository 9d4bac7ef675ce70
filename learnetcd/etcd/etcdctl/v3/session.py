"""Sessions: a lease that is kept alive while a command runs, even if members fail.

    0.0 s    grant, TTL 10 s          valid until 10.0
    3.3 s    renew at S1              no response: S1 is frozen
    5.0 s    renew at S2              valid until 15.0

The client measures the TTL from just *before* it sent the request, so the lease never expires
earlier than the client expects. It may expire later, because a new leader restarts every lease. A
session that is no longer valid therefore keeps renewing until the cluster reports that the lease is
gone.

Source: etcd 3.4 clientv3/concurrency/session.go, clientv3/lease.go.
"""

import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from copy import copy
from dataclasses import replace
from math import inf
from threading import Event, Thread

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import DeadlineExceededError, RequestError
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.gateway import RequestRejectedError, send_request, send_streaming
from learnetcd.etcd.etcdctl.v3.line import authenticate
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import (
    AUTH_OLD_REVISION,
    INVALID_TOKEN,
    UNKNOWN_OUTCOME_CODES,
)
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
)

RETRY_S = 0.1
FIRST_LIMIT_S = 1.0
"""How long to wait for a member before trying the next. Each timeout increases this by 50%."""


def now() -> float:
    """The time by which a session's validity is measured."""
    return host().now()


class Session:
    """A lease, and what its client knows about it."""

    def __init__(self, granted: LeaseGrantResponse, requested_at: float) -> None:
        self.lease = granted.ID
        self.ttl_s = granted.TTL
        self.valid_until = requested_at + granted.TTL
        """The lease cannot expire before this time."""
        self.has_ended = False
        """Whether the cluster has reported that the lease is gone."""

    @property
    def seconds_left(self) -> float:
        """How much longer the lease is certain to exist."""
        return self.valid_until - now()

    def wait_until_invalid(self) -> None:
        """Wait until the lease is no longer certain to exist."""
        while self.seconds_left > 0:
            host().sleep(min(RETRY_S, max(self.seconds_left, 0)))

    @contextmanager
    def renew_in_thread(self, call: Call) -> Iterator[Session]:
        """Keep the lease alive until the block ends. Meanwhile, SIGTERM acts like Ctrl+C."""
        is_done = Event()
        client = copy(call.client)
        client.on_response = lambda request, response: None  # `--explain` leaves out renewals
        arguments = (replace(call, client=client), is_done)
        Thread(target=self.keep_alive, args=arguments, daemon=True).start()
        previous_handler = signal.signal(signal.SIGTERM, signal.default_int_handler)
        try:
            yield self
        finally:
            signal.signal(signal.SIGTERM, previous_handler)
            is_done.set()

    def keep_alive(self, call: Call, is_done: Event) -> None:
        """Renew the lease whenever a third of its TTL has passed."""

        def renew(limit_s: float) -> None:
            requested_at = now()
            request = LeaseKeepAliveRequest(self.lease)
            renewed = send_streaming(
                call.client, "lease/keepalive", request, LeaseKeepAliveResponse, limit_s=limit_s
            )
            self.valid_until = requested_at + renewed.TTL
            self.has_ended = renewed.TTL <= 0

        # Even with a short TTL, leave time to try several members.
        first_limit_s = min(FIRST_LIMIT_S, self.ttl_s / 5)
        while not self.has_ended:
            if is_done.wait(self.seconds_until_renewal(now())):
                return
            with suppress(RequestError):
                retry(call, renew, seconds=self.ttl_s, limit_s=first_limit_s)

    def seconds_until_renewal(self, at: float) -> float:
        """How long after the time `at` the next renewal is due: when 2/3 of the TTL remain."""
        return max(self.valid_until - at - self.ttl_s * 2 / 3, RETRY_S)


@contextmanager
def session(call: Call, ttl_s: int) -> Iterator[Session]:
    """Keep a new lease alive until the block ends, then revoke it."""
    lease_session = grant(call, ttl_s)
    try:
        with host().keep_alive(lease_session, call) as lease_session:
            yield lease_session
    finally:
        with suppress(RequestError):  # without a response, the lease expires
            request = LeaseRevokeRequest(lease_session.lease)
            seconds = min(call.settings.total_timeout, lease_session.seconds_left)
            send_until_response(call, "lease/revoke", request, LeaseRevokeResponse, seconds)


def grant(call: Call, ttl_s: int) -> Session:
    """Get a lease. Each endpoint has the command's whole time limit, as it may be frozen."""
    request = LeaseGrantRequest(ttl_s)
    limit_s = call.settings.total_timeout
    attempts_left = len(call.client.endpoints)
    while True:
        requested_at = now()
        try:
            granted = send_request(
                call.client, "lease/grant", request, LeaseGrantResponse, limit_s=limit_s
            )
            return Session(granted, requested_at)
        except DeadlineExceededError:
            attempts_left -= 1
            if not attempts_left:
                raise


# --- retries ------------------------------------------------------------------------------------


def send_until_response[MessageT: Message](
    call: Call, path: str, request: Message, response: type[MessageT], seconds: float = inf
) -> MessageT:
    """Send an idempotent request to each member in turn until one responds."""
    return retry(
        call,
        lambda limit_s: send_request(call.client, path, request, response, limit_s=limit_s),
        seconds,
    )


def retry[Result](
    call: Call, attempt: Callable[[float], Result], seconds: float, limit_s: float = FIRST_LIMIT_S
) -> Result:
    """Retry `attempt` for about `seconds` while members fail, passing it a timeout each time."""
    give_up_at = now() + seconds
    needs_token = False
    while True:
        try:
            if needs_token:  # a member expires tokens that are not used with it
                authenticate(call)
                needs_token = False
            return attempt(limit_s)
        except RequestRejectedError as rejected:
            is_token_stale = rejected.status in (INVALID_TOKEN, AUTH_OLD_REVISION)
            if is_token_stale and call.settings.username:
                needs_token = True
            elif rejected.status.code not in UNKNOWN_OUTCOME_CODES:
                raise
            if now() >= give_up_at:
                raise
        except RequestError as error:
            if now() >= give_up_at:
                raise
            if isinstance(error, DeadlineExceededError):
                longest_s = max(call.settings.total_timeout, limit_s)
                limit_s = min(limit_s * 1.5, longest_s)
        host().sleep(RETRY_S)
