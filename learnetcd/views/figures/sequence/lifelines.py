"""The vertical lines of a sequence diagram: the lanes, and the walls of a partition."""

from collections.abc import Iterator, Mapping
from itertools import groupby

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.model import Note
from learnetcd.view_model.layout.diagram.order import walls
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.occurrences import Party
from learnetcd.views.figures.images.board_layout import between
from learnetcd.views.figures.images.colors import DIM, FAULT, INK, LEADER, OUTLINES, VOTE, WHITE
from learnetcd.views.figures.sequence.shapes import line, rectangle
from learnetcd.views.figures.svg import Markup

PLAIN = "follower or client"
DOWN = "not running"
WALL = "partition, which clients can cross"
BARS = {"leader": (LEADER, INK), "candidate": (WHITE, VOTE), WALL: (OUTLINES[FAULT].light, None)}
"""The fill and the edge of each look that is a bar."""

STARTS_CANDIDACY = ("timed-out", "forced", "campaigned")
ENDS_CANDIDACY = ("elected", "gave-up", "followed", "voted", "crashed", "stepped-down")


class Lifelines:
    """Records how the lines look at each height, and draws them in the end."""

    def __init__(self, x: Mapping[Party, float], end: Frame) -> None:
        self._x = x
        self._end = end
        self._candidates: set[Party] = set()
        self._looks: list[tuple[float, dict[float, str]]] = []
        """From each height on, the look of each line, by its x coordinate."""

    def show_frame(self, frame: Frame, y: float) -> None:
        """Continue with the roles and the network of a frame."""
        self._candidates = {member.id for member in frame.members if member.role == "candidate"}
        self.show(Backdrop.of(frame).including(self._end), y)

    def follow(self, note: Note) -> None:
        """Keep track of the candidates, which a backdrop does not know."""
        if note.kind in STARTS_CANDIDACY:
            self._candidates.add(note.party)
        elif note.kind in ENDS_CANDIDACY:
            self._candidates.discard(note.party)

    def show(self, backdrop: Backdrop, y: float) -> None:
        """Continue with a backdrop."""
        looks = {
            x: "candidate" if lane in self._candidates else PLAIN for lane, x in self._x.items()
        }
        for lifeline in backdrop.lifelines:
            if lifeline.process != "running":
                looks[self._x[lifeline.member]] = DOWN
            elif lifeline.leads:
                looks[self._x[lifeline.member]] = "leader"
        self._looks.append((y, looks | dict.fromkeys(self.walls(backdrop), WALL)))

    def walls(self, backdrop: Backdrop) -> list[float]:
        """The x coordinates of a partition's walls."""
        order = [lane for lane in self._x if isinstance(lane, int)]
        return [(self._x[a] + self._x[b]) / 2 for a, b in walls(order, backdrop)]

    def draw(self) -> Iterator[Markup]:
        """Draw each line down to the latest height."""
        for x in sorted({x for _, looks in self._looks for x in looks}):
            history = [(y, looks.get(x)) for y, looks in self._looks]
            starts = [next(same) for _, same in groupby(history, lambda state: state[1])]
            for (top, look), (bottom, _) in zip(starts, [*starts[1:], history[-1]], strict=True):
                if look:
                    yield _stretch(look, x, top, bottom)

    def key(self) -> dict[str, Markup]:
        """A sample of each look that needs explaining."""
        used = {look for _, looks in self._looks for look in looks.values()}
        return {look: _stretch(look, 2, -4, 4) for look in (*BARS, DOWN) if look in used}


def _stretch(look: str, x: float, top: float, bottom: float) -> Markup:
    if look in BARS:
        return rectangle(between(x - 2, top, x + 2, bottom), *BARS[look])
    return line((x, top), (x, bottom), DIM, 0.7, "0.8 2.4" if look == DOWN else None)
