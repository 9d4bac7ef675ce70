"""How a run of the tiny edition appears on the stage.

`learnetcd.tiny_stepper` and the Raft lab (`learnetcd.checks.raft_lab.film`) choose the
steps and word the captions. An `Animation` draws the members and messages, and connects the frames
into beats.

A *frame* is a picture of the cluster, and a *beat* leads from one frame to the next. A *flight* is
the movement of a message during a beat, and a *tile* is a log entry.
"""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from itertools import combinations
from typing import TYPE_CHECKING, Any, Protocol, cast

from learnetcd.tiny_stepper.drawing.frames.tree_labels import run_time_ms, tree_label
from learnetcd.view_model import model
from learnetcd.view_model.facts.meters import vote_meters, with_commit_meters
from learnetcd.view_model.focus.order import TINY_RULES, with_focus
from learnetcd.view_model.focus.subjects import Focus, moved_messages
from learnetcd.view_model.labels import Label, abbreviation, key_label, option, pair_label
from learnetcd.view_model.labels.entries import NO_OP
from learnetcd.view_model.model import EntryState, Fate, Waypoint
from learnetcd.view_model.model.kinds import BeatKind, MemberRole
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import MessageKind

if (
    TYPE_CHECKING
):  # the full edition's views import this module, even if an edit has broken that one
    from learnetcd.tiny.raft import Entry, Message, Snapshot

MAX_TILES = 12
MIDWAY = 0.5
"""Where a message rests between the beat that sends it and the beat that receives it."""

UPDATE = "update member"
MEMBER_VERBS = ("roster", "publish")
"""The verbs of the entries that are about members, and not about keys."""

shared_link = cache(model.Link)
"""Seven members have 21 links, which every frame would otherwise repeat."""

NOUNS: dict[MessageKind, str] = {
    "vote-request": "a vote request",
    "ballot": "a vote",
    "crossed-ballot": "a rejection",
    "entry": "an AppendEntries",
    "heartbeat": "a heartbeat",
    "ack": "an acknowledgment",
    "reject": "a rejection",
    "snapshot": "a snapshot",
}


class LogView(Protocol):
    """What the stage shows of a log."""

    @property
    def entries(self) -> Sequence[Entry]:
        """The entries after the snapshot."""

    @property
    def snapshot(self) -> Snapshot:
        """What replaces the earlier entries."""


class Animation:
    """The beats of one run."""

    def __init__(self, names: Sequence[str]) -> None:
        self.ids = {name: number for number, name in enumerate(names, start=1)}
        self.beats: list[model.Beat] = []
        self.old_term_replies: set[str] = set()
        """The IDs of the replies to outdated requests. A rejection does not say why it was sent."""
        self.rejections: set[tuple[str, int, str]] = set()
        """The candidate, the term and the voter of each rejection that a candidate has received."""

    def add(
        self,
        kind: BeatKind,
        caption: str,
        frame: model.Frame,
        *flights: model.Flight,
        why: str,
        label: str,
        focus: str,
    ) -> None:
        """Append a beat that leads to a frame. The messages without a flight stay in place.

        It has two hops: messages arrive and change the cluster, and then others leave.
        """
        after = replace(frame, step=len(self.beats))
        before = self.beats[-1].after if self.beats else after
        if kind == "violation" and self.beats:  # the verdict keeps the previous step's evidence
            after = with_replaced_entries(after, self.beats[-1].before)
        else:
            after = with_replaced_entries(after, before)
        moving = {flight.message.id for flight in flights}
        resting = (
            model.Flight(message, departs=0, arrives=0.5, start=MIDWAY, end=MIDWAY, fate="travels")
            for message in after.messages
            if message.id not in moving
        )
        changed = replace(after, messages=())
        if any(flight.message.kind == "response" for flight in flights):
            changed = replace(changed, clients=before.clients)
        focus_ids = (self.ids[focus],) if focus else ()
        beat = model.Beat(
            first=max(1, after.step),
            last=after.step,
            kind=kind,
            caption=caption,
            why=why,
            citation="",
            label=label,
            focus=focus_ids,
            waited_ms=after.now_ms - before.now_ms,
            before=before,
            ready=before,
            after=after,
            flights=(*flights, *resting),
            waypoints=(Waypoint(changed, changed),),
        )
        about = Focus(
            entries=_changed_entries(beat) or _acknowledged(beat),
            subjects=[
                meter.id for meter in after.meters if meter.kind == "votes" and meter.reached
            ],
            messages=moved_messages(beat),
            keeps_response=before.client is not None,
        )
        beat = with_focus(beat, about, only=TINY_RULES)
        self.beats.append(replace(beat, before=before))  # still the previous beat's last frame

    def frame(
        self,
        members: Sequence[model.Member],
        messages: Iterable[model.Message] = (),
        meters: Iterable[model.Meter] = (),
        now_ms: int = 0,
        *,
        is_at_risk: bool = False,
        is_edited: bool = False,
        quorum: int = 0,
    ) -> model.Frame:
        """Draw the cluster, with only the end of the logs and the place where they diverge."""
        last = max(member.last_index for member in members)
        first = max(1, last - MAX_TILES + 1)
        diverges_at = _first_conflict(members)
        shown = {diverges_at - 1, diverges_at, *range(first, last + 1)}
        trimmed = []
        for member in members:
            tail = tuple(tile for tile in member.log if tile.index in shown)
            trimmed.append(replace(member, log=tail))
        pairs = combinations(self.ids.values(), 2)
        frame = model.Frame(
            step=0,
            now_ms=now_ms,
            members=tuple(trimmed),
            links=tuple(shared_link(a, b, a_to_b=True, b_to_a=True) for a, b in pairs),
            groups=(),
            messages=tuple(messages),
            clients=(),
            meters=tuple(meters),
            first_index=first,
            last_index=last,
            violation="",
            diverges_at=diverges_at,
            is_at_risk=is_at_risk,
            is_edited=is_edited,
            quorum=quorum,
        )
        return with_commit_meters(frame)

    def votes(
        self,
        member: model.Member,
        voters: Collection[str],
        quorum: int = 0,
        roster: Collection[str] = (),
    ) -> Iterator[model.Meter]:
        """Draw the votes that a member has counted. A student's may win with any number."""
        name = member.name
        yes = [id_ for voter, id_ in self.ids.items() if voter == name or voter in voters]
        no = [
            id_ for voter, id_ in self.ids.items() if (name, member.term, voter) in self.rejections
        ]
        return vote_meters(
            member.id,
            name,
            member.term,
            {"": [self.ids[voter] for voter in roster or self.ids]},
            yes,
            set(no).difference(yes),
            has_won=member.role == "leader",
            quorum=quorum,
        )

    def with_copies(
        self, leader: model.Member, match_index: Mapping[str, int], roster: Collection[str] = ()
    ) -> model.Member:
        """Give a leader what it knows of its peers' logs, so that a frame can count the copies.

        A `roster` is given once the members have changed.
        """
        matches = {self.ids[name]: match_index.get(name, 0) for name in roster or self.ids}
        saved = (tile.index for tile in leader.log if tile.state != "memory")
        matches[leader.id] = max(saved, default=leader.snapshot_index)
        voters = (("", tuple(matches)),)
        copies = model.Copies(voters, tuple(matches.items()), is_fixed=not roster)
        return replace(leader, copies=copies)

    def member(
        self,
        name: str,
        role: str,
        term: int,
        voted_for: str,
        log: LogView,
        commit_index: int,
        is_saved: Callable[[Entry], bool] = lambda _: True,
        *,
        is_ruled_out: Callable[[Entry], bool] = lambda _: False,
        applied_index: int = 0,
        diverges_at: int = 0,
    ) -> model.Member:
        """Draw a member, without its timer. Its role may be "down"."""

        def tile(entry: Entry) -> model.Tile:
            state: EntryState = "committed" if entry.index <= commit_index else "disk"
            if not is_saved(entry):
                state = "memory"
            return _shared_tile(
                entry.index,
                entry.term,
                str(entry.command or ""),
                state,
                applied=entry.index <= applied_index,
                conflicts=entry.index > commit_index and is_ruled_out(entry),
            )

        earlier = log.entries[:-MAX_TILES] if diverges_at else ()
        divergence = [entry for entry in earlier if entry.index in (diverges_at - 1, diverges_at)]
        last_index = log.entries[-1].index if log.entries else log.snapshot.index
        return model.Member(
            id=self.ids[name],
            name=name,
            role=cast(MemberRole, role),  # a student's copy may have added a role
            term=term,
            up=role != "down",
            paused=False,
            voted_for=self.ids.get(voted_for, 0),
            timer=None,
            timer_ms=None,
            log=tuple(map(tile, [*divergence, *log.entries[-MAX_TILES:]])),
            last_index=last_index,
            commit_index=commit_index,
            snapshot_index=log.snapshot.index,
        )

    def message_id(self, message: Message, key: str) -> str:
        """A message's ID on the stage. The key distinguishes it from the others on its link."""
        return f"{self.ids[message.sender]}-{self.ids[message.receiver]}-{key}"

    def message(self, message: Message, key: str) -> model.Message:
        """Draw a message at rest."""
        kind, label = message_kind_and_label(message)
        sender = self.ids[message.sender]
        receiver = self.ids[message.receiver]
        message_id = self.message_id(message, key)
        is_old_term = kind == "reject" and message_id in self.old_term_replies
        return model.Message(
            message_id,
            kind,
            sender,
            receiver,
            Gist("old-term").on_ring if is_old_term else label,
            str(message.body),
            message.term,
            MIDWAY,
            match_index=index_in(message.body) if kind == "ack" else 0,
            entry_indexes=indexes_in(message.body) if kind == "entry" else range(0),
            purpose="old-term" if is_old_term else "",
        )


@lru_cache(maxsize=1024)
def _shared_tile(
    index: int, term: int, command: str, state: EntryState, *, applied: bool, conflicts: bool
) -> model.Tile:
    """Most tiles are the same in the next frame, and in the other members' logs."""
    return model.Tile(index, term, command_text(command), state, applied, conflicts)


def departure(message: model.Message, is_lost: bool) -> model.Flight:
    """The flight from the sender onto the link, in a beat's second hop."""
    fate: Fate = "lost" if is_lost else "travels"
    return model.Flight(message, departs=0.5, arrives=1, start=0, end=MIDWAY, fate=fate)


def arrival(message: model.Message) -> model.Flight:
    """The flight from the link to the receiver, in a beat's first hop."""
    return model.Flight(message, departs=0, arrives=0.5, start=MIDWAY, end=1, fate="arrives")


def message_kind_and_label(message: Message) -> tuple[MessageKind, str]:
    """How to draw a message. A copy has classes of its own, so they are matched by name."""
    try:
        return _kind_and_label(message.body)
    except AttributeError, TypeError:  # a student has changed its fields
        return "other", _own_label(message.body)


def _kind_and_label(body: Any) -> tuple[MessageKind, str]:  # noqa: ANN401 (a student's class)
    match type(body).__name__:
        case "RequestVote" | "RequestVoteReply" if added_flags(body):  # such as `pre_vote`
            return "other", _own_label(body)
        case "RequestVote":
            return _plain("vote-request")
        case "RequestVoteReply":
            return _plain("ballot" if body.granted else "crossed-ballot")
        case "AppendEntries" if body.entries and len(body.entries) > 1:
            return "entry", Gist("entries", len(body.entries)).on_ring
        case "AppendEntries" if body.entries:
            return "entry", Gist("entry", text=command_text(body.entries[-1].command)).on_ring
        case "AppendEntries":
            return _plain("heartbeat")
        case "AppendEntriesReply" if body.success:
            ack = Gist("ack", index_in(body))
            return "ack", ack.on_ring if ack.number else ack.spelled_out
        case "AppendEntriesReply":
            return _plain("reject")
        case "InstallSnapshot":
            return _plain("snapshot")
        case "Ping" | "Pong" | "Removed" as name:
            return "other", name.lower()
        case "ForwardProposal":
            return "other", Gist("forward", text=command_text(body.command)).on_arrow
        case name if name.startswith("v3."):
            return "other", _question_gist(body).on_arrow
        case _:
            return "other", _own_label(body)


def _question_gist(body: Any) -> Gist:  # noqa: ANN401 (a student's class)
    match type(body).__name__.removeprefix("v3."):
        case "ConfirmLeader":
            return Gist("confirm")
        case "ConfirmLeaderReply":
            return Gist("confirmation")
        case "ForwardRead":
            return Gist("read-request")
        case "ForwardReadReply":
            return Gist("read-index", body.index)
        case "ForwardLeases":
            return Gist("renewal" if body.renewed else "ttl-request")
        case "ForwardLeasesReply" if len(body.seconds) != 1:
            return Gist("ttls", len(body.seconds))
        case "ForwardLeasesReply":
            return Gist("no-lease") if body.seconds[0] < 0 else Gist("ttl", body.seconds[0])
    return Gist("other", text=_own_label(body))


def _plain(kind: MessageKind) -> tuple[MessageKind, str]:
    return kind, Gist(kind).on_ring


def _own_label(body: object) -> str:
    """A student's name for a message: `✗ PreVoteReply`, or `RequestVote(pre_vote)`."""
    name = type(body).__name__.removeprefix("v3.")
    if flags := added_flags(body):
        name += f"({','.join(flags)})"
    match getattr(body, "granted", None):
        case True:
            return f"✓ {name}"
        case False:
            return f"✗ {name}"
    return name


def added_flags(body: object) -> list[str]:
    """The true fields that a copy has added to a message of an election, such as `pre_vote`."""
    fields = getattr(body, "__dict__", {})
    return [name for name, value in fields.items() if value is True and name != "granted"]


def index_in(value: object) -> int:
    """The index in an entry or an acknowledgment; 0 if a design gives it another name."""
    index = getattr(value, "index", None) or getattr(value, "match_index", None)
    return index if isinstance(index, int) else 0


def indexes_in(append: Any) -> range:  # noqa: ANN401 (a student's class)
    """The indexes of the entries in an AppendEntries that has some."""
    first = index_in(next(iter(append.entries)))
    return range(first, first + len(append.entries)) if first else range(0)


def command_text(command: object) -> str:
    """Summarize a log entry's command, as in `x=1` or `no-op`.

    A tiny member's command is a JSON list. The lab's is plain text, and a student's is arbitrary.
    """
    return _summarize(str(command)) if command else NO_OP


def is_sync(command: str) -> bool:
    """Whether a command is the leader's time, by which the tree's keys expire."""
    return Label(command_text(command)).verb == "sync"


@lru_cache(maxsize=1024)
def _summarize(command: str) -> str:
    if command.startswith("v3\n"):
        from learnetcd.tiny_stepper.drawing.frames.v3_labels import entry_label  # lazy, like `raft`

        return entry_label(command)
    try:
        request = json.loads(command.removeprefix("change "))
    except ValueError:
        request = None
    match request:
        case [_, "tree", *_, list(arguments)] if label := tree_label(arguments):
            return label
        case [_, "tree", *_, [[str(method), str(key), value, *others], _]]:
            return _request_text(method.lower(), key, value, _conditions(others))
        case [_, "add", *_, [_, _]]:
            return Label("add member", verb="roster")
        case [_, "update", *_, [_, _]]:
            return Label(UPDATE, verb="roster")
        case [_, "remove", *_, [_]]:
            return Label(abbreviation("remove member", "removal"), verb="roster")
        case [_, "publish", *_, [_, str(label), _]]:
            return Label("publish ", label, verb="publish")
        case [_, "sync", *_, [float(now)]]:
            return Label("sync", option(f"at {run_time_ms(now) / 1000:.1f} s"), verb="sync")
        case [str(id_), "PUT", str(key), "", *_] if key == f"/t{id_.partition('.')[2]}":
            return key_label(key[1:])  # an entry of `GivenLogs`, which only stands for its term
        case [_, str(method), str(key), value, *others] if method.isidentifier():
            return _request_text(method.lower(), key, value, _conditions(others))
        case [_, str(method), *_] if method.isalpha() and method.isupper():
            return method.lower()
        case {"method": str(method), "key": str(key)}:
            return _request_text(method.lower(), key, request.get("value", ""))
        case {"key": str(key), "value": value} if value:
            return _request_text("put", key, value)
    return command


def _request_text(verb: str, path: str, value: object, conditions: str = "") -> Label:
    key = path.removeprefix("/")
    if verb in ("put", "set"):
        return Label(pair_label(key, str(value)), option(conditions))
    if verb == "delete":
        return Label("-", key_label(key or "/"), verb=verb)
    return Label(f"{verb} ", key_label(key), verb=verb) if key else Label(verb, verb=verb)


def _conditions(fields: Sequence[object]) -> str:
    """The first condition among the fields that follow a request's value."""
    match fields:
        case [bool() | None, str(value), *_]:
            return f"prevValue {value}"
        case [bool() | None, None, int(index), *_]:
            return f"prevIndex {index}"
        case [bool(exists), *_]:
            return f"prevExist {json.dumps(exists)}"
    return ""


def _first_conflict(members: Sequence[model.Member]) -> int:
    """The first index at which two logs have different entries; 0 if there is none."""
    tiles = [tile for member in members for tile in member.log]
    terms = {tile.index: tile.term for tile in tiles}
    return min((tile.index for tile in tiles if tile.term != terms[tile.index]), default=0)


def _changed_entries(beat: model.Beat) -> list[model.Tile]:
    """The entries that the beat's member has appended, or else saved, or else committed."""
    for old, new in zip(beat.before.members, beat.after.members, strict=False):
        if new.id not in beat.focus or not (old.up and new.up):
            continue
        states = {(tile.index, tile.term): tile.state for tile in old.log}
        for earlier in (None, "memory", "disk"):
            tiles = [tile for tile in new.log if states.get((tile.index, tile.term)) == earlier]
            if changed := [tile for tile in tiles if tile.state != earlier]:
                return changed
    return []


def _acknowledged(beat: model.Beat) -> list[model.Tile]:
    """The entries whose acknowledgments arrive in a beat, or leave an inbox."""
    members = {member.id: member for member in beat.after.members}
    arrived = (flight.message for flight in beat.flights if flight.fate == "arrives")
    acks = (message for message in (*arrived, *beat.after.arrived) if message.kind == "ack")
    return [tile for ack in acks if (tile := members[ack.receiver].tile_at(ack.match_index))]


def with_replaced_entries(frame: model.Frame, earlier: model.Frame) -> model.Frame:
    """Annotate each entry that has overwritten another with the old entry's text."""
    old_tiles = {(member.id, tile.index): tile for member in earlier.members for tile in member.log}
    members = []
    for member in frame.members:
        log = []
        for tile in member.log:
            old = old_tiles.get((member.id, tile.index), tile)
            if old.term != tile.term:
                tile = replace(tile, was=old.text)
            log.append(tile)
        members.append(replace(member, log=tuple(log)))
    return replace(frame, members=tuple(members))
