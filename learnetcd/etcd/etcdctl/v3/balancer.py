"""The v3 client of a real cluster, which skips frozen members.

    GET  10.0.0.1:2379/version       no response: frozen, so try it last
    GET  10.0.0.2:2379/version       responds
    POST 10.0.0.2:2379/v3/kv/put     sent once

The kernel of a frozen member still accepts connections and data. A write sent there may be applied
whenever the member resumes, so it can never be sent to another. etcdctl avoids this by waiting for
the member's HTTP/2 handshake, and pings the member during a watch. HTTP/1.1 has neither, so this
client asks for `/version` instead. With a single endpoint there is no choice, and it does not ask.

Source: etcd 3.6 client/v3/retry.go; gRPC's round_robin balancer and its keepalive pings.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from math import inf
from threading import Event, Thread

from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import (
    Request,
    Response,
    StreamedResponse,
    earliest_deadline,
    exchange,
)
from learnetcd.etcd.etcdctl.failures import DeadlineExceededError, RequestError
from learnetcd.etcd.etcdctl.settings import Settings

TRUSTED_S = 0.5
"""How long after a response a member is assumed to be running."""
PING_INTERVAL_S = 2.0
PING_TIMEOUT_S = 6.0

WRITES = (
    "lease/grant",
    "lease/revoke",
    "maintenance/transfer-leadership",
    "cluster/member/add",
    "cluster/member/remove",
    "cluster/member/update",
    "cluster/member/promote",
    "auth/enable",
    "auth/disable",
    "auth/user/changepw",
    "auth/user/grant",
    "auth/role/grant",
)
"""More writes that are sent at most once, in addition to `gateway.NOT_IDEMPOTENT`.

They are listed separately because a simulated cluster without `strict_reconfig_check` must retry
them: its recordings contain the retries.
"""


def without_retries(request: Request) -> Request:
    """Mark a write as not repeatable, unless it has its own time limit, as those of a lock do."""
    is_write = request.path.removeprefix("/v3/") in WRITES and not request.limit_s
    return replace(request, is_repeatable=False) if is_write else request


class BalancingClient(EndpointClient):
    """A client that sends requests to a member that has just shown that it is running."""

    def __init__(self, settings: Settings) -> None:
        """Use the endpoints in `settings`, without sending a request yet."""
        super().__init__(settings)
        self._responded_at: dict[Endpoint, float] = {}

    def send_request(self, request: Request) -> Response:
        """Send a request, and a write at most once."""
        return super().send_request(without_retries(request))

    def _candidates(self, request: Request) -> Iterator[int]:
        """Yield the index of each endpoint, probing it first. Those that time out come last."""
        order = self._endpoint_order()
        total_s = self.settings.total_timeout
        if 0 < request.limit_s < total_s:  # a lock's short timeout already skips a frozen member
            yield from order
            return
        # Even if all members are slow, time remains for the request itself.
        limit_s = min(self.settings.connect_timeout or inf, total_s / (len(order) + 1))
        silent: list[int] = []
        for index in order:
            is_only_choice = index == order[-1] and not silent
            if is_only_choice or not self._is_silent(self.endpoints[index], limit_s):
                yield index
            else:
                silent.append(index)
        yield from silent

    def _is_silent(self, endpoint: Endpoint, limit_s: float) -> bool:
        """Whether a member neither responds nor fails. The request itself will report a failure."""
        if time.monotonic() - self._responded_at.get(endpoint, -inf) < TRUSTED_S:
            return False
        try:
            self._fetch_version(endpoint, limit_s)
        except RequestError as error:
            return isinstance(error, DeadlineExceededError)
        return False

    def _fetch_version(self, endpoint: Endpoint, limit_s: float) -> bytes:
        request = Request("GET", "/version")
        deadline = earliest_deadline(limit_s, deadline=None)
        response = exchange(
            endpoint, request, timeout=0, deadline=deadline, certificates=self.settings.certificates
        )
        return response.body

    @contextmanager
    def _open_exchange(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> Iterator[StreamedResponse]:
        """Open an exchange. If it has no deadline, as for a watch, keep pinging the member."""
        is_done = Event()
        with super()._open_exchange(endpoint, request, deadline) as response:
            self._responded_at[endpoint] = time.monotonic()
            if response.status == 404:
                body = response.read_all().body
                if body.startswith(b"404 page not found"):  # the gateway says `Not Found`
                    self._reject_if_etcd(endpoint)
                response = replace(response, chunks=iter([body]))  # let the caller read it too
            if deadline is None and len(self.endpoints) > 1:
                Thread(target=self._ping, args=(response, is_done), daemon=True).start()
            try:
                yield response
            finally:
                is_done.set()

    def _ping(self, response: StreamedResponse, is_done: Event) -> None:
        """Break a watch if its member freezes, so that it resumes at another."""
        while not is_done.wait(PING_INTERVAL_S):
            if self._is_silent(response.endpoint, PING_TIMEOUT_S) and not is_done.is_set():
                with suppress(OSError):
                    response.abort()

    def _reject_if_etcd(self, endpoint: Endpoint) -> None:
        """Raise `RequestError` if this server, which has no gateway, is nevertheless an etcd."""
        version = self._fetch_version(endpoint, self.settings.total_timeout or TRUSTED_S)
        if b'"etcdserver"' in version:
            self._reject_peer_port(endpoint)
            raise RequestError(
                f"the etcd at {endpoint} does not serve the JSON gateway at /v3/, which this "
                "client needs. Start it with --enable-grpc-gateway=true (etcd 3.4 or later), or "
                "use etcd's own etcdctl."
            )
