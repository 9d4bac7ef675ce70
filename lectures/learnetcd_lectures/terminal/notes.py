"""The lecturer's notes in a second terminal: what to say, the next key, the time and answers.

    Leader election                                              4:12 left     5 of 18

    SAY   Watch the timers run down.
    THEN  page down: the key .

The notes follow the record that the presenter view writes, so no network is needed.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path
from string import ascii_uppercase

from learnetcd.errors import UserError
from learnetcd_lectures.class_record import ClassRecord, read_records, record_paths
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.parts import (
    ActionPart,
    AnswerPart,
    Card,
    Part,
    QuestionPart,
    ScenePart,
    latest_question,
)
from learnetcd_lectures.rehearsal import RehearsedLecture, rehearse
from learnetcd_tui.canvas import Line, visible_lines, wrap
from learnetcd_tui.pane import Pane
from learnetcd_tui.terminal import is_ascii_only
from learnetcd_tui.terminal_app import SinglePaneApp

POLLS_PER_SECOND = 5
LABEL_WIDTH = 7
OPTION_INDENT = 10

WAIT = "Let the class vote first: what follows may give away the answer."

KEYS = "Keys: Page Up goes back, b blanks, digits enter counts, Q shows the QR code, q quits."


class NotesApp(SinglePaneApp):
    """The second terminal."""

    TITLE = "notes"
    BINDINGS = [("q,ctrl+c,ctrl+q", "quit", "Quit"), ("t", "light", "Light or dark")]

    def __init__(self, *, light: bool = False) -> None:
        """Follow the latest class."""
        super().__init__(light=light, ascii_only=is_ascii_only())
        self.skipped_rows = 0
        self.lectures: dict[str, RehearsedLecture] = {}
        """The lectures by their text, so that each is rehearsed only once."""

    def on_mount(self) -> None:
        """Start polling the record."""
        self.set_interval(1 / POLLS_PER_SECOND, self.redraw)

    def on_pane_scrolled(self, event: Pane.Scrolled) -> None:
        """Scroll with the mouse wheel."""
        self.skipped_rows += event.lines

    def action_light(self) -> None:
        """Toggle between the light and dark themes."""
        self.pane.light = not self.pane.light

    def draw(self, width: int, height: int) -> list[Line]:
        """The notes for the current position in the lecture, as far as they fit."""
        try:
            lines = self.lines(width)
        except UserError as error:
            lines = [Line(row) for row in wrap(str(error), width)]
        self.skipped_rows = max(0, min(self.skipped_rows, len(lines) - height))
        return visible_lines(lines, self.skipped_rows, height)

    def lines(self, width: int) -> list[Line]:
        """Return the notes for the most recently updated class."""
        paths = [path for path in record_paths() if path.is_file()]
        paths.sort(key=lambda path: path.stat().st_mtime, reverse=True)
        record = next(read_records(paths), None)
        if record is None:
            return [Line("No class has started yet. Start one with `learnetcd class election`.")]
        if record.text not in self.lectures:
            lecture = parse(record.lecture, record.text)
            self.lectures[record.text] = rehearse(lecture, Path(record.folder))
        return note_lines(self.lectures[record.text], record, width, time.time)


def note_lines(
    rehearsed: RehearsedLecture, record: ClassRecord, width: int, now: Callable[[], float]
) -> list[Line]:
    """Return the notes for the record's position in the lecture."""
    parts = rehearsed.parts
    position = min(record.place, len(parts) - 1)
    time_left = format_time_left(rehearsed.lecture.minutes * 60 - _elapsed_s(record, position, now))
    part_number = position + 1
    head = Line(rehearsed.lecture.title, "title")
    head.right(f"{time_left}   {part_number} of {len(parts)}", width, "strong")
    lines = [head, Line()]
    if not (record.is_open or record.is_over):
        lines += [
            Line("The presenter view is closed. Run `learnetcd class` to resume.", "warn"),
            Line(),
        ]
    lines += upcoming_lines(parts, position, width, is_away=record.is_away)
    if record.page and position == 0:
        lines += format_labelled("page", f"the presenter page: {record.page}", "dim", width)
        projector = record.page.replace("/notes/", "/stage#")  # both URLs end in the same secret
        lines += format_labelled("stage", f"for the projector: {projector}", "dim", width)
    if question_part := latest_question(parts, position):
        lines += [*vote_lines(question_part, parts, record, width), Line()]
    return [*lines, *(Line(row, "dim") for row in wrap(KEYS, width))]


def _elapsed_s(record: ClassRecord, position: int, now: Callable[[], float]) -> float:
    """How long the class has lasted. The clock runs after the title card, while it is presented."""
    if record.is_open and position > 0:
        return record.seconds + (now() - record.written)
    return record.seconds


def upcoming_lines(
    parts: Sequence[Part], position: int, width: int, *, is_away: bool
) -> list[Line]:
    """What to say now, what comes next, and what to say later."""
    if is_away:
        return format_labelled(
            "then", "page down: continue the detour; backspace: return", "key", width
        )
    if position + 1 == len(parts):
        return [Line("The lecture is over.", "strong"), Line()]
    next_part = parts[position + 1]
    note, later = notes_at(parts, position)
    lines = []
    if isinstance(parts[position], QuestionPart):
        lines += format_labelled("wait", WAIT, "warn", width)
    if note:
        lines += format_labelled("say", note, "strong", width)
    lines += format_labelled("then", f"page down: {describe_part(next_part)}", "key", width)
    if later:
        lines += format_labelled("later", later, "dim", width)
    return lines


def notes_at(parts: Sequence[Part], position: int) -> tuple[str, str]:
    """The note to say before the next part, and the note after that one."""
    # A note is shown one part early. The first part has no predecessor, so it also shows its own.
    first = parts[0].speaker_note if position == 0 else ""
    next_note = parts[position + 1].speaker_note if position + 1 < len(parts) else ""
    later = next((part.speaker_note for part in parts[position + 2 :] if part.speaker_note), "")
    return f"{first} {next_note}".strip(), later


def format_time_left(seconds: float) -> str:
    """Format the remaining time as `4:12 left` or, if it is negative, as `0:30 over`."""
    minutes, rest = divmod(abs(round(seconds)), 60)
    suffix = "left" if seconds >= 0 else "over"
    return f"{minutes}:{rest:02} {suffix}"


def describe_part(part: Part) -> str:
    """Describe what the next key press will show."""
    match part:
        case Card(title=title):
            return f"the card {title!r}"
        case ScenePart(scene=scene):
            return f"the scene {scene}"
        case ActionPart(caption=caption) if caption:
            return f"the beat {caption!r}"
        case ActionPart(line=""):
            return "the next beats"
        case ActionPart(line=line) if part.is_keys:
            return f"the key {line}" if len(line) == 1 else f"the keys {line}"
        case ActionPart(line=line):
            return line
        case QuestionPart(text=text):
            return f"the question {text!r}"
        case _:
            return "the class's answers"


def format_labelled(label: str, text: str, style: str, width: int) -> list[Line]:
    """Format a text next to its label."""
    first, *others = wrap(text, width - LABEL_WIDTH)
    lines = [Line(label.upper().ljust(LABEL_WIDTH), "dim").add(first, style)]
    lines += [Line(" " * LABEL_WIDTH).add(row, style) for row in others]
    return [*lines, Line()]


def correct_option(question_part: QuestionPart, parts: Sequence[Part]) -> int:
    """The index of a question's correct option; -1 for a poll, which has none."""
    after = parts[parts.index(question_part) + 1 :]
    following = next((part for part in after if isinstance(part, QuestionPart | AnswerPart)), None)
    return following.right if isinstance(following, AnswerPart) else -1


def vote_lines(
    question_part: QuestionPart, parts: tuple[Part, ...], record: ClassRecord, width: int
) -> list[Line]:
    """Format the latest question with its counts so far, marking the correct option."""
    right = correct_option(question_part, parts)
    vote = record.votes.get(str(question_part.number))
    counts = vote.counts if vote else [0] * len(question_part.options)
    lines = [Line(row, "title") for row in wrap(question_part.text, width)]
    for index, (option, count) in enumerate(zip(question_part.options, counts, strict=True)):
        symbol = "▸" if index == right else " "
        style = "good" if index == right else ""
        lines.append(Line(f"{symbol} {ascii_uppercase[index]} {count:>4}  {option.text}", style))
        if option.explanation:
            rows = wrap(option.explanation, width - OPTION_INDENT)
            lines += [Line(" " * OPTION_INDENT + row, "dim") for row in rows]
    return lines
