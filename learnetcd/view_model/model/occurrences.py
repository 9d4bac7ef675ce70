"""Occurrences: what happened in a beat, in order, each with its step and its causes.

    step 14   Transit  sent      x=1, S2 → S1     because S2 appended entry 2
    step 16   Transit  arrived   x=1, S2 → S1
    step 16   Change   appended  x=1, at S1       because that message arrived
    step 17   Change   saved     x=1, at S1       because S1 appended entry 2

Whatever runs a cluster reports these, and the sequence diagram is built from them (see `diagram`).

A cause is given by a name, and means the latest earlier occurrence with that name. Besides its ID,
an occurrence can have names for what it has established, such as `saved-1-2`. A commit can thus
refer to an fsync in an earlier beat, of which it knows only the result.
"""

from typing import Literal, NamedTuple

Party = int | str
"""The ID of a member, or the name of a client."""

Phase = Literal["sent", "duplicated", "held", "arrived", "lost"]
"""The network's copy of a message starts as "duplicated", and not as "sent"."""

ChangeKind = Literal[
    # A process.
    "crashed",
    "stopped",
    "started",
    "paused",
    "resumed",
    "queued",
    "dequeued",
    "violated",
    "cut-off",
    "reconnected",
    # Elections. The object is a term, or the name of the candidate or of the leader.
    "timed-out",
    "forced",
    "campaigned",
    "pre-campaigned",
    "voted",
    "pre-voted",
    "has-newer-log",
    "has-voted",
    "has-leader",
    "ignored",
    "elected",
    "gave-up",
    "stepped-down",
    "aborted-transfer",
    "followed",
    "entered-term",
    "saw-old-term",
    "rejected-old-term",
    # The log. The object is the text of an entry, or the index of a snapshot.
    "appended",
    "saved",
    "committed",
    "learned-commit",
    "discarded",
    "lost-entries",
    "took-snapshot",
    "installed-snapshot",
    "reconfigured",
    # Requests.
    "confirmed-read",
    "confirmed-leader",
    "dropped-read",
    "dropped-request",
    "expired",
    # A client.
    "no-response",
    "refused",
    "watch-ended",
    # What is seen of an attached server.
    "unreachable",
    "reachable",
    "new-cluster",
    "lost-leader",
    "applied",
    "skipped",
    "alarm",
    "alarm-cleared",
    "reported-commit",
    "reported-learning",
    "added-member",
    "saw-member-start",
    "promoted-member",
    "removed-member",
]

REMOVALS = ("discarded", "lost-entries")

AS_LEADER = "as leader"
"""The object of "reachable", for a member that leads."""

MAX_LISTED_ENTRIES = 16
"""An occurrence that concerns more entries does not list them."""

Purpose = Literal[
    "", "pre-vote", "probe", "commit", "read-check", "read-index", "old-term", "forward"
]
"""What a message is for, if its kind does not tell. A probe asks if a follower has an entry."""

MessageKind = Literal[
    "vote-request",
    "ballot",
    "crossed-ballot",
    "entry",
    "ack",
    "reject",
    "heartbeat",
    "heartbeat-reply",
    "snapshot",
    "request",
    "response",
    "other",
]


class Content(NamedTuple):
    """What a message says. A view decides by these fields, and never by the label."""

    purpose: Purpose = ""
    log_index: int = 0
    """The entry that it acknowledges, probes for, or reports as committed."""
    entries: tuple[str, ...] = ()
    """The labels of the entries that it carries."""
    indexes: range = range(0)
    """Their indexes, if those are known."""
    read_kind: str = ""
    """For a client's read, `linearizable` or `serializable`."""
    result: str = ""
    """A response, without the request to which it belongs."""
    names_request: bool = False
    """Whether the label of a response adds that request, because it is not obvious."""
    is_broadcast: bool = False
    """Whether it shares one line with its copies for other members, as a heartbeat does."""


NO_CONTENT = Content()


class Tally(NamedTuple):
    """A count of voters. A joint configuration has one for each group, "old" and "new"."""

    counted: int
    voters: int
    group: str = ""

    def __str__(self) -> str:
        return f"{self.counted} of {self.voters} {self.group}".rstrip()


class Transit(NamedTuple):
    """Something that happens to a message. A client's is sent and arrives in the same step."""

    id: str
    """The message's, as in a frame. All its transits have the same."""
    step: int
    at_ms: int
    phase: Phase
    kind: MessageKind
    sender: Party
    receiver: Party
    label: str
    """The words on its arrow: `vote?`, `✓ vote`, `x=1`, `ack 2`, `✗ no vote`, `♥`, `♥ ack`."""
    causes: tuple[str, ...] = ()
    """Why it was sent, or why it was lost."""
    names: tuple[str, ...] = ()
    is_routine: bool = False
    """It is a heartbeat or the reply to one, and the user has not singled it out. If that holds
    for all transits of a message, and nothing else depends on it, the diagram folds it."""
    repeats: int = 1
    """How many such messages it stands for, once the diagram has condensed a wait."""
    content: Content = NO_CONTENT

    @property
    def link(self) -> tuple[Party, Party]:
        """Its sender and its receiver."""
        return self.sender, self.receiver


class Change(NamedTuple):
    """Something that happens inside a member or a client."""

    id: str
    step: int
    at_ms: int
    kind: ChangeKind
    party: Party
    object: str = ""
    indexes: range = range(0)
    """The entries that it concerns. The object is the last of them, or the first that is gone."""
    causes: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    term: int = 0
    """The member's new term, for a change of role whose object does not give it."""
    tallies: tuple[Tally, ...] = ()
    """The counts that decided it, or the majorities of a new configuration."""
    by_lease: bool = False
    """Whether a leader has confirmed a read by its clock, and so has counted nothing."""
    entries: tuple[str, ...] = ()
    """The label for each of its indexes, if they are few and known."""
    request: int | None = None
    """The ID of the request whose entry is its object, if that is known."""
    is_faked: bool = False
    """Whether a lying disk has reported a save that it has not done."""

    @property
    def tally(self) -> str:
        """`2 of 3`, or in a joint configuration `2 of 3 old, 3 of 3 new`."""
        return ", ".join(map(str, self.tallies))


class NetworkChange(NamedTuple):
    """Links are cut or healed."""

    id: str
    step: int
    at_ms: int
    cuts: frozenset[tuple[int, int]]
    """All one-way links that are cut from now on."""
    causes: tuple[str, ...] = ()
    names: tuple[str, ...] = ()


Occurrence = Transit | Change | NetworkChange
