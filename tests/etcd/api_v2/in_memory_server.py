"""A member without a disk, a socket or a clock: each of its effects is carried out at once."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from urllib.parse import urlencode

from learnetcd.etcd.api_v2.api import Api
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Result, SlowWork, Submission
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member.bootstrap import initial_stored_state
from learnetcd.etcd.member.cluster import (
    ATTRIBUTES,
    VERSION,
    ClusterMember,
    encode_attributes,
    key_of,
)
from learnetcd.etcd.member.effects import Apply, Effect, NotifyWatcher, Reply, SyncWal
from learnetcd.etcd.member.inputs import (
    ApplyDue,
    CampaignAsked,
    Input,
    RequestCancelled,
    RequestSubmitted,
    TimerFired,
    WallClockRead,
    WalSynced,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import ClusterRequest, MemberResponse, Outcome
from learnetcd.etcd.raft import PROFILES
from learnetcd.etcd.store_v2.errors import RAFT_INTERNAL, EtcdError

FORM = "application/x-www-form-urlencoded"
START_MS = 1_700_000_000_000
TIMEOUT_ERROR = EtcdError(RAFT_INTERNAL, "etcdserver: request timed out", 0)
CLIENT_URL = "http://127.0.0.1:2379"


@dataclass
class FakeClient:
    """A client, and the responses that it has seen so far."""

    submission: Submission | None = None
    response: HttpResponse | None = None
    notices: list[bytes] = field(default_factory=list)
    is_finished: bool = False

    @property
    def body(self) -> bytes:
        assert self.response is not None
        return self.response.body + b"".join(self.notices)

    @property
    def status(self) -> int:
        assert self.response is not None
        return self.response.status

    def header(self, name: str) -> str | None:
        assert self.response is not None
        return {key.lower(): value for key, value in self.response.headers}.get(name)


def peer_url(member_id: int) -> str:
    return f"http://127.0.0.1:{2380 + 10 * (member_id - 1)}"


@dataclass
class ReversingHasher:
    """Hashes that are made for nothing."""

    check_count: int = 0

    def hash_password(self, password: str) -> str:
        return password[::-1]

    def matches(self, password: str, stored_hash: str) -> bool:
        self.check_count += 1
        return password == stored_hash[::-1]


def no_content(result: MemberResponse) -> HttpResponse:
    return HttpResponse(204, ())


class InMemoryServer:
    """One member and its interface. If there are others, it can't reach them."""

    def __init__(self, members: tuple[int, ...] = (1,), **facts: object) -> None:
        config = replace(PROFILES["etcd-3.3"], request_timeout_ms=7000)
        stored = initial_stored_state(
            ClusterMember(id, f"n{id}", (peer_url(id),)) for id in members
        )
        self.now_ms = 0
        self.member = Member(1, config, stored, seed=7)
        self.facts = ServerInfo(name="n1", cluster_id=0xC1, **facts)
        self.api = Api(self.member, self.facts)
        self.clients: dict[int, FakeClient] = {}
        self.client_deadlines: list[tuple[int, FakeClient]] = []
        """Clients who give up at a certain time, if they have no answer then."""
        self.is_disk_stalled = False
        """Whether the disk has stopped."""
        self.step(WallClockRead(0, START_MS))
        self.step(CampaignAsked(0))
        attributes = encode_attributes("n1", (CLIENT_URL,))
        self.write(ClusterRequest(f"{key_of(1)}/{ATTRIBUTES}", attributes))
        self.write(ClusterRequest(VERSION, "3.4.0"))

    def write(self, request: ClusterRequest) -> None:
        """Write what a member publishes when it starts."""
        self.clients[len(self.clients) + 1] = FakeClient(Submission(request, no_content))
        self.step(RequestSubmitted(self.now_ms, len(self.clients), request))

    # -- asking -------------------------------------------------------------------------------

    def request(
        self,
        method: str,
        path: str,
        query: str = "",
        form: Sequence[tuple[str, str]] | None = None,
        body: bytes = b"",
        **headers: str,
    ) -> FakeClient:
        """Send a request, and see what comes of it at once."""
        normalized = {name.replace("_", "-").lower(): value for name, value in headers.items()}
        if form is not None:
            body = urlencode(form).encode()
            normalized.setdefault("content-type", FORM)
        return self.send(HttpRequest(method, path, query, normalized, body))

    def send(self, request: HttpRequest) -> FakeClient:
        client = FakeClient()
        self.dispatch(client, self.api.handle(request))
        return client

    def dispatch(self, client: FakeClient, result: Result) -> None:
        """Answer a client, or do what is to be done before."""
        while isinstance(result, SlowWork):
            result = result.work()()
        if isinstance(result, HttpResponse):
            client.response, client.is_finished = result, True
            return
        request_id = len(self.clients) + 1
        client.submission = result
        self.clients[request_id] = client
        if result.timeout_ms is not None:
            self.client_deadlines.append((self.now_ms + result.timeout_ms, client))
        self.step(RequestSubmitted(self.now_ms, request_id, result.request))

    def disconnect(self, client: FakeClient) -> None:
        request_id = next(id for id, candidate in self.clients.items() if candidate is client)
        self.step(RequestCancelled(self.now_ms, request_id))

    def wait(self, milliseconds: int) -> None:
        """Let time pass, and all timers fire that are due."""
        end = self.now_ms + milliseconds
        while (due := self.member.deadline()) is not None and due <= end:
            self.now_ms = max(self.now_ms, due)
            self.step(TimerFired(self.now_ms))
        self.now_ms = end
        for deadline_ms, client in self.client_deadlines:
            if client.response is None and deadline_ms <= end:
                self.disconnect(client)
                assert client.submission is not None
                self.dispatch(
                    client,
                    client.submission.respond(MemberResponse(Outcome.UNKNOWN, error=TIMEOUT_ERROR)),
                )

    # -- the driver ---------------------------------------------------------------------------

    def step(self, input: Input) -> None:
        """Feed an input, and all that follows from it."""
        inputs = [input]
        while inputs:
            for effect in self.member.step(inputs.pop(0)):
                inputs += self.execute_effect(effect)

    def execute_effect(self, effect: Effect) -> Iterator[Input]:
        match effect:
            case SyncWal(batch) if not self.is_disk_stalled:
                yield WalSynced(self.now_ms, batch)
            case Apply(through):
                yield ApplyDue(self.now_ms, through)
            case Reply(request_id, result):
                client = self.clients[request_id]
                assert client.submission is not None
                assert client.response is None, "answered twice"
                self.dispatch(client, client.submission.respond(result))
                if result.outcome is Outcome.WAITING:
                    client.is_finished = False
            case NotifyWatcher(request_id, event, done):
                client = self.clients[request_id]
                assert client.submission is not None
                assert client.submission.notice is not None
                assert not client.is_finished, "told after the end"
                notice = None if event is None else client.submission.notice(event)
                if notice is not None:
                    client.notices.append(notice)
                elif event is not None and not done:
                    yield RequestCancelled(self.now_ms, request_id)
                client.is_finished = done or notice is None
