"""The commands and the script of a run without a session, such as a `TinyCluster`'s.

It has the commands of `stage_bridge` that move, select, undo, press a key or come from a menu.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from learnetcd.errors import UserError
from learnetcd.view_model.json_form import to_json
from learnetcd.view_model.run import Action, Run, Topic
from learnetcd.view_model.target import Target
from learnetcd.views.controller.idle_time import pause_notice
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.menu.common import LIST_ALL
from learnetcd.views.controller.menu.item import MenuItem
from learnetcd.views.controller.remarks import with_remark
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.controller.run_menu import Definition, RunMenu
from learnetcd.views.pages import Subject
from learnetcd.views.widgets.controls.keyboard import BROWSER_KEYS, PICKER_KEYS
from learnetcd.views.widgets.controls.pane import DIAGRAM, Pane
from learnetcd.views.widgets.controls.picker import Choice, Picker
from learnetcd.views.widgets.controls.run_clicks import perform_click
from learnetcd.views.widgets.stage_bridge import PRELOADED_BEATS, parse_click_target
from learnetcd.views.widgets.stage_script import beats_to_json, stops_to_json

IMPOSSIBLE = "That is not possible at this step."


class RunBridge:
    """A run's controller, with the open tab and the open picker."""

    def __init__(self, run: Run) -> None:
        self._run = run
        # A program's result is in the logs. A new run or request is for stepping through the code.
        beat = run.view().beat
        self._pane = Pane("code" if beat.kind == "request" or not beat.after.last_index else "")
        self.controller = RunController(run)
        self._picker: Picker | None = None
        self.notice = ""
        """The answer to the last command, if it has one."""

    def execute(self, command: object) -> None:
        """Execute a command, or raise `UserError`."""
        self._picker = None
        self.notice = ""
        controller = self.controller
        match command:
            case {"do": "next", "is_played": True} if self._run.view().at_end:
                with controller.history.playing():
                    controller.move(self._run.next)
                self.notice = pause_notice(self._run.view().stops, is_tiny=True)
            case {"do": "next"}:
                controller.move(self._run.next)
            case {"do": "seek", "step": int(number)}:
                controller.move(partial(self._run.seek, number))
            case {"do": "why", "target": str(target)}:
                self.execute({"do": "select", "target": target})
                self._pane.open("why")
            case {"do": "undo"}:
                controller.undo_action()
            case {"do": "tab", "words": str(name)}:
                self._pane.open(name)
                if not name:
                    controller.selected = None
            case {"do": "select", "target": str(target)} if target.startswith("message "):
                controller.selected = Target("flight", name=target.removeprefix("message "))
            case {"do": "select", "target": str(target)} if not target.startswith("client "):
                controller.selected = parse_click_target(target)
            case {"do": "select", "row": dict(fields)}:
                controller.select(Target.from_json(fields))
            case {"do": "select"}:
                controller.selected = None
            case {"do": "key", "words": str(name)} if name in BROWSER_KEYS:
                self._press(BROWSER_KEYS[name])
            case {"do": "search", "target": str(key), "words": str(typed)}:
                self._picker = self._search(key, typed)
            case {"do": "choose", "target": str(key), "words": str(typed), "index": int(index)}:
                self._search(key, typed).choose(index)
            case _:
                perform_click(controller, command)

    def _press(self, key: Key) -> None:
        if key.action == "space_time":
            self._pane.toggle(DIAGRAM)
        elif key.action == "effect":
            self.controller.press(key)
            self._pane.open("code")
        elif key.action == "menu":
            self._picker = self._search(key.label, "")
        else:
            self._show(self.controller.press(key))

    def _begin(self, action: Action) -> None:
        self._show(self.controller.begin(action))

    def _show(self, result: Action | Topic | None) -> None:
        if isinstance(result, Action):
            self._picker = self._search(result.id, "")
        elif result:
            self._pane.toggle(result)

    def _search(self, name: str, typed: str) -> Picker:
        """The picker of a key, or of an action that was chosen in the menu."""
        if name == "/":
            return Picker(name, typed, "Actions", self._menu_choices(typed))
        if name in self._picker_keys():
            action = self.controller.action_of(BROWSER_KEYS[name])
        else:
            action = self._action_with_id(name)
        submit = partial(self.controller.perform, action, typed)
        return Picker(name, typed, action.prompt, (), submit)

    def _menu_choices(self, typed: str) -> list[Choice]:
        menu = RunMenu(self.controller)
        perform: Callable[[], object]
        choices = []
        for item in menu.find(typed):
            if isinstance(item, Definition):
                perform = partial(self._define, item)
            elif item is LIST_ALL:
                perform = self._list_all
            elif item.obstacle:
                perform = partial(self._explain, item)
            elif item.key is None:
                perform = partial(self._begin, menu.actions[item])
            elif item.key in BROWSER_KEYS.values():
                perform = partial(self._press, item.key)
            else:
                continue
            heading = item.group.value if menu.has_headings(typed) else ""
            choices.append(Choice(item.text, perform, item.command, heading))
        return choices

    def _list_all(self) -> None:
        self._picker = self._search("/", LIST_ALL.command)

    def _explain(self, item: MenuItem) -> None:
        self.notice = item.obstacle

    def _define(self, item: Definition) -> None:
        self.notice = f"{item.entry.name}: {item.entry.meaning}"

    def _picker_keys(self) -> list[str]:
        return [name for name in PICKER_KEYS if self.controller.has_key(BROWSER_KEYS[name])]

    def _action_with_id(self, action_id: str) -> Action:
        for action in self.controller.actions():
            if action.id == action_id:
                return action
        raise UserError(IMPOSSIBLE)

    def script(self) -> dict[str, Any]:
        """What the stage shows now."""
        run = self._run
        view = with_remark(self.controller.walk.view(), self.controller.remark)
        first = max(0, view.number - PRELOADED_BEATS)
        beats = list(run.beats(first, view.number + PRELOADED_BEATS))
        beats[view.number - first] = view.beat
        outline = self.controller.outline
        subject = Subject(run, view, self.controller.selected, details=run.details, outline=outline)
        return {
            "title": view.title,
            "layers": view.layers,
            "stops": stops_to_json(view.stops),
            "number": view.number,
            "first": first,
            "counts_from": 0,
            "beats": beats_to_json(run, view, first, beats),
            "is_live": False,
            "is_own": view.is_own,
            "is_tiny": True,
            "goes_back_by_call": self.controller.walk.is_active,
            "interactive": True,
            "pane": self._pane.state(subject) if self._pane.name else None,
            "keys": list(BROWSER_KEYS),
            "picker_keys": self._picker_keys(),
            "picker": self._picker.to_json() if self._picker else None,
            "selected": to_json(self.controller.selected),
            "can_undo": self.controller.history.has_action,
            "step_label": "One step",
        }
