"""Decide whether `learnetcd class` begins a new class or resumes the previous one.

the previous class of this lecture          the new process
is still running                            refuses, and says where it is
was quit partway, as a rehearsal is         asks, and starts over by default
crashed                                     resumes, and says so
is over, old, or has another text           starts over
"""

from __future__ import annotations

import sys
import time

from learnetcd.errors import UserError
from learnetcd.util.text import count, printable
from learnetcd_lectures.class_record import ClassRecord, read_records, record_paths

RESUME_WITHIN_S = 2 * 60 * 60
"""How long an unfinished class can be resumed. After that, the lecture starts over."""


def class_to_resume(lecture: str, text: str, length: int) -> ClassRecord | None:
    """Return the class to resume, or None to start over. `length` is the number of parts."""
    _check_not_running(lecture)
    record = find_unfinished(lecture, text)
    if record is None:
        return None
    if record.place == 0 and not record.votes:  # nothing to lose, and its pages may still be open
        return record
    return record if record.is_open or _wants_to_resume(record, length) else None


def find_unfinished(lecture: str, text: str) -> ClassRecord | None:
    """Return a recently interrupted class with the same lecture text, if there is one."""
    record = next(read_records(record_paths(lecture)), None)
    if record is None or record.is_over or record.text != text:
        return None
    return record if time.time() - record.written < RESUME_WITHIN_S else None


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
        answer = sys.stdin.readline()
    except UnicodeDecodeError:
        return False
    return answer.strip().lower() in ("y", "yes")
