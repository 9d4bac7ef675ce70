"""The check of the exercise `claim`, and the faults that its task allows."""

from learnetcd.stepping.cluster.request import status_of
from learnetcd_lessons.checks.client_programs.faults import (
    FAILOVER,
    WRITE_TIMEOUTS,
    Fault,
    RandomFaults,
)
from learnetcd_lessons.checks.client_programs.requests import ME, own_requests, own_revisions
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

OTHER = "other"


def check_owner_reported(run: Run, result: object) -> str:
    """The program must report whether it owns the key, and must not leave the key free."""
    values = owners(run)
    if len(values) > 1:
        return (
            "your program overwrote or deleted `owner`, which may belong to another client. Only a "
            "conditional write is safe, because the key can change after any read."
        )
    if not values:
        return "the key `owner` is still free, although your program could have claimed it."
    if not isinstance(result, bool):
        return f"your program returned {result!r}; expected a bool (True or False)."
    is_owner = values[0] == ME
    if result is not is_owner:
        return f"your program returned {result!r}, but the final value of `owner` is {values[0]!r}."
    return ""


def explain_claim(run: Run) -> str:
    """Name the mistake of a program that has mishandled a timeout."""
    timed_out = [record for record in own_requests(run) if status_of(record) == "unknown"]
    if not timed_out or len(owners(run)) > 1:
        return ""
    if any(record in timed_out for record in own_revisions(run).values()):
        return "A write that timed out had committed, so the key that you find may be your own."
    return "A write that times out may be lost, so retry until you know who the owner is."


def owners(run: Run) -> list[str]:
    """The successive values of the key."""
    changes = run.world.member(min(run.world.alive_ids)).v3.store.keys.changes(0)
    return [change.kv.value.decode() for change in changes if change.kv.key == b"owner"]


def other_claims(member: str) -> str:
    """The commands with which another client claims the key."""
    return f"v3 txn {member} if version(owner)=0 then put owner={OTHER}; settle"


CLAIM_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, "elect S1; settle", setup="api v3; profile etcd-3.5"),
    (
        *WRITE_TIMEOUTS,
        FAILOVER,
        Fault(
            "another client tries to claim the key",
            lambda connection: connection.execute(other_claims(f"S{connection.wait_for_leader()}")),
        ),
    ),
    requests=4,
)
