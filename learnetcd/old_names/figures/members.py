"""One of the player's members, as a part of a program's own figure."""

from __future__ import annotations

from learnetcd.old_names.figures.ring import with_text_colors
from learnetcd.stepping.session.views import MemberView
from learnetcd.stepping.stage.frames.members import build_member
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.images.stage_sprites import draw_member, draw_timer_arc
from learnetcd.views.figures.images.stage_still import placed
from learnetcd.views.figures.svg import Markup, Point

RADIUS = 41


class MemberShape:
    """One member of the ring."""

    def __init__(
        self, view: MemberView, positions: dict[int, Point], longest: int, *, is_selected: bool
    ) -> None:
        """`longest` is the timeout, in ms, that is drawn as a full circle."""
        self.view = view
        self.at = positions[view.id]
        self.longest = longest
        self.is_selected = is_selected

    def draw(self) -> Markup:
        """Draw the member with its timer."""
        member = build_member(self.view, first=1, last=0, diverges_at=0)
        disc = draw_member(member, RADIUS, shows_term=True, is_subject=self.is_selected)
        timer = draw_timer_arc(RADIUS, (member.timer_ms or 0) / max(1, self.longest))
        return placed(PixelBox(*self.at), with_text_colors(disc), timer)
