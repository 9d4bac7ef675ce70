"""The check of the exercise `promote`, and the faults that its task allows."""

from __future__ import annotations

from itertools import pairwise

from learnetcd.client.v3 import Key, put
from learnetcd.cluster.request import status_of
from learnetcd_lessons.checks.client_programs.faults import (
    FAILOVER,
    LOST_RESPONSE,
    WRITE_TIMEOUTS,
    Fault,
    RandomFaults,
    pause,
)
from learnetcd_lessons.checks.client_programs.requests import ME, own_requests, own_revisions
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

START = "elect S1; v3 txn S1 then put primary=db1, put promotions=0; settle"


def check_promoted_once(run: Run, result: object) -> str:
    """Every promotion is counted in the same revision, and the program made exactly one."""
    keys = run.world.member(min(run.world.alive_ids)).v3.store.keys
    states = list[tuple[str, int]]()
    for revision in range(2, keys.current_revision + 1):  # revision 1 is the empty store
        primary, promotions = (keys.get(key, revision) for key in (b"primary", b"promotions"))
        if primary is None or promotions is None or not promotions.value.isdigit():
            return "your program deleted one of the two keys, or stored an invalid count."
        state = primary.value.decode(), int(promotions.value)
        if not states or state != states[-1]:  # a revision may change only other keys
            states.append(state)
    for (_, before), (name, after) in pairwise(states):
        if after != before + 1:
            return (
                f"{name} became the primary, but promotions went from {before} to {after}. Write "
                "both keys in one transaction, which must compare the count that you read."
            )
    times = sum(name == ME for name, _ in states)
    if times == 0:
        return "your program never made the promotion."
    return f"your program made the promotion {times} times." if times > 1 else ""


def explain_promotion(run: Run) -> str:
    """Name the mistake of a program that has mishandled a timeout."""
    timed_out = [record for record in own_requests(run) if status_of(record) == "unknown"]
    if not timed_out:
        return ""
    keys = run.world.member(min(run.world.alive_ids)).v3.store.keys
    promotions = sum(record.kv.value == ME.encode() for record in keys.history(b"primary"))
    if promotions > 1:
        return (
            "A write that timed out has committed. Only a condition in the transaction itself can "
            "keep a retry from repeating it."
        )
    if promotions:
        return ""
    if own_revisions(run):
        return "A key that you write in a separate request does not prove that the order is done."
    return "A request that times out may be lost, so retry until you know that the order is done."


def execute_other_order(connection: Connection) -> None:
    """Promote another database, and count that correctly."""
    etcd = connection.other_client("Elm")
    count = etcd.get("promotions") or ""
    if count.isdecimal():
        etcd.txn(
            when=[Key("promotions").value == count],
            then=[put("primary", "db3"), put("promotions", str(int(count) + 1))],
        )


OTHER_PROMOTION = Fault("Elm executes another order", execute_other_order)
PROMOTION_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, START, setup="api v3; profile etcd-3.5"),
    (
        *WRITE_TIMEOUTS,
        LOST_RESPONSE,
        LOST_RESPONSE,
        OTHER_PROMOTION,
        OTHER_PROMOTION,
        FAILOVER,
        pause(15),
    ),
    seeds=15,
    at_each_request=(LOST_RESPONSE, OTHER_PROMOTION),
)
