"""The words of a folded run. It names the writes, because a count would include hidden no-ops."""

from collections import Counter
from collections.abc import Iterator, Sequence

from learnetcd.view_model.labels import Label, fit_label
from learnetcd.view_model.labels.entries import is_no_op
from learnetcd.view_model.layout.diagram.model import Arrow, Note
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.occurrences import Change, Party, Transit
from learnetcd.views.figures.any_run.excerpt import Excerpt
from learnetcd.views.figures.any_run.passes.joining import has_request, is_housekeeping
from learnetcd.views.figures.sequence.glosses import Gloss
from learnetcd.views.figures.sequence.lanes import Lanes
from learnetcd.views.figures.sequence.shapes import width_of, without_symbol
from learnetcd.views.figures.sequence.steps import Band, occurrences_of, sent_in
from learnetcd.views.figures.sequence.wording import Wording

MAX_SUBJECT_LENGTH = 10
"""With more, the labels of two acknowledgments collide at a leader between narrow lanes."""
NOTE_ROOM = 90
ARROW_ROOM = 72
"""For the entries in a note and on an arrow, in points."""


class RunWording(Wording):
    """Words the marks of a run without an author."""

    abbreviates = False
    max_label_length = 52

    def __init__(
        self, beats: Sequence[Beat], bands: Sequence[Band], lanes: Lanes, excerpt: Excerpt
    ) -> None:
        super().__init__(beats)
        self.votes_are_saved = excerpt.votes_are_saved
        self.stale.update(excerpt.stale)
        self._names = lanes.names
        self._labels = {label for change in self._changes.values() for label in change.entries}
        self._requests = {
            sent.id: sent.label for sent in sent_in(*beats) if isinstance(sent.sender, str)
        }
        marks = [mark for band in bands for mark in band.marks if isinstance(mark, Arrow | Note)]
        drawn = [self._changes[mark.id] for mark in marks if isinstance(mark, Note)]
        self._ambiguous = _ambiguous_labels(drawn)
        self.shows_indexes = (
            excerpt.starts_at_table
            or bool(self._ambiguous)
            or _is_about_positions(marks, drawn, beats[-1].after)
        )
        """Whether the story depends on the positions of entries."""
        if excerpt.starts_at_table:
            self._ambiguous |= self._labels
        self._subjects = dict(self._find_subjects(beats))
        self._rejected = dict(_rejected_messages(beats))
        self._too_late = set(_late_acknowledgments(beats))

    def of_arrow(self, arrow: Arrow) -> str:
        """A message's label, and why it has no effect, since no author's caption says so."""
        words = super().of_arrow(arrow)
        if arrow.ending == "arrives" and arrow.id in self._too_late:
            return f"{words} (too late)"
        return f"{words} (held)" if arrow.ending == "held" else words

    def _of_content(self, arrow: Arrow) -> str:
        content = arrow.content
        if entries := content.entries:
            # Only the label tells a promotion from an addition.
            entries = entries if len(entries) > 1 else (arrow.label,)
            return self._list(self._numbered(entries, content.indexes), content.indexes, ARROW_ROOM)
        if arrow.kind == "reject" and content.log_index:
            return f"no match at #{content.log_index}"
        if (
            arrow.id in self._rejected and arrow.kind == "heartbeat"
        ):  # its commit index has no effect
            return f"have entry #{self._rejected[arrow.id]}?"
        if content.purpose == "probe":
            return f"have entry #{content.log_index}?"
        words = super()._of_content(arrow)
        if subject := self._subjects.get(arrow.id):
            return f"{words} {subject}"
        if arrow.ending == "lost" and arrow.content.purpose == "forward":
            return f"{words} to {self._names[arrow.receiver]}"  # it may end far from there
        return words

    def of_note(self, note: Note, beat: Beat) -> str:
        """A note's text. A client may have sent its request many steps before it gives up."""
        causes = self._changes[note.id].causes
        if note.kind == "no-response" and (
            ids := [cause for cause in causes if cause in self._requests]
        ):
            return f"{note.short_text} to {self._fit(self._requests[ids[-1]], NOTE_ROOM)}"
        if note.kind == "took-snapshot":
            return f"snapshot at #{note.object}"
        return super().of_note(note, beat)

    def _of_entries(self, note: Note, change: Change) -> str:
        if not change.entries:
            return super()._of_entries(note, change)
        is_copy = note.kind in ("appended", "saved")
        labels = self._numbered(change.entries, change.indexes)
        entries = self._list(labels if is_copy else _named(labels), change.indexes, NOTE_ROOM)
        match note.kind:
            case "committed" if is_no_op(change.object) and has_request(change):
                return f"commits its no-op, and so {entries}"
            case "learned-commit":
                return f"learns: {entries} committed"
            case "lost-entries":
                return f"loses {entries}: not on disk"
        return f"{without_symbol(note.short_text)} {entries}"

    def glosses(self, mark: Arrow | Note) -> Iterator[Gloss]:
        """What the key must say about a mark's words."""
        yield from super().glosses(mark)
        if mark.kind == "saved" and any(map(is_no_op, self._changes[mark.id].entries)):
            yield Gloss.NO_OP
        elif mark.kind == "saved" and Label(self._changes[mark.id].object).verb == "txn":
            yield Gloss.TRANSACTION
        elif mark.kind == "aborted-transfer":
            yield Gloss.TRANSFER
        elif mark.kind == "no-response":
            yield Gloss.NO_RESPONSE
        elif mark.id in self._too_late:
            yield Gloss.TOO_LATE

    def _numbered(self, labels: Sequence[str], indexes: range) -> Sequence[str]:
        """Add their indexes to the entries that look like others, and hide the internal ones."""
        if self.shows_indexes and len(labels) == len(indexes):
            labels = [
                Label(label, f" #{index}") if label in self._ambiguous or is_no_op(label) else label
                for label, index in zip(labels, indexes, strict=True)
            ]
        return [
            label for label in labels if is_no_op(label) or not is_housekeeping(label)
        ] or labels

    def _find_subjects(self, beats: Sequence[Beat]) -> Iterator[tuple[str, str]]:
        """The IDs of the messages that report an fsync or a commit, each with that entry."""
        labels: dict[tuple[str, Party, int], str] = {}
        for item in occurrences_of(*beats):
            match item:
                case Change(kind="saved" | "committed") if item.entries:
                    entries = self._numbered(item.entries, item.indexes)
                    if item.kind == "committed":
                        entries = _named(entries)
                    labels[item.kind, item.party, item.indexes[-1]] = entries[-1]
                case Transit(phase="sent") if (
                    item.kind == "ack" or item.content.purpose == "commit"
                ):
                    reported = "saved" if item.kind == "ack" else "committed"
                    label = labels.get((reported, item.sender, item.content.log_index), "")
                    if len(label) <= MAX_SUBJECT_LENGTH:
                        yield item.id, label

    def _list(self, entries: Sequence[str], indexes: range, room: float) -> str:
        """`no-op, x=1, x=2`. Without room, the no-ops go first, and then the middle."""
        if self.shows_indexes and len(indexes) > 1 and width_of(", ".join(entries)) > room:
            return f"entries #{indexes[0]} to #{indexes[-1]}"
        named = _named(entries)
        for listed in (", ".join(entries), ", ".join(named)):
            if width_of(listed) <= room:
                return listed
        if len(named) == 1:
            return self._fit(named[0], room)
        ends = (self._fit(label, 0.6 * room) for label in (named[0], named[-1]))
        return ", ".join(ends) if len(named) == 2 else " … ".join(ends)

    def _fit(self, label: str, room: float) -> str:
        return fit_label(label, room, self._labels, width_of)


def _is_about_positions(marks: Sequence[Arrow | Note], drawn: Sequence[Change], end: Frame) -> bool:
    return (
        any(member.snapshot_index for member in end.members)
        or any(mark.kind in ("reject", "has-newer-log", "discarded", "violated") for mark in marks)
        or any(is_no_op(label) for change in drawn for label in change.entries)
    )


def _named(entries: Sequence[str]) -> Sequence[str]:
    """The entries of requests, or else one no-op."""
    return [label for label in entries if not is_no_op(label)] or entries[-1:]


def _ambiguous_labels(changes: Sequence[Change]) -> set[str]:
    """The labels of entries at more than one index, such as a write and its retry."""
    entries = {
        pair for change in changes for pair in zip(change.entries, change.indexes, strict=False)
    }
    labels = Counter(label for label, _ in entries if not is_housekeeping(label))
    return {label for label, number in labels.items() if number > 1}


def _rejected_messages(beats: Sequence[Beat]) -> Iterator[tuple[str, int]]:
    """The ID of each, with the index at which the logs do not match."""
    ids: dict[str, str] = {}
    for item in occurrences_of(*beats):
        match item:
            case Transit(phase="arrived"):
                ids |= dict.fromkeys(item.names, item.id)
            case Transit(kind="reject", phase="sent"):
                yield from (
                    (ids[cause], item.content.log_index) for cause in item.causes if cause in ids
                )


def _late_acknowledgments(beats: Sequence[Beat]) -> Iterator[str]:
    """The IDs of those that reach a member that no longer leads."""
    leaders: set[Party] = {
        member.id for member in beats[0].after.members if member.role == "leader"
    }
    for item in occurrences_of(*beats):
        match item:
            case Change(kind="elected"):
                leaders.add(item.party)
            case Change(kind="stepped-down" | "crashed" | "stopped"):
                leaders.discard(item.party)
            case Transit(kind="ack", phase="arrived") if item.receiver not in leaders:
                yield item.id
