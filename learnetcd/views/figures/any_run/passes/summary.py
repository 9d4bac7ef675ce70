"""Summaries: the one step that stands for many beats, and counts their requests and timeouts.

    drafts   put x=1   put x=2   put x=3   put x=4   crash
    steps    put x=1   "3 more writes succeed."      crash

`repetition` finds the *folds*, which are ranges of drafts. If the figure would still be too long,
its middle becomes one more fold, whose summary only says that it is left out.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from operator import attrgetter

from learnetcd.stepping.labels import Label, fit_label
from learnetcd.stepping.stage import Frame
from learnetcd.stepping.stage.diagram.rows import MIN_WAIT_MS
from learnetcd.stepping.stage.frames.clients import NOT_FOUND
from learnetcd.stepping.stage.model.occurrences import Transit
from learnetcd.util.text import count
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
PREDICATES = {
    "ok": ("succeeds", "succeed"),
    "missing": ("finds no key", "find no key"),
    "stale": ("is stale", "are stale"),
    "failed": ("fails", "fail"),
    "unknown": ("gets no response", "get no response"),
}
SENT = ("is sent", "are sent")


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
        steps.append(_summarize(drafts, fold, exchanges, repeats=fold is not middle))
        position = fold.stop
    steps += (draft.build() for draft in drafts[position:])
    return steps


def _excess(drafts: Sequence[Draft], folds: Sequence[range]) -> range:
    """The positions of the drafts for which even the folded figure has no room."""
    folded = {position for fold in folds for position in fold}
    causes = [at for at, draft in enumerate(drafts) if draft.kind in CAUSES and at not in folded]
    ends = [at for at, draft in enumerate(drafts) if draft.kind == OMITTED]
    if len(causes) > MAX_CAUSES:
        ends += [causes[MAX_CAUSES // 2], causes[-MAX_CAUSES // 2] - 1]
    return range(min(ends), max(ends) + 1) if ends else range(0)


def _summarize(
    drafts: Sequence[Draft], fold: range, exchanges: Sequence[Exchange], *, repeats: bool
) -> Step:
    """Join the drafts at some positions. Only the first and the last are built."""
    folded = drafts[fold.start : fold.stop]
    first = folded[0].build().beat
    last = folded[-1].build()
    occurrences = tuple(item for draft in folded for item in draft.occurrences)
    groups = _by_outcome(exchanges, fold)
    counts = [f"{count(len(alike), f'more {noun}')} {verb}." for noun, verb, alike in groups]
    caption = " ".join([*counts, *_count_others(folded, last.beat.after)])
    lines = [_list_requests(alike, fold) for _, _, alike in groups] or ["and so on"]
    if len(groups) > 1:
        lines = [f"{len(alike)} {verb}: {_list_requests(alike, fold)}" for _, verb, alike in groups]
    if not repeats:
        caption = "The middle of this long run is left out."
        lines = ["left out"]
    elapsed_ms = last.beat.after.now_ms - first.before.now_ms
    if elapsed_ms >= MIN_WAIT_MS:
        lines[-1] += f" ({elapsed_ms / 1000:.1f} s in all)"
    beat = replace(
        last.beat,
        kind="fold",
        caption=caption,
        first=first.first,
        before=first.before,
        occurrences=occurrences,
    )
    return Step(
        last.number, beat, is_written=False, fold=Fold(tuple(lines), beat.last, beat.after.now_ms)
    )


def _by_outcome(
    exchanges: Sequence[Exchange], fold: range
) -> list[tuple[str, str, list[Exchange]]]:
    """The requests that begin or end in a fold, each group after its noun and its verb."""
    groups: dict[tuple[str, tuple[str, str]], list[Exchange]] = {}
    for exchange in exchanges:
        if exchange.first in fold or exchange.last in fold:
            outcome = (
                "missing"
                if exchange.state == "ok" and exchange.result is NOT_FOUND
                else exchange.state
            )
            verbs = PREDICATES.get(outcome, SENT) if exchange.last in fold else SENT
            noun = NOUNS.get(Label(exchange.request.label).verb, "request")
            groups.setdefault((noun, verbs), []).append(exchange)
    return [
        (noun, singular if len(alike) == 1 else plural, alike)
        for (noun, (singular, plural)), alike in groups.items()
    ]


def _count_others(drafts: Sequence[Draft], end: Frame) -> Iterator[str]:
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
