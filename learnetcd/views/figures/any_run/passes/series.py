"""Series: the rows that repeat, although their steps are drawn.

    before   no response │ no response │ no response │ no response
    after    no response                (left out: 3 more requests that end alike)

A slow follower also copies the writes of a fold long after its summary. Those rows go as well.
"""

from collections.abc import Collection, Hashable, Sequence
from itertools import groupby

from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow, Note
from learnetcd.views.figures.any_run.passes.repetition import MIN_REPEATS
from learnetcd.views.figures.sequence.steps import Band, Step, changes_in, sent_in


def omit_series(bands: Sequence[Band]) -> list[Band]:
    """Drop the rows that repeat, and say so in a footnote."""
    backlog = _backlog_of([band.step for band in bands])
    return [_without_series(band, backlog) for band in bands]


def _backlog_of(steps: Sequence[Step]) -> set[str]:
    """The IDs of the messages and fsyncs that copy any folded write but the last."""
    backlog: set[str] = set()
    folded: set[int] = set()
    for step in steps:
        if step.fold:
            folded = set(_committed_until(step, step.fold.last_step)[:-1])
            copies = (sent for sent in sent_in(step.beat) if sent.content.indexes)
            backlog.update(sent.id for sent in copies if folded.issuperset(sent.content.indexes))
        for change in changes_in(step.beat):
            if change.kind in ("appended", "saved") and folded.issuperset(change.indexes):
                backlog.add(change.id)
            elif change.kind in ("elected", "started"):  # what follows is a repair
                folded = set()
    return backlog


def _committed_until(step: Step, last_step: int) -> list[int]:
    commits = (change for change in changes_in(step.beat) if change.kind == "committed")
    return [index for commit in commits if commit.step <= last_step for index in commit.indexes]


def _without_series(band: Band, backlog: Collection[str]) -> Band:
    """Drop a band's late copies, and all but the first of many requests that end alike."""
    rows = band.rows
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
    footnote = f"(left out: {'; '.join(phrases)})" if phrases else ""
    return band._replace(rows=kept, footnote=footnote)


def _outcome(row: DiagramRow) -> Hashable:
    """How a request ends on a row; None for any other row."""
    match row.marks[0]:
        case Note(kind="no-response") as note:
            return note.kind
        case Arrow(kind="response") as arrow:
            return arrow.sender, arrow.content.result
        case _:
            return None
