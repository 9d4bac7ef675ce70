"""A session's sentences as the user reads them, and the code behind them."""

from dataclasses import replace

from learnetcd.stepping.session.views import Narration
from learnetcd.stepping.stage.assembly.code import code_of_sentence
from learnetcd.view_model.code import CodeView
from learnetcd.views.controller.arguments import member_name_replacer
from learnetcd.views.controller.controller import Controller

NARRATION_STEPS = 60
"""How far to look back for a sentence that has code."""


def narrate(controller: Controller, first_step: int, last_step: int) -> tuple[Narration, ...]:
    """Return the story for a range of steps, using the members' configured names."""
    rename = member_name_replacer(controller.session.view().members)
    sentences = []
    for sentence in controller.session.narration(first_step, last_step):
        text = rename(sentence.text)
        if text == sentence.text:
            sentences.append(sentence)
        else:
            sentences.append(replace(sentence, text=text))
    return tuple(sentences)


def code_of_selected_sentence(controller: Controller) -> CodeView | None:
    """The code of the selected sentence, or else of the latest one that has any."""
    step = controller.session.view().step
    selected = controller.selected
    earliest = min(step, selected.index) if selected and selected.kind == "event" else step
    narration = narrate(controller, max(1, earliest - NARRATION_STEPS), step)
    sentences = [sentence for sentence in narration if sentence.source]
    chosen = [one for one in sentences if selected and one.event_id == selected.event] or sentences
    return code_of_sentence(controller.session, chosen[-1]) if chosen else None
