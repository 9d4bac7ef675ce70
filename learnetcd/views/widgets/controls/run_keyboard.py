"""The TUI's keys in a browser, for a run without a session. `keyboard` is for one with."""

from collections.abc import Callable
from functools import partial

from learnetcd.errors import UserError
from learnetcd.view_model.run import Action, Topic
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.menu.common import LIST_ALL
from learnetcd.views.controller.menu.item import MenuItem, Place
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.controller.run_menu import RunMenu
from learnetcd.views.widgets.controls.keyboard import BROWSER_KEYS, PICKER_KEYS, menu_choices
from learnetcd.views.widgets.controls.pane import DIAGRAM, Pane
from learnetcd.views.widgets.controls.picker import Picker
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

    def _show(self, result: Action | Topic | None) -> None:
        if isinstance(result, Action):
            self.picker = self.search(result.id, "")
        elif result:
            self._pane.toggle(result)

    def search(self, name: str, typed: str) -> Picker:
        """The picker of a key, or of an action that was chosen in the menu."""
        if name == "/":
            menu = RunMenu(self._controller)
            choices = menu_choices(menu, typed, partial(self._perform_item, menu))
            return Picker(name, typed, "Actions", choices)
        if name in self.picker_keys():
            action = self._controller.action_of(BROWSER_KEYS[name])
        else:
            action = self._action_with_id(name)
        submit = partial(self._controller.perform, action, typed)
        return Picker(name, typed, action.prompt, (), submit)

    def _perform_item(self, menu: RunMenu, item: MenuItem) -> None:
        if item is LIST_ALL:
            self.picker = self.search("/", item.command)
        elif isinstance(item, Place):
            self._notify(f"{item.name}: {GLOSSARY[item.name]}")
        elif item.obstacle:
            self._notify(item.obstacle)
        elif item.key:
            self._press(item.key)
        else:
            self._show(self._controller.begin(menu.actions[item]))

    def picker_keys(self) -> list[str]:
        """The keys that ask for text."""
        return [name for name in PICKER_KEYS if self._controller.has_key(BROWSER_KEYS[name])]

    def _action_with_id(self, action_id: str) -> Action:
        for action in self._controller.actions():
            if action.id == action_id:
                return action
        raise UserError(IMPOSSIBLE)
