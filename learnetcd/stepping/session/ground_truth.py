"""What is true of a cluster, as opposed to what one of its members knows.

    S1   down       [x=1 ✓]     S1 committed x=1, responded, and crashed
    S2   leader     [x=1]       x=1 is committed, although no running member knows that
    S3   follower   [y=7]       y=7 is ruled out, although S3 does not know that

A member's commit index is only its knowledge, and a leader may have been replaced without noticing.
Views therefore ask here before they call an entry uncommitted, doomed or lost. `stale_reads` does
the same for reads.

The source is the invariant checker's record of the first commit at each index. A run has no such
record if some members are outside it, or after a restore. Then only the members' own commit indexes
count, and `GroundTruth.is_complete` is false.
"""

from dataclasses import replace
from enum import StrEnum
from functools import cached_property

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.disk_faults import LYING
from learnetcd.stepping.simulator.world import World


class EntryStatus(StrEnum):
    """What has become of an entry in the cluster as a whole."""

    COMMITTED = "committed"
    """Some member has committed it, even if that member has crashed since."""
    UNCOMMITTED = "uncommitted"
    """No member has committed it, and no committed entry rules it out."""
    RULED_OUT = "ruled out"
    """It conflicts with a committed entry, so it will be overwritten unless there is a `risk`."""
    LOST = "lost"
    """It was committed, but a later leader lacks it. This takes a broken rule, disk or cluster."""


class GroundTruth:
    """The facts about one world, which must not advance while they are in use."""

    def __init__(self, world: World) -> None:
        """Examine `world`. Its logs are read only when they are needed."""
        self.world = world
        self._commits = world.judge.history if world.judge else None
        """The record of first commits, kept by the invariant checker (`world.judge`)."""
        self.is_complete = world.judge is not None and not world.judge.is_suspended
        """Whether every commit so far is on record."""
        self.is_intact = self.is_complete and not world_queries.has_violation(world)
        """Whether Raft's guarantees are known to have held so far."""

    # -- entries ----------------------------------------------------------------------------------

    def status(self, entry: Entry, holder: int) -> EntryStatus:
        """The status of an entry that is, or was, in the log of the member `holder`."""
        if self._was_committed(entry, holder):
            if self._is_lost(entry, holder):
                return EntryStatus.LOST
            return EntryStatus.COMMITTED
        if self.is_ruled_out(entry, holder):
            return EntryStatus.RULED_OUT
        return EntryStatus.UNCOMMITTED

    def is_ruled_out(self, entry: Entry, holder: int) -> bool:
        """Whether an entry conflicts with a committed one.

        A conflict with a leader's log is not enough: that leader may crash, and the holder may win
        the next election (Raft Figure 8).
        """
        if self.is_intact:
            index = min(entry.index, self.commit_index)
            term = self._committed_term(index)
        elif log := self._later_leader_log(entry, holder):
            index = min(entry.index, log.commit_index)
            term = log.term_at(index)
        else:
            return False
        if term is None:
            return False
        if index == entry.index:
            return entry.term != term
        return entry.term < term  # terms never decrease along a log

    @cached_property
    def commit_index(self) -> int:
        """The highest index that any member has committed."""
        if self._commits and self.is_complete:
            return self._commits.end
        return max(log.commit_index for log in self.logs.values())

    def committed_entry(self, index: int) -> Entry | None:
        """The entry that was committed first at an index, unless all members have compacted it."""
        if self._commits and self.is_complete and self._commits.term_at(index) is not None:
            return self._commits.committed[index]
        for log in self.logs.values():
            if log.first_index <= index <= min(log.commit_index, log.last_index):
                return log.entry(index)
        return None

    def latest_committed(self, count: int) -> list[Entry]:
        """At most `count` entries from the end of the committed log."""
        first = max(1, self.commit_index - count + 1)
        entries = map(self.committed_entry, range(first, self.commit_index + 1))
        return [entry for entry in entries if entry is not None]

    def lost_entry(self, index: int, term: int) -> Entry | None:
        """The committed entry whose place the entry with this index and term has taken, if any."""
        if self.is_intact or not self.is_complete:
            return None
        first = self.committed_entry(index)
        if first is None or first.term >= term:
            return None
        return first

    @cached_property
    def risk(self) -> str:
        """Why even a committed entry could be lost in this run; empty if it cannot."""
        if self.disabled_log_rules:
            return f'with the rule "{self.disabled_log_rules[0]}" off'
        if self.lying_disks:
            return "with a disk that lies"
        if world_queries.has_violation(self.world):
            return "after a violation of safety"
        return ""

    @property
    def read_risk(self) -> str:
        """Why even a linearizable read could be stale in this run; empty if it cannot."""
        for name in self.disabled_rules:
            if BROKEN_RULES[name].rule == "serve_read":
                return f'with the rule "{name}" off'
        return self.risk

    @cached_property
    def disabled_rules(self) -> list[str]:
        """The names of the safety rules that are off on any member."""
        names: set[str] = set()
        for member in self.world.member_ids:
            rules = self.world.config(member).rules
            if rules is not DEFAULT_RULES:
                names.update(rules.broken)
        return sorted(names)

    @property
    def disabled_log_rules(self) -> list[str]:
        """Those of `disabled_rules` that protect the log, as opposed to reads or stores."""
        others = ("serve_read", "let_expire", "commit_backend")
        return [name for name in self.disabled_rules if BROKEN_RULES[name].rule not in others]

    @property
    def lying_disks(self) -> list[int]:
        """The members whose disks report syncs without saving anything, or did until a crash."""
        machines = map(self.world.machine, self.world.member_ids)
        return [
            machine.id for machine in machines if machine.disk_fault == LYING or machine.has_lied
        ]

    @cached_property
    def logs(self) -> dict[int, RaftLog]:
        """The log of each member. For one that is down, it is the log on its disk."""
        logs = {}
        for member in self.world.member_ids:
            if self.world.alive(member):
                logs[member] = self.world.member(member).raft.log
            else:
                logs[member] = _log_on_disk(self.world, member)
        return logs

    def _committed_term(self, index: int) -> int | None:
        if entry := self.committed_entry(index):
            return entry.term
        for log in self.logs.values():
            if index == log.snapshot_index:
                return log.snapshot_term
        return None

    def _was_committed(self, entry: Entry, holder: int) -> bool:
        commits = self._commits
        if commits and commits.term_at(entry.index) and commits.committed[entry.index] == entry:
            return True
        for member, log in self.logs.items():
            knows = entry.index <= log.commit_index and log.matches(entry.index, entry.term)
            if knows and self._share_a_cluster(member, holder):
                return True
        return False

    def _is_lost(self, entry: Entry, holder: int) -> bool:
        if self.is_intact:
            return False
        log = self._later_leader_log(entry, holder)
        if log is None or entry.index < log.first_index:
            return False
        return not log.matches(entry.index, entry.term)

    def _later_leader_log(self, entry: Entry, holder: int) -> RaftLog | None:
        """The log of the current leader, unless that leader is older than the entry."""
        leader = self.leader
        if not leader or not self._share_a_cluster(leader, holder):
            return None
        raft = self.world.member(leader).raft
        if raft.term < entry.term:
            return None
        return raft.log

    def _share_a_cluster(self, member: int, other: int) -> bool:
        """Whether two members' indexes and terms are comparable; a restore resets them."""
        return self.world.machine(member).origin == self.world.machine(other).origin

    # -- leaders and majorities -------------------------------------------------------------------

    @cached_property
    def leader(self) -> int:
        """The running leader that has not been replaced, or 0."""
        leader = world_queries.leader_of_latest_term(self.world)
        if leader and self.is_deposed(leader):
            return 0
        return leader

    def is_deposed(self, leader: int) -> bool:
        """Whether so many voters have moved on to later terms that a leader has no majority.

        This stays true if its successor crashes, because terms are on disk.
        """
        raft = self.world.member(leader).raft
        voters = raft.configuration.voters
        remaining = [voter for voter in voters if not self.has_later_term(voter, leader)]
        return len(remaining) < majority(len(voters))

    def has_later_term(self, member: int, other: int) -> bool:
        """Whether a member's term is later than another's, whose messages it therefore rejects."""
        world = self.world
        if member not in world.member_ids or not self._share_a_cluster(member, other):
            return False
        return world_queries.term(world, member) > world_queries.term(world, other)

    @property
    def has_quorum(self) -> bool:
        """Whether a member that could lead can exchange messages with a majority."""
        return any(map(self._could_lead, self.world.alive_ids))

    def _could_lead(self, member: int) -> bool:
        world = self.world
        configuration = world.member(member).raft.configuration
        if (
            not configuration.is_voter(member)
            and world_queries.role_name(world, member) != "leader"
        ):
            return False
        outgoing = configuration.outgoing
        reached = [
            voter for voter in outgoing if world_queries.are_in_contact(world, member, voter)
        ]
        if outgoing and len(reached) < majority(len(outgoing)):
            return False
        return world_queries.reaches_a_quorum(world, member)


def _log_on_disk(world: World, member: int) -> RaftLog:
    stored = world_queries.stored_state(world, member)
    # On a corrupt disk, the log may end before the commit index.
    commit_index = min(stored.hard_state.commit_index, stored.snapshot.index + len(stored.entries))
    hard_state = replace(stored.hard_state, commit_index=commit_index)
    return RaftLog(replace(stored, hard_state=hard_state))
