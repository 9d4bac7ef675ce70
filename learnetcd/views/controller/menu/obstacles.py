"""Why a key or a typed command would be refused now. The menu says that instead of offering it."""

from __future__ import annotations

import re

from learnetcd.errors import UserError
from learnetcd.stepping.session import demonstrations, election_timers
from learnetcd.stepping.session.methods.requests import NO_LEADER
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.world import World
from learnetcd.views.controller.acts.commands import require_learner
from learnetcd.views.controller.acts.what_if import NO_LOSS
from learnetcd.views.controller.arguments import is_scene_command

MEMBER_VERBS = ("crash", "restart", "start", "pause", "resume", "time", "timer", "transfer", "skew")
QUICK_VERBS = (*MEMBER_VERBS, "disk", "deliver", "drop", "hold", "release", "duplicate", "delay")
"""The commands that are cheap enough to try on a copy of the world after each typed letter."""

NEEDS_RUNNING_MEMBER = re.compile(r"(?:read|write|kill|stop|wake|freeze)\b.*\bS([1-7])", re.I)


def key_obstacle(label: str, session: Session) -> str:
    """Why the key with this label would be refused, or ""."""
    world = session.history.timeline.world
    match label:
        case "z" if not session.can_undo:
            return "There is nothing to undo yet."
        case "y" if not session.can_redo:
            return "There is nothing to redo until you undo something with z."
        case "Y" if _is_all_committed(session):
            return NO_LOSS
        case "V" | "W":
            try:
                election_timers.spread(world)
            except UserError as error:
                return str(error)
    return ""


def _is_all_committed(session: Session) -> bool:
    members = session.view().members
    if len({(member.last_index, member.last_term) for member in members}) > 1:
        return False
    return any(member.commit_index == member.last_index for member in members)


def typed_obstacle(typed: str, session: Session) -> str:
    """Why a command, or a search that names a member, would be refused, or ""."""
    try:
        with session.lock:
            _try(typed, session.history.timeline.world)
    except UserError as error:
        return str(error).splitlines()[0]
    return ""


def _try(typed: str, world: World) -> None:
    if named := NEEDS_RUNNING_MEMBER.fullmatch(typed):
        world.member(int(named[1]))  # it raises unless that member runs
    elif change := re.fullmatch(r"(add|learner|promote|remove) S?([1-7])", typed):
        if not world_queries.leader_of_latest_term(world):
            raise UserError(NO_LEADER)
        if change[1] == "promote":
            require_learner(world, int(change[2]))
    elif typed == "take snapshot":
        demonstrations.plan_log_compaction(world)
    elif receiver := re.fullmatch(r"send snapshot S?([1-7])", typed):
        demonstrations.plan_snapshot_transfer(world, int(receiver[1]))
    elif typed.partition(" ")[0] in QUICK_VERBS and is_scene_command(typed):
        command = scene_commands.try_parse(typed)
        if command:
            command.plan(world)
