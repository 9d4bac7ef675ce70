"""Watches: every change of a key, in order, and none missed.

    read the directory          answered at index 41
    wait for index 42 or later  ... /jobs/7 set, at 45
    wait for index 46 or later  ... no event for 10 s; the member was at index 90 when we asked
    wait for index 91 or later  ...

A naive loop waits for "the next change" again and again, and misses the changes between two of its
requests. A watch names the index from which it wants the changes. So it can ask again at any time
and at any member, also after a connection broke.

A member remembers the last 1000 changes of all keys. A watch that is further behind gets `TooLate`,
and the program must read again. A watch of a quiet key must not fall behind because other keys
change: after 10 s without an event it asks again, from the index that the member had before.

This request goes to the next member. A member that is cut off from the cluster sends no events and
does not know why. So a watch reports a change at the latest 10 s after it, if the next member is
part of the cluster.

Source: etcd's Documentation/v2/api.md, "Watch from cleared event index".
"""

from __future__ import annotations

from math import inf
from typing import Self

import trio

from learnetcd.client.answer import Change
from learnetcd.client.failover import Members, etcd_index, understood
from learnetcd.server.http.client import NoAnswer

ASK_ANEW_S = 10.0
"""How long to wait at one member before asking the next one."""


class Watch:
    """Changes, one after the other; `TooLate` if the member has forgotten some of them."""

    def __init__(self, members: Members, address: str, after: int, recursive: bool) -> None:
        """Watch for changes after that etcd index."""
        self.after = after
        self._members = members
        self._address = address
        self._recursive = "true" if recursive else "false"

    def __aiter__(self) -> Self:
        """Iterate over the changes, without an end."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change. After a cancellation the caller can go on and misses none."""
        while True:
            change = await self._members.answered(self._next_at, inf, may_repeat=True)
            if change is not None:
                self.after = change.node.modified_index
                return change

    async def _next_at(self, url: str) -> Change | None:
        """Wait at one member; None if it sent no event for `ASK_ANEW_S`."""
        wanted = f"wait=true&waitIndex={self.after + 1}&recursive={self._recursive}"
        async with self._members.transport.opened(url, f"{self._address}?{wanted}", {}) as (
            head,
            body,
        ):
            pieces = []
            with trio.move_on_after(ASK_ANEW_S) as waiting:
                while piece := await body.piece():
                    pieces.append(piece)
        if waiting.cancelled_caught:
            # The member has looked through all changes up to this index.
            self.after = max(self.after, etcd_index(head))
            self._members.turn_away(url)
            return None
        said = b"".join(pieces)
        if head.status == 200 and not said.strip() and etcd_index(head):
            raise NoAnswer("the member stops, and ends its watches without an event")
        return understood(url, type(head)(head.status, head.headers, said))
