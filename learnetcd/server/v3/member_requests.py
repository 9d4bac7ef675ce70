"""Asking the member: a message of the v3 API goes in, its answer or a refusal comes out.

    await ask(driver, PutRequest(b"a", b"1"))       PutResponse(header=...)
    await ask(driver, PutRequest())                 Refused: "etcdserver: key is not provided"

The way is that of a request of the v2 API, through the same driver and its gates.
"""

from __future__ import annotations

from typing import cast

from learnetcd.core.member.api_v3.v3_request import Logged, Unlogged, V3Request
from learnetcd.core.member.request import Answer, Outcome, V3Answer
from learnetcd.core.mvcc.account_rules import NOBODY, Caller
from learnetcd.core.mvcc.transaction import only_reads
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status
from learnetcd.core.wire.rpcpb.kv import TxnRequest
from learnetcd.etcd.api.meters import Meters
from learnetcd.server.member_driver import MemberDriver


async def ask(driver: MemberDriver, message: Message, caller: Caller = NOBODY) -> Message:
    """Send the member a request, and wait for the answer; `Refused` if it can't be done."""
    answer = None
    try:
        answer = await driver.ask(V3Request(cast("Logged | Unlogged", message), caller))
    finally:  # also if the client has left
        if answer is None or answer.outcome is Outcome.UNKNOWN:
            count_failure(driver.meters, message)
    return response_in(answer)


def count_failure(meters: Meters, message: Message) -> None:
    """Count a request that the cluster did not answer in time."""
    if isinstance(message, Unlogged) or (isinstance(message, TxnRequest) and only_reads(message)):
        meters.failed_reads += 1
    else:
        meters.failed_proposals += 1


def response_in(answer: Answer) -> Message:
    """The message in an answer; `Refused` if there is none."""
    if isinstance(answer, V3Answer) and answer.response is not None:
        return answer.response
    raise Refused(why_not(answer))


def why_not(answer: Answer) -> Status:
    """Why a request was refused, or why its outcome is unknown."""
    if isinstance(answer, V3Answer):
        assert answer.refused is not None, f"neither a response nor a reason: {answer}"
        return answer.refused.status
    assert answer.error is not None, f"a request was done without a response: {answer}"
    return Status(Code.UNAVAILABLE, answer.error.cause)
