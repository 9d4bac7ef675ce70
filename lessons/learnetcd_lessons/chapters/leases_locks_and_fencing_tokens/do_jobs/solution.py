"""A worker for a queue."""

from learnetcd_lessons.checks.clients import Client, Found, NoAnswer, Refused


def do_jobs(client: Client, me: str) -> list[str]:
    """Keep listing the jobs, because a worker that has claimed one may have crashed."""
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
    """Try to claim a job for ten seconds."""
    try:
        client.put(job.key.replace("jobs", "claims"), me, prev_exist=False, ttl=10)
    except Refused, NoAnswer:
        return False  # if the claim did succeed, it will expire
    return True


def note(client: Client, job: Found, me: str) -> bool:
    """Try to mark a job as done, and return whether this worker gets the credit."""
    try:
        client.put(job.key, f"done:{me}", prev_index=job.modified_index)
    except Refused:
        return False  # another worker finished the job first
    except NoAnswer:
        found = client.get(job.key)
        return found is not None and found.value == f"done:{me}"
    return True
