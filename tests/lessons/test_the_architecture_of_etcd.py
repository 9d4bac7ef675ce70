"""Chapter 2: the order of steps that it accepts is the order of real runs."""

from types import ModuleType

import pytest

from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.views.figures.exported.request_path import request_stages
from learnetcd_lessons.chapters.the_architecture_of_etcd import exercises
from learnetcd_lessons.chapters.the_architecture_of_etcd.exercises import check_write_step_order
from learnetcd_lessons.terminal.pages import open_scene_session

NAMES = {
    (1, "receives it"): exercises.RECEIVED,
    (1, "appends it"): exercises.APPENDED,
    (1, "syncs it"): exercises.SYNCED,
    (2, "stores it"): exercises.FOLLOWER_APPENDED,
    (2, "syncs it"): exercises.FOLLOWER_SYNCED,
    (1, "commits it"): exercises.COMMITTED,
    (1, "applies it"): exercises.APPLIED,
    (1, "responds"): exercises.RESPONDED,
    (2, "applies it"): exercises.FOLLOWER_APPLIED,
}


def order_of(setup: str) -> list[str]:
    """The stations of a write at S1, as they follow each other with disks and links so fast."""
    head = f"claim: a write.\nsetup: {setup}\nstart: elect S1; crash S3\n\n"
    session = open_scene_session(parse("write", f"{head}settle"))
    session.act("put S1 x=1")
    session.act("run 900 ms")
    found = request_stages(session, 1, session.view().step)
    return [NAMES[item.member, item.action] for item in found]


def check_error(order: list[str]) -> str:
    module = ModuleType("nine_stations")
    module.nine_stations = lambda: order  # type: ignore[attr-defined]
    return check_write_step_order(module)


@pytest.mark.parametrize(
    "setup", ["disk 2 2", "disk 40 40", "disk 2 90", "apply 60 60", "link S1 S2 50 50"]
)
def test_stage_order_observed_in_each_setup_is_accepted(setup: str):
    order = order_of(setup)
    assert len(order) == 9
    assert check_error(order) == ""


def test_no_stage_may_come_before_its_cause():
    order = order_of("disk 2 2")
    for stage, (needed, reason) in exercises.PREREQUISITES.items():
        for cause in needed:
            swapped = [{stage: cause, cause: stage}.get(name, name) for name in order]
            assert check_error(swapped), f"{stage} before {cause}: {reason}"
