"""The labels that a scene's author gives to members and rows."""

from dataclasses import replace

from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.board import AuthorNote, Board, BoardRow, Card, Tone

Labels = tuple[tuple[str, str], ...]
"""Pairs of the name of a member or row, and a text that replaces its computed notes."""


def with_labels(beat: Beat, labels: Labels) -> Beat:
    """Label the members at the end of a beat, or else the rows, which then become subjects."""
    if beat.board is None:
        return replace(beat, after=label_members(beat.after, labels))
    board = label_rows(beat.board, labels)
    labeled = (row.id for row in board.rows if _texts(labels, row.label))
    return replace(beat, board=board, subjects=(*beat.subjects, *labeled))


def label_members(frame: Frame, labels: Labels) -> Frame:
    """Give the members the notes that the scene's author wrote."""
    members = (
        replace(member, notes=_texts(labels, member.name) or member.notes)
        for member in frame.members
    )
    return replace(frame, members=tuple(members))


def label_rows(board: Board, labels: Labels) -> Board:
    """Replace the notes of the labeled rows. A name that the board lacks gets a row of its own."""

    def labeled(row: BoardRow) -> BoardRow:
        if row.label not in dict(labels):
            return row
        is_bad = not row.card and any(note.tone == "bad" for note in row.notes)
        tone: Tone = "bad" if is_bad else "plain"
        return replace(
            row, notes=tuple(AuthorNote(text, tone) for text in _texts(labels, row.label))
        )

    known = {row.label for row in board.rows}
    added = (BoardRow(f"label {name}", name, Card()) for name in dict(labels) if name not in known)
    sentences = [f"{name}: {text}." for name, text in labels if text]
    description = " ".join([board.description, *sentences])
    return replace(board, rows=tuple(map(labeled, (*board.rows, *added))), description=description)


def _texts(labels: Labels, name: str) -> tuple[str, ...]:
    return tuple(text for owner, text in labels if owner == name and text)
