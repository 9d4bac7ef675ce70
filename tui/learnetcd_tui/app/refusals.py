"""Which keys would be refused now, so that the footer does not offer them."""

from __future__ import annotations

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError
from learnetcd.stepping.simulator.world import World
from learnetcd.views.controller.acts.power import can_restart
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.run_controller import VERBS, RunController
from learnetcd_tui.stage.keys import member_to_restart
from learnetcd_tui.stage.state import StageState


def refused_keys(session: Session, state: StageState, member: int) -> set[str]:
    """The names of such keys in a session, given the member that keys act on."""
    frame = state.view.beat.after
    running = {one.id for one in frame.members if one.up}
    paused = {one.id for one in frame.members if one.paused}
    refused = set()
    if member not in running:
        refused |= {"K", "P"}
    if member in paused:
        refused.add("T")
    if len(frame.members) == 1:
        refused.add("C")
    if any(one.id == state.selected_message and one.receiver in paused for one in frame.messages):
        refused.add("enter")
    if running <= paused and state.view.at_end and not (state.is_playing or session.choices()):
        refused |= {"right", "full_stop", "space"}
    with session.lock:
        if not _would_restart(session.history.timeline.world, member_to_restart(frame, member)):
            refused.add("U")
    return refused


def _would_restart(world: World, member: int) -> bool:
    if member not in world.member_ids or world.alive(member) or not can_restart(world, member):
        return False
    if world.config(member).parts.wal:
        return True  # a student's WAL fails in the run instead
    try:
        world.machine(member).disk.recovered()
    except CorruptDiskError:
        return False
    return True


def is_refused_in_run(controller: RunController, name: str) -> bool:
    """Whether a run without a session would refuse a key."""
    key = KEYS_BY_NAME[name]
    if not controller.has_key(key):
        return True
    if key.action in VERBS:
        try:
            controller.action_of(key)
        except UserError:
            return True
    return False
