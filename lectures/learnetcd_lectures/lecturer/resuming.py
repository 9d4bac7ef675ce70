"""Decide whether `learnetcd class` begins a new class or resumes the previous one.

the previous class of this lecture          the new process
is still running                            refuses, and says where it is
was quit partway, as a rehearsal is         asks, and starts over by default
crashed                                     resumes, and says so
is over, or old                             starts over

If the file has been edited, the class continues with the new text, and keeps its votes.
"""

from __future__ import annotations

import sys
import time
from difflib import SequenceMatcher
from pathlib import Path

from prompt_toolkit.input import create_input

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd.util.text import count, printable
from learnetcd_lectures.class_record import ClassRecord, read_records, record_paths
from learnetcd_lectures.parts import AnswerPart, QuestionPart
from learnetcd_lectures.rehearsal import RehearsedLecture
from learnetcd_lectures.room import Question

RESUME_WITHIN_S = 2 * 60 * 60
"""How long an unfinished class can be resumed. After that, the lecture starts over."""


def class_to_resume(rehearsed: RehearsedLecture, folder: Path) -> ClassRecord | None:
    """Return the class to resume, or None to start over. The lecture's file is in `folder`."""
    lecture = rehearsed.lecture
    _check_not_running(lecture.name)
    record = find_unfinished(lecture.name)
    if record is None:
        return None
    if record.text != lecture.text:
        if record.folder != str(folder.resolve()):  # another lecture with the same name
            return None
        old_lines = _unchanged_lines(record.text, lecture.text)
        _move_votes(record, rehearsed, old_lines)
        _move_place(record, rehearsed, old_lines)
        record.text = lecture.text
    if record.place == 0 and not record.votes:  # nothing to lose, and its pages may still be open
        return record
    return record if record.is_open or _wants_to_resume(record, len(rehearsed.parts)) else None


def find_unfinished(lecture: str) -> ClassRecord | None:
    """Return the lecture's last class, if it was interrupted recently."""
    record = next(read_records(record_paths(lecture)), None)
    if record is None or record.is_over:
        return None
    return record if time.time() - record.written < RESUME_WITHIN_S else None


def _unchanged_lines(old: str, new: str) -> dict[int, int]:
    """Map the number of each line that an edit has kept to its number before the edit."""
    matcher = SequenceMatcher(None, old.split("\n"), new.split("\n"), autojunk=False)
    blocks = matcher.get_matching_blocks()
    return {b + offset: a + offset for a, b, size in blocks for offset in range(1, size + 1)}


def _move_votes(
    record: ClassRecord, rehearsed: RehearsedLecture, old_lines: dict[int, int]
) -> None:
    """Give each unchanged question its votes. The others remain in the record, for `--results`."""
    unplaced = record.votes
    first_lines = record.first_lines
    record.votes = {}
    record.first_lines = {}
    vote = None
    for part, step in zip(rehearsed.parts, rehearsed.steps, strict=True):
        if isinstance(part, QuestionPart):
            key = _earlier_key(part, unplaced, old_lines)
            vote = unplaced.pop(key, None)
            if vote:
                vote.asked_at = step
                record.votes[str(part.number)] = vote
                record.first_lines[str(part.number)] = first_lines.get(key, int(key))
        elif isinstance(part, AnswerPart) and vote and vote.right is not None:
            vote.right = part.right
            vote.why = part.explanation
            vote.answered_at = step
    record.votes |= {f"removed {number}": old for number, old in enumerate(unplaced.values(), 1)}


def _earlier_key(part: QuestionPart, votes: dict[str, ClassVote], old_lines: dict[int, int]) -> str:
    """Return the key of a question's votes, or "". If it was cut and pasted, its wording tells."""
    keys = [str(old_lines[part.number])] if part.number in old_lines else votes
    for key in filter(str.isdecimal, keys):
        vote = votes.get(key)
        if vote and Question(vote.question, tuple(vote.options)) == part.question:
            return key
    return ""


def _move_place(
    record: ClassRecord, rehearsed: RehearsedLecture, old_lines: dict[int, int]
) -> None:
    """Go to the same part of the new text or, if that was edited, to the part before it."""
    line = max((new for new, old in old_lines.items() if old <= record.line), default=0)
    record.place = 0
    for place, part in enumerate(rehearsed.parts):
        # An answer may now belong to a question that the class has not seen.
        if part.number <= line and not isinstance(part, AnswerPart):
            record.place = place


def resume_notice(record: ClassRecord) -> str:
    """Tell the lecturer that a class does not begin at the start; empty if it does."""
    if record.place == 0:
        return ""
    return "Resumed where this class stopped. To start over, quit and add --restart."


def _check_not_running(lecture: str) -> None:
    record = next(read_records(record_paths(lecture)), None)
    if record is not None and record.is_running:
        raise UserError(
            f"The lecture {lecture} is already running in another terminal (process {record.pid}). "
            "Press J there to open its projector page, or q to end it. "
            "To begin a second class anyway, add --restart."
        )


def _wants_to_resume(record: ClassRecord, length: int) -> bool:
    if not sys.stdin.isatty():  # as under textual-serve, where nobody could answer
        return False
    minutes = int(time.time() - record.written) // 60
    when = f"{count(minutes, 'minute')} ago" if minutes > 0 else "just now"
    print(
        f"You left {printable(record.lecture)} at step {record.place + 1} of {length}, {when}.\n"
        "Resume there, with its votes? Enter starts over. [y/N] ",
        end="",
        flush=True,
    )
    try:
        with create_input().cooked_mode():  # a lecture that was killed leaves the terminal raw
            answer = sys.stdin.readline()
    except UnicodeDecodeError:
        return False
    return answer.strip().lower() in ("y", "yes")
