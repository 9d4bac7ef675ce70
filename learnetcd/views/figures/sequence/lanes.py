"""The lanes of a sequence diagram: the clients on the left, and then the members."""

from collections.abc import Mapping, Sequence

from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.occurrences import Party
from learnetcd.views.figures.images.colors import DIM, WHITE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.shapes import SMALL_SIZE, rectangle, text, width_of
from learnetcd.views.figures.sequence.sheet import Sheet
from learnetcd.views.figures.sequence.steps import Band, parties

CLIENT_SHARE = 0.6
MIN_WIDTH_FOR_TERM = 56
NAMES_HEIGHT = 11
ROLES_HEIGHT = 12.5


def lane_shares(bands: Sequence[Band], order: Sequence[int]) -> dict[Party, float]:
    """The lanes from left to right, each with its width as a fraction of a member's."""
    used = (party for band in bands for mark in band.marks for party in parties(mark))
    shares: dict[Party, float] = {party: CLIENT_SHARE for party in used if isinstance(party, str)}
    shares.update(dict.fromkeys(order, 1))
    return shares


class Lanes:
    """Divides the part of a sheet that is beside the captions."""

    def __init__(self, sheet: Sheet, shares: Mapping[Party, float], end: Frame) -> None:
        self._sheet = sheet
        self.members = [party for party in shares if isinstance(party, int)]
        self.names = {
            party: party if isinstance(party, str) else end.name(party) for party in shares
        }
        self.width = (sheet.width - sheet.margin) / sum(shares.values())
        """That of a member's lane."""
        self.x: dict[Party, float] = {}
        left = sheet.margin
        for party, share in shares.items():
            self.x[party] = left + share * self.width / 2
            left += share * self.width
        self.middle = (self.x[self.members[0]] + self.x[self.members[-1]]) / 2

    @property
    def has_clients(self) -> bool:
        """Whether any client has a lane."""
        return len(self.x) > len(self.members)

    def x_of_name(self, name: str) -> float:
        """The position of the lane with a name, or else the middle."""
        return next((self.x[party] for party in self.x if self.names[party] == name), self.middle)

    def add_names(self) -> None:
        """Write a row of names."""
        sheet = self._sheet
        for party, x in self.x.items():
            sheet.shapes.append(text((x, sheet.y + 7), self.names[party], size=9, bold=True))
        sheet.y += NAMES_HEIGHT

    def repeat_names(self) -> None:
        """Write the names over the lifelines, in a figure that is longer than a screen."""
        sheet = self._sheet
        for party, x in self.x.items():
            box = PixelBox(x, sheet.y + 7, width_of(self.names[party]) + 8, NAMES_HEIGHT - 1)
            sheet.shapes.append(rectangle(box, WHITE))
        self.add_names()
        sheet.y += 3

    def add_roles(self, frame: Frame) -> None:
        """Write a row with each member's role, and its term if there is room."""
        sheet = self._sheet
        for member in frame.members:
            words = member.status
            if frame.shows_terms and member.up and member.term and self.width > MIN_WIDTH_FOR_TERM:
                words += f", term {member.term}"
            sheet.shapes.append(text((self.x[member.id], sheet.y + 6), words, DIM, size=SMALL_SIZE))
        sheet.y += ROLES_HEIGHT
