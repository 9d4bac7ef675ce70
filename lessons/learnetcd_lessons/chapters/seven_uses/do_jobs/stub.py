"""A worker at a queue, by me."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused  # noqa: F401  # you will need them


def do_jobs(client: Client, me: str) -> list[str]:
    """Work until all jobs are done; return those that this worker has done."""
    raise NotImplementedError
