"""Empty heartbeats, for a leader whose own always carry the entries that a follower lacks.

Such a leader hides a follower's mistakes. Its no-op removes a deposed leader's entries before the
follower can acknowledge or commit them. One test therefore also sends each heartbeat without its
entries, which the stub allows. A design with heartbeats or fields of its own is left alone.
"""

from collections.abc import Iterable
from dataclasses import fields, is_dataclass, replace
from typing import Any

from learnetcd.tiny.raft import AppendEntries


def empty_copies(heartbeats: list[Any], earlier: Iterable[Any]) -> list[Any]:
    """Copy the messages of one tick without their entries, if the design has such requests."""
    if not any(_is_standard(message.body) and not message.body.entries for message in earlier):
        return []
    receivers = [message.receiver for message in heartbeats]
    copies = []
    for message in heartbeats:
        is_alone = receivers.count(message.receiver) == 1
        if is_alone and _is_standard(message.body) and message.body.entries:
            body = replace(message.body, entries=[])
            copies.append(type(message)(message.sender, message.receiver, message.term, body))
    return copies


def _is_standard(body: object) -> bool:
    """Whether it has exactly the fields of the stub's `AppendEntries`."""
    names = [field.name for field in fields(AppendEntries)]
    return is_dataclass(body) and [field.name for field in fields(body)] == names
