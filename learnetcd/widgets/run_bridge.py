"""The commands and the script of a run without a session, such as a `TinyCluster`'s.

It has the commands of `stage_bridge` that move, select, open a tab or press a key, and one more:

    {"do": "act", "target": "Write to S1", "words": "x=1"}
"""

from __future__ import annotations

from functools import partial
from typing import Any

from learnetcd.controller.key_defaults import find_action
from learnetcd.controller.target import Target
from learnetcd.errors import UserError
from learnetcd.pages import Subject
from learnetcd.stage import to_json
from learnetcd.stage.run import Action, Run, Verb
from learnetcd.widgets.controls.pane import DIAGRAM, Pane
from learnetcd.widgets.controls.picker import Choice, Picker
from learnetcd.widgets.stage_bridge import PRELOADED_BEATS, parse_click_target

VERBS: dict[str, Verb] = {
    ".": "step",
    "Enter": "deliver",
    "X": "drop",
    "P": "put",
    "G": "get",
    "T": "time_out",
    "K": "crash",
    "U": "restart",
    "C": "partition",
    "H": "heal",
}
VERB_KEYS = {verb: key for key, verb in VERBS.items()}
PAGE_KEYS = {"k": "store", "d": "disk", "i": "tasks", "I": "tasks", "p": DIAGRAM}
PICKER_KEYS = ["/", "P", "G"]

IMPOSSIBLE = "That is not possible at this step."


class RunBridge:
    """A run, with the user's selection and the open tab."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._pane = Pane("code")  # such a run is about its code
        self._selected: Target | None = None
        self._picker: Picker | None = None

    def execute(self, command: object) -> None:
        """Execute a command, or raise `UserError`."""
        self._picker = None
        number = self._run.view().number
        self._dispatch(command)
        has_moved = self._run.view().number != number
        if has_moved and self._selected and self._selected.kind != "member":
            self._selected = None

    def _dispatch(self, command: object) -> None:
        match command:
            case {"do": "next"}:
                self._run.next()
            case {"do": "seek", "step": int(number)}:
                self._run.seek(number)
            case {"do": "act", "target": str(target), "words": str(answer)}:
                actions = {_id_of(action): action for action in self._run.actions()}
                if target not in actions:
                    raise UserError(IMPOSSIBLE)
                actions[target].perform(answer)
            case {"do": "tab", "words": str(name)}:
                self._pane.open(name)
                if not name:
                    self._selected = None
            case {"do": "select", "target": str(target)} if target.startswith("message "):
                self._selected = Target("flight", name=target.removeprefix("message "))
            case {"do": "select", "target": str(target)} if not target.startswith("client "):
                self._selected = parse_click_target(target)
            case {"do": "select", "row": dict(fields)}:
                self._selected = Target.from_json(fields)
            case {"do": "select"}:
                self._selected = None
            case {"do": "key", "words": str(name)}:
                self._press(name)
            case {"do": "search", "target": str(key), "words": str(typed)}:
                self._picker = self._search(key, typed)
            case {"do": "choose", "target": str(key), "words": str(typed), "index": int(index)}:
                self._search(key, typed).choose(index)

    def _press(self, name: str) -> None:
        has_message = self._selected is not None and self._selected.kind == "flight"
        if name in PAGE_KEYS:
            self._pane.toggle(PAGE_KEYS[name])
        elif name.isdecimal():
            self._selected = Target("member", member=int(name))
        elif name == "Enter" and not has_message:
            self._run.next()
        elif name in VERBS:
            self._perform(self._action_of(name))

    def _search(self, key: str, typed: str) -> Picker:
        if key in VERBS:
            action = self._action_of(key)
            title = f"{action.text}: type {action.question}, or just Enter for {action.default}"
            return Picker(key, typed, title, (), partial(action.perform, typed or action.default))
        choices = [
            Choice(action.text, partial(self._perform, action), VERB_KEYS[action.verb])
            for action in self._run.actions()
            if all(word in action.text.lower() for word in typed.lower().split())
        ]
        return Picker(key, typed, "Actions", choices)

    def _perform(self, action: Action) -> None:
        if action.question:
            self._selected = Target("member", member=action.member)
            self._picker = self._search(VERB_KEYS[action.verb], "")
        else:
            action.perform(action.default)

    def _action_of(self, key: str) -> Action:
        selected = self._selected or Target("member")
        action = find_action(self._run, VERBS[key], selected.member, selected.name)
        if action is None:
            raise UserError(IMPOSSIBLE)
        return action

    def script(self) -> dict[str, Any]:
        """What the stage shows now."""
        run = self._run
        view = run.view()
        first = max(0, view.number - PRELOADED_BEATS)
        subject = Subject(run, view, self._selected, details=run.details)
        return {
            "title": view.title,
            "layers": view.layers,
            "stops": to_json(view.stops),
            "number": view.number,
            "first": first,
            "counts_from": 0,
            "beats": to_json(run.beats(first, view.number + PRELOADED_BEATS)),
            "is_live": False,
            "interactive": True,
            "pane": self._pane.state(subject) if self._pane.name else None,
            "keys": [*VERBS, *PAGE_KEYS, *(str(member.id) for member in view.beat.after.members)],
            "picker_keys": PICKER_KEYS,
            "picker": self._picker.to_json() if self._picker else None,
            "selected": to_json(self._selected),
            "step_label": "One step",
        }

    def offers(self) -> list[dict[str, object]]:
        """The actions without their functions; `Offer` in `stage/run_widget.js`."""
        names = ("verb", "text", "member", "message", "question", "default")
        return [
            {"id": _id_of(action)} | {name: getattr(action, name) for name in names}
            for action in self._run.actions()
        ]


def _id_of(action: Action) -> str:
    return f"{action.message} {action.text}".strip()
