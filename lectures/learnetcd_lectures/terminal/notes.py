"""The words of the lecturer's notes: what to say, what comes next, the time and the answers.

    Leader election                                              4:12 left     5 of 18

    NOW    S2 times out first.
    SAY    The link to S3 is slow.
    NEXT   S1 votes for S2.

They are made from the class's record, so a second terminal needs no network to follow.
"""

from collections.abc import Callable, Sequence
from string import ascii_uppercase

from learnetcd_lectures.class_record import ClassRecord
from learnetcd_lectures.lecturer.cues import (
    describe_answer,
    describe_question,
    format_time_left,
    hands_example,
    notes_at,
)
from learnetcd_lectures.parts import (
    ActionPart,
    AnswerPart,
    Card,
    ClusterPart,
    FilmPart,
    Part,
    QuestionPart,
    ScenePart,
    answer_to,
    latest_question,
)
from learnetcd_lectures.rehearsal import RehearsedLecture
from learnetcd_lectures.rewording import TITLE, Rewording, first_rewording
from learnetcd_tui.canvas import Line, item, prose

LABEL_WIDTH = 7
OPTION_INDENT = 10

WAIT = "Let the class vote first: what follows may give away the answer."


def note_lines(
    rehearsed: RehearsedLecture, record: ClassRecord, width: int, now: Callable[[], float]
) -> list[Line]:
    """Return the notes for the record's position in the lecture."""
    parts = rehearsed.parts
    position = min(record.place, len(parts) - 1)
    time_left = format_time_left(rehearsed.lecture.minutes * 60 - _elapsed_s(record, position, now))
    head = Line(rehearsed.lecture.title, "title")
    head.right(f"{time_left}   {position + 1} of {len(parts)}", width, "strong")
    if rewording := first_rewording(parts, record):
        return [head, Line(), *rewording_lines(rewording, width)]
    if record.is_away:
        detour = "You left the lecture. → and ← step through this run, and Backspace returns."
        return [head, Line(), *_labeled("now", detour, "warn", width)]
    lines = [head, Line()]
    if question := _current_question(parts, position):
        lines += [*_vote_lines(question, parts, record, width), Line()]
    else:
        lines += _labeled("now", _describe(parts[position]), "", width)
    return lines + _upcoming_lines(parts, position, width, has_room=question is None)


def rewording_lines(rewording: Rewording, width: int) -> list[Line]:
    """Both wordings of a question."""
    lines = prose(TITLE, width, "warn")
    for question, *options in rewording.wordings:
        lines += [Line(), *prose(question, width, "strong")]
        for option in options:
            lines += item("  ", option, width)
    return lines


def address_lines(record: ClassRecord, width: int) -> list[Line]:
    """The secret addresses of the lecturer's two pages."""
    projector = record.page.replace("/notes/", "/stage#")  # both URLs end in the same secret
    return [
        *item("Projector page  ", projector, width, "dim"),
        *item("Presenter page  ", record.page, width, "dim"),
    ]


def _elapsed_s(record: ClassRecord, position: int, now: Callable[[], float]) -> float:
    """How long the class has lasted. The clock runs after the title card, while it is presented."""
    if record.pid and position > 0:
        return record.seconds + (now() - record.written)
    return record.seconds


def _upcoming_lines(
    parts: Sequence[Part], position: int, width: int, *, has_room: bool
) -> list[Line]:
    """What to say now, what comes next, and what to say later."""
    if position + 1 == len(parts):
        return [Line("The lecture is over.", "strong")]
    note, later = notes_at(parts, position)
    lines = []
    part = parts[position]
    if isinstance(part, QuestionPart):
        example = hands_example(len(part.options))
        hands = f"For a show of hands, type the counts, as in {example}, and Enter."
        lines += _labeled("wait", WAIT, "warn", width)[:-1]
        lines += _labeled("", hands, "warn", width)
    if note:
        lines += _labeled("say", note, "strong", width)
    lines += _labeled("next", _describe(parts[position + 1]), "", width)
    if later and has_room:
        lines += _labeled("later", later, "dim", width)
    return lines[:-1]


def _describe(part: Part) -> str:
    match part:
        case Card(title=title):
            return f"The card: {title}"
        case ClusterPart(caption=caption) | FilmPart(caption=caption) if caption:
            return caption
        case ScenePart(scene=scene):
            return f"The scene {scene}"
        case ActionPart(line=""):
            return "The next steps"
        case ActionPart(line=line) if part.is_keys:
            return f"The key {line}" if len(line) == 1 else f"The keys {line}"
        case ActionPart(line=line):
            return line
        case QuestionPart():
            return f"The question: {describe_question(part)}"
    assert isinstance(part, AnswerPart)
    return describe_answer(part)


def _labeled(label: str, text: str, style: str, width: int) -> list[Line]:
    """A paragraph next to its label, and an empty line."""
    return [*item(label.upper().ljust(LABEL_WIDTH), text, width, style, label_style="dim"), Line()]


def _current_question(parts: Sequence[Part], position: int) -> QuestionPart | None:
    """The latest question, up to and including its answer."""
    question = latest_question(parts, position)
    if question is None:
        return None
    since = parts[parts.index(question) : position]
    return None if any(isinstance(part, AnswerPart) for part in since) else question


def _vote_lines(
    question: QuestionPart, parts: Sequence[Part], record: ClassRecord, width: int
) -> list[Line]:
    """A question with its counts so far, and the correct option marked."""
    right = answer_to(question, parts).right
    vote = record.votes.get(str(question.number))
    counts = vote.counts if vote else [0] * len(question.options)
    lines = prose(describe_question(question), width, "title")
    for index, (option, count) in enumerate(zip(question.options, counts, strict=True)):
        symbol = "✓" if index == right else " "
        label = f"{symbol} {ascii_uppercase[index]} {count:>4}  "
        lines += item(label, option.text, width, "good" if index == right else "")
        if option.explanation:
            lines += item(" " * OPTION_INDENT, option.explanation, width, "dim")
    return lines
