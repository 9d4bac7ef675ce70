"""Why a pause, a hold or a cut rules a command out, or why such a fault is impossible now."""

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.simulator.faults import DISK_FAULTS, GATES


def check_possible(command: Command, now: Moment) -> None:
    """Raise `UserError`, whose first sentence is the obstacle."""
    name = command.name
    if name and name not in now.states:
        raise unknown_name_error("member", name, now.states)
    match command.verb:
        case "pause" | "time_out" | "snapshot":
            _check_running(name, now)
        case "resume" if name not in now.faults.paused:
            raise UserError(f"{name} is not paused. Pause it first.")
        case "timers":
            _check_timers(command, now)
        case "fail_disk" if command.subject not in DISK_FAULTS:
            raise unknown_name_error("disk fault", command.subject, DISK_FAULTS)
        case "fail_disk" if now.states[name].is_new:
            raise UserError(f"{name} has never run. Start it first.")
        case "deliver" | "hold" | "release" if command.message:
            _check_message(command, now)
        case "hold" | "release":
            _check_hold(command, now)


def _check_running(name: str, now: Moment) -> None:
    if name not in now.states:
        raise unknown_name_error("member", name, now.states)
    if name in now.faults.paused:
        raise UserError(f"{name} is paused. Resume it first.")
    if not now.states[name].is_up:
        raise UserError(f"{name} is down. Restart it first.")


def _check_timers(command: Command, now: Moment) -> None:
    if not command.timeouts_ms:
        raise UserError("No timer is named. Use a call such as set_timers(S1=1200).")
    for name, _ in command.timeouts_ms:
        _check_running(name, now)
        if now.states[name].role == "leader":
            raise UserError(f"{name} is a leader, which has no election timer. Leave it out.")
        if not now.states[name].timer:
            raise UserError(
                f"{name}'s timer cannot be found. "
                "Keep it in Raft's `election_elapsed` and `election_timeout`."
            )


def _check_message(command: Command, now: Moment) -> None:
    if command.message not in now.wire:
        raise UserError("That message is no longer in flight.")
    message, _ = now.wire[command.message]
    if command.verb == "deliver":
        _check_running(message.receiver, now)
        if not now.can_deliver(command.message):
            raise UserError(
                f"{message.sender} cannot reach {message.receiver}. Heal the link first."
            )
    elif now.is_held(command.message) == (command.verb == "hold"):
        raise UserError(f"That message is {'already' if command.verb == 'hold' else 'not'} held.")


def _check_hold(command: Command, now: Moment) -> None:
    name, subject = command.name, command.subject
    if subject in GATES:
        what = f"{name}'s gate {subject!r}"
    elif name in now.states and subject in now.states.keys() - {name}:
        what = f"The link from {name} to {subject}"
    else:
        raise UserError(f"A link needs two members, but found {name!r} and {subject!r}.")
    is_held = (name, subject) in now.faults.holds
    if is_held == (command.verb == "hold"):
        raise UserError(f"{what} is already {'held' if is_held else 'open'}.")
