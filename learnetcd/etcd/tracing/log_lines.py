"""The text of a server's log, which real and simulated members share.

2026-11-22 18:52:09.001 I | elected leader (leader: 227ea1e695d5f4e5, term: 2)
"""

from collections.abc import Mapping

from learnetcd.util.text import printable


def format_line(when: str, level: str, message: str, fields: Mapping[str, object]) -> str:
    """Format a message as one line, even if a client's text in it has several."""
    parts = [f"{name.replace('_', ' ')}: {_format_value(value)}" for name, value in fields.items()]
    text = f"{message} ({', '.join(parts)})" if parts else message
    return f"{when} {level} | {printable(text)}"


def _format_value(value: object) -> str:
    return ", ".join(map(str, value)) if isinstance(value, tuple | list) else str(value)


def describe_leader_change(before: int, now: int) -> tuple[str, int]:
    """Return the message for a change, and the leader that it refers to. 0 means no leader."""
    if not now:
        return "lost leader", before
    if not before:
        return "elected leader", now
    return "changed leader", now
