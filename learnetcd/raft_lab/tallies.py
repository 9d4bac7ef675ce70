"""What a candidate or a leader of the tiny edition has counted, as a meter in a film."""

from collections.abc import Mapping

from learnetcd.raft_lab.member import Member
from learnetcd.stage import Meter


def tally(member: Member, ids: Mapping[str, int]) -> Meter:
    """Draw the replicas of a leader's last entry or, until it has one, the member's votes."""
    raft = member.raft
    owner = ids[member.name]
    size = len(ids)
    is_leader = member.role == "leader"
    if is_leader and member.entries:
        index = member.last.index
        holders = [ids[peer] for peer in member.peers if raft.match_index.get(peer, 0) >= index]
        yes = (owner, *holders)
        is_committed = member.commit_index >= index
        outcome = "committed" if is_committed else "not committed"
        text = f"{len(yes)} of {size} confirm entry {index}: {outcome}"
        heading = f"{member.name} counts copies"
        return Meter(
            "commit", owner, size, raft.quorum, yes, (), is_committed, text, index, heading=heading
        )
    yes = (owner, *(ids[peer] for peer in member.peers if peer in raft.votes))
    outcome = "elected" if is_leader else f"needs {raft.quorum - len(yes)} more"
    text = f"{len(yes)} of {size} votes: {outcome}"
    heading = f"{member.name} counts votes"
    return Meter("votes", owner, size, raft.quorum, yes, (), is_leader, text, heading=heading)
