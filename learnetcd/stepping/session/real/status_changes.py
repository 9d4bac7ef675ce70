"""The differences between two status reports of a member, as lines of a trace.

    follower of m2, term 2, commit 9  ->  leader, term 3, voted for itself, commit 10

    m3 has started an election for term 3.
    m3 is now the leader, in term 3.
    m3 has committed entry 10.

This is all that an etcd tells about Raft, and it also bridges a gap in a trace. The lines name no
message and no reason, because a status has neither.
"""

from collections.abc import Iterator
from typing import Any

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import MemberView
from learnetcd.util.text import describe_entries

Json = dict[str, Any]

LANDMARKS = (
    "CampaignSeen",
    "BecameLeader",
    "LeaderSteppedDown",
    "EntryCommitted",
    "Unreachable",
    "AlarmRaised",
    "AlarmCleared",
    "MembersChanged",
    "ClusterChanged",
)
ALARM_EFFECTS = {"NOSPACE": "puts fail", "CORRUPT": "writes fail"}
STATUS = "status"
"""The `cause` of a line that the member has not traced."""


def observation(kind: str, sentence: str, **fields: object) -> Json:
    """A line about something that we have noticed ourselves."""
    return {
        "kind": kind,
        "cause": STATUS,
        "sentence": sentence,
        "fields": fields,
        "landmark": kind in LANDMARKS,
    }


def status_changes(old: MemberView, new: MemberView) -> Iterator[Json]:
    """What has changed, in the order in which Raft changes it."""
    yield from _election_changes(old, new)
    if new.commit_index > old.commit_index:
        yield _commit_change(old, new)


def _commit_change(old: MemberView, new: MemberView) -> Json:
    first = old.commit_index + 1
    entries = describe_entries(first, new.commit_index)
    if new.role == "leader":
        kind = "EntryCommitted"
        text = f"{new.name} has committed {entries}."
        # Even a rejected put commits an entry: the alarm, again.
        if new.alarms is None:
            text = f"{new.name} has committed {entries}. Its alarms are not visible from here."
        elif new.alarms:
            text = f"{new.name} has committed {entries}, but it last reported {new.alarms[0]}."
    else:
        kind = "CommitLearned"
        text = f"{new.name}'s commit index is now {new.commit_index}."
    return observation(kind, text, first=first, last=new.commit_index)


def alarm_changes(old: MemberView, new: MemberView) -> Iterator[Json]:
    """The alarms that have been raised or cleared."""
    if new.alarms is None:
        return
    for alarm in new.alarms:
        if alarm not in (old.alarms or ()):
            effect = ALARM_EFFECTS.get(alarm, "requests may fail")
            text = f"{new.name} reports the cluster's {alarm} alarm: {effect} until it is disarmed."
            yield observation("AlarmRaised", text, alarm=alarm)
    for alarm in old.alarms or ():
        if alarm not in new.alarms:
            text = f"{new.name} no longer reports the {alarm} alarm."
            yield observation("AlarmCleared", text, alarm=alarm)


def _election_changes(old: MemberView, new: MemberView) -> Iterator[Json]:
    name = new.name
    term = new.term
    is_new_term = term > old.term
    if is_new_term and new.vote != new.id:
        yield observation("TermRaised", f"{name} is now in term {term}.", new=term)
    if old.role == "leader" and (is_new_term or new.role != "leader"):
        yield observation("LeaderSteppedDown", f"{name} is no longer the leader.")
    elif old.leader and not (new.leader or is_new_term):
        yield observation("LeaderForgot", f"{name} no longer has a leader.")
    if is_new_term and new.vote == new.id:
        text = f"{name} has started an election for term {term}."
        yield observation("CampaignSeen", text, term=term)
    elif new.vote and (is_new_term or new.vote != old.vote):
        text = f"{name} has voted for {member_name(new.vote)} in term {term}."
        yield observation("VoteSeen", text, candidate=new.vote)
    if not new.leader or (new.leader == old.leader and not is_new_term):
        return
    if new.role == "leader":
        yield observation("BecameLeader", f"{name} is now the leader, in term {term}.", term=term)
    else:
        text = f"{name} now follows {member_name(new.leader)}, in term {term}."
        yield observation("LeaderLearned", text, leader=new.leader)
