"""Repetition: the beats that a figure only counts.

    run      put  put  put  put  crash  put  put  put  put  get
    figure   put  |- 3 more --|  crash  put  |- 3 more --|  get

A request *repeats* an earlier one if it is of the same kind, goes to the same member and ends in
the same way, with no *interruption* in between. An election that changes nothing can repeat, too.
Whatever this module does not know to be routine is an interruption, and is never folded.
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
    interrupts = _find_interruptions(drafts)
    drawn = set(_first_of_their_kinds(drafts, interrupts))
    originals, repeats = _find_repeats(exchanges, interrupts, drawn)
    repeated = _repeats_by_draft(drafts, repeats)
    for original in originals:
        drawn.update((original.first, original.last))
        if original.state not in ("waiting", "unknown"):
            drawn.update(at for at in _serving(original, drafts) if not repeated[at])
    drawn.difference_update(at for at, draft in enumerate(drafts) if draft.kind == SKIMMED)
    for is_drawn, group in groupby(range(len(drafts)), drawn.__contains__):
        if not is_drawn and (fold := _fold_within(list(group), drafts, repeated)):
            yield fold


def timeouts_in(draft: Draft) -> list[Change]:
    """The election timers that run out."""
    return [
        item for item in draft.occurrences if isinstance(item, Change) and item.kind in TIMEOUTS
    ]


def _repeats_by_draft(drafts: Sequence[Draft], repeats: Sequence[Exchange]) -> list[set[str]]:
    """For each draft, the IDs of the timeouts and repeated requests that begin or end in it."""
    repeated = [{timeout.id for timeout in timeouts_in(draft)} for draft in drafts]
    for repeat in repeats:
        repeated[repeat.first].add(repeat.request.id)
        repeated[repeat.last].add(repeat.request.id)
    return repeated


def _fold_within(
    positions: Sequence[int], drafts: Sequence[Draft], repeated: Sequence[set[str]]
) -> range | None:
    """The part of some consecutive drafts that a summary replaces, if they have enough repeats."""
    skimmed = [at for at in positions if drafts[at].kind == SKIMMED]
    repeating = [at for at in positions if repeated[at]]
    if not skimmed and len({id_ for at in repeating for id_ in repeated[at]}) < MIN_REPEATS:
        return None
    first = min(skimmed + repeating)
    # Of the commits that lead to a series of responses, one is enough.
    while first > positions[0] and drafts[first - 2].kind == drafts[first - 1].kind == "commit":
        first -= 1
    return range(first, _end_of_aftermath(drafts, max(skimmed + repeating), positions[-1]) + 1)


def _find_interruptions(drafts: Sequence[Draft]) -> list[bool]:
    """Whether each draft has an interruption, or a part of the election that has led to one."""
    items = [item for draft in drafts for item in draft.occurrences]
    interruptions = {item.id for item in items if _interrupts_repetition(item)}
    causes = with_causes(items, interruptions)
    interruptions.update(item.id for item in items if item.id in causes and _is_voting(item))
    return [
        draft.is_always_drawn
        or draft.kind == OMITTED
        or any(item.id in interruptions for item in draft.occurrences)
        for draft in drafts
    ]


def _interrupts_repetition(item: Occurrence) -> bool:
    match item:
        case Change():
            return item.kind not in (*ROUTINE, *VOTING)
        case Transit():
            return item.phase in ("held", "duplicated") or item.kind == "reject"
        case _:
            return True


def _is_voting(item: Occurrence) -> bool:
    return not isinstance(item, NetworkChange) and item.kind in VOTING


def _first_of_their_kinds(drafts: Sequence[Draft], interrupts: Sequence[bool]) -> Iterator[int]:
    """The positions of the interruptions, and of whatever happens for the first time since."""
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
                    if is_late or _stands_out(item):
                        kinds.add((item.kind, item.link, item.phase))
        if interrupts[position]:
            seen.clear()
            last_old_index = last_index
        if interrupts[position] or kinds - seen:
            yield position
        seen |= kinds


def _stands_out(message: Transit) -> bool:
    return is_dropped(message) or is_notification(message) or message.kind in VOTING


def _find_repeats(
    exchanges: Sequence[Exchange], interrupts: Sequence[bool], drawn: set[int]
) -> tuple[list[Exchange], list[Exchange]]:
    """Divide the requests into originals and repeats."""
    stretch = list(accumulate(interrupts))  # equal for drafts with no interruption between them
    drawn_so_far = list(accumulate(position in drawn for position in range(len(interrupts))))
    seen: set[Hashable] = set()
    originals = []
    repeats = []
    for exchange in exchanges:
        patterns: set[Hashable] = {
            (exchange.pattern, stretch[exchange.first], stretch[exchange.last])
        }
        # Something is drawn while it waits. If that has cut no other request in two, it is new.
        if drawn_so_far[exchange.first] != drawn_so_far[exchange.last]:
            patterns.add((exchange.pattern, drawn_so_far[exchange.last]))
        if patterns <= seen:
            repeats.append(exchange)
        else:
            originals.append(exchange)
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
        item.at_ms < until_ms for item in drafts[position + 1].occurrences
    ):
        position += 1
    return position
