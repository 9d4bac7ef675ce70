"""The messages on the ring: where each one rests, and how it is drawn.

A label rests on its link if it can, and otherwise beside it. If one finds no room, all are drawn
smaller. On a link, no label rests ahead of one that will arrive before it. A message that has
arrived has no arrowhead, lies on the rim of its receiver, and says `got`.
"""

import math
from collections.abc import Collection, Iterator, Sequence
from itertools import product

from learnetcd.view_model.focus.key_messages import AT_RECEIVER
from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.model import CLIENT, Frame, Message, badges
from learnetcd.views.figures.images.colors import DIM, ENTRY, GROUND, INK, VOTE, WHITE, WIRE
from learnetcd.views.figures.images.stage_layout import PixelBox, RingLayout, prose_width
from learnetcd.views.figures.images.stage_sprites import (
    BOLD,
    FONT_SIZE,
    SMALL_FONT_SIZE,
    Layer,
    Sprite,
    cross,
    draw_rectangle,
    obstacles,
    text,
)
from learnetcd.views.figures.svg import Markup, element

FULL_HEIGHT = 26
SMALL_HEIGHT = 17
DOT = 10
"""The heights of a message. A dot has no label."""
MAX_CELLS = 16
ARROW = 10
DOCKED = 3
"""How far an arrived message overlaps its receiver."""
TURNS = sorted((0.15 * step for step in range(-16, 17)), key=abs)
"""The angles from its link at which it may do so, in radians."""
ASIDES = (0, 15, -15, 30, -30, 45, -45, 60, -60, 75, -75)
"""The distances from its link at which a message may rest, toward the outside of the ring."""
ATTEMPTS = ((FULL_HEIGHT, ASIDES[:3], 7), (SMALL_HEIGHT, ASIDES[:6], 7), (SMALL_HEIGHT, ASIDES, 1))
"""The height, the asides, and the clearance around a member. At last, a label may cover a timer."""

COLORS = {
    **dict.fromkeys(("vote-request", "ballot", "crossed-ballot"), VOTE),
    **dict.fromkeys(("entry", "ack", "reject", "request", "snapshot"), ENTRY),
    **dict.fromkeys(("response", "other"), INK),
}
OUTLINED = ("vote-request", "ack", "crossed-ballot", "reject", "other", "heartbeat-reply")


def message_sprites(
    frame: Frame, layout: RingLayout, subjects: Collection[str]
) -> dict[str, Sprite]:
    """The resting messages, by their IDs. The `subjects` choose their places first."""

    def rank(message: Message) -> tuple[bool, bool, bool, int]:
        ends = (layout.positions[end].center for end in (message.sender, message.receiver))
        is_subject = f"message-{message.id}" in subjects
        has_arrived = message in frame.arrived
        return not message.label, not has_arrived, not is_subject, round(math.dist(*ends))

    known = layout.positions.keys()
    messages = [
        message for message in frame.drawn_messages if {message.sender, message.receiver} <= known
    ]
    messages.sort(key=rank)
    for height, asides, clearance in ATTEMPTS:
        ring = _Ring(frame, layout, clearance)
        for message in messages:
            ring.place(message, height, asides)
        if all(message.id in ring.places for message in messages if message.label):
            break
    return {message.id: ring.sprite(message) for message in messages if message.id in ring.places}


def draw_message(message: Message, label: str, box: PixelBox, layout: RingLayout) -> Markup:
    """A message, with an arrowhead that points from its place at its receiver."""
    color = COLORS.get(message.kind, WIRE)
    fill, ink = (WHITE, color) if message.kind in OUTLINED else (color, WHITE)
    corner_radius = 5 if message.kind == "entry" else box.height / 2
    body = draw_rectangle(box, corner_radius, fill, color)
    if not label:
        return body
    size = SMALL_FONT_SIZE if box.height == SMALL_HEIGHT else None
    words = text(0, 0, label, ink, font_weight=BOLD, font_size=size)
    if message.position == AT_RECEIVER:
        return Markup(body + words)
    angle, edge = _bearing(box, layout.positions[message.receiver])
    heading = f"rotate({math.degrees(angle):.0f}) translate({edge + 2:.0f})"
    arrow = element("path", d="M0,-5L8,0L0,5Z", fill=color, transform=heading)
    return Markup(arrow + body + words)


def measure_message(
    message: Message, frame: Frame, layout: RingLayout, height: float = FULL_HEIGHT
) -> tuple[str, PixelBox]:
    """The text on a message, and its box at its sender."""
    label = fit_label(badges.text_of(frame, message).label, MAX_CELLS, layout.labels)
    x, y = layout.positions[message.sender].center
    if not label:
        return label, PixelBox(x, y, DOT, DOT)
    if message.position == AT_RECEIVER:
        # Without quotes, `got vote?` would be a question, and `got ✗ no vote` would not be English.
        is_quoted = label.endswith("?") or label.startswith(("✓", "✗"))
        label = f"got “{label}”" if is_quoted else f"got {label}"
    size = SMALL_FONT_SIZE if height == SMALL_HEIGHT else FONT_SIZE
    return label, PixelBox(x, y, prose_width(label, size, is_bold=True) + height * 0.6, height)


class _Ring:
    """The room between the members, which fills up with messages."""

    def __init__(self, frame: Frame, layout: RingLayout, clearance: float) -> None:
        self.clearance = clearance
        self.frame = frame
        self.layout = layout
        self.taken = list(obstacles(frame, layout))
        self.places: dict[str, PixelBox] = {}
        self.dotted_links: set[tuple[int, int]] = set()

    def place(self, message: Message, height: float, asides: Sequence[int]) -> None:
        """Give a message the best free place, if there is one. A dot stays on its link."""
        label, start = measure_message(message, self.frame, self.layout, height)
        link = message.sender, message.receiver
        if message.position == AT_RECEIVER:
            self._dock(message, start)
            return
        if not label:
            if link in self.dotted_links:  # heartbeats that travel the same way share one dot
                return
            self.dotted_links.add(link)
        goal = self.layout.positions[message.receiver]
        for box in self._candidates(message, start, asides if label else [0]):
            head = _ahead_of(box, goal, ARROW / 2 + 1) if label else box.padded(8)
            if self._is_free(box, self.clearance) and self._is_free(head, self.clearance / 2):
                self.places[message.id] = box
                self.taken.append(box.padded(3))
                if label:
                    self.taken.append(head.padded(2))
                return

    def _dock(self, message: Message, start: PixelBox) -> None:
        """Put a message on the rim of its receiver, as near to its link as there is room."""
        goal = self.layout.positions[message.receiver]
        toward_sender, _ = _bearing(goal, start)
        # Along a short link, a label would reach its middle, and seem to travel on it.
        middle = start.toward(goal, 0.5)
        places = []
        for turn in TURNS:
            across, down = math.cos(toward_sender + turn), math.sin(toward_sender + turn)
            box = start._replace(x=goal.x, y=goal.y)
            while box.distance_to(goal) < self.layout.radius - DOCKED:
                box = box._replace(x=box.x + across, y=box.y + down)
            places.append(box)
        for box in sorted(places, key=lambda place: place.distance_to(middle) < DOT):
            if self._is_free(box, -DOCKED):
                self.places[message.id] = box
                self.taken.append(box.padded(3))
                return

    def sprite(self, message: Message) -> Sprite:
        """A message that has a place, with its remark, and a cross if it is lost."""
        box = self.places[message.id]
        label, _ = measure_message(message, self.frame, self.layout)
        parts = [draw_message(message, label, box, self.layout)]
        if message in self.frame.lost and not self.frame.is_blocked(message):  # a cut has a cross
            end = _ahead_of(box, self.layout.positions[message.receiver], 2 * ARROW)
            parts.append(cross(PixelBox(end.x - box.x, end.y - box.y), 7))
        if remark := badges.text_of(self.frame, message).remark:
            parts += self._draw_remark(remark, box)
        return Sprite(Layer.NOTE, Markup("".join(parts)), box)

    def _draw_remark(self, lines: Sequence[str], box: PixelBox) -> Iterator[Markup]:
        pitch = SMALL_FONT_SIZE + 1
        width = max(prose_width(line, SMALL_FONT_SIZE) for line in lines)
        height = pitch * len(lines)
        across = (box.width + width) / 2 + 4
        down = (box.height + height) / 2 + 4
        offsets = product((0, across / 2, -across / 2, across, -across), (0, down, -down))
        for x, y in sorted(offsets, key=all):  # a corner is the last resort
            note = PixelBox(box.x + x, box.y + y, width, height)
            if self._is_free(note, self.clearance):
                self.taken.append(note)
                yield draw_rectangle(note, 4, GROUND, at=PixelBox(x, y))
                for row, line in enumerate(lines):
                    middle = y - height / 2 + pitch * (row + 0.5)
                    yield text(x, middle, line, DIM, font_size=SMALL_FONT_SIZE)
                return

    def _candidates(
        self, message: Message, start: PixelBox, asides: Sequence[int]
    ) -> Iterator[PixelBox]:
        """The places that keep a message's turn on its link, the nearest to its true one first."""
        goal = self.layout.positions[message.receiver]
        stop = 50 if self.frame.is_blocked(message) else 85  # a cut is in the middle of its link
        wanted = 20 + 60 * message.position  # nearer its receiver, it would seem to have arrived
        ahead, behind = _queue_around(message, self.frame)
        if ahead or behind:
            wanted = 20 + (stop - 20) * len(behind) / (len(ahead) + len(behind))
        distances = {id_: math.dist(box.center, goal.center) for id_, box in self.places.items()}
        nearest = max((distances[id_] for id_ in ahead if id_ in distances), default=0)
        farthest = min((distances[id_] for id_ in behind if id_ in distances), default=math.inf)
        out_x, out_y = _outward(start, goal, self.layout.cluster)
        percentages = sorted(range(20, stop, 2), key=lambda part: abs(part - wanted))
        for aside, percentage in product(asides, percentages):
            box = start.toward(goal, percentage / 100)
            box = box._replace(x=box.x + aside * out_x, y=box.y + aside * out_y)
            if nearest < math.dist(box.center, goal.center) < farthest:
                yield box

    def _is_free(self, box: PixelBox, clearance: float) -> bool:
        layout = self.layout
        discs = (at for id_, at in layout.positions.items() if id_ != CLIENT)
        if any(box.distance_to(disc) < layout.radius + clearance for disc in discs):
            return False
        return layout.cluster.contains(box) and not any(map(box.overlaps, self.taken))


def _queue_around(message: Message, frame: Frame) -> tuple[list[str], list[str]]:
    """The IDs of the labeled messages that arrive before and after one, on its link."""
    link = message.sender, message.receiver
    ids = [
        message.id
        for message in frame.messages
        if message.label and (message.sender, message.receiver) == link
    ]
    if message.id not in ids:
        return [], []
    turn = ids.index(message.id)
    return ids[:turn], ids[turn + 1 :]


def _outward(start: PixelBox, goal: PixelBox, ring: PixelBox) -> tuple[float, float]:
    """The unit vector across a link, away from the middle of the ring."""
    length = math.dist(start.center, goal.center) or 1
    x = (start.y - goal.y) / length
    y = (goal.x - start.x) / length
    is_outward = x * (start.x - ring.x) + y * (start.y - ring.y) > 0
    return (x, y) if is_outward else (-x, -y)


def _bearing(box: PixelBox, goal: PixelBox) -> tuple[float, float]:
    """The direction of a goal, and the distance from a box's center to its edge that way."""
    angle = math.atan2(goal.y - box.y, goal.x - box.x)
    return angle, 0.5 / max(abs(math.cos(angle)) / box.width, abs(math.sin(angle)) / box.height)


def _ahead_of(box: PixelBox, goal: PixelBox, gap: float) -> PixelBox:
    """The room for an arrowhead, at some distance from a box's edge."""
    angle, edge = _bearing(box, goal)
    reach = edge + gap
    return PixelBox(box.x + reach * math.cos(angle), box.y + reach * math.sin(angle), ARROW, ARROW)
