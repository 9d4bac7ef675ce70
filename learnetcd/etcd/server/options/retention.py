"""Retention: how much v3 history the leader keeps when auto-compaction is enabled.

    --auto-compaction-mode periodic --auto-compaction-retention 2h     the last 2 hours
    --auto-compaction-mode revision --auto-compaction-retention 1000   the last 1000 revisions

Revisions have no timestamps, so `periodic` samples the current revision ten times an hour and later
compacts to the oldest sample:

    time        10:00   10:06   10:12   ...   12:00      compact 7, the newest of 10:00
    revision    7       7       31            95

Source: etcd 3.4 etcdserver/api/v3compactor/periodic.go, revision.go; embed/etcd.go
(parseCompactionRetention).
"""

from collections import deque
from typing import TypeAlias

from learnetcd.errors import UserError
from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.server.options.settings import Settings

HOUR_MS = 60 * 60 * 1000
SAMPLES_PER_INTERVAL = 10
"""The number of samples per hour, or per period if that is shorter."""


class PeriodicRetention:
    """Keep the revisions of the last hours or minutes."""

    def __init__(self, period_ms: int, now_ms: int = 0, revision: int = 0) -> None:
        """Start from the current revision."""
        self._interval_ms = min(period_ms, HOUR_MS)
        self.pause_ms = max(self._interval_ms // SAMPLES_PER_INTERVAL, 1)
        """The time between two calls of `due_revision`."""
        self._samples = deque([revision], maxlen=period_ms // self.pause_ms + 1)
        """The revisions sampled during the last period, the oldest first."""
        self._next_ms = now_ms + period_ms

    def due_revision(self, now_ms: int, revision: int) -> int:
        """Sample the current revision and return the one to compact to, or 0 if not yet due."""
        oldest = self._samples[0]
        self._samples.append(revision)
        return oldest if now_ms >= self._next_ms else 0

    def mark_compacted(self, now_ms: int) -> None:
        """Schedule the next compaction in an hour, or in one period if that is shorter."""
        self._next_ms = now_ms + self._interval_ms


class RevisionRetention:
    """Keep a fixed number of revisions."""

    pause_ms = 5 * 60 * 1000

    def __init__(self, revisions: int) -> None:
        self._revisions = revisions

    def due_revision(self, now_ms: int, revision: int) -> int:
        """Return the revision to compact to, which is below 1 if there are too few."""
        return revision - self._revisions

    def mark_compacted(self, now_ms: int) -> None:
        """Do nothing: the next check simply follows the pause."""


Retention: TypeAlias = PeriodicRetention | RevisionRetention


def retention_from_settings(
    settings: Settings, now_ms: int = 0, revision: int = 0
) -> Retention | None:
    """Read the flags; None if nothing is to be compacted."""
    text = settings.auto_compaction_retention
    number = int(text) if text.isascii() and text.isdecimal() else None
    if settings.auto_compaction_mode == "revision":
        # As in etcd, a duration is accepted here, although it compacts nothing.
        if number is None and parse_duration(text) is None:
            raise UserError(
                f"--auto-compaction-retention: expected a number of revisions, not {text!r}."
            )
        return RevisionRetention(number) if number else None
    seconds = parse_duration(text) if number is None else number * 3600
    if seconds is None or seconds < 0:
        raise UserError(
            "--auto-compaction-retention: expected a number of hours or a duration such as '30m', "
            f"not {text!r}."
        )
    return PeriodicRetention(int(seconds * 1000), now_ms, revision) if seconds else None
