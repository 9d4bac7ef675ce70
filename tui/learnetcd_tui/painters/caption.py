"""The caption: the beat's sentence, and below it the one thing that matters most right now."""

from string import ascii_uppercase

from learnetcd.view_model.focus.indexes import describe_indexes
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.sentence import Noun, Sentence, without_suggestion
from learnetcd.view_model.model.tasks import PredictionCard
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, wrap
from learnetcd_tui.painters.state import StageState

UNWRAPPED = 10_000

ROW_HINT = "Its causes are lit. The run has not moved."

NOUN_STYLES = {
    "plain": "strong",
    "member": "strong",
    "leader": "leader",
    "vote": "vote",
    "entry": "entry",
    "committed": "committed",
    "fault": "wall",
}


def draw_caption(state: StageState) -> list[Line]:
    """The paragraphs of the caption, not yet wrapped."""
    if state.row_caption and not (state.notice or state.card):
        caption = draw_sentence(Sentence("Selected: ", state.row_caption), UNWRAPPED)
        return caption + _draw_text(ROW_HINT, "title")
    sentence = state.earlier_caption if state.is_in_flight else state.captioned_beat.caption
    if state.is_playing or state.has_instruction:
        sentence = without_suggestion(sentence)
    if state.is_in_flight:
        return _draw_text(sentence, "dim") + _draw_second_line(state)
    return draw_sentence(sentence, UNWRAPPED) + _draw_second_line(state)


def _draw_second_line(state: StageState) -> list[Line]:
    if state.notice:
        return _draw_text(state.notice, "warn")
    if state.card:
        return _draw_question(state.card)
    # A race has replaced the caption to which the aside belongs.
    if state.aside and not (state.is_racing or (state.hint and state.has_instruction)):
        return _draw_text(state.aside, "")
    if state.hint:
        return _draw_text(state.hint, "leader-line")
    if state.selected:
        return _draw_text(_describe(state.selected, state.view.beat.after), "title")
    return [] if state.is_in_flight else _draw_text(state.captioned_beat.aside, "")


def draw_sentence(caption: str, width: int) -> list[Line]:
    """A sentence whose nouns have the colors of their objects."""
    rows = (row for part in caption.split("\n") for row in wrap(part, width))
    lines = []
    for parts in Sentence(caption).split_into(rows):
        line = Line()
        for part in parts:
            if isinstance(part, Noun):
                line.add(part.text, NOUN_STYLES[part.look])
            else:
                line.add(part, "strong")
        lines.append(line)
    return lines


def _describe(selected: Target, frame: Frame) -> str:
    for message in frame.messages:
        if message.id == selected.name:
            link = f"from {frame.name(message.sender)} to {frame.name(message.receiver)}"
            return f"The message {link} is selected."
    for member in frame.members:
        if member.id == selected.member:
            details = filter(None, (member.status, describe_indexes(member, frame)))
            return f"{member.name} is selected: {', '.join(details)}."
    return ""


def _draw_question(card: PredictionCard) -> list[Line]:
    lines = _draw_text(card.question, "title")
    if card.verdict:
        style = "good" if card.is_correct else "wall"
        return lines + _draw_text(f"{card.verdict} ({card.score})", style)
    options = Line()
    for letter, option in zip(ascii_uppercase, card.options, strict=False):
        target = Target("press", name=letter)
        options.add(letter, "key", target).add(f" {option}", "", target).add("    ")
    return [*lines, options, Line("Press a letter to answer, or Esc to skip.", "dim")]


def _draw_text(text: str, style: str) -> list[Line]:
    return [Line(row, style) for row in text.splitlines()]
