"""Cues: the words that guide a lecturer, on the pages and in the terminal.

notes_at(parts, 4)          what to say now, and what to say later
hands_example(3)            "4 19 2"
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd_lectures.parts import AnswerPart, Part, QuestionPart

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
    """The note to say before the next part, and the note after that one."""
    # A note is shown one part early. The first part has no predecessor, so it also shows its own.
    # So does a question that is followed directly by its answer, which has no note.
    part = parts[position]
    keeps_note = position == 0 or (isinstance(part, QuestionPart) and part.is_answered_at_once)
    own = part.speaker_note if keeps_note else ""
    next_note = parts[position + 1].speaker_note if position + 1 < len(parts) else ""
    later = next((part.speaker_note for part in parts[position + 2 :] if part.speaker_note), "")
    return f"{own} {next_note}".strip(), later


def format_time_left(seconds: float) -> str:
    """Format the remaining time as `4:12 left` or, if it is negative, as `0:30 over`."""
    minutes, rest = divmod(abs(round(seconds)), 60)
    suffix = "left" if seconds >= 0 else "over"
    return f"{minutes}:{rest:02} {suffix}"


def correct_option(question_part: QuestionPart, parts: Sequence[Part]) -> int | None:
    """The index of a question's correct option. A poll has none."""
    after = parts[parts.index(question_part) + 1 :]
    return next(part.right for part in after if isinstance(part, AnswerPart))


def describe_question(part: QuestionPart) -> str:
    """A question's text. A poll is called one, since its author may have meant to add an answer."""
    return f"{part.text} (a poll: no option is marked correct)" if part.is_poll else part.text


def describe_answer(part: AnswerPart) -> str:
    """What the class is about to see."""
    return "The votes" if part.right is None else "The votes and the answer"
