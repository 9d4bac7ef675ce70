"""The checks of chapter 10: what a run must show about revisions and transactions.

Each check returns feedback for the learner, or "" if what its docstring says is true.
"""

from itertools import takewhile

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.member.request import KeyRequest, Outcome, V3MemberResponse
from learnetcd.etcd.store_v2.errors import KEY_EXISTS
from learnetcd.etcd.wire.rpcpb.kv import CompareResult, CompareTarget, TxnRequest, TxnResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd_lessons.checks.clients import ME
from learnetcd_lessons.checks.goals import DeadEnd, Setback, writes
from learnetcd_lessons.checks.run import Run

FIRST_WON = DeadEnd("The first attempt that reached a member got the lock.")


def is_lock_creation(record: ClientRecord) -> bool:
    """Whether a request writes `lock` on the condition that the key does not exist."""
    match record.request:
        case KeyRequest(prev_exist=False) as request:
            return request.key == "/lock"
        case V3Request(TxnRequest(compare=(compare,), success=success)):
            # A missing key has 0 as its version and as both of its revisions.
            is_absent = (
                compare.target in (CompareTarget.VERSION, CompareTarget.CREATE, CompareTarget.MOD)
                and compare.result == CompareResult.EQUAL
                and not (compare.version or compare.create_revision or compare.mod_revision)
            )
            written = [
                operation.request_put.key
                for operation in success
                if operation.request_put is not None
            ]
            return is_absent and compare.key == b"lock" and b"lock" in written
        case _:
            return False


def acquired_lock(record: ClientRecord) -> bool | None:
    """Whether an attempt created the key, or None if its client does not know."""
    answer = record.answer
    if isinstance(answer, V3MemberResponse):
        return answer.response.succeeded if isinstance(answer.response, TxnResponse) else None
    if answer is None:
        return None
    if answer.error is not None and answer.error.code == KEY_EXISTS:
        return False
    return True if answer.outcome is Outcome.DONE else None


def committed_v3_requests(run: Run) -> list[int]:
    """The IDs of the committed v3 requests in log order, including those that timed out."""
    if run.checker.history is None:
        return []
    committed = run.checker.history.committed
    payloads = (committed[index].payload for index in range(committed.start, committed.end))
    commands = (decode_command(payload) for payload in payloads if isinstance(payload, bytes))
    return [command.request_id for command in commands if isinstance(command, V3Command)]


def check_first_attempt_rejected(run: Run) -> str:
    """Two clients try to create the same key, and the one that sent its request first loses."""
    attempts = [record for record in run.world.clients.values() if is_lock_creation(record)]
    if any(write.record not in attempts for write in writes(run, "lock")):
        return DeadEnd(
            "An unconditional write always succeeds. Create `lock` only if it does not exist."
        )
    if not attempts:
        return "No client has tried to create the key `lock` yet."
    first, *later = attempts
    if acquired_lock(first):
        return FIRST_WON
    winner = next(filter(acquired_lock, later), None)
    if acquired_lock(first) is None:
        committed = committed_v3_requests(run)
        if winner is None or first.request_id not in committed:
            return "The first attempt has no result yet. It must reach the log, after the winner."
        before_winner = takewhile(lambda id_: id_ != winner.request_id, committed)
        if first.request_id in before_winner:
            return Setback(FIRST_WON)  # an earlier winner's response may still be on its way
    return "" if winner else "No later attempt has been acknowledged as the winner yet."


def check_no_lost_update(run: Run, result: object) -> str:
    """Every server that was ever added is in the final list exactly once."""
    added = {name for write in writes(run, "web") for name in write.value.split(",")} | {ME}
    node = run.world.member(min(run.world.alive_ids)).node_at("web")
    names = node.value.split(",") if node is not None and node.value else []
    if "" in names:
        return f"the final list is {','.join(names)!r}, which has an empty name."
    for name in sorted(added):
        if names.count(name) != 1:
            problem = "is missing" if name not in names else "appears more than once"
            return f"the final list is {','.join(names) or 'empty'}, in which {name} {problem}."
    return ""
