"""Compacting the history on a schedule, for a cluster whose clients never ask for it.

    --auto-compaction-retention 1h                                    keep an hour of history
    --auto-compaction-retention 1000 --auto-compaction-mode revision  keep 1,000 revisions

The compactor is just another client, and its requests go through the log. Only the leader's does
anything.

etcd's counterpart is etcdserver/api/v3compactor/.
"""

from collections import deque
from contextlib import suppress

import trio

from ..etcd import Etcd
from .api import Compact, RequestError

SAMPLES = 10  # in one period of retention
REVISION_SECONDS = 300


async def keep_seconds(member: Etcd, seconds: float) -> None:
    """Drop the history that is older than this. The store knows no times, so we note them.

    Differs: etcd compacts only once in each period, or hourly if that is longer than an hour.
    """
    revisions: deque[int] = deque(maxlen=SAMPLES)
    while True:
        revisions.append(member.v3.revision)
        await trio.sleep(seconds / SAMPLES)
        if len(revisions) == SAMPLES:
            await compact(member, revisions[0])


async def keep_revisions(member: Etcd, count: int) -> None:
    """Drop all but the latest revisions."""
    while True:
        await trio.sleep(REVISION_SECONDS)
        await compact(member, member.v3.revision - count)


async def compact(member: Etcd, revision: int) -> None:
    """Compact up to a revision, unless that has been done."""
    if member.raft.role == "leader" and revision > max(member.v3.compact_revision, 0):
        with suppress(RequestError):  # the next attempt will cover this one
            await member.call(Compact(revision))
