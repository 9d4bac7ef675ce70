"""The words on arrows and notes. Paper has no meter beside them, and no help for a symbol."""

from collections.abc import Iterator, Sequence

from learnetcd.view_model.labels import Label, fit_label
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import Arrow, Note
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import Change
from learnetcd.views.figures.sequence.glosses import Gloss, entry_glosses
from learnetcd.views.figures.sequence.remarks import author_labels
from learnetcd.views.figures.sequence.shapes import without_symbol
from learnetcd.views.figures.sequence.steps import changes_in

MAX_LABEL_LENGTH = 32
UNNAMED = "client"
"""The lane that all clients without a name share."""

ROUNDS = {"heartbeat": "{count} heartbeats", "heartbeat-reply": "replies"}
"""For an arrow that stands for many. A times sign would look like the cross of a loss."""

PURPOSE_GLOSSES = {"probe": Gloss.PROBE, "pre-vote": Gloss.PRE_VOTE, "read-index": Gloss.READ_INDEX}
NOTE_GLOSSES = {
    "timed-out": Gloss.TIMEOUT,
    "forced": Gloss.TIMEOUT,
    "pre-campaigned": Gloss.TIMEOUT,
    "ignored": Gloss.IGNORED,
    "has-newer-log": Gloss.NEWER_LOG,
    "appended": Gloss.APPENDED,
}


class Wording:
    """Words the marks of one scene, given its beats from the opening on."""

    abbreviates = True
    """Whether crowded notes lose words, so that they can share a row and fit on a page."""
    max_label_length = MAX_LABEL_LENGTH
    votes_are_saved = True
    """Whether a vote's note includes its fsync, which the run then does not report."""

    def __init__(self, beats: Sequence[Beat]) -> None:
        self._changes = {change.id: change for change in changes_in(*beats)}
        self._shows_terms = beats[0].after.shows_terms
        clients = (client for beat in beats for client in beat.after.clients)
        self.stale = {f"response-{client.id}" for client in clients if client.state == "stale"}
        """The IDs of the responses to stale reads."""

    def of_arrow(self, arrow: Arrow) -> str:
        """A message's label."""
        if arrow.repeats > 1 and arrow.kind in ROUNDS:
            return ROUNDS[arrow.kind].format(count=arrow.repeats)
        # A scene that hides terms is for beginners, who know only one kind of read.
        read_kind = arrow.content.read_kind if self._shows_terms else ""
        remark = "(stale)" if arrow.id in self.stale else arrow.remark
        return f"{read_kind} {self._of_content(arrow)} {remark}".strip()

    def _of_content(self, arrow: Arrow) -> str:
        content = arrow.content
        if words := Gist(content.purpose, content.log_index).spelled_out:
            return words
        if content.names_request and arrow.receiver != UNNAMED:  # its lane says whose it is
            return _fit(content.result, self.max_label_length)
        return Gist(arrow.kind).spelled_out or _fit(arrow.label, self.max_label_length)

    def of_note(self, note: Note, beat: Beat) -> str:
        """A note's text, with the count that decided it."""
        change = self._changes[note.id]
        if change.indexes:
            words = self._of_entries(note, change)
            return f"{words}: {change.tally}" if change.tallies else words
        term = change.term if self._shows_terms else 0
        match note.kind:
            case "gave-up" if any(cause.startswith("rejection-") for cause in change.causes):
                return "loses: no majority"
            case "elected" if change.tallies:
                result = f"wins term {term}" if term else "elected"
                return f"{result}: {change.tally} votes"
            case "confirmed-read" if _is_confirmed_by_peers(change):
                return f"{change.tally} confirm the leader"
            case "confirmed-read" if change.tallies:
                return "trusts its clock, asks nobody" if change.by_lease else "asks nobody"
            case "reconfigured" if change.tallies:
                return "a majority is " + " and ".join(map(str, change.tallies))
            case "started" if _has_run_before(note, beat):
                return "restarts, reads its disk"
            case "forced" | "stepped-down":
                return f"{note.short_text}: term {term}" if term else note.short_text
            case "timed-out" if not self._shows_terms:
                return note.short_text
            case "paused" if isinstance(note.party, int):  # the author may say what it stands for
                return dict(author_labels(beat)).get(beat.after.name(note.party), note.short_text)
            case "no-response" if note.party != UNNAMED:
                return note.short_text
        return _fit(note.text)

    def _of_entries(self, note: Note, change: Change) -> str:
        count = len(change.indexes)
        if note.kind == "saved" and count > 1:
            return f"{note.short_text} {count} entries"
        words = without_symbol(note.words)
        if note.kind == "learned-commit":
            words = "commits up to" if count > 1 else "commits"
        # Without quotes, `commits add S2` would read as a sentence.
        entry = Label("“", note.object, "”") if " " in change.object else note.object
        return _fit(Label(words, " ", entry))

    def glosses(self, mark: Arrow | Note) -> Iterator[Gloss]:
        """What the key must say about a mark's words."""
        if isinstance(mark, Arrow):
            if mark.content.purpose in PURPOSE_GLOSSES:
                yield PURPOSE_GLOSSES[mark.content.purpose]
            elif mark.content.names_request and mark.receiver == UNNAMED:
                yield Gloss.SHARED_LANE
            elif mark.kind == "entry":
                yield from entry_glosses(mark.label)
        elif mark.kind in NOTE_GLOSSES:
            yield NOTE_GLOSSES[mark.kind]
        elif mark.kind == "confirmed-read" and _is_confirmed_by_peers(self._changes[mark.id]):
            yield Gloss.READ_TALLY

    def is_on_disk(self, note: Note) -> bool:
        """Whether a note gets the symbol of an fsync."""
        if note.kind == "saved":
            return not self._changes[note.id].is_faked
        return note.kind == "voted" and self.votes_are_saved

    def is_candidacy(self, note: Note) -> bool:
        """Whether a member votes for itself. A forced pre-vote has no term, and is no vote."""
        if note.kind == "forced":
            return bool(self._changes[note.id].term)
        return note.kind in ("timed-out", "campaigned")


def network_words(backdrop: Backdrop, order: Sequence[int], *, heals: bool = False) -> str:
    """`partition: S2 | S1 S3`, `no link: S2 to S1`, or `network healed`."""
    faults = [backdrop.describe_partition(order)]
    if links := ", ".join(backdrop.describe_cuts(" to ")):
        faults.append(f"no link: {links}")
    words = ", ".join(filter(None, faults))
    if not words:
        return "network healed"
    return f"some links healed; now {words}" if heals else words


def _is_confirmed_by_peers(read: Change) -> bool:
    return not read.by_lease and any(tally.counted > 1 for tally in read.tallies)


def _has_run_before(start: Note, beat: Beat) -> bool:
    down = (
        member
        for member in beat.before.members
        if not (member.up or member.is_new or member.membership)
    )
    return any(member.id == start.party and member.term for member in down)


def _fit(words: str, length: int = MAX_LABEL_LENGTH) -> str:
    return fit_label(without_symbol(words), length)
