"""Crash mutants: a member acts on something that a crash can still undo, C01 to C09.

learnetcd itself has had each of these bugs. They need a slow fsync, a torn write or an immediate
restart, and a cluster that has the settings which cure them. They therefore get no help from a
hint, and must be found by the very runs of `learnetcd check swarm`.
"""

from functools import partial

from learnetcd.checks.mutation.mutant import (
    ELECTION_SAFETY,
    LEADER_COMPLETENESS,
    LIVENESS,
    LOG_MATCHING,
    Edit,
    Mutant,
)

crash_mutant = partial(
    Mutant, hint="shipped", known_from="learnetcd 0.15", tests=("tests/etcd/raft",)
)

CRASH_MUTANTS = (
    crash_mutant(
        "C01",
        "unsynced-log-campaigns",
        "asks for votes with entries that are not yet on its disk",
        LEADER_COMPLETENESS,
        module="etcd.raft.election",
        old="return raft.config.durable_campaigns and not is_synced",
        new="return False",
    ),
    crash_mutant(
        "C02",
        "unsynced-term-leads",
        "leads a term that is not yet on its disk, and can win it again after a crash",
        LOG_MATCHING,
        module="etcd.raft.election",
        old="return raft.config.durable_campaigns and raft.id not in candidate.votes",
        new="return False",
    ),
    crash_mutant(
        "C03",
        "two-changes-behind",
        "restarts two configurations behind its log after a torn write",
        ELECTION_SAFETY,
        module="etcd.raft.membership",
        old="log.commit_to(changes[-2])",
        new="pass",
    ),
    crash_mutant(
        "C04",
        "term-below-log",
        "restarts in a term below that of its last entry after a torn write",
        LEADER_COMPLETENESS,
        module="etcd.raft.raft",
        old="self.term, self.vote = self.log.last_term, NO_MEMBER",
        new="pass",
    ),
    crash_mutant(
        "C05",
        "unsynced-change-applied",
        "applies a membership change whose commit a crash can make it forget",
        LIVENESS,
        module="etcd.raft.raft",
        old="before = send_after_sync.unsynced_change(self) or UNLIMITED",
        new="before = UNLIMITED",
    ),
    crash_mutant(
        "C06",
        "unsynced-change-announced",
        "as leader, announces a membership change whose commit a crash can make it forget",
        LIVENESS,
        module="etcd.raft.send_after_sync",
        old="        hold_commit_index(raft)\n",
        new="        pass\n",
    ),
    crash_mutant(
        "C07",
        "abandoned-marker",
        "lets the marker of an interrupted installation take effect later",
        LIVENESS,
        module="etcd.storage.markers",
        old="for at, marker in self._pending if at < index)",
        new="for at, marker in self._pending)",
        further_edits=(Edit("etcd.storage.markers", " if at != index)", ")"),),
        tests=("tests/etcd/storage",),
    ),
    crash_mutant(
        "C08",
        "entries-before-installation",
        "writes the entries after the leader's snapshot before the record that decides it",
        LOG_MATCHING,
        module="etcd.member.persistence",
        old="        effects.append(WriteWal((), state))\n",
        new="        pass\n",
    ),
    crash_mutant(
        "C09",
        "old-changes-on-snapshot",
        "applies old membership changes on top of a snapshot that arrived during an fsync",
        LEADER_COMPLETENESS,
        module="etcd.member.apply",
        old="if awaits_snapshot(member):",
        new="if False:",
        tests=("tests/stepping/simulator/disks",),
    ),
)
"""Bugs that only a badly timed crash reveals."""
