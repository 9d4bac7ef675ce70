"""Targets: things in a view that can be clicked, selected and explained.

Target("member", member=1)      Target("entry", member=2, index=3)      Target("step", index=7)
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from learnetcd.view_model.layout.diagram.model import UNDER_WAY, Arrow, Mark, Note
from learnetcd.view_model.model.ids import message_id


@dataclass(frozen=True, slots=True)
class Target:
    """The object that a region of the display represents."""

    kind: str
    """A part of the run (member, entry, vote, timer, message, client, event, term, record,
    revision, lease, proxy, logs, stage, call) or a control (choice, step, tab, key, row)."""
    member: int = 0
    index: int = 0
    """A log index, list position, step, term, client number or record number."""
    link: tuple[int, int] = (0, 0)
    """A message's sender and receiver."""
    name: str = ""
    event: tuple[int, int, int] = (0, 0, 0)
    """The `event_id` of a sentence in the narration."""
    copy: int = 0
    """Which duplicate of a message it is; 0 for the original."""

    @property
    def mark(self) -> str:
        """Its ID in the sequence diagram; empty unless it is a row or a message."""
        if self.kind == "message":
            return message_id(*self.link, self.index, self.copy)
        return self.name if self.kind in ("row", "flight") else ""

    @staticmethod
    def of_mark(mark: Mark) -> Target:
        """The target for a mark in the sequence diagram, with the member that acts in its step."""
        match mark:
            case Arrow() if mark.ending in UNDER_WAY:
                return Target("flight", name=mark.id)
            case Arrow(receiver=int(member)) | Arrow(sender=int(member)) | Note(party=int(member)):
                return Target("row", member, mark.step, name=mark.id)
            case _:
                return Target("row", index=mark.step, name=mark.id)

    @staticmethod
    def from_json(fields: Mapping[str, Any]) -> Target:
        """Read back a target that `to_json` has converted."""
        tuples = {name: tuple(fields[name]) for name in ("link", "event") if name in fields}
        return Target(**{**fields, **tuples})
