"""Strips: a run drawn as a series of small panels, with and without a rule.

               1. b@1 S1      2. c@2 S3     3. b@1 S2 ...
    rule off     S1 ◆ b@1       S1 b@1        S1 ◆ b@1 committed
    rule on      S1 ◆ b@1       S1 b@1        S1 ◆ b@1

The scene disables a rule, and the second row runs the same commands with the rule enabled. There is
a panel for each moment at which a log gains or loses an entry, and one for the final state.
"""

from dataclasses import dataclass
from typing import NamedTuple

from learnetcd.stepping.session.views import ClusterView, MemberView
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import draw_text, element, picture
from learnetcd_lessons.terminal.pages import open_scene_session

PANEL = 148
"""The width of a panel, in pixels."""
ROW = 30
"""The height of one member's row."""
LEFT = 12
"""The left margin."""
LEGEND = "◆ leader · ✗ crashed · green frame: committed · b@1: entry b of term 1"
LEGEND_PANELS = 5
"""The width of the legend, in panels."""
ROLE_SYMBOLS = {"leader": "◆", "down": "✗"}
RULE_COMMAND = "rule "
"""The prefix of the command that disables a rule."""


class _MemberRow(NamedTuple):
    """One member in a panel."""

    name: str
    """Followed by ◆ for a leader, or ✗ if it has crashed."""
    log: str
    is_committed: bool
    """Whether the member knows that its whole log is committed."""


@dataclass(frozen=True, slots=True)
class LogFrame:
    """The contents of one panel: each member with its log."""

    rows: tuple[_MemberRow, ...]

    @staticmethod
    def from_view(view: ClusterView) -> LogFrame:
        """The logs of a cluster."""
        return LogFrame(tuple(map(row_of, view.members)))

    @property
    def logs(self) -> tuple[str, ...]:
        """The logs alone."""
        return tuple(log for _, log, _ in self.rows)


def describe_frame(frame: LogFrame) -> str:
    """Describe a panel in one line, for the figure's text version."""
    descriptions = []
    for name, log, is_committed in frame.rows:
        description = f"{name.strip()} {log or 'empty'}"
        if is_committed:
            description += " committed"
        descriptions.append(description)
    return ", ".join(descriptions)


def row_of(member: MemberView) -> _MemberRow:
    """Return a member's row in a panel."""
    entries = member.entries(member.first_index, member.last_index)
    log = " ".join(f"{entry.text}@{entry.term}" for entry in entries)
    symbol = ROLE_SYMBOLS.get(member.role, " ")
    is_committed = member.last_index > 0 and member.commit_index == member.last_index
    return _MemberRow(f"{member.name} {symbol}", log, is_committed)


def log_frames(scene: Scene, with_rule: bool) -> list[LogFrame]:
    """The moments of a run at which a log changed, and its end."""
    session = open_scene_session(scene)
    frames = [LogFrame.from_view(session.view())]
    for command in scene.commands:
        if not (with_rule and command.text.startswith(RULE_COMMAND)):
            session.act(command.line)
        now = LogFrame.from_view(session.view())
        if now.logs != frames[-1].logs:
            frames.append(now)
    if now != frames[-1]:
        frames.append(now)
    return frames[1:]  # the initial frame served only for comparison


def strip(scene: Scene) -> Figure:
    """Draw a scene's run without its rule, and below it the run with the rule."""
    commands = (command.text for command in scene.commands)
    rule_command = next(command for command in commands if command.startswith(RULE_COMMAND))
    _, rule, *_ = rule_command.split()
    runs = {
        f"Without the rule {rule}": log_frames(scene, with_rule=False),
        f"With the rule {rule}": log_frames(scene, with_rule=True),
    }
    parts: list[str] = []
    lines = []
    top = 18
    for title, frames in runs.items():
        parts.append(draw_text(LEFT, top, title, "strong"))
        lines.append(f"{title}:")
        for number, frame in enumerate(frames, 1):
            parts += panel(frame, LEFT + (number - 1) * PANEL, top + 16, number)
            lines.append(f"  {number}. {describe_frame(frame)}")
        top += 64 + ROW * len(frames[0].rows)
    parts.append(draw_text(LEFT, top, LEGEND, "dim"))
    height = top + 16
    text = "\n".join([*lines, LEGEND])
    width = LEFT + PANEL * max(LEGEND_PANELS, *map(len, runs.values()))
    return Figure(picture(width, height, scene.claim, text, *parts), text)


def panel(frame: LogFrame, left: float, top: float, number: int) -> list[str]:
    """Draw one panel. A log is green if its member knows that it is committed."""
    parts: list[str] = [draw_text(left, top + 10, f"{number}", "dim")]
    box_left = left + 46
    box_width, box_height = 74, 22
    for index, (name, log, is_committed) in enumerate(frame.rows):
        middle = top + 34 + ROW * index
        style = "commit" if is_committed else "ink"
        name_style = "leader" if "◆" in name else "ink"
        box_style = style if log else "rule"
        stroke_width = 2 if is_committed else 1
        box = element(
            "rect",
            x=box_left,
            y=middle - box_height // 2,
            width=box_width,
            height=box_height,
            rx=4,
            fill="none",
            stroke="currentColor",
            stroke_width=stroke_width,
            class_=box_style,
        )
        parts.append(draw_text(left, middle, name, name_style))
        parts.append(box)
        parts.append(draw_text(box_left + box_width // 2, middle, log, style, at="middle"))
    return parts
