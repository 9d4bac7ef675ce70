"""Members in the ring: a circle with name, role and term, surrounded by the timer and votes.

      follows S2                 the arc shrinks until the timer fires; all arcs share one
election fires in 820 ms         scale, so the shortest fires first
       ╭──────╮
      │  ● S1  │                 symbol, name, role and term; a star marks what changed
      │follower│                 in the last step
      │ term 2 │
       ╰[vote S2]                its vote in this term; a candidate has a tag per voter
"""

from __future__ import annotations

from learnetcd.core.tracing import member_name
from learnetcd.figures.geometry import BOTTOM, MAX_LABELED_MEMBERS, SMALL, TOP, member_radius
from learnetcd.figures.svg import (
    Markup,
    Point,
    draw_text,
    element,
    filled,
    group,
    opaque_box,
    outlined,
    points_text,
    polygon,
    width_of,
)
from learnetcd.figures.symbols import (
    CRASHED,
    ROLES,
    VOTES,
    role_details,
    role_label,
    timer_text,
    votes_text,
)
from learnetcd.session.views import ClusterView, MemberView

LINE_HEIGHT = 15

NARROW_TAG = 30
"""The width of a tag that has room for a vote, but not for the voter's name."""

VOTE_COLORS = {True: "candidate", False: "ink", None: "dim"}
"""The colors of a granted, a rejected and a pending vote."""


def draw_members(view: ClusterView, positions: dict[int, Point], selected: int) -> Markup:
    """Draw all members."""
    longest = max((member.timer.full_ms for member in view.members if member.timer), default=1)
    shapes = (
        MemberShape(member, positions, longest, is_selected=member.id == selected)
        for member in view.members
    )
    return Markup("".join(shape.draw() for shape in shapes))


class MemberShape:
    """One member of the ring."""

    def __init__(
        self, view: MemberView, positions: dict[int, Point], longest: int, *, is_selected: bool
    ) -> None:
        self.view = view
        self.at = positions[view.id]
        self.longest = longest
        """The longest timeout of any member, in ms, which is drawn as a full circle."""
        self.is_selected = is_selected
        self.count = len(positions)
        self.radius = member_radius(self.count)
        _, y = self.at
        self.is_above = y < (TOP + BOTTOM) / 2 and self.count > 2
        """Whether its labels go above it, away from the middle of the ring."""

    def draw(self) -> Markup:
        """Draw the member; later elements cover earlier ones."""
        view = self.view
        background = filled("circle", "paper", r=self.radius + 11)
        parts = [
            background,
            self.body(),
            self.timer(),
            self.name(),
            self.draw_vote_tag(),
            self.draw_side_labels(),
        ]
        if self.is_selected:
            parts.append(self.draw_selection_marker())
        if view.votes:
            parts.append(self.tally())
        return group(
            *parts,
            tip=f"{view.name}, {role_label(view)}, term {view.term}",
            transform=f"translate({points_text(self.at)})",
            data_id=f"member-{view.id}",
            data_target=f"member {view.id}",
            class_="member",
        )

    @property
    def color(self) -> str:
        """The color for the member's role."""
        return self.view.role.removeprefix("pre-")

    def change_marker(self, field: str) -> str:
        """Return a star if this field changed in the last step."""
        return "*" if field in self.view.changed else ""

    def body(self) -> Markup:
        """Draw the circle, which is thick for a leader and dotted for a member that is down."""
        edge = 4 if self.view.role == "leader" else 2
        dash = None if self.view.alive else "3 5"
        return outlined(
            "circle", self.color, 0.1, r=self.radius, stroke_width=edge, stroke_dasharray=dash
        )

    def name(self) -> Markup:
        """Draw the role symbol, name and term, and the role's name if there is room."""
        view = self.view
        _, shape = ROLES[view.role]
        is_small = self.count > MAX_LABELED_MEMBERS
        name_y = -12 if is_small else -16
        term_y = 7 if is_small else 20
        name = draw_text(0, name_y, f"{shape} {view.name}", self.color, at="middle", size=17)
        term = f"{self.change_marker('term')}term {view.term}"
        role = f"{self.change_marker('role')}{role_label(view)}"
        parts = [
            element("g", name, font_weight="bold"),
            draw_text(0, term_y, term, at="middle", size=SMALL),
        ]
        if not is_small:
            parts.append(draw_text(0, 3, role, self.color, at="middle", size=SMALL))
        return Markup("".join(parts))

    def draw_selection_marker(self) -> Markup:
        """Draw the marker for the selected member."""
        x = -self.radius - 15
        return polygon([(x, 0), (x - 11, -8), (x - 11, 8)], "durable")

    def timer(self) -> Markup:
        """Draw the time until the timer fires as an arc, clockwise from the top."""
        view = self.view
        radius = self.radius + 7
        track = outlined("circle", "rule", r=radius)
        if view.timer is None:
            return track
        remaining = min(1.0, view.timer.fires_in_ms / max(1, self.longest))
        color = "leader" if view.timer.kind == "heartbeat" else "candidate"
        arc = outlined(
            "circle",
            color,
            r=radius,
            transform="rotate(-90)",
            stroke_width=6,
            pathLength=100,
            stroke_dasharray="100 100",
            stroke_dashoffset=100 * (1 - remaining),
            data_id=f"timer-{view.id}",
        )
        return group(track, arc, tip=timer_text(view), data_target=f"timer {view.id}")

    def draw_vote_tag(self) -> Markup:
        """Draw this term's vote on the rim of the circle."""
        if not self.view.vote:
            return Markup()
        text = f"{self.change_marker('vote')}vote {member_name(self.view.vote)}"
        return group(
            *draw_tag(0, self.radius, width_of(text, 11) + 12, text, "follower", rim=8),
            data_target=f"vote {self.view.id}",
        )

    def draw_side_labels(self) -> Markup:
        """Draw the votes or leader, and the timer: above the upper members, below the others."""
        labels = self._side_labels()
        if self.is_above:
            top = -self.radius - 22 - LINE_HEIGHT * (len(labels) - 1)
        else:
            top = self.radius + 22
        lines = [
            draw_text(0, top + LINE_HEIGHT * row, text, color, at="middle", size=SMALL)
            for row, (text, color) in enumerate(labels)
        ]
        return Markup("".join(lines))

    def _side_labels(self) -> list[tuple[str, str]]:
        """Return the text and the color of each line."""
        view = self.view
        is_short = self.count >= MAX_LABELED_MEMBERS
        if not view.alive:
            text = "crashed" if is_short else CRASHED
            return [(text, "fault")]
        labels = []
        if view.votes:
            labels.append((votes_text(view), "follower"))
        elif self.count <= MAX_LABELED_MEMBERS:
            labels.append((role_details(view), "follower"))
        labels.append((timer_text(view, short=is_short), "dim"))
        return labels

    def tally(self) -> Markup:
        """Draw a tag for each voter: granted, rejected or pending."""
        votes = self.view.votes
        width = self._tally_tag_width()
        y = -self.radius - 56 if self.is_above else self.radius + 56
        tags = []
        for index, (voter, vote) in enumerate(votes):
            x = width * (index + 0.5 - len(votes) / 2)
            text = VOTES[vote]
            if width > NARROW_TAG:
                text = f"{member_name(voter)} {text}"
            dash = "2 3" if vote is None else ""
            tags += draw_tag(x, y, width - 4, text, VOTE_COLORS[vote], dash=dash)
        return group(*tags, data_target=f"vote {self.view.id}")

    def _tally_tag_width(self) -> int:
        if len(self.view.votes) <= 3:
            return 48
        return 43 if self.count <= MAX_LABELED_MEMBERS else NARROW_TAG


def draw_tag(
    x: float, y: float, width: float, text: str, color: str, rim: float = 3, dash: str = ""
) -> list[Markup]:
    """Draw text on a small tag, whose corners have the radius `rim`."""
    bounds = {"x": x - width / 2, "y": y - 9, "width": width, "height": 18}
    box = opaque_box(color, dash=dash, rx=rim, **bounds)
    return [box, draw_text(x, y, text, color, at="middle", size=11)]
