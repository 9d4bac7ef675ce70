"""The words of a folded run. It names the writes, because a count would include hidden no-ops."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from learnetcd.stepping.labels import fit_label
from learnetcd.stepping.labels.entries import is_no_op
from learnetcd.stepping.stage import Beat
from learnetcd.stepping.stage.diagram.model import Arrow, Note
from learnetcd.stepping.stage.occurrences import Change, Party, Transit
from learnetcd.views.figures.any_run.editing import has_request
from learnetcd.views.figures.whole_scene.shapes import without_symbol
from learnetcd.views.figures.whole_scene.wording import MAX_LABEL_LENGTH, Wording

MAX_ACKNOWLEDGED_LENGTH = 8


class RunWording(Wording):
    """Words the marks of a run without an author."""

    abbreviates = False

    def __init__(self, beats: Sequence[Beat], *, votes_are_saved: bool) -> None:
        super().__init__(beats)
        self.votes_are_saved = votes_are_saved
        self._labels = {label for change in self._changes.values() for label in change.entries}
        self._acknowledged = dict(_acknowledged_entries(beats))
        self._name = beats[-1].after.name

    def of_arrow(self, arrow: Arrow) -> str:
        """A message's label. No caption explains why a held one stays where it is."""
        words = super().of_arrow(arrow)
        return f"{words} (held)" if arrow.ending == "held" else words

    def _of_content(self, arrow: Arrow) -> str:
        if len(arrow.content.entries) > 1:
            return self._list(arrow.content.entries)
        words = super()._of_content(arrow)
        match arrow:
            case Arrow(kind="ack") if arrow.id in self._acknowledged:
                return f"{words} {self._acknowledged[arrow.id]}"
            case Arrow(ending="lost", receiver=int(leader)) if arrow.content.purpose == "forward":
                return f"{words} to {self._name(leader)}"  # it may end at a wall, far from there
        return words

    def _of_entries(self, note: Note, change: Change) -> str:
        if not change.entries:
            return super()._of_entries(note, change)
        entries = self._list(change.entries)
        match note.kind:
            case "committed" if is_no_op(change.object) and has_request(change):
                return f"commits its no-op, and so {entries}"
            case "learned-commit":
                return f"learns: {entries} committed"
            case "lost-entries":
                return f"loses {entries}: not on disk"
        return f"{without_symbol(note.short_text)} {entries}"

    def _list(self, entries: Sequence[str]) -> str:
        """`x=1, x=2`, or of many `x=1 … x=9`."""
        named = [label for label in entries if not is_no_op(label)] or entries[-1:]
        if len(named) == 1:
            return fit_label(named[0], MAX_LABEL_LENGTH, self._labels)
        if len(listed := ", ".join(named)) <= MAX_LABEL_LENGTH:
            return listed
        ends = (
            fit_label(one, MAX_LABEL_LENGTH // 2, self._labels) for one in (named[0], named[-1])
        )
        return ", ".join(ends) if len(named) == 2 else " … ".join(ends)


def _acknowledged_entries(beats: Sequence[Beat]) -> Iterator[tuple[str, str]]:
    """The ID of each acknowledgment, and the entry that tells it from those of other writes."""
    saved: dict[tuple[Party, int], str] = {}
    for item in (item for beat in beats for item in beat.occurrences):
        match item:
            case Change(kind="saved") if item.indexes:
                # After `saves x=1`, which omits a no-op, `ack no-op` would be a surprise.
                requests = [label for label in item.entries if not is_no_op(label)]
                saved[item.party, item.indexes[-1]] = (requests or [item.object])[-1]
            case Transit(kind="ack", phase="sent"):
                label = saved.get((item.sender, item.content.log_index), "")
                if 0 < len(label) <= MAX_ACKNOWLEDGED_LENGTH:
                    yield item.id, label
