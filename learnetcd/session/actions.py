"""Actions: what the user does to the cluster, as an operator and as a client.

    session.crash(2)            S2 loses its power
    session.cut("1|23")         a wall between S1 and the others
    session.put(2, "x", "1")    as a client of S2; returns the number of the request
    session.act("elect S2")     any line of a scene

One *undo* takes back one act. After an act, the disk and the store of that member finish their work
at once: a put at the leader is in its log right away. To see the disk work, let single decisions
happen instead (`choose`).

An act in the past opens a branch that is named by the act: "cut at 17".

Left out: faults that need more words, such as delays and weather. `act` takes them as the lines of
a scene.
"""

from __future__ import annotations

from learnetcd.core.member.request import (
    KeyRequest,
    MembershipRequest,
    Method,
    ReadKind,
    Request,
    WatchRequest,
)
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.raft.quorum import majority
from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError, unknown_name
from learnetcd.session.lock import locked
from learnetcd.session.navigation import Navigation
from learnetcd.session.views import PacketView
from learnetcd.simulator import grains, world_queries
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
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS, fault_sentence
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.language import acts, limits
from learnetcd.simulator.network import parse_cut
from learnetcd.simulator.words import KINDS

__all__ = ["DISK_FAULTS", "Actions"]

TICKS_APART = 3
"""Between two spread timers: longer than an election takes on a usual network."""


class Actions(Navigation):
    """A session's acts on its cluster."""

    # -- acts -----------------------------------------------------------------------------------

    @locked
    def _act(self, *decisions: Decision, member: int = 0) -> None:
        """Do something to the cluster; the member's own disk and store finish at once."""
        trial = self._world.fork()
        for decision in decisions:
            trial.decide(decision)  # an impossible act must fail before anything is recorded
        with self._move(Grain.CHANGE):
            self._record_shown_time(decisions[0].text().split(" ")[0])
            self._carry_out(list(decisions))
            if member:
                self._carry_out(grains.plan_after_act(self._world, member, self._path_ahead()))

    @locked
    def time_out(self, member: int) -> None:
        """Let a member stand for election, as if its timer had fired."""
        if world_queries.role_name(self._world, member) == "leader":
            raise UserError(f"{member_name(member)} leads: it has no election timer.")
        self._act(Campaign(member), member=member)

    def crash(self, member: int) -> None:
        """Take a member's power away."""
        self._act(Crash(member))

    def restart(self, member: int) -> None:
        """Start a dead member from its disk."""
        self._act(Restart(member), member=member)

    def fail_disk(self, member: int, fault: str) -> str:
        """Let a member's disk fail in one of the ways of `DISK_FAULTS`; `sound` ends the fault.

        Returns a sentence about what the fault breaks and what it keeps.
        """
        self._act(FailDisk(member, fault))
        return fault_sentence(member, fault)

    def pause(self, member: int) -> None:
        """Stop a member's process; its clock goes on."""
        self._act(Pause(member))

    def resume(self, member: int) -> None:
        """Let a paused member go on."""
        self._act(Resume(member))

    def hold_gate(self, member: int, gate: str) -> None:
        """Let one kind of input wait at a member's gate; `simulator.machine.GATES` names them."""
        self._act(HoldGate(member, gate))

    def open_gate(self, member: int, gate: str) -> None:
        """Let the waiting inputs in, each when it is due."""
        self._act(OpenGate(member, gate))

    def skew(self, member: int, per_mille: int) -> None:
        """Let a member's clock run fast or slow."""
        self._act(Skew(member, limits.CLOCK_RATE.read(per_mille)))

    def set_timer(self, member: int, ticks: int) -> None:
        """Let a member's election timer fire after so many ticks."""
        self._act(SetTimer(member, limits.TICKS.read(ticks)))

    @locked
    def align_timers(self) -> str:
        """Let all election timers fire at once, for a split vote; returns what will happen."""
        members = self._set_timers(apart=0)
        voters = len(world_queries.core(self._world, members[0]).configuration.voters)
        needed = candidates_that_split(len(members), voters)
        return (
            f"{_names(members)} stand for election at once. Each votes for itself, so the vote "
            f"splits. With {len(members)} members running, that takes {needed} candidates."
        )

    @locked
    def spread_timers(self) -> str:
        """Let the election timers fire far apart, against split votes; returns what will happen."""
        members = self._set_timers(apart=TICKS_APART)
        return f"{_names(members)} stand for election in this order, if no earlier one wins."

    def _set_timers(self, apart: int) -> list[int]:
        """Set the election timers of all living members; returns them in the order of firing."""
        world = self._world
        leader = world_queries.leader_of_latest_term(world)
        if leader and world_queries.reaches_a_quorum(world, leader):
            raise UserError(
                f"{member_name(leader)} leads, and its heartbeats reset all election timers. "
                "Crash it or cut it off first."
            )
        able = [one for one in world.alive_ids if one != leader and not world.paused(one)]
        if not able:
            raise UserError("No member is running: start one first.")
        ticks = max(world.config(member).election_ticks for member in able)
        self._act(*(SetTimer(member, ticks + at * apart) for at, member in enumerate(able)))
        return able

    def transfer(self, member: int, target: int) -> None:
        """Ask a member to hand leadership to another."""
        self._act(Transfer(member, target), member=member)

    @locked
    def cut(self, text: str) -> None:
        """Cut links: groups `1|23`, or one way `1>3`."""
        members = self._world.member_ids
        try:
            links = parse_cut(text, members)
        except ValueError:
            raise UserError(
                f"{text!r} is no cut. Type groups such as 1|23, or one way such as 1>3; "
                f"there are {', '.join(map(member_name, members))}."
            ) from None
        self._act(Cut(links))

    def heal(self) -> None:
        """Make all links whole."""
        self._act(Heal())

    def drop(self, packet: PacketView) -> None:
        """Lose a message."""
        self._act(Drop(*packet.link, packet.number, packet.copy_number))

    def lose_next(self, count: int, kind: str = "message", link: tuple[int, int] = (0, 0)) -> None:
        """Lose the next messages of a kind (`vote`, `append`), on one link or on all.

        session.lose_next(3, "vote")                 the next 3 votes
        session.lose_next(2, link=(1, 3))            the next 2 messages from S1 to S3
        """
        kinds = ["message", *KINDS.values()]
        if kind not in kinds:
            raise unknown_name("kind of message", kind, kinds)
        self._act(LoseNext(*link, limits.MESSAGES.read(count), kind.replace(" ", "-")))

    def hold(self, packet: PacketView) -> None:
        """Stop a message where it is."""
        self._act(Hold(*packet.link, packet.number, packet.copy_number))

    def release(self, packet: PacketView) -> None:
        """Let a held message go on."""
        self._act(Release(*packet.link, packet.number, packet.copy_number))

    def duplicate(self, packet: PacketView) -> None:
        """Double a message."""
        self._act(Duplicate(*packet.link, packet.number, packet.copy_number))

    def deliver(self, packet: PacketView) -> None:
        """Let a message arrive now, before all others."""
        receiver = packet.link[1]
        deliver = Deliver(*packet.link, packet.number, packet.copy_number)
        self._act(deliver, member=receiver)

    def set_rule(self, name: str, on: bool) -> None:
        """Switch a safety rule off, or on again, at all members."""
        self._act(SetRule(name, on))

    @locked
    def act(self, text: str) -> None:
        """Do what a line of a scene says: `put S1 x=1`, `cut 1|23`, `run until S2 leads`."""
        act = acts.parse(world_queries.with_ids(self._world, text))
        grain = self._history.beginning.grain
        act.plan(self._world, grain)  # an impossible act must fail before anything is recorded
        with self._move(Grain.CHANGE):
            self._record_shown_time(act.text.split(" ")[0])
            self._carry_out(self._numbered(act.plan(self._world, grain)))

    def _numbered(self, decisions: list[Decision]) -> list[Decision]:
        """The requests in these decisions with their numbers; a live session gives them others."""
        return decisions

    def _record_shown_time(self, verb: str) -> None:
        """Record the time that has passed on the screen, so that the act happens at that time."""
        if self._later_ms:
            at = self._world.now + self._later_ms
            self._later_ms = 0
            self._decide(PassTime(at), verb)

    # -- clients --------------------------------------------------------------------------------

    def put(self, member: int, key: str, value: str = "", ttl: int | None = None) -> int:
        """Set a key as a client of a member, for `ttl` seconds if given. Returns the request's id.

        `act` takes conditional writes: `put S1 x=2 prev_value:1`.
        """
        if ttl is not None:
            limits.TTL.read(ttl)
        return self._submit(member, KeyRequest(Method.PUT, key, value, ttl=ttl))

    def watch(self, member: int, key: str, *, stream: bool = False) -> int:
        """Watch a key and all below it, as a client of a member: for one event, or a `stream`."""
        return self._submit(member, WatchRequest(key, recursive=True, stream=stream))

    def cancel(self, request_id: int) -> None:
        """Close the connection of a client that waits or watches."""
        record = self._world.clients.get(request_id)
        if record is None:
            raise UserError(f"There is no request c{request_id}.")
        self._act(Cancel(record.member, request_id), member=record.member)

    def get(self, member: int, key: str, read: str = "local") -> int:
        """Read a key, as a client of a member: `local`, `quorum` or `index`."""
        kinds = [kind.value for kind in ReadKind]
        if read not in kinds:
            raise unknown_name("kind of read", read, kinds)
        return self._submit(member, KeyRequest(Method.GET, key, read=ReadKind(read)))

    def ctl(self, member: int, line: str) -> int:
        """Ask a member what etcdctl would ask for a line: `mk /x 1`, `rm --recursive /dir`."""
        from learnetcd.session.command_lines import request_of  # here: few runs need `ctl`

        return self._submit(member, request_of(line))

    def delete(self, member: int, key: str) -> int:
        """Delete a key, as a client of a member."""
        return self._submit(member, KeyRequest(Method.DELETE, key))

    def add_member(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a voter."""
        return self._change(ChangeKind.ADD_VOTER, member)

    def add_learner(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a learner."""
        return self._change(ChangeKind.ADD_LEARNER, member)

    def remove_member(self, member: int) -> int:
        """Ask the leader to take a member out."""
        return self._change(ChangeKind.REMOVE, member)

    @locked
    def _submit(self, member: int, request: Request, *first: Decision) -> int:
        number = self._world.clients.last_id + 1
        self._act(*first, Submit(member, number, request), member=member)
        return number

    @locked
    def _change(self, kind: ChangeKind, member: int) -> int:
        leader = world_queries.leader_of_latest_term(self._world)
        if not leader:
            raise UserError("There is no leader, and only a leader can change the members.")
        is_new = kind is not ChangeKind.REMOVE and member not in self._world.member_ids
        starts = (StartMember(member),) if is_new else ()
        change = ConfigChange((Change(kind, member),))
        return self._submit(leader, MembershipRequest(change), *starts)


def candidates_that_split(running: int, voters: int) -> int:
    """The fewest candidates that can share the votes of the running members without a majority.

    Of three votes, two candidates can't have one each: the third member decides.
    """
    shares = (count for count in range(1, running) if -(-running // count) < majority(voters))
    return next(shares, running)


def _names(members: list[int]) -> str:
    return ", ".join(map(member_name, members))
