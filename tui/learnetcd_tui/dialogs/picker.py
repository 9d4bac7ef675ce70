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

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from textual.app import ComposeResult
from textual.binding import Binding
from textual.containers import Horizontal
from textual.content import Content
from textual.widgets import Input, OptionList, Static
from textual.widgets.option_list import Option

from learnetcd_tui.dialogs.dialog import Dialog
from learnetcd_tui.shell_input import ShellInput


@dataclass(frozen=True, slots=True)
class DialogChoice[Result]:
    """One item of the list."""

    result: Result
    label: Content
    heading: str
    """The group under which it is listed until the user types."""


class PickerDialog[Result](Dialog[Result]):
    """The field and the list. A subclass says what matches, and how it looks."""

    DEFAULT_CSS = """
    PickerDialog {
        #search { height: 1; margin-bottom: 1; }
        #search > Static { width: 2; color: $accent; text-style: bold; }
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
    BINDINGS = [
        Binding("up", "move(-1)"),
        Binding("down", "move(1)"),
        Binding("pageup", "move(-8)"),
        Binding("pagedown", "move(8)"),
        Binding("home", "jump(0)", priority=True),
        Binding("end", "jump(-1)", priority=True),
    ]
    AUTO_FOCUS = "Input"

    empty_message = "No matches."

    def __init__(self, title: str, hint: str, placeholder: str) -> None:
        super().__init__(title, hint)
        self.field = ShellInput(placeholder=placeholder)
        self.options = OptionList(compact=True)
        self.options.can_focus = False
        self.below: Sequence[Static] = ()
        """Any widgets below the list."""
        self.shown: dict[int, Result] = {}
        """The results by their position in the list, which also has headings."""

    def choices(self) -> Iterable[DialogChoice[Result]]:
        """Return the items that match the typed text, best first."""
        raise NotImplementedError

    def pick(self, result: Result) -> None:
        """Close with a result."""
        self.dismiss(result)

    @property
    def typed(self) -> str:
        """The text in the field."""
        return self.field.value.strip()

    @property
    def has_headings(self) -> bool:
        """Whether the items are listed by group."""
        return not self.typed

    @property
    def highlighted(self) -> Result | None:
        """The item that Enter would select."""
        position = self.options.highlighted
        return None if position is None else self.shown.get(position)

    def compose(self) -> ComposeResult:
        """The field above the list."""
        with self.frame:
            yield Horizontal(Static("›"), self.field, id="search")
            yield self.options
            yield from self.below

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
        self.fill()

    def fill(self) -> None:
        """List what matches, and highlight the best match."""
        labels: list[Option] = []
        self.shown = {}
        heading = ""
        for choice in self.choices():
            if self.has_headings and choice.heading != heading:
                heading = choice.heading
                labels.append(Option(Content.styled(heading, "bold"), disabled=True))
            self.shown[len(labels)] = choice.result
            labels.append(Option(choice.label))
        self.options.set_options(labels or [Option(Content(self.empty_message), disabled=True)])
        self.options.highlighted = min(self.shown, default=None)

    def action_move(self, by: int) -> None:
        """Move the highlight over the headings, and stop at either end."""
        if self.options.highlighted in self.shown:
            number = list(self.shown).index(self.options.highlighted) + by
            self.action_jump(max(0, min(number, len(self.shown) - 1)))

    def action_jump(self, number: int) -> None:
        """Highlight an item."""
        self.options.highlighted = list(self.shown)[number]
        if number == 0:
            self.options.scroll_home(animate=False)  # show its heading too

    def check_action(self, action: str, parameters: tuple[object, ...]) -> bool:
        """Leave Home and End to the field if it has text."""
        return action != "jump" or bool(self.shown and not self.field.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        """Select the highlighted item."""
        event.stop()
        if self.highlighted is not None:
            self.pick(self.highlighted)

    def on_option_list_option_selected(self, event: OptionList.OptionSelected) -> None:
        """Select the item that was clicked."""
        event.stop()
        if self.is_active:  # a double click sends two
            self.pick(self.shown[event.option_index])
