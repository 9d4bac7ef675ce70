"""Work queues: jobs are taken in order and completed once, even if a worker crashes.

    put     POST /queues/mail/jobs "to ann"           -> .../jobs/00000000000000000041
    claim   create .../claims/00000000000000000041    by w1, with a time to live that w1 refreshes
    done    write "done by w1" into .../jobs/...41    by compare-and-swap: then w1's work counts

**Naive**: a worker takes a job by deleting it, using compare-and-delete so that only one worker
succeeds. If that worker then dies, the job is lost.

**The recipe**: a job stays in the queue until it is done. A worker claims it by creating a key with
a TTL (`presence`), which only one worker can do. If the worker dies, its claim expires and another
worker can take over. To complete the job, the worker replaces it with a completion note using
compare-and-swap, which again only one worker can do. A worker that was paused until after its claim
expired may find another worker's note, and then discards its own work. The note is retained for a
while so that a worker that received no response can check whether its write succeeded.

**Not guaranteed**: two workers may *start* the same job. Only the note is written exactly once, so
an email that is sent before the note is written may be sent twice. No queue can prevent this.

Job numbers are not consecutive, because they are cluster-wide indexes.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass

import trio

from learnetcd.client import (
    AnyClient,
    ClientError,
    CompareFailedError,
    KeyExistsError,
    KeyNotFoundError,
    Mirror,
    Node,
    OutcomeUnknownError,
)
from learnetcd.client.renewal import RETRY_DELAY_S
from learnetcd.etcd.store_v2.path import clean
from learnetcd.recipes.coordinate import wait_until
from learnetcd.recipes.presence import Presence, unique_name

TTL_S = 6
DONE_BY = "done by "
NOTE_TTL_S = 60
"""How long a completed job is retained, along with its worker's name."""


def jobs(queue: str) -> str:
    """Return the directory that holds the jobs of a queue."""
    return clean(f"/queues/{queue}/jobs")  # normalized to match the keys in responses


def claims(queue: str) -> str:
    """Return the directory that holds the workers' claims."""
    return clean(f"/queues/{queue}/claims")


async def put(client: AnyClient, queue: str, job: str) -> Node:
    """Add a job at the end of a queue."""
    return (await client.append(jobs(queue), job)).node


@dataclass(frozen=True, slots=True)
class ClaimedJob:
    """A job, and a worker's claim to it."""

    client: AnyClient
    job: Node
    claim: Presence

    async def mark_done(self) -> bool:
        """Mark the job as done. Return False if another worker completed it first.

        Raise `OutcomeUnknownError` if a response was lost, and the note cannot be checked.
        """
        may_be_done = False
        while True:
            try:
                return await self._write_note()
            except OutcomeUnknownError:
                may_be_done = True  # if the write succeeded, the next attempt finds our note
                await trio.sleep(RETRY_DELAY_S)
            except ClientError as error:
                if may_be_done:
                    raise OutcomeUnknownError(f"the job may be marked as done: {error}") from error
                if isinstance(error, KeyNotFoundError):  # another worker's note has expired
                    return False
                raise

    async def _write_note(self) -> bool:
        note = f"{DONE_BY}{self.claim.value}"
        job = self.job
        try:
            await self.client.swap(job.key, note, index=job.modified_index, ttl_s=NOTE_TTL_S)
        except CompareFailedError:
            return (await self.client.get(job.key, quorum=True)).node.value == note
        return True


@asynccontextmanager
async def claimed(
    client: AnyClient, queue: str, worker: str, ttl_s: int = TTL_S
) -> AsyncIterator[ClaimedJob]:
    """Wait for an unclaimed job, and hold a claim on it for the duration of the block."""
    while True:
        mirror = await wait_until(
            client, f"/queues/{queue}", lambda current: bool(unclaimed(current, queue))
        )
        for job in unclaimed(mirror, queue):
            claim = Presence(client, f"{claims(queue)}/{job.name}", unique_name(worker), ttl_s)
            try:
                await claim.create()
            except KeyExistsError:
                continue
            async with claim.maintained_by(claim.keep_alive):
                if await is_pending(client, job):
                    yield ClaimedJob(client, job, claim)
                    return


def unclaimed(mirror: Mirror, queue: str) -> list[Node]:
    """List the jobs that are neither done nor claimed, oldest first."""
    taken = {file.name for key, file in mirror.files.items() if key.startswith(claims(queue))}
    queued = [file for key, file in sorted(mirror.files.items()) if key.startswith(jobs(queue))]
    return [job for job in queued if job.name not in taken and not is_done(job)]


def is_done(job: Node) -> bool:
    """Whether a worker has marked the job as done. A new job's text may look like a note."""
    return job.modified_index > job.created_index and (job.value or "").startswith(DONE_BY)


async def is_pending(client: AnyClient, job: Node) -> bool:
    """Whether a job that was just claimed is still to be done."""
    try:
        return not is_done((await client.get(job.key, quorum=True)).node)
    except KeyNotFoundError:
        return False


async def take_naively(client: AnyClient, queue: str) -> Node:
    """Remove the first job from the queue: if this worker dies, the job is lost."""
    while True:
        mirror = await wait_until(client, jobs(queue), lambda current: bool(current.files))
        job = mirror.files[min(mirror.files)]
        with suppress(KeyNotFoundError, CompareFailedError):
            await client.delete(job.key, index=job.modified_index)
            return job
