"""Crash mutants: a member acts on something that a crash can still undo, C01 to C06.

learnetcd itself has had each of these bugs. They need a slow fsync, a torn write or an immediate
restart, and a cluster that has the settings which cure them. They therefore get no help from a
hint, and must be found by the very runs of `learnetcd check swarm`.
"""

from __future__ import annotations

from functools import partial

from learnetcd.checks.mutation.mutant import (
    ELECTION_SAFETY,
    LEADER_COMPLETENESS,
    LIVENESS,
    LOG_MATCHING,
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
)
"""Bugs that only a badly timed crash reveals."""
