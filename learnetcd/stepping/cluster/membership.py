"""Membership changes, one at a time.

With an etcd profile, the leader first makes the checks with which etcd protects the quorum. In the
profile `paper`, a program can find out why they exist.
"""

from learnetcd.errors import RequestRejectedError, TimeLimitError, UserError
from learnetcd.etcd.api_v2.member_changes import CONNECTED_S, check_promote
from learnetcd.etcd.member.request import MembershipRequest
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.errors import LEARNER_NOT_READY, NOT_ENOUGH_STARTED, UNHEALTHY
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.cluster.settings import MAX_MEMBERS
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.decisions import Crash, StartMember
from learnetcd.stepping.simulator.server import reconfiguration
from learnetcd.stepping.simulator.world import World


def add(runner: Runner, *, learner: bool, start: bool) -> int:
    """Add a member with an empty disk, and return its ID."""
    with runner.move():
        member = max(runner.world.member_ids) + 1
        if member > MAX_MEMBERS:
            raise UserError(f"A cluster can have only the members S1 to S{MAX_MEMBERS}.")
        change = Change(ChangeKind.ADD_LEARNER if learner else ChangeKind.ADD_VOTER, member)
        leader = _wait_until_allowed(runner, change)
        runner.execute(StartMember(member))
        if not start:
            runner.execute(Crash(member, is_clean=True))
        _change_and_wait(runner, leader, change)
        return member


def promote(runner: Runner, member: int) -> None:
    """Make a learner a voter."""
    with runner.move():
        leader = _wait_for_ready_leader(runner)
        if member not in leader.configuration.learners:
            raise RequestRejectedError(f"{member_name(member)} is not a learner.")
        if runner.world.setup.rejects_unsafe_changes:
            _wait_for_learner(runner, member)
        change = Change(ChangeKind.ADD_VOTER, member)
        leader = _wait_until_allowed(runner, change)
        _change_and_wait(runner, leader, change)

        def is_informed() -> bool:
            if not runner.world.can_reach(leader.id, member):
                return True
            return runner.world.member(member).raft.configuration.is_voter(member)

        # Until it has applied the change, it would reject the program's next request.
        runner.run_to(runner.world.now + leader.config.election_wait_ms, is_informed)


def remove(runner: Runner, member: int) -> None:
    """Remove a member, and shut it down, as etcd's server does to itself."""
    with runner.move():
        leader = _wait_for_ready_leader(runner)
        if member not in (*leader.configuration.voters, *leader.configuration.learners):
            raise RequestRejectedError(f"{member_name(member)} does not belong to the cluster.")
        change = Change(ChangeKind.REMOVE, member)
        leader = _wait_until_allowed(runner, change)
        _change_and_wait(runner, leader, change)
        exits_on_resume = runner.world.setup.follows_etcd and runner.world.paused(member)
        if runner.world.alive(member) and not exits_on_resume:
            runner.execute(Crash(member, is_clean=True))


def _wait_for_ready_leader(runner: Runner) -> Raft:
    """Wait for a leader that has applied any earlier change. Until then, it drops a new one."""

    def ready_leader() -> Raft | None:
        leader = leaders.lasting_leader(runner.world)
        if not leader:
            return None
        raft = runner.world.member(leader).raft
        assert isinstance(raft.role, Leader)
        return raft if raft.log.applied_index >= raft.role.pending_change_index else None

    try:
        return runner.run_until(ready_leader, LIMIT_MS, "No leader was ready for a change")
    except TimeLimitError as error:
        raise RequestRejectedError(f"The request was not sent. {error}") from None


def _wait_for_learner(runner: Runner, learner: int) -> None:
    """Give a learner time to catch up, as etcd requires for a promotion."""

    def is_in_sync() -> bool:
        leader = leaders.lasting_leader(runner.world)
        if not leader:
            return False
        return check_promote(runner.world.member(leader), learner) != LEARNER_NOT_READY

    runner.run_to(runner.world.now + runner.world.config(learner).request_timeout_ms, is_in_sync)


def _wait_until_allowed(runner: Runner, change: Change) -> Raft:
    """Return a leader that accepts a change, or raise its rejection."""
    leader = _wait_for_ready_leader(runner)
    status = reconfiguration.rejection(runner.world, leader.id, change)
    if status in (UNHEALTHY, NOT_ENOUGH_STARTED) and _has_new_connection(runner.world, leader):
        runner.run_to(runner.world.now + CONNECTED_S * 1000, lambda: False)
        leader = _wait_for_ready_leader(runner)
    try:
        reconfiguration.require_allowed(runner.world, leader.id, ConfigChange((change,)))
    except reconfiguration.UnsafeChangeError as error:
        raise RequestRejectedError(str(error)) from None
    return leader


def _has_new_connection(world: World, leader: Raft) -> bool:
    """Whether a voter has started too recently for etcd to count it."""
    connected_for_s = reconfiguration.server_info(world, leader.id).connected_for_s
    return any(0 < connected_for_s(voter) < CONNECTED_S for voter in leader.configuration.voters)


def _change_and_wait(runner: Runner, leader: Raft, change: Change) -> None:
    submit = calls.submit(runner.world, leader.id, MembershipRequest(ConfigChange((change,))))
    runner.execute(submit)
    Request(runner, runner.world.clients[submit.request_id]).result()  # raises if it fails
