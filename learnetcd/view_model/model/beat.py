"""The data that a view of the stage draws: frames, flights and beats.

A *frame* is the cluster at one step. A *beat* is one cause and its effect: the frames before and
after it, the messages that travel in between, and one caption. It plays in *hops*, each of which
ends with a state that the run really had (see `animation`).

    before --(timers drain, flights travel)--> waypoint --> ... --> after

Everything here is immutable and contains only numbers, strings and tuples, so `to_json` can send it
to a browser. The words in a picture are here too, so that all views say the same. Text with
a user's key or value is a whole `Label`, which each view fits to its own width.
Members are identified by their ids; `CLIENT` is the id of the client.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from itertools import groupby
from math import sqrt
from typing import Literal, NamedTuple

from learnetcd.view_model.code import CodeView
from learnetcd.view_model.labels import Label, join_labels, width_in_cells
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.model import badges
from learnetcd.view_model.model.board import Board
from learnetcd.view_model.model.kinds import BeatKind, MemberRole, Topic
from learnetcd.view_model.model.log_grid import LogGrid
from learnetcd.view_model.model.needs import Need
from learnetcd.view_model.model.occurrences import MessageKind, Occurrence, Purpose
from learnetcd.view_model.model.sentence import Noun, Sentence
from learnetcd.view_model.model.stores import Stores

NOT_STARTED = "not started"

CLIENT = 0
"""The sender of a request and the receiver of a response."""

MAX_RIVALS = 3
MAX_CAPTION_WORDS = 16


UNHURRIED_HOPS = 2
"""A beat with more hops plays each of them faster."""


Layer = Literal["timers", "votes", "logs", "client", "disks"]
Sides = tuple[tuple[int, ...], ...]
EntryState = Literal["memory", "disk", "committed"]
ClientState = Literal["waiting", "ok", "stale", "failed", "unknown", "watching"]
MeterKind = Literal["votes", "commit", "read"]
Fate = Literal["arrives", "lost", "travels"]


@dataclass(frozen=True, slots=True)
class Tile:
    """One entry in one member's log."""

    index: int
    term: int
    text: str
    """`x=1`, `no-op`, `add S4`. It contains user text, so views must escape it."""
    state: EntryState
    applied: bool = False
    conflicts: bool = False
    """It conflicts with a committed entry, so it will be overwritten unless the run is at risk."""
    was: str = ""
    """The text of the entry that this one replaced in this beat, or ever if it was committed."""
    is_forgotten: bool = False
    """Its member knew it to be committed before a restart, and has yet to learn that again."""

    @property
    def is_committed(self) -> bool:
        """Whether its member knows, or once knew, that it is committed."""
        return self.state == "committed" or self.is_forgotten

    @property
    def is_no_op(self) -> bool:
        """Whether it is the empty entry with which a leader begins its term."""
        return is_no_op(self.text)


@dataclass(frozen=True, slots=True)
class Meter:
    """A count toward a majority: of votes, of an entry's copies, or of a read's confirmations."""

    kind: MeterKind
    owner: int
    """The candidate or leader that counts."""
    slots: int
    """The number of voting members."""
    needed: int
    """The majority mark comes after this many slots."""
    yes: tuple[int, ...]
    """The members that the owner has counted, the owner first."""
    no: tuple[int, ...]
    reached: bool
    """The election is won, the entry is committed, or the read may proceed."""
    text: str
    """The result: `2 of 3: elected`, `1 of 3: needs 1 more`."""
    index: int = 0
    """The log index that a commit meter counts."""
    group: str = ""
    """"old" or "new" for the two meters of a joint configuration, which are reached together."""
    heading: str = ""
    """Who counts what: `S2 counts copies of x=1`."""
    wordings: tuple[str, ...] = ()
    """Forms of the heading and the result in one line. A view shows the first that fits."""
    term: int = 0
    """The term of the election, or of the leader that counts copies; otherwise 0."""
    saving: tuple[int, ...] = ()
    """The members whose vote or copy cannot count until their fsync returns."""
    is_split: bool = False
    """Whether all have voted, and neither its owner nor a rival has a majority."""
    voters: tuple[int, ...] = ()
    """The members of its slots; empty without an owner."""
    verdict: str = ""
    """The result without the count: `elected`, `needs 1 more`."""

    @property
    def id(self) -> str:
        """Its ID as an element. The two meters of a joint configuration share it."""
        return f"meter-{self.kind}-{self.owner}"

    @property
    def is_decided(self) -> bool:
        """Whether it has reached a majority, or has too many rejections to reach one."""
        return self.reached or self.slots - len(self.no) < self.needed

    def wording(self, length: float) -> str:
        """The first wording that has at most `length` characters, or the shortest."""
        wordings = self.wordings or (self.text,)
        return next((text for text in wordings if width_in_cells(text) <= length), wordings[-1])


@dataclass(frozen=True, slots=True)
class Progress:
    """What a leader knows about another member's log (Raft Figure 2)."""

    member: int
    match_index: int
    next_index: int


@dataclass(frozen=True, slots=True)
class Copies:
    """What a leader knows, from which the meter of any of its entries follows."""

    voters: tuple[tuple[str, tuple[int, ...]], ...]
    """The name and the members of each group whose majority it needs."""
    match_indexes: tuple[tuple[int, int], ...]
    """Each member, including the leader, with the last index at which its copy counts."""
    is_fixed: bool = False
    """The voters never change, so a commit without their majority is a mistake worth showing."""


@dataclass(frozen=True, slots=True)
class Member:
    """One member. For a member that is down, the term and the log are those on its disk."""

    id: int
    name: str
    role: MemberRole = "down"
    term: int = 0
    up: bool = False
    paused: bool = False
    voted_for: int = 0
    """0 if it has not voted in this term."""
    timer: float | None = None
    """The remaining fraction of its election timeout; None if it has no election timer."""
    timer_ms: int | None = None
    log: tuple[Tile, ...] = ()
    """Its entries between the frame's `first_index` and `last_index`, and at its `diverges_at`."""
    last_index: int = 0
    commit_index: int = 0
    snapshot_index: int = 0
    """A snapshot replaces the entries up to this index; 0 without one."""
    timeout_ms: int = 0
    """The whole length of its election timer, which is random; 0 if it has none."""
    membership: str = ""
    """Shown instead of the role: "removed", "not added" or "outside" for a member that is not
    in the configuration, and `NOT_STARTED` for a listed member that has never run."""
    notes: tuple[str, ...] = ()
    """The lines of the label that the scene's author has given it."""
    was_term: int = 0
    """Its term before this beat, if the beat changed it."""
    was_leader: bool = False
    """It has stepped down or crashed as the leader in this beat."""
    progress: tuple[Progress, ...] = ()
    """Empty unless it leads."""
    has_led: bool = False
    """It has won the election of its current term, but no longer leads."""
    outdated: bool = False
    """It believes that it leads, but a later term has a leader."""
    heartbeat_ms: int | None = None
    """The time until a leader's next heartbeat, if that is known."""
    copies: Copies | None = None
    """None unless it leads."""
    is_new: bool = False
    """It has been down since the cluster was created. Unlike `NOT_STARTED`, it can be restarted."""
    reports_log: bool = True
    """False for an attached member whose entries are unknown."""
    alarms: tuple[str, ...] | None = ()
    """Those that an attached member reports; None if they are unknown."""
    may_be_learner: bool = False
    """True for an attached follower of which nobody reports whether it votes."""

    @property
    def marked_index(self) -> int:
        """The last entry that is drawn as committed. It survives a crash, until the restart."""
        return max((tile.index for tile in self.log if tile.state == "committed"), default=0)

    def tile_at(self, index: int) -> Tile | None:
        """Its entry with an index, if the frame has that."""
        return next((tile for tile in self.log if tile.index == index), None)

    @property
    def has_started(self) -> bool:
        """Whether it has ever run. Until then, it cannot be selected or restarted."""
        return self.membership != NOT_STARTED

    @property
    def status(self) -> str:
        """The word below its name."""
        if self.membership:
            return self.membership
        if not self.up:
            return NOT_STARTED if self.is_new else "crashed"
        if self.paused:
            return "paused"
        if self.role == "pre-candidate":
            return "pre-vote"
        return f"{self.role}?" if self.may_be_learner else self.role

    @property
    def term_wordings(self) -> tuple[str, ...]:
        """`term 1→2` if the beat has changed its term, and then `term 2`; empty if unknown."""
        if not (self.up or self.reports_log) or self.membership in ("unreachable", "not observed"):
            return ()
        change = [f"term {self.was_term}→{self.term}"] if self.was_term else []
        return *change, f"term {self.term}"

    @property
    def timer_note(self) -> str:
        """The words below its timer's bar, or in place of it."""
        if self.timer is None:
            return f"{self.status}: no timer"
        return "ran out, and was reset" if self.role == "candidate" else ""


@dataclass(frozen=True, slots=True)
class Link:
    """The connection between two members, with `a < b`."""

    a: int
    b: int
    a_to_b: bool
    """Whether messages get through in this direction."""
    b_to_a: bool


@dataclass(frozen=True, slots=True)
class Message:
    """A message between two members, or between the client and a member."""

    id: str
    """Stable across frames: `sender-receiver-number-copy`, `request-7` or `response-7`."""
    kind: MessageKind
    sender: int
    receiver: int
    label: str
    """The text on it: `vote?`, `✓ vote`, `x=1`, `ack 2`, `OK`; empty for a heartbeat."""
    detail: str
    """Its full content in one line."""
    term: int = 0
    """The sender's term; for an entry, the term of the entry."""
    position: float = 0.0
    """How far along its link it rests in a frame: between 0.25 and 0.75, or 1 at its receiver."""
    held: bool = False
    match_index: int = 0
    """For an acknowledgment, the last entry that it covers, if that is known."""
    entry_indexes: range = range(0)
    """The entries that it carries, if their indexes are known."""
    purpose: Purpose = ""
    """Set if its label says that it rejects an old term, or what a heartbeat is for."""


@dataclass(frozen=True, slots=True)
class Client:
    """A client request and its response."""

    id: int
    member: int
    request: str
    """`put x=1`."""
    state: ClientState
    response: str
    """`OK`, the value that was read, or the error; empty while the client waits."""
    name: str = "client"
    """The sender, as on its card in the other pictures."""

    @property
    def status(self) -> str:
        """The line below its request: `waiting…`, `✓ OK`."""
        if self.state == "stale":
            return Label("stale: ", self.response)
        symbol = {"ok": "✓", "failed": "✕", "unknown": "?"}.get(self.state, "")
        return join_labels(filter(None, (symbol, self.response)), " ") or f"{self.state}…"


@dataclass(frozen=True, slots=True)
class Frame:
    """The cluster at one step."""

    step: int
    now_ms: int
    members: tuple[Member, ...]
    links: tuple[Link, ...]
    groups: Sides
    """The sides of a network partition; empty if the network is connected."""
    messages: tuple[Message, ...]
    clients: tuple[Client, ...]
    """The requests that still wait, and last the one for the card, which is usually the latest."""
    meters: tuple[Meter, ...]
    """The counts that concern the caption, the most relevant first (see `focus.relevance`)."""
    first_index: int
    last_index: int
    """The range of log indexes that the members' `log` covers; 0 if all logs are empty."""
    violation: str
    """A violated invariant in plain words; empty if all hold."""
    diverges_at: int = 0
    """The first index at which two logs have different entries; 0 if there is none."""
    empty_meter: Meter | None = None
    """Until the first leader is elected, the meter to show if there is no other."""
    shows_terms: bool = True
    """Whether members and entries are drawn with their terms."""
    lost: tuple[Message, ...] = ()
    """Lost messages that the caption is about. Each rests on its link, short of a cross."""
    arrived: tuple[Message, ...] = ()
    """Delivered messages that the caption is about. Each is drawn next to its receiver."""
    marks: tuple[str, ...] = ()
    """Lasting conditions that a view shows with any picture, such as `rule off: own-term`."""
    log_grid: LogGrid | None = None
    """In the picture of the logs, what is drawn in place of the ring."""
    is_at_risk: bool = False
    """Whether a committed entry could be lost, so that one that conflicts with it may survive."""
    quorum: int = 0
    """The votes or copies that edited code requires in place of a majority; otherwise 0."""
    shows_client: bool = True
    """False if none of the `clients` concerns the caption."""
    old_replies: tuple[str, ...] = ()
    """The IDs of replies that are drawn with their term, besides those that `badges` finds."""
    keeps_votes: bool = False
    """Whether the latest term's votes are drawn even after its election."""
    max_timeout_ms: int = 0
    """The longest election timeout that the members' settings allow, if that is known."""
    stores: Stores | None = None
    """None before the first request, in most scenes, and for attached servers."""
    needs: tuple[Need, ...] = ()
    """What the waiting requests need, where that is certain. Only a run with stores has them."""
    voters: tuple[tuple[str, tuple[int, ...]], ...] = ()
    """The groups of the newest configuration, as in `Copies`; empty if that is unknown."""

    @property
    def follows_requests(self) -> bool:
        """Whether the picture must tell requests apart, and no author does that for it.

        It then counts one request at a time, and names entries on messages.
        That begins with the first request of the user's own run, or of a scene with
        `stores: shown`. Only what draws the stores or describes them may ask for `stores`.
        """
        return self.stores is not None

    def need_of(self, client: Client | None) -> Need | None:
        """What a request waits for, if the frame knows."""
        if client is None or client.state != "waiting":
            return None
        return next((need for need in self.needs if need.client == client.id), None)

    @property
    def client(self) -> Client | None:
        """The request on the client's card."""
        return self.clients[-1] if self.clients and self.shows_client else None

    @property
    def tally(self) -> list[Meter]:
        """For a view that has room for one count. A joint configuration has two meters for it."""
        if self.meters and self.meters[0].is_split:  # it takes the rivals' counts to see that
            return [meter for meter in self.meters if meter.is_split][:MAX_RIVALS]
        return [meter for meter in self.meters if meter.id == self.meters[0].id]

    @property
    def shown_votes(self) -> tuple[int, ...]:
        """The members whose votes are drawn: those of the tally's term, or of an open election."""
        return badges.shown_votes(self)

    @property
    def tags(self) -> tuple[badges.Tag, ...]:
        """The members' tags."""
        return tuple(filter(None, (badges.tag_of(self, member) for member in self.members)))

    @property
    def pending(self) -> tuple[badges.Pending, ...]:
        """What the meters' empty slots wait for."""
        return tuple(slot for meter in self.meters for slot in badges.pending_slots(self, meter))

    @property
    def extra_votes(self) -> tuple[int, ...]:
        """The votes that the winner in the tally did not need."""
        return badges.extra_votes(self, self.meters[0]) if self.meters else ()

    @property
    def message_texts(self) -> tuple[badges.MessageText, ...]:
        """The words of the messages that say more than their own label."""
        texts = ((message, badges.text_of(self, message)) for message in self.drawn_messages)
        return tuple(text for one, text in texts if text.remark or text.label != one.label)

    @property
    def timer_scale_ms(self) -> int:
        """The time that a full ring or bar stands for. Unlike the timeouts, it is not random.

        A longer timer is drawn full. Scaling to a slow clock would make the others look empty.
        """
        return self.max_timeout_ms or max([1, *(member.timeout_ms for member in self.members)])

    @property
    def drawn_messages(self) -> tuple[Message, ...]:
        """The messages in flight, after the lost and delivered ones that the caption is about."""
        return *self.lost, *self.arrived, *self.messages

    @property
    def labels(self) -> set[str]:
        """The texts of its entries, messages and clients, which must not look alike when cut."""
        tiles = [tile for member in self.members for tile in member.log]
        texts = {tile.text for tile in tiles} | {tile.was for tile in tiles}
        texts |= {message.label for message in self.drawn_messages}
        texts |= {text.label for text in self.message_texts}
        return texts.union(*((client.request, client.response) for client in self.clients))

    def is_blocked(self, message: Message) -> bool:
        """Whether a message's link is cut in its direction."""
        return not self.is_linked(message.sender, message.receiver)

    def is_linked(self, sender: int, receiver: int) -> bool:
        """Whether the network carries messages in this direction."""
        cuts = {(link.a, link.b) for link in self.links if not link.a_to_b}
        cuts |= {(link.b, link.a) for link in self.links if not link.b_to_a}
        return (sender, receiver) not in cuts

    def name(self, member: int) -> str:
        """The name of a member, or `client`."""
        for other in self.members:
            if other.id == member:
                return other.name
        return "client"


@dataclass(frozen=True, slots=True)
class Flight:
    """The movement of one message during a beat."""

    message: Message
    departs: float
    arrives: float
    """When it starts and stops moving, as fractions of the beat's hops."""
    start: float
    end: float
    """Where it starts and stops: 0 is the sender, 1 the receiver."""
    fate: Fate
    """With "travels" it is still in flight in the frame after the beat."""
    step: int = 0
    """The step in which it arrived or was lost, which orders the flights of one hop."""
    repeats: int = 1
    """A heartbeat also stands for the idle ones before it on its link, which are left out."""

    def moves_in(self, hops: int) -> list[int]:
        """The hops in which it moves. If others lie between them, it waits halfway."""
        return sorted({round(self.departs * hops), round(self.arrives * hops) - 1})


@dataclass(frozen=True, slots=True)
class Waypoint:
    """The cluster between two hops. Its frames have no messages: the flights show those."""

    frame: Frame
    ready: Frame
    """Like `frame`, with the timers as they are when the next thing happens."""


class Hop(NamedTuple):
    """The timers drain from `before` to `ready` while messages fly. Then all becomes `after`."""

    before: Frame
    ready: Frame
    after: Frame


@dataclass(frozen=True, slots=True)
class Beat:
    """One cause and its effect. In the opening beat, nothing moves and `first > last`."""

    first: int
    last: int
    """The steps that it covers."""
    kind: BeatKind
    caption: str
    """One sentence of at most `MAX_CAPTION_WORDS` words. `9.8 s later:` may precede it, and another
    may follow about a store or a lost request."""
    why: str
    """The reason, in one to three sentences."""
    citation: str
    label: str
    """A few words for the scrubber, such as `S2 leads`; empty for most beats."""
    focus: tuple[int, ...]
    """The members that the caption is about."""
    waited_ms: int
    """The cluster time between `before` and `ready`."""
    before: Frame
    ready: Frame
    """Like `before`, with the timers as they are when the first thing happens."""
    after: Frame
    flights: tuple[Flight, ...]
    board: Board | None = None
    """The picture after the beat, unless it is Raft's. The frames then only feed a small badge."""
    board_before: Board | None = None
    """The picture after the previous beat."""
    code: CodeView | None = None
    """The code that ran, if it was recorded in advance. Views then show it next to the picture."""
    subjects: tuple[str, ...] = ()
    """The elements that the caption is about (see `sentence`). They stand out from the rest."""
    topic: Topic = ""
    """What the computed caption reports: the kind, or else something like "two-leaders"."""
    waypoints: tuple[Waypoint, ...] = ()
    """The states that the animation passes through between `ready` and `after`."""
    verdicts: LogGrid | None = None
    """At a table of logs, the grid to draw while the reason is shown."""
    occurrences: tuple[Occurrence, ...] = ()
    """What happened in it, from which the sequence diagram is built."""
    subject_index: int = 0
    """The index of the entry that the caption and the tally are about; 0 if there is none."""
    caption_step: int = 0
    """The step with which a written caption appears; 0 if that is the last."""
    aside: str = ""
    """The line below the caption. It depends on earlier beats, so `diagram.stories` adds it."""
    named_members: tuple[int, ...] = ()
    """The members that the caption names. Unlike `focus`, they need not have done anything."""
    written_caption: str = ""
    """The caption if an author wrote it. Code may search these words, but never generated ones."""

    @property
    def hops(self) -> list[Hop]:
        """The stretches from one state to the next."""
        starts = [Waypoint(self.before, self.ready), *self.waypoints]
        ends = [*(waypoint.frame for waypoint in self.waypoints), self.after]
        return [Hop(start.frame, start.ready, end) for start, end in zip(starts, ends, strict=True)]

    @property
    def own_elements(self) -> tuple[str, ...]:
        """The messages that it sends, delivers or loses, and a client that only sends a request.

        Without `subjects`, these stand out among the messages.
        """
        sent = [flight.message for flight in self.flights if flight.start == 0]
        ids = [message.id for message in (*sent, *self.after.lost, *self.after.arrived)]
        elements = [f"message-{id_}" for id_ in ids]
        if all(message.receiver != CLIENT for message in sent):
            clients = (client for client in self.after.clients if f"request-{client.id}" in ids)
            elements += (f"client-{client.id}" for client in clients)
        return tuple(elements)

    @property
    def lead_in(self) -> str:
        """What stands in for the caption while a request is on its way."""
        request = self.after.client
        if self.kind != "request" or not self.after.follows_requests or request is None:
            return ""
        if all(flight.message.id != f"request-{request.id}" for flight in self.flights):
            return ""  # the beat is about a write of the cluster's own, such as a lease's expiry
        label = Label(request.request).without_options
        return f"The request {label} is on its way to {self.after.name(request.member)}."

    @property
    def speed(self) -> float:
        """How many times faster than usual it plays, because it has many hops."""
        return round(max(1, sqrt((len(self.waypoints) + 1) / UNHURRIED_HOPS)), 2)

    @property
    def sentence(self) -> tuple[str | Noun, ...]:
        """The caption in parts."""
        return Sentence(self.caption).parts


@dataclass(frozen=True, slots=True)
class Stop:
    """One beat on the scrubber, which is the slider that moves through a run."""

    step: int
    """The last step of the beat."""
    label: str
    kind: BeatKind = "start"


@dataclass(frozen=True, slots=True)
class PictureSwitch:
    """The button that shows the same run and step in another picture (`Stage.show`)."""

    picture: str
    label: str
    choices: tuple[str, ...] = ()
    """All pictures of the run, if it has more than this one and the current one."""


@dataclass(frozen=True, slots=True)
class StageView:
    """The content of a view: the beat that led to the current step, and its context."""

    title: str
    layers: tuple[Layer, ...]
    beat: Beat
    number: int
    """The position of the beat in `stops`; 0 is the opening."""
    stops: tuple[Stop, ...]
    """All known beats. Those after `number` reveal the future: hide them during a question."""
    can_go_back: bool
    at_end: bool
    """No recorded beat lies ahead. `Stage.next` still works: the cluster keeps running."""
    picture: str = "raft"
    switch: PictureSwitch | None = None
    has_left_scene: bool = False
    """The run has departed from the scene's script, so the remaining captions are not shown."""
    rules: str = ""
    """Whose rules the members follow: `Raft paper` or `etcd 3.5`; empty if that is unknown."""
    single_steps: frozenset[int] = frozenset()
    """The steps that the user took one message at a time. The diagram never folds an arrival."""
    is_single_step: bool = False
    """Whether `beat` is such a step, and not one of the beats in `stops`."""
    lanes: tuple[int, ...] = ()
    """The members from left to right, if their IDs do not give the order."""
    is_own: bool = False
    """Whether this is the user's own run, in which no author says what each beat continues."""
    has_board_caption: bool = False
    """Whether the caption has been kept from a picture with a board, such as Inside."""


def partitions_in(beats: Iterable[Beat]) -> tuple[Sides, ...]:
    """The successive partitions with which some beats end."""
    return tuple(sides for sides, _ in groupby(beat.after.groups for beat in beats) if sides)


def map_frames(beat: Beat, change: Callable[[Frame], Frame]) -> Beat:
    """Make the same change to every frame of a beat."""
    waypoints = (Waypoint(change(point.frame), change(point.ready)) for point in beat.waypoints)
    return replace(
        beat,
        before=change(beat.before),
        ready=change(beat.ready),
        waypoints=tuple(waypoints),
        after=change(beat.after),
    )
