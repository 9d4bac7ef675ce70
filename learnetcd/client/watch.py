"""Watches that deliver every change to a key, in order and without gaps.

    read the directory          the response has index 41
    wait for index 42 or later  ... /jobs/7 set, at 45
    wait for index 46 or later  ... no event for 10 s; the member was at index 90 at the start
    wait for index 91 or later  ...

A naive loop that repeatedly waits for "the next change" misses any changes that occur between its
requests. A `Watch` includes a start index in each request, so it can resume at any time and on any
member, even after a connection failure.

Each member retains the last 1,000 changes across all keys. A watch that falls further behind raises
`HistoryCompactedError`, and the program must read the current state again. To keep changes to other
keys from pushing an idle watch out of that window, the watch restarts after 10 s without an event,
from the index that the member reported when the previous request began.

The new request goes to the next member, because a member that is partitioned from the cluster sends
no events and cannot tell that it is missing any. As long as the next member is connected, a change
is therefore reported within 10 s.

Source: etcd's Documentation/v2/api.md, "Watch from cleared event index".
"""

from __future__ import annotations

from math import inf
from typing import Self

import trio

from learnetcd.client.failover import Members, etcd_index, parse_response
from learnetcd.client.results import Change
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import NoResponseError

POLL_TIMEOUT_S = 10.0
"""How long to wait for an event from one member before trying the next."""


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
        """Wait for an event from one member. Return None if none arrives in `POLL_TIMEOUT_S`."""
        wait_index = self.after + 1
        query = f"wait=true&waitIndex={wait_index}&recursive={self._recursive}"
        path = f"{self._key_path}?{query}"
        async with self._members.transport.stream(url, path, {}) as (head, body):
            chunks = []
            with trio.move_on_after(POLL_TIMEOUT_S) as poll_scope:
                while chunk := await body.read_chunk():
                    chunks.append(chunk)
        if poll_scope.cancelled_caught:
            # The member found no matching change up to this index.
            self.after = max(self.after, etcd_index(head))
            self._members.fail_over(url)
            return None
        content = b"".join(chunks)
        ended_without_event = head.status == 200 and not content.strip()
        if ended_without_event and etcd_index(head):  # other web servers send no index
            raise NoResponseError(
                "the member is shutting down, and closed the watch without an event"
            )
        return parse_response(url, HttpResponse(head.status, head.headers, content))
