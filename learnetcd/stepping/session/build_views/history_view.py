"""The views of a history as a whole: its cluster, its invariants and its safety rules."""

from dataclasses import replace

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.cluster_view import ClusterViewBuilder
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.views import ClusterView, InvariantView, RuleView
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.disk_faults import FAULT_LABELS
from learnetcd.stepping.simulator.world import World
from learnetcd.util.partitions import describe_cut


def cluster_view(
    history: History, world: World, before: World | None, later_ms: int = 0
) -> ClusterView:
    """A world of the current branch, with marks on what has changed since `before`."""
    builder = ClusterViewBuilder(world, before, later_ms)
    checker = world.judge
    violations = checker.violations if checker else ()
    holding_count = invariant_count = 0
    if checker and not checker.is_suspended:
        holding_count = checker.holding_count
        invariant_count = len(checker.invariants)
    return ClusterView(
        scene=history.origin.title,
        profile=world.setup.profile,
        seed=world.setup.seed,
        now_ms=builder.now,
        step=world.step,
        length=history.timeline.length,
        branch=history.timeline.branch,
        members=builder.members(),
        packets=builder.packets(),
        clients=builder.clients(),
        cuts=tuple(sorted(world.cuts)),
        walls=describe_cut(world.cuts, world.member_ids),
        broken_rules=_disabled_rules(history, world),
        faulty_disks=describe_faulty_disks(world),
        safe=holding_count,
        invariants=invariant_count,
        violated=tuple(violation.name for violation in violations),
        is_part=world.setup.others_outside,
        api=history.user_api,
    )


def invariant_views(world: World) -> tuple[InvariantView, ...]:
    """The invariants, with their violations. After a restore, only the violated ones are known."""
    checker = world.judge
    if checker is None:
        return ()
    violations = {violation.invariant: violation for violation in checker.violations}
    views = []
    for invariant in checker.invariants:
        view = InvariantView(
            name=invariant.name,
            sentence=invariant.sentence,
            citation=invariant.citation,
            violation="",
            violated_at=0,
            checked=checker.check_count(invariant.id),
        )
        if violation := violations.get(invariant.id):
            views.append(replace(view, violation=str(violation), violated_at=violation.at))
        elif not checker.is_suspended:
            views.append(view)
    return tuple(views)


def rule_views(history: History) -> tuple[RuleView, ...]:
    """The safety rules that can be switched off."""
    broken = _disabled_rules(history, history.timeline.world)
    return tuple(
        RuleView(rule.name, rule.sentence, rule.name not in broken, rule.breaks)
        for rule in BROKEN_RULES.values()
    )


def describe_faulty_disks(world: World) -> tuple[str, ...]:
    """A few words for each fault of a disk: `S1's disk lies`."""
    faults = []
    for member in world_queries.remaining_ids(world):
        machine = world.machine(member)
        if machine.disk_fault in FAULT_LABELS:
            faults.append(f"{member_name(member)}'s {FAULT_LABELS[machine.disk_fault]}")
        if min(machine.disk_ms) > max(world.setup.disk_ms):
            faults.append(f"{member_name(member)}'s fsync takes {max(machine.disk_ms):,} ms")
    return tuple(faults)


def _disabled_rules(history: History, world: World) -> tuple[str, ...]:
    if history.origin.hides_rules:
        return ()
    disabled: set[str] = set()
    for member in world.member_ids:
        disabled.update(world.config(member).rules.broken)
    return tuple(sorted(disabled))
