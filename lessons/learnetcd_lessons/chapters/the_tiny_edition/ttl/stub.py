"""TTLs for the tiny edition."""

from dataclasses import dataclass

from learnetcd.tiny.store import Event, Request, Store


@dataclass(frozen=True)
class TtlRequest(Request):
    """The member that receives a request fills in `now` before it proposes the request."""

    ttl: float | None = None  # seconds
    now: float = 0


class TtlStore(Store):
    """A store whose keys can expire."""

    def apply(self, request: Request) -> Event:
        """Execute a request."""
        assert isinstance(request, TtlRequest)
        return super().apply(request)
