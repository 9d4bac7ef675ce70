"""Actions: what the user does to the cluster, as an operator and as a client.

    session.crash(2)            S2 loses power
    session.cut("1|23")         partition S1 from the others
    session.put(2, "x", "1")    write as a client of S2; returns the request id
    session.act("elect S2")     run any scene command

One *undo* reverts one action. After an action, the affected member's disk and store finish their
work immediately, so a put at the leader is in its log right away. To watch the disk at work,
execute single decisions with `choose` instead.

An action taken at an earlier step starts a branch named after it, such as "cut at 17".

Left out: faults with more parameters, such as delays and random packet loss. Pass these to `act` as
scene commands.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from learnetcd.core.member.api_v3.v3_request import V3Request
from learnetcd.core.member.request import KeyRequest, MembershipRequest, Method, Request
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.raft.quorum import majority
from learnetcd.core.tracing import member_name
from learnetcd.core.wire.rpcpb.maintenance import AlarmRequest
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.session import stores
from learnetcd.session.lock import locked
from learnetcd.session.navigation import Navigation
from learnetcd.session.views import PacketView
from learnetcd.simulator import step_sizes, world_queries
from learnetcd.simulator.decisions import (
    Campaign,
    Cancel,
    Crash,
    Cut,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    FailDisk,
    Heal,
    Hold,
    HoldGate,
    LoseNext,
    OpenGate,
    PassTime,
    Pause,
    Release,
    Restart,
    Resume,
    SetRule,
    SetTimer,
    Skew,
    StartMember,
    Submit,
    Transfer,
)
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS, describe_fault
from learnetcd.simulator.formatting import NAMES, kind_from_name
from learnetcd.simulator.language import limits, scene_commands
from learnetcd.simulator.network import parse_cut
from learnetcd.simulator.setup import V2
from learnetcd.simulator.step_sizes import StepSize

__all__ = ["DISK_FAULTS", "Actions"]

TIMER_GAP_TICKS = 3
"""The gap between staggered timers, which is longer than an election on a typical network."""


class Actions(Navigation):
    """The actions that a session can perform on its cluster."""

    _client = ""

    @contextmanager
    def acting_as(self, client: str) -> Iterator[None]:
        """Attribute the requests of the actions in this block to a client, for the pictures."""
        previous, self._client = self._client, client
        try:
            yield
        finally:
            self._client = previous

    # -- actions --------------------------------------------------------------------------------

    @locked
    def _perform(self, *decisions: Decision, member: int = 0) -> None:
        """Execute an action, then complete `member`'s disk and store work immediately."""
        if self._client:
            decisions = tuple(scene_commands.with_client(one, self._client) for one in decisions)
        trial = self._world.fork()
        for decision in decisions:
            trial.decide(decision)  # fail before recording anything if it is impossible
        with self._undoable_move(StepSize.CHANGE):
            self._record_display_time(decisions[0].text().split(" ")[0])
            self._execute_all(list(decisions))
            if member:
                self._execute_all(
                    step_sizes.plan_local_work(self._world, member, self._decisions_ahead())
                )

    @locked
    def time_out(self, member: int) -> None:
        """Make a member start an election, as if its timer had fired."""
        if world_queries.role_name(self._world, member) == "leader":
            raise UserError(f"{member_name(member)} is the leader, so it has no election timer.")
        self._perform(Campaign(member), member=member)

    def crash(self, member: int) -> None:
        """Cut a member's power."""
        self._perform(Crash(member))

    def restart(self, member: int) -> None:
        """Restart a crashed member from its disk."""
        self._perform(Restart(member), member=member)

    def fail_disk(self, member: int, fault: str) -> str:
        """Inject one of `DISK_FAULTS` into a member's disk, or clear the fault with `sound`.

        Returns a description of the fault and its effect on safety.
        """
        self._perform(FailDisk(member, fault))
        return describe_fault(member, fault)

    def pause(self, member: int) -> None:
        """Suspend a member's process. Its clock keeps running."""
        self._perform(Pause(member))

    def resume(self, member: int) -> None:
        """Resume a paused member."""
        self._perform(Resume(member))

    def hold_gate(self, member: int, gate: str) -> None:
        """Block one kind of input to a member. See `simulator.machine.GATES` for the kinds."""
        self._perform(HoldGate(member, gate))

    def open_gate(self, member: int, gate: str) -> None:
        """Open a gate, admitting each blocked input when it is due."""
        self._perform(OpenGate(member, gate))

    def skew(self, member: int, per_mille: int) -> None:
        """Make a member's clock run fast or slow."""
        self._perform(Skew(member, limits.CLOCK_RATE.parse(per_mille)))

    def set_timer(self, member: int, ticks: int) -> None:
        """Set a member's election timer to fire after `ticks` ticks."""
        self._perform(SetTimer(member, limits.TICKS.parse(ticks)))

    @locked
    def align_timers(self) -> str:
        """Force a split vote by aligning all election timers. Returns a description."""
        members = self._set_timers(gap_ticks=0)
        voters = len(world_queries.raft_of(self._world, members[0]).configuration.voters)
        needed = min_candidates_for_split_vote(len(members), voters)
        return (
            f"{_format_names(members)} will start elections at once. Each votes for itself, so the "
            f"vote splits. With {len(members)} members running, that takes {needed} candidates."
        )

    @locked
    def spread_timers(self) -> str:
        """Prevent split votes by staggering the election timers. Returns a description."""
        members = self._set_timers(gap_ticks=TIMER_GAP_TICKS)
        return (
            f"{_format_names(members)} will start elections in this order, until one of them wins."
        )

    def _set_timers(self, gap_ticks: int) -> list[int]:
        """Set the timers of running, unpaused non-leaders, and return them in firing order."""
        world = self._world
        leader = world_queries.leader_of_latest_term(world)
        if leader and world_queries.reaches_a_quorum(world, leader):
            raise UserError(
                f"{member_name(leader)} is the leader, and its heartbeats reset all election "
                "timers. Crash it or cut it off first."
            )
        eligible = [
            member for member in world.alive_ids if member != leader and not world.paused(member)
        ]
        if not eligible:
            raise UserError("All members are down. Restart one first.")
        ticks = max(world.config(member).election_ticks for member in eligible)
        self._perform(
            *(SetTimer(member, ticks + index * gap_ticks) for index, member in enumerate(eligible))
        )
        return eligible

    def transfer(self, member: int, target: int) -> None:
        """Ask a member to hand leadership to another."""
        self._perform(Transfer(member, target), member=member)

    @locked
    def cut(self, text: str) -> None:
        """Partition the network into groups (`1|23`), or cut a one-way link (`1>3`)."""
        members = self._world.member_ids
        try:
            links = parse_cut(text, members)
        except ValueError:
            raise UserError(
                f"{text!r} is not a valid partition. Type groups such as 1|23, or one direction "
                f"such as 1>3. The members are {', '.join(map(member_name, members))}."
            ) from None
        self._perform(Cut(links))

    def heal(self) -> None:
        """Restore all cut links."""
        self._perform(Heal())

    def drop(self, packet: PacketView) -> None:
        """Drop a message."""
        self._perform(Drop(*packet.link, packet.number, packet.copy_number))

    def lose_next(self, count: int, kind: str = "message", link: tuple[int, int] = (0, 0)) -> None:
        """Lose the next messages of a kind (`vote`, `append`), on one link or on all.

        session.lose_next(3, "vote")                 the next 3 votes
        session.lose_next(2, link=(1, 3))            the next 2 messages from S1 to S3
        """
        kind = kind_from_name(kind)
        if kind not in ("message", *NAMES):
            raise unknown_name_error("message type", kind, ["message", *NAMES.values()])
        self._perform(LoseNext(*link, limits.MESSAGES.parse(count), kind.replace(" ", "-")))

    def hold(self, packet: PacketView) -> None:
        """Hold a message in flight until it is released."""
        self._perform(Hold(*packet.link, packet.number, packet.copy_number))

    def release(self, packet: PacketView) -> None:
        """Release a held message."""
        self._perform(Release(*packet.link, packet.number, packet.copy_number))

    def duplicate(self, packet: PacketView) -> None:
        """Duplicate a message."""
        self._perform(Duplicate(*packet.link, packet.number, packet.copy_number))

    def deliver(self, packet: PacketView) -> None:
        """Deliver a message next, ahead of all others."""
        receiver = packet.link[1]
        deliver = Deliver(*packet.link, packet.number, packet.copy_number)
        self._perform(deliver, member=receiver)

    def set_rule(self, name: str, on: bool) -> None:
        """Disable or re-enable a safety rule on all members."""
        self._perform(SetRule(name, on))

    @locked
    def act(self, text: str, client: str = "") -> None:
        """Run a scene command, such as `put S1 x=1`, `cut 1|23` or `run until S2 leads`.

        Its requests belong to `client`, unless the command names another one.
        """
        command = scene_commands.parse(world_queries.expand_short_names(self._world, text))
        if not command.client and not command.text.startswith(("controller ", "apiserver ")):
            command = replace(command, client=client or self._client)
        step_size = self._history.origin.step_size
        command.plan(self._world, step_size)  # fail before recording anything if it is impossible
        with self._undoable_move(StepSize.CHANGE):
            self._record_display_time(command.text.split(" ")[0])
            self._execute_all(self._assign_request_ids(command.plan(self._world, step_size)))

    def _assign_request_ids(self, decisions: list[Decision]) -> list[Decision]:
        """A hook that lets a live session assign its own request ids to these decisions."""
        return decisions

    def _record_display_time(self, verb: str) -> None:
        """Record the time elapsed in the display, so that the action happens at the time shown."""
        if self._later_ms:
            at = self._world.now + self._later_ms
            self._later_ms = 0
            self._execute_decision(PassTime(at), verb)

    # -- clients --------------------------------------------------------------------------------

    @property
    def user_api(self) -> str:
        """The API that keys and clicks use."""
        return self._history.origin.api or self._world.setup.api

    @locked
    def api_for(self, key: str, default: str = "") -> str:
        """The API of a request that names none: the setup's, unless only v2 has the key.

        A TTL and `ctl` write to the v2 store even in a v3 cluster, and such a key stays readable.
        """
        is_v2_key = stores.only_store_with(self._world, key) == V2
        return V2 if is_v2_key else default or self._world.setup.api

    @locked
    def other_store_note(self, request_id: int) -> str:
        """If this request reads a key that only the other store has, a sentence that says so."""
        record = self._world.clients.get(request_id)
        return stores.other_store_note(self._world, record.request) if record else ""

    def put(
        self, member: int, key: str, value: str = "", ttl: int | None = None, *, api: str = ""
    ) -> int:
        """Set a key as a client of a member, and return the request's id.

        `api` is `"v2"` or `"v3"`, and defaults to the cluster's. Only v2 has a `ttl`, in seconds.
        """
        if ttl is None:
            return self._submit(member, stores.put_request(api or self.api_for(key), key, value))
        if api not in ("", V2):
            raise UserError("Only v2 keys have a TTL. In v3, attach the key to a lease.")
        limits.TTL.parse(ttl)
        return self._submit(member, KeyRequest(Method.PUT, key, value, ttl=ttl))

    def watch(self, member: int, key: str, *, stream: bool = False, api: str = "") -> int:
        """Watch a key. A v2 watch includes descendants, and ends at an event unless it streams."""
        request = stores.watch_request(api or self.api_for(key), key, stream=stream)
        return self._submit(member, request)

    def cancel(self, request_id: int) -> None:
        """Close the connection of a client that waits or watches."""
        record = self._world.clients.get(request_id)
        if record is None:
            raise UserError(f"There is no request c{request_id}.")
        self._perform(Cancel(record.member, request_id), member=record.member)

    def get(self, member: int, key: str, read: str = "local", *, api: str = "") -> int:
        """Read a key: `serializable` or `linearizable`, or v2's `local`, `quorum` or `index`."""
        return self._submit(member, stores.get_request(api or self.api_for(key), key, read))

    @locked
    def append_first_entry(self) -> bool:
        """Give a leader an entry of its term if it has none, and return whether it needed one.

        Without one it serves no linearizable read, and in the paper's Raft it appends none by
        itself. Like the prompt, this sends `alarm list`, which changes nothing.
        """
        leader = world_queries.leader_of_latest_term(self._world)
        raft = world_queries.raft_of(self._world, leader) if leader else None
        if raft is None or raft.log.last_term == raft.term or self._world.paused(leader):
            return False
        self._submit(leader, V3Request(AlarmRequest()))
        return True

    def ctl(self, member: int, line: str) -> int:
        """Send the request of a v2 etcdctl command, such as `mk /x 1` or `rm --recursive /dir`."""
        from learnetcd.session.command_lines import request_of  # lazy: few runs need `ctl`

        return self._submit(member, request_of(line))

    def delete(self, member: int, key: str, *, api: str = "") -> int:
        """Delete a key, as a client of a member."""
        return self._submit(member, stores.delete_request(api or self.api_for(key), key))

    def add_member(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a voter."""
        return self._change_membership(ChangeKind.ADD_VOTER, member)

    def add_learner(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a learner."""
        return self._change_membership(ChangeKind.ADD_LEARNER, member)

    def remove_member(self, member: int) -> int:
        """Ask the leader to remove a member."""
        return self._change_membership(ChangeKind.REMOVE, member)

    @locked
    def _submit(self, member: int, request: Request, *first: Decision) -> int:
        request_id = self._world.clients.last_id + 1
        self._perform(*first, Submit(member, request_id, request), member=member)
        return request_id

    @locked
    def _change_membership(self, kind: ChangeKind, member: int) -> int:
        leader = world_queries.leader_of_latest_term(self._world)
        if not leader:
            raise UserError("There is no leader, and only a leader can change the membership.")
        is_new = kind is not ChangeKind.REMOVE and member not in self._world.member_ids
        starts = (StartMember(member),) if is_new else ()
        change = ConfigChange((Change(kind, member),))
        return self._submit(leader, MembershipRequest(change), *starts)


def min_candidates_for_split_vote(running: int, voters: int) -> int:
    """The fewest candidates that can split the running members' votes so that none has a majority.

    With three votes, two candidates are not enough, because the third member breaks the tie.
    """
    shares = (count for count in range(1, running) if -(-running // count) < majority(voters))
    return next(shares, running)


def _format_names(members: list[int]) -> str:
    return ", ".join(map(member_name, members))
