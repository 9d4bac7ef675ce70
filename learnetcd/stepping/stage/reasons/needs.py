"""What each request of the full edition waits for. In doubt, it gets no `Need`.

Inside says what one member knows (`pictures.waits`). This picture has all members, so it can also
say that a request is lost.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.request_outcomes import (
    SEARCH_LIMIT,
    RequestEntry,
    RequestOutcomes,
)
from learnetcd.stepping.session.explain.waits import Awaited, explain_wait, forwarded_request
from learnetcd.stepping.session.ground_truth import EntryStatus
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.server.routing import is_locked_out
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.clients import request_kind
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.stepping.stage.reasons.requests import describe_delay
from learnetcd.view_model.model import Frame, needs
from learnetcd.view_model.model.needs import Need
from learnetcd.view_model.model.reason import join_sentences


def needs_in(frame: Frame, world: World, lost_writes: Sequence[Need]) -> tuple[Need, ...]:
    """The needs of a frame's requests. `lost_writes` are those that the network has dropped."""
    outcomes = RequestOutcomes(world)
    found = []
    for client in frame.clients:
        if client.state != "waiting" or not world.alive(client.member):
            continue
        record = world.clients[client.id]
        need = _Request(record, outcomes).need(lost_writes)
        if need is None:
            continue
        if not (need.is_lost or world.paused(record.member)):
            need = replace(need, cause=join_sentences(need.cause, describe_delay(record, world)))
        found.append(need)
    return tuple(found)


class _Request:
    """A request that waits at a running member."""

    def __init__(self, record: ClientRecord, outcomes: RequestOutcomes) -> None:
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
        leader = self._member.raft.leader
        match explain_wait(self._outcomes, self._record).awaited:
            case Awaited.APPLY:
                read_index = self._member.fresh_reads.get(self._record.request_id, 0)
                return replace(self._fill(needs.CATCH_UP), read_index=read_index)
            case Awaited.QUORUM:
                return self._need_of_confirmation(leader)
            case Awaited.FIRST_COMMIT:
                return self._fill(needs.FIRST_COMMIT)
            case Awaited.TIMEOUT:
                return self._fill(needs.READ_DROPPED)
            case _ if not leader:
                return self._need_of_leader()
            case _ if leader != self._member.id:
                if not (self._truth.leader or self._may_get_read_index(leader)):
                    return self._fill(needs.LEADER)
                return self._fill(needs.READ_INDEX, leader)
            case _:  # a replaced leader still counts confirmations
                is_deposed = self._truth.is_deposed(leader)
                return self._need_of_confirmation(leader) if is_deposed else None

    def _need_of_confirmation(self, leader: int) -> Need:
        is_outdated = self._is_outdated(leader)
        return self._fill(needs.OUTDATED_READ if is_outdated else needs.CONFIRMATION, leader)

    def _is_outdated(self, member: int) -> bool:
        """Whether a member still leads, although a later term has another leader."""
        latest = world_queries.leader_of_latest_term(self._world)
        is_leader = world_queries.role_name(self._world, member) == "leader"
        return is_leader and bool(latest) and self._truth.has_later_term(latest, member)

    def _may_get_read_index(self, leader: int) -> bool:
        """Whether a former leader may have sent its reply in time."""
        return any(packet.link == (leader, self._member.id) for packet in self._world.packets())

    def _need_of_write(self, lost_writes: Sequence[Need]) -> Need | None:
        logged = self._outcomes.find_entry(self._record)
        if logged and logged.status is not EntryStatus.RULED_OUT:
            return self._need_of_entry(logged)
        if message := forwarded_request(self._world, self._record.request_id):
            role = world_queries.role_name(self._world, message.receiver)
            return self._fill(needs.forward_to(role), message.receiver)
        match explain_wait(self._outcomes, self._record).awaited:
            case Awaited.DISK:
                return self._fill(needs.FSYNC)
            case Awaited.LEADER:
                return self._need_of_leader()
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
            return self._fill(needs.APPLY if is_known else needs.UNKNOWN_COMMIT)
        for member in world_queries.running_members(self._world):
            if (member.raft.role.name, member.raft.term) == ("leader", entry.term):
                return self._fill(self._need_of_commit(member.id, logged), member.id)
        return self._fill(needs.COMMIT if self._truth.leader else needs.LEADER)

    def _need_of_commit(self, leader: int, logged: RequestEntry) -> Need:
        if self._is_outdated(leader):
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

    def _need_of_leader(self) -> Need:
        leader = self._truth.leader
        if leader and not self._member.raft.leader:
            return self._fill(needs.UNKNOWN_LEADER, leader)
        return self._fill(needs.LEADER)

    def _loss(self, lost_writes: Sequence[Need]) -> Need | None:
        """The loss of a write of which nothing was found, if the search cannot have missed it."""
        for loss in reversed(lost_writes):
            if loss.client == self._record.request_id:
                return loss
        is_searched = all(log.last_index <= SEARCH_LIMIT for log in self._truth.logs.values())
        return self._fill(needs.DROPPED) if is_searched else None

    def _fill(self, template: Need, peer: int = 0) -> Need:
        return template.of(self._record.request_id, member_name(self._member.id), member_name(peer))
