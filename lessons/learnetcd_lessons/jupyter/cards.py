"""Cards: notebook questions with a button for each answer.

    cards.question_card("Who leads?", ("S1", "S2", "S3"), on_answer)

Clicking a button calls, for example, `on_answer("B")` and displays the result below the buttons,
replacing any previous result.

This module requires ipywidgets, from the `lab` extra. A notebook that is only viewed, not run,
shows the question as text instead.
"""

from __future__ import annotations

import html
from collections.abc import Callable
from string import ascii_uppercase

import ipywidgets as widgets  # type: ignore[import-untyped]
from IPython.display import display

BUTTON_LAYOUT = {"width": "auto", "height": "auto", "max_width": "100%"}


def question_card(
    question: str, options: tuple[str, ...], on_answer: Callable[[str], object]
) -> widgets.VBox:
    """The question with its buttons, and room for the reply."""
    reply = widgets.Output()
    letters = {
        widgets.Button(
            description=f"{letter}  {option}", tooltip=option, layout=BUTTON_LAYOUT
        ): letter
        for letter, option in zip(ascii_uppercase, map(strip_backticks, options), strict=False)
    }

    def on_click(pressed: widgets.Button) -> None:
        for button in letters:
            button.button_style = "info" if button is pressed else ""
        reply.clear_output()
        with reply:
            display(on_answer(letters[pressed]))  # type: ignore[no-untyped-call]

    for button in letters:
        button.on_click(on_click)
    text = widgets.HTML(
        '<pre style="white-space: pre-wrap; word-break: normal">'
        f"{html.escape(strip_backticks(question))}</pre>"
    )
    return widgets.VBox([text, *letters, reply])


def strip_backticks(text: str) -> str:
    """Remove backticks, which a button would display literally."""
    return text.replace("`", "")
