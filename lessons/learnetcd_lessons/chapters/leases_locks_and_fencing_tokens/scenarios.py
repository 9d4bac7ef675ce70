"""The faults and the other clients that the programs of chapter 15 encounter.

A pair such as `("write 1", COMMANDS)` runs the commands just after the program's first write. In
them, `{revision}` and `{index}` stand for the latest revision and etcd index.
"""

from __future__ import annotations

from learnetcd_lessons.chapters.leases_locks_and_fencing_tokens.checks import OTHER_LEASE
from learnetcd_lessons.checks.clients import SAVED
from learnetcd_lessons.checks.exercise import ClientScenario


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
