"""The parts of a member, and what the picture Inside says of them, in both editions."""

from __future__ import annotations

from learnetcd.util.text import member_name
from learnetcd.view_model.model.board import Text

HTTP = "HTTP server"
STORE = "store"
RAFT = "Raft"
WAL = "WAL"
SNAPSHOT = "snapshot"
PARTS = {
    HTTP: "talks to clients",
    STORE: "holds the keys",
    RAFT: "agrees on the order of writes",
    WAL: "keeps the log on disk",
    SNAPSHOT: "is a copy of the store on disk",
}
"""From the client's side down to the disk."""

COLUMNS = ("",) * 8
"""A tile's column is its place on the path. A write at a follower needs them all."""

RESULT = "result"
"""The ID of the tile on the client's row."""

MAX_PEERS = 2

MAX_ENTRIES = 6
BRIEF_PURPOSES = {
    HTTP: ("for clients",),
    STORE: ("the keys",),
    RAFT: ("orders the writes", "orders writes", "the log"),
    WAL: ("the log on disk", "saves the log", "saved log"),
    SNAPSHOT: ("the store on disk", "saves the store", "saved keys"),
}

ERASED = Text("erased by the crash", "bad")
NO_KEYS = Text("no keys", "muted")
NO_SNAPSHOT = Text("none yet", "muted")
"""The member has no snapshot, and none is planned."""

DUE_NOW = Text("due now", "active")
"""A new snapshot is not on disk yet."""


def stage_id(row: str, verb: str) -> str:
    """The ID of a stage's tile."""
    return f"{row} {verb}"


def describe_state(term: int, vote: int) -> str:
    """A term and a vote, in the lower border of a box."""
    return f"term {term}, vote {member_name(vote)}" if vote else f"term {term}, no vote"
