"""A held cluster: real servers in one process, which move only when they are stepped.

    cluster = HeldCluster(settings_of_all, seed=7)
    await cluster.run()                              # in a nursery, until cancelled
    await cluster.start(1)                           # S1 opens its ports and files
    cluster.slots[1].clock.set(1100)                 # nothing else moves its clock
    await cluster.deliver_timer(1)                   # S1 campaigns and sends vote requests
    await cluster.deliver_message(2, vote_request)   # S2 receives the one that waits at its gate

The sockets, files, HTTP handling and members are the same as in `learnetcd serve`. Five gates of
each member are held, so no message, request, completed sync, timer or apply reaches it until it is
released. The member then acts immediately, sending its messages, writing to disk and responding to
clients. Between two calls, no member changes, however much time passes.

A proxy in front of the members is not held, because it belongs to the clients rather than the
cluster. The requests that it forwards wait at the members' gates like any others.

Left out: deciding when to release something, which is up to the session that holds the gates.
"""

from collections.abc import Callable, Iterable
from contextlib import ExitStack
from functools import partial
from itertools import count

import trio
import trio.testing

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.credentials import has_accounts
from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.etcd.member import bootstrap, identity
from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.command import Command, decode_command
from learnetcd.etcd.member.inputs import (
    Input,
    PeerUnreachable,
    RequestCancelled,
    RequestSubmitted,
    SnapshotReported,
)
from learnetcd.etcd.member.request import MemberResponse, Request, request_id_of
from learnetcd.etcd.peer import messages
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.raft.messages import InstallSnapshot, Message
from learnetcd.etcd.server.assembly import Server, StartupValues, assemble
from learnetcd.etcd.server.bootstrap.preflight import Cluster
from learnetcd.etcd.server.clock import Clock
from learnetcd.etcd.server.data_directory import is_first_start, open_or_create_data
from learnetcd.etcd.server.gates import Gate, Gates, WaitingAction
from learnetcd.etcd.server.http.capture import Capture, CapturingConnection
from learnetcd.etcd.server.http.poller import Poller
from learnetcd.etcd.server.observe.log_tail import LogTail
from learnetcd.etcd.server.observe.recording import MemberStart
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.ports import open_ports
from learnetcd.etcd.server.server import run_components
from learnetcd.etcd.server.stepped.held_tasks import RunningTask, list_task_tree
from learnetcd.etcd.server.v2proxy import proxy as proxies
from learnetcd.etcd.server.v2proxy.proxy import Proxy
from learnetcd.etcd.server.v3.capture import with_capture
from learnetcd.etcd.storage.directory import (
    Directory,
    SegmentName,
    SnapshotName,
    segments,
    snapshots,
)
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import is_new, recover
from learnetcd.etcd.storage.scan import SEGMENT_BYTES
from learnetcd.etcd.store_v2.event import Event

TIMEOUT_S = 10
"""The timeout for a local disk or socket operation."""
LOST_S = 2
"""A message that has not arrived after this long is considered lost."""
UNREACHABLE_S = 0.1
"""The shorter limit used if the sender has reported a delivery failure or has died."""
POLL_STEP_S = 0.0005
MAX_POLL_S = 0.01
"""The pause between two looks at a gate grows in steps, up to this limit."""

Observer = Callable[[int, Input], None]
"""Called before each input, with the number of the member and the input."""


class HeldClock(Clock):
    """A clock that moves only when it is set."""

    def __init__(self, wall_ms: int) -> None:
        """Start at 0, which corresponds to the wall-clock time `wall_ms`."""
        super().__init__()
        self._now_ms = 0
        self._wall_at_0 = wall_ms
        self._moved = trio.Event()

    @property
    def now_ms(self) -> int:
        """The time that was set."""
        return self._now_ms

    @property
    def wall_ms(self) -> int:
        """The time of day, which is also frozen."""
        return self._wall_at_0 + self._now_ms

    def set(self, now_ms: int) -> None:
        """Move the clock forward to this time."""
        if now_ms > self._now_ms:
            self._now_ms = now_ms
            self._moved.set()
            self._moved = trio.Event()

    async def sleep(self, ms: int) -> None:
        """Wait until the clock moves. Callers must then check the time again."""
        await self._moved.wait()


class MemberSlot:
    """The files, the ports and the clock of one member, and its server while it runs."""

    def __init__(self, member_id: int, settings: Settings, wall_ms: int) -> None:
        self.member_id = member_id
        self.settings = settings
        self.directory = Directory(settings.data_dir, settings.wal_dir)
        self.clock = HeldClock(wall_ms)
        self.start_count = 0
        """How often the member was started."""
        self.gates = Gates()
        self.server: Server | None = None
        """None while the member is down."""
        self.failure: BaseException | None = None
        """The error that ended the member, if there was one."""
        self.is_ready = False
        """Whether it serves clients: it has published its client URLs."""
        self.log = LogTail()
        """The newest records of its log that were read."""
        self.task: trio.lowlevel.Task | None = None
        """The root of its tasks, while it runs."""
        self.scope = trio.CancelScope()
        self.ended = trio.Event()

    def set_faults(self, *, is_paused: bool, cut_off: frozenset[int]) -> None:
        """Apply a pause and the cuts to what the server does by itself, and so passes no gate."""
        if self.server is None:
            return
        self.server.peers.cut_off = cut_off
        poller = self.server.clients_server.poller
        assert isinstance(poller, Poller), "real members are not stepped on Windows"
        poller.set_silent(is_paused)

    @property
    def held_gates(self) -> tuple[Gate, ...]:
        """The gates at which the inputs of the member wait."""
        gates = self.gates
        return gates.due, gates.received, gates.synced, gates.delivered, gates.committed


class HeldCluster:
    """All members, and the actions that wait at their gates."""

    def __init__(self, settings: Iterable[Settings], *, seed: int, wall_ms: int) -> None:
        """The members are called S1, S2 ..., and these numbers are also their ids."""
        self.slots = {
            number: MemberSlot(number, member_settings, wall_ms)
            for number, member_settings in enumerate(settings, start=1)
        }
        self.request_ids = count(1)
        self.observer: Observer = lambda member, input: None
        self.capture = Capture()
        """The captured client requests and responses."""
        self.proxy: Proxy | None = None
        """The proxy in front of the members, if there is one."""
        self._had_accounts = False
        self._seed = seed
        self._files = RealFiles()
        self._nursery: trio.Nursery

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Let members run here, until cancelled."""
        async with trio.open_nursery() as self._nursery:
            task_status.started()
            await trio.sleep_forever()

    def skip_used_request_ids(self, found: Iterable[StoredState]) -> None:
        """Start request ids above those in the logs, so that no id means two requests."""
        highest = 0
        for stored in found:
            for entry in stored.entries:
                if isinstance(entry.payload, ConfigChange):
                    highest = max(highest, request_id_of(entry.payload))
                elif entry.payload:
                    command = decode_command(entry.payload)
                    if isinstance(command, Command | V3Command):
                        highest = max(highest, command.request_id)
        self.request_ids = count(highest + 1)

    # -- start and crash ----------------------------------------------------------------------

    def stored(self, member: int) -> StoredState:
        """What the files of a member hold, or would hold at its first start."""
        directory = self.slots[member].directory
        if is_new(self._files, directory):
            return bootstrap.initial_stored_state(self._build_cluster(member).members)
        return recover(self._files, directory, SEGMENT_BYTES).stored

    def _build_cluster(self, member: int) -> Cluster:
        """The members, numbered. Differs: the members of `learnetcd tui --live` have the ids 1, 2,
        3 and so on; the ids of etcd's members are hashes.
        """
        members = tuple(
            ClusterMember(slot.member_id, slot.settings.name, slot.settings.listen_peer_urls)
            for slot in self.slots.values()
        )
        return Cluster(identity.cluster_id(self.slots), members, member)

    async def start(self, member: int) -> None:
        """Start a member from its files; when this returns, it waits for its first input."""
        slot = self.slots[member]
        slot.scope = trio.CancelScope()
        slot.ended = trio.Event()
        slot.failure = None
        slot.gates = Gates()
        slot.is_ready = False
        slot.log = LogTail()
        for gate in slot.held_gates:
            gate.hold()
        begun = trio.Event()
        self._nursery.start_soon(self._run_member, slot, begun)
        await begun.wait()
        if slot.failure is not None:
            raise UserError(f"Cannot start S{member}: {slot.failure}")

    async def _run_member(self, slot: MemberSlot, begun: trio.Event) -> None:
        """Run a member until it exits. The others keep running, whatever the cause."""
        slot.task = trio.lowlevel.current_task()
        try:
            with slot.scope, ExitStack() as opened:
                server = slot.server = self._build_server(slot, opened)
                await run_components(server, lambda _: self._mark_ready(slot), begun)
                slot.failure = server.driver.failure
        except* Exception as errors:
            slot.failure = errors.exceptions[0]
        finally:
            self._had_accounts = self._has_accounts()
            slot.server = slot.task = None
            slot.ended.set()
            begun.set()  # also after a failed start: the caller finds `failure`

    def _build_server(self, slot: MemberSlot, opened: ExitStack) -> Server:
        settings = slot.settings
        ports = open_ports(settings, opened)
        is_first = is_first_start(self._files, settings)
        cluster = self._build_cluster(slot.member_id) if is_first else None
        data = open_or_create_data(self._files, settings, cluster)
        opened.callback(data.storage.close)
        startup = StartupValues(
            slot.clock,
            self._seed,
            self.request_ids,
            started_at=slot.clock.now_ms,
            first_draw=slot.start_count << 32,  # as in the simulator, each start has its own range
        )
        slot.start_count += 1

        def record(start: MemberStart) -> Callable[[Input], None]:
            return lambda input: self.observer(slot.member_id, input)

        server = assemble(settings, data, ports, slot.gates, record, startup)
        server.clients_server.connect = partial(CapturingConnection, self.capture)
        server.v3_service.handlers = with_capture(server.v3_service.handlers, self.capture)
        server.api.facts.cluster_has_accounts = self._has_accounts
        return server

    def _has_accounts(self) -> bool:
        """Whether any member knows, or has known, of a user or role."""
        members = (slot.server.driver.member for slot in self.slots.values() if slot.server)
        return self._had_accounts or any(map(has_accounts, members))

    def _mark_ready(self, slot: MemberSlot) -> None:
        slot.is_ready = True

    async def crash(self, member: int) -> StoredState:
        """Kill a member; return what its disk holds."""
        slot = self.slots[member]
        if slot.server is not None:
            slot.server.driver.kill()
            slot.scope.cancel()
            await slot.ended.wait()
        return self.stored(member)

    async def start_proxy(self, settings: Settings) -> None:
        """Start a proxy; when this returns, it knows the members and serves clients."""
        self.proxy = await self._nursery.start(self._run_proxy, settings)

    async def _run_proxy(self, settings: Settings, task_status: trio.TaskStatus[Proxy]) -> None:
        async with proxies.running_proxy(settings) as proxy:
            task_status.started(proxy)
            await trio.sleep_forever()

    # -- delivering inputs --------------------------------------------------------------------

    async def deliver_timer(self, member: int) -> None:
        """Deliver a member's timer input. Its clock must already have reached the deadline."""
        await self._release_first(self.slots[member].gates.due)

    async def deliver_sync(self, member: int, is_reported: Callable[[], bool]) -> None:
        """Deliver completed syncs until `is_reported()`, since one may have nothing new in it."""
        gate = self.slots[member].gates.synced
        while not is_reported():
            if not await self._release_first(gate):
                return

    async def deliver_apply(self, member: int) -> None:
        """Let a member apply the committed entries."""
        gate = self.slots[member].gates.committed
        while await self._release_first(gate):
            if not gate.waiting:
                return

    async def deliver_message(
        self, member: int, message: Message, sender_has_died: bool = False
    ) -> bool:
        """Deliver a message to a member. Return False if it was lost in flight."""
        gate = self.slots[member].gates.delivered
        is_probably_lost = sender_has_died or self._has_failed_to_reach(message.sender, member)
        timeout_s = UNREACHABLE_S if is_probably_lost else LOST_S
        matches = partial(is_same_message, message=message)
        return await self._release_matching(gate, matches, timeout_s)

    def _has_failed_to_reach(self, sender: int, receiver: int) -> bool:
        """Whether a report that the receiver is unreachable waits at the sender's gate."""
        if sender not in self.slots:
            return False
        return any(
            isinstance(waiting.subject, PeerUnreachable) and waiting.subject.member == receiver
            for waiting in self.slots[sender].gates.delivered.waiting
        )

    async def deliver_snapshot_report(self, member: int, peer: int) -> bool:
        """Tell a member whether its snapshot was delivered."""

        def matches(subject: object) -> bool:
            return isinstance(subject, SnapshotReported) and subject.member == peer

        return await self._release_matching(self.slots[member].gates.delivered, matches, TIMEOUT_S)

    def deliver_request(self, member: int, request_id: int) -> bool:
        """Let a waiting request reach the member; False if there is none with this id."""
        for waiting in tuple(self.slots[member].gates.received.waiting):
            subject = waiting.subject
            if isinstance(subject, RequestSubmitted) and subject.request_id == request_id:
                self.slots[member].gates.received.release_action(waiting)
                return True
        return False

    async def lose_message(self, member: int, message: Message) -> None:
        """Drop a message that waits at a member's gate, or will arrive there."""
        gate = self.slots[member].gates.delivered
        waiting = await self._wait_at_gate(gate, partial(is_same_message, message=message), LOST_S)
        if waiting is not None:
            gate.waiting.remove(waiting)

    async def duplicate_message(self, member: int, message: Message) -> None:
        """Deliver a message twice."""
        gate = self.slots[member].gates.delivered
        waiting = await self._wait_at_gate(gate, partial(is_same_message, message=message), LOST_S)
        if waiting is not None:
            gate.waiting.append(WaitingAction(waiting.action, waiting.subject))

    async def _release_first(self, gate: Gate) -> bool:
        """Wait for any action at a gate and run it. Return False if none arrives."""
        return await self._release_matching(gate, lambda subject: True, TIMEOUT_S)

    async def _release_matching(
        self, gate: Gate, matches: Callable[[object], bool], timeout_s: float
    ) -> bool:
        waiting = await self._wait_at_gate(gate, matches, timeout_s)
        if waiting is not None:
            gate.release_action(waiting)
        return waiting is not None

    async def _wait_at_gate(
        self, gate: Gate, matches: Callable[[object], bool], timeout_s: float
    ) -> WaitingAction | None:
        """Wait for a matching action to reach the gate, since real I/O takes time."""
        with trio.move_on_after(timeout_s):
            pause = 0.0
            while True:
                for waiting in gate.waiting:
                    if matches(waiting.subject):
                        return waiting
                await trio.sleep(pause)
                pause = min(pause + POLL_STEP_S, MAX_POLL_S)
        return None

    # -- own requests -------------------------------------------------------------------------

    def feed(self, member: int, input: Input) -> None:
        """Give a member an input that no real event causes, such as an election on demand."""
        server = self.slots[member].server
        if server is not None:
            server.driver.feed(input)

    def submit(self, member: int, request_id: int, request: Request) -> None:
        """Send a request of our own, which does not wait at the gate."""
        server = self.slots[member].server
        if server is not None:
            server.driver.submit(request_id, request, SilentClient())
            self.deliver_request(member, request_id)

    async def settle(self) -> None:
        """Let the tasks of the members run until all of them wait."""
        await trio.testing.wait_all_tasks_blocked()

    # -- inspection ---------------------------------------------------------------------------
    # These are async even if they never wait, so that `ClusterThread.call` can run them.

    async def waiting_requests(self) -> list[tuple[int, RequestSubmitted]]:
        """List the waiting requests, oldest first, each with its member.

        Requests whose clients have disconnected are removed from the gates.
        """
        requests = []
        for slot in self.slots.values():
            for waiting in tuple(slot.gates.received.waiting):
                subject = waiting.subject
                if slot.server is None or not isinstance(subject, RequestSubmitted):
                    continue
                if slot.server.driver.is_waiting(subject.request_id):
                    requests.append((slot.member_id, subject))
                else:
                    slot.gates.received.release_action(waiting)  # the driver drops it
        return sorted(requests, key=lambda pair: pair[1].request_id)

    async def read_wal_records(self, member: int) -> LogTail:
        """The newest records of a member's log, read from its files."""
        slot = self.slots[member]
        if slot.server is not None:
            slot.log.read_new_records(slot.server.data.storage.wal.held)
            return slot.log
        directory = slot.directory
        with ExitStack() as opened:
            files = []
            for segment in segments(self._files, directory):
                file = self._files.open(f"{directory.wal}/{segment}")
                opened.callback(file.close)
                files.append((segment, file))
            slot.log.read_new_records(files)
        return slot.log

    async def list_files(self, member: int) -> tuple[list[SegmentName], list[SnapshotName]]:
        """The log files of a member and its snapshots, the oldest first."""
        directory = self.slots[member].directory
        return segments(self._files, directory), snapshots(self._files, directory)

    async def list_tasks(self, member: int) -> list[RunningTask]:
        """The tasks of a member; none while it is down."""
        task = self.slots[member].task
        return [] if task is None else list_task_tree(task)

    async def waiting_at_gates(self, member: int) -> list[tuple[str, list[object]]]:
        """For each gate of a member, the subjects of the actions that wait there."""
        gates = self.slots[member].held_gates
        return [(gate.name, [waiting.subject for waiting in gate.waiting]) for gate in gates]

    async def proxy_state(self) -> tuple[list[str], dict[str, str], list[tuple[HttpRequest, str]]]:
        """Return the proxy's endpoints, those it avoids and why, and its pending requests."""
        assert self.proxy is not None, "there is a proxy"
        in_flight = [(forwarded.request, forwarded.endpoint) for forwarded in self.proxy.in_flight]
        return self.proxy.director.endpoints(), self.proxy.director.avoided(), in_flight

    async def external_inputs(self) -> list[tuple[int, PeerUnreachable | RequestCancelled]]:
        """Waiting inputs that the network or a client has caused, without a step."""
        inputs = []
        for slot in self.slots.values():
            if slot.server is None:
                continue
            for waiting in (*slot.gates.delivered.waiting, *slot.gates.received.waiting):
                if isinstance(waiting.subject, PeerUnreachable | RequestCancelled):
                    inputs.append((slot.member_id, waiting.subject))
        return inputs

    async def cancel(self, member: int, request_id: int) -> None:
        """Disconnect a client, and notify the member."""
        server = self.slots[member].server
        if server is not None:
            server.driver.cancel(request_id)
            await self.deliver_input(member, RequestCancelled, request_id)

    async def drop_input(self, member: int, subject: Input) -> None:
        """Drop a waiting input."""
        slot = self.slots[member]
        for gate in (slot.gates.delivered, slot.gates.received):
            for waiting in tuple(gate.waiting):
                if waiting.subject is subject:
                    gate.waiting.remove(waiting)

    async def deliver_input(self, member: int, kind: type[Input], number: int) -> None:
        """Deliver a waiting input of this kind; `number` is its member or request."""
        slot = self.slots[member]
        for gate in (slot.gates.delivered, slot.gates.received):
            for waiting in tuple(gate.waiting):
                match waiting.subject:
                    case (
                        PeerUnreachable(member=subject_id) | RequestCancelled(request_id=subject_id)
                    ):
                        if isinstance(waiting.subject, kind) and subject_id == number:
                            gate.release_action(waiting)
                            return


class SilentClient:
    """A client for our own requests, whose responses appear in the run."""

    def on_error(self, error: Exception) -> None:
        """Never called: the other methods do nothing."""

    def on_reply(self, reply: MemberResponse) -> None:
        """Do nothing: the session already has the response."""

    def on_event(self, event: Event | None, done: bool) -> None:
        """Do nothing: the session already has the event."""

    def on_watch_response(self, response: object) -> None:
        """Do nothing: the session already has the v3 watch response."""


def is_same_message(subject: object, message: Message) -> bool:
    """Whether the message that arrived is the one that was sent."""
    if subject == message:
        return True
    if type(subject) is not type(message):
        return False
    if isinstance(subject, InstallSnapshot) and isinstance(message, InstallSnapshot):
        return (
            subject.sender == message.sender
            and subject.snapshot.index == message.snapshot.index
            and subject.snapshot.term == message.snapshot.term
        )
    # Compare the encodings, because a message may lose a field on the wire:
    # etcd's bytes have no field for the member that forwarded a request for another leader.
    return messages.encode(subject) == messages.encode(message)
