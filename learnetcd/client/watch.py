"""Watches that deliver every change to a key, in order and without gaps.

    read the directory          the response has index 41
    wait for index 42 or later  ... /jobs/7 set, at 45
    wait for index 46 or later  ... no event for 10 s
    wait for index 46 or later  ... at the next member

A naive loop that repeatedly waits for "the next change" misses any changes that occur between its
requests. A `Watch` includes a start index in each request, so it can resume at any time and on any
member, even after a connection failure.

After 10 s without an event, the watch repeats its request at the next member, because a member that
is partitioned from the cluster sends no events and cannot tell that it is missing any.

Each member retains the last 1,000 changes across all keys. A request that starts before them raises
`HistoryCompactedError`, and the program must read the current state again. An idle watch must
therefore advance its start index, but silence proves nothing: the connection may have failed. So
the watch asks for proof before it moves on:

    read the member's index           1,200
    close our side of the request     the member sends any event up to 1,200, and ends its response
    the response ends without one     wait for index 1,201 or later

If the response does not end, the start index stays, so an event is either delivered by the next
request or reported as compacted.

Source: etcd's Documentation/v2/api.md, "Watch from cleared event index".
"""

from contextlib import suppress
from math import inf
from typing import Self

import trio

from learnetcd.client.failover import Body, Members, etcd_index, parse_response
from learnetcd.client.results import Change
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError

POLL_TIMEOUT_S = 10.0
"""How long to wait for an event from one member before trying the next."""
PROOF_TIMEOUT_S = 3.0
"""How long a member has to prove that there was no event."""
GRACE_S = 0.1
"""A member may have ended the watch for its own reasons, which must not be taken for proof."""


class Watch:
    """An async iterator of changes.

    Raises `HistoryCompactedError` if the member has discarded any of them.
    """

    def __init__(self, members: Members, address: str, after: int, recursive: bool) -> None:
        """Watch for changes after the etcd index `after`. `address` is the key's URL path."""
        self.after = after
        self._members = members
        self._key_path = address
        self._recursive = "true" if recursive else "false"

    def __aiter__(self) -> Self:
        """Iterate over the changes indefinitely."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change. If cancelled, iteration can resume without losing events."""
        while True:
            change = await self._members.try_members(self._receive_from, inf, idempotent=True)
            if change is not None:
                self.after = change.node.modified_index
                return change

    async def _receive_from(self, url: str) -> Change | None:
        """Wait for an event from one member. Return None to try the next member."""
        wait_index = self.after + 1
        query = f"wait=true&waitIndex={wait_index}&recursive={self._recursive}"
        path = f"{self._key_path}?{query}"
        async with self._members.transport.stream(url, path, {}) as (head, body):
            content = bytearray()
            is_complete = await _read_body(body, content, POLL_TIMEOUT_S)
            if not is_complete:
                with trio.move_on_after(PROOF_TIMEOUT_S), suppress(NoResponseError):
                    is_complete = await self._end_request(url, body, content)
        if not is_complete:
            self._members.fail_over(url)
            return None
        ended_without_event = head.status == 200 and not content.strip()
        if ended_without_event and etcd_index(head):  # other web servers send no index
            raise NoResponseError(
                "the member is shutting down, and closed the watch without an event"
            )
        return parse_response(url, HttpResponse(head.status, head.headers, bytes(content)))

    async def _end_request(self, url: str, body: Body, content: bytearray) -> bool:
        """Ask the member to end its response. Return whether that has to be parsed after all."""
        index = etcd_index(await self._members.transport.request(url, "HEAD", self._key_path))
        if await _read_body(body, content, GRACE_S):
            return True
        body.send_eof()
        await _read_body(body, content, inf)
        if content.strip():
            return True
        self.after = max(self.after, index)
        return False


async def _read_body(body: Body, content: bytearray, timeout_s: float) -> bool:
    """Append a body to `content`. Return whether it has ended in time."""
    with trio.move_on_after(timeout_s):
        while chunk := await body.read_chunk():
            content.extend(chunk)
        return True
    return False
