"""The timeline: a run's steps from left to right, with each branch on its own line.

    ├──e─L───c──c──▲ ─ ─ ─ ─ ─ ─ main
                └──f──c── cut at 12

`symbols.LANDMARKS` defines the letter for each landmark. `▲` marks the current step, and the line
after it is dashed. The scale starts at 32 steps and doubles whenever the run outgrows it, so
landmarks otherwise stay in place as the run grows.
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.stepping.session.views import BranchView, ClusterView, LandmarkView
from learnetcd.views.figures.canvas.symbols import LANDMARKS
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    element,
    filled,
    group,
    line,
)

WIDTH = 560
LEFT, RIGHT = 14, 546
ROW = 24
MAX_BRANCHES = 5
LANDMARK_COLORS = {
    "commit": "commit",
    "branch": "durable",
    "disk": "durable",
    "election": "candidate",
    "leaderless": "candidate",
    "leader": "leader",
    "fault": "fault",
    "question": "ink",
    "violation": "fault",
}


def timeline_height(branches: Sequence[BranchView]) -> float:
    """The height of the timeline."""
    return 40 + ROW * (len(visible_branches(branches)) - 1)


def visible_branches(branches: Sequence[BranchView]) -> list[BranchView]:
    """Return the current branch, followed by the most recent other branches."""
    others = [branch for branch in branches if not branch.current]
    return [branch for branch in branches if branch.current] + others[-(MAX_BRANCHES - 1) :]


def timeline(
    view: ClusterView, landmarks: Sequence[LandmarkView], branches: Sequence[BranchView]
) -> Markup:
    """Draw the branches, with the landmarks and the current step on the current branch."""
    lanes = visible_branches(branches)
    scale = Scale(max([view.length, *(branch.length for branch in lanes)]))
    rows = {branch.name: 18 + ROW * index for index, branch in enumerate(lanes)}
    parts = [draw_branch(branch, rows, scale, view.step) for branch in lanes]
    parts += [draw_landmark(x, mark) for x, mark in _place_landmarks(landmarks, scale).items()]
    parts += [
        draw_click_target(step, scale) for step in range(0, view.length + 1, scale.steps_per_target)
    ]
    x = scale.at(view.step)
    here = group(
        draw_text(x, 32, "▲", "leader", at="middle", size=13),
        transform="translate(0,0)",
        data_id="here",
    )
    return Markup("".join(parts) + here)


def _place_landmarks(landmarks: Sequence[LandmarkView], scale: Scale) -> dict[float, LandmarkView]:
    """Map x coordinates to landmarks. Within a step, the kind listed last in `LANDMARKS` wins."""
    kinds = list(LANDMARKS)
    drawable = [mark for mark in landmarks if mark.kind in kinds]
    drawable.sort(key=lambda mark: kinds.index(mark.kind))
    return {scale.at(mark.step): mark for mark in drawable}


class Scale:
    """Maps steps to positions on the line."""

    def __init__(self, length: int) -> None:
        """Choose a scale that fits `length` steps."""
        self.capacity = 32
        while self.capacity < length:
            self.capacity *= 2
        self.steps_per_target = max(1, self.capacity // 128)
        """The number of steps per click target, which exceeds 1 in a long run."""

    def at(self, step: int) -> float:
        """Return a step's x coordinate."""
        return LEFT + (RIGHT - LEFT) * step / self.capacity


def draw_branch(
    branch: BranchView, rows: dict[str, int], scale: Scale, current_step: int
) -> Markup:
    """Draw a branch from its fork point; the current branch is solid up to the current step."""
    y = rows[branch.name]
    start = scale.at(branch.parts_at)
    end = scale.at(branch.length)
    if branch.current:
        cursor = (scale.at(current_step), y)
        past = line((LEFT, y), cursor, "ink", 2)
        future = line(cursor, (max(end, LEFT + 1), y), "dim", 2, "3 4")
        return Markup(past + future)
    parent_y = rows.get(branch.parent, next(iter(rows.values())))
    if end < RIGHT - 150:  # the name fits after the line
        name_x, name_y = end + 6, y
    else:
        name_x, name_y = start, y - 7
    return group(
        line((start, parent_y), (start, y), "rule", 1.5),
        line((start, y), (end, y), "dim", 1.5),
        draw_text(name_x, name_y, f"┬ {branch.name}", "durable", size=11),
        tip=f"branch {branch.name}: {branch.length} steps",
        data_target=f"branch {branch.name}",
    )


def draw_landmark(x: float, mark: LandmarkView) -> Markup:
    """Draw a landmark's letter on the line."""
    background = filled("circle", "paper", cx=x, cy=18, r=7)
    symbol = draw_text(
        x, 17, LANDMARKS[mark.kind], LANDMARK_COLORS[mark.kind], at="middle", size=12
    )
    return group(background, symbol, tip=f"step {mark.step}: {mark.text}")


def draw_click_target(step: int, scale: Scale) -> Markup:
    """Draw the invisible area that the user clicks to go to a step."""
    width = scale.at(scale.steps_per_target) - scale.at(0)
    return group(
        element("rect", x=scale.at(step) - width / 2, y=6, width=width, height=30, opacity=0),
        tip=f"step {step}",
        data_target=f"step {step}",
    )
