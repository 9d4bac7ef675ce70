"""A blocking etcd client for a simulated cluster.

    etcd = Connection(world)
    etcd.call(RangeRequest(b"a"), RangeResponse)    runs the cluster until the response arrives
    etcd.decisions                                  everything that happened meanwhile

Left out: concurrent requests, and authentication.
"""

from collections.abc import Callable, Iterator

from learnetcd.errors import UserError
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.decisions import Decision, PassTime
from learnetcd.stepping.simulator.kubernetes import errors
from learnetcd.stepping.simulator.world import World

REQUEST_TIMEOUT_MS = 34_000
"""kube-apiserver's limit for a write. A running member gives up long before that."""
WATCH_TIMEOUT_MS = 200
"""A watch closes after this long without an event. Real watches last five to ten minutes."""
MAX_DECISIONS = 100_000


class Connection:
    """Sends requests to one member, and fails over to the next when that one does not respond."""

    def __init__(self, world: World, member: int = 1) -> None:
        """Connect to a member of the world, which every call then advances."""
        self.world = world
        self.member = member
        self.client = ""
        """The program on whose behalf the apiserver acts."""
        self.decisions: list[Decision] = []

    def call[Response: Message](
        self, request: LoggedRequest | UnloggedRequest, kind: type[Response]
    ) -> Response:
        """Send a request and return its response, or raise `Timeout` or `InternalError`."""
        request_id = self.send(request)
        clients = self.world.clients
        if not self.run(REQUEST_TIMEOUT_MS, until=lambda: clients[request_id].answer is not None):
            self.decide(calls.cancel(self.world, request_id))
        try:
            response = unwrap_response(calls.response_to(self.world, request_id))
        except (calls.NoResponseError, RpcError) as error:
            failure = errors.from_etcd_error(error)
            if isinstance(failure, errors.Timeout):
                self._fail_over()
            raise failure from None
        assert isinstance(response, kind), f"{request} was answered by {response}"
        return response

    def send(self, request: LoggedRequest | UnloggedRequest) -> int:
        """Send a request without waiting, and return its ID."""
        if not self.world.alive(self.member):
            self._fail_over()
        sent = calls.submit(self.world, self.member, V3Request(request), self.client)
        self.decide(sent)
        return sent.request_id

    def responses(self, watch_id: int) -> Iterator[WatchResponse]:
        """Yield a watch's responses, until it has been idle for a while or its member crashes."""
        clients = self.world.clients
        received = 0

        def has_news() -> bool:
            return clients[watch_id].has_news(received)

        while self.run(WATCH_TIMEOUT_MS, until=has_news):
            if len(clients[watch_id].notices) == received:
                return  # the watch has ended
            response = clients[watch_id].notices[received]
            assert isinstance(response, WatchResponse), "this is a v3 watch"
            received += 1
            yield response
        self.decide(calls.cancel(self.world, watch_id))

    def run(self, ms: int, until: Callable[[], bool] = lambda: False) -> bool:
        """Run the cluster for at most `ms`, and return whether `until` came true."""
        end = self.world.now + ms
        while not until():
            decision = calls.next_decision(self.world, end)
            self.decide(decision)
            if isinstance(decision, PassTime):  # nothing else was due before the end
                return False
        return True

    def decide(self, decision: Decision) -> None:
        """Execute one decision and record it."""
        if len(self.decisions) >= MAX_DECISIONS:
            raise UserError(f"The run was stopped after {MAX_DECISIONS:,} steps.")
        self.world.decide(decision)
        self.decisions.append(decision)

    def _fail_over(self) -> None:
        running = [member for member in self.world.alive_ids if calls.is_up(self.world, member)]
        self.member = calls.fail_over(self.member, running)
