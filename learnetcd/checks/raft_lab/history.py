"""What each member received, sent and saved in a run: the evidence that advice is based on.

A student may add messages and fields, so a message is read as far as its meaning is certain: by
the stub's names, by the records in it, and by the state of its sender when it was sent.
"""

import dataclasses
from dataclasses import dataclass, field, is_dataclass
from typing import Any, NamedTuple

from learnetcd.checks.raft_lab.cluster import Cluster, Packet, Step
from learnetcd.checks.raft_lab.member import NO_SNAPSHOT
from learnetcd.tiny.raft import Entry, Snapshot

SUCCESS_FIELDS = ("success", "ok", "accepted", "matches")
"""The names that a student may give to the field in which a follower accepts a request."""


class View(NamedTuple):
    """A member between two events."""

    role: str = "follower"
    term: int = 0
    leader: str = ""
    commit_index: int = 0
    snapshot: Snapshot = NO_SNAPSHOT
    entries: tuple[Entry, ...] = ()
    disk: tuple[Any, ...] = ()

    @property
    def end(self) -> tuple[int, int]:
        """The last term and the last index, in the order in which voters compare them."""
        last = self.entries[-1] if self.entries else self.snapshot
        return last.term, last.index

    @property
    def items(self) -> list[Entry | Snapshot]:
        """The snapshot, and the entries after it."""
        return [self.snapshot, *self.entries]

    @property
    def last_index(self) -> int:
        """The index at which the log ends."""
        _, index = self.end
        return index

    def entries_with_previous(self) -> list[tuple[Entry | Snapshot, Entry]]:
        """Return a pair for each entry: what precedes it in the log, and the entry."""
        return list(zip(self.items[:-1], self.entries, strict=True))

    def has_role(self, role: str, term: int) -> bool:
        """Whether the member has this role in this term."""
        return self.role == role and self.term == term

    def term_at(self, index: int) -> int | None:
        """The term at an index, unless the log ends before it or has discarded it."""
        return next((item.term for item in self.items if item.index == index), None)

    def matches(self, index: int, term: int | None) -> bool:
        """Whether the log has this entry, or the snapshot covers it."""
        if index < self.snapshot.index:
            return True
        return term is not None and self.term_at(index) == term

    def holds(self, entry: Entry) -> bool:
        """Whether the log has this very entry, or the snapshot covers it."""
        return entry.index <= self.snapshot.index or entry in self.entries

    def shared_with(self, other: View) -> int:
        """The last index up to which two logs are the same."""
        shared = [entry.index for entry in self.entries if entry in other.entries]
        for ours, theirs in ((self, other), (other, self)):
            if theirs.matches(ours.snapshot.index, ours.snapshot.term):
                shared.append(ours.snapshot.index)
        return max(shared, default=0)


@dataclass(eq=False)
class Sent:
    """A message, and the moment that sent it."""

    origin: Moment
    receiver: str
    term: int
    kind: str
    fields: dict[str, Any]

    @property
    def sender(self) -> str:
        """Its sender's name."""
        return self.origin.name

    @property
    def is_from_leader(self) -> bool:
        """Whether the leader of its term sent it."""
        before, after = self.origin.before, self.origin.after
        return before.has_role("leader", self.term) or after.has_role("leader", self.term)

    @property
    def is_leaders_request(self) -> bool:
        """Whether it is a heartbeat, entries or a snapshot, rather than a leader's reply."""
        carries_log = self.previous_index is not None or self.snapshot is not None
        return self.is_from_leader and (carries_log or not self.origin.received)

    @property
    def asks_for_vote(self) -> bool:
        """Whether it is a real vote request. A pre-vote starts no term, and needs its own field."""
        is_plain = self.kind == "RequestVote" and set(self.fields) == {"last_index", "last_term"}
        is_candidate = self.origin.after.has_role("candidate", self.term)
        return is_candidate and (is_plain or self.origin.campaigns)

    @property
    def entries(self) -> list[Entry]:
        """The entries that it carries."""
        entries = []
        for value in self.fields.values():
            if isinstance(value, list | tuple):
                entries += [item for item in value if is_a(item, Entry)]
        return entries

    @property
    def snapshot(self) -> Snapshot | None:
        """Its sender's snapshot, if it carries that."""
        snapshot = self.origin.after.snapshot
        return snapshot if snapshot.index and snapshot in self.fields.values() else None

    @property
    def previous_index(self) -> int | None:
        """The index that the receiver must check, if this is known to be an AppendEntries."""
        if self.kind == "AppendEntries" and "previous_index" in self.fields:
            return int(self.fields["previous_index"])
        if self.entries and not self.snapshot:
            return self.entries[0].index - 1
        return None

    @property
    def acknowledged(self) -> int | None:
        """The index that it acknowledges, if it is known to be an acknowledgment."""
        index = self.fields.get("match_index", self.fields.get("index"))
        is_success = any(self.fields.get(name) is True for name in SUCCESS_FIELDS)
        return index if is_success and type(index) is int else None

    @property
    def is_rejection(self) -> bool:
        """Whether it is known to reject a leader's request."""
        return any(self.fields.get(name) is False for name in SUCCESS_FIELDS)


@dataclass(eq=False)
class Moment:
    """One event at one member."""

    number: int
    step: Step
    before: View
    after: View
    received: Sent | None
    sent: list[Sent] = field(default_factory=list)
    sets_follower: bool = False
    """Whether a line that makes the member a follower is known to have run."""

    @property
    def name(self) -> str:
        """The member's name."""
        return self.step.event.member

    @property
    def campaigns(self) -> bool:
        """Whether the member starts a new term, and so votes for itself."""
        return self.after.term > self.before.term and self.after.role != "follower"

    @property
    def starts_new_file(self) -> bool:
        """Whether its records replace everything on the disk."""
        return bool(self.step.saved) and is_a(self.step.saved[0], Snapshot)

    @property
    def replies(self) -> list[Sent]:
        """What it sends to the sender of the message that it has received."""
        if not self.received:
            return []
        return [sent for sent in self.sent if sent.receiver == self.received.sender]

    @property
    def vote(self) -> str:
        """Whom the member is known to vote for in this event."""
        if self.campaigns:
            return self.name
        if not (self.received and self.received.asks_for_vote and self.replies):
            return ""
        candidate = self.received.sender
        term = self.received.term
        _, earlier_vote = saved_state(self.before.disk)
        had_voted = self.before.term == term and earlier_vote == candidate
        saves_vote = saved_state(self.after.disk) == (term, candidate) and not had_voted
        # If the reply has no `granted` field, the disk shows whether the vote was granted.
        is_granted = self.replies[0].fields.get("granted", saves_vote)
        return candidate if is_granted else ""


class Finding(NamedTuple):
    """What a member did wrong. Without a rule, the run does not show which rule is broken."""

    moment: Moment | None
    text: str
    rule: str = ""


class History:
    """The moments of a run. Pass each step of the cluster to `add`."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.quorum = len(cluster.names) // 2 + 1
        self.moments: list[Moment] = []
        self.by_member: dict[str, list[Moment]] = {name: [] for name in cluster.names}
        self._sent: dict[Packet, Sent] = {}

    def add(self, step: Step) -> None:
        """Record a step that has just ended."""
        event = step.event
        member = self.cluster.members[event.member]
        before = self.view(member.name)
        disk = tuple(member.disk) if step.saved or event.is_crash else before.disk
        after = View(
            member.role,
            member.term,
            member.leader,
            member.commit_index,
            member.snapshot,
            tuple(member.entries),
            disk,
        )
        received = self._sent[event.packet] if event.packet else None
        moment = Moment(len(self.moments), step, before, after, received)
        for packet in step.sent:
            message = self.cluster.messages[packet]
            fields = _fields_of(message.body)
            self._sent[packet] = Sent(moment, packet.receiver, message.term, packet.kind, fields)
            moment.sent.append(self._sent[packet])
        self.moments.append(moment)
        self.by_member[member.name].append(moment)

    def view(self, name: str) -> View:
        """A member at the end of the run."""
        return self.by_member[name][-1].after if self.by_member[name] else View()

    def until(self, moment: Moment) -> list[Moment]:
        """The moments of one member, up to and including this one."""
        return [other for other in self.by_member[moment.name] if other.number <= moment.number]

    def has_campaigned(self, moment: Moment) -> bool:
        """Whether a member has started its current term itself."""
        term = moment.after.term
        return any(other.campaigns and other.after.term == term for other in self.until(moment))

    def received_in_term(self, moment: Moment) -> list[Sent]:
        """The messages of its current term that a member has received by a moment."""
        received = (other.received for other in self.until(moment))
        return [sent for sent in received if sent and sent.term == moment.after.term]


def _fields_of(body: object) -> dict[str, Any]:
    if not is_dataclass(body):
        return {}
    return {declared.name: getattr(body, declared.name) for declared in dataclasses.fields(body)}


def is_a(record: object, kind: type) -> bool:
    """`isinstance` for records. A student's file has classes of its own, with the same names."""
    return type(record).__name__ == kind.__name__


def saved_state(disk: tuple[Any, ...]) -> tuple[int, str]:
    """The term and the vote on a disk."""
    for record in reversed(disk):
        if hasattr(record, "voted_for"):
            return record.term, record.voted_for
    return 0, ""


def saved_log(disk: tuple[Any, ...]) -> View:
    """The log on a disk, on which an entry replaces the one at its index and all later ones."""
    snapshot = NO_SNAPSHOT
    entries: list[Entry] = []
    for record in disk:
        if is_a(record, Snapshot):
            snapshot = record
        elif is_a(record, Entry):
            entries = [entry for entry in entries if entry.index < record.index] + [record]
    after_snapshot = tuple(entry for entry in entries if entry.index > snapshot.index)
    return View(snapshot=snapshot, entries=after_snapshot)
