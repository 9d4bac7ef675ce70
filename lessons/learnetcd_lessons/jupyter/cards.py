"""Cards: notebook questions with a button for each answer.

    cards.QuestionCard("Who leads?", ("S1", "S2", "S3"), on_answer, right="B")

Clicking a button calls, for example, `on_answer("B")` and displays the result below the buttons,
replacing any previous result. `learnetcd/views/widgets/player/quiz.js` draws the question.

This module requires ipywidgets, from the `lab` extra.
"""

from collections.abc import Callable
from string import ascii_uppercase
from typing import Any, cast

import ipywidgets as widgets  # type: ignore[import-untyped]
import traitlets

from learnetcd.views.figures.svg import Markup, element
from learnetcd.views.widgets.base import Widget
from learnetcd.views.widgets.scripts import module
from learnetcd.views.widgets.still import HasStill, sentence
from learnetcd.views.widgets.styles import stage_style_sheet
from learnetcd_lessons.jupyter.cell_output import FailureOutput
from learnetcd_lessons.jupyter.pictures import show_cluster


class Buttons(Widget):
    """The question, its options and the reply."""

    _esm = module("player/quiz.js")
    _css = stage_style_sheet()
    question = traitlets.Dict().tag(sync=True)
    reply = traitlets.Dict().tag(sync=True)


class QuestionCard(HasStill, widgets.VBox):  # type: ignore[misc]  # ipywidgets has no types
    """A question, and below it the run that refutes a wrong answer."""

    children: tuple[Widget, ...]

    def __init__(
        self, text: str, options: tuple[str, ...], on_answer: Callable[[str], object], right: str
    ) -> None:
        """`text` may start with a table and a blank line. Without `right`, nothing is marked."""
        state, _, text = text.rpartition("\n\n")
        self.buttons = Buttons(question={"text": text, "state": state, "options": options})
        super().__init__([self.buttons])
        self._options = dict(zip(ascii_uppercase, options, strict=False))
        self._on_answer = on_answer
        self._right = right
        self.buttons.on_msg(self._receive)

    def _receive(self, _widget: object, message: dict[str, Any], _buffers: object) -> None:
        """Handle a message from the browser: a click, or a request to repeat the reply."""
        if message.get("resend"):
            self.buttons.send_state("reply")
        else:
            self.answer(message.get("letter", ""))

    def answer(self, letter: str) -> None:
        """Choose an option, if there is one with this letter."""
        if letter not in self._options:
            return
        reply = self._on_answer(letter)
        old_clusters = self.children[1:]
        self.buttons.reply = {"letter": letter, "text": repr(reply), "tone": self._tone(letter)}
        run = reply.run if isinstance(reply, FailureOutput) else None
        clusters = [] if run is None else [cast(Widget, show_cluster(run))]
        self.children = (self.buttons, *clusters)
        for cluster in old_clusters:
            cluster.close()
        self.update_still()

    def _tone(self, letter: str) -> str:
        if not self._right:
            return ""
        return "right" if letter == self._right else "wrong"

    def still(self) -> list[Markup]:
        """Return a static view of the question, its options, and the reader's answer."""
        question = self.buttons.question
        reply = self.buttons.reply
        state = element("pre", question["state"]) if question["state"] else Markup()
        options = [sentence(f"{letter}  {text}") for letter, text in self._options.items()]
        answer = f"You chose {reply['letter']}. {reply['text']}" if reply else ""
        return [sentence(question["text"]), state, *options, sentence(answer, reply.get("tone"))]

    def __repr__(self) -> str:
        """The question."""
        return str(self.buttons.question["text"])
