"""The content of the projector page, other than the cluster.

    screen_of(presentation, "")      {"kind": "card", "title": "Leader election", "points": [...]}

The page (`projector.js`) follows the room just as a student's page does. With the lecturer's
secret, it also receives the current slide and the number of answers, and lets a clicker control the
lecture.
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from learnetcd.session.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd.session.stage import Stage
from learnetcd.widgets.stage_script import recorded_script
from learnetcd_lectures.lecture import Answered, Card, Done, Opened, Part, Shown
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.qr_code import qr_image
from learnetcd_lectures.rehearsal import open_scene, press

ASIDES = {"b": "blank", "Q": "address"}
"""The slides that are not part of the lecture, by their keys."""


def screen_of(presentation: Presentation, address: str, aside: str = "") -> dict[str, Any]:
    """A slide, the stage with a question, or the stage alone."""
    part = presentation.part
    screen: dict[str, Any] = {"kind": "stage", "address": address}
    if address:
        screen["qr_code"] = qr_image(address)
    if aside:
        return screen | {"kind": ASIDES[aside]}
    if isinstance(part, Card) and presentation.is_in_place:
        return screen | {"kind": "card", "title": part.title, "points": part.points}
    if presentation.open is not None or isinstance(part, Answered):
        return screen | {"kind": "question"}
    return screen


def next_picture(presentation: Presentation) -> dict[str, Any] | None:
    """For the lecturer: the stage after the next part that changes the cluster."""
    rehearsed = presentation.rehearsed
    for place in range(presentation.place + 1, len(rehearsed.parts)):
        if isinstance(rehearsed.parts[place], Shown):
            scene = sum(one.start <= place for one in rehearsed.scenes) - 1
            step, run = rehearsed.steps[place], rehearsed.runs[scene]
            later = rehearsed.steps[place : rehearsed.scenes[scene].stop]
            if min(later) < step:  # the lecture rewinds, so its final run has no such picture
                parts = rehearsed.parts[rehearsed.scenes[scene].start : place + 1]
                run = replayed(parts, Path(presentation.record.folder))
            return recorded_script(Stage(run), 0, step, step)
    return None


def replayed(parts: Sequence[Part], folder: Path) -> Session:
    """The run after the first parts of a scene."""
    scene = next(part.scene for part in parts if isinstance(part, Opened))
    controller = Controller(open_scene(scene, folder))
    for part in parts:
        if isinstance(part, Done):
            press(controller, part.line)
    return controller.session.full()
