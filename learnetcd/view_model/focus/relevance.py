"""Relevance: which meters, which request and which keys are shown beside a caption.

    S2 saves x=1 to disk and acknowledges it.

Beside this caption, a frame keeps the leader's count of x=1, and the card of `put x=1`. It drops
the count of an outdated leader's entry, and the votes of a candidate beyond a partition. Both
editions apply these rules to their frames, so that no view has to choose.

A *meter* is a count toward a majority, and the *tally* is the most relevant one. The client's
*card* shows one request, the last of a frame's `clients`. A caption is *written* by a scene's
author, or else *computed*. Each public function is a rule, and `order` applies them in this order:

    with_named_client       a response's caption gets the card of the request that it names
    with_mentioned_client   a written caption gets the card of the request that it mentions
    with_relevant_meters    drops the meters that do not concern the caption
    with_relevant_client    a computed caption gets the card of its request, or no card
    with_client_at_stake    a written caption with no entry gets the card of the entry at stake
    with_relevant_keys      the stores show the caption's key first
    without_clutter         drops finished commits, and decides whether terms and votes are drawn

A *rank* is a tuple of criteria, the most important first. The highest rank wins.
"""

import re
from collections.abc import Collection
from dataclasses import replace

from learnetcd.view_model.focus.subjects import Focus
from learnetcd.view_model.labels import Label
from learnetcd.view_model.labels.entries import message_label
from learnetcd.view_model.model import Beat, Client, Frame, Message, Meter, Tile, map_frames
from learnetcd.view_model.model.sentence import Sentence

COUNTED_MESSAGES = {
    "votes": ("vote-request", "ballot", "crossed-ballot"),
    "commit": ("entry", "ack", "reject"),
    "read": (),
}
"""The kinds of message that belong to each kind of meter."""


def with_relevant_meters(beat: Beat, focus: Focus) -> Beat:
    """Keep the meters that concern a caption, the most relevant first."""
    return map_frames(beat, _MeterChoice(beat, focus).select)


class _MeterChoice:
    """What a caption is about, and the rules that follow from that for each meter."""

    def __init__(self, beat: Beat, focus: Focus) -> None:
        self._beat = beat
        self._focus = focus
        kinds = {message.kind for message in focus.messages}
        has_only_votes = bool(kinds) and kinds.issubset(COUNTED_MESSAGES["votes"])
        names_votes = any(subject.startswith("meter-votes") for subject in focus.subjects)
        self._is_election = names_votes or has_only_votes
        is_violation = beat.kind == "violation" and not self._is_election
        # The opening (`first > last`) shows the whole setting. So does a violation, unless
        # it is about an election.
        self._keeps_all = beat.first > beat.last or is_violation
        self._new_votes = _votes(beat.after, beat.focus) - _votes(beat.before, beat.focus)

    def select(self, frame: Frame) -> Frame:
        """The frame with only the relevant meters, in order."""
        ranked = sorted(frame.meters, key=self._rank, reverse=True)
        if not self._keeps_all:
            ranked = [meter for meter in ranked if self._is_relevant(meter, frame)]
            if frame.follows_requests and ranked:
                ranked = self._of_one_kind(ranked)
        return replace(frame, meters=tuple(ranked))

    def _rank(self, meter: Meter) -> tuple[bool, bool, bool, int]:
        """Prefer a named meter, then by its owner, then by its messages, then a later term."""
        is_named = meter.id in self._focus.subjects
        is_owner_in_focus = meter.owner in self._beat.focus
        return is_named, is_owner_in_focus, _has_traffic(meter, self._focus.messages), meter.term

    def _of_one_kind(self, ranked: list[Meter]) -> list[Meter]:
        """Keep only the first meter's kind. Beside a response, a read's meters go first."""
        kinds = [meter.kind for meter in ranked]
        kind = "read" if "read" in kinds and self._beat.kind == "response" else kinds[0]
        return [meter for meter in ranked if meter.kind == kind]

    def _is_relevant(self, meter: Meter, frame: Frame) -> bool:
        """Whether to keep a meter. The first rule that applies decides."""
        if self._always_matters(meter, frame):
            return True
        if self._is_over(meter, frame):
            return False
        if meter.kind == "commit":
            return self._is_relevant_commit(meter)
        if self._beat.kind == "restart" and frame.follows_requests and not meter.is_decided:
            return True  # the member that is back may decide the election
        # An election matters if a member in focus has just voted in it, or its owner takes part.
        return (meter.owner, meter.term) in self._new_votes or self._owner_takes_part(meter)

    def _always_matters(self, meter: Meter, frame: Frame) -> bool:
        """Whether it is named, counts a read, or shows a split vote or two leaders of a term."""
        is_named = meter.id in self._focus.subjects
        return is_named or meter.kind == "read" or meter.is_split or _has_rival(meter, frame)

    def _is_over(self, meter: Meter, frame: Frame) -> bool:
        """Whether its election was won before this beat, or its count can no longer help."""
        was_won = meter.kind == "votes" and meter.reached and meter in self._beat.before.meters
        return was_won or (frame.follows_requests and _is_hopeless(meter, frame))

    def _is_relevant_commit(self, meter: Meter) -> bool:
        """Whether its leader has the caption's entry, or takes part if there is no such entry."""
        if self._focus.entries:
            return _log_has_any(meter.owner, self._focus.entries, self._beat.after)
        has_other_topic = self._is_election or self._beat.kind == "request"
        return not has_other_topic and self._owner_takes_part(meter)

    def _owner_takes_part(self, meter: Meter) -> bool:
        """Whether the caption is about the meter's owner, or about a message that it counts."""
        is_named = f"member-{meter.owner}" in self._focus.subjects
        is_owner_in_focus = meter.owner in self._beat.focus
        return is_named or is_owner_in_focus or _has_traffic(meter, self._focus.messages)


def _votes(frame: Frame, voters: Collection[int]) -> set[tuple[int, int]]:
    """The candidate and the term of each of some members' votes."""
    return {(member.voted_for, member.term) for member in frame.members if member.id in voters}


def _has_rival(meter: Meter, frame: Frame) -> bool:
    """Whether these are the votes of one of two leaders in the same term."""
    leaders = [
        member for member in frame.members if member.role == "leader" and member.term == meter.term
    ]
    return meter.kind == "votes" and len(leaders) > 1


def _is_hopeless(meter: Meter, frame: Frame) -> bool:
    """Whether no count can help: an entry is from an earlier term, or an election is over."""
    if meter.kind == "commit":
        tiles = (
            member.tile_at(meter.index) for member in frame.members if member.id == meter.owner
        )
        return not meter.reached and any(tile and tile.term < meter.term for tile in tiles)
    leaders = (
        member for member in frame.members if member.role == "leader" and member.id != meter.owner
    )
    return meter.kind == "votes" and any(0 < meter.term <= leader.term for leader in leaders)


def _log_has_any(owner: int, entries: Collection[Tile], frame: Frame) -> bool:
    """Whether a member's log has any of some entries. Another term makes it another entry."""
    logs = (member.log for member in frame.members if member.id == owner)
    own = {(tile.index, tile.term) for log in logs for tile in log}
    return any((tile.index, tile.term) in own for tile in entries)


def _has_traffic(meter: Meter, messages: Collection[Message]) -> bool:
    """Whether any of some messages is a request that a meter counts the replies to, or a reply."""
    for message in messages:
        owner = message.sender if message.kind in ("vote-request", "entry") else message.receiver
        if owner == meter.owner and message.kind in COUNTED_MESSAGES[meter.kind]:
            return True
    return False


def with_named_client(beat: Beat, focus: Focus) -> Beat:
    """Add the request that a caption names, since a frame keeps only the last to finish."""
    if all(flight.message.kind != "response" for flight in beat.flights):
        return beat
    named = Sentence(beat.caption).elements
    drawn = {client.id for client in beat.after.clients}
    for client in focus.recent_requests():
        if f"client-{client.id}" in named and client.id not in drawn:
            return replace(beat, after=_with_card(beat.after, client))
    return beat


def with_relevant_client(beat: Beat, focus: Focus) -> Beat:
    """Put the request that a computed caption is about on the card, or else a waiting one.

    An earlier response is not shown, and neither is a request next to another request's entry,
    nor an abandoned request.
    """
    if focus.is_written:
        return beat
    entries = focus.entries
    if beat.after.follows_requests and not entries:  # the card then follows the tally
        entries = _counted_entries(beat.after)
    entry_texts = {text for text in _texts(entries) if text.pairs or text.verb == "get"}
    active = _active_requests(beat)
    just_sent = active & {client.id for client in beat.after.clients if client.state == "waiting"}

    def rank(client: Client, frame: Frame) -> tuple[bool, bool, bool, bool]:
        """Prefer a named request, then an active one, then the entry's, then an open one."""
        is_named = f"client-{client.id}" in focus.subjects
        is_waiting = (
            client.state == "waiting" and not entry_texts and not _is_left_behind(client, frame)
        )
        is_open = client.state == "watching" or is_waiting
        # A request that has succeeded is usually old, and then stays off the card.
        is_current = client.state != "ok" or focus.keeps_response or beat.after.is_at_risk
        matches_entry = is_current and _entry_text(client) in entry_texts
        return is_named, client.id in active, matches_entry, is_open

    def select(frame: Frame) -> Frame:
        client = max(reversed(frame.clients), key=lambda client: rank(client, frame), default=None)
        # Until the caption's request is sent, an older one on the card would contradict it.
        unsent = frame.follows_requests and just_sent - {client.id for client in frame.clients}
        if client and any(rank(client, frame)) and (client.id in active or not unsent):
            return _with_card(frame, client)
        return replace(frame, shows_client=False)

    # The opening (`first > last`) keeps its card.
    return map_frames(beat, select) if beat.first <= beat.last else beat


def _counted_entries(frame: Frame) -> list[Tile]:
    """The entry of an open tally."""
    counted = {(meter.owner, meter.index) for meter in frame.tally if not meter.reached}
    return [
        tile
        for member in frame.members
        for tile in member.log
        if (member.id, tile.index) in counted
    ]


def _is_left_behind(client: Client, frame: Frame) -> bool:
    """Whether a request is in no log, and a later one of the same client has succeeded."""
    later = (other for other in frame.clients if other.name == client.name and other.id > client.id)
    if not any(other.state == "ok" for other in later):
        return False
    tiles = [tile for member in frame.members for tile in member.log]
    return _entry_text(client) not in _texts(tiles)


def with_client_at_stake(beat: Beat, focus: Focus) -> Beat:
    """If a written caption names no entry, have the card follow the entry that is at stake."""
    if focus.entries or not focus.is_written:
        return beat
    return with_mentioned_client(beat, replace(focus, entries=_entries_at_stake(beat.after)))


def _entries_at_stake(frame: Frame) -> list[Tile]:
    """The entry of an open tally, or else a committed one that may be overwritten."""
    entries = _counted_entries(frame)
    if entries or not (frame.is_at_risk or frame.violation):
        return entries
    tiles = (tile for member in frame.members for tile in member.log)
    return [tile for tile in tiles if (tile.index, tile.state) == (frame.diverges_at, "committed")]


def with_mentioned_client(beat: Beat, focus: Focus) -> Beat:
    """Put the request that a written caption mentions on the card, however old it is.

    An author may refer to a response in any words, so the card is otherwise left as it is.
    """
    if not (focus.is_written and beat.after.clients):
        return beat
    shown = beat.after.clients[-1]
    words = re.findall(r"\w+", beat.written_caption)
    texts = _texts(focus.entries)
    active = _active_requests(beat)

    def rank(client: Client) -> tuple[bool, bool, bool]:
        """Prefer a named client's request, then an active one, then the entry's."""
        # The default name, "client", is also an ordinary word in captions.
        is_named = client.name in words and client.name != "client"
        # A read on the card is not replaced merely because the caption has an entry.
        matches_entry = _entry_text(client) in texts and Label(shown.request).verb != "get"
        return is_named, client.id in active, matches_entry

    mentioned = max([shown, *reversed(focus.recent_requests())], key=rank)  # `shown` wins a tie
    if mentioned.id == shown.id:
        return beat
    if mentioned.id in active:  # the earlier frames cannot have its response yet
        return replace(beat, after=_with_card(beat.after, mentioned))
    return map_frames(beat, lambda frame: _with_card(frame, mentioned))


def _with_card(frame: Frame, client: Client) -> Frame:
    """The frame with a request on its card, which shows the last of its clients."""
    others = (other for other in frame.clients if other.id != client.id)
    return replace(frame, clients=(*others, client), shows_client=True)


def _active_requests(beat: Beat) -> set[int]:
    """The requests that are sent, or get a response, in a beat."""
    traveling = {flight.message.id for flight in beat.flights}
    earlier = {client.id: client.status for client in beat.before.clients}
    return {
        client.id
        for hop in beat.hops
        for client in hop.after.clients
        if earlier.get(client.id, client.status) != client.status
        or {f"request-{client.id}", f"response-{client.id}"} & traveling
    }


def _texts(entries: Collection[Tile]) -> set[Label]:
    """The texts of some entries, for comparison with `_entry_text`."""
    return {Label(tile.text).without_options for tile in entries}


def _entry_text(client: Client) -> str:
    """The text of a request's entry: `x=1` for `put x=1`."""
    return message_label(client.request)


def with_relevant_keys(beat: Beat, focus: Focus) -> Beat:
    """In the stores, put the key of the caption's entry or request first."""
    client = beat.after.client
    texts = [client.request] if client else [tile.text for tile in focus.entries]
    keys = {Label(text).key for text in texts}

    def select(frame: Frame) -> Frame:
        stores = frame.stores and frame.stores.about(keys)
        return frame if stores is frame.stores else replace(frame, stores=stores)

    stores = beat.after.stores
    return map_frames(beat, select) if stores and len(stores.keys) > 1 else beat


def without_clutter(beat: Beat, focus: Focus) -> Beat:
    """Leave out the details that no caption mentions."""
    keeps_votes = "voted" in re.findall(r"\w+", beat.written_caption)
    return map_frames(beat, lambda frame: _declutter(frame, focus, keeps_votes=keeps_votes))


def _declutter(frame: Frame, focus: Focus, *, keeps_votes: bool) -> Frame:
    """The frame without the finished commits that nothing refers to.

    It has terms even without `shows_terms` if they are all that tells two leaders or logs apart.
    """
    meters = []
    for meter in frame.meters:
        is_finished_commit = meter.kind == "commit" and meter.reached
        if not is_finished_commit or meter.id in focus.subjects:
            meters.append(meter)
    if len(meters) > 2:  # a view may have room for only two
        meters = [meter for meter in meters if meter.id in focus.subjects] or meters
    has_rivals = sum(member.role == "leader" for member in frame.members) > 1
    shows_terms = focus.shows_terms or has_rivals or frame.diverges_at > 0
    return replace(frame, meters=tuple(meters), shows_terms=shows_terms, keeps_votes=keeps_votes)
