"""Decide whether `learnetcd class` begins a new class or resumes the previous one.

the previous class of this lecture          the new process
is still running                            refuses, and says where it is
was quit partway, as a rehearsal is         asks, and starts over by default
crashed                                     resumes, and says so
was quit at its end, or is old              starts over

If the file has been edited, the class continues with the new text. Each vote follows its question
to its new line, but keeps its words (`rewording`).
"""

import sys
import time
from difflib import SequenceMatcher
from pathlib import Path

from prompt_toolkit.input import create_input

from learnetcd.errors import UserError
from learnetcd.util.text import count, printable
from learnetcd_lectures.class_record import ClassRecord, read_records, record_paths
from learnetcd_lectures.parts import AnswerPart, QuestionPart
from learnetcd_lectures.rehearsal import RehearsedLecture
from learnetcd_lectures.rewording import is_vote_on, renew_answer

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
        new_lines = _new_lines(record.text, lecture.text)
        _move_votes(record, rehearsed, new_lines)
        _move_place(record, rehearsed, new_lines)
        record.text = lecture.text
    if record.place == 0 and not record.votes:  # nothing to lose, and its pages may still be open
        return record
    if record.is_open or _wants_to_resume(record, len(rehearsed.parts)):
        return record
    return None


def find_unfinished(lecture: str) -> ClassRecord | None:
    """Return the lecture's last class, if it was interrupted recently."""
    record = next(read_records(record_paths(lecture)), None)
    if record is None or (record.is_over and not record.is_open):
        return None
    return record if time.time() - record.written < RESUME_WITHIN_S else None


def _new_lines(old: str, new: str) -> dict[int, range]:
    """Map the number of each old line to that of its copy, or to those that have replaced it."""
    lines = {}
    matcher = SequenceMatcher(None, old.split("\n"), new.split("\n"), autojunk=False)
    for _, old_start, old_end, start, end in matcher.get_opcodes():
        for offset, line in enumerate(range(old_start + 1, old_end + 1), 1):
            if old_end - old_start == end - start:
                lines[line] = range(start + offset, start + offset + 1)
            else:
                lines[line] = range(start + 1, end + 1)
    return lines


def _move_votes(
    record: ClassRecord, rehearsed: RehearsedLecture, new_lines: dict[int, range]
) -> None:
    """Give each vote the line and the steps of its question, or set it aside if that is gone."""
    keys = _new_keys(rehearsed, record, new_lines)
    for key in [key for key in record.votes if key.isdecimal() and key not in keys]:
        record.set_aside(key)
    numbers = {
        key: number for key, number in record.question_numbers.items() if key in record.votes
    }
    record.question_numbers = {keys.get(key, key): number for key, number in numbers.items()}
    record.votes = {keys.get(key, key): vote for key, vote in record.votes.items()}
    vote = None
    for part, step in zip(rehearsed.parts, rehearsed.steps, strict=True):
        if isinstance(part, QuestionPart) and (vote := record.votes.get(str(part.number))):
            vote.asked_at = step
            renew_answer(vote, part, rehearsed.parts)
        elif isinstance(part, AnswerPart) and vote:
            vote.answered_at = step


def _new_keys(
    rehearsed: RehearsedLecture, record: ClassRecord, new_lines: dict[int, range]
) -> dict[str, str]:
    """Find each vote's question by its words or its place. The lecturer confirms other words."""
    questions = [part for part in rehearsed.parts if isinstance(part, QuestionPart)]
    old, new = record.text.split("\n"), rehearsed.lecture.text.split("\n")
    kept = {to[0] for at, to in new_lines.items() if len(to) == 1 and old[at - 1] == new[to[0] - 1]}
    pairs = []
    for key in filter(str.isdecimal, record.votes):
        vote = record.votes[key]
        for part in questions:
            is_same = is_vote_on(vote, part)
            is_in_place = part.number in new_lines.get(int(key), ())
            if part.number in kept and not is_in_place:
                continue  # it was there before, so it is another question, whatever its words
            has_same_text = vote.question == part.text
            if is_same or (any(vote.counts) and (is_in_place or has_same_text)):
                rank = (
                    is_same and is_in_place,
                    is_in_place and has_same_text,
                    is_same,
                    is_in_place,
                )
                pairs.append((rank, key, str(part.number)))
    keys: dict[str, str] = {}
    for _, key, line in sorted(pairs, key=lambda pair: pair[0], reverse=True):
        if line not in keys.values():
            keys.setdefault(key, line)
    return keys


def _move_place(
    record: ClassRecord, rehearsed: RehearsedLecture, new_lines: dict[int, range]
) -> None:
    """Go to the same part of the new text or, if that is gone, to the part before it."""
    lines = new_lines.get(record.line, range(0))
    line = lines[0] if lines else lines.start - 1
    record.place = 0
    unasked = None  # a new question comes before its steps and its answer
    for place, part in enumerate(rehearsed.parts):
        if isinstance(part, QuestionPart) and str(part.number) not in record.votes:
            unasked = place
        is_ahead = isinstance(part, AnswerPart) and not record.is_at_answer
        if part.number <= line and not is_ahead:
            record.place = place if unasked is None else unasked
        if isinstance(part, AnswerPart):
            unasked = None


def removal_notice(record: ClassRecord) -> str:
    """Tell the lecturer about the votes whose questions are gone."""
    removed = sum(any(vote.counts) for key, vote in record.votes.items() if not key.isdecimal())
    if not removed:
        return ""
    return f"Resumed. Only --results has the votes on {count(removed, 'earlier question')}."


def resume_notice(record: ClassRecord) -> str:
    """Tell the lecturer that a class does not begin at the start."""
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
    print(f"You left {printable(record.lecture)} at step {record.place + 1} of {length}, {when}.")
    print("Resume there, with its votes? Enter starts over. [y/N] ", end="", flush=True)
    try:
        with create_input().cooked_mode():  # a lecture that was killed leaves the terminal raw
            answer = sys.stdin.readline()
    except UnicodeDecodeError:
        return False
    return answer.strip().lower() in ("y", "yes")
