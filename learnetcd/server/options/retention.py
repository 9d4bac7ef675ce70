"""Retention: how much of the past of v3 keys a leader keeps, if the operator says so.

    --auto-compaction-mode periodic --auto-compaction-retention 2h     the last 2 hours
    --auto-compaction-mode revision --auto-compaction-retention 1000   the last 1000 revisions

A revision has no time. So `periodic` notes ten times an hour which one is the newest, and later
takes the oldest of these notes:

    time        10:00   10:06   10:12   ...   12:00      compact 7, the newest of 10:00
    revision    7       7       31            95

Source: etcd 3.4 etcdserver/api/v3compactor/periodic.go, revision.go; embed/etcd.go
(parseCompactionRetention).
"""

from __future__ import annotations

from collections import deque
from typing import TypeAlias

from learnetcd.duration import duration
from learnetcd.errors import UserError
from learnetcd.server.options.settings import Settings

HOUR_MS = 60 * 60 * 1000
NOTES = 10
"""So many notes are taken in an hour, or in a shorter period."""


class ByTime:
    """Keep the revisions of the last hours or minutes."""

    def __init__(self, period_ms: int, now_ms: int = 0, revision: int = 0) -> None:
        """Begin with the newest revision."""
        self._interval_ms = min(period_ms, HOUR_MS)
        self.pause_ms = max(self._interval_ms // NOTES, 1)
        self._notes = deque([revision], maxlen=period_ms // self.pause_ms + 1)
        self._next_ms = now_ms + period_ms

    def due(self, now_ms: int, revision: int) -> int:
        """Note the newest revision, and return the one to compact; 0 if it is not time yet."""
        oldest = self._notes[0]
        self._notes.append(revision)
        return oldest if now_ms >= self._next_ms else 0

    def done(self, now_ms: int) -> None:
        """Wait for the next time: an hour, or a shorter period."""
        self._next_ms = now_ms + self._interval_ms


class ByRevision:
    """Keep so many revisions."""

    pause_ms = HOUR_MS // 12

    def __init__(self, kept: int) -> None:
        """Keep the last ones."""
        self._kept = kept

    def due(self, now_ms: int, revision: int) -> int:
        """Return the revision to compact; below 1 if there are not so many yet."""
        return revision - self._kept

    def done(self, now_ms: int) -> None:
        """Look again after the pause."""


Retention: TypeAlias = ByTime | ByRevision


def retention_of(settings: Settings, now_ms: int = 0, revision: int = 0) -> Retention | None:
    """Read the flags; None if nothing is to be compacted."""
    text, is_periodic = (
        settings.auto_compaction_retention,
        settings.auto_compaction_mode != "revision",
    )
    number = int(text) if text.isascii() and text.isdecimal() else None
    if not is_periodic:
        if number is None and duration(text) is None:
            raise UserError(f"--auto-compaction-retention: a number of revisions, not {text!r}.")
        return ByRevision(number) if number else None
    seconds = duration(text) if number is None else number * 3600
    if seconds is None or seconds < 0:
        raise UserError(
            f"--auto-compaction-retention: a number of hours or a time such as '30m', not {text!r}."
        )
    return ByTime(int(seconds * 1000), now_ms, revision) if seconds else None
