"""Repetition: the beats that a figure only counts.

    run      put  put  put  put  crash  put  put  put  put  get
    figure   put  |- 3 more --|  crash  put  |- 3 more --|  get

A request *repeats* an earlier one if it is of the same kind, goes to the same member and ends in
the same way, with no *news* in between. An election that changes nothing can repeat, too. Whatever
this module does not know to be routine is news, and news is never folded.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, groupby

from learnetcd.stepping.labels import Label
from learnetcd.stepping.stage.diagram.causes import with_causes
from learnetcd.stepping.stage.diagram.delays import LONG_FLIGHT_MS
from learnetcd.stepping.stage.diagram.rows import ELECTION_MESSAGES
from learnetcd.stepping.stage.frames.clients import NOT_FOUND
from learnetcd.stepping.stage.model import ClientState
from learnetcd.stepping.stage.model.occurrences import Change, NetworkChange, Occurrence, Transit
from learnetcd.views.figures.any_run.draft import OMITTED, SKIMMED, Draft

MIN_REPEATS = 3
"""Fewer are probably what the user wants to compare."""

COPIES = ("appended", "saved", "committed", "applied")
ROUTINE = (
    *COPIES,
    "learned-commit",
    "followed",
    "took-snapshot",
    "confirmed-read",
    "dropped-read",
    "queued",
    "dequeued",
    "no-response",
    "refused",
)
"""The changes that serve a request, or end it."""
TIMEOUTS = ("timed-out", "pre-campaigned")
VOTING = (
    *TIMEOUTS,
    *ELECTION_MESSAGES,
    "campaigned",
    "voted",
    "pre-voted",
    "has-newer-log",
    "has-voted",
    "has-leader",
    "ignored",
    "gave-up",
    "entered-term",
)


@dataclass
class Exchange:
    """A request and its outcome, with the positions of their drafts."""

    request: Transit
    first: int
    last: int
    state: ClientState = "waiting"
    result: str = ""
    is_slow: bool = False

    def end(self, position: int, at_ms: int, state: ClientState, result: str) -> None:
        """Record the outcome."""
        self.last = position
        self.state = state
        self.result = result
        self.is_slow = at_ms - self.request.at_ms >= LONG_FLIGHT_MS

    @property
    def pattern(self) -> Hashable:
        """What it has in common with its repeats."""
        request = self.request
        label = Label(request.label)
        has_options = label != label.without_options
        kind = (label.verb or label, has_options, request.content.read_kind, request.receiver)
        is_error = self.state == "failed" or self.result is NOT_FOUND
        return kind, self.state, self.is_slow, is_error and Label(self.result).without_options


def exchanges_in(drafts: Sequence[Draft]) -> list[Exchange]:
    """The requests of clients, in the order of sending."""
    exchanges: dict[str, Exchange] = {}
    for position, draft in enumerate(drafts):
        states = {f"request-{client.id}": client.state for client in draft.clients}
        for item in draft.occurrences:
            match item:
                case Transit(sender=str(), phase="arrived" | "lost"):
                    exchanges[item.id] = Exchange(item, position, position)
                    if item.phase == "lost":
                        exchanges[item.id].end(position, item.at_ms, "failed", "refused")
                case Transit(kind="response", phase="arrived") if not is_notification(item):
                    if exchange := exchanges.get(item.id.replace("response", "request")):
                        state = states.get(exchange.request.id, "ok")
                        exchange.end(position, item.at_ms, state, item.content.result)
                case Change(kind="no-response"):
                    for id_ in [cause for cause in item.causes if cause in exchanges][-1:]:
                        exchanges[id_].end(position, item.at_ms, "unknown", "no response")
    return list(exchanges.values())


def is_notification(item: Occurrence) -> bool:
    """Whether a watcher receives events."""
    return isinstance(item, Transit) and item.phase == "arrived" and item.id.startswith("event-")


def is_dropped(item: Occurrence) -> bool:
    """Whether a member's message is lost, although no crash or cut link explains that."""
    if not isinstance(item, Transit) or item.phase != "lost":
        return False
    return isinstance(item.sender, int) and not item.causes and not item.is_routine


def find_folds(drafts: Sequence[Draft], exchanges: Sequence[Exchange]) -> Iterator[range]:
    """The positions of each series of drafts that has nothing but repeats."""
    is_news = _find_news(drafts)
    drawn = set(_first_of_their_kinds(drafts, is_news))
    originals, repeats = _find_repeats(exchanges, is_news, drawn)
    # What repeats in each draft.
    anchors: list[set[str]] = [{one.id for one in timeouts_in(draft)} for draft in drafts]
    for repeat in repeats:
        anchors[repeat.first].add(repeat.request.id)
        anchors[repeat.last].add(repeat.request.id)
    for original in originals:
        drawn.update((original.first, original.last))
        if original.state not in ("waiting", "unknown"):
            drawn.update(at for at in _serving(original, drafts) if not anchors[at])
    skimmed = {position for position, draft in enumerate(drafts) if draft.kind == SKIMMED}
    drawn -= skimmed
    for is_drawn, group in groupby(range(len(drafts)), drawn.__contains__):
        positions = list(group)
        anchored = [at for at in positions if anchors[at] or at in skimmed]
        repeated = {id_ for at in anchored for id_ in anchors[at]}
        if not is_drawn and (len(repeated) >= MIN_REPEATS or skimmed.intersection(positions)):
            first = anchored[0]
            # Of the commits that lead to a series of responses, one is enough.
            while (
                first > positions[0]
                and drafts[first - 2].kind == drafts[first - 1].kind == "commit"
            ):
                first -= 1
            yield range(first, _end_of_aftermath(drafts, anchored[-1], positions[-1]) + 1)


def timeouts_in(draft: Draft) -> list[Change]:
    """The election timers that run out."""
    return [one for one in draft.occurrences if isinstance(one, Change) and one.kind in TIMEOUTS]


def _find_news(drafts: Sequence[Draft]) -> list[bool]:
    """Whether each draft has news, or a part of the election that has led to some."""
    items = [item for draft in drafts for item in draft.occurrences]
    news = {item.id for item in items if _is_news(item)}
    causes = with_causes(items, news)
    news.update(item.id for item in items if item.id in causes and _is_voting(item))
    return [
        draft.is_news or draft.kind == OMITTED or any(one.id in news for one in draft.occurrences)
        for draft in drafts
    ]


def _is_news(item: Occurrence) -> bool:
    match item:
        case Change():
            return item.kind not in (*ROUTINE, *VOTING)
        case Transit():
            return item.phase in ("held", "duplicated") or item.kind == "reject"
        case _:
            return True


def _is_voting(item: Occurrence) -> bool:
    return not isinstance(item, NetworkChange) and item.kind in VOTING


def _first_of_their_kinds(drafts: Sequence[Draft], is_news: Sequence[bool]) -> Iterator[int]:
    """The positions of the news, and of whatever happens for the first time since."""
    seen: set[Hashable] = set()
    sent_at_ms: dict[str, int] = {}
    last_index = 0
    last_old_index = 0
    for position, draft in enumerate(drafts):
        kinds: set[Hashable] = set()
        for item in draft.occurrences:
            match item:
                case Change() if item.kind in VOTING:
                    kinds.add((item.kind, item.party))
                case Change() if item.kind in COPIES and item.indexes:
                    if item.kind == "appended":
                        last_index = item.indexes[-1]
                    if item.indexes[0] <= last_old_index:  # no repeat has written this entry
                        kinds.add(item.id)
                case Transit(phase="sent"):
                    sent_at_ms[item.id] = item.at_ms
                case Transit() if not item.is_routine:
                    is_late = item.at_ms - sent_at_ms.get(item.id, item.at_ms) >= LONG_FLIGHT_MS
                    if is_late or is_dropped(item) or is_notification(item) or item.kind in VOTING:
                        kinds.add((item.kind, item.link, item.phase))
        if is_news[position]:
            seen.clear()
            last_old_index = last_index
        if is_news[position] or kinds - seen:
            yield position
        seen |= kinds


def _find_repeats(
    exchanges: Sequence[Exchange], is_news: Sequence[bool], drawn: set[int]
) -> tuple[list[Exchange], list[Exchange]]:
    """Divide the requests into originals and repeats."""
    news_so_far = list(accumulate(is_news))
    drawn_so_far = list(accumulate(position in drawn for position in range(len(is_news))))
    seen: set[Hashable] = set()
    originals = []
    repeats = []
    for one in exchanges:
        patterns: set[Hashable] = {(one.pattern, news_so_far[one.first], news_so_far[one.last])}
        # Something is drawn while it waits. If that has cut no other request in two, it is new.
        if drawn_so_far[one.first] != drawn_so_far[one.last]:
            patterns.add((one.pattern, drawn_so_far[one.last]))
        if patterns <= seen:
            repeats.append(one)
        else:
            originals.append(one)
        seen |= patterns
    return originals, repeats


def _serving(exchange: Exchange, drafts: Sequence[Draft]) -> Iterator[int]:
    """The positions of the drafts while a request waits, except those about later entries."""
    last_own = 0
    for position in range(exchange.first, exchange.last):
        indexes = []
        for item in drafts[position].occurrences:
            match item:
                case Change() if item.indexes:
                    indexes.append(item.indexes[0])
                    if item.kind == "appended" and exchange.request.id in item.causes:
                        last_own = item.indexes[-1]
                case Transit(kind="ack"):
                    indexes.append(item.content.log_index)
        if not last_own or any(index <= last_own for index in indexes):
            yield position


def _end_of_aftermath(drafts: Sequence[Draft], position: int, limit: int) -> int:
    """After the last repeat, the other members still save its entry, or reject its candidate."""
    if drafts[position].kind == "request":  # then the original may not have been served either
        return position
    until_ms = drafts[position].occurrences[-1].at_ms + LONG_FLIGHT_MS
    while position < limit and all(
        one.at_ms < until_ms for one in drafts[position + 1].occurrences
    ):
        position += 1
    return position
