"""Tables: a run as rows of plain dictionaries, suitable for `pandas.DataFrame`.

c.rows()              [{"step": 1, "at_ms": 1400, "member": "S2", "sentence": ...
c.rows("entries")     [{"member": "S2", "index": 1, "term": 1, "entry": "x=1", "mark": ...
"""

from __future__ import annotations

from collections.abc import Callable, Iterable

from learnetcd.stepping.session.session import Session

Row = dict[str, object]


def narration_rows(session: Session) -> Iterable[Row]:
    """Yield a row for each sentence up to the current step."""
    step = session.view().step
    if not step:
        return
    for sentence in session.narration(1, step):
        yield {
            "step": sentence.step,
            "at_ms": sentence.at_ms,
            "member": _name_or_blank(sentence.member),
            "sentence": sentence.text,
            "citation": sentence.citation,
            "landmark": sentence.landmark,
        }


def member_rows(session: Session) -> Iterable[Row]:
    """Yield a row for each member at the current step."""
    for member in session.view().members:
        yield {
            "member": member.name,
            "role": member.role,
            "term": member.term,
            "vote": _name_or_blank(member.vote),
            "leader": _name_or_blank(member.leader),
            "last_index": member.last_index,
            "durable_index": member.durable_index,
            "commit_index": member.commit_index,
            "applied_index": member.applied_index,
        }


def entry_rows(session: Session) -> Iterable[Row]:
    """Yield a row for each entry in each log at the current step."""
    for member in session.view().members:
        for entry in member.entries(member.first_index, member.last_index):
            yield {
                "member": member.name,
                "index": entry.index,
                "term": entry.term,
                "entry": entry.text,
                "mark": entry.mark.value,
                "conflicts": entry.conflicts,
            }


def message_rows(session: Session) -> Iterable[Row]:
    """Yield a row for each message currently in flight."""
    for packet in session.view().packets:
        sender, receiver = packet.link
        yield {
            "sender": f"S{sender}",
            "receiver": f"S{receiver}",
            "number": packet.number,
            "kind": packet.kind,
            "message": packet.text,
            "arrives_in_ms": packet.arrives_in_ms,
            "held": packet.held,
            "blocked": packet.blocked,
        }


def client_rows(session: Session) -> Iterable[Row]:
    """Yield a row for each request, with the client's response and the actual outcome."""
    for client in session.view().clients:
        yield {
            "request": client.id,
            "asked": client.text,
            "outcome": client.outcome,
            "result": client.result,
            "truth": client.truth,
        }


def _name_or_blank(member: int) -> str:
    return f"S{member}" if member else ""


TABLES: dict[str, Callable[[Session], Iterable[Row]]] = {
    "story": narration_rows,
    "members": member_rows,
    "entries": entry_rows,
    "messages": message_rows,
    "clients": client_rows,
}
"""The available tables, by name."""
