"""Summaries: the one step that stands for many beats, and counts their requests and timeouts.

    drafts   put x=1   put x=2   put x=3   put x=4   crash
    steps    put x=1   "3 more writes succeed."      crash

`repetition` finds the *folds*, which are ranges of drafts. If the figure would still be too long,
its middle becomes one more fold, whose summary only says that it is left out.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import attrgetter
from typing import NamedTuple

from learnetcd.stepping.stage.frames.clients import NOT_FOUND
from learnetcd.util.text import count
from learnetcd.view_model.labels import Label, fit_label
from learnetcd.view_model.layout.diagram.rows import MIN_WAIT_MS
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.figures.any_run.draft import OMITTED, Draft
from learnetcd.views.figures.any_run.passes.joining import CAUSES
from learnetcd.views.figures.any_run.passes.repetition import (
    Exchange,
    exchanges_in,
    find_folds,
    is_dropped,
    is_notification,
    timeouts_in,
)
from learnetcd.views.figures.sequence.steps import Fold, Step

MAX_CAUSES = 100
"""With more requests, timeouts and faults that repeat nothing, a figure loses its middle."""
MAX_LISTED_REQUESTS = 4
MAX_REQUEST_LENGTH = 36
NOUNS = {
    "put": "write",
    "get": "read",
    "delete": "deletion",
    "txn": "transaction",
    "keep alive": "renewal",
}
"""What a summary calls a request, by its verb."""
PREDICATES = {
    "ok": ("succeeds", "succeed"),
    "missing": ("finds no key", "find no key"),
    "stale": ("is stale", "are stale"),
    "failed": ("fails", "fail"),
    "unknown": ("gets no response", "get no response"),
}
"""What it says of one request and of several, by their outcome."""
SENT = ("is sent", "are sent")
"""The predicate for requests that have no outcome within the fold."""


class _Group(NamedTuple):
    """Requests that one sentence counts, such as "3 more writes succeed"."""

    noun: str
    predicate: str
    exchanges: list[Exchange]


def fold_repetitions(drafts: Sequence[Draft]) -> list[Step]:
    """Build a step for each draft, except that those of a fold share one."""
    exchanges = exchanges_in(drafts)
    folds = list(find_folds(drafts, exchanges))
    if middle := _excess(drafts, folds):
        folds = [*(fold for fold in folds if fold.start not in middle), middle]
    steps: list[Step] = []
    position = 0
    for fold in sorted(folds, key=attrgetter("start")):
        steps += (draft.build() for draft in drafts[position : fold.start])
        steps.append(_summarize(drafts, fold, exchanges, is_omitted=fold is middle))
        position = fold.stop
    steps += (draft.build() for draft in drafts[position:])
    return steps


def _excess(drafts: Sequence[Draft], folds: Sequence[range]) -> range:
    """The positions of the middle drafts, for which even the folded figure has no room.

    The range covers the drafts that are marked as omitted, and all unfolded causes but the first
    and the last `MAX_CAUSES // 2`. It is usually empty.
    """
    folded = {position for fold in folds for position in fold}
    causes = [at for at, draft in enumerate(drafts) if draft.kind in CAUSES and at not in folded]
    omitted = [at for at, draft in enumerate(drafts) if draft.kind == OMITTED]
    if len(causes) > MAX_CAUSES:
        omitted += [causes[MAX_CAUSES // 2], causes[-MAX_CAUSES // 2] - 1]
    return range(min(omitted), max(omitted) + 1) if omitted else range(0)


def _summarize(
    drafts: Sequence[Draft], fold: range, exchanges: Sequence[Exchange], *, is_omitted: bool
) -> Step:
    """Join a fold's drafts into one step, with a caption, and lines in place of their rows."""
    folded = drafts[fold.start : fold.stop]
    first = folded[0].build().beat  # the drafts in between are never built
    last = folded[-1].build()
    if is_omitted:
        caption, lines = "The middle of this long run is left out.", ["left out"]
    else:
        groups = _by_outcome(exchanges, fold)
        caption = " ".join([*_count_requests(groups), *_count_others(folded, last.beat.after)])
        lines = _list_groups(groups, fold)
    elapsed_ms = last.beat.after.now_ms - first.before.now_ms
    if elapsed_ms >= MIN_WAIT_MS:
        lines[-1] += f" ({elapsed_ms / 1000:.1f} s in all)"
    beat = replace(
        last.beat,
        kind="fold",
        caption=caption,
        first=first.first,
        before=first.before,
        occurrences=tuple(item for draft in folded for item in draft.occurrences),
    )
    return Step(
        last.number, beat, is_written=False, fold=Fold(tuple(lines), beat.last, beat.after.now_ms)
    )


def _by_outcome(exchanges: Sequence[Exchange], fold: range) -> list[_Group]:
    """Group the requests that begin or end in a fold by what is said of them."""
    groups: dict[tuple[str, str, str], list[Exchange]] = {}
    for exchange in exchanges:
        if exchange.first in fold or exchange.last in fold:
            noun = NOUNS.get(Label(exchange.request.label).verb, "request")
            singular, plural = _predicates_of(exchange, fold)
            groups.setdefault((noun, singular, plural), []).append(exchange)
    return [
        _Group(noun, singular if len(alike) == 1 else plural, alike)
        for (noun, singular, plural), alike in groups.items()
    ]


def _predicates_of(exchange: Exchange, fold: range) -> tuple[str, str]:
    """What has become of a request by the end of a fold, in the singular and the plural."""
    if exchange.last not in fold:
        return SENT
    if exchange.state == "ok" and exchange.result is NOT_FOUND:
        return PREDICATES["missing"]
    return PREDICATES.get(exchange.state, SENT)


def _count_requests(groups: Sequence[_Group]) -> Iterator[str]:
    """The caption's sentence for each group."""
    for noun, predicate, alike in groups:
        yield f"{count(len(alike), f'more {noun}')} {predicate}."


def _count_others(drafts: Sequence[Draft], end: Frame) -> Iterator[str]:
    """The caption's sentences for notifications, lost messages and timeouts."""
    messages = (item for draft in drafts for item in draft.occurrences if isinstance(item, Transit))
    notifications = Counter(message.sender for message in messages if is_notification(message))
    for member in end.members:
        if number := notifications[member.id]:
            yield f"{member.name} sends {count(number, 'more notification')}."
    if drops := sum(is_dropped(item) for draft in drafts for item in draft.occurrences):
        yield f"The network loses {count(drops, 'more message')}."
    timeouts = Counter(change.party for draft in drafts for change in timeouts_in(draft))
    for member in end.members:
        if number := timeouts[member.id]:
            times = count(number, "more time")
            yield f"{member.name} times out {times} without winning, and is in term {member.term}."


def _list_groups(groups: Sequence[_Group], fold: range) -> list[str]:
    """A line for each group. If there are several, each begins with its outcome: `2 fail: …`."""
    if len(groups) <= 1:
        return [_list_requests(groups[0].exchanges, fold) if groups else "and so on"]
    return [
        f"{len(alike)} {predicate}: {_list_requests(alike, fold)}" for _, predicate, alike in groups
    ]


def _list_requests(exchanges: Sequence[Exchange], fold: range) -> str:
    """`put x=2 … put x=50`, or all of a few."""

    def describe(exchange: Exchange) -> str:
        label = Label(exchange.request.label).without_options
        if label.verb == "get" and exchange.result and exchange.last in fold:
            label = Label(label, " (", exchange.result, ")")
        return fit_label(label, MAX_REQUEST_LENGTH)

    listed = list(map(describe, exchanges))
    if len(listed) > 1 and len(set(listed)) == 1:
        return f"{listed[0]}, {count(len(listed), 'time')}"
    if len(listed) > MAX_LISTED_REQUESTS:
        return f"{listed[0]} … {listed[-1]}"
    return ", ".join(listed)
