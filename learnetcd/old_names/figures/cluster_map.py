"""The figures that are drawn from a `ClusterView` alone, without its session."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.old_names.figures import ring, timeline
from learnetcd.stepping.session.views import BranchView, ClusterView, LandmarkView
from learnetcd.stepping.stage.frames import frame_from_view
from learnetcd.util.text import format_ms
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.symbols import LANDMARKS, for_screen_reader
from learnetcd.views.figures.exported.cluster_picture import draw_frame
from learnetcd.views.figures.exported.cluster_text import (
    MAX_ENTRIES,
    describe_cluster,
    describe_log,
    describe_member,
    describe_members,
    describe_messages,
    describe_partition,
    safety_status,
    title_of,
)
from learnetcd.views.figures.images.entry_sprites import entry_sprites
from learnetcd.views.figures.images.stage_layout import NAME_WIDTH, PixelBox, lay_out
from learnetcd.views.figures.images.stage_still import assemble, image
from learnetcd.views.figures.svg import Markup, draw_text, picture, shift_down

__all__ = [
    "MAX_ENTRIES",
    "cluster_map",
    "describe_cluster",
    "describe_log",
    "describe_member",
    "describe_members",
    "describe_messages",
    "describe_partition",
    "draw_corner_labels",
    "logs_picture",
    "ring_picture",
    "safety_status",
    "shift_down",
    "timeline_picture",
    "title_of",
]

LOG_ROW_HEIGHT = 48


def cluster_map(view: ClusterView, sentences: Sequence[str] = ()) -> Figure:
    """Draw the members, the messages and the logs, above the sentences for this step."""
    return draw_frame(ring.frame_with_messages(view), view, sentences)


def ring_picture(view: ClusterView, chosen: int = 0) -> str:
    """Draw the members and messages."""
    text = for_screen_reader("\n".join([*describe_members(view), *describe_messages(view)]))
    parts = (draw_corner_labels(view), ring.ring(view, chosen))
    return picture(ring.WIDTH, ring.HEIGHT, "Members and messages", text, *parts, role="group")


def logs_picture(view: ClusterView) -> str:
    """Draw the logs."""
    text = "\n".join(describe_log(member) for member in view.members)
    frame = frame_from_view(view)
    room = ring.WIDTH - 2 * NAME_WIDTH
    first_log = PixelBox(ring.WIDTH / 2, LOG_ROW_HEIGHT, room, LOG_ROW_HEIGHT)
    layout = replace(lay_out([frame], ring.WIDTH), first_log=first_log)
    shapes = assemble(entry_sprites(frame, layout, subjects=()))
    height = LOG_ROW_HEIGHT * (len(view.members) + 1)
    return image(ring.WIDTH, height, "Logs", shapes, description=for_screen_reader(text))


def timeline_picture(
    view: ClusterView, landmarks: Sequence[LandmarkView], branches: Sequence[BranchView]
) -> str:
    """Draw steps and branches. There are no links, as every target has a keyboard equivalent."""
    marks = [
        f"Step {landmark.step}: {landmark.text}"
        for landmark in landmarks
        if landmark.kind in LANDMARKS
    ]
    text = " ".join([f"Step {view.step} of {view.length}, branch {view.branch}.", *marks])
    drawn = timeline.timeline(view, landmarks, branches)
    height = timeline.timeline_height(branches)
    return picture(timeline.WIDTH, height, "Timeline", for_screen_reader(text), drawn)


def draw_corner_labels(view: ClusterView) -> Markup:
    """Draw the time and the status of the invariants in the top corners."""
    parts = [draw_text(14, 20, f"t = {format_ms(view.now_ms)}", size=14)]
    parts += [
        draw_text(14, 40 + 18 * index, label, "fault", size=14)
        for index, label in enumerate(_warnings(view))
    ]
    if not view.violated:
        parts.append(
            draw_text(ring.WIDTH - 14, 20, safety_status(view), "commit", at="end", size=14)
        )
    if view.broken_rules:
        parts += [
            draw_text(ring.WIDTH - 14, 40 + 16 * index, label, "fault", at="end", size=13)
            for index, label in enumerate(["off:", *view.broken_rules])
        ]
    return Markup("".join(parts))


def _warnings(view: ClusterView) -> list[str]:
    """Name any partition and violation, in short lines that leave room for the top member."""
    lines = []
    if view.cuts:
        lines.append(f"cut {describe_partition(view)}")
    if view.violated:
        lines += ["VIOLATED:", view.violated_titles[-1]]
    if len(view.violated) > 1:
        lines.append(f"and {len(view.violated) - 1} more")
    return lines
