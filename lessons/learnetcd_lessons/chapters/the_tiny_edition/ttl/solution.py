"""Each request first expires the keys that are due at its timestamp."""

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
        self.deadlines: dict[str, float] = {}

    def apply(self, request: Request) -> Event:
        """Execute a request."""
        assert isinstance(request, TtlRequest)
        for key, deadline in list(self.deadlines.items()):
            if deadline <= request.now:
                del self.deadlines[key]
                super().apply(Request("DELETE", key))
        event = super().apply(request)  # if this fails, the deadline stays as it was
        if request.method in ("PUT", "DELETE"):
            self.deadlines.pop(request.key, None)
        if request.method == "PUT" and request.ttl is not None:
            self.deadlines[request.key] = request.now + request.ttl
        return event

    def snapshot(self) -> str:
        """Serialize the keys together with their deadlines."""
        return json.dumps([super().snapshot(), self.deadlines])

    def restore(self, data: str) -> None:
        """Replace the keys and their deadlines."""
        keys, self.deadlines = json.loads(data)
        super().restore(keys)
