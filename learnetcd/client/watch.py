"""Watches that deliver every change to a key, in order and without gaps.

    read the directory          the response has index 41
    wait for index 42 or later  ... /jobs/7 set, at 45
    wait for index 46 or later  ... no event for 10 s
    wait for index 46 or later  ... at the next member

A naive loop that repeatedly waits for "the next change" misses any changes that occur between its
requests. A `Watch` includes a start index in each request, so it can resume at any time and on any
member, even after a connection failure.

After 10 s without an event, the watch repeats its request at the next member, because a member that
is partitioned from the cluster sends no events and cannot tell that it is missing any. Only an
event advances the start index. Silence proves nothing, since the event may have been lost.

Each member retains the last 1,000 changes across all keys. A request that starts before them raises
`HistoryCompactedError`, and the program must read the current state again. An open request never
falls behind, so once many other keys have changed, an idle watch keeps its request open. Every
10 s, it checks with a linearizable read that its member is connected and its keys look unchanged.
If it must reconnect and its start index is gone, it resumes from the latest such read.

**Not guaranteed**: that read does not reveal every change, such as a key that came and went. If
the open request's connection has also failed silently, the watch may report that change late, or,
once it has left the history, not at all.

Source: etcd's Documentation/v2/api.md, "Watch from cleared event index".
"""

from __future__ import annotations

from contextlib import suppress
from math import inf
from typing import Self

import trio

from learnetcd.client.failover import Body, Members, etcd_index, parse_response
from learnetcd.client.results import (
    Change,
    ClientError,
    HistoryCompactedError,
    KeyNotFoundError,
    Node,
)
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError

POLL_TIMEOUT_S = 10.0
"""How long to wait for an event from one member before trying the next."""
MAX_LAG = 100
"""A request that starts more than this many changes in the past may be too old to repeat."""
GRACE_S = 1.0
"""How long to wait for the event of a change that a read has already shown."""


class Watch:
    """An async iterator of changes.

    Raises `HistoryCompactedError` if the member has discarded any of them.
    """

    def __init__(self, members: Members, address: str, after: int, recursive: bool) -> None:
        """Watch for changes after the etcd index `after`. `address` is the key's URL path."""
        self.after = after
        self._idle_until = after
        """The index of the latest read that showed no change, and that no event has followed."""
        self._members = members
        self._key_path = address
        self._recursive = "true" if recursive else "false"

    def __aiter__(self) -> Self:
        """Iterate over the changes indefinitely."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change. If cancelled, iteration can resume without losing events."""
        while True:
            try:
                change = await self._members.try_members(self._receive_from, inf, idempotent=True)
            except HistoryCompactedError:
                if self._idle_until <= self.after:
                    raise
                self.after = self._idle_until
                continue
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
            if not is_complete and etcd_index(head) - self.after > MAX_LAG:
                is_complete = await self._keep_waiting(url, body, content)
        if not is_complete:
            self._members.fail_over(url)
            return None
        ended_without_event = head.status == 200 and not content.strip()
        if ended_without_event and etcd_index(head):  # other web servers send no index
            raise NoResponseError(
                "the member is shutting down, and closed the watch without an event"
            )
        return parse_response(url, HttpResponse(head.status, head.headers, bytes(content)))

    async def _keep_waiting(self, url: str, body: Body, content: bytearray) -> bool:
        """Like `_read_body`, but give up only if the member fails, or has not reported a change."""
        with suppress(ClientError, NoResponseError):
            index, files = await self._read_files(url)
            first = files
            while files == first and all(file.created_index <= self.after for file in files):
                if await _read_body(body, content, POLL_TIMEOUT_S):
                    return True
                self._idle_until = index
                index, files = await self._read_files(url)
        return await _read_body(body, content, GRACE_S)

    async def _read_files(self, url: str) -> tuple[int, list[Node]]:
        """The etcd index, and the watched files without the fields that a refresh changes."""
        path = f"{self._key_path}?quorum=true&sorted=true&recursive={self._recursive}"
        try:
            read = parse_response(url, await self._members.transport.request(url, "GET", path))
        except KeyNotFoundError as error:
            return error.etcd_index, []
        files = read.node.files() if self._recursive == "true" else [read.node]
        return read.etcd_index, [Node(file.key, file.value, file.created_index) for file in files]


async def _read_body(body: Body, content: bytearray, timeout_s: float) -> bool:
    """Append a body to `content`. Return whether it has ended in time."""
    with trio.move_on_after(timeout_s):
        while chunk := await body.read_chunk():
            content.extend(chunk)
        return True
    return False
