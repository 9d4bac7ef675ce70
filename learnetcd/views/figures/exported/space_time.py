"""Space-time diagrams with every message, for text exports and `--axis real`. See also `any_run`.

      S1        S2        S3
      |       (C t1)      |         S2 starts an election and requests votes;
    (F t1)<-----:         |         a candidate's line is dashed
      |         :------>(F t1)
      '------>(L t1)      |         a leader's is thick

Time runs downward, so that a long run scrolls naturally and fits on a phone. A leader's line is
thick, a candidate's is dashed, and a member that is down has none. Distance reflects elapsed time,
but each step has at least a row, and long pauses are shortened.

Source: Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978, Figure 1.
"""

from collections.abc import Iterable
from itertools import groupby

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import MarkerView, MessageView, SpanView, StretchView
from learnetcd.util.text import printable
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.exported.rows import TextDiagram, link_text
from learnetcd.views.figures.svg import (
    Markup,
    Point,
    arrow,
    draw_backed_text,
    draw_text,
    filled,
    group,
    interpolate,
    line,
    opaque_box,
    picture,
    truncate_to_width,
    width_of,
)

MAX_ROWS = 400
"""The maximum number of rows that remains readable."""

# Sizes, in units of the picture.
AXIS = 62
"""The width of the time axis on the left."""
EDGE = 70
"""The distance from the axis to the first member's line, unless a marker needs more."""
ROW = 44
PILL = 22
"""The height of a marker in a stack of markers."""
MIN_GAP = 132
MAX_GAP = 190
"""The limits of the distance between two members' lines."""
MS = 2
"""The height of one millisecond."""
MAX_ROW_DISTANCE = 5 * ROW
SMALL = 13

FAINT_MESSAGES = frozenset({"heartbeat", "heartbeat response"})
"""Messages that are drawn faintly: they only show that a member is alive."""

LANES = {
    "leader": ("leader", 5, ""),
    "candidate": ("candidate", 3, "6 4"),
    "pre-candidate": ("candidate", 2, "3 4"),
    "follower": ("rule", 2, ""),
    "paused": ("down", 2, "2 6"),
    "down": ("paper", 2, ""),
}
"""The color, width and dash pattern of each role's line."""

LEGEND = "F follower, C candidate, L leader; t2: term 2"


def space_time(span: SpanView) -> Figure:
    """Draw the messages and state changes in a range of steps."""
    rows = TextDiagram(span)
    if len(rows.steps) > MAX_ROWS:
        raise UserError(
            f"{len(rows.steps)} rows are too many for one diagram; the limit is {MAX_ROWS}. "
            f"Choose a shorter range than steps {span.first} to {span.last}."
        )
    text = "\n".join(map(printable, rows.text_lines())) + "\n"
    return Figure(svg=Diagram(rows).svg(), text=text)


class Diagram:
    """The horizontal positions of the members and the vertical positions of the rows."""

    def __init__(self, rows: TextDiagram) -> None:
        self.span = rows.span
        self.rows = rows
        gap = 3 * MAX_GAP / max(3, len(rows.span.members))
        self.gap = max(MIN_GAP, min(MAX_GAP, gap))
        self._marker_texts = {marker.text_with_parts for marker in self.span.signs if marker.member}
        longest = max((width_of(text, SMALL) for text in self._marker_texts), default=0)
        self.edge = max(EDGE, min(self.gap / 2, longest / 2 + 12))
        lines_width = AXIS + self.gap * (len(self.span.members) - 1) + 2 * self.edge
        text_width = max(width_of(rows.title()), width_of(LEGEND, SMALL))
        self.width = max(lines_width, text_width + 32)
        self._place_rows()

    def _place_rows(self) -> None:
        """Set the y coordinate of each step, and the diagram's `top`, `bottom` and `height`."""
        y = 2.6 * ROW
        at_ms = self.span.began_ms
        self.top = y - ROW / 2
        self.y: dict[int, float] = {}
        self.shortened_pauses: list[float] = []
        """The y coordinates at which a long pause is shortened."""
        for number, step in enumerate(self.rows.steps):
            if number:
                pause = MS * (step.at_ms - at_ms)
                y += max(0, min(MAX_ROW_DISTANCE, pause) - ROW)
                if pause > MAX_ROW_DISTANCE:
                    self.shortened_pauses.append(y - MAX_ROW_DISTANCE / 2)
            self.y[step.step] = y
            y += ROW + PILL * max(0, self._tallest_stack(step.step) - 1)
            at_ms = step.at_ms
        self.bottom = y - ROW / 4
        self.height = self.bottom + ROW

    def _tallest_stack(self, step: int) -> int:
        """Return the height of the tallest stack of markers in a row."""
        members = [marker.member for marker in self.rows.markers[step]]
        return max((members.count(member) for member in members), default=0)

    def x(self, member: int) -> float:
        """Return the x coordinate of a member's line."""
        return AXIS + self.edge + self.gap * self.span.members.index(member)

    # -- the picture ----------------------------------------------------------------------------

    def svg(self) -> str:
        """Draw the lines, then the arrows, and finally the labels, which must stay on top."""
        return picture(
            self.width,
            self.height,
            self.rows.title(),
            self.description(),
            *self._draw_axis(),
            *(self._draw_member_line(stretch) for stretch in self.span.stretches),
            *map(self._draw_message, self.span.messages),
            *map(self._draw_label, self.span.messages),
            *self._draw_markers(),
            *self._draw_headings(),
        )

    def description(self) -> str:
        """Summarize the span in a few sentences."""
        texts = [sentence.text for sentence in self.span.sentences if sentence.landmark]
        return " ".join(texts[:12]) or f"{len(self.span.messages)} messages, and no role changes."

    def _draw_axis(self) -> Iterable[Markup]:
        yield draw_text(AXIS, self.top - ROW / 2, "ms", "dim", at="end", size=SMALL)
        last_ms = -1
        for step in self.rows.steps:
            if step.at_ms != last_ms:
                y = self.y[step.step]
                yield draw_text(AXIS, y, f"{step.at_ms}", "dim", at="end", size=SMALL)
            last_ms = step.at_ms
        for y in self.shortened_pauses:
            yield draw_text(AXIS, y, "⋮", "dim", at="end")

    def _draw_headings(self) -> Iterable[Markup]:
        """Draw the title, the members' names above their lines, and the legend at the bottom."""
        yield draw_text(16, 22, truncate_to_width(self.rows.title(), self.width - 32), "ink")
        legend = truncate_to_width(LEGEND, self.width - 32, SMALL)
        yield draw_text(16, self.height - 20, legend, "dim", size=SMALL)
        for member in self.span.members:
            yield draw_text(self.x(member), self.top - ROW / 2, member_name(member), at="middle")

    def _draw_member_line(self, stretch: StretchView) -> Markup:
        """A member's line for one role and term."""
        later_tops = (
            self.y_of(other.first_step)
            for other in self.span.stretches
            if other.member == stretch.member and other.first_step > stretch.first_step
        )
        x = self.x(stretch.member)
        top = self.y_of(stretch.first_step)
        bottom = next(later_tops, self.bottom)
        color, width, dash = LANES[stretch.role]
        return line((x, top), (x, bottom), color, width, dash)

    def y_of(self, step: int) -> float:
        """Return a step's y coordinate; steps before the span are at the top."""
        return self.y.get(step, self.top)

    def _draw_message(self, message: MessageView) -> Markup:
        """Draw a message from the step in which it was sent to the one in which it ended."""
        start = self._start(message)
        end = self._end(message)
        if message.fate == "delivered":
            color = "dim" if message.label in FAINT_MESSAGES else "ink"
            dash = "2 3" if message.copy_number else ""
            shape = arrow(start, end, color, 1.6, dash)
        elif message.fate == "lost":
            cross = draw_text(*end, "✕", "fault", at="middle", size=20)
            shape = Markup(line(start, end, "fault", 1.6, "5 4") + cross)
        else:
            shape = line(start, end, "dim", 1.6, "5 4")
        text = f"{message.text}, {link_text(message)}: {message.fate}"
        return group(shape, tip=text, data_message=name_of(message))

    def _start(self, message: MessageView) -> Point:
        sender, _ = message.link
        return (self.x(sender), self.y_of(message.sent_step))

    def _end(self, message: MessageView) -> Point:
        """Return where a message's line ends: at the receiver, or short of it if undelivered."""
        _, receiver = message.link
        x = self.x(receiver)
        y = self.y.get(message.ended_step, self.bottom)
        if message.fate == "delivered":
            return (x + self._sender_side(message) * self._marker_half_width(message), y)
        return interpolate(self._start(message), (x, y), 0.75)

    def _sender_side(self, message: MessageView) -> int:
        """Return the side that a message comes from: -1 for left, 1 for right."""
        sender, receiver = message.link
        return 1 if self.x(sender) > self.x(receiver) else -1

    def _marker_half_width(self, message: MessageView) -> float:
        """Return half the width of the marker at which a message ends, or 0 if there is none."""
        _, receiver = message.link
        for marker in self.rows.markers[message.ended_step]:
            if marker.member == receiver:
                return self._pill_width(marker) / 2
        return 0

    def _draw_label(self, message: MessageView) -> Markup:
        """Draw a message's label below its end, on the sender's side."""
        if message.label in FAINT_MESSAGES or not message.ended_step:
            return Markup()
        x, y = self._end(message)
        neighbors = (other.label_with_parts for other in self.span.messages)
        text = truncate_to_width(message.label_with_parts, self.gap - 24, SMALL, neighbors)
        if message.fate == "lost":
            return draw_backed_text(x, y + 0.36 * ROW, text, "fault", "middle", SMALL)
        side = self._sender_side(message)
        padding = 4 if self._marker_half_width(message) else 12
        anchor = "start" if side > 0 else "end"
        return draw_backed_text(x + side * padding, y + 0.34 * ROW, text, "ink", anchor, SMALL)

    def _draw_markers(self) -> Iterable[Markup]:
        for step in self.rows.steps:
            markers = sorted(self.rows.markers[step.step], key=lambda marker: marker.member)
            for member, stack in groupby(markers, key=lambda marker: marker.member):
                draw = self._draw_member_marker if member else self._draw_cluster_marker
                for number, marker in enumerate(stack):
                    yield draw(marker, self.y[step.step] + number * PILL)
            marked = {marker.member for marker in markers}
            for member in sorted(self._senders_and_receivers(step.step) - marked):
                yield filled("circle", "ink", cx=self.x(member), cy=self.y[step.step], r=4)

    def _senders_and_receivers(self, step: int) -> set[int]:
        members = set()
        for message in self.rows.sent[step]:
            sender, _ = message.link
            members.add(sender)
        for message in self.rows.ended[step]:
            if message.fate == "delivered":
                _, receiver = message.link
                members.add(receiver)
        return members

    def _draw_member_marker(self, marker: MarkerView, y: float) -> Markup:
        """Draw a marker on its member's line."""
        x = self.x(marker.member)
        color = marker_color(marker)
        width = self._pill_width(marker)
        text = self._pill_text(marker)
        box = opaque_box(color, x=x - width / 2, y=y - 10, width=width, height=20, rx=10)
        return group(box, draw_text(x, y, text, color, at="middle", size=SMALL), tip=marker.text)

    def _draw_cluster_marker(self, marker: MarkerView, y: float) -> Markup:
        """Draw a cluster-wide event as a horizontal line."""
        color = marker_color(marker)
        across = line((AXIS + 12, y), (self.width - 16, y), color, 1.6, "8 5")
        return Markup(across + draw_backed_text(AXIS + 18, y - 11, marker.text, color, size=SMALL))

    def _pill_text(self, marker: MarkerView) -> str:
        """Return a marker's text, shortened to extend at most `edge` to either side of its line."""
        room = 2 * self.edge - 24
        return truncate_to_width(marker.text_with_parts, room, SMALL, self._marker_texts)

    def _pill_width(self, marker: MarkerView) -> float:
        return width_of(self._pill_text(marker), SMALL) + 16


def marker_color(sign: MarkerView) -> str:
    """Return a marker's color."""
    if sign.kind == "role":  # its text starts with the role's letter, as in `L t2`
        return {"L": "leader", "C": "candidate", "P": "candidate"}.get(sign.text[0], "follower")
    return {"commit": "commit", "client": "durable"}.get(sign.kind, "fault")


def name_of(message: MessageView) -> str:
    """Return a unique name for a message: `S1-S2-17.0`."""
    sender, receiver = message.link
    return f"S{sender}-S{receiver}-{message.number}.{message.copy_number}"
