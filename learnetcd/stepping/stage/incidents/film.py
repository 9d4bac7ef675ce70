"""The film of an incident: the cluster at the alert, and after each command that mattered.

Clients write all the time during an incident, so the beats of the ordinary stage would bury the
repair. The film is a recording: watching it does not move the session.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.stage.assembly.building import build_still_beat
from learnetcd.stepping.stage.captions import BeatText
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.stepping.stage.pictures import node_layers, vital_signs
from learnetcd.view_model.model import Beat


class Shot(NamedTuple):
    """A step of the run, and what the film says about it."""

    step: int
    caption: str
    label: str = ""
    why: str = ""


def build_film(history: History, shots: Sequence[Shot]) -> list[Beat]:
    """Return a still beat for each shot. The first shot is that of the alert.

    The picture is the layers of the kubeadm node, if there is one. Otherwise, it is the vital signs
    that were a problem at the alert, or the Raft cluster if none was.
    """
    worlds = [history.timeline.world_at(shot.step) for shot in shots]
    at_alert = worlds[0]
    problems = vital_signs.problems(at_alert)
    beats: list[Beat] = []
    for shot, world in zip(shots, worlds, strict=True):
        text = BeatText("action", shot.caption, shot.label, shot.why, citation="", focus=())
        beat = build_still_beat(frame_from_world(world), text)
        if world.node:
            beat = replace(beat, board=node_layers.draw(world, at_alert))
        elif problems:
            beat = replace(beat, board=vital_signs.draw(world, problems))
        if beats:
            beat = replace(beat, board_before=beats[-1].board)
        beats.append(beat)
    return beats
