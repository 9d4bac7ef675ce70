"""The judge: it knows all invariants, forks, forgets, and raises no false alarm."""

import random

import pytest

from learnetcd.etcd.member.effects import SendMessage
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.messages import AppendEntriesReply, RequestVoteReply
from learnetcd.stepping.simulator.decisions import (
    Crash,
    Cut,
    Decision,
    Heal,
    Restart,
    Submit,
    Transfer,
)
from learnetcd.stepping.simulator.invariants import (
    ALL,
    GLOBAL,
    InvariantChecker,
    Violation,
    catalogue,
)
from learnetcd.stepping.simulator.invariants.history import KEPT_COMMITS
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World

SECOND_VOTE = (SendMessage(RequestVoteReply(2, 3, 1, granted=True)),)


def test_the_catalogue_describes_all_20_invariants():
    described = catalogue()
    expected = [*(f"G{n}" for n in range(1, 10)), *(f"L{n}" for n in range(1, 12))]
    assert [invariant.id for invariant in described] == expected
    assert len({invariant.name for invariant in described}) == 20
    for invariant in described:
        assert invariant.sentence.endswith(".")
        assert invariant.citation


def test_every_broken_rule_names_an_invariant():
    names = {kind.name for kind in ALL}
    assert [rule.name for rule in BROKEN_RULES.values() if rule.breaks not in names] == []


def test_a_violation_has_its_member_and_time(cluster):
    cluster.elect(1)
    cluster.observe(2, effects=SECOND_VOTE)
    first, *_ = cluster.checker.violations
    assert first == Violation(
        "G7", "one vote a term", "it voted for both S1 and S3 in term 1", member=2, at=cluster.at
    )
    assert cluster.checker.violation("G7") is first
    assert cluster.checker.holding_count == 18  # L2 sees it, too


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        ("it leads term 3", "S2 leads term 3"),
        ("its term fell from 3 to 2", "S2's term fell from 3 to 2"),
        ("S1 and S2 were both elected in term 1", "S1 and S2 were both elected in term 1"),
        ("entry 4@1 is gone", "S2: entry 4@1 is gone"),
    ],
)
def test_a_violation_names_the_member(found, expected):
    assert str(Violation("G1", "any", found, 2, 17)) == expected


def test_only_the_first_violation_of_an_invariant_is_kept(cluster):
    cluster.elect(1)
    cluster.observe(2, effects=SECOND_VOTE)
    found = cluster.checker.violations
    cluster.observe(2, effects=SECOND_VOTE)
    assert cluster.checker.violations == found


def test_local_invariants_can_be_left_out(cluster):
    cluster.checker = checker = InvariantChecker(local=False)
    for member in cluster.members.values():
        checker.after_start(0, member)
    cluster.observe(2, effects=(SendMessage(AppendEntriesReply(2, 1, 0, 7)),))
    assert checker.violations == ()
    assert checker.holding_count == len(GLOBAL) == 9
    cluster.elect(1)
    cluster.observe(2, effects=SECOND_VOTE)
    assert [violation.invariant for violation in checker.violations] == ["G7"]


def checker_state(checker):
    """Everything that a judge remembers, as text."""
    history = checker.history
    return repr(
        (
            [
                {name: list(ghost) if hasattr(ghost, "fork") else ghost for name, ghost in items}
                for invariant in checker.invariants
                for items in [sorted(vars(invariant).items())]
            ],
            [(m, d.term, d.vote, list(d.terms), d.unsynced) for m, d in checker.disks.items()],
            (history.end, list(history.committed), list(history.observed), checker.violations),
        )
    )


@pytest.mark.plain("it reads `__dict__`")
def test_a_fork_copies_the_state_and_does_not_affect_the_original(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle()
    cluster.put(1, "under way")
    cluster.get(2, ReadKind.QUORUM)
    original, fork = cluster.checker, cluster.checker.fork()
    before = checker_state(original)
    assert checker_state(fork) == before

    cluster.checker = fork
    for value in "bcd":
        cluster.put(1, value)
    cluster.elect(2)
    cluster.settle()
    cluster.observe(3, effects=(SendMessage(RequestVoteReply(3, 1, 9, granted=True)),))
    cluster.crash(3)
    assert fork.violations != ()
    assert checker_state(fork) != before
    assert checker_state(original) == before


@pytest.mark.plain("it reads `__dict__`")
def test_the_original_does_not_affect_its_fork(cluster):
    cluster.elect(1)
    fork = cluster.checker.fork()
    before = checker_state(fork)
    cluster.put(1, "a")
    cluster.settle()
    cluster.observe(2, effects=SECOND_VOTE)
    assert checker_state(fork) == before
    assert fork.holding_count == 20


def test_history_compacted_by_all_members_is_discarded(make_cluster):
    cluster = make_cluster("etcd-3.3", snapshot_entries=10, keep_entries=2)
    cluster.elect(1)
    for number in range(300):
        cluster.put(1, str(number))
        cluster.settle()
    checker = cluster.checker
    assert cluster.violated == []
    assert checker.history.end == 301
    assert len(checker.history.committed) < KEPT_COMMITS + 20
    assert len(checker.history.observed) < 20
    assert all(len(disk.terms) < 20 for disk in checker.disks.values())


# -- random runs -----------------------------------------------------------------------------------


def random_disturbance(rng: random.Random, world: World, request_id: int) -> Decision | None:
    """Something that a client or a bad day does."""
    member, kind = rng.randint(1, len(world.member_ids)), rng.random()
    if kind < 0.08:
        read = rng.choice([ReadKind.INDEX, ReadKind.QUORUM])
        request = KeyRequest(Method.GET, "/x", read=read)
        if rng.random() < 0.6:
            request = KeyRequest(Method.PUT, "/x", str(request_id))
        return Submit(member, request_id, request)
    if kind < 0.085:
        return Crash(member, rng.choice([0, 0, 1, 2]))
    if kind < 0.11:
        return Restart(member)
    if kind < 0.115:
        return Transfer(member, rng.randint(1, len(world.member_ids)))
    if kind < 0.12:
        others = [other for other in world.member_ids if other != member]
        return Cut(tuple((member, other) for other in others if rng.random() < 0.8))
    if kind < 0.15:
        return Heal()
    if kind < 0.25:
        choices = world.choices()
        return rng.choice(choices[:5]).decision if choices else None
    return None


@pytest.mark.parametrize("profile", ["paper", "etcd-3.3", "etcd-3.5"])
@pytest.mark.parametrize("seed", [1, 2])
def test_no_false_alarm_in_random_runs(profile, seed):
    rng = random.Random(seed)
    setup = Setup(
        members=(1, 2, 3, 4, 5)[: 3 + 2 * (seed % 2)],
        seed=seed,
        profile=profile,
        knobs=(("snapshot_entries", 20), ("keep_entries", 3)),
        network_ms=(1, 60),
        disk_ms=(1, 100),
        apply_ms=(1, 100),
        weather=(50, 50, 100),
    )
    checker = InvariantChecker()
    world = World(setup, judge=checker)
    for request_id in range(1, 2500):
        decision = random_disturbance(rng, world, request_id) or world.next_decision() or Heal()
        try:
            world.decide(decision)
        except ImpossibleDecisionError:
            continue
    assert checker.violations == ()
    assert checker.history is not None
    assert checker.history.end > 10
