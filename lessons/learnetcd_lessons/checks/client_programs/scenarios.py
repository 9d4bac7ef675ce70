"""The scenarios, and the part of the task, that several client exercises share."""

from learnetcd_lessons.checks.client_programs.faults import LOST_WRITE
from learnetcd_lessons.checks.connection import MAX_REQUESTS, MAX_SLEEP_S, POLLING_REQUESTS
from learnetcd_lessons.checks.exercise import ClientScenario

RANDOM_FAULTS = "Random faults"
"""The name of the seeded runs."""
CHECK_LIMITS = (
    f"Keep that parameter's name.\nThe check stops a program that sleeps for {MAX_SLEEP_S} s, or "
    f"loops through {MAX_REQUESTS} requests ({MAX_REQUESTS + POLLING_REQUESTS} with sleeps)."
)
"""What only a learner who runs the check needs to know."""
CLIENT_RULES = (
    "The parameter `etcd` is a client, with methods such as `get`, `put`, `txn` and\n"
    f"`sleep(seconds)`. {CHECK_LIMITS}"
)
"""The end of each v3 exercise's task."""
TIMEOUTS_IN_A_ROW = 12


def late_commit_scenarios(start: str, setup: str = "") -> tuple[ClientScenario, ...]:
    """Return the scenarios in which the first write times out, and commits between later ones."""
    return tuple(
        ClientScenario(
            f"Your first write times out, but commits after your {ordinal} request",
            start,
            setup=setup,
            late_after=count,
        )
        for count, ordinal in enumerate(("next", "second next", "third next"), 1)
    )


def first_request_lost_scenario(start: str, setup: str = "", then: str = "") -> ClientScenario:
    """Return the scenario in which the first request, even a read, times out, and S1 crashes."""
    faults = f"cut 1|23; crash S1; run until leader; settle; {then}"
    return ClientScenario("Your first request times out", start, (("request 1", faults),), setup)


def many_writes_lost_scenario(start: str, setup: str = "") -> ClientScenario:
    """Return the scenario that a program fails if it gives up after a few attempts."""
    faults = tuple((f"write {number + 1}", LOST_WRITE) for number in range(TIMEOUTS_IN_A_ROW))
    return ClientScenario("Many writes in a row are lost", start, setup=setup, faults=faults)
