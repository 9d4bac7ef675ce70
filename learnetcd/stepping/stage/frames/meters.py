"""The voters and the counts of the full edition, for `learnetcd.view_model.facts.meters`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.stepping.session.views import MemberView
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.facts.meters import Voters, vote_meters
from learnetcd.view_model.model import Copies, Meter


def voters_in(world: World, member: int) -> Voters:
    """The voters in the configuration of a member; all members if it is down."""
    if not world.alive(member):
        return {"": world.member_ids}
    configuration = world.member(member).raft.configuration
    if configuration.outgoing:
        return {"old": configuration.outgoing, "new": configuration.voters}
    return {"": configuration.voters}


def reported_voters(member: MemberView, members: Sequence[MemberView]) -> Voters:
    """The voters of a server that reports only its own status."""
    learners = {other.id for other in members if other.learner}
    peers = {peer.member for peer in member.peers} - learners
    return {"": {member.id, *peers, *(voter for voter, _ in member.votes)}}


def candidate_meters(member: MemberView, voters: Voters) -> Iterator[Meter]:
    """The meters of a candidate; none for any other member."""
    if member.votes:
        yes = [voter for voter, vote in member.votes if vote]
        no = [voter for voter, vote in member.votes if vote is False]
        term = 0 if member.role == "pre-candidate" else member.term
        # Where a candidate sends before it saves, its own vote counts only after its fsync.
        is_saving = term and (member.id, None) in member.votes and len(voters) == 1
        for meter in vote_meters(member.id, member.name, term, voters, yes, no):
            yield replace(meter, saving=(member.id,)) if is_saving else meter


def copies_known_to(member: MemberView, voters: Voters) -> Copies | None:
    """What a leader can count. Its own copy of an entry counts once it is durable."""
    if member.role != "leader":
        return None
    matches = [(peer.member, peer.match_index) for peer in member.peers]
    groups = tuple((group, tuple(members)) for group, members in voters.items())
    return Copies(groups, ((member.id, member.durable_index), *matches))
