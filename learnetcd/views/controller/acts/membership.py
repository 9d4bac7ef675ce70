"""Membership changes: the safe ones, and a demonstration of what concurrent changes break.

two at once    plays a scene, with a branch that makes the same changes one at a time
add 4          changes the user's own cluster
"""

from typing import TYPE_CHECKING

from learnetcd.stepping.session.opening import SCENE_API
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.acts.commands import more

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

TWO_AT_ONCE = "two at once"
SCENE = "two-membership-changes"
RULE_OFF = "rule one-change off"


def change_members(controller: Controller, text: str) -> None:
    """Add or remove a member, or show what two changes at once would break."""
    if text.strip() != TWO_AT_ONCE:
        more(controller, text)
        return
    controller.switch_run(build_unsafe_and_safe_branches())
    unsafe, safe = branch_names(controller)
    unsafe_verdict, safe_verdict = controller.session.full().compare(unsafe, safe).verdicts
    controller.notice = f"{unsafe}: {unsafe_verdict}. {safe}: {safe_verdict}."


def build_unsafe_and_safe_branches() -> Session:
    """Prepare the scene's run, plus a branch with the same commands but the rule left enabled."""
    session = Session.open(SCENE, api=SCENE_API)
    beginning = session.view()
    script = session.script()
    rule_off_at = script.index(RULE_OFF)
    for line in script[:rule_off_at]:
        session.act(line)
    fork_step = session.view().step
    for line in script[rule_off_at:]:
        session.act(line)
    session.seek(fork_step)  # acting differently from here starts the second branch
    for line in script[rule_off_at + 1 :]:
        session.act(line)
    session.rename_branch(session.view().branch, "one at a time")
    session.rename_branch(beginning.branch, SCENE)
    session.switch(SCENE)
    session.seek(beginning.step)
    return session


def branch_names(controller: Controller) -> tuple[str, str]:
    """Return the names of the unsafe branch (the current one) and the safe one."""
    current = controller.session.view().branch
    child = next(branch for branch in controller.session.branches() if branch.parent == current)
    return current, child.name


ACTIONS = {change_members.__name__: change_members}
