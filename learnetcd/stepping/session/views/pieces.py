"""Annotated bytes: the fields of a WAL record, a peer message or an HTTP request."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class PieceView:
    """Some bytes of a message or record, and their meaning."""

    data: bytes
    name: str
    """The field: `term`, `entries[0].data.path`."""
    text: str
    """Its value."""
    says_nothing: bool = False
    """Whether the value is 0, false or empty. Several such fields may share a line."""


@dataclass(frozen=True, slots=True)
class WireView:
    """A message as it travels between real members."""

    way: str
    """The connection that it takes."""
    pieces: tuple[PieceView, ...]
    """Every byte, in order. Empty for a snapshot, which is as large as the store."""


@dataclass(frozen=True, slots=True)
class ExchangeView:
    """A client's HTTP request and response. All fields are empty if there is no HTTP equivalent."""

    curl: str
    """The curl command for the same request."""
    etcdctl: str
    """The etcdctl command; empty if etcdctl has none for it."""
    asked: tuple[PieceView, ...]
    """The request, line by line."""
    told: tuple[PieceView, ...]
    """The response received so far, line by line."""
    silence: str = ""
    """Why no response will ever come."""


NO_EXCHANGE = ExchangeView(curl="", etcdctl="", asked=(), told=())
"""The exchange of a request that has no HTTP equivalent."""
