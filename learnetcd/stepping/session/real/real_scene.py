"""Scenes for real members, which support only some setup lines.

    setup: link S2 S3 40 40        supported: the simulated copy determines message latency
    setup: knob keep_entries 1     unsupported: real servers don't have this setting
    start: elect S2; put S2 x=1    supported: runs once all members accept clients

Real members begin by publishing their names and client URLs through the log, so their terms and
indexes are higher than in the scene. Otherwise, every step is the same.

Left out: disabled rules, knobs, lossy networks and initial timer values.
"""

from dataclasses import fields

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import library
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.simulator.setup import Setup

SUPPORTED_FIELDS = {
    "members",
    "seed",
    "profile",
    "api",
    "network_ms",
    "link_ms",
    "disk_ms",
    "apply_ms",
}
"""The setup fields that don't involve knobs, rules or faults."""


def real_scene(name: str) -> Scene:
    """Load a scene for real members; raise `UserError` if a setup line is unsupported."""
    scene = library.load_scene(name)
    setup = scene.setup
    default = Setup()
    for field in fields(Setup):
        is_default = getattr(setup, field.name) == getattr(default, field.name)
        if not is_default and field.name not in SUPPORTED_FIELDS:
            what = field.name.replace("_", " ")
            raise UserError(
                f"The scene {name} sets {what}, which real servers do not support. Run it without "
                "--live."
            )
    return scene
