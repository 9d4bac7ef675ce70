"""Actions for scenes and their scripts, rules, profiles, branches and files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.errors import UserError, unknown_name
from learnetcd.session.controller.differences import DIFFERENCES
from learnetcd.session.session import Session
from learnetcd.text import user_path

if TYPE_CHECKING:
    from learnetcd.session.controller.controller import Controller


def scene(controller: Controller, words: str) -> None:
    """Open another scene at its start, keeping the current run as a branch."""
    controller.turn_to(Session.open(words))


def play(controller: Controller, words: str) -> None:
    """Play a scene's script, then rewind to its start so that the user can step through it.

    If `words` is empty, the open scene is used. The user's own run is kept as a branch.
    """
    session = Session.open(words) if words else controller.session
    script = session.script()
    if not script:
        raise UserError("This run is not a scene, so it has no script. Press S to open a scene.")
    session = Session.open(session.view().scene)
    beginning = session.view().step
    for line in script:
        session.act(line)
    session.seek(beginning)
    controller.turn_to(session)
    controller.notice += " Press n, . or space to step through it."


def rule(controller: Controller, words: str) -> None:
    """Toggle a safety rule."""
    rules = {rule.name: rule for rule in controller.session.rules()}
    if words not in rules:
        raise unknown_name("rule", words, rules)
    controller.session.full().set_rule(words, not rules[words].on)
    controller.notice = f"{words} is {'disabled' if rules[words].on else 'enabled'}."


def profile(controller: Controller, words: str) -> None:
    """Switch profile, or open the scene for a difference; the current run is kept as a branch."""
    if words in DIFFERENCES:
        play(controller, DIFFERENCES[words].scene)
        return
    controller.stand_still()
    controller.session.full().set_profile(words)


def branch(controller: Controller, words: str) -> None:
    """Switch to another branch."""
    controller.stand_still()
    controller.session.full().switch(words)


def save(controller: Controller, words: str) -> None:
    """Save this branch as a recording; overwrite another file only if the name ends with `!`."""
    words = words.strip() or "run.recording"
    path = words.removesuffix("!")
    try:
        if path == words and path not in controller.own_files and user_path(path).is_file():
            raise UserError(
                f"{path} already exists. Type another name, or {path}! to overwrite it."
            )
        controller.session.full().save(path)
    except OSError as error:
        raise UserError(f"Cannot write {path}: {error.strerror}.") from error
    controller.own_files.add(path)
    controller.notice = f"Saved: {path}"
    if warning := controller.session.full().sharing_warning():
        controller.notice += f". {warning}"


def load(controller: Controller, words: str) -> None:
    """Open a recording at its last step, keeping the current run as a branch."""
    path = words.strip() or "run.recording"
    try:
        controller.turn_to(Session.load(path, is_patient=not controller.is_watched))
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from error
    if not (controller.is_opening or controller.session.missing):  # the file may hold more
        controller.own_files.add(path)


def past(controller: Controller, words: str) -> None:
    """Toggle between real members and their simulated past.

    Branches created in the past are preserved for the next visit.
    """
    if controller.session.is_live or controller.present is None:
        past, tried = controller.session.past(), controller.tried
        if isinstance(past, Session) and tried is not None:
            tried.turn_to(past)
            past = tried
        controller.begin(past)
        if not controller.notice:
            controller.notice = (
                "This is a simulation of the past: rewind, experiment, ask why. v returns to the "
                "real members."
            )
    else:
        if isinstance(controller.session, Session):
            controller.tried = controller.session
        controller.begin(controller.present)
        controller.notice = "You are back at the real members."
        if controller.tried is not None and controller.tried.unsaved:
            controller.notice += " Your branches are kept; press v to return to them."


ACTS = {act.__name__: act for act in (scene, play, rule, profile, branch, save, load, past)}
