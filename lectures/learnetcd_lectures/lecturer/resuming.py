"""Decide whether `learnetcd class` begins a new class or resumes the previous one.

the previous class of this lecture          the new process
is still running                            refuses, and says where it is
was quit partway, as a rehearsal is         asks, and starts over by default
crashed                                     resumes, and says so
was quit at its end, or is old              starts over

If the file has been edited, the class continues with the new text, and keeps its votes. Only a
question that has changed by more than a typo gets a new vote, and a class that had stopped between
it and its answer goes back for that.
"""

import re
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

RESUME_WITHIN_S = 2 * 60 * 60
"""How long an unfinished class can be resumed. After that, the lecture starts over."""

CHARACTERS_PER_TYPO = 10
"""A correction changes one character of a text, and one more for each so many."""

NUMBER = re.compile(r"\d+")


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
        old_lines = _old_lines(record.text, lecture.text)
        _move_votes(record, rehearsed, old_lines)
        _move_place(record, rehearsed, old_lines)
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


def _old_lines(old: str, new: str) -> dict[int, int]:
    """Map the number of each line that an edit has kept or corrected to its earlier number."""
    before, after = old.split("\n"), new.split("\n")
    lines = {}
    matcher = SequenceMatcher(None, before, after, autojunk=False)
    for _, old_start, old_end, start, end in matcher.get_opcodes():
        for old_index, index in zip(range(old_start, old_end), range(start, end), strict=False):
            if _is_same_but_for_typos(before[old_index], after[index]):
                lines[index + 1] = old_index + 1
    return lines


def _is_same_but_for_typos(old: str, new: str) -> bool:
    matcher = SequenceMatcher(None, old.casefold(), new.casefold(), autojunk=False)
    kept = sum(block.size for block in matcher.get_matching_blocks())
    length = max(len(old), len(new))
    return length - kept <= 1 + length // CHARACTERS_PER_TYPO


def _move_votes(
    record: ClassRecord, rehearsed: RehearsedLecture, old_lines: dict[int, int]
) -> None:
    """Give each question its votes. Those of the others remain for `--results`."""
    unplaced = record.votes
    numbers = record.question_numbers
    record.votes = {}
    record.question_numbers = {}
    keys = _earlier_keys(rehearsed, unplaced, old_lines)
    vote = None
    for part, step in zip(rehearsed.parts, rehearsed.steps, strict=True):
        if isinstance(part, QuestionPart):
            key = keys.get(part.number, "")
            vote = unplaced.pop(key, None)
            if vote:
                vote.question = part.text
                vote.options = list(part.question.options)
                vote.asked_at = step
                record.votes[str(part.number)] = vote
            if key in numbers:
                record.question_numbers[str(part.number)] = numbers[key]
        elif isinstance(part, AnswerPart) and vote and vote.right is not None:
            vote.right = part.right
            vote.why = part.explanation
            vote.answered_at = step
    record.votes |= {f"removed {number}": old for number, old in enumerate(unplaced.values(), 1)}
    if any(key.isdecimal() and any(old.counts) for key, old in unplaced.items()):
        record.version += 1


def _earlier_keys(
    rehearsed: RehearsedLecture, votes: dict[str, ClassVote], old_lines: dict[int, int]
) -> dict[int, str]:
    """The key of each question's votes, by its line. If it was cut and pasted, its words tell."""
    pairs = []
    for part in rehearsed.parts:
        for key, vote in votes.items():
            has_moved = part.number not in old_lines
            may_match = key.isdecimal() if has_moved else key == str(old_lines[part.number])
            if isinstance(part, QuestionPart) and may_match and _is_vote_on(vote, part):
                is_corrected = (vote.question, *vote.options) != (part.text, *part.question.options)
                pairs.append((has_moved, is_corrected, part.number, key))
    keys: dict[int, str] = {}
    for _, _, line, key in sorted(pairs):  # the best matches first
        if key not in keys.values():
            keys.setdefault(line, key)
    return keys


def _is_vote_on(vote: ClassVote, part: QuestionPart) -> bool:
    """Whether a question has the same options in the same order, and at most corrected words."""
    if len(vote.options) != len(part.options):
        return False
    for old, new in zip(vote.options, part.question.options, strict=True):
        has_moved = new != old and new in vote.options and old in part.question.options
        has_other_number = NUMBER.findall(old) != NUMBER.findall(new)  # S3 is no correction of S2
        if has_moved or has_other_number or not _is_same_but_for_typos(old, new):
            return False
    return _is_same_but_for_typos(vote.question, part.text)


def _move_place(
    record: ClassRecord, rehearsed: RehearsedLecture, old_lines: dict[int, int]
) -> None:
    """Go to the same part of the new text or, if that was rewritten, to the part before it."""
    line = max((new for new, old in old_lines.items() if old <= record.line), default=0)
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


def resume_notice(record: ClassRecord) -> str:
    """Tell the lecturer that a class lacks some votes, or does not begin at the start."""
    if changed := _changed_votes(record):
        questions = count(len(changed), "question")
        return f"Resumed. You changed {questions}, whose earlier votes are only in --results."
    if record.place == 0:
        return ""
    return "Resumed where this class stopped. To start over, quit and add --restart."


def _changed_votes(record: ClassRecord) -> list[ClassVote]:
    """The votes on questions that have since been rewritten or removed."""
    return [vote for key, vote in record.votes.items() if not key.isdecimal() and any(vote.counts)]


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
    changed = _changed_votes(record)
    for vote in changed:
        print(f'You changed "{vote.question}", so only --results has its earlier votes.')
    votes = "its other votes" if changed else "its votes"
    print(f"Resume there, with {votes}? Enter starts over. [y/N] ", end="", flush=True)
    try:
        with create_input().cooked_mode():  # a lecture that was killed leaves the terminal raw
            answer = sys.stdin.readline()
    except UnicodeDecodeError:
        return False
    return answer.strip().lower() in ("y", "yes")
