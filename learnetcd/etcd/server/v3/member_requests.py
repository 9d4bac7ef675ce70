"""Submitting a v3 request to the member and returning its response or error.

    await execute(driver, PutRequest(b"a", b"1"))   PutResponse(header=...)
    await execute(driver, PutRequest())             RpcError: "etcdserver: key is not provided"

Requests take the same path as v2 requests, through the same driver and its gates.
"""

from typing import cast

import trio

from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.etcd.member.request import Outcome
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.store_v3.account_rules import ANONYMOUS, Caller
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest


async def execute(driver: MemberDriver, message: Message, caller: Caller = ANONYMOUS) -> Message:
    """Submit a request and wait for its response, raising `RpcError` if it fails."""
    request = V3Request(cast("LoggedRequest | UnloggedRequest", message), caller)
    try:
        response = await driver.execute(request)
    except trio.Cancelled:  # the client has left, or its deadline has passed
        count_failure(driver.meters, message)
        raise
    if response.outcome is Outcome.UNKNOWN:
        count_failure(driver.meters, message)
    return unwrap_response(response)


def count_failure(meters: Meters, message: Message) -> None:
    """Count a request that timed out or was abandoned."""
    is_read_only_txn = isinstance(message, TxnRequest) and is_read_only(message)
    if isinstance(message, UnloggedRequest) or is_read_only_txn:
        meters.failed_reads += 1
    else:
        meters.failed_proposals += 1
