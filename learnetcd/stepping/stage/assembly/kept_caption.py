"""The words and the code of a step, which stay when the user looks at it in another picture.

Each picture divides a run into beats of its own, and words them itself. Without this, a step that
Cluster calls "S3 restarts" would become "Time passes" in Data, above some other function.
"""

from collections.abc import Callable, Hashable
from dataclasses import replace
from typing import NamedTuple

from learnetcd.stepping.session.run_tree import History
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.model import Beat


class KeptCaption(NamedTuple):
    """A beat that the user has read."""

    place: Hashable
    """See `place_in`. The words hold only there."""
    source: tuple[str, int]
    """The picture that has worded it, and that picture's member."""
    beat: Beat
    find_code: Callable[[], CodeView]

    def onto(self, beat: Beat) -> Beat:
        """Another picture's beat, with these words."""
        kept = self.beat
        board = beat.board
        if board and board.is_map and board.tiles and kept.first < beat.first:
            # The words cover earlier steps too, so the whole route is their subject.
            route = [tile.id for tile in board.tiles] + [arrow.id for arrow in board.arrows]
            beat = replace(beat, subjects=tuple(route))
        beat = replace(beat, named_members=kept.named_members)
        return replace(
            beat, caption=kept.caption, why=kept.why, citation=kept.citation, focus=kept.focus
        )


def place_in(history: History) -> Hashable:
    """The current step. After an undo, the same branch may have another decision there."""
    timeline = history.timeline
    decision = timeline.decision(timeline.step) if timeline.step else None
    return id(history), id(history.storyboard), timeline.branch, timeline.step, decision
