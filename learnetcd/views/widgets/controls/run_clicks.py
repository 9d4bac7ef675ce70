"""The commands of `player/menus.js` and `player/what_if.js`, as actions of a `Run`."""

from functools import partial

from learnetcd.errors import UserError
from learnetcd.view_model.run import Action, Verb, perform_all
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd.views.controller.run_controller import RunController

VERBS: dict[str, Verb] = {
    "crash": "crash",
    "restart": "restart",
    "isolate": "partition",
    "time_out": "time_out",
    "put": "put",
    "deliver": "deliver",
    "drop": "drop",
}
"""The commands that are one action on the clicked member or message."""

CLICKS = (*VERBS, "get", "cut", "heal", "time_out_together")
IMPOSSIBLE = "That is not possible at this step."


def perform_click(controller: RunController, command: object) -> None:
    """Perform a command as one action, or raise `UserError`."""
    match command:
        case {"do": str(name), "target": str(target), **rest} if name in VERBS:
            action, *_ = _actions_on(controller, target, VERBS[name])
            _perform(controller, action, str(rest.get("words", "")))
        case {"do": "get", "target": str(target), "words": str(words)}:
            key, _, mode = words.rpartition(" ")
            linearizable, local = _actions_on(controller, target, "get")
            _perform(controller, local if mode == "serializable" else linearizable, key)
        case {"do": "cut", "words": str(groups)}:
            _perform(controller, controller.action_of(KEYS_BY_NAME["C"]), groups.replace(" ", ""))
        case {"do": "heal"}:
            controller.press(KEYS_BY_NAME["H"])
        case {"do": "time_out_together", "words": str(members)}:
            timeouts = []
            for member in members.split():
                timeouts += _actions_on(controller, f"member {member}", "time_out")
            controller.move(partial(perform_all, timeouts), is_action=True)


def _perform(controller: RunController, action: Action, answer: str) -> None:
    """A menu's field shows its default, so an empty one does not stand for that."""
    controller.move(partial(action.perform, answer), is_action=True)


def _actions_on(controller: RunController, target: str, verb: Verb) -> list[Action]:
    """The actions of one kind on `member 2` or `message 1-2-7-0`. There is at least one."""
    actions = []
    for action in controller.actions():
        targets = (f"member {action.member}", f"message {action.message}")
        if action.verb == verb and target in targets:
            actions.append(action)
    if actions:
        return actions
    if verb == "time_out":
        raise UserError("Only a member whose loop is idle can time out. Press Next first.")
    raise UserError(IMPOSSIBLE)
