"""Alice adds a job to a queue in etcd, and either Bob or Carol must do it."""

import trio

from learnetcd.client.v3 import Client, Files
from learnetcd.recipes import queue
from learnetcd.recipes.system import fault_of

NAIVE = False
"""In the naive version, a worker deletes a job from etcd before working on it."""
TTL_S = 4
SECONDS = 8
WORKERS = ("Bob", "Carol")


class Mailer:
    """A job is to send a mail. If a worker stops before it marks one done, it is sent again."""

    def __init__(self) -> None:
        self.sent: list[str] = []

    async def send(self, job: str) -> None:
        """Send a mail."""
        self.sent.append(job)

    def __str__(self) -> str:
        return f"Sent: {', '.join(self.sent) or 'nothing'}"


async def add_job(etcd: Client, mailer: Mailer, name: str) -> None:
    """Add one job."""
    await queue.put(Files.of(etcd), "mail", "job 1")


async def work(etcd: Client, mailer: Mailer, name: str) -> None:
    """Do one job after another."""
    await trio.sleep(0.4 if name == "Carol" else 0.2)
    while NAIVE:
        job = await queue.take_naively(Files.of(etcd), "mail")
        print(f"has taken a job out of the queue: {job.value}")
        await trio.sleep(1)
        await mailer.send(job.value or "")
    while True:
        async with queue.claimed(Files.of(etcd), "mail", name, TTL_S) as claim:
            print(f"has claimed a job, which stays in the queue: {claim.job.value}")
            await trio.sleep(1)
            await mailer.send(claim.job.value or "")
            if not await claim.mark_done():
                print("finds that another worker was faster: too late")


PROGRAMS = {"Alice": add_job, "Bob": work, "Carol": work}
OUTSIDE = Mailer


async def final_guarantee(etcd: Client, mailer: Mailer) -> None:
    """No job is lost: it is done at least once, or waits for a worker without a fault."""
    jobs, _ = await Files.of(etcd).files(queue.jobs("mail"), quorum=True)
    if jobs:
        assert mailer.sent or all(map(fault_of, WORKERS)), "Job 1 waits, but nobody does it"
    elif not fault_of("Alice"):
        assert mailer.sent, "Job 1 has left the queue, but has not been done"
