"""The line below a caption, which explains the box that Inside has just lit, or else a term."""

from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_read, skips_log
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import StepVerb

TERMS: dict[StepVerb, str] = {
    "respond": "The HTTP server does not wait for the other members to apply the write.",
    "apply": "A committed entry is final. The store, which clients read, only now gets it.",
    "append": "The log is the numbered list of writes. Raft copies it to every member.",
    "fsync": "The WAL (write-ahead log) is the log on disk. An fsync waits for the disk.",
    "receive": "The HTTP server has parsed the request. Press → to follow it, box by box.",
}
"""A step can reach several boxes. The first of these then counts."""

READ_TERMS: dict[StepVerb, str] = {
    "catch up": "The read index is the last entry that the read must see in the store.",
    "ask": "A read appends nothing and waits for no disk. It only needs a current leader.",
}

RECOVERY_TERMS: dict[StepVerb, str] = {
    "load": "The snapshot restores the store. Later entries wait until they are committed.",
    "read": "The WAL restores the log, the term and the vote, but not the commit index.",
    "install": "The store is replaced only now that the snapshot is on disk.",
    "apply": "The store is rebuilt by applying the committed entries again, in order.",
    "fetch": "The leader keeps sending what a follower lacks, until that is acknowledged.",
}
SNAPSHOT = "This edition keeps the snapshot in its WAL's file, in place of the old entries."

APPEND_ENTRIES = "AppendEntries is Raft's name for the message that carries entries."
ACK = "The leader counts a copy only when its acknowledgment (ack) arrives."
WORDS = {
    "AppendEntries": APPEND_ENTRIES,
    "fsync": "An fsync waits until what was written is safely on the disk.",
}
"""The words in captions that a newcomer does not know."""


def explain_box(beat: Beat, now: Moment) -> str:
    """The line for a beat that has a board, or ""."""
    board, before = beat.board, beat.board_before
    if not (board and before):
        return ""
    verbs = {tile.verb for tile in board.tiles if tile not in before.tiles}
    if board.is_recovery:
        return next((text for verb, text in RECOVERY_TERMS.items() if verb in verbs), "")
    if not board.request:
        return SNAPSHOT if "save" in verbs else ""
    request = now.requests[board.request - 1]
    if is_read(request.message):
        return next((text for verb, text in READ_TERMS.items() if verb in verbs), "")
    if request.verb != "put" or skips_log(request.message):
        return ""
    if beat.topic == "received":
        return APPEND_ENTRIES
    if beat.topic == "stored":
        return ACK
    return next((text for verb, text in TERMS.items() if verb in verbs), "")


def explain_word(beat: Beat) -> str:
    """The line for a caption that has one of the `WORDS`, or ""."""
    return next((text for word, text in WORDS.items() if word in beat.caption), "")
