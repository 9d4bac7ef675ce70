"""Prompts: questions shown above the figure. Esc closes them.

render_input(P)           put at S2: x=1   [          ] put
render_prediction(A)      what comes next? A S1, B S2, ...
render_selection_list(S)  a list: scenes, rules, profiles, branches, conditions
render_key_help()         F1
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.controller.keys import GROUPS, Key
from learnetcd.controller.lists import Row, SelectionList
from learnetcd.controller.view_state import PredictionCard
from learnetcd.figures.svg import Markup, element
from learnetcd.widgets.elements import button, html_list, join_markup, span


def render_input(key: Key, selected: str) -> Markup:
    """Render the input field for a key's argument: `C`, then `1|23`."""
    prompt = key.prompt.replace("the selected member", selected)
    return text_form(prompt, key.action, key.short or key.help, close_button())


def text_form(prompt: str, action: str, submit: str, *others: Markup) -> Markup:
    """A field whose text becomes the argument of an action, and the button that submits it."""
    field = element("input", name="words", type="text", autocomplete="off", spellcheck="false")
    label = element("label", join_markup(prompt, field))
    submit_button = element("button", submit, type="submit")
    return element("form", label, submit_button, *others, data_act=action, class_="question")


def render_selection_list(selection: SelectionList, rows: Sequence[Row]) -> Markup:
    """Render a selection list, with an input field if free text is allowed."""
    form = Markup()
    if selection.allows_free_text:
        form = text_form("or type a command:", selection.action, "go")
    items: list[Markup] = []
    group = ""
    for row in rows:
        if row.group != group:
            group = row.group
            items.append(element("strong", group))
        items.append(_row_button(row, selection.action))
    heading = element("p", join_markup(element("strong", selection.title), close_button()))
    return element("div", heading, form, html_list(items), class_="choosable")


def _row_button(row: Row, action: str) -> Markup:
    parts: list[str] = [span(row.name, "strong")]
    if row.status:
        parts.append(row.status)
    parts.append(span(row.text, "dim"))
    return button(join_markup(*parts), class_="choice", data_act=action, data_words=row.name)


def render_prediction(card: PredictionCard) -> Markup:
    """Render a prediction question with a button per option, or its verdict once answered."""
    question = element(
        "p",
        join_markup(element("strong", card.question), span(card.score, "dim"), close_button()),
    )
    if card.verdict:
        css_class = "commit" if card.is_correct else "fault"
        verdict = join_markup(
            span(card.verdict, css_class), span("n continues, A stops the questions", "dim")
        )
        return element("div", question, element("p", verdict), class_="choosable")
    options = []
    for letter, option in zip(card.answer_keys, card.options, strict=True):
        label = join_markup(element("kbd", letter), option)
        options.append(button(label, class_="choice", data_act="predict", data_words=letter))
    return element("div", question, html_list(options), class_="choosable")


def close_button() -> Markup:
    """The button that closes the prompt."""
    return button(Markup(element("kbd", "Esc") + span("close", "")), data_key="Esc")


def render_key_help(offered: Sequence[Key]) -> Markup:
    """Render all keys, by group."""
    parts = [element("p", join_markup(element("strong", "Keys"), close_button()))]
    for group, title in GROUPS.items():
        rows = [
            join_markup(element("kbd", key.label), span(key.help, ""), span(key.prompt, "dim"))
            for key in offered
            if key.group == group
        ]
        if rows:
            parts += [element("strong", title), html_list(rows)]
    return element("div", *parts, class_="choosable")
