"""A v3 client of one member, for the test's one key. It never retries, and records each request."""

import json
from base64 import b64decode, b64encode
from contextlib import suppress
from dataclasses import dataclass, replace
from http import HTTPStatus
from typing import Any

import trio

from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd_lessons.fault_test.cluster import REQUEST_TIMEOUT_S, ProcessCluster
from learnetcd_lessons.fault_test.history import Kind, Operation

KEY = b64encode(b"list").decode()


@dataclass(frozen=True)
class Client:
    """Sends requests to a member's JSON gateway, and adds them to the cluster's history."""

    cluster: ProcessCluster
    member: str

    async def get(self) -> Operation:
        """Read the key linearizably."""
        return await self._request("read", "kv/range", {"key": KEY}, {})

    async def put_if(self, mod_revision: int, value: str) -> Operation:
        """Write the key in a transaction, if it still has this mod revision."""
        request = {
            "compare": [{"key": KEY, "target": "MOD", "mod_revision": mod_revision}],
            "success": [{"request_put": {"key": KEY, "value": b64encode(value.encode()).decode()}}],
        }
        options = {"mod_revision": mod_revision, "value": value}
        return await self._request("write", "kv/txn", request, options)

    async def watch(self, start_revision: int) -> Operation:
        """Wait for the key's first change at this revision or later."""
        request = {"create_request": {"key": KEY, "start_revision": start_revision}}
        return await self._request("watch", "watch", request, {"start_revision": start_revision})

    async def _request(
        self, kind: Kind, path: str, request: object, options: dict[str, Any]
    ) -> Operation:
        start = self.cluster.now()
        status = None
        response: dict[str, Any] = {}
        with trio.move_on_after(REQUEST_TIMEOUT_S), suppress(NoResponseError):
            status, response = await _post(self.cluster.url(self.member), path, request)
        operation = Operation(kind, self.member, start, self.cluster.now(), status, [], options)
        if status == HTTPStatus.OK:
            operation = _with_result(operation, response)
        else:
            operation = replace(operation, error=response.get("message", ""))
        self.cluster.history.operations.append(operation)
        return operation


def _with_result(operation: Operation, response: dict[str, Any]) -> Operation:
    if operation.kind == "write":
        if not response.get("succeeded"):
            return replace(operation, status=HTTPStatus.PRECONDITION_FAILED)
        return replace(operation, names=str(operation.options["value"]).split())
    if operation.kind == "watch":
        pair = response["result"]["events"][0]["kv"]
    else:
        pair, *_ = response.get("kvs", [{}])
    names = b64decode(pair.get("value", "")).decode().split()
    return replace(operation, names=names, mod_revision=int(pair.get("mod_revision", 0)))


async def _post(url: str, path: str, request: object) -> tuple[int, dict[str, Any]]:
    """Return the status and the response. Of a watch, that is the first line with an event."""
    async with HttpClient(REQUEST_TIMEOUT_S) as client:
        body = json.dumps(request).encode()
        head, connection = await client.start_request(url, "POST", f"/v3/{path}", {}, body)
        if path != "watch" or head.status != HTTPStatus.OK:
            return head.status, json.loads(await connection.read_body())
        unfinished = b""
        while chunk := await connection.read_chunk():
            *lines, unfinished = (unfinished + chunk).split(b"\n")
            for response in map(json.loads, lines):
                if response.get("result", {}).get("events"):
                    return head.status, response
    raise NoResponseError("the watch has ended")
