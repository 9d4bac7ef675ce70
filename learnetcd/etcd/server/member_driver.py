"""The member driver: feeds inputs to a real member and performs its effects.

    socket, timer, disk ... --- Input ---> member.step --- effects --> queue --> disk, socket ...
                                               ^                         |
                                               +------ Input <-----------+

This is the same loop as in the simulator, but with a real disk, clock and network. Only one thread
steps the member, so no locks are needed. Blocking disk operations run in other threads and report
completion as inputs: see `group_commit` for the log, and `database` for snapshots and the v3 store.

Start with `run`, `feed` and `_perform`. Unlike the tiny edition, there is no inbox: whichever task
has an input calls `feed`, which never awaits. The rest turns clients, peers and timers into inputs.

**Effects run in order**, even when one of them causes another input at once (`effect_queue`).

**Steps are short**, because a member cannot send heartbeats while it is computing. Large entries go
through the `applier`, and the timer fires every millisecond while the member has a *backlog* of
work that it has put off, such as a compaction.

**A disk error stops the member**, because it leaves the disk in an unknown state.

**Gates** let a user pause the member (`gates`). Otherwise `run_or_queue(action)` calls the action.

Source: etcd 3.4 etcdserver/raft.go (the loop of the raftNode).

Read next: `etcd.server.group_commit`.
"""

import operator
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import assert_never, cast

import trio

from learnetcd.etcd.api_v2.credentials import CATCH_UP_READ
from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.member.api_v3 import v3_backlog
from learnetcd.etcd.member.effects import (
    Apply,
    Effect,
    ForgetTokens,
    LearnToken,
    NotifyV3Watcher,
    NotifyWatcher,
    Reply,
    SaveSnapshot,
    SendMessage,
    SyncWal,
    WriteWal,
)
from learnetcd.etcd.member.inputs import (
    CampaignAsked,
    Input,
    MessageReceived,
    PeerUnreachable,
    RequestCancelled,
    RequestSubmitted,
    SnapshotReported,
    TimerFired,
    WallClockRead,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.proposals import LEADER_FAILED, TIMED_OUT
from learnetcd.etcd.member.request import MemberResponse, Outcome, Request
from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.raft.replication import rejection_reason
from learnetcd.etcd.server.applier import Applier
from learnetcd.etcd.server.clock import Clock
from learnetcd.etcd.server.database import V3Database
from learnetcd.etcd.server.effect_queue import EffectQueue
from learnetcd.etcd.server.gates import Gate, Gates
from learnetcd.etcd.server.group_commit import GroupCommit
from learnetcd.etcd.server.purging import PurgeLimits, keep_purging
from learnetcd.etcd.server.tokens import Tokens
from learnetcd.etcd.server.waiting_client import (
    LOCAL_CLIENT_HOOK,
    LocalClient,
    V2Watcher,
    V3Watcher,
    WaitingClient,
)
from learnetcd.etcd.storage.storage import Storage
from learnetcd.etcd.store_v2.errors import RAFT_INTERNAL, EtcdError

MAX_WALL_CLOCK_DRIFT_MS = 100
"""The member is told the time of day again when its own estimate is off by more than this."""


def ignore(value: object) -> None:
    """A default callback, such as the `send` of a member that has no peers."""


Condition = Callable[[Member], bool]


class MemberDriver:
    """Connects one member to the disk, the clock and the network."""

    def __init__(
        self,
        member: Member,
        storage: Storage,
        *,
        request_ids: Iterator[int],
        gates: Gates | None = None,
        clock: Clock | None = None,
        observer: Callable[[Input], None] = ignore,
        disk_use: PurgeLimits | None = None,
        meters: Meters | None = None,
        tokens: Tokens | None = None,
    ) -> None:
        self.member = member
        self.storage = storage
        self.gates = gates or Gates()
        self.send: Callable[[Message], None] = ignore
        """Sends a message to another member."""
        self.in_batch: Callable[[Callable[[], None]], None] = operator.call
        """Runs an action that may respond to many clients, and sends the responses together."""
        self.failure: BaseException | None = None
        """The error that stopped the member."""
        self.observer = observer
        """Called with each input before the member gets it."""
        self.meters = meters or Meters()
        self.database = V3Database(self)
        self.tokens = tokens or Tokens()
        """The auth tokens that v3 clients present instead of passwords."""
        self.sync_delay_s = 0.0
        """Added to each fsync of the WAL (`--slow-disk`)."""
        self._purge_limits = disk_use or PurgeLimits()
        self._group_commit = GroupCommit(self, self.meters)
        self._applier = Applier(self)
        self._clock = clock or Clock()
        self._timer_sleep: trio.CancelScope | None = None
        """The timer's sleep, while the member has no backlog. Cancelled when it gets one."""
        self._request_ids = request_ids
        self._clients: dict[int, WaitingClient] = {}
        self._held_requests: set[int] = set()
        """Requests held at a gate, which the member has not seen yet."""
        self._sharing_read: list[int] = []
        """Requests for `CATCH_UP_READ` whose shared read has not begun."""
        self._effects = EffectQueue(self._perform, self.gates)
        self._awaited: dict[trio.Event, Condition] = {}
        """Conditions that tasks wait for."""
        self._stopped = trio.Event()
        self._nursery: trio.Nursery

    # -- stepping -----------------------------------------------------------------------------

    async def run(self, begun: trio.Event) -> None:
        """Drive the member until cancelled, or until it fails; `failure` has the error."""
        async with trio.open_nursery() as self._nursery:
            self._begin()
            self._applier.is_paced = True  # the log is replayed, so keep steps short from now on
            begun.set()
            for work in (
                self._run_timers,
                self._applier.keep_applying,
                self._group_commit.keep_syncing,
                self._group_commit.keep_commit_index_synced,
                self.database.keep_saving,
                partial(keep_purging, self.storage, self._purge_limits),
            ):
                self._nursery.start_soon(work)
            await self._stopped.wait()
            self._nursery.cancel_scope.cancel()

    def _begin(self) -> None:
        self._read_wall_clock()
        self._effects.run(self.member.start())
        if self.member.raft.configuration.voters == (self.member.id,):
            # Differs: the only voter of a cluster becomes leader immediately. In etcd it waits for
            # its election timeout, which can take up to a second.
            self.feed(CampaignAsked(self.now_ms))

    def feed(self, input: Input, gate: Gate | None = None) -> None:
        """Step the member and perform its effects. A user can pause between the two at `gate`."""
        if self.failure is not None:
            return
        try:
            self.observer(input)
            had_batch = self._leads_with_batch()
            effects = self.member.step(input)
            self._effects.run(effects, gate)  # calls `_perform` for each
            if had_batch and self.member.raft.leader != self.member.id:
                # They were admitted without a read (`must_catch_up`), so must not be forwarded.
                for request_id in list(self.member.held):
                    self.give_up(request_id, LEADER_FAILED)
            if self._timer_sleep is not None and v3_backlog.is_pending(self.member):
                self._timer_sleep.cancel()  # the timer works off the backlog
            if self._awaited and not isinstance(input, RequestSubmitted):
                self._wake_waiting_tasks()  # a request alone changes no condition
        except Exception as error:
            self.fail(error)

    def _leads_with_batch(self) -> bool:
        """Whether the member leads, and holds proposals only because its disk is busy."""
        member = self.member
        if not member.held or self.gates.received.held:  # a stepped member follows the simulator
            return False
        return member.raft.leader == member.id and not rejection_reason(member.raft)

    def _perform(self, effect: Effect) -> None:
        """Perform one effect. Nothing here waits: slow work is left to a task."""
        match effect:
            case SendMessage():
                self.send(effect.message)
            case WriteWal(entries, hard_state, barrier):
                self.storage.write(entries, hard_state, barrier)  # only buffers them
            case SyncWal():
                self._group_commit.request_sync(effect.batch)  # leads to the input `WalSynced`
            case Apply():  # leads to the input `ApplyDue`, usually at once
                apply = partial(self._applier.apply, effect.through)
                self.gates.committed.run_or_queue(apply, effect)
            case Reply() | NotifyWatcher() | NotifyV3Watcher():
                self._deliver_to_client(effect)
            case SaveSnapshot():
                self._nursery.start_soon(self._save_snapshot, effect)
            case LearnToken():
                self.tokens.add(effect.token, effect.user, self.now_ms)
            case ForgetTokens():
                self.tokens.invalidate(effect.user)
            case _:
                assert_never(effect)

    async def _save_snapshot(self, effect: SaveSnapshot) -> None:
        await self.database.save_snapshot(effect.snapshot, own=effect.own)
        if effect.own:  # unlike one from the leader, it has no write after it that causes a sync
            self._group_commit.request_snapshot_sync(effect.snapshot.index)
        self._effects.finish_snapshot()

    # -- clients ------------------------------------------------------------------------------

    async def execute(self, request: Request) -> MemberResponse:
        """Submit a request and wait for the response."""
        client = LocalClient()
        request_id = self.next_request_id()
        announce_request = LOCAL_CLIENT_HOOK.get()  # for the TUI
        announce_request(request_id, request)
        self.submit(request_id, request, client)
        try:
            if client.response is None:  # a read may have been served already
                await client.has_response.wait()
        except trio.Cancelled:
            self.cancel(request_id)
            raise
        assert client.response is not None, "it was answered"
        return client.response

    def next_request_id(self) -> int:
        """Return a new request ID, unique across all members."""
        return next(self._request_ids)

    def submit(
        self,
        request_id: int,
        request: Request,
        client: WaitingClient,
        timeout_ms: int | None = None,
    ) -> None:
        """Submit a request. `client` gets the response, now or later, unless it cancels."""
        self._clients[request_id] = client
        if timeout_ms is not None:
            self._nursery.start_soon(self._time_out, request_id, timeout_ms)
        if self.gates.received.held:
            self._hold_request(request_id, request)
        elif request is CATCH_UP_READ:
            if not self._sharing_read:
                self._nursery.start_soon(self._share_read)
            self._sharing_read.append(request_id)
        else:
            self._submit_to_member(request_id, request)

    async def _share_read(self) -> None:
        """Catch up once for requests that arrived together. A read costs as much as a write."""
        request_ids, self._sharing_read = self._sharing_read, []
        response = await self.execute(replace(CATCH_UP_READ))  # `submit` passes a copy on
        for request_id in request_ids:
            self._deliver_to_client(Reply(request_id, response))

    def _submit_to_member(self, request_id: int, request: Request) -> None:
        self.feed(RequestSubmitted(self.now_ms, request_id, request), self.gates.proposed)

    def _deliver_to_client(self, effect: Reply | NotifyWatcher | NotifyV3Watcher) -> None:
        """Pass a response or an event to its client, if that is still waiting."""
        request_id = effect.request_id
        if isinstance(effect, Reply):
            is_last = effect.answer.outcome is not Outcome.WAITING
        else:
            is_last = effect.done
        client = self._clients.pop(request_id, None) if is_last else self._clients.get(request_id)
        if client is None:
            return
        try:
            if isinstance(effect, Reply):
                client.on_reply(effect.answer)
            elif isinstance(effect, NotifyWatcher):
                cast("V2Watcher", client).on_event(effect.event, effect.done)
            else:
                cast("V3Watcher", client).on_watch_response(effect.response)
        except Exception as error:  # a handler's bug fails only its request (see `failures`)
            self.cancel(request_id)
            client.on_error(error)

    def cancel(self, request_id: int) -> None:
        """Cancel a request whose client has disconnected."""
        client = self._clients.pop(request_id, None)
        if client is not None and request_id not in self._held_requests:
            self._feed_when_open(self.gates.received, RequestCancelled(self.now_ms, request_id))

    def is_waiting(self, request_id: int) -> bool:
        """Whether this request's client is still waiting."""
        return request_id in self._clients

    def is_catching_up(self, request_id: int) -> bool:
        """Whether the member may still owe events to a v3 watcher."""
        return self.member.v3.watchers.is_behind(request_id)

    async def _time_out(self, request_id: int, timeout_ms: int) -> None:
        await self.sleep(timeout_ms)
        self.give_up(request_id, TIMED_OUT)

    def give_up(self, request_id: int, cause: str) -> None:
        """Tell a waiting client that the outcome is unknown, and why."""
        client = self._clients.get(request_id)
        if client is not None:
            self.cancel(request_id)
            try:
                client.on_reply(
                    MemberResponse(Outcome.UNKNOWN, error=EtcdError(RAFT_INTERNAL, cause, 0))
                )
            except Exception as error:
                client.on_error(error)

    # -- other members ------------------------------------------------------------------------

    def receive(self, message: Message) -> None:
        """Deliver a message from a peer to the member."""
        # One message can commit many writes, whose responses are then sent together.
        report = partial(self.in_batch, lambda: self.feed(MessageReceived(self.now_ms, message)))
        self.gates.delivered.run_or_queue(report, message)

    def report_unreachable(self, member_id: int) -> None:
        """A message to another member could not be delivered."""
        self._feed_when_open(self.gates.delivered, PeerUnreachable(self.now_ms, member_id))

    def report_snapshot(self, member_id: int, delivered: bool) -> None:
        """A snapshot was delivered to another member, or could not be."""
        input = SnapshotReported(self.now_ms, member_id, delivered)
        self._feed_when_open(self.gates.delivered, input)

    # -- time ---------------------------------------------------------------------------------

    @property
    def now_ms(self) -> int:
        """The time on the member's clock."""
        return self._clock.now_ms

    async def sleep(self, ms: int) -> None:
        """Sleep for `ms` milliseconds on the member's clock."""
        until = self.now_ms + ms
        while (left_ms := until - self.now_ms) > 0:
            await self._clock.sleep(left_ms)  # a held clock wakes its sleepers early

    async def _run_timers(self) -> None:
        """Fire the member's timers, with the precision of a tick."""
        tick_ms = self.member.config.tick_ms
        while True:
            now = self.now_ms
            deadline = self.member.deadline()
            if deadline is not None and deadline <= now and not self.gates.due.waiting:
                self.gates.due.run_or_queue(self.fire_timer, deadline)
                deadline = self.member.deadline()
            self._read_wall_clock()
            self.meters.refresh_leader(self.member)
            wait_ms = tick_ms if deadline is None else min(deadline - now, tick_ms)
            with trio.CancelScope() as sleep_scope:
                self._timer_sleep = None if v3_backlog.is_pending(self.member) else sleep_scope
                await self._clock.sleep(max(wait_ms, 1))

    def fire_timer(self) -> None:
        """Report that one of the member's timers has expired."""
        self.feed(TimerFired(self.now_ms))

    def _read_wall_clock(self) -> None:
        at = self.now_ms
        wall_ms = self._clock.wall_ms
        expected_wall_ms = at + self.member.wall_minus_now_ms
        if abs(wall_ms - expected_wall_ms) > MAX_WALL_CLOCK_DRIFT_MS:
            self.feed(WallClockRead(at, wall_ms))

    # -- waiting for the member ---------------------------------------------------------------

    async def wait_until(self, condition: Condition) -> None:
        """Wait until a condition is true of the member."""
        if not condition(self.member):
            became_true = trio.Event()
            self._awaited[became_true] = condition
            try:
                await became_true.wait()
            finally:
                self._awaited.pop(became_true, None)  # a cancelled task must cost nothing

    def _wake_waiting_tasks(self) -> None:
        for became_true, condition in list(self._awaited.items()):
            if condition(self.member):
                del self._awaited[became_true]
                became_true.set()

    # -- inputs that wait at a gate -----------------------------------------------------------

    def _feed_when_open(self, gate: Gate, input: Input) -> None:
        """Feed an input once it passes a gate, stamped with the time at which it does."""
        gate.run_or_queue(lambda: self.feed(replace(input, at=self.now_ms)), input)

    def _hold_request(self, request_id: int, request: Request) -> None:
        self._held_requests.add(request_id)
        admit = partial(self._admit_request, request_id, request)
        self.gates.received.run_or_queue(admit, RequestSubmitted(self.now_ms, request_id, request))

    def _admit_request(self, request_id: int, request: Request) -> None:
        self._held_requests.discard(request_id)
        if request_id in self._clients:  # otherwise the client has disconnected
            self._submit_to_member(request_id, request)

    # -- stopping -----------------------------------------------------------------------------

    def kill(self) -> None:
        """Simulate a killed process: no client receives any further response."""
        self.observer = ignore
        self._stop()

    def fail(self, error: BaseException) -> None:
        """Stop after an error. Queued effects are dropped: they may depend on what failed."""
        self.failure = error
        self._stop()

    def _stop(self) -> None:
        self._effects.clear()
        self._clients.clear()
        self._stopped.set()
