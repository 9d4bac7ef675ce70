"""What a sequence diagram is given: steps, and the rows that have been chosen for each.

    Step   2  "S1 and S3 vote for S2."     a beat, with the number that is printed beside it
    Band   the step, and its rows          `vote?` to S1 and S3; two notes; two votes

`whole_scene` and `any_run` each choose these in their own way.
"""

from typing import NamedTuple

from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow, Mark, Note
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.occurrences import Change, Occurrence, Party, Transit
from learnetcd.views.figures.sequence.mentions import Topic, mentions

AFTERMATH = ("learned-commit", "followed", "saw-old-term", "rejected-old-term", "entered-term")
"""The kinds of change that only follow from another, and so rarely deserve a note."""


class Fold(NamedTuple):
    """Beats that get a few lines in place of their rows."""

    summary: tuple[str, ...]
    last_step: int
    """The simulator's step with which they end."""
    ends_at_ms: int


class Step(NamedTuple):
    """A beat with its number in the figure. A scene's opening has the number 0."""

    number: int
    beat: Beat
    is_decisive: bool = False
    """Whether it is emphasized, with a tint and a bold caption."""
    is_written: bool = True
    """Whether an author has chosen it."""
    is_current: bool = False
    """Whether a player is showing it."""
    fold: Fold | None = None
    """The beats with which it begins, if they are folded."""

    @property
    def caption(self) -> str:
        """The words in the margin. Only an author's backticks are markup."""
        if not self.number:
            return "At the start"
        return self.beat.caption.replace("`", "") if self.is_written else self.beat.caption


class Band(NamedTuple):
    """One step and its rows. A row without marks or a wait stands for omitted ones."""

    step: Step
    rows: list[DiagramRow]
    footnote: str = ""
    """What it leaves out."""
    shows_tallies: bool = False
    """Whether it ends with the counts that are short of a majority."""

    @property
    def marks(self) -> list[Mark]:
        """From the top down."""
        return [mark for row in self.rows for mark in row.marks]

    @property
    def notes(self) -> list[Note]:
        """From the top down."""
        return [mark for mark in self.marks if isinstance(mark, Note)]


def is_about_a_count(band: Band) -> bool:
    """Whether a written step is about a count that falls short."""
    kinds = {note.kind for note in band.notes}
    if kinds & {"elected", "committed"}:  # these notes state their own counts
        return False
    if "no-response" in kinds or mentions(Topic.MAJORITY, band.step.beat):
        return True
    only_votes = all(note.tone == "vote" or note.kind == "has-voted" for note in band.notes)
    return band.step.is_decisive and only_votes


def parties(mark: Mark) -> tuple[Party, ...]:
    """The lanes that a mark touches."""
    if isinstance(mark, Arrow):
        return mark.sender, mark.receiver
    return (mark.party,) if isinstance(mark, Note) else ()


def occurrences_of(*beats: Beat) -> list[Occurrence]:
    """All that happens, in order."""
    return [item for beat in beats for item in beat.occurrences]


def changes_in(*beats: Beat) -> list[Change]:
    """What happens inside the members and the clients."""
    return [item for item in occurrences_of(*beats) if isinstance(item, Change)]


def sent_in(*beats: Beat) -> list[Transit]:
    """The messages that leave."""
    transits = (item for item in occurrences_of(*beats) if isinstance(item, Transit))
    return [transit for transit in transits if transit.phase == "sent"]
