"""The commit, match and next indexes, which appear on request, or when a beat is about them."""

import re

from learnetcd.view_model.model import Beat, Frame, Member
from learnetcd.view_model.model.occurrences import Transit


def indexes_of(member: Member, frame: Frame) -> dict[str, int]:
    """A member's commit index, and what the leader tracks for it, by name."""
    indexes = {"commit": member.commit_index} if member.up else {}
    leader = max(frame.members, key=lambda other: (bool(other.progress), other.term))
    for peer in leader.progress:
        # An outdated leader's indexes would contradict the logs.
        if peer.member == member.id and not leader.outdated:
            indexes |= {"match": peer.match_index, "next": peer.next_index}
    return indexes


def describe_indexes(member: Member, frame: Frame) -> str:
    """The same in words. The leader's view lags behind the log, so it says whose that is."""
    indexes = indexes_of(member, frame)
    parts = ["commit {commit}"] if "commit" in indexes else []
    if "match" in indexes:
        parts.append("leader's view: match {match}, next {next}")
    return "; ".join(parts).format_map(indexes)


def lagging_member(beat: Beat) -> int:
    """The follower for which a beat moves the next index back, or will; 0 if there is none."""
    for item in beat.occurrences:
        match item:
            case Transit(kind="reject", sender=int(follower)) if item.content.purpose != "old-term":
                return follower
    return 0


def names_index(caption: str) -> bool:
    """Whether an author's caption is about the commit, match or next index."""
    return bool(re.search(r"(commit|match|next)[ _]?index", caption, re.IGNORECASE))
