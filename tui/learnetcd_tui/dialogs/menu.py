"""The menu of what is possible now. Its search field also takes a command.

╭─ Actions ─────────────────────────────────────────────────╮
│ › promote                                                 │
│                                                           │
│  promote the learner S4 to a voter             promote S4 │
│  add S5 as a learner, to promote it later      learner S5 │
╰─ ↑↓ move   Enter do it   Tab edit   Esc close ────────────╯
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING

from textual.binding import Binding
from textual.content import Content
from textual.widgets import OptionList, Static

from learnetcd.util.text import printable
from learnetcd.views.controller.menu.common import LIST_ALL
from learnetcd.views.controller.menu.item import MenuItem, Place
from learnetcd.views.controller.run_menu import RunMenu
from learnetcd_tui.canvas import fit, width_of
from learnetcd_tui.dialogs.picker import DialogChoice, PickerDialog

if TYPE_CHECKING:
    from learnetcd.views.pages.menu import Menu

PLACEHOLDER = "type what you want: kill the leader, snapshot, WAL, trio code"


class MenuDialog(PickerDialog[MenuItem]):
    """The menu, with the details of the highlighted item below it."""

    DEFAULT_CSS = """
    MenuDialog > #frame { height: 24; }
    MenuDialog #detail { height: 3; margin-top: 1; padding-left: 1; color: $text-muted; }
    """
    DEFAULT_CLASSES = "-floating"
    BINDINGS = [Binding("tab", "edit")]

    empty_message = "None of these actions is possible now. Type to search all."

    def __init__(self, title: str, menu: Menu | RunMenu) -> None:
        hints = "↑↓ move   Enter do it"
        placeholder = "type to search"
        if not isinstance(menu, RunMenu):  # which takes no commands
            hints += "   Tab edit"
            # The examples need a whole cluster to act on.
            if not (menu.filter_name or menu.controller.session.view().is_part):
                placeholder = PLACEHOLDER
        super().__init__(title, hints, placeholder)
        self.menu = menu
        self.detail = Static(id="detail")
        self.below = [self.detail]

    def choices(self) -> Iterable[DialogChoice[MenuItem]]:
        """Search the menu."""
        items = self.menu.find(self.typed)
        return (DialogChoice(item, self._label(item), item.group.value) for item in items)

    @property
    def has_headings(self) -> bool:
        """The common actions are too few to need them."""
        return self.menu.has_headings(self.typed)

    def _label(self, item: MenuItem) -> Content:
        """Draw what the item does and, if there is room, the key or command that does the same."""
        if item.obstacle:
            return Content.styled(f" {fit(printable(item.text), self.text_width - 1)}", "italic")
        command = printable(item.command) if self._fits(item) else ""
        text = fit(printable(item.text), self.text_width - width_of(command) - 1)
        is_key = item.key is not None or isinstance(item, Place)
        return Content.assemble(f" {text}", (command, "bold" if is_key else "dim"))

    def _fits(self, item: MenuItem) -> bool:
        command = "" if item.obstacle else item.command
        return width_of(f" {item.text}  {command}") <= self.text_width

    def on_option_list_option_highlighted(self, event: OptionList.OptionHighlighted) -> None:
        """Show the item's details, and whatever did not fit in its line."""
        event.stop()
        lines = []
        if item := self.highlighted:
            lines.append(item.detail)
            if not self._fits(item):
                lines.append(item.obstacle or item.command or item.text)
        text = "\n".join(map(printable, filter(None, lines)))
        self.detail.update(Content(text), layout=False)

    def action_edit(self) -> None:
        """Put the highlighted item's command in the field."""
        if isinstance(self.menu, RunMenu):
            return
        item = self.highlighted
        if item and item.command and item.key is None and not isinstance(item, Place):
            self.field.set_text(item.command)

    def pick(self, item: MenuItem) -> None:
        """Close with the item, unless it lists more, or only says that nothing matches."""
        if item is LIST_ALL:
            self.field.set_text(item.command)
            self.fill()  # a key that was typed ahead must find the new list
        elif item.command or isinstance(item, Place):
            self.dismiss(item)
