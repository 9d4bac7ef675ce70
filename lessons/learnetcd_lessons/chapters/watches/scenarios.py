"""The other clients and the faults that the exercise `mirror` allows."""

from learnetcd.client.v3 import delete, put
from learnetcd_lessons.chapters.watches.cache_checks import LAST_KEY, check_listed_at_the_start
from learnetcd_lessons.checks.client_programs.faults import (
    COMPACTION,
    FAILOVER,
    LOST_RESPONSE,
    PARTITION,
    Fault,
    RandomFaults,
    at_first_requests,
)
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS, TIMEOUTS_IN_A_ROW
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario

TWO_SERVERS = "elect S1; v3 put S1 web/a=1; v3 put S1 web/b=2; settle"


def transaction(description: str, values: dict[str, str | None]) -> Fault:
    """Another client writes some keys in one revision. None deletes, and `{}` is a new number."""

    def write(connection: Connection) -> None:
        number = connection.latest_revision()
        operations = [
            delete(key) if value is None else put(key, value.format(number))
            for key, value in values.items()
        ]
        connection.other_client("Elm").txn(then=operations)
        connection.execute("settle")

    return Fault(description, write)


def compact_during_partition(connection: Connection) -> None:
    """Make even a watch that is already open fall behind a compaction."""
    for fault in (PARTITION, REPLACEMENT, COMPACTION):
        fault.action(connection)


REPLACEMENT = transaction(
    "one transaction writes web/c and web/d, and deletes web/a",
    {"web/c": "{}", "web/d": "{}", "web/a": None},
)
LAST_WRITE = transaction(f"Elm writes {LAST_KEY}", {LAST_KEY: "1"})
LONG_PARTITION = Fault(
    "your member is partitioned, while keys change and the history is compacted",
    compact_during_partition,
)
SECOND_LIST_LOST = ClientScenario(
    "The list after a compaction times out",
    TWO_SERVERS,
    faults=(("request 2", COMPACTION), ("request 3", LOST_RESPONSE), ("request 5", LAST_WRITE)),
)
MANY_RESPONSES_LOST = ClientScenario(
    "Many responses in a row are lost",
    TWO_SERVERS,
    faults=(
        *at_first_requests(TIMEOUTS_IN_A_ROW, LOST_RESPONSE),
        (f"request {TIMEOUTS_IN_A_ROW + 3}", LAST_WRITE),
    ),
)
MIRROR_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, TWO_SERVERS, setup="api v3; profile etcd-3.5"),
    (
        transaction("Elm writes web/a", {"web/a": "port {}"}),
        transaction("Elm deletes web/b", {"web/b": None}),
        transaction("Elm gives web/e an empty value", {"web/e": ""}),
        transaction("Elm writes the key website", {"website": "{}"}),
        transaction("one transaction writes web/a and web/b", {"web/a": "{}", "web/b": "{}"}),
        REPLACEMENT,
        COMPACTION,
        FAILOVER,
        LOST_RESPONSE,
        LONG_PARTITION,
    ),
    seeds=10,
    at_each_request=(REPLACEMENT, LOST_RESPONSE, LONG_PARTITION),
    last=LAST_WRITE,
    check_run=check_listed_at_the_start,
)
