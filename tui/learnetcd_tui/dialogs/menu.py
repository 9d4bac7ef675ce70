"""The menu of what is possible now. Its search field also takes a command.

╭─ Actions ─────────────────────────────────────────────────╮
│ › promote                                                 │
│                                                           │
│  promote the learner S4 to a voter             promote S4 │
│  add S5 as a learner, to promote it later      learner S5 │
╰─ ↑↓ move   Enter do it   Tab edit   Esc close ────────────╯
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import cached_property

from textual.binding import Binding
from textual.content import Content
from textual.widgets import OptionList, Static

from learnetcd.controller.acts.commands import is_command
from learnetcd.controller.arguments import is_scene_command
from learnetcd.controller.controller import Controller
from learnetcd.controller.keys import KEYS_BY_NAME
from learnetcd.controller.menu import FILTERS, menu_items
from learnetcd.controller.menu.item import Group, MenuItem
from learnetcd.controller.menu.search import (
    explain_no_match,
    find_items,
    find_obstacle,
    similar_items,
)
from learnetcd.core.tracing import member_name
from learnetcd.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.text import printable
from learnetcd_tui.canvas import fit, width_of
from learnetcd_tui.dialogs.picker import Choice, Picker
from learnetcd_tui.dialogs.places import Place, library_places, view_places

PLACEHOLDER = "type what you want: kill the leader, snapshot, lease, WAL"
MAX_LIBRARY_RESULTS = 8

SCREEN_ITEMS = [
    MenuItem(Group.VIEWS, key.label, key.help, keywords, key=key)
    for key, keywords in ((KEYS_BY_NAME["I"], "inspect"), (KEYS_BY_NAME["tab"], "next switch"))
]
"""The keys that only the TUI has."""


class Menu:
    """The items at one moment of a run, and the search among them."""

    def __init__(self, controller: Controller, filter_name: str = "") -> None:
        self.controller = controller
        self.filter_name = filter_name
        places = view_places(controller)
        replaced_keys = {"p", *(place.command for place in places)}
        actions = [item for item in menu_items(controller) if item.command not in replaced_keys]
        groups = list(Group)
        self.items = sorted(
            [*places, *SCREEN_ITEMS, *actions],
            # A search shows each action on the selected member before those on other members.
            key=lambda item: (not item.concerns(controller.member), groups.index(item.group)),
        )

    @cached_property
    def library(self) -> list[Place]:
        """Loading the scenes is slow, so it waits for the first search."""
        return [] if self.filter_name else library_places(self.controller)

    def find(self, typed: str) -> list[MenuItem]:
        """The items to show. A whole command comes first, so that Enter runs it as it was typed."""
        groups = FILTERS.get(self.filter_name, tuple(Group))
        filtered = [item for item in self.items if item.group in groups]
        if not typed:
            member = self.controller.member
            return [item for item in filtered if item.is_listed and item.concerns(member)]
        if write := re.fullmatch(r"(?:put|write|set) (\S+=\S*)", typed):
            name = member_name(self.controller.member)
            command = f"{self.controller.session.view().api} put {name} {write[1]}"
            return [MenuItem(Group.REQUESTS, command, f"write {write[1]} at {name}")]
        found = find_items(typed, filtered) or find_items(typed, self.items)
        related = find_items(typed, self.library)[:MAX_LIBRARY_RESULTS]
        if found and found[0].command == typed:
            return found + related
        if self._is_command(typed, has_matches=bool(found)):
            return [MenuItem(Group.MEMBER, typed, "run this command"), *found, *related]
        if found or (related and not find_obstacle(typed, self.items)):
            return found + related
        # Enter must not perform an action that is merely similar. It gets the parser's advice if
        # the text may be a mistyped command, and otherwise does nothing.
        command = typed if self.filter_name or is_scene_command(typed) else ""
        no_match = MenuItem(Group.MEMBER, command, explain_no_match(typed, self.items))
        return [no_match, *(related or similar_items(typed, self.items))]

    def _is_command(self, typed: str, *, has_matches: bool) -> bool:
        if self.filter_name == "disk_faults" and typed in DISK_FAULTS:
            return True
        # `pause`, `delete key` and `snapshot S3` are valid commands, but more likely searches.
        may_be_search = " " not in typed or typed.startswith(("delete ", "snapshot "))
        if has_matches and may_be_search and not self.filter_name:
            return False
        return is_command(typed)


class MenuDialog(Picker[MenuItem]):
    """The menu, with the details of the highlighted item below it."""

    DEFAULT_CSS = """
    MenuDialog > #frame { height: 32; }
    MenuDialog #detail { height: 3; margin-top: 1; padding-left: 1; color: $text-muted; }
    """
    BINDINGS = [Binding("tab", "edit")]

    empty_message = "None of these actions is possible now. Type to search all."

    def __init__(self, title: str, menu: Menu) -> None:
        super().__init__(title, "↑↓ move   Enter do it   Tab edit", PLACEHOLDER)
        self.menu = menu
        self.detail = Static(id="detail")
        self.below = [self.detail]

    def choices(self) -> Iterable[Choice[MenuItem]]:
        """Search the menu."""
        items = self.menu.find(self.typed)
        return (Choice(item, self._label(item), item.group.value) for item in items)

    def _label(self, item: MenuItem) -> Content:
        """Draw what the item does and, if there is room, the key or command that does the same."""
        command = printable(item.command) if self._fits(item) else ""
        text = fit(printable(item.text), self.text_width - width_of(command) - 1)
        is_key = item.key is not None or isinstance(item, Place)
        return Content.assemble(f" {text}", (command, "bold" if is_key else "dim"))

    def _fits(self, item: MenuItem) -> bool:
        return width_of(f" {item.text}  {item.command}") <= self.text_width

    def on_option_list_option_highlighted(self, event: OptionList.OptionHighlighted) -> None:
        """Show the item's details, and whatever did not fit in its line."""
        event.stop()
        lines = []
        if item := self.highlighted:
            lines.append(item.detail)
            if not self._fits(item):
                lines.append(item.command or item.text)
        text = "\n".join(map(printable, filter(None, lines)))
        self.detail.update(Content(text), layout=False)

    def action_edit(self) -> None:
        """Put the highlighted item's command in the field."""
        item = self.highlighted
        if item and item.command and item.key is None and not isinstance(item, Place):
            self.field.set_text(item.command)

    def pick(self, item: MenuItem) -> None:
        """Close with the item, unless it only says that nothing matches."""
        if item.command or isinstance(item, Place):
            self.dismiss(item)
