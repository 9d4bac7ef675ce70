"""Actions for scenes and their scripts, rules, profiles, branches and files."""

from typing import TYPE_CHECKING

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.stepping.session.opening import SCENE_API
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.plaintext_secrets import REAL_VALUES
from learnetcd.util.platforms import shell_command
from learnetcd.util.run_files import save_as
from learnetcd.views.controller.differences import DIFFERENCES

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller


def scene(controller: Controller, text: str) -> None:
    """Open another scene at its start, keeping the current run as a branch."""
    controller.switch_run(Session.open(text, api=SCENE_API))


def play(controller: Controller, text: str) -> None:
    """Play a scene's script, then rewind to its start so that the user can step through it.

    If `text` is empty, the open scene is used. The user's own run is kept as a branch.
    """
    session = Session.open(text, api=SCENE_API) if text else controller.session
    if text and session.full().history.is_incident:  # the user writes its script
        controller.switch_run(session.full())
        return
    script = require_script(session)
    session = Session.open(session.view().scene, api=SCENE_API)  # without the user's own steps
    beginning = session.view().step
    for line in script:
        session.act(line)
    session.seek(beginning)
    controller.switch_run(session)
    controller.notice += " Press n, . or space to step through it."


def require_script(session: ReadableSession) -> tuple[str, ...]:
    """Return the open scene's commands, or raise `UserError` if there are none to play."""
    if note := session.full().scene_note:
        raise UserError(note)
    script = session.script()
    if not script:
        raise UserError("This run is not a scene, so it has no script. Press S to open a scene.")
    return script


def rule(controller: Controller, text: str) -> None:
    """Toggle a safety rule."""
    rules = {rule.name: rule for rule in controller.session.rules()}
    if text not in rules:
        raise unknown_name_error("rule", text, rules)
    controller.session.full().set_rule(text, not rules[text].on)
    state = "disabled" if rules[text].on else "enabled"
    controller.notice = f"{text} is {state}."


def profile(controller: Controller, text: str) -> None:
    """Switch profile, or open the scene for a difference; the current run is kept as a branch."""
    if text in DIFFERENCES:
        play(controller, DIFFERENCES[text].scene)
        return
    controller.pause()
    old_branch = controller.session.view().branch
    controller.session.full().set_profile(text)
    controller.deselect()
    controller.stage.show_main()
    report_kept_run(controller, old_branch)


def report_kept_run(controller: Controller, name: str) -> None:
    """Say where the run that has just left the screen is, unless nothing had happened in it."""
    if any(one.name == name and one.length for one in controller.session.branches()):
        controller.notice = f'This is a new run. Yours is kept as the branch "{name}"; z returns.'


def branch(controller: Controller, text: str) -> None:
    """Switch to another branch."""
    controller.pause()
    controller.session.full().switch(text)


def save(controller: Controller, text: str) -> None:
    """Save this branch as a recording; overwrite another file only if the name ends with `!`."""
    text = text.strip() or "run.recording"
    path = save_as(text, controller.session.full().save, controller.overwritable_files)
    controller.overwritable_files.add(path)
    controller.notice = f"Saved: {path}"
    if remarks := _save_remarks(controller.session.full()):
        controller.notice += ". " + " ".join(remarks)


def _save_remarks(session: Session) -> list[str]:
    """What the user may not expect of a recording."""
    view = session.view()
    remarks = []
    if len(session.branches()) > 1:
        remarks.append("It has only this branch.")
    if view.step < view.length:
        remarks.append(f"It opens at its end; `--step {view.step}` opens it here.")
    if warning := session.sharing_warning():
        remarks.append(warning)
    return remarks


def load(controller: Controller, text: str) -> None:
    """Open a recording at its last step, keeping the current run as a branch."""
    path = text.strip() or "run.recording"
    try:
        session = Session.load(path, replay_all=not controller.is_interactive)
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from error
    if session.has_real_values:
        command = shell_command("learnetcd", "tui", path, "--show-secrets")
        raise UserError(f"{REAL_VALUES} To show them, run {command}")
    controller.switch_run(session)
    # Saving over a file that was read only in part would lose the rest of it.
    if not (controller.is_loading or controller.session.missing):
        controller.overwritable_files.add(path)


def past(controller: Controller, text: str) -> None:
    """Toggle between real members and their simulated past.

    Branches created in the past are preserved for the next visit.
    """
    if controller.session.is_live or controller.live_session is None:
        _enter_past(controller)
    else:
        _leave_past(controller, controller.live_session)


def _enter_past(controller: Controller) -> None:
    session = controller.session.past()
    previous = controller.past_session
    if isinstance(session, Session) and previous is not None:
        previous.switch_to_session(session)
        session = previous
    controller.set_session(session)
    if not controller.notice:
        controller.notice = (
            "This is a simulation of the past: rewind, experiment, ask why. v returns to the "
            "real members."
        )


def _leave_past(controller: Controller, live_session: ReadableSession) -> None:
    if isinstance(controller.session, Session):
        controller.past_session = controller.session
    controller.set_session(live_session)
    controller.notice = "You are back at the real members."
    if controller.past_session is not None and controller.past_session.unsaved:
        controller.notice += " Your branches are kept; press v to return to them."


ACTIONS = {
    action.__name__: action for action in (scene, play, rule, profile, branch, save, load, past)
}
