"""The field for a key's argument, as in `C`, then `1|23` and Enter. It replaces the footer."""

from __future__ import annotations

from collections.abc import Callable

from textual.binding import Binding

from learnetcd_tui.shell_input import ShellInput


class Question(ShellInput):
    """A question and its answer so far. The caption shows the question."""

    BINDINGS = [Binding("escape", "app.close_question", show=False)]

    def __init__(self, question: str, on_answer: Callable[[str], None], text: str) -> None:
        super().__init__()
        self.question = question
        self.on_answer = on_answer
        self._initial_text = text

    def on_mount(self) -> None:
        """Begin with any text that has been typed already."""
        self.set_text(self._initial_text)
