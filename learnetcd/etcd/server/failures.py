"""Failures: what an unexpected exception stops, and how it is reported.

    in a request handler            that request fails with an internal error; the member survives
    in Raft, apply or storage       the member stops (`MemberDriver.fail`)

A handler only reads the member's state and submits requests, so a bug in one cannot corrupt that
state. An exception in the middle of `member.step` or a disk write leaves the state unknown, and a
member that kept running could acknowledge writes that it does not have.
"""

from pathlib import Path
from traceback import extract_tb

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.etcd.server import server_log

# A client chooses the path, and an exception may quote a request, so both are cut short.
MAX_PATH_LENGTH = 200
MAX_CAUSE_LENGTH = 1000


def with_advice(failure: BaseException) -> BaseException:
    """Say what to do about a member's failure, if it is not a bug but a lost log."""
    if isinstance(failure, AssertionError) and str(failure).startswith("tocommit("):
        return UserError(
            f"{failure} This member has lost entries that it acknowledged, as happens when its "
            "data directory is emptied or replaced. Remove it from the cluster, and add it again."
        )
    return failure


def log_failed_request(path: str, error: BaseException) -> None:
    """Log the exception that made a request fail, and the line that raised it."""
    cause = unwrap_exception_group(error)
    frames = extract_tb(cause.__traceback__)[-1:]  # the innermost, if there is a traceback
    server_log.error(
        "a request failed with an internal error",
        path=path[:MAX_PATH_LENGTH],
        cause=f"{type(cause).__name__}: {cause}"[:MAX_CAUSE_LENGTH],
        raised_at=[f"{Path(frame.filename).name}:{frame.lineno}" for frame in frames],
    )
