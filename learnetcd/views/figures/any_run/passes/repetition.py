"""Repetition: the beats that a figure only counts.

    run      put  put  put  put  crash  put  put  put  put  get
    figure   put  |- 3 more --|  crash  put  |- 3 more --|  get

A request *repeats* an earlier one if it is of the same kind, goes to the same member and ends in
the same way, with no *interruption* in between. An election that changes nothing can repeat, too.
Whatever this module does not know to be routine is an interruption, and is never folded.

`find_folds` marks the drafts that must be drawn: the interruptions, whatever happens for the first
time since one, and the *originals*, which are the requests that repeat no other. Each gap between
those drafts yields a *fold*, if it has enough repeats or a `SKIMMED` draft (see `draft`).
A *position* (or `at`) is an index into the drafts, and an *index* is one into the Raft log.
"""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, groupby

from learnetcd.stepping.stage.frames.clients import NOT_FOUND
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.causes import with_causes
from learnetcd.view_model.layout.diagram.delays import LONG_FLIGHT_MS
from learnetcd.view_model.layout.diagram.rows import ELECTION_MESSAGES
from learnetcd.view_model.model import ClientState
from learnetcd.view_model.model.occurrences import Change, NetworkChange, Occurrence, Transit
from learnetcd.views.figures.any_run.draft import OMITTED, SKIMMED, Draft

MIN_REPEATS = 3
"""Fewer are probably what the user wants to compare."""

COPIES = ("appended", "saved", "committed", "applied")
"""The stages of a member's copy of an entry."""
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
"""The changes and messages of an election. Winning is not among them, so it interrupts."""


@dataclass
class Exchange:
    """A request and its outcome, with the positions of their drafts."""

    request: Transit
    first: int
    last: int
    """Where it ends. While it waits, this equals `first`."""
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
        """What it shares with its repeats: its kind, member, outcome, slowness and any error."""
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
                    # It ends the last request among its causes, if there is one.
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
    drawn = set(_novel_positions(drafts, interrupts))
    originals, repeats = _find_repeats(exchanges, interrupts, drawn)
    repeat_ids = _repeat_ids_by_draft(drafts, repeats)
    # Draw the two ends of each original. If it gets a response, also draw the work in between,
    # except for the drafts in which a repeat begins or ends, or a timer runs out.
    for original in originals:
        drawn.update((original.first, original.last))
        if original.state not in ("waiting", "unknown"):
            drawn.update(at for at in _positions_serving(original, drafts) if not repeat_ids[at])
    # A skimmed draft stands for repeats, so it is always folded.
    drawn.difference_update(at for at, draft in enumerate(drafts) if draft.kind == SKIMMED)
    for is_drawn, group in groupby(range(len(drafts)), drawn.__contains__):
        if not is_drawn and (fold := _fold_within(list(group), drafts, repeat_ids)):
            yield fold


def timeouts_in(draft: Draft) -> list[Change]:
    """The election timers that run out."""
    return [
        item for item in draft.occurrences if isinstance(item, Change) and item.kind in TIMEOUTS
    ]


def _repeat_ids_by_draft(drafts: Sequence[Draft], repeats: Sequence[Exchange]) -> list[set[str]]:
    """For each draft, the IDs of the timeouts and repeated requests that begin or end in it."""
    repeat_ids = [{timeout.id for timeout in timeouts_in(draft)} for draft in drafts]
    for repeat in repeats:
        repeat_ids[repeat.first].add(repeat.request.id)
        repeat_ids[repeat.last].add(repeat.request.id)
    return repeat_ids


def _fold_within(
    positions: Sequence[int], drafts: Sequence[Draft], repeat_ids: Sequence[set[str]]
) -> range | None:
    """The part of some consecutive drafts that a summary replaces, if they have enough repeats."""
    skimmed = [at for at in positions if drafts[at].kind == SKIMMED]
    repeating = [at for at in positions if repeat_ids[at]]
    if not skimmed and len({id_ for at in repeating for id_ in repeat_ids[at]}) < MIN_REPEATS:
        return None
    first = min(skimmed + repeating)
    # Of the commits that lead to a series of responses, one is enough. So extend the fold over
    # the commit before it, as long as another commit precedes that one.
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
    """Whether it is anything but the ordinary work of a request or of a failed election."""
    match item:
        case Change():
            return item.kind not in (*ROUTINE, *VOTING)
        case Transit():
            return item.phase in ("held", "duplicated") or item.kind == "reject"
        case _:
            return True


def _is_voting(item: Occurrence) -> bool:
    return not isinstance(item, NetworkChange) and item.kind in VOTING


def _novel_positions(drafts: Sequence[Draft], interrupts: Sequence[bool]) -> Iterator[int]:
    """The positions of the interruptions, and of whatever happens for the first time since.

    Three things can make a draft new:

    - a step of an election that this member has not yet taken;
    - work on an entry from before the interruption, which is new every time;
    - a late or notable message, if it is the first of its kind and fate on its link.
    """
    seen: set[Hashable] = set()  # since the last interruption
    sent_at_ms: dict[str, int] = {}
    last_index = 0
    index_at_interruption = 0
    for position, draft in enumerate(drafts):
        kinds: set[Hashable] = set()
        for item in draft.occurrences:
            match item:
                case Change() if item.kind in VOTING:
                    kinds.add((item.kind, item.party))
                case Change() if item.kind in COPIES and item.indexes:
                    if item.kind == "appended":
                        last_index = item.indexes[-1]
                    if item.indexes[0] <= index_at_interruption:  # no repeat wrote this entry
                        kinds.add(item.id)
                case Transit(phase="sent"):
                    sent_at_ms[item.id] = item.at_ms
                case Transit() if not item.is_routine:
                    is_late = item.at_ms - sent_at_ms.get(item.id, item.at_ms) >= LONG_FLIGHT_MS
                    if is_late or _stands_out(item):
                        kinds.add((item.kind, item.link, item.phase))
        if interrupts[position]:
            seen.clear()
            index_at_interruption = last_index
        if interrupts[position] or kinds - seen:
            yield position
        seen |= kinds


def _stands_out(message: Transit) -> bool:
    """Whether a message is notable even if it is on time."""
    return is_dropped(message) or is_notification(message) or message.kind in VOTING


def _find_repeats(
    exchanges: Sequence[Exchange], interrupts: Sequence[bool], drawn: set[int]
) -> tuple[list[Exchange], list[Exchange]]:
    """Divide the requests into originals and repeats. A repeat has no pattern that is new."""
    stretch = list(accumulate(interrupts))  # equal for drafts with no interruption between them
    drawn_so_far = list(accumulate(position in drawn for position in range(len(interrupts))))
    seen: set[Hashable] = set()
    originals = []
    repeats = []
    for exchange in exchanges:
        patterns: set[Hashable] = {
            (exchange.pattern, stretch[exchange.first], stretch[exchange.last])
        }
        # If a draft is drawn while it waits, it gets a second pattern. It is then a repeat only if
        # a like request has waited through the same last drawn draft.
        if drawn_so_far[exchange.first] != drawn_so_far[exchange.last]:
            patterns.add((exchange.pattern, drawn_so_far[exchange.last]))
        if patterns <= seen:
            repeats.append(exchange)
        else:
            originals.append(exchange)
        seen |= patterns
    return originals, repeats


def _positions_serving(exchange: Exchange, drafts: Sequence[Draft]) -> Iterator[int]:
    """The positions of the drafts while a request waits, except those about later entries."""
    own_index = 0  # of the request's entry, once that is appended
    for position in range(exchange.first, exchange.last):
        indexes = []
        for item in drafts[position].occurrences:
            match item:
                case Change() if item.indexes:
                    indexes.append(item.indexes[0])
                    if item.kind == "appended" and exchange.request.id in item.causes:
                        own_index = item.indexes[-1]
                case Transit(kind="ack"):
                    indexes.append(item.content.log_index)
        if not own_index or any(index <= own_index for index in indexes):
            yield position


def _end_of_aftermath(drafts: Sequence[Draft], position: int, limit: int) -> int:
    """The last position of a fold whose last repeat is at `position`; at most `limit`.

    After the last repeat, the other members still save its entry, or reject its candidate. The fold
    therefore includes the drafts that follow within `LONG_FLIGHT_MS`.
    """
    if drafts[position].kind == "request":  # then the original may not have been served either
        return position
    until_ms = drafts[position].occurrences[-1].at_ms + LONG_FLIGHT_MS
    while position < limit and all(
        item.at_ms < until_ms for item in drafts[position + 1].occurrences
    ):
        position += 1
    return position
