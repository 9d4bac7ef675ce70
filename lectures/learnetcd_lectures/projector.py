"""The content of the projector page, other than the cluster.

    screen_of(presentation, "")      {"kind": "card", "title": "Who leads?", "points": [...]}

The page (`projector.js`) follows the room just as a student's page does. With the lecturer's
secret, it also receives the current slide and the number of answers, and lets a clicker control the
lecture.
"""

from __future__ import annotations

from typing import Any

from learnetcd.session.stage import Stage
from learnetcd.widgets.stage_script import recorded_script
from learnetcd_lectures.lecture import Answered, Card, Shown
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.qr_code import qr_image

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
            step = rehearsed.steps[place]
            return recorded_script(Stage(rehearsed.runs[scene]), 0, step, step)
    return None
