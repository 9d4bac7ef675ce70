"""One member of a cluster: its current state, and the faults that can befall it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal, TypeAlias, cast

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.progress import Progress
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.cluster import arguments
from learnetcd.stepping.cluster.arguments import Duration
from learnetcd.stepping.cluster.client import ClientMethods
from learnetcd.stepping.cluster.decoding import decode_entry
from learnetcd.stepping.cluster.entry import Entry
from learnetcd.stepping.cluster.guesses.errors import corrects_guesses, with_advice
from learnetcd.stepping.cluster.wrong_attributes import no_attribute_error
from learnetcd.stepping.simulator import decisions, world_queries
from learnetcd.util.text import bytes_to_text

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.runner import Runner

Role: TypeAlias = Literal["leader", "follower", "candidate", "pre-candidate", "learner", "down"]


class Member(ClientMethods):
    """A member of a cluster. It prints as its name, and is equal to that name.

    Its attributes always show its current state. While it is down, that is what its disk holds.
    """

    __slots__ = ("_id",)

    def __init__(self, runner: Runner, member_id: int) -> None:
        self._runner = runner
        self._id = member_id

    @property
    def name(self) -> str:
        """`S1`, `S2` and so on."""
        return member_name(self._id)

    @property
    def url(self) -> str | None:
        """The client URL of a real member, or None for a simulated one."""
        return self._runner.urls[self._id - 1] if self._runner.urls else None

    @property
    def running(self) -> bool:
        """Whether it is neither crashed nor paused."""
        return not self.crashed and not self.paused

    @property
    def paused(self) -> bool:
        """Whether its process is frozen."""
        return self._runner.world.paused(self._id)

    @property
    def crashed(self) -> bool:
        """Whether it is down."""
        return not self._runner.world.alive(self._id)

    # -- elections --------------------------------------------------------------------------------

    @property
    def role(self) -> Role:
        """`leader`, `follower`, `candidate`, `pre-candidate`, `learner` or `down`."""
        if self.crashed:
            return "down"
        raft = self._raft()
        if raft.role.name == "follower" and self._id in raft.configuration.learners:
            return "learner"
        return cast("Role", raft.role.name)

    @property
    def is_leader(self) -> bool:
        """Whether it believes that it leads. In a partition, several members can."""
        return self.role == "leader"

    @property
    def term(self) -> int:
        """The latest term that it has seen."""
        return world_queries.term(self._runner.world, self._id)

    @property
    def voted_for(self) -> Member | None:
        """The candidate that has its vote in that term."""
        if self.crashed:
            vote = world_queries.stored_state(self._runner.world, self._id).hard_state.vote
        else:
            vote = self._raft().vote
        return self._runner.member(vote) if vote else None

    @property
    def leader(self) -> Member | None:
        """The member that it believes to be the leader."""
        if self.crashed or not self._raft().leader:
            return None
        return self._runner.member(self._raft().leader)

    @property
    def voters(self) -> list[Member]:
        """The voters of the configuration that it has applied. Empty while it is down."""
        if self.crashed:
            return []
        return [self._runner.member(voter) for voter in self._raft().configuration.voters]

    # -- the log and the store --------------------------------------------------------------------

    @property
    def log(self) -> list[Entry]:
        """A copy of the entries that it has not compacted. At first, `log[0].index` is 1."""
        log = self._log()
        entries = log.entries(log.snapshot_index + 1, log.last_index)
        return [decode_entry(entry) for entry in entries]

    def entry(self, index: int) -> Entry | None:
        """Return the entry with this Raft index, or None if it is missing or compacted."""
        index = arguments.whole_number("A Raft index", index, low=1)
        log = self._log()
        if not log.snapshot_index < index <= log.last_index:
            return None
        return decode_entry(log.entry(index))

    @property
    def last_index(self) -> int:
        """The index of its last entry, or 0 if it has never had one."""
        return self._log().last_index

    @property
    def durable_index(self) -> int:
        """The last index for which its disk has confirmed an fsync."""
        return self._log().durable_index

    @property
    def commit_index(self) -> int:
        """The last index that it knows to be committed. 0 while it is down."""
        return world_queries.commit_index(self._runner.world, self._id)

    @property
    def applied_index(self) -> int:
        """The last index that it has applied to its store. 0 while it is down."""
        return world_queries.applied_index(self._runner.world, self._id)

    @property
    def snapshot_index(self) -> int:
        """The last index that its latest snapshot covers, or 0 if it has none."""
        if self.crashed:
            return self._log().snapshot_index
        return self._runner.world.member(self._id).snapshot_index

    @property
    def next_index(self) -> dict[Member, int]:
        """The entry that a leader will send to each member next. Empty in other roles."""
        return {member: progress.next_index for member, progress in self._progress().items()}

    @property
    def match_index(self) -> dict[Member, int]:
        """The last entry that a leader knows each member to have. Empty in other roles."""
        return {member: progress.match_index for member, progress in self._progress().items()}

    @property
    def store(self) -> dict[str, str]:
        """A copy of the keys and values that it has applied. Empty while it is down."""
        if self.crashed:
            return {}
        all_keys = KeyRange(b"", None)
        pairs = self._runner.world.member(self._id).v3.store.keys.in_range(all_keys)
        return {bytes_to_text(pair.key): bytes_to_text(pair.value) for pair in pairs}

    @property
    def revision(self) -> int:
        """The revision of its store, which starts at 1. 0 while it is down."""
        return world_queries.revision(self._runner.world, self._id)

    # -- actions ----------------------------------------------------------------------------------

    @corrects_guesses
    def crash(self) -> None:
        """Cut its power. It loses its memory, and everything that it has not synced."""
        self._runner.execute(decisions.Crash(self._id))

    @corrects_guesses
    def restart(self) -> None:
        """Start a crashed member from its disk."""
        self._runner.execute(decisions.Restart(self._id))

    @corrects_guesses
    def pause(self) -> None:
        """Freeze its process, as a long garbage collection would. Its clock keeps running.

        Messages and requests wait for it. With an etcd profile, it may then execute a request whose
        client has given up.
        """
        self._runner.execute(decisions.Pause(self._id))

    @corrects_guesses
    def resume(self) -> None:
        """Let a paused member continue, with the messages and timers that are overdue."""
        self._runner.execute(decisions.Resume(self._id))

    @corrects_guesses
    def campaign(self) -> None:
        """Make it start an election now, as if its timer had fired."""
        if self.role in ("leader", "learner"):
            raise UserError(f"{self} is a {self.role}, so it cannot start an election.")
        self._runner.execute(decisions.Campaign(self._id))

    def transfer_leadership(self, to: Member | str) -> None:
        """Make a leader start to hand over to another voter. No time passes."""
        if not self.is_leader:
            raise UserError(f"{self} is not a leader, so it has no leadership to transfer.")
        others = {voter.name: voter for voter in self.voters if voter != self}
        if str(to) not in others:
            raise unknown_name_error("other voter", str(to), others)
        self._runner.execute(decisions.Transfer(self._id, others[str(to)]._id))

    @corrects_guesses
    def configure(
        self,
        *,
        latency_ms: Duration | None = None,
        fsync_ms: Duration | None = None,
        clock_rate: float | None = None,
        apply_ms: Duration | None = None,
    ) -> None:
        """Change the speed of this member's links, its fsyncs, its clock or its applies."""
        changes: list[decisions.Decision] = []
        if latency_ms is not None:
            latency = arguments.duration_range("latency_ms", latency_ms)
            for peer in self._runner.world.member_ids:
                if peer != self._id:
                    changes.append(decisions.Delay(self._id, peer, *latency))
                    changes.append(decisions.Delay(peer, self._id, *latency))
        if fsync_ms is not None:
            duration = arguments.duration_range("fsync_ms", fsync_ms)
            changes.append(decisions.SlowDisk(self._id, *duration))
        if apply_ms is not None:
            duration = arguments.duration_range("apply_ms", apply_ms)
            changes.append(decisions.SlowApply(self._id, *duration))
        if clock_rate is not None:
            rate = arguments.thousandths("clock_rate", clock_rate, 0.001, 100)
            changes.append(decisions.Skew(self._id, rate))
        self._runner.execute(*changes)

    def fail_disk(self, fault: str) -> None:
        """Make its disk `lying`, `full`, `torn` or `flipped`, or `sound` again."""
        self._runner.execute(decisions.FailDisk(self._id, arguments.text("A fault", fault)))

    def hold(self, gate: str) -> None:
        """Queue one kind of input: `delivered`, `synced`, `committed` or `due`.

        A real member can also hold `received`, the requests that arrive at its port.
        """
        if gate == "received" and not self._runner.session.is_live:
            raise UserError("Only real members can hold 'received'. Send the request later.")
        self._runner.execute(
            decisions.HoldGate(self._id, arguments.text("The kind of input", gate))
        )

    def release(self, gate: str) -> None:
        """Let the member process the kind of input that `hold` has queued."""
        self._runner.execute(
            decisions.OpenGate(self._id, arguments.text("The kind of input", gate))
        )

    # -- helpers ----------------------------------------------------------------------------------

    def _choose_member(self, *, may_run: bool) -> int:
        return self._id

    def _raft(self) -> Raft:
        return self._runner.world.member(self._id).raft

    def _log(self) -> RaftLog:
        if self.crashed:
            return RaftLog(world_queries.stored_state(self._runner.world, self._id))
        return self._raft().log

    def _progress(self) -> dict[Member, Progress]:
        role = None if self.crashed else self._raft().role
        if not isinstance(role, Leader):
            return {}
        return {self._runner.member(peer): progress for peer, progress in role.progress.items()}

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Member | str):
            return NotImplemented
        return self.name == str(other)

    def __lt__(self, other: Member) -> bool:
        return self.name < str(other)

    def __hash__(self) -> int:
        return hash(self.name)

    def __format__(self, specification: str) -> str:
        return format(self.name, specification)

    def __str__(self) -> str:
        return self.name

    def __repr__(self) -> str:
        return f"<Member {self.name}>"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise with_advice(no_attribute_error(self, name), self, name)
