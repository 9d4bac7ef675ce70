"""Membership changes, one at a time.

Left out: the checks with which etcd's server protects the quorum, so that a program can find out
why they exist.
"""

from __future__ import annotations

from learnetcd.cluster import leaders
from learnetcd.cluster.request import LIMIT_MS, Request
from learnetcd.cluster.runner import Runner
from learnetcd.cluster.settings import MAX_MEMBERS
from learnetcd.core.member.request import MembershipRequest
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.core.raft.raft import Raft
from learnetcd.core.raft.roles import Leader
from learnetcd.core.tracing import member_name
from learnetcd.core.wire.rpcpb.errors import LEARNER_NOT_READY
from learnetcd.errors import RequestRejectedError, TimeLimitError, UserError
from learnetcd.etcd.api.member_changes import check_promote
from learnetcd.simulator import calls
from learnetcd.simulator.decisions import Crash, StartMember


def add(runner: Runner, *, learner: bool, start: bool) -> int:
    """Add a member with an empty disk, and return its ID."""
    with runner.move():
        member = max(runner.world.member_ids) + 1
        if member > MAX_MEMBERS:
            raise UserError(f"A cluster can have only the members S1 to S{MAX_MEMBERS}.")
        leader = _wait_for_ready_leader(runner)
        if learner and leader.configuration.learners and runner.world.setup.rejects_unsafe_changes:
            raise RequestRejectedError("etcd allows only one learner. Promote or remove it first.")
        runner.execute(StartMember(member))
        if not start:
            runner.execute(Crash(member, is_clean=True))
        kind = ChangeKind.ADD_LEARNER if learner else ChangeKind.ADD_VOTER
        _change_and_wait(runner, leader, Change(kind, member))
        return member


def promote(runner: Runner, member: int) -> None:
    """Make a learner a voter."""
    with runner.move():
        leader = _wait_for_ready_leader(runner)
        if member not in leader.configuration.learners:
            raise RequestRejectedError(f"{member_name(member)} is not a learner.")
        if runner.world.setup.rejects_unsafe_changes:
            leader = _wait_for_learner(runner, member)
        _change_and_wait(runner, leader, Change(ChangeKind.ADD_VOTER, member))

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
        _change_and_wait(runner, leader, Change(ChangeKind.REMOVE, member))
        if runner.world.alive(member):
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


def _wait_for_learner(runner: Runner, learner: int) -> Raft:
    """Return the leader once a learner has caught up with it, as etcd requires for a promotion."""

    def is_in_sync() -> bool:
        leader = leaders.lasting_leader(runner.world)
        if not leader:
            return False
        return check_promote(runner.world.member(leader), learner) != LEARNER_NOT_READY

    runner.run_to(runner.world.now + runner.world.config(learner).request_timeout_ms, is_in_sync)
    if not is_in_sync():
        raise RequestRejectedError(
            f"{member_name(learner)} has not caught up with the leader, so etcd does not promote "
            "it. Check that it is running and connected."
        )
    return _wait_for_ready_leader(runner)


def _change_and_wait(runner: Runner, leader: Raft, change: Change) -> None:
    submit = calls.submit(runner.world, leader.id, MembershipRequest(ConfigChange((change,))))
    runner.execute(submit)
    Request(runner, runner.world.clients[submit.request_id]).result()  # raises if it fails
