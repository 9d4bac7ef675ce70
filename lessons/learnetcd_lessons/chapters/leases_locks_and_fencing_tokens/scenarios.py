"""The faults and the other clients that the programs of chapter 15 encounter.

A pair such as `("write 1", COMMANDS)` runs the commands just after the program's first write. In
them, `{revision}` and `{index}` stand for the latest revision and etcd index.
"""

from contextlib import suppress
from functools import partial

from learnetcd.client.v3 import Key, put
from learnetcd.errors import RequestRejectedError
from learnetcd_lessons.chapters.leases_locks_and_fencing_tokens.token_checks import (
    check_order_of_steps,
)
from learnetcd_lessons.checks.client_programs.direct_connection import SAVED
from learnetcd_lessons.checks.client_programs.faults import (
    UNRELATED_WRITE,
    Fault,
    RandomFaults,
    pause,
)
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario

OTHER_LEASE = 9999
"""The other client's lease in a fixed v3 scenario. The program's leases have lower IDs."""


def takeover_commands(name: str, ttl: int) -> str:
    """Return the commands with which another client takes the v3 lock and saves with its token."""
    return (
        f"v3 lease S1 grant {ttl} id:{OTHER_LEASE}; "
        f"v3 txn S1 if version(lock)=0 then put lock={name} lease:{OTHER_LEASE}; settle; "
        f"put S1 {SAVED}={{revision}}:{name}; settle"
    )


PAUSE = f"settle; run 15 s; {takeover_commands('elm', 10)}"

V3_LOCK = (
    ClientScenario("No other clients", "elect S1; settle", setup="members S1"),
    ClientScenario(
        "Oak holds the lock for 11 s",
        f"elect S1; settle; {takeover_commands('oak', 11)}",
        setup="members S1",
    ),
    ClientScenario(
        "Your program pauses for 15 s after acquiring the lock",
        "elect S1; settle",
        (("write 1", PAUSE),),
        setup="members S1",
    ),
    ClientScenario(
        "Your program pauses for 15 s after its third request",
        "elect S1; settle",
        (("request 3", PAUSE),),
        setup="members S1",
    ),
    ClientScenario(
        "Your program pauses for 15 s after its first request",
        "elect S1; settle",
        (("request 1", "settle; run 15 s"),),
        setup="members S1",
    ),
    ClientScenario(
        "Oak holds the lock for a long time",
        f"elect S1; settle; {takeover_commands('oak', 70)}",
        # A program that polls often must not reach the limit on requests first.
        (("request 150", f"settle; v3 lease S1 revoke {OTHER_LEASE}; settle"),),
        setup="members S1",
    ),
)


def update_as_elm(connection: Connection, *, releases: bool = True) -> None:
    """Take the lock if it is free, and save. Unless Elm releases it, it expires after 2 s."""
    etcd = connection.other_client("Elm")
    lease = etcd.grant_lease(2)
    response = etcd.txn(when=[Key("lock").version == 0], then=[put("lock", "elm", lease=lease)])
    if response.succeeded:
        with suppress(RequestRejectedError):  # the check reports it
            etcd.save("elm", response.revision)
    if releases:
        etcd.revoke_lease(lease)


def update_twice_as_elm(connection: Connection) -> None:
    """Update twice, so that the storage rejects a token predicted from an earlier read."""
    update_as_elm(connection)
    update_as_elm(connection)


def take_over(connection: Connection) -> None:
    """Pause the program until its lease has expired, and then let Elm update the prices."""
    LONG_PAUSE.action(connection)
    update_as_elm(connection, releases=False)


LONG_PAUSE = pause(12)
ELM_UPDATES = Fault("Elm tries to take the lock, save and release it", update_as_elm)
ELM_UPDATES_TWICE = Fault(f"{ELM_UPDATES.description}, twice", update_twice_as_elm)
ELM_HOLDS = Fault("Elm tries to take the lock and save", partial(update_as_elm, releases=False))
ELM_SUCCEEDS = Fault(f"{LONG_PAUSE.description}, and Elm takes the lock and saves", take_over)
EARLIER_REQUESTS = "; ".join(["v3 get S1 lock serializable"] * 20)
"""The simulator numbers leases like requests. These make a lease's ID high, as it is in etcd."""
LOCK_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, f"elect S1; {EARLIER_REQUESTS}", setup="api v3; members S1"),
    (ELM_UPDATES, ELM_HOLDS, ELM_SUCCEEDS, LONG_PAUSE, pause(6), UNRELATED_WRITE),
    seeds=20,
    requests=8,
    at_each_request=(ELM_UPDATES, ELM_HOLDS, ELM_SUCCEEDS, ELM_UPDATES_TWICE),
    last=ELM_UPDATES,
    check_run=check_order_of_steps,
)

LOST_RESPONSE = "deliver S1>S2 append; run 3 ms; cut 1|23; elect S2; put S2 z=1; settle"
"""The write commits, but its client times out."""
ELM_TAKES_OVER = (
    "settle; run 15 s; put S1 lock=elm prev_exist:off ttl:10; settle; "
    "put S1 saved={index}:elm; settle"
)

V2_LOCK = (
    ClientScenario("No faults", "elect S1; settle"),
    ClientScenario(
        "Oak holds the lock, and releases it right after your first request",
        "elect S1; put S1 lock=oak ttl:10; settle",
        (("request 1", "settle; put S1 saved={index}:oak; settle; delete S1 lock; settle"),),
    ),
    ClientScenario(
        "You acquire the lock, but the response is lost",
        "elect S1; settle",
        (("write 1", LOST_RESPONSE),),
    ),
    ClientScenario(
        "Your program pauses for 15 s after acquiring the lock",
        "elect S1; settle",
        (("write 1", ELM_TAKES_OVER),),
    ),
    ClientScenario(
        "Your program pauses for 15 s after its second request",
        "elect S1; settle",
        (("request 2", ELM_TAKES_OVER),),
    ),
    ClientScenario(
        "Elm holds the lock, and has crashed", "elect S1; put S1 lock=elm ttl:10; settle"
    ),
)

QUEUE = "elect S1; post S1 jobs=mow; post S1 jobs=cook; post S1 jobs=wash; settle"
FIRST_JOB_ID = "00000000000000000001"
ELM_CLAIMS = f"put S1 claims/{FIRST_JOB_ID}=elm prev_exist:off ttl:10; settle"
ELM_FINISHES = f"put S1 jobs/{FIRST_JOB_ID}=done:elm; settle"

WORK_QUEUE = (
    ClientScenario("No faults", QUEUE),
    ClientScenario(
        "Elm finishes the first job right after your first request",
        QUEUE,
        (("request 1", f"settle; {ELM_CLAIMS}; {ELM_FINISHES}"),),
    ),
    ClientScenario("Elm claimed the first job, and crashed", f"{QUEUE}; {ELM_CLAIMS}"),
    ClientScenario(
        "Your program pauses for 15 s after its first claim",
        QUEUE,
        (("write 1", f"settle; run 15 s; {ELM_CLAIMS}; {ELM_FINISHES}"),),
    ),
    ClientScenario(
        "The response to your second write is lost", QUEUE, (("write 2", LOST_RESPONSE),)
    ),
)
