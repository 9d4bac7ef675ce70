"""The four stages of the lab, and their tests.

A test is a script of faults, followed by a `Goal` on a healthy network. The safety properties are
checked throughout. The first stage never looks at the log, the second never restarts a member, and
only the fourth takes snapshots.
"""

from collections.abc import Callable
from dataclasses import dataclass
from itertools import combinations

from learnetcd.raft_lab.cluster import Setup
from learnetcd.raft_lab.driver import Driver
from learnetcd.raft_lab.progress import Goal
from learnetcd.tiny.raft import MAX_ENTRIES

Script = Callable[[Driver], None]
QUIET_TICKS = 45
EVERY_MAJORITY = 8
"""The seeds that three members need to try each majority with each batch size."""
CATCH_UP_MESSAGES = 12
"""How many messages of a follower's catching up are examined one by one."""


@dataclass(frozen=True)
class LabTest:
    """One named test, which is run once for each seed."""

    name: str
    script: Script
    goal: Goal
    sizes: tuple[int, ...]
    seeds: int
    has_log: bool

    def setup(self, seed: int) -> Setup:
        """The cluster for a seed. Small batches make partly replicated logs common."""
        size, turn = self.sizes[seed % len(self.sizes)], seed // len(self.sizes)
        return Setup(size, seed, self.has_log, (MAX_ENTRIES, 1)[turn % 2])

    def goal_for(self, seed: int) -> Goal:
        """Without a goal of its own, a test tries the whole cluster and then each bare majority."""
        if self.goal != Goal():
            return self.goal
        size, turn = self.setup(seed).size, seed // len(self.sizes) // 2
        names = [f"m{number}" for number in range(1, size + 1)]
        minorities = [(), *combinations(names, (size - 1) // 2)]
        return Goal(absent=" ".join(minorities[turn % len(minorities)]))


STAGES: dict[str, list[LabTest]] = {
    "elections": [],
    "replication": [],
    "persistence": [],
    "snapshots": [],
}


def lab_test(
    stage: str, name: str, goal: Goal | None = None, sizes: tuple[int, ...] = (3,), seeds: int = 2
) -> Callable[[Script], Script]:
    """Add a script to a stage."""

    def register(script: Script) -> Script:
        test = LabTest(name, script, goal or Goal(), sizes, seeds, stage != "elections")
        STAGES[stage].append(test)
        return script

    return register


# --- Elections ------------------------------------------------------------------------------------


@lab_test("replication", "a command is committed on every member")
@lab_test("elections", "three members elect a leader and keep it", Goal(quiet_ticks=QUIET_TICKS))
def _no_faults(run: Driver) -> None:
    pass


lab_test("elections", "a single member elects itself", sizes=(1,))(_no_faults)


@lab_test("elections", "a failed leader is replaced", Goal(absent="m1", quiet_ticks=QUIET_TICKS))
def _first_leader(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.exchange("m1", "m2", "m3")


@lab_test("elections", "two candidates ask for the same vote")
def _two_candidates(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.exchange("m1", "m3")
    run.replicate("m1", "m3")
    run.exchange("m2", "m3")
    run.exchange("m1", "m2")


def _candidates_in_step(run: Driver, restarts: bool = False) -> None:
    run.time_out("m1", "m2")
    for _ in range(2):  # a design may ask for support before it asks for votes
        run.deliver_link("m1", "m3")
        if restarts:
            run.restart("m3")
        run.deliver_link("m2", "m3")
        run.deliver_link("m3", "m1")
        run.deliver_link("m3", "m2")


lab_test("elections", "two candidates advance in step")(_candidates_in_step)


@lab_test("elections", "a split vote is resolved", Goal(quiet_ticks=QUIET_TICKS))
def _split_vote(run: Driver) -> None:
    run.time_out("m1", "m2", "m3")
    run.exchange("m1", "m2", "m3")


@lab_test("elections", "a deposed leader returns")
def _deposed_leader(run: Driver) -> None:
    _first_leader(run)
    run.elect("m2", "m3")
    run.exchange("m2", "m3")
    run.time_out("m1")
    run.exchange("m1", "m3")


@lab_test("elections", "half of a cluster elects no leader", sizes=(4,))
def _two_halves(run: Driver) -> None:
    run.time_out("m1", "m3")
    run.exchange("m1", "m2")
    run.exchange("m3", "m4")


@lab_test("elections", "a vote arrives twice", sizes=(5,))
def _repeated_vote(run: Driver) -> None:
    run.time_out("m1")
    run.exchange("m1", "m2")
    run.repeat_link("m2", "m1")
    run.elect("m3", "m4", "m5")


@lab_test("elections", "a vote arrives one term late")
def _late_vote(run: Driver) -> None:
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.time_out("m1", "m3")
    run.elect("m3", "m2")
    run.deliver_link("m2", "m1")


@lab_test("elections", "a vote request arrives one term late")
def _late_request(run: Driver) -> None:
    run.time_out("m1", "m1", "m2")
    run.elect("m2", "m3")
    run.deliver_link("m1", "m3")
    run.deliver_link("m3", "m1")


@lab_test("elections", "a candidate tries again with other voters", sizes=(5,))
def _second_campaign(run: Driver) -> None:
    run.time_out("m1")
    run.exchange("m1", "m2")
    run.time_out("m1")
    run.exchange("m1", "m3")
    run.time_out("m4")
    run.elect("m4", "m2", "m5")


def _rival_asks_again(run: Driver, compacts: bool = False, restarts: bool = False) -> None:
    """m3 elects m1, and m2 asks for the same vote after each message between the two.

    m3 lags, because once it has an entry of m1's term, its log hides a forgotten vote.
    """
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=2 if run.cluster.setup.has_log else 0)
    if compacts:
        run.compact("m1")
    run.campaign("m2", "m3")
    run.deliver_link("m2", "m1")
    if run.members["m1"].role == "leader":  # it ignores candidates, but not a rejection
        run.converse("m1", "m2", 2, since=run.cluster.next_id)
    run.campaign("m2", "m3")
    requests, since = run.in_flight("m2", "m3")[-1:], run.cluster.next_id
    run.campaign("m1", "m3")
    for _ in range(CATCH_UP_MESSAGES):
        run.converse("m1", "m3", 1, since)
        if run.members["m1"].role == "leader":
            if restarts:
                run.restart("m3")
            elif run.cluster.setup.seed // 2 % 2:  # some designs ignore candidates until then
                run.time_out("m3")
            for packet in requests:
                run.deliver(packet)
            run.deliver_link("m3", "m2")


lab_test("elections", "a rival asks a voter that knows the winner", seeds=4)(_rival_asks_again)


@lab_test("elections", "random timeouts on a faulty network", sizes=(3, 3, 4, 5), seeds=120)
def _random_elections(run: Driver) -> None:
    run.inject_faults(30, timeout=3, delivery=5, late_delivery=2, election=1)


# --- Replication ----------------------------------------------------------------------------------

lab_test("replication", "a single member commits by itself", sizes=(1,))(_no_faults)
lab_test("replication", "a follower forwards a command", Goal(through_follower=True))(_no_faults)
lab_test("replication", "a majority commits without the rest", Goal(absent="m3"))(_first_leader)


@lab_test("replication", "a new leader catches up a lagging follower", Goal(absent="m1"))
def _lagging_follower(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", commands=3)


@lab_test("replication", "a lagging follower starts an election")
def _lagging_candidate(run: Driver) -> None:
    _lagging_follower(run)
    run.elect("m3", "m2")


def _diverge(run: Driver) -> None:
    """Give m1 a long uncommitted log, and let m2 commit a shorter one with m3."""
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1", 4)
    run.elect("m2", "m3")
    run.replicate("m2", "m3", commands=1)


@lab_test("replication", "a deposed leader's entries are replaced")
def _conflicting_entries(run: Driver) -> None:
    _diverge(run)
    run.elect("m3", "m2")
    run.replicate("m3", "m2", commands=1)
    run.replicate("m3", "m1")


@lab_test("replication", "a heartbeat reaches a follower with extra entries")
def _extra_entries(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1", 2)
    run.elect("m2", "m3")
    run.time_out("m2")
    run.exchange("m1", "m2")
    run.propose("m2")


@lab_test("replication", "a long but outdated log starts an election")
def _outdated_candidate(run: Driver) -> None:
    _diverge(run)
    run.elect("m1", "m3")


@lab_test("replication", "old requests and replies arrive again")
def _repeated_messages(run: Driver) -> None:
    _first_leader(run)
    for _ in range(3):
        run.replicate("m1", "m2", commands=1)
    run.repeat_link("m1", "m2")
    run.repeat_link("m2", "m1")


@lab_test("replication", "an entry of an earlier term reaches a majority (Figure 8)")
def _figure_8(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1")
    run.elect("m3", "m2")
    run.propose("m3")
    run.elect("m1", "m2")
    run.replicate("m1", "m2")


@lab_test("replication", "a follower has conflicting entries of two terms")
def _two_conflicting_terms(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1", 8)
    run.elect("m2", "m3")
    run.propose("m2")
    run.elect("m1", "m3")
    run.propose("m1")
    run.elect("m2", "m3")
    run.replicate("m2", "m3", commands=1)
    run.elect("m3", "m2")


@lab_test("replication", "a leader is elected for a second time", sizes=(5,))
def _second_leadership(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=5)
    run.elect("m3", "m4", "m5")
    run.replicate("m3", "m1", commands=1)
    run.elect("m1", "m4", "m5")
    run.replicate("m1", "m4", commands=1)
    run.repeat_link("m2", "m1")


@lab_test("replication", "a late rejection makes the leader resend old entries")
def _late_rejection(run: Driver) -> None:
    _first_leader(run)
    run.propose("m1")
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.deliver_link("m1", "m3")
    old_requests = [packet for packet in run.cluster.messages if packet[1:3] == ("m1", "m3")]
    run.elect("m3", "m2")
    run.propose("m3")
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=1)
    run.replicate("m3", "m2")
    since = run.cluster.next_id
    for packet in old_requests:
        run.deliver(packet)
    run.exchange("m1", "m3", since=since)


@lab_test("replication", "a request from the leader's earlier term arrives")
def _request_of_earlier_term(run: Driver) -> None:
    run.elect("m1", "m2")
    run.time_out("m1")
    old_requests = run.in_flight("m1", "m3")
    run.elect("m3", "m2")
    run.propose("m3", 5)
    run.elect("m1", "m2")
    for packet in run.in_flight("m1", "m3"):  # m3 learns the term, but gets no entries
        if run.members["m3"].term < run.members["m1"].term:
            run.deliver(packet)
    for packet in old_requests:
        run.deliver(packet)
    run.propose("m1")
    run.deliver_link("m3", "m1")
    run.replicate("m1", "m3")
    run.repeat_link("m1", "m3")
    run.deliver_link("m3", "m1")
    run.propose("m1")


@lab_test("replication", "a rejection reaches a deposed leader")
def _rejection_after_deposal(run: Driver) -> None:
    _lagging_follower(run)
    run.elect("m2", "m1")
    run.time_out("m3", "m3", "m2")
    run.deliver_latest("m2", "m3")
    run.deliver_latest("m3", "m2")
    run.time_out("m2")
    run.exchange("m2", "m3")


@lab_test("replication", "a follower learns of a commit, but its replies are lost")
def _lost_replies(run: Driver) -> None:
    _lagging_follower(run)
    run.time_out("m1")
    run.deliver_link("m1", "m3")


def _lose_one_message(run: Driver, leader: str, follower: str) -> None:
    """Stop a follower's catching up at the seed's message. Healing loses what is in flight."""
    count = 1 + run.cluster.setup.seed // 2 % CATCH_UP_MESSAGES
    run.converse(leader, follower, count, since=run.cluster.next_id)


@lab_test(
    "replication",
    "any one message is lost while a log is repaired",
    Goal(absent="m3"),
    seeds=2 * CATCH_UP_MESSAGES,
)
def _loss_during_repair(run: Driver) -> None:
    _diverge(run)
    _lose_one_message(run, "m2", "m1")


@lab_test("replication", "a member that knows no leader gets a command")
def _command_without_leader(run: Driver) -> None:
    run.propose("m2")
    _first_leader(run)
    run.time_out("m2")
    run.propose("m2")
    run.deliver_link("m2", "m1")
    run.propose("m1")


@lab_test("replication", "a forwarded command reaches a deposed leader")
def _late_command(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3")
    run.propose("m3")
    run.elect("m2", "m1")
    run.replicate("m2", "m1", commands=1)
    run.deliver_link("m3", "m1")


@lab_test("replication", "three of four members commit", Goal(absent="m4"), sizes=(4,))
def _four_members(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=1)


lab_test("replication", "any majority recovers from conflicting logs", seeds=EVERY_MAJORITY)(
    _diverge
)


def _diverge_within_a_term(run: Driver) -> None:
    """m3 leads. The start of m1's log matches, but m1 does not know that it is committed."""
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=2)
    run.propose("m1", 6)
    run.elect("m2", "m3", "m4")
    run.replicate("m2", "m3", "m4", commands=1)
    run.elect("m3", "m2", "m4")


@lab_test("replication", "the leader backs up further than the conflict", sizes=(5,))
def _overshoot(run: Driver) -> None:
    _diverge_within_a_term(run)
    run.replicate("m3", "m2", commands=1)
    for _ in range(4):
        run.replicate("m3", "m1")


@lab_test("replication", "a series of leaders leaves different logs", sizes=(3, 5), seeds=44)
def _many_leaders(run: Driver) -> None:
    run.inject_faults(6, term=1)


FAULTS = {"election": 2, "proposal": 4, "replication": 5, "delivery": 1, "late_delivery": 3}


@lab_test("replication", "random commands on a faulty network", sizes=(3, 3, 3, 5), seeds=120)
def _random_replication(run: Driver) -> None:
    run.inject_faults(35, **FAULTS)


# --- Persistence ----------------------------------------------------------------------------------


@lab_test("persistence", "all members restart")
def _power_failure(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=2)
    run.restart("m1", "m2", "m3")


@lab_test("persistence", "a voter restarts during an election")
def _voter_restarts(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.deliver_link("m1", "m3")
    run.deliver_link("m3", "m1")
    run.restart("m3")
    run.exchange("m2", "m3")


@lab_test("persistence", "a candidate restarts after winning")
def _candidate_restarts(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.exchange("m1", "m3")
    run.restart("m1")
    run.deliver_link("m2", "m1")
    run.deliver_latest("m1", "m2")


@lab_test("persistence", "a member restarts after its entries were replaced")
def _restart_after_conflict(run: Driver) -> None:
    _diverge(run)
    run.replicate("m2", "m1")
    run.restart("m1")


@lab_test("persistence", "a voter restarts between two requests")
def _restart_between_requests(run: Driver) -> None:
    _candidates_in_step(run, restarts=True)


@lab_test("persistence", "a voter restarts after hearing from the winner")
def _restart_before_rival(run: Driver) -> None:
    _rival_asks_again(run, restarts=True)


@lab_test("persistence", "replies reach a leader that has restarted")
def _replies_after_restart(run: Driver) -> None:
    _lagging_follower(run)
    run.elect("m2", "m3")
    run.replicate("m2", "m1", "m3")
    run.restart("m2")
    run.repeat_link("m3", "m2")
    run.repeat_link("m1", "m2")


@lab_test("persistence", "the power fails in the middle of a write")
def _torn_write(run: Driver) -> None:
    _first_leader(run)
    for saved_records in range(3):
        run.replicate("m1", "m2", commands=2)
        run.propose("m1", 2)
        run.time_out("m1")
        for packet in run.in_flight("m1", "m2"):
            run.deliver(packet, torn_at=saved_records)


@lab_test("persistence", "random restarts", sizes=(3, 3, 3, 5), seeds=64)
def _random_restarts(run: Driver) -> None:
    run.inject_faults(35, **FAULTS, timeout=1, restart=3)


@lab_test("persistence", "random power failures in the middle of a write", seeds=32)
def _random_torn_writes(run: Driver) -> None:
    run.inject_faults(35, **FAULTS, torn_write=4)


# --- Snapshots ------------------------------------------------------------------------------------


@lab_test("snapshots", "replication continues after a snapshot")
def _all_compact(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=2)
    run.propose("m1")
    run.compact("m1", "m2", "m3")


@lab_test("snapshots", "a lagging follower needs the snapshot")
def _follower_needs_snapshot(run: Driver) -> None:
    _lagging_follower(run)
    run.compact("m1", "m2")


@lab_test(
    "snapshots",
    "any one message is lost while a snapshot is sent",
    Goal(absent="m2"),
    seeds=2 * CATCH_UP_MESSAGES,
)
def _loss_during_snapshot(run: Driver) -> None:
    _follower_needs_snapshot(run)
    _lose_one_message(run, "m1", "m3")


@lab_test("snapshots", "snapshots are lost, but the other requests arrive")
def _lost_snapshots(run: Driver) -> None:
    _lagging_follower(run)
    usual_kinds = {packet.kind for packet in run.cluster.messages}
    run.compact("m1")
    for _ in range(3):
        since = run.cluster.next_id
        run.propose("m1")
        run.time_out("m1", "m1")
        for packet in run.in_flight("m1", "m3"):
            if packet.cause >= since and packet.kind in usual_kinds:
                run.deliver(packet)
        run.deliver_link("m3", "m1")


@lab_test("snapshots", "a rival asks a voter that has the winner's snapshot", seeds=4)
def _snapshot_before_rival(run: Driver) -> None:
    _rival_asks_again(run, compacts=True)


@lab_test("snapshots", "a member whose log is only a snapshot votes")
def _compacted_voter(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.elect("m3", "m2")


@lab_test("snapshots", "a shorter log of the same term asks a snapshot for its vote")
def _compacted_voter_of_same_term(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.replicate("m1", "m2", commands=1)
    run.compact("m2")
    run.elect("m3", "m2")


@lab_test("snapshots", "all members restart from snapshots")
def _restart_from_snapshots(run: Driver) -> None:
    _all_compact(run)
    run.replicate("m1", "m2", "m3")
    run.restart("m1", "m2", "m3")


@lab_test("snapshots", "a follower restarts after installing a snapshot")
def _restart_after_install(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.replicate("m1", "m3", until=lambda: run.members["m3"].snapshot.index > 0)
    run.restart("m3")


@lab_test("snapshots", "a snapshot replaces conflicting entries")
def _snapshot_over_conflict(run: Driver) -> None:
    _diverge(run)
    run.compact("m2")
    run.replicate("m2", "m1")
    run.restart("m1")


@lab_test("snapshots", "old snapshots and entries arrive again")
def _repeated_snapshot(run: Driver) -> None:
    _follower_needs_snapshot(run)
    run.replicate("m1", "m3")
    run.replicate("m1", "m3", commands=2)
    run.repeat_link("m1", "m3")
    run.compact("m3")
    run.repeat_link("m1", "m3")


@lab_test("snapshots", "a late snapshot reaches a follower that has later entries")
def _late_snapshot(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1")
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.propose("m1")
    run.time_out("m1")
    requests = run.in_flight("m1", "m3")
    for packet in requests[-1:] + requests:  # a leader that sends ahead needs a rejection
        run.deliver(packet)
    run.deliver_link("m2", "m1")
    usual_kinds, since = {packet.kind for packet in run.cluster.messages}, run.cluster.next_id
    run.compact("m1")
    for packet in run.in_flight("m3", "m1"):
        run.time_out("m1")
        run.deliver(packet)
    late = [packet for packet in run.in_flight("m1", "m3") if packet.cause >= since]
    for packet in sorted(late, key=lambda packet: packet.kind in usual_kinds):  # snapshots first
        run.deliver(packet)
    run.restart("m3")


@lab_test("snapshots", "a voter takes a snapshot and restarts")
def _vote_survives_snapshot(run: Driver) -> None:
    _first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.time_out("m2", "m3")
    run.deliver_link("m2", "m1")
    run.deliver_link("m1", "m2")
    run.compact("m1")
    run.deliver_link("m3", "m1")
    run.restart("m1")
    run.repeat_link("m3", "m1")
    run.deliver_link("m1", "m3")


@lab_test("snapshots", "a follower takes a snapshot of entries that the leader resends")
def _snapshot_ahead_of_leader(run: Driver) -> None:
    _lost_replies(run)
    run.compact("m3")


@lab_test("snapshots", "entries are replaced after a snapshot")
def _conflict_after_snapshot(run: Driver) -> None:
    _diverge(run)
    run.compact("m1")
    run.replicate("m2", "m1")
    run.restart("m1")


@lab_test("snapshots", "old entries arrive right after a snapshot")
def _entries_after_install(run: Driver) -> None:
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=3)
    run.compact("m1")
    old_requests = [packet for packet in run.cluster.messages if packet[1:3] == ("m1", "m3")]
    run.replicate("m1", "m3", until=lambda: run.members["m3"].snapshot.index > 0)
    for packet in old_requests:
        run.deliver(packet)


@lab_test("snapshots", "two snapshots arrive in the wrong order")
def _reordered_snapshots(run: Driver) -> None:
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=1)
    usual_kinds = {packet.kind for packet in run.cluster.messages}
    run.deliver_latest("m1", "m3")
    for _ in range(2):
        run.replicate("m1", "m2", commands=1)
        run.compact("m1")
        run.repeat_link("m3", "m1")
        run.time_out("m1")
    for packet in reversed(run.in_flight("m1", "m3")):
        if packet.kind not in usual_kinds:
            run.deliver(packet)


@lab_test("snapshots", "an old commit index arrives after a snapshot", sizes=(5,))
def _old_commit_index(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=2)
    run.replicate("m1", "m2", "m3")
    run.compact("m2")
    run.repeat_link("m1", "m2")


@lab_test("snapshots", "an old commit index arrives, and then an old snapshot")
def _old_commit_index_and_snapshot(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1", 3)
    run.time_out("m1")
    old_requests = run.in_flight("m1", "m3")
    run.exchange("m1", "m2", until=lambda: run.members["m1"].applied_index > 0)
    usual_kinds = {packet.kind for packet in run.cluster.messages}
    run.compact("m1")
    for _ in range(3):
        run.replicate("m1", "m3")
    run.compact("m3")
    snapshots = [packet for packet in run.cluster.messages if packet.kind not in usual_kinds]
    for packet in old_requests + snapshots:
        run.deliver(packet)


@lab_test("snapshots", "a snapshot replaces entries of a later term", sizes=(5,))
def _snapshot_over_later_term(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.propose("m1", 2)
    run.elect("m5", "m2", "m3")
    run.propose("m5", 4)
    run.elect("m1", "m2", "m3")
    run.propose("m1")
    for _ in range(4):
        run.replicate("m1", "m2", "m3")
    for _ in range(3):
        run.replicate("m1", "m2", "m4", until=lambda: run.members["m4"].applied_index > 0)
    run.compact("m4")
    for _ in range(3):
        run.replicate("m1", "m2", "m4")
    run.elect("m4", "m2", "m3")
    for _ in range(3):
        run.replicate("m4", "m2", "m5")


@lab_test("snapshots", "a snapshot matches, but the entries after it do not", sizes=(5,))
def _snapshot_before_conflict(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=1)
    run.replicate("m1", "m3", "m4")
    run.compact("m3")
    run.elect("m2", "m4", "m5")
    run.propose("m2", 2)
    run.elect("m4", "m3", "m5")
    run.replicate("m4", "m3", commands=1)
    run.elect("m3", "m4", "m5")
    run.replicate("m3", "m4", commands=1)
    for _ in range(2):
        run.replicate("m3", "m2")


@lab_test("snapshots", "a series of leaders takes snapshots", sizes=(3, 3, 5), seeds=24)
def _many_leaders_compact(run: Driver) -> None:
    run.inject_faults(12, term=3, compaction=3, restart=1)


@lab_test("snapshots", "random snapshots and restarts", sizes=(3, 3, 3, 5), seeds=96)
def _random_snapshots(run: Driver) -> None:
    run.inject_faults(45, **FAULTS, compaction=4, restart=1, torn_write=1)
