"""Disk errors: the reasons why a member cannot start, or must stop.

    DATA/member/wal/0000000000000000-0000000000000000.wal, byte 296: record checksum mismatch

A member with such a WAL may have lost entries that it acknowledged, so it must not start.

There are four errors, and each needs the operator's attention: the data cannot be trusted
(`CorruptDataError`), only the v2 keys can be trusted (`V3DataLostError`), another process is using
the data (`FileLockedError`), or a write failed (`DiskFailedError`). All are `UserError`s, which are
reported as a short message without a traceback.
"""

from learnetcd.errors import UserError


class CorruptDataError(UserError):
    """The data on disk cannot be a member's complete history."""

    def __init__(self, path: str, offset: int | None, reason: str) -> None:
        location = path if offset is None else f"{path}, byte {offset}"
        super().__init__(f"{location}: {reason}")
        self.path = path
        self.offset = offset
        self.reason = reason


class V3DataLostError(CorruptDataError):
    """Some changes to the v3 keys are missing, but everything else is intact."""


class FileLockedError(UserError):
    """Another process has the file open for writing."""

    def __init__(self, path: str) -> None:
        super().__init__(f"{path} is in use: is a member already running on this data directory?")
        self.path = path


class DiskFailedError(UserError):
    """A write or sync failed, now or earlier, so durability can no longer be guaranteed."""
