"""etcdctl's HTTP clients, with simulated members in place of sockets.

With `Setup.follows_etcd`, the v3 client dials until its deadline while all its endpoints are down.

Source: etcd 3.4 clientv3/options.go (FailFast), clientv3/retry.go.

Left out: gRPC's backoff, which delays a reconnection by a second or more.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING

from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import Request, Response, StreamedResponse
from learnetcd.etcd.etcdctl.failures import AllEndpointsFailedError, ConnectionFailedError
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.etcd.etcdctl.v3.balancer import without_retries
from learnetcd.stepping.prompt.cluster import endpoints, etcdctl_lines, v2

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.cluster.simulated_host import SimulatedHost


class SimulatedClient(EndpointClient):
    """A client whose connections lead to simulated members."""

    def __init__(self, settings: Settings, host: SimulatedHost) -> None:
        super().__init__(settings)
        self._host = host

    def send_request(self, request: Request) -> Response:
        """Send a request. In an incident, it is not retried, as with a real etcdctl."""
        if self._host.connection.world.setup.is_strict:
            request = without_retries(request)
        try:
            return super().send_request(request)
        except AllEndpointsFailedError as failure:
            last = failure.errors[-1]
            was_cut_short = last.is_connection_error and last.may_have_been_received
            if was_cut_short and self._redials(request) and not request.is_repeatable:
                raise ConnectionFailedError(etcdctl_lines.TRANSPORT_CLOSING) from None
            raise

    def _redials(self, request: Request) -> bool:
        """Whether to wait for a connection. A watch or a brief attempt has its own retry loop."""
        has_own_loop = request.waits or 0 < request.limit_s < self.settings.total_timeout
        return self._host.connection.world.setup.follows_etcd and not has_own_loop

    def _candidates(self, request: Request) -> Iterator[int]:
        """Yield each endpoint. If all of them are down, start again as soon as one is up."""
        deadline = self._deadline(request)
        if deadline is None or not self._redials(request):
            yield from self._endpoint_order()
            return
        host = self._host
        members = [endpoints.member_at(endpoint) for endpoint in self.endpoints]
        wait = partial(host.connection.wait_for_any, members, round(deadline * 1000))
        while True:
            are_all_down = True
            for index in self._endpoint_order():
                yield index
                if host.is_alive(members[index]):
                    are_all_down = False
            if not are_all_down or not host.perform(wait):
                return

    def _deadline(self, request: Request) -> float | None:
        if request.waits and not request.limit_s:
            return None
        return self._host.now() + (request.limit_s or self.settings.total_timeout)

    def _endpoint_order(self) -> list[int]:
        """Try the preferred member first, and those that are not ready last."""
        preferred = self._host.journal.once(self._host.preferred_member)
        members = [endpoints.member_at(endpoint) for endpoint in self.endpoints]
        silent = self._host.journal.once(lambda: self._host.not_ready(members))
        return sorted(
            super()._endpoint_order(),
            key=lambda number: (members[number] in silent, members[number] != preferred),
        )

    @contextmanager
    def _open_exchange(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> Iterator[StreamedResponse]:
        host = self._host
        connection = self._host.connection
        deadline_ms = None if deadline is None else round(deadline * 1000)
        response = host.perform(lambda: connection.post(endpoint, request, deadline_ms))

        def chunks() -> Iterator[bytes]:
            yield response.body
            is_open = request.waits and response.status == 200
            while is_open and (more := host.perform(lambda: connection.read(deadline_ms))):
                yield more

        yield StreamedResponse(response.status, {}, chunks(), endpoint)


class SimulatedV2Client(SimulatedClient):
    """A client for the v2 API of simulated members."""

    def sync(self) -> None:
        """Keep the endpoints, as `--no-sync` does, so that the user can choose the member."""

    def _redials(self, request: Request) -> bool:
        """The v2 client tries each endpoint once."""
        return False

    def probe(self, endpoint: Endpoint, request: Request) -> Response:
        """Send a request to one endpoint, and return a response of any status."""
        with self._open_exchange(endpoint, request, self._deadline(request)) as response:
            return response.read_all()

    @contextmanager
    def _open_exchange(
        self, endpoint: Endpoint, request: Request, deadline: float | None
    ) -> Iterator[StreamedResponse]:
        deadline_ms = None if deadline is None else round(deadline * 1000)
        send = partial(v2.send, self._host.connection, endpoint, request, deadline_ms)
        response = self._host.perform(send)
        headers = {name.lower(): value for name, value in response.headers}
        yield StreamedResponse(response.status, headers, iter([response.body]), endpoint)
