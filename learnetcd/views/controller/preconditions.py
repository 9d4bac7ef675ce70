"""Preconditions: whether an action is possible now and, if not, why.

    obstacle(controller, "crash", member=2)     "S2 is down. Restart it first."
    obstacle(controller, "more", "promote S3")  "S3 is not a learner. Add one, and ..."

`Controller.do` checks an action's precondition before it performs the action. The footer and the
menus check the same one, and offer only what passes. A precondition has two parts: the capabilities
that the session must have, and a check of the cluster, which calls the code that would refuse.

Left out: the text that a user has yet to type, such as a key or a file name.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple

from learnetcd.errors import UserError
from learnetcd.stepping.session import election_timers
from learnetcd.stepping.session.capabilities import Capability
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import interventions
from learnetcd.stepping.simulator.log_tables.outlook import outlook_of
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.steps.spans import next_decisions, standstill_reason
from learnetcd.views.controller.acts import commands, session_setup, what_if

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller


class Attempt(NamedTuple):
    """What an action would act on."""

    controller: Controller
    text: str
    member: int

    @property
    def session(self) -> Session:
        """The session, which must be one that can be controlled."""
        return self.controller.session.full()

    @property
    def world(self) -> World:
        """The cluster at the current step."""
        return self.session.history.timeline.world


Check = Callable[[Attempt], object]
"""It raises `UserError`, or else its result is ignored."""


class Precondition(NamedTuple):
    """What one action requires."""

    needs: tuple[Capability, ...] = ()
    check: Check | None = None
    is_useful: Check | None = None
    """If this fails, the action is not offered. It is still tried, as a lecture may show that."""


def require(controller: Controller, action: str, text: str = "", member: int = 0) -> None:
    """Raise `UserError` if an action would be refused. The selected member is the default."""
    if reason := why_unsupported(controller, action):
        raise UserError(reason)
    _run(_precondition(action).check, controller, text, member)


def obstacle(controller: Controller, action: str, text: str = "", member: int = 0) -> str:
    """Why an action would be refused or useless, in one line; empty if it is worth offering."""
    try:
        require(controller, action, text, member)
        _run(_precondition(action).is_useful, controller, text, member)
    except UserError as error:
        return str(error).splitlines()[0]
    return ""


def why_unsupported(controller: Controller, action: str) -> str:
    """Why this kind of session never performs an action; empty if it does."""
    unsupported = controller.session.unsupported
    for capability in _precondition(action).needs:
        if capability in unsupported:
            return unsupported[capability]
    return ""


def _precondition(action: str) -> Precondition:
    return PRECONDITIONS.get(action, Precondition())


def _run(check: Check | None, controller: Controller, text: str, member: int) -> None:
    if check:
        with controller.session.lock:
            check(Attempt(controller, text, member or controller.member))


# --- checks of the cluster ------------------------------------------------------------------------


def _require_running(attempt: Attempt) -> None:
    attempt.world.member(attempt.member)  # it raises unless that member runs


def _require_several_members(attempt: Attempt) -> None:
    if len(attempt.world.member_ids) == 1:
        raise UserError("A single member has no link to cut. Add a member first.")


def _require_delivery(attempt: Attempt) -> None:
    attempt.session.check_delivery(attempt.controller.find_packet())


def _require_past(attempt: Attempt) -> None:
    controller = attempt.controller
    if not controller.session.is_live and controller.live_session is None:
        controller.session.past()  # it says that this already is a simulation or a replay


def _require_script(attempt: Attempt) -> None:
    if not attempt.text:  # otherwise it names a scene
        session_setup.require_script(attempt.controller.session)


def _require_command(attempt: Attempt) -> None:
    commands.require_possible(attempt.controller, attempt.text)


def _require_undo(attempt: Attempt) -> None:
    if not attempt.session.can_undo:
        raise UserError("There is nothing to undo.")


def _require_redo(attempt: Attempt) -> None:
    if not attempt.session.can_redo:
        raise UserError("There is nothing to redo until you undo something with z.")


def _require_next_step(attempt: Attempt) -> None:
    session = attempt.controller.session
    if not isinstance(session, Session):
        return
    world = attempt.world
    is_running = not all(world.paused(member) for member in world.alive_ids)
    if session.steps_ahead or (is_running and world.next_decision()):
        return
    has_real_request = session.is_live and bool(session.choices())
    if not (has_real_request or next_decisions(world, shows_disks=False)):
        raise UserError(standstill_reason(world))


def _require_cut(attempt: Attempt) -> None:
    if not attempt.world.cuts:
        raise UserError("No link is cut. Partition the network first.")


def _require_message(attempt: Attempt) -> None:
    attempt.controller.find_packet()


def _require_restart(attempt: Attempt) -> None:
    interventions.require_restartable(attempt.world, attempt.member)


def _require_election_timer(attempt: Attempt) -> None:
    attempt.session.check_time_out(attempt.member)


def _require_no_leader(attempt: Attempt) -> None:
    election_timers.spread(attempt.world)


def _require_outlook(attempt: Attempt) -> None:
    outlook_of(attempt.world)


def _require_loss(attempt: Attempt) -> None:
    what_if.find_loss(attempt.controller)


CONTROL = (Capability.CONTROL,)
STEP = (Capability.STEP,)
PLAY = (Capability.PLAY,)
REWIND = (Capability.REWIND,)
SIMULATE = (Capability.SIMULATE,)
PROMPT = (Capability.PROMPT,)

PRECONDITIONS = {
    # Moving
    "next_beat": Precondition(check=_require_next_step),
    "step": Precondition(STEP, is_useful=_require_next_step),
    "effect": Precondition(STEP, is_useful=_require_next_step),
    "turn": Precondition(STEP, is_useful=_require_next_step),
    "next_change": Precondition(STEP, is_useful=_require_next_step),
    "next_event": Precondition(STEP, is_useful=_require_next_step),
    # The player handles the next three, but the footer and the menu ask here.
    "run": Precondition(PLAY, is_useful=_require_next_step),
    "faster": Precondition(PLAY),
    "slower": Precondition(PLAY),
    "until": Precondition(CONTROL),
    "back": Precondition(REWIND),
    "first": Precondition(REWIND),
    "last": Precondition(REWIND),
    "landmark_before": Precondition(REWIND),
    "landmark_after": Precondition(REWIND),
    "undo": Precondition(CONTROL + REWIND, _require_undo),
    "redo": Precondition(CONTROL + REWIND, _require_redo),
    "branch": Precondition(CONTROL + REWIND),
    # Requests and questions
    "put": Precondition(CONTROL, is_useful=_require_running),
    "get": Precondition(CONTROL, is_useful=_require_running),
    "ask_v3": Precondition(CONTROL),
    "compare_reads": Precondition(CONTROL),
    "etcdctl": Precondition(PROMPT),
    "predict": Precondition(CONTROL),
    "watch": Precondition(CONTROL),
    "outlook": Precondition(CONTROL, _require_outlook),
    "show_loss": Precondition(CONTROL + REWIND, _require_loss),
    # Members
    "crash": Precondition(CONTROL, _require_running),
    "restart": Precondition(CONTROL, _require_restart),
    "time_out": Precondition(CONTROL, _require_election_timer),
    "align_timers": Precondition(CONTROL, _require_no_leader),
    "spread_timers": Precondition(CONTROL, _require_no_leader),
    "slow_clock": Precondition(CONTROL),
    "fast_clock": Precondition(CONTROL),
    "fail_disk": Precondition(SIMULATE),
    "change_members": Precondition(CONTROL, _require_command),
    "more": Precondition(check=_require_command),
    # The network
    "cut": Precondition(CONTROL, _require_several_members),
    "heal": Precondition(CONTROL, is_useful=_require_cut),
    "lose_next": Precondition(CONTROL),
    "deliver": Precondition(CONTROL, _require_delivery),
    "drop": Precondition(CONTROL, _require_message),
    "hold": Precondition(CONTROL, _require_message),
    "duplicate": Precondition(CONTROL, _require_message),
    # Settings and runs
    "rule": Precondition(SIMULATE),
    "profile": Precondition(SIMULATE),
    "pre_vote": Precondition(SIMULATE),
    "play": Precondition(check=_require_script),
    "past": Precondition(check=_require_past),
    "save": Precondition(CONTROL),
}
"""An action that is not listed is always possible."""
