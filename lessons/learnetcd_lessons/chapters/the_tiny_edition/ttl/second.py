"""A heap finds the due keys without scanning all of them, as etcd's own v2 store does."""

import heapq
import json
from dataclasses import dataclass

from learnetcd.tiny.store import Event, Request, Store


@dataclass(frozen=True)
class TtlRequest(Request):
    """The member that receives a request fills in `now` before it proposes the request."""

    ttl: float | None = None  # seconds
    now: float = 0


class TtlStore(Store):
    """A store whose keys can expire."""

    def __init__(self) -> None:
        super().__init__()
        self.heap: list[tuple[float, str, int]] = []  # deadline, key, modified index

    def apply(self, request: Request) -> Event:
        """Execute a request."""
        assert isinstance(request, TtlRequest)
        while self.heap and self.heap[0][0] <= request.now:
            _, key, version = heapq.heappop(self.heap)
            if key in self.nodes and self.nodes[key].modified_index == version:
                super().apply(Request("DELETE", key))
        event = super().apply(request)
        if request.method == "PUT" and request.ttl is not None:
            heapq.heappush(self.heap, (request.now + request.ttl, request.key, event.index))
        return event

    def snapshot(self) -> str:
        """Serialize the keys together with the heap."""
        return json.dumps([super().snapshot(), self.heap])

    def restore(self, data: str) -> None:
        """Replace the keys and the heap."""
        keys, rows = json.loads(data)
        self.heap = [tuple(row) for row in rows]
        super().restore(keys)
