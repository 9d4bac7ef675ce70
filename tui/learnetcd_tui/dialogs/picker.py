"""A list with a search field. Typing filters it, ↑ and ↓ move, and Enter selects.

    ╭─ Raft profiles ───────────────────────────────────────────╮
    │ › etcd                                                    │
    │                                                           │
    │ here etcd-3.3  as in etcd 3.3 and 3.4                     │
    │      etcd-3.5  the same with PreVote, as in etcd 3.5 and  │
    │                later                                      │
    ╰─ ↑↓ move   Enter select   Esc close ──────────────────────╯

Textual's command palette would not do: it searches in the background, so that an Enter that is
typed ahead would select a result for only part of the text.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import ClassVar, Generic, TypeVar

from textual import events
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal
from textual.content import Content
from textual.widgets import Input, OptionList, Static
from textual.widgets.option_list import Option

from learnetcd.text import printable
from learnetcd_tui.dialogs.dialog import Dialog, Result

Item = TypeVar("Item")


class SearchField(Input):
    """One line of text, which takes all lines of a paste."""

    def on_paste(self, event: events.Paste) -> None:
        """Join the lines before `Input` inserts the first one."""
        event.text = printable(" ".join(event.text.split()))


class Picker(Dialog[Result], Generic[Item, Result]):
    """The field and the list. A subclass says what matches, and how it looks."""

    DEFAULT_CSS = """
    Picker {
        #search { height: 1; margin-bottom: 1; }
        #search > Static { width: 2; color: $accent; text-style: bold; }
        #search > Input, #search > Input:focus {
            width: 1fr;
            background: transparent;
            background-tint: transparent;
        }
        #frame > OptionList {
            height: 1fr;
            max-height: 100%;
            background: transparent;
            text-wrap: nowrap;
            & > .option-list--option-highlighted {
                color: $block-cursor-foreground;
                background: $block-cursor-background;
            }
            & > .option-list--option-disabled { color: $primary; }
        }
    }
    """
    BINDINGS: ClassVar[list[BindingType]] = [
        Binding("up", "move(-1)"),
        Binding("down", "move(1)"),
        Binding("pageup", "move(-8)"),
        Binding("pagedown", "move(8)"),
        Binding("home", "jump(0)", priority=True),
        Binding("end", "jump(-1)", priority=True),
    ]
    AUTO_FOCUS = "Input"

    def __init__(self, title: str, hint: str, placeholder: str) -> None:
        super().__init__(title, hint)
        self.field = SearchField(placeholder=placeholder, compact=True, select_on_focus=False)
        self.field.cursor_blink = False
        self.options = OptionList(compact=True)
        self.options.can_focus = False
        self.shown: dict[int, Item] = {}
        """The items by their position in the list, which also has headings."""
        self.has_moved = False
        """Whether the user has moved the highlight since the text last changed."""

    def find(self, typed: str) -> Sequence[Item]:
        """Return the items for this text, best first."""
        raise NotImplementedError

    def heading(self, item: Item) -> str:
        """Return the heading under which an item is listed until the user types."""
        raise NotImplementedError

    def label(self, item: Item) -> Content:
        """Return an item's lines."""
        raise NotImplementedError

    def pick(self, item: Item) -> None:
        """Close with this item's result."""
        raise NotImplementedError

    def empty_message(self) -> str:
        """Return what to show if nothing matches."""
        return "No matches."

    @property
    def typed(self) -> str:
        """The text in the field."""
        return self.field.value.strip()

    @property
    def highlighted(self) -> Item | None:
        """The item that Enter would select."""
        position = self.options.highlighted
        return None if position is None else self.shown.get(position)

    def compose(self) -> ComposeResult:
        """The field above the list."""
        with self.frame:
            yield Horizontal(Static("›"), self.field, id="search")
            yield self.options
            yield from self.compose_below()

    def compose_below(self) -> ComposeResult:
        """Any widgets below the list."""
        yield from ()

    def on_mount(self) -> None:
        """Show the whole list."""
        self._laid_out_for = self.app.size
        self.fill()

    def on_resize(self) -> None:
        """Wrap the items for the new width."""
        if self._laid_out_for != self.app.size:
            self._laid_out_for = self.app.size
            position = self.options.highlighted
            self.fill()
            self.options.highlighted = position

    def on_input_changed(self, event: Input.Changed) -> None:
        """Search."""
        event.stop()
        self.has_moved = False
        self.fill()

    def fill(self) -> None:
        """List what matches, and highlight the best match."""
        labels: list[Option] = []
        self.shown = {}
        heading = ""
        for item in self.find(self.typed):
            if not self.typed and self.heading(item) != heading:
                heading = self.heading(item)
                labels.append(Option(Content.styled(heading, "bold"), disabled=True))
            self.shown[len(labels)] = item
            labels.append(Option(self.label(item)))
        self.options.set_options(labels or [Option(Content(self.empty_message()), disabled=True)])
        self.options.highlighted = min(self.shown, default=None)

    def action_move(self, by: int) -> None:
        """Move the highlight over the headings, and stop at either end."""
        if self.options.highlighted in self.shown:
            number = list(self.shown).index(self.options.highlighted) + by
            self.action_jump(max(0, min(number, len(self.shown) - 1)))

    def action_jump(self, number: int) -> None:
        """Highlight an item."""
        self.has_moved = True
        self.options.highlighted = list(self.shown)[number]
        if number == 0:
            self.options.scroll_home(animate=False)  # show its heading too

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        """Leave Home and End to the field if it has text."""
        return action != "jump" or bool(self.shown and not self.field.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        """Handle Enter."""
        event.stop()
        self.submit()

    def submit(self) -> None:
        """Select the highlighted item."""
        if (item := self.highlighted) is not None:
            self.pick(item)

    def on_option_list_option_selected(self, event: OptionList.OptionSelected) -> None:
        """Select the item that was clicked."""
        event.stop()
        if self.is_active:  # a double click sends two
            self.pick(self.shown[event.option_index])
