"""A request with which the user steps into a whole cluster of the tiny edition."""

from typing import Literal, NamedTuple

RERUN_VARIABLE = "_LEARNETCD_RERUN"
"""It passes a `Rerun` to the TUI's own subprocess, as JSON. Unlike a flag, it stays internal."""


class Rerun(NamedTuple):
    """A request to send to a healthy cluster, and the function in which to stop."""

    verb: Literal["put", "get", "delete"]
    key: str
    value: str | None = None
    """What a put writes, or what the key holds before another request."""
    is_local: bool = False
    is_substitute: bool = False
    """Whether it stands in for a request that the tiny edition cannot repeat."""
    member: str = "S1"
    leader: str = "S1"
    function: Literal["handle_key", "write_and_sync"] = "handle_key"
