"""The TUI's keys in a browser, for a run without a session. `keyboard` is for one with."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from learnetcd.errors import UserError
from learnetcd.view_model.run import Action, Topic
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.menu.common import LIST_ALL
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.controller.run_menu import Definition, RunMenu
from learnetcd.views.widgets.controls.keyboard import BROWSER_KEYS, PICKER_KEYS
from learnetcd.views.widgets.controls.pane import DIAGRAM, Pane
from learnetcd.views.widgets.controls.picker import Choice, Picker
from learnetcd.views.widgets.controls.run_clicks import IMPOSSIBLE


class RunKeyboard:
    """The keys of one player."""

    def __init__(
        self, controller: RunController, pane: Pane, notify: Callable[[str], None]
    ) -> None:
        self._controller = controller
        self._pane = pane
        self._notify = notify
        self.picker: Picker | None = None
        """The picker that the last command has asked for."""

    def press(self, name: str) -> None:
        """Handle a key."""
        if name in BROWSER_KEYS:
            self._press(BROWSER_KEYS[name])

    def _press(self, key: Key) -> None:
        if key.action == "space_time":
            self._pane.toggle(DIAGRAM)
        elif key.action == "effect":
            self._controller.press(key)
            self._pane.open("code")
        elif key.action == "menu":
            self.picker = self.search(key.label, "")
        else:
            self._show(self._controller.press(key))

    def _begin(self, action: Action) -> None:
        self._show(self._controller.begin(action))

    def _show(self, result: Action | Topic | None) -> None:
        if isinstance(result, Action):
            self.picker = self.search(result.id, "")
        elif result:
            self._pane.toggle(result)

    def search(self, name: str, typed: str) -> Picker:
        """The picker of a key, or of an action that was chosen in the menu."""
        if name == "/":
            return Picker(name, typed, "Actions", self._menu_choices(typed))
        if name in self.picker_keys():
            action = self._controller.action_of(BROWSER_KEYS[name])
        else:
            action = self._action_with_id(name)
        submit = partial(self._controller.perform, action, typed)
        return Picker(name, typed, action.prompt, (), submit)

    def _menu_choices(self, typed: str) -> list[Choice]:
        menu = RunMenu(self._controller)
        perform: Callable[[], object]
        choices = []
        for item in menu.find(typed):
            if isinstance(item, Definition):
                perform = partial(self._notify, f"{item.entry.name}: {item.entry.meaning}")
            elif item is LIST_ALL:
                perform = self._list_all
            elif item.obstacle:
                perform = partial(self._notify, item.obstacle)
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
        self.picker = self.search("/", LIST_ALL.command)

    def picker_keys(self) -> list[str]:
        """The keys that ask for text."""
        return [name for name in PICKER_KEYS if self._controller.has_key(BROWSER_KEYS[name])]

    def _action_with_id(self, action_id: str) -> Action:
        for action in self._controller.actions():
            if action.id == action_id:
                return action
        raise UserError(IMPOSSIBLE)
