"""The check of the exercise `transfer`, and the other clients that its task allows."""

from functools import partial
from itertools import pairwise

from learnetcd.client.v3 import put
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import Compare, CompareResult, CompareTarget, TxnRequest
from learnetcd_lessons.checks.client_programs.faults import (
    UNRELATED_WRITE,
    Fault,
    RandomFaults,
    at_first_requests,
)
from learnetcd_lessons.checks.client_programs.requests import (
    header_revision,
    own_requests,
    own_revisions,
    range_requests,
)
from learnetcd_lessons.checks.client_programs.scenarios import RANDOM_FAULTS
from learnetcd_lessons.checks.connection import Connection
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run

ACCOUNTS = (b"ann", b"ben")
AMOUNT = 7
FUNDED = "elect S1; v3 txn S1 then put ann=10, put ben=0; settle"
FUNDED_REVISION = 2
BUSY_REQUESTS = 24
"""For how many of the program's requests the busiest scenario keeps changing a balance."""


def check_transfer(run: Run, result: object) -> str:
    """The program moves the amount in one revision, once, and only if Ann can afford it."""
    balances = _balance_history(run)
    if balances is None:
        return "your program deleted an account, or stored something other than an integer."
    own = own_revisions(run)
    transfers = 0
    for revision, (before, after) in enumerate(pairwise(balances), FUNDED_REVISION + 1):
        if revision in own and before != after:
            if mistake := _check_change(before, after):
                return mistake
            transfers += 1
    if transfers > 1:
        return f"your program made the transfer {transfers} times."
    since_start = balances[_start_revision(run) - FUNDED_REVISION :]
    if not transfers and all(ann >= AMOUNT for ann, _ in since_start):
        ann_at_end, _ = balances[-1]
        return (
            f"Ann has {ann_at_end}, but your program did not make the transfer. "
            f"{_explain_refusal(run)}"
        )
    if not isinstance(result, bool):
        return f"your program returned {result!r}; expected a bool (True or False)."
    if result is not bool(transfers):
        did = "made" if transfers else "did not make"
        return f"your program {did} the transfer, but returned {result!r}."
    return ""


def explain_transfer(run: Run) -> str:
    """Explain how etcd orders values, if a transaction compares one with `<` or `>`."""
    for record in own_requests(run):
        match record.request:
            case V3Request(TxnRequest(compare=conditions)) if any(map(_orders_values, conditions)):
                return 'etcd compares values as bytes, not as numbers, so "10" is less than "7".'
    return ""


def _orders_values(condition: Compare) -> bool:
    is_ordering = condition.result in (CompareResult.LESS, CompareResult.GREATER)
    return is_ordering and condition.target == CompareTarget.VALUE


def _start_revision(run: Run) -> int:
    """The latest revision that was acknowledged before the program's first request."""
    start = min((record.asked_in for record in own_requests(run)), default=run.program_end_step)
    earlier = [record for record in run.world.clients.values() if record.answered_in < start]
    return max([FUNDED_REVISION, *map(header_revision, earlier)])


def _explain_refusal(run: Run) -> str:
    """Name a stale read, if the program made one."""
    start = _start_revision(run)
    for record in own_requests(run):
        if range_requests(record.request) and 0 < header_revision(record) < start:
            return (
                f"{member_name(record.member)} answered your serializable read at revision "
                f"{header_revision(record)}, although revision {start} had been committed."
            )
    return f"Keep trying for as long as she has at least {AMOUNT}."


def _check_change(before: tuple[int, int], after: tuple[int, int]) -> str:
    """Check one of the program's revisions, given the two balances before and after it."""
    ann_had, ben_had = before
    ann_has, ben_has = after
    if ann_has < 0:
        return f"your program overdrew Ann's account, which went from {ann_had} to {ann_has}."
    if after == (ann_had - AMOUNT, ben_had + AMOUNT):
        return ""
    if before in ((ann_has + AMOUNT, ben_has), (ann_has, ben_has - AMOUNT)):
        advice = "Write both accounts in one transaction."
    else:
        advice = "Compare both accounts with the reads that the new balances come from."
    return (
        f"one revision took ann from {ann_had} to {ann_has} and ben from {ben_had} to {ben_has}; "
        f"expected it to move exactly {AMOUNT} from ann to ben. {advice}"
    )


def _balance_history(run: Run) -> list[tuple[int, int]] | None:
    """Return Ann's and Ben's balances at each revision, or None if one is ever invalid."""
    keys = run.world.member(min(run.world.alive_ids)).v3.store.keys
    balances = []
    for revision in range(FUNDED_REVISION, keys.current_revision + 1):
        ann, ben = (keys.get(name, revision) for name in ACCOUNTS)
        if ann is None or ben is None:
            return None
        if not all(account.value.removeprefix(b"-").isdigit() for account in (ann, ben)):
            return None
        balances.append((int(ann.value), int(ben.value)))
    return balances


def change_balances(changes: dict[str, int], connection: Connection) -> None:
    """Add to some balances in one transaction, unless that would overdraw an account."""
    etcd = connection.other_client("Bank")
    balances = {name: int(etcd.get(name) or 0) + change for name, change in changes.items()}
    if min(balances.values()) >= 0:
        etcd.txn(then=[put(name, str(balance)) for name, balance in balances.items()])


def payment(description: str, **changes: int) -> Fault:
    """Another client's correct update."""
    return Fault(description, partial(change_balances, changes))


BEN_RECEIVES = payment("Ben receives 1", ben=1)
BUSY_ACCOUNT = ClientScenario(
    "Ben receives many payments",
    FUNDED,
    faults=at_first_requests(BUSY_REQUESTS, BEN_RECEIVES),
)
LAGGING_MEMBER = ClientScenario(
    "Your member has not applied a deposit yet",
    "elect S2; v3 txn S2 then put ann=3, put ben=0; settle; "
    "cut 2>1; v3 txn S2 then put ann=10; settle",
    (("request 1", "heal"),),
    setup="api v3; profile etcd-3.5",
)
TRANSFER_FAULTS = RandomFaults(
    ClientScenario(RANDOM_FAULTS, FUNDED, setup="api v3; members S1"),
    (
        payment("Ann receives 100", ann=100),
        payment("Ann spends 2", ann=-2),
        payment("Ann spends 5", ann=-5),
        BEN_RECEIVES,
        payment("Ann pays Ben 3", ann=-3, ben=3),
        payment("Ben pays Ann 1", ann=1, ben=-1),
        UNRELATED_WRITE,
    ),
    seeds=80,
)
