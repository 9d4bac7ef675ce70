"""Play a chapter's scenes on the student's etcd, or on ours until they have written a method."""

from contextlib import suppress
from pathlib import Path

from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_scene
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.grading import my_etcd


def own_program(parent: Path | None) -> Path | None:
    """Return `my_etcd` in a folder, if any of its methods is the student's."""
    if parent is None or not (parent / OWN_FOLDER).is_dir():
        return None
    with suppress(OSError):  # a read-only folder must not keep a scene from playing
        my_etcd.upgrade(parent)
    statuses = my_etcd.statuses(parent / OWN_FOLDER).values()
    has_own_method = any(status in my_etcd.OWN_STATUSES for status in statuses)
    return parent / OWN_FOLDER if has_own_method else None


def play_own_scene(scene: Scenario, parent: Path | None) -> ProgramRun:
    """Return a scene's run at its first caption. `parent` is the folder that has `my_etcd`."""
    return play_scene(scene, own_program(parent))
