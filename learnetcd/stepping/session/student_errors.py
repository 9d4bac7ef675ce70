"""Tells an error in a student's function from a failed assertion. Both stop a member."""

import re

ERROR = re.compile(
    r"(?P<function>\w+), (?P<place>line \d+ of .+?): (?:(?P<exception>[A-Z]\w*)(?::|$))?"
)
"""The start of a sentence from `learnetcd.student_code.guarded_call`."""


def summarize_student_error(found: str) -> str:
    """Summarize what has stopped a member, or return "" unless that was a student's function.

    >>> summarize_student_error("grant_vote, line 7 of mine.py: KeyError: 3")
    'your grant_vote raised KeyError at line 7 of mine.py'
    """
    error = ERROR.match(found)
    if error is None:
        return ""
    failed = f"raised {error['exception']}" if error["exception"] else "failed"
    return f"your {error['function']} {failed} at {error['place']}"
