"""The rows of a space-time diagram: the steps that changed something, as text and text art.

     step   ms    S1   S2   S3
        1 1100    │    C    │    S2: C t1; sends RequestVote to S1, S3
        3 1110    F◀───╎    │    S2→S1 RequestVote t1 last entry 0@0; S1: F t1

Steps with no visible effect, such as a sync or a heartbeat timer, have no row. A message's contents
appear in the row where it arrives; the row where it was sent lists only its kind and receivers.
Each row is thus a line of text that a screen reader can read, preceded by a small drawing.
"""

from collections import defaultdict
from collections.abc import Iterable
from itertools import groupby

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import MarkerView, MessageView, SpanView

CELLS = {
    "leader": "┃",
    "candidate": "╎",
    "pre-candidate": "╎",
    "follower": "│",
    "paused": "‖",
    "down": " ",
}
"""The character that draws a member's line in each role."""

LANE_WIDTH = 5
"""The number of characters for each member, whose line is in the middle."""


class TextDiagram:
    """The visible events of a span, step by step."""

    def __init__(self, span: SpanView) -> None:
        """Group a span's messages and markers by step."""
        self.span = span
        self.markers: dict[int, list[MarkerView]] = defaultdict(list)
        for marker in span.signs:
            self.markers[marker.step].append(marker)
        self.sent: dict[int, list[MessageView]] = defaultdict(list)
        self.ended: dict[int, list[MessageView]] = defaultdict(list)
        """Keyed by step; messages still in flight are under 0."""
        for message in span.messages:
            self.sent[message.sent_step].append(message)
            self.ended[message.ended_step].append(message)
        visible = self.markers.keys() | self.sent.keys() | self.ended.keys()
        self.steps = [step for step in span.steps if step.step in visible]

    def title(self) -> str:
        """The run and its steps."""
        return f"{self.span.title}, steps {self.span.first} to {self.span.last}"

    def text_lines(self) -> Iterable[str]:
        """A heading, a line for each row, and the messages still in flight at the end."""
        yield self.title()
        names = "".join(f"{member_name(member):^{LANE_WIDTH}}" for member in self.span.members)
        yield f"{'step':>6} {'ms':>7}  {names}".rstrip()
        for step in self.steps:
            text = "; ".join(self._step_sentences(step.step))
            yield f"{step.step:>6} {step.at_ms:>7}  {self._draw_step_cells(step.step)}  {text}"
        for message in self.ended[0]:
            yield f"{'':>16}in flight: {link_text(message)} {message.text}"

    def _step_sentences(self, step: int) -> Iterable[str]:
        for message in self.ended[step]:
            sentence = f"{link_text(message)} {message.text}"
            if message.fate == "lost":
                sentence += ", lost"
            yield sentence
        for marker in self.markers[step]:
            if marker.member:
                yield f"{member_name(marker.member)}: {marker.text}"
            else:
                yield marker.text
        for label, messages in groupby(self.sent[step], key=lambda message: message.label):
            to = ", ".join(member_name(message.link[1]) for message in messages)
            yield f"sends {label} to {to}"

    def _draw_step_cells(self, step: int) -> str:
        """Draw each member's line after a step, along with any arrow that ends in that step."""
        stretches = [stretch for stretch in self.span.stretches if stretch.first_step <= step]
        # A stretch is a member's time in one role and term. Its latest one has its current role.
        roles = {stretch.member: stretch.role for stretch in stretches}
        changed = {stretch.member for stretch in stretches if stretch.first_step == step}
        row = [" "] * LANE_WIDTH * len(self.span.members)
        for member in self.span.members:
            role = roles.get(member, "down")
            row[self._column_of(member)] = role[0].upper() if member in changed else CELLS[role]
        for message in self.ended[step]:
            self._draw_arrow(row, message)
        return "".join(row)

    def _draw_arrow(self, row: list[str], message: MessageView) -> None:
        sender, receiver = map(self._column_of, message.link)
        for column in range(min(sender, receiver) + 1, max(sender, receiver)):
            row[column] = "─"
        is_lost = message.fate == "lost"
        if sender < receiver:
            row[receiver - 1] = "✕" if is_lost else "▶"
        else:
            row[receiver + 1] = "✕" if is_lost else "◀"

    def _column_of(self, member: int) -> int:
        return LANE_WIDTH * self.span.members.index(member) + LANE_WIDTH // 2


def link_text(message: MessageView) -> str:
    """Sender and receiver: `S1→S2`."""
    return "→".join(map(member_name, message.link))
