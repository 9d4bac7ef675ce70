"""The film of an incident: the cluster at the alert, and after each command that mattered.

Clients write all the time during an incident, so the beats of the ordinary stage would bury the
repair. The film is a recording: watching it does not move the session.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import NamedTuple

from learnetcd.session.run_tree import History
from learnetcd.stage.beats import build_still_beat
from learnetcd.stage.captions import BeatText
from learnetcd.stage.frames import frame_from_world
from learnetcd.stage.model import Beat
from learnetcd.stage.pictures.catalog import PICTURES
from learnetcd.stage.pictures.picture import BeatContext


class Shot(NamedTuple):
    """A step of the run, and what the film says about it."""

    step: int
    caption: str
    label: str = ""
    why: str = ""


def build_film(history: History, shots: Iterable[Shot]) -> list[Beat]:
    """Draw each shot in the picture that the incident's scene names."""
    scene = history.origin.scene
    name, _, member = (scene.picture if scene else "").partition(" S")
    beats: list[Beat] = []
    for shot in shots:
        world = history.timeline.world_at(shot.step)
        text = BeatText("action", shot.caption, shot.label, shot.why, "", ())
        beat = build_still_beat(frame_from_world(world), text)
        if picture := PICTURES.get(name):
            board = picture.draw(BeatContext(world, world, (), (), {}, int(member or 0)))
            beat = replace(beat, board=board, board_before=beats[-1].board if beats else None)
        beats.append(beat)
    return beats
