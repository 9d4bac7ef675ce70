"""The member as a function: the same inputs give the same effects, with any tracer."""

from collections import deque
from dataclasses import replace

import pytest

from learnetcd.etcd.member.inputs import (
    ApplyDue,
    CampaignAsked,
    ElectionTimerSet,
    RulesChanged,
    TimerFired,
    TransferAsked,
    WalSynced,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method, Outcome, ReadKind
from learnetcd.etcd.raft import (
    DEFAULT_RULES,
    Change,
    ChangeKind,
    Config,
    ConfigChange,
    Configuration,
    Snapshot,
    StoredState,
)
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.tracing import TraceEvent, discard

# --- runs at random -----------------------------------------------------------------------------

SEEDS = range(12)
REQUESTS = (
    *(KeyRequest(Method.PUT, key, value) for key in "xy" for value in "12"),
    KeyRequest(Method.DELETE, "x"),
    *(KeyRequest(Method.GET, "x", read=read) for read in ReadKind),
    *(
        MembershipRequest(ConfigChange((Change(kind, 3),)))
        for kind in (ChangeKind.REMOVE, ChangeKind.ADD_LEARNER, ChangeKind.ADD_VOTER)
    ),
)


def random_actions(seed: int, steps: int = 400) -> list[int]:
    """Numbers that `perform_action` turns into a run; the same for the same seed."""
    return [draw(seed, 0, step, 1 << 16) for step in range(steps)]


def perform_action(cluster, number: int) -> None:
    """Turn a number into something that can happen now."""
    number, kind = divmod(number, 12)
    alive = sorted(cluster.members)
    member_id = alive[number % len(alive)]
    match kind:
        case 0 | 1 | 2 if cluster.messages:
            # Some overtake others.
            cluster.messages.rotate(-(number % min(3, len(cluster.messages))))
            cluster.deliver()
        case 3 | 4 if cluster.syncs[member_id]:
            cluster.sync(member_id)
        case 5 | 6 if cluster.applies[member_id]:
            cluster.apply(
                member_id, cluster.members[member_id].applied_index + 1 if number % 3 == 0 else 0
            )
        case 7 if cluster.snapshots[member_id]:
            cluster.save_snapshot(member_id)
        case 8 if cluster.members[member_id].deadline() is not None:
            cluster.fire_timer(member_id)
        case 9:
            cluster.submit(member_id, REQUESTS[number % len(REQUESTS)])
        case 10 if len(alive) > 1 and number % 4 == 0:
            cluster.crash(member_id)
        case 10 if number % 4 == 1:
            cluster.isolated = {member_id} if not cluster.isolated else set()
        case 11:
            for id in {1, 2, 3} - set(alive):
                cluster.start(id)
        case _:
            cluster.settle()


def check_invariants(cluster) -> None:
    """The invariants that `Member` lists."""
    for id, member in cluster.members.items():
        log, queue = member.raft.log, member.apply_queue
        assert member.applied_index == log.applied_index <= log.commit_index
        if log.pending_snapshot is None:
            assert queue.start == member.applied_index + 1
            assert queue.end == log.applying_index + 1
        else:
            assert len(queue) == 0
        assert list(queue) == list(log.entries(queue.start, queue.end - 1))
        assert member.fresh_reads.keys() <= member.waiting.keys()
        assert [w.request_id for w in member.waiting.values()] == sorted(member.waiting)
        assert cluster.disks[id].recover().hard_state.term <= member.raft.term
    by_index: dict[int, set[str]] = {}
    for member in cluster.members.values():
        by_index.setdefault(member.applied_index, set()).add(member.store.digest())
    assert all(len(digests) == 1 for digests in by_index.values()), "equal logs, unequal stores"


@pytest.mark.parametrize("seed", SEEDS)
def test_stores_agree_and_keep_acknowledged_writes_under_random_faults(make_cluster, seed: int):
    cluster = make_cluster(snapshot_entries=4, keep_entries=1, request_timeout_ms=3_000)
    cluster.elect(1)
    for number in random_actions(seed):
        perform_action(cluster, number)
        check_invariants(cluster)
    converge(cluster)
    write_indexes = [
        response.etcd_index
        for response in cluster.responses.values()
        if response.outcome is Outcome.DONE and response.event and response.event.action != "get"
    ]
    assert len(set(write_indexes)) == len(write_indexes), "two writes at one etcd index"
    assert max([0, *write_indexes]) <= cluster.members[1].store.etcd_index


def converge(cluster) -> None:
    """Mend everything, and let time pass until S1 and S2, always members, are equal."""
    for id in {1, 2, 3} - set(cluster.members):
        cluster.start(id)
    cluster.isolated = set()
    cluster.settle()
    for _ in range(100):
        due = {id: cluster.members[id].deadline() for id in sorted(cluster.members)}
        cluster.fire_timer(min((at, id) for id, at in due.items() if at is not None)[1])
        cluster.settle()
        leader = cluster.leader
        if leader is None or leader.raft.log.last_term != leader.raft.term:
            continue
        applied = {cluster.members[id].applied_index for id in (1, 2)}
        if applied == {leader.raft.log.last_index}:
            assert len({cluster.members[id].store.digest() for id in (1, 2)}) == 1
            return
    raise AssertionError("the members do not come to one mind")


@pytest.mark.parametrize("seed", SEEDS)
def test_same_inputs_give_the_same_effects_with_any_tracer(make_cluster, seed: int):
    """A recording is a list of inputs: it must be worth a whole run."""
    cluster = make_cluster(snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    for number in random_actions(seed):
        if number % 12 != 10:  # no crashes: one history for each member
            perform_action(cluster, number)
    events: list[TraceEvent] = []
    for id, member in cluster.members.items():
        replayed = Member(id, cluster.config, cluster.initial_state, seed=7, first_draw=1 << 32,
                       tracer=lambda _, event: events.append(event))  # fmt: skip
        assert replayed.start() == []
        for input, effects in cluster.history[id]:
            assert replayed.step(input) == effects_with_equal_stores(effects)
        assert replayed.store.digest() == member.store.digest()
        assert replayed.deadline() == member.deadline()
    assert all(event.sentence("S1").endswith(".") for event in events)


class StoreMatcher:
    """Equal to a store with the same content: two runs have two stores."""

    def __init__(self, store: Store):
        self.digest = store.digest()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Store) and other.digest() == self.digest

    __hash__ = None


def effects_with_equal_stores(effects: list[object]) -> list[object]:
    comparable = []
    for effect in effects:
        if hasattr(effect, "snapshot"):
            state = StoreMatcher(effect.snapshot.state)
            effect = replace(effect, snapshot=replace(effect.snapshot, state=state))
        if hasattr(effect, "message") and isinstance(effect.message, InstallSnapshot):
            snapshot = replace(
                effect.message.snapshot, state=StoreMatcher(effect.message.snapshot.state)
            )
            effect = replace(effect, message=replace(effect.message, snapshot=snapshot))
        comparable.append(effect)
    return comparable


# --- forks --------------------------------------------------------------------------------------


@pytest.mark.parametrize("seed", SEEDS)
def test_fork_behaves_like_the_original_and_is_independent(make_cluster, seed: int):
    cluster = make_cluster(snapshot_entries=4, keep_entries=1)
    cluster.elect(1)
    forks: dict[int, tuple[Member, int, str]] = {}
    for position, number in enumerate(random_actions(seed)):
        if position == 30 * (seed + 1):
            for id, member in cluster.members.items():
                forks[id] = member.fork(discard), len(cluster.history[id]), member.store.digest()
        if number % 12 != 10:
            perform_action(cluster, number)
    for id, (fork, since, digest) in forks.items():
        assert fork.store.digest() == digest  # what its origin did later did not touch it
        for input, effects in cluster.history[id][since:]:
            assert fork.step(input) == effects_with_equal_stores(effects)
        assert fork.store.digest() == cluster.members[id].store.digest()
        assert fork.waiting == cluster.members[id].waiting


def test_a_fork_has_a_tracer_of_its_own(make_cluster):
    events: list[TraceEvent] = []
    cluster = make_cluster(tracer=lambda _, event: events.append(event))
    cluster.elect(1)
    before = len(events)
    cluster.members[1].fork(discard).step(CampaignAsked(cluster.now))
    assert len(events) == before


def test_every_part_of_a_member_is_copied_by_a_fork():
    """A slot that `fork` forgets would be missed much later."""
    member = Member(1, Config(), StoredState(Snapshot(0, 0, Configuration((1,)))), seed=7)
    fork = member.fork(discard)
    for name in Member.__slots__:
        assert hasattr(fork, name), name
        value = getattr(member, name)
        if isinstance(value, list | dict | set | deque | Store):
            assert getattr(fork, name) is not value, f"{name} is shared"


# --- tracers ------------------------------------------------------------------------------------


def test_a_tracer_that_raises_is_dropped_and_the_member_goes_on(make_cluster, caplog):
    calls = []

    def tracer(member: int, event: TraceEvent) -> None:
        calls.append(member)
        if len(calls) == 5:
            raise RuntimeError("the screen is gone")

    traced, untraced = make_cluster((1,), tracer=tracer), make_cluster((1,))
    for single in (traced, untraced):
        single.elect(1)
        single.put(1, "/x", "1")
        single.settle()
    assert len(calls) == 5
    assert str(traced.members[1].tracer_failure) == "the screen is gone"
    assert "RuntimeError: the screen is gone" in caplog.text
    assert untraced.members[1].tracer_failure is None
    assert traced.history == untraced.history


def test_write_emits_trace_events_in_order(make_cluster):
    events: list[str] = []
    cluster = make_cluster((1,), tracer=lambda _, event: events.append(type(event).__name__))
    cluster.elect(1)
    cluster.settle()
    del events[:]
    cluster.put(1, "/x", "1")
    cluster.settle()
    expected = ["RequestReceived", "LeaderAppended", "LogWritten", "LogSynced", "EntriesDurable",
             "EntryCommitted", "EntryApplied", "RequestAnswered"]  # fmt: skip
    assert [name for name in events if name in expected] == [
        *expected[:6], "LogWritten", *expected[6:]
    ]  # fmt: skip


# --- time ---------------------------------------------------------------------------------------


def test_timer_fires_only_on_a_timer_fired_input(make_cluster):
    cluster = make_cluster()
    member = cluster.members[1]
    deadline = member.deadline()
    cluster.now = deadline + 5_000
    cluster.get(1, "/x")
    assert member.raft.term == 0
    cluster.step(1, TimerFired(cluster.now))
    assert member.raft.term == 1


def test_timer_fired_before_the_deadline_has_no_effect(make_cluster):
    cluster = make_cluster()
    assert cluster.step(1, TimerFired(cluster.members[1].deadline() - 1)) == []
    assert cluster.members[1].raft.term == 0


def test_election_deadline_counts_from_the_member_start_time(make_cluster):
    cluster = make_cluster()
    cluster.crash(2)
    cluster.now = 60_000
    cluster.start(2)
    deadline = cluster.members[2].deadline()
    low, high = cluster.config.election_ticks, 2 * cluster.config.election_ticks - 1
    assert 60_000 + low * 100 <= deadline <= 60_000 + high * 100


def test_election_timer_can_be_set_explicitly(make_cluster):
    cluster = make_cluster()
    cluster.step(1, ElectionTimerSet(0, 3))
    assert cluster.members[1].deadline() == 300


def test_restarted_member_gets_different_election_timeouts(make_cluster):
    def timeouts() -> list[int]:
        values = []
        for _ in range(8):
            values.append(cluster.members[1].raft.election_timeout)
            cluster.now = cluster.members[1].deadline()
            cluster.step(1, TimerFired(cluster.now))
        return values

    cluster = make_cluster()
    before = timeouts()
    cluster.crash(1)
    cluster.start(1)
    assert timeouts() != before


# --- applying -----------------------------------------------------------------------------------


def test_driver_can_apply_committed_entries_one_at_a_time(make_cluster):
    """Commit and apply are apart: what waits between them can be looked at, one entry at a time."""
    cluster = make_cluster((1,))
    cluster.elect(1)
    cluster.slow_stores = {1}
    requests = [cluster.put(1, "/x", str(number)) for number in range(3)]
    cluster.settle()
    member = cluster.members[1]
    assert member.raft.log.commit_index == 4
    for applied, request in enumerate(requests, start=2):
        assert member.applied_index == member.raft.log.applied_index == applied - 1
        assert len(member.apply_queue) == 5 - applied
        assert request not in cluster.responses
        cluster.apply(1, applied)
        assert request in cluster.responses


# --- the rest -----------------------------------------------------------------------------------


def test_leadership_transfer_elects_the_target(make_cluster):
    cluster = make_cluster()
    cluster.elect(1)
    cluster.step(1, TransferAsked(cluster.now, 2))
    cluster.settle()
    assert cluster.leader.id == 2


def test_rules_can_be_broken_and_restored(make_cluster):
    cluster = make_cluster()
    member = cluster.members[1]
    cluster.step(1, RulesChanged(0, DEFAULT_RULES.without("one-vote")))
    assert member.config.rules.broken == member.raft.config.rules.broken == ("one-vote",)
    cluster.step(1, RulesChanged(0, DEFAULT_RULES))
    assert member.config.rules.broken == ()


def test_entries_up_to_the_saved_commit_index_are_applied_on_restart(make_cluster):
    cluster = make_cluster((1,))
    cluster.elect(1)
    for value in "123":
        cluster.put(1, "/x", value)
        cluster.settle()
    cluster.crash(1)
    cluster.start(1)
    assert cluster.applies[1] == 3
    cluster.apply(1)
    # The last one is in the log, not known committed.
    assert cluster.value(cluster.get(1, "/x")) == "2"


def test_paper_profile_resets_the_commit_index_on_restart(make_cluster):
    """Raft Figure 2: commitIndex is volatile."""
    cluster = make_cluster((1,), remember_commit_index=False)
    cluster.elect(1)
    cluster.put(1, "/x", "1")
    cluster.settle()
    cluster.crash(1)
    cluster.start(1)
    assert cluster.applies[1] == 0
    cluster.elect(1)
    assert cluster.value(cluster.get(1, "/x")) == "1"


@pytest.mark.parametrize("early", [ApplyDue(0, 9), WalSynced(0, 9)])
def test_unrequested_apply_or_sync_input_has_no_effect(make_cluster, early):
    cluster = make_cluster()
    assert cluster.step(1, early) == []
