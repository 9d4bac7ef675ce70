"""Cues: the words that guide a lecturer, on the pages and in the terminal.

notes_at(parts, 4)          what to say now, and what to say later
hands_example(3)            "4 19 2"
"""

from collections.abc import Sequence

from learnetcd_lectures.parts import AnswerPart, Card, Part, QuestionPart

NO_PHONES_TITLE = "Phones cannot connect"
NO_PHONES_ADVICE = (
    "To vote by phone, restart the lecture with --host and this computer's network address.",
    "Or ask for a show of hands, and type the counts.",
    "Press Q to return to the lecture.",
)

EXAMPLE_COUNTS = ("4", "19", "2", "7", "0", "5", "1", "3")


def hands_example(option_count: int) -> str:
    """An example of what to type for a show of hands, with a count for each option."""
    return " ".join(EXAMPLE_COUNTS[:option_count])


def notes_at(parts: Sequence[Part], position: int) -> tuple[str, str]:
    """What to say now, and the note after that."""
    now = []
    for index, part in enumerate(parts[position:], position):
        if _is_note_due(part, index, position):
            now.append(part.speaker_note)
        elif index > position and part.speaker_note:
            return " ".join(now).strip(), part.speaker_note
    return " ".join(now).strip(), ""


def _is_note_due(part: Part, index: int, position: int) -> bool:
    """A note announces its step, but accompanies its card. Nothing precedes the first part."""
    if isinstance(part, Card) or index == 0:
        return position == index
    if isinstance(part, QuestionPart) and part.is_answered_at_once:  # its answer has no note
        return position in (index - 1, index)
    return position == index - 1


def format_time_left(seconds: float) -> str:
    """Format the remaining time as `4:12 left` or, if it is negative, as `0:30 over`."""
    minutes, rest = divmod(abs(round(seconds)), 60)
    suffix = "left" if seconds >= 0 else "over"
    return f"{minutes}:{rest:02} {suffix}"


def describe_question(part: QuestionPart) -> str:
    """A question's text. A poll is called one, since its author may have meant to add an answer."""
    return f"{part.text} (a poll: no option is marked correct)" if part.is_poll else part.text


def describe_answer(part: AnswerPart) -> str:
    """What the class is about to see."""
    return "The votes" if part.right is None else "The votes and the answer"
