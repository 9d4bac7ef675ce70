"""What a learner's client program has sent in a run, for the functions that check it."""

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, Request, V3MemberResponse
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest
from learnetcd.stepping.cluster.request import error_of
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import request_text, response_text
from learnetcd_lessons.checks.run import Run

ME = "me"
"""The name by which the program identifies itself."""
PROGRAM = "Your program"
"""Its name as a client, in a run's pictures."""
QUOTED_REQUESTS = 3
"""Enough for a load balancer to reach each member."""


def own_requests(run: Run) -> list[ClientRecord]:
    """The program's requests, in the order in which it sent them."""
    return [record for record in run.world.clients.values() if record.client == PROGRAM]


def request_number(run: Run, record: ClientRecord) -> int:
    """The position of one of the program's requests, counted from 1."""
    return own_requests(run).index(record) + 1


def header_revision(record: ClientRecord) -> int:
    """The store's revision in the header of a v3 response, or 0 if there is none."""
    response = record.answer.response if isinstance(record.answer, V3MemberResponse) else None
    header = getattr(response, "header", None)
    return header.revision if header else 0


def own_revisions(run: Run) -> dict[int, ClientRecord]:
    """The revisions that the program created, with its requests, even those that timed out."""
    clients = run.world.clients
    writers = {revision: clients.get(id_) for revision, id_ in clients.writers.items()}
    return {
        revision: record
        for revision, record in writers.items()
        if record and record.client == PROGRAM
    }


def describe_last(records: list[ClientRecord]) -> str:
    """Quote the last request of a program that was stopped, with its error or its results."""
    last = records[-1]
    if error := error_of(last):
        return f"The last one failed: {error}"
    # Members can disagree. If we quoted only one result, the program would seem to be stuck on it.
    results = dict.fromkeys(
        response_text(record.request, record.answer) if record.answer else "no response"
        for record in records[-QUOTED_REQUESTS:]
        if record.request == last.request and not error_of(record)
    )
    quote = f"The last one was `{request_text(last.request)}`"
    if len(results) > 1:
        return f"{quote}, whose results vary: {'; '.join(results)}."
    return f"{quote}, with the result: {next(iter(results))}."


def is_write(request: Request) -> bool:
    """Whether a request can put or delete keys."""
    match request:
        case KeyRequest(method=method):
            return method is not Method.GET
        case V3Request(TxnRequest() as transaction):
            return not is_read_only(transaction)
        case V3Request(PutRequest() | DeleteRangeRequest()):
            return True
        case _:
            return False


def range_requests(request: Request) -> list[RangeRequest]:
    """The v3 reads in a request: the request itself, or those in a transaction."""
    match request:
        case V3Request(RangeRequest() as read):
            return [read]
        case V3Request(TxnRequest(success=success, failure=failure)):
            return [step.request_range for step in (*success, *failure) if step.request_range]
        case _:
            return []
