"""The rows of the sequence diagram as JSON values, which `stage/diagram.js` draws."""

from __future__ import annotations

from typing import Any

from learnetcd.stepping.labels import Label
from learnetcd.stepping.labels.fitting import forms_by_label
from learnetcd.stepping.stage import to_json
from learnetcd.stepping.stage.diagram.history import History
from learnetcd.stepping.stage.diagram.model import Arrow, DiagramRow, Divider, Mark, Note
from learnetcd.stepping.stage.diagram.order import walls
from learnetcd.stepping.stage.occurrences import Party
from learnetcd.views.controller.target import Target
from learnetcd.views.pages import Subject

MIN_ROWS = 24
"""The diagram scrolls back at least this far, which is about two screens."""


def diagram_to_json(subject: Subject) -> dict[str, Any]:
    """The rows up to the current beat, and the causes of the selected mark."""
    selected = _mark_id(subject.selected)
    history = History(subject.run, subject.view)
    diagram = history.diagram(MIN_ROWS, subject.selected_index("row") or None)
    rows = [*diagram.rows, *diagram.pending]
    texts = {_text_of(mark) for row in rows for mark in row.marks}
    return {
        "order": list(history.order),
        "rows": [_row_to_json(row, history.order) for row in rows],
        "forms": forms_by_label(texts),
        "selected": selected,
        "chain": sorted(diagram.chain(selected)) if selected else [],
    }


def describe_selected_mark(subject: Subject) -> str:
    """`S2 commits x=1` or `S1 → S2: ack 1`; empty if the diagram lacks the selection."""

    def name(party: Party) -> str:
        return party if isinstance(party, str) else subject.name_of(party)

    diagram = History(subject.run, subject.view).diagram(0, subject.selected_index("row"))
    marks = {mark.id: mark for row in diagram.rows for mark in row.marks}
    match marks.get(_mark_id(subject.selected)):
        case Arrow() as arrow:
            return f"{name(arrow.sender)} → {name(arrow.receiver)}: {_text_of(arrow)}"
        case Note() as note:
            return f"{name(note.party)} {note.text}"
        case Divider() as divider:
            return divider.text
        case _:
            return ""


def _mark_id(selected: Target | None) -> str:
    return selected.mark if selected else ""


def _row_to_json(row: DiagramRow, order: tuple[int, ...]) -> dict[str, Any]:
    return {
        "lifelines": [lifeline._asdict() for lifeline in row.backdrop.lifelines],
        "marks": [_mark_to_json(mark) | {"text": str(_text_of(mark))} for mark in row.marks],
        "walls": [right for _, right in walls(order, row.backdrop)],
        "waited_ms": row.waited_ms,
    }


def _mark_to_json(mark: Mark) -> dict[str, Any]:
    fields = {"id": mark.id, "step": mark.step, "target": to_json(Target.of_mark(mark))}
    if isinstance(mark, Note):
        return fields | {"shape": "note", "party": mark.party, "tone": mark.tone}
    if isinstance(mark, Arrow):
        names = ("kind", "sender", "receiver", "origin", "ending", "delay")
        fields |= {name: getattr(mark, name) for name in names}
        return fields | {"shape": "arrow"}
    return fields | {"shape": "divider", "tone": "fault" if mark.is_fault else "plain"}


def _text_of(mark: Mark) -> str:
    if isinstance(mark, Arrow):
        remark = "(held)" if mark.ending == "held" else mark.remark
        return Label(mark.label, " ", remark) if remark else mark.label
    return mark.text
