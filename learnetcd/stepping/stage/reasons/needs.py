"""What each request of the full edition waits for. In doubt, it gets no `Need`.

Inside says what one member knows (`pictures.waits`). This picture has all members, so it can also
say that a request is lost.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.etcd.raft.messages import ForwardReadReply, Message
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.request_outcomes import (
    SEARCH_LIMIT,
    RequestEntry,
    RequestOutcomes,
)
from learnetcd.stepping.session.explain.waits import Awaited, explain_wait
from learnetcd.stepping.session.ground_truth import EntryStatus
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.server.routing import is_locked_out
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.stepping.stage.reasons import disks, faults
from learnetcd.stepping.stage.reasons.requests import describe_obstacle
from learnetcd.view_model.model import Frame, needs
from learnetcd.view_model.model.needs import Need
from learnetcd.view_model.model.reason import join_sentences


def needs_in(frame: Frame, world: World, lost_writes: Sequence[Need]) -> tuple[Need, ...]:
    """The needs of a frame's requests. `lost_writes` are those that the network has dropped."""
    outcomes = RequestOutcomes(world)
    outdated = {member.id for member in frame.members if member.outdated}
    found = []
    for client in frame.clients:
        if client.state != "waiting" or not world.alive(client.member):
            continue
        if need := _Request(world.clients[client.id], outcomes, outdated).need(lost_writes):
            found.append(need)
    return tuple(found)


class _Request:
    """A request that waits at a running member."""

    def __init__(
        self, record: ClientRecord, outcomes: RequestOutcomes, outdated: Collection[int]
    ) -> None:
        self._outdated = outdated
        self._record = record
        self._outcomes = outcomes
        self._world = outcomes.world
        self._truth = outcomes.truth
        self._member = outcomes.world.member(record.member)

    def need(self, lost_writes: Sequence[Need]) -> Need | None:
        """What it needs next."""
        record = self._record
        if self._world.paused(record.member):
            return self._fill(needs.RESUME)
        if is_locked_out(self._world, record):
            return self._fill(needs.BACKEND)
        if record.request_id not in self._member.waiting or not self._truth.is_intact:
            return None
        match request_kind(record.request):
            case "read":
                return self._need_of_read()
            case "write" | "quorum-read":
                return self._need_of_write(lost_writes)
            case _:
                return None

    def _need_of_read(self) -> Need | None:
        wait = explain_wait(self._outcomes, self._record)
        if wait.holder in self._outdated and wait.awaited is not Awaited.DISK:
            return self._at_leader(needs.OUTDATED_READ, wait.holder)
        match wait.awaited:
            case Awaited.MESSAGE if isinstance(wait.message, ForwardReadReply):
                return self._fill(
                    needs.READ_REPLY, wait.message.sender, self._barrier(wait.message)
                )
            case Awaited.MESSAGE if wait.message:
                return self._fill(
                    needs.READ_INDEX, wait.message.receiver, self._barrier(wait.message)
                )
            case Awaited.DISK:
                return self._fill(
                    needs.FSYNC, fact=disks.describe_slow_disks(self._world, [wait.holder])
                )
            case Awaited.APPLY:
                read_index = self._member.fresh_reads.get(self._record.request_id, 0)
                return replace(
                    self._until_applied(needs.CATCH_UP, read_index), read_index=read_index
                )
            case Awaited.FIRST_COMMIT | Awaited.QUORUM | Awaited.LEADER if wait.holder:
                raft = self._world.member(wait.holder).raft  # even a deposed leader goes on
                has_committed = raft.log.term_at(raft.log.commit_index) == raft.term
                template = needs.CONFIRMATION if has_committed else needs.FIRST_COMMIT
                return self._at_leader(template, wait.holder)
            case Awaited.LEADER:  # no leader has it
                return self._need_of_leader(self._member.id) or self._at_member(needs.RETRY)
            case Awaited.TIMEOUT:
                return self._fill(needs.READ_DROPPED)
            case _:
                return None

    def _need_of_write(self, lost_writes: Sequence[Need]) -> Need | None:
        logged = self._outcomes.find_entry(self._record)
        if logged and logged.status is not EntryStatus.RULED_OUT:
            return self._need_of_entry(logged)
        wait = explain_wait(self._outcomes, self._record)
        match wait.awaited:
            case Awaited.MESSAGE if wait.message:
                role = world_queries.role_name(self._world, wait.message.receiver)
                return self._fill(
                    needs.forward_to(role), wait.message.receiver, self._barrier(wait.message)
                )
            case Awaited.DISK:
                return self._fill(
                    needs.FSYNC, fact=disks.describe_slow_disks(self._world, [wait.holder])
                )
            case Awaited.LEADER:
                return self._need_of_leader(wait.holder or self._member.id)
            case Awaited.TIMEOUT if not self._truth.risk:
                return self._fill(needs.RULED_OUT) if logged else self._loss(lost_writes)
            case _:
                return None

    def _need_of_entry(self, logged: RequestEntry) -> Need | None:
        entry = logged.entry
        if logged.status is EntryStatus.COMMITTED:
            # A member does not respond to a request whose entry it has received in a snapshot.
            if entry.index <= world_queries.last_compacted(self._world, self._member.id):
                return None
            is_known = entry.index <= self._member.raft.log.commit_index
            return self._until_applied(
                needs.APPLY if is_known else needs.UNKNOWN_COMMIT, entry.index
            )
        for member in world_queries.running_members(self._world):
            if (member.raft.role.name, member.raft.term) == ("leader", entry.term):
                return self._at_leader(self._need_of_commit(member.id, logged), member.id)
        if not self._truth.leader:
            return self._need_of_leader(self._member.id)
        is_earlier = entry.term < world_queries.term(self._world, self._truth.leader)
        return self._at_leader(needs.COMMIT, self._truth.leader) if is_earlier else None

    def _need_of_commit(self, leader: int, logged: RequestEntry) -> Need:
        if leader in self._outdated:
            return needs.OUTDATED_LEADER
        index = logged.entry.index
        holders = {
            member
            for member, log in self._truth.logs.items()
            if log.term_at(index) == logged.entry.term and index <= log.durable_index
        }
        groups = voters_in(self._world, leader).values()
        is_stored = all(len(holders & {*voters}) >= majority(len(voters)) for voters in groups)
        return needs.ACKS if is_stored else needs.MAJORITY

    def _need_of_leader(self, holder: int) -> Need | None:
        """The need of a request that a member cannot pass on; None if that member has a leader."""
        if not self._truth.leader:
            is_deposed = world_queries.leader_of_latest_term(self._world)
            return self._at_member(needs.NEW_LEADER if is_deposed else needs.LEADER)
        if self._world.member(holder).raft.leader:
            return None
        need = needs.UNKNOWN_LEADER.of(self._record.request_id, member_name(holder))
        return _with_fact(need, faults.describe_reach(self._world, holder))

    def _loss(self, lost_writes: Sequence[Need]) -> Need | None:
        """The loss of a write of which nothing was found, if the search cannot have missed it."""
        for loss in reversed(lost_writes):
            if loss.client == self._record.request_id:
                return loss
        is_searched = all(log.last_index <= SEARCH_LIMIT for log in self._truth.logs.values())
        return self._fill(needs.DROPPED) if is_searched else None

    # A fault is a cause only if it is in the way of what the request needs next.

    def _at_member(self, template: Need) -> Need:
        return self._fill(template, fact=describe_obstacle(self._world, self._member.id))

    def _at_leader(self, template: Need, leader: int) -> Need:
        pause = faults.describe_silence(self._world, leader, leader)
        fact = pause or faults.describe_missing_majority(self._world, leader)
        return self._fill(template, leader, fact)

    def _until_applied(self, template: Need, index: int) -> Need:
        is_known = index <= self._member.raft.log.commit_index
        return self._fill(template) if is_known else self._at_member(template)

    def _barrier(self, message: Message) -> str:
        absence = faults.describe_silence(self._world, message.receiver, message.receiver)
        return absence or faults.describe_cut(self._world, message.sender, message.receiver)

    def _fill(self, template: Need, peer: int = 0, fact: str = "") -> Need:
        need = template.of(self._record.request_id, member_name(self._member.id), member_name(peer))
        return _with_fact(need, fact)


def _with_fact(need: Need, fact: str) -> Need:
    return replace(need, cause=join_sentences(need.cause, fact))
