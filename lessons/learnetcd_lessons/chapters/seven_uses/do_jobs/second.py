"""A worker at a queue, which reads at the end what it has done.

So an answer that got lost does no harm: the notes say it all. The first way knows at each moment
which jobs are its own.
"""

from contextlib import suppress

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def do_jobs(client: Client, me: str) -> list[str]:
    """Do what has no note, until there is no such job; then read the notes."""
    jobs = client.list("jobs")
    names = {job.key: job.value for job in jobs}
    while undone := [job for job in jobs if not job.value.startswith("done:")]:
        for job in undone:
            with suppress(Refused, NoAnswer):
                place = job.key.removeprefix("/jobs/")
                client.put(f"claims/{place}", me, prev_exist=False, ttl=10)
                client.sleep(3)
                client.put(job.key, f"done:{me}", prev_value=job.value)
        client.sleep(1)
        jobs = client.list("jobs")
    return [names[job.key] for job in jobs if job.value == f"done:{me}"]
