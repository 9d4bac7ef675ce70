"""A scene for real members: which of its setup lines real members can follow.

    setup: link S2 S3 40 40        yes: the simulated copy decides how long a message takes
    setup: knob keep_entries 1     no: no server has this knob
    start: elect S2; put S2 x=1    yes: played once all members accept clients

Real members first write their own names and client URLs into the log. So their terms and indexes
are higher than in the scene; all else is the same, step by step.

Left out: broken rules, knobs, lossy networks, first timers.
"""

from __future__ import annotations

from dataclasses import fields

from learnetcd.errors import UserError
from learnetcd.simulator.language import library
from learnetcd.simulator.language.scene_file import Scene
from learnetcd.simulator.setup import Setup

CAN_BE_REAL = {"members", "seed", "profile", "network_ms", "link_ms", "disk_ms", "apply_ms"}
"""The lines of a setup that are not about knobs, rules and faults."""


def real_scene(name: str) -> Scene:
    """Load a scene for real members; a `UserError` names a setup line that they can't follow."""
    scene, usual = library.load_scene(name), Setup()
    for one in fields(Setup):
        is_usual = getattr(scene.setup, one.name) == getattr(usual, one.name)
        if not is_usual and one.name not in CAN_BE_REAL:
            what = one.name.replace("_", " ")
            raise UserError(
                f"The scene {name} sets {what}, which no server has. Leave --live out to step it."
            )
    return scene
