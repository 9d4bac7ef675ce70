"""Notes: a change inside a member or a client, in a few words on its lifeline."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from learnetcd.view_model.labels import Label, abbreviation
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.layout.diagram.model import Note, Tone
from learnetcd.view_model.model.occurrences import (
    REMOVALS,
    Change,
    ChangeKind,
    Occurrence,
    Party,
    Transit,
)


class Wording(NamedTuple):
    """How a kind of change is written."""

    words: str
    """What comes before its object."""
    short_text: str
    tone: Tone


WORDINGS: dict[ChangeKind, Wording] = {
    "crashed": Wording("✕ crashed", "crashed", "fault"),
    "stopped": Wording("✕ stopped", "stopped", "fault"),
    "started": Wording("starts", "starts", "plain"),
    "paused": Wording("‖ paused", "paused", "fault"),
    "resumed": Wording("resumes", "resumes", "plain"),
    "queued": Wording("busy: queues it", "queues it", "plain"),
    "dequeued": Wording("handles a queued ack", "queued ack", "plain"),
    "violated": Wording("✗ violates safety", "unsafe", "fault"),
    "cut-off": Wording("cut off", "cut off", "fault"),
    "reconnected": Wording("reconnected", "reconnected", "plain"),
    "timed-out": Wording("times out: term", "times out", "vote"),
    "forced": Wording("forced to time out", "times out", "vote"),
    "campaigned": Wording("starts term", "campaigns", "vote"),
    "pre-campaigned": Wording("times out", "times out", "vote"),
    "voted": Wording("votes for", "votes", "vote"),
    "pre-voted": Wording("would vote for", "pre-votes", "vote"),
    "has-newer-log": Wording("has a newer log", "newer log", "plain"),
    "has-voted": Wording("already voted", "has voted", "plain"),
    "has-leader": Wording("has a leader", "has leader", "plain"),
    "ignored": Wording("ignores", "ignores", "plain"),
    "elected": Wording("★ elected", "elected", "leader"),
    "gave-up": Wording("ends candidacy", "gives up", "plain"),
    "stepped-down": Wording("steps down", "steps down", "plain"),
    "aborted-transfer": Wording("aborts the transfer", "aborts it", "plain"),
    "followed": Wording("follows", "follows", "plain"),
    "entered-term": Wording("enters term", "new term", "plain"),
    "saw-old-term": Wording("ignores old term", "ignores", "plain"),
    "rejected-old-term": Wording("rejects old term", "rejects", "plain"),
    "appended": Wording("appends", "appends", "entry"),
    "saved": Wording("saves", "saves", "entry"),
    "committed": Wording("✓ commits", "✓ commits", "committed"),
    "learned-commit": Wording("learns ✓", "learns ✓", "committed"),
    "discarded": Wording("discards", "discards", "fault"),
    "lost-entries": Wording("loses", "loses", "fault"),
    "took-snapshot": Wording("snapshot at", "snapshot", "entry"),
    "installed-snapshot": Wording("installs snapshot", "installs", "entry"),
    "reconfigured": Wording("new membership", "membership", "plain"),
    "confirmed-read": Wording("✓ read may proceed", "✓ read", "committed"),
    "confirmed-leader": Wording("✓ still leads", "✓ leads", "committed"),
    "dropped-read": Wording("no leader for the read", "no leader", "plain"),
    "dropped-request": Wording("drops the request", "drops it", "fault"),
    "expired": Wording("expired:", "expiry", "plain"),
    "no-response": Wording("no response", "no response", "fault"),
    "refused": Wording("refused", "refused", "fault"),
    "watch-ended": Wording("watch ends", "watch ends", "plain"),
    "unreachable": Wording("?", "no status", "fault"),
    "reachable": Wording("responds", "responds", "plain"),
    "new-cluster": Wording("is in a new cluster", "new cluster", "plain"),
    "lost-leader": Wording("has no leader", "no leader", "plain"),
    "applied": Wording("applies", "applies", "entry"),
    "skipped": Wording("… skipped", "skipped", "fault"),
    "alarm": Wording("✗ alarm", "alarm", "fault"),
    "alarm-cleared": Wording("clears", "no alarm", "plain"),
    "reported-commit": Wording("commits", "commits", "plain"),
    "reported-learning": Wording("learns", "learns", "plain"),
    "added-member": Wording("adds", "adds", "plain"),
    "saw-member-start": Wording("now lists", "lists", "plain"),
    "promoted-member": Wording("promotes", "promotes", "plain"),
    "removed-member": Wording("removes", "removes", "plain"),
}
FAKED_SAVE = Wording("seems to save", "seems to save", "fault")

PRELUDES = ("entered-term", "followed")
"""These go without saying if the member does more in the same step, such as voting."""


def build_note(change: Change, beat: Sequence[Occurrence] = ()) -> Note:
    """Put one of a beat's changes into words."""
    words, short_text, tone = FAKED_SAVE if change.is_faked else WORDINGS[change.kind]
    element = f"member-{change.party}"
    text = change.object
    if change.indexes:
        is_removal = change.kind in REMOVALS
        index = change.indexes[0] if is_removal else change.indexes[-1]
        element = f"entry-{change.party}-{index}"
        more = len(change.indexes) - 1
        if more and not is_removal:
            words += " up to"
        # Every term has a no-op, and "up to get x" reads as if it were a purpose.
        if (is_no_op(text) or Label(text).verb == "get") and _has_other_entries(change, beat):
            text = abbreviation(f"entry {index}", str(index))
        if more and is_removal:
            text = Label(text, abbreviation(f" and {more} more", f" +{more}"))
    return Note(
        id=change.id,
        step=change.step,
        kind=change.kind,
        party=change.party,
        words=words,
        object=text,
        short_text=short_text,
        tone=tone,
        element=element,
    )


def _has_other_entries(change: Change, beat: Sequence[Occurrence]) -> bool:
    """Whether a member changes more than one entry in the step of this change."""
    if change.kind in ("appended", "saved") and len(change.indexes) == 1:
        return False  # that can only be the newest one
    changes = (other for other in (change, *beat) if isinstance(other, Change))
    own = (other for other in changes if (other.party, other.step) == (change.party, change.step))
    return len({index for other in own for index in other.indexes}) > 1


def without_queuing(occurrences: Sequence[Occurrence]) -> tuple[Occurrence, ...]:
    """The occurrences of a round. That a message waits in an inbox shows only in a single step."""
    return tuple(
        item for item in occurrences if not (isinstance(item, Change) and item.kind == "queued")
    )


def implied_changes(beat: Sequence[Occurrence]) -> Iterator[str]:
    """The IDs of a beat's changes that need no note, because the member's others imply them."""
    latest: dict[Party, Change] = {}
    queued: dict[Party, list[str]] = {}
    unsent: set[Party] = set()  # they have sent nothing since their latest change
    for change in beat:
        if isinstance(change, Transit) and change.phase == "sent":
            unsent.discard(change.sender)
        if not isinstance(change, Change):
            continue
        if change.kind == "queued":
            queued.setdefault(change.party, []).append(change.id)
            continue
        if change.kind == "saved":
            yield from queued.pop(change.party, ())  # the wait has ended within the beat
            # Saving a vote or a term is routine, unless a message has left before it.
            if not change.indexes and change.party in unsent:
                yield change.id
                continue
        previous = latest.get(change.party)
        if previous and _implies(change, previous):
            yield previous.id
        if not _is_earlier_commit(change, previous):
            latest[change.party] = change
        unsent.add(change.party)


def _is_earlier_commit(change: Change, previous: Change | None) -> bool:
    """The message with an entry can also bring a commit, between the append and its fsync.

    If that covers the entry itself, the append keeps its note. Otherwise, a follower that catches
    up would seem to learn about entries that it does not have yet.
    """
    if previous is None or (previous.kind, change.kind) != ("appended", "learned-commit"):
        return False
    return not any(index in previous.indexes for index in change.indexes[-1:])


def _implies(change: Change, previous: Change) -> bool:
    if previous.kind == "appended":
        return change.kind == "saved" and previous.indexes[-1] in change.indexes
    if change.kind == "has-newer-log":  # a rejection does not suggest that it has adopted the term
        return False
    return previous.kind in PRELUDES and previous.step == change.step
