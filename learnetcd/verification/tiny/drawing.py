"""How the tiny edition's messages and entries appear on the stage."""

import json
from typing import Any

from learnetcd.stage.model import MessageKind
from learnetcd.tiny.raft import Entry, Message

MAX_TILES = 12
MIDWAY = 0.5
"""Where a message rests between the beat that sends it and the beat that receives it."""

NOUNS: dict[MessageKind, str] = {
    "vote-request": "a vote request",
    "ballot": "a vote",
    "crossed-ballot": "a vote rejection",
    "entry": "entries",
    "ack": "an acknowledgment",
    "reject": "a rejection",
    "snapshot": "a snapshot",
}


def message_kind_and_label(message: Message) -> tuple[MessageKind, str]:
    """How to draw a message. A copy has classes of its own, so they are matched by name."""
    body: Any = message.body
    match type(body).__name__:
        case "RequestVote":
            return "vote-request", "vote?"
        case "RequestVoteReply":
            return "ballot" if body.granted else "crossed-ballot", message.sender
        case "AppendEntries" if body.entries:
            return "entry", command_text(body.entries[-1].command)
        case "AppendEntries":
            return "heartbeat", ""
        case "AppendEntriesReply":
            return ("ack", "ack") if body.success else ("reject", "no")
        case "InstallSnapshot":
            return "snapshot", "snapshot"
        case name:
            return "other", name


def entry_text(entry: Entry) -> str:
    """`entry 2, x=1`."""
    return f"entry {entry.index}, {command_text(entry.command)}"


def command_text(command: str) -> str:
    """`x=1`, or `no-op`."""
    if not command.startswith("["):  # the lab's commands are plain text
        return command or "no-op"
    _, _, key, value, *_ = json.loads(command)
    return f"{key}={value}"
