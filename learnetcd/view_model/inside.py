"""The parts of a member, and what the picture Inside says of them, in both editions."""

from collections.abc import Sequence

from learnetcd.util.text import member_name
from learnetcd.view_model.facts.boards import format_contents
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import COMMITTED_MARK, Summary, Text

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

KEYS_WIDTHS = (18, 13, 10, 5)
"""The cells that a peer has for its keys, in each size of the map."""

NOT_SYNCED = Text("not synced yet", "active")
SKIPPED = Text("read skips it", "muted")
ERASED = Text("erased by the crash", "bad")
NO_KEYS = Text("no keys", "muted")
NO_SNAPSHOT = Text("none yet", "muted")
"""The member has no snapshot, and none is planned."""

DUE_NOW = Text("due now", "active")
"""A new snapshot is not on disk yet."""


def stage_id(row: str, verb: str) -> str:
    """The ID of a stage's tile."""
    return f"{row} {verb}"


def describe_state(term: int, vote: int) -> tuple[str, ...]:
    """A term and a vote, for the lower border of a box."""
    voted = f"vote {member_name(vote)}" if vote else "no vote"
    return f"term {term}, {voted}", f"term {term}"


def summarize_log(last_index: int, commit_index: int, last_command: str) -> Summary:
    """All of a peer's log, including what a snapshot has replaced: `1-2 ✓ 3: x=1`."""
    if not last_index:
        return Summary("log", ("empty",), "muted")
    committed = _span(range(1, commit_index + 1)) + COMMITTED_MARK
    pending = range(commit_index + 1, last_index + 1)
    if not pending:
        return Summary("log", (committed,))
    # Uncommitted entries can differ between members, so the last one is named if it fits.
    whole = _span(range(1, last_index + 1))
    values = (Label(whole, ": ", last_command), whole)
    if not commit_index:
        return Summary("log", values)
    return Summary("log", (Label(f"{committed} {_span(pending)}: ", last_command), *values))


def summarize_keys(keys: Sequence[str]) -> Summary:
    """As many of a peer's keys as fit."""
    if not keys:
        return Summary("keys", ("none",), "muted")
    return Summary("keys", tuple(format_contents(keys, width) for width in KEYS_WIDTHS))


def summarize_wal(indexes: range) -> Summary:
    """The entries that are safely in a peer's WAL."""
    if not indexes:
        return Summary(WAL, ("empty" if indexes.start == 1 else "compacted",), "muted")
    return Summary(WAL, (_span(indexes),))


def _span(indexes: range) -> str:
    return f"{indexes[0]}\N{EN DASH}{indexes[-1]}" if len(indexes) > 1 else str(indexes.start)
