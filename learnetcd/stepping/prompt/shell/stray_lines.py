"""The remaining lines of a transaction that etcdctl has rejected.

etcdctl exits at the first wrong line, so the shell gets the rest of a pasted transaction. A real
shell has no command `put`. This one has, and would write what was meant to depend on a condition.
"""

import re

PARTS = 3
"""Conditions, success and failure. An empty line ends each."""
TYPED_TRANSACTION = re.compile(r"[^|<]*\btxn\b[^|<]*")
"""With a pipe or a redirection, no further line belongs to it."""
CONDITION = re.compile(r"\s*\w+\(.+\)\s*[!=<>]")
HARMLESS = re.compile(r"\s*($|#|get\s)")
WRITE = re.compile(r"\s*(put|del|delete|set|rm)\s")
EXPLICIT = re.compile(r"\s*etcdctl\s")
NOT_RUN = "Not run, because it follows a rejected transaction. To run it alone, type `etcdctl {}`."


class StrayLines:
    """Give it every typed line. Only another command that works shows that the rest is over."""

    def __init__(self) -> None:
        self._unread_parts = 0
        self._follows_command = False

    def note_input(self, line: str) -> None:
        """Note a line that a command has read."""
        if not line.strip():
            self._unread_parts -= 1

    def is_stray_write(self, line: str, *, has_failed: bool) -> bool:
        """Note a line that no command has read. `has_failed` is about the latest command."""
        if self._follows_command and not has_failed:  # as after `txn --help`
            self._unread_parts = 0
        self._follows_command = False
        if WRITE.match(line):
            return self._unread_parts > 0
        if CONDITION.match(line):  # also after a mistyped `txn`
            self._unread_parts = PARTS
        elif TYPED_TRANSACTION.fullmatch(line):
            self._unread_parts = PARTS
            self._follows_command = True
        elif EXPLICIT.match(line):
            self._unread_parts = 0
        elif not HARMLESS.match(line):  # it may be a heading, or another malformed condition
            self._follows_command = True
        return False
