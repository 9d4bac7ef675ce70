"""The field for a key's argument, as in `C`, then `1|23` and Enter. It replaces the footer.

put at S2: type key=value, or just Enter for x=1              Enter OK  Esc cancel
"""

from collections.abc import Callable, Sequence

from textual.binding import Binding
from textual.containers import Horizontal
from textual.screen import Screen
from textual.widgets import Label

from learnetcd.util.text import printable
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.drawing import Drawing
from learnetcd_tui.shell_input import ShellInput


class Question(ShellInput):
    """The answer so far, in a row between its question and two buttons."""

    BINDINGS = [
        Binding("escape", "app.close_question", show=False),
        Binding("up", "recall(1)", show=False),
        Binding("down", "recall(-1)", show=False),
    ]

    CONFIRM = Target("press", name="confirm")
    CANCEL = Target("press", name="cancel")

    def __init__(
        self, prompt: str, on_answer: Callable[[str], object], text: str, *, note: str, verb: str
    ) -> None:
        """`prompt` is a question, then a colon and advice. `verb` says what Enter does."""
        super().__init__()
        self.on_answer = on_answer
        question, _, advice = printable(prompt).partition(":")
        self._label = f" {question}: "
        self._advice = advice.strip()
        self._note = note
        self._initial_text = self._draft = text
        self.history: Sequence[str] = ()
        self._recalled = 0
        self._row = Horizontal(classes="question")
        self._buttons = Line(" ")
        for key, action, target in ("Enter", verb, self.CONFIRM), ("Esc", "cancel", self.CANCEL):
            self._buttons.add(f" {key}", "key", target).add(f" {action} ", "", target)

    def open(self, screen: Screen[None]) -> None:
        """Add the row to a screen, and take the focus."""
        buttons = Drawing()
        buttons.styles.width = self._buttons.width
        screen.mount(self._row)
        self._row.mount(Label(self._label, markup=False), self, buttons)
        buttons.show(lambda width, height: [self._buttons])
        screen.set_focus(self)

    def close(self) -> None:
        """Remove the row."""
        self._row.display = False
        self._row.remove()

    def place_advice(self, width: int) -> str:
        """Show the advice in the empty field if it fits. Return what the caption must say."""
        room = width - width_of(self._label) - self._buttons.width
        if width_of(self._advice) < room and not self._initial_text:
            self.placeholder = self._advice
            return self._note
        self.placeholder = ""
        return f"{self._note}\n{self._advice}".strip()

    def on_mount(self) -> None:
        """Begin with any text that has been typed already."""
        self.set_text(self._initial_text)

    def action_recall(self, by: int) -> None:
        """Move through the earlier answers, at whose end is the unfinished one."""
        if not self._recalled:
            self._draft = self.value
        self._recalled = max(0, min(len(self.history), self._recalled + by))
        self.set_text(self.history[-self._recalled] if self._recalled else self._draft)
