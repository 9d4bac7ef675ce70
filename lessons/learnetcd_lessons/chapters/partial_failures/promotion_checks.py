"""The check of the exercise `promote`, and the faults that its task allows."""

from contextlib import suppress
from itertools import pairwise

from learnetcd.client.v3 import Key, put
from learnetcd.errors import RequestRejectedError
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import Request, V3MemberResponse
from learnetcd.etcd.tracing.v3 import LeaseEnded
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest, TxnResponse
from learnetcd.stepping.cluster.request import status_of
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.util.text import bytes_to_text
from learnetcd_lessons.checks.client_programs.faults import (
    FAILOVER,
    LOST_RESPONSE,
    LOST_WRITE,
    WRITE_TIMEOUTS,
    Fault,
    RandomFaults,
    Timeout,
    at_first_requests,
    lose_response,
    pause,
)
from learnetcd_lessons.checks.client_programs.requests import (
    ME,
    is_write,
    own_requests,
    own_revisions,
    request_number,
)
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS, TIMEOUTS_IN_A_ROW
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

START = "elect S1; v3 txn S1 then put primary=db1, put promotions=0; settle"
SETUP = "api v3; profile etcd-3.5"
BUSY_REQUESTS = 36
"""For how many of the program's requests the busiest scenario keeps executing other orders."""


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
    """Say which requests repeated the promotion, or after which one the program gave up."""
    keys = run.world.member(min(run.world.alive_ids)).v3.store.keys
    own = own_revisions(run)
    written = sorted(record.kv.mod_revision for record in keys.history(b"primary"))
    promotions = [revision for revision in written if revision in own]
    if len(promotions) > 1:
        return _explain_repetition(run, promotions[0], promotions[1])
    writes = [record for record in own_requests(run) if is_write(record.request)]
    if promotions or not writes:
        return ""
    sentences = [_explain_last_write(run, writes[-1])]
    if own:
        sentences.append("A key that you write in a separate request does not prove the promotion.")
    return " ".join(filter(None, sentences))


def _explain_last_write(run: Run, write: ClientRecord) -> str:
    subject = f"Your last write, request {request_number(run, write)},"
    if write in own_revisions(run).values():
        return ""
    if status_of(write) == "unknown":
        return f"{subject} timed out and had no effect. Retry until you know the outcome."
    if _has_failed_comparison(write):
        return f"{subject} failed its comparison, which does not prove that the order is done."
    return ""


def _explain_repetition(run: Run, first: int, second: int) -> str:
    """Describe the requests that wrote `primary` in two revisions."""
    own = own_revisions(run)
    how = "timed out, but committed" if status_of(own[first]) == "unknown" else "committed"
    facts = (
        f"Your request {request_number(run, own[first])} {how} in revision {first}, and request "
        f"{request_number(run, own[second])} wrote `primary` again in revision {second}."
    )
    if any(first < end.event.revision < second for end in run.events(LeaseEnded)):
        return (
            f"{facts} In between, one of your leases ended, which deleted its keys. A pause can "
            "outlast any TTL."
        )
    match own[second].request:
        case V3Request(TxnRequest(compare=conditions)) if conditions:
            names = sorted({f"`{bytes_to_text(condition.key)}`" for condition in conditions})
            return f"{facts} What it compared ({', '.join(names)}) did not prevent that."
        case _:
            return f"{facts} It had no condition."


def _has_failed_comparison(record: ClientRecord) -> bool:
    response = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    return isinstance(response, TxnResponse) and not response.succeeded


def execute_other_order(connection: Connection) -> None:
    """Promote another database, and count that correctly."""
    etcd = connection.other_client("Elm")
    count = etcd.get("promotions") or ""
    if count.isdecimal():
        etcd.txn(
            when=[Key("promotions").value == count],
            then=[put("primary", "db3"), put("promotions", str(int(count) + 1))],
        )


def lose_response_and_leases(connection: Connection, request: Request) -> int:
    """Lose a response, and revoke every lease, since simulating a long TTL would take minutes."""
    request_id = lose_response(connection, request)
    leader = connection.runner.world.member(connection.wait_for_leader())
    etcd = connection.other_client("The check")
    for lease, _ in list(leader.v3.store.leases.by_id):
        with suppress(RequestRejectedError):  # it has just expired
            etcd.revoke_lease(lease)
    return request_id


LONG_PAUSE_SCENARIO = ClientScenario(
    "The response is lost, and all leases end, as they would during a long pause",
    START,
    setup=SETUP,
    faults=(("write 1", Timeout("loses its response", lose_response_and_leases)),),
)
OTHER_PROMOTION = Fault("Elm executes another order", execute_other_order)
SOME_ORDERS = at_first_requests(BUSY_REQUESTS // 3, OTHER_PROMOTION)
BUSY_SCENARIOS = tuple(
    ClientScenario(name, START, setup=SETUP, faults=faults)
    for name, faults in {
        "Many other orders are executed": at_first_requests(BUSY_REQUESTS, OTHER_PROMOTION),
        "A write is lost among other orders": (("write 1", LOST_WRITE), *SOME_ORDERS),
        "A response is lost among other orders": (("request 1", LOST_RESPONSE), *SOME_ORDERS),
        "Many responses in a row are lost": at_first_requests(TIMEOUTS_IN_A_ROW, LOST_RESPONSE),
    }.items()
)
PROMOTION_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, START, setup=SETUP),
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
