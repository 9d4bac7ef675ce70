"""The rows that only repeat: those of folded beats, and a series of like ones in a drawn step."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Sequence
from itertools import groupby

from learnetcd.stepping.stage.diagram.model import UNDER_WAY, Arrow, DiagramRow, Note
from learnetcd.views.figures.any_run.repetition import MIN_REPEATS
from learnetcd.views.figures.whole_scene.sheet import Fold, Step
from learnetcd.views.figures.whole_scene.thinning import changes_in, sent_in


def without_folded(rows: Sequence[DiagramRow], fold: Fold) -> list[DiagramRow]:
    """Of folded beats, only each member's last snapshot remains, which may yet be sent."""
    snapshots = {}
    later = []
    for row in rows:
        match row.marks[0]:
            case mark if mark.step > fold.last_step:
                later.append(row)
            case Note(kind="took-snapshot", party=member):
                snapshots[member] = row
            case Arrow() as arrow if arrow.ending in UNDER_WAY:
                later.append(row)
    return [*snapshots.values(), *later]


def backlog_of(steps: Sequence[Step]) -> set[str]:
    """The IDs of the messages and fsyncs that copy any folded write but the last."""
    backlog: set[str] = set()
    folded: set[int] = set()
    for step in steps:
        changes = changes_in(step.beat)
        if step.fold:
            own = (one for one in changes if one.step <= step.fold.last_step)
            committed = [index for one in own if one.kind == "committed" for index in one.indexes]
            folded = set(committed[:-1])
            sent = (one for one in sent_in(step.beat) if one.content.indexes)
            backlog.update(one.id for one in sent if folded.issuperset(one.content.indexes))
        for change in changes:
            if change.kind in ("appended", "saved") and folded.issuperset(change.indexes):
                backlog.add(change.id)
            elif change.kind in ("elected", "started"):  # what follows is a repair
                folded = set()
    return backlog


def without_series(
    rows: Sequence[DiagramRow], backlog: Collection[str]
) -> tuple[list[DiagramRow], str]:
    """Return the rows that remain, and a footnote about the others."""
    kept: list[DiagramRow] = []
    phrases = []
    late = [row.marks[0] for row in rows if row.marks[0].id in backlog]
    if len(late) >= MIN_REPEATS:
        phrases.append("late copies of the other writes")
        rows = [row for row in rows if row.marks[0].id not in backlog]
    for outcome, group in groupby(rows, _outcome):
        first, *others = group
        kept.append(first)
        if outcome is not None and len(others) >= MIN_REPEATS:
            phrases.append(f"{len(others)} more requests that end alike")
        else:
            kept += others
    return kept, f"(left out: {'; '.join(phrases)})" if phrases else ""


def _outcome(row: DiagramRow) -> Hashable:
    """How a request ends on a row; None for any other row."""
    match row.marks[0]:
        case Note(kind="no-response") as note:
            return note.kind
        case Arrow(kind="response") as arrow:
            return arrow.sender, arrow.content.result
        case _:
            return None
