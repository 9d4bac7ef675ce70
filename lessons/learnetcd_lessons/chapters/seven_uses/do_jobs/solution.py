"""A worker at a queue."""

from learnetcd_lessons.checks.clients import Client, Found, NoAnswer, Refused


def do_jobs(client: Client, me: str) -> list[str]:
    """List the jobs again and again: a worker that has claimed one may be dead."""
    mine: list[str] = []
    while undone := [job for job in client.list("jobs") if not job.value.startswith("done:")]:
        for job in undone:
            if claim(client, job, me):
                client.sleep(3)
                if note(client, job, me):
                    mine.append(job.value)
        client.sleep(1)
    return mine


def claim(client: Client, job: Found, me: str) -> bool:
    """Whether the job is ours, for ten seconds."""
    try:
        client.put(job.key.replace("jobs", "claims"), me, prev_exist=False, ttl=10)
    except (Refused, NoAnswer):
        return False  # should it be ours after all, it ends by itself
    return True


def note(client: Client, job: Found, me: str) -> bool:
    """Whether the job counts as done by us."""
    try:
        client.put(job.key, f"done:{me}", prev_index=job.modified_index)
    except Refused:
        return False  # it took too long, and another worker has done the job
    except NoAnswer:
        found = client.get(job.key)
        return found is not None and found.value == f"done:{me}"
    return True
