"""Server info: what the pages can tell about the server, beyond the state of its member.

A member knows the log and the keys. The server also knows the member's name, its start time and the
hosts that may use it. It passes them to the pages as `Facts`.

Some facts change all the time: the clock, the memory of the process, the connections. These are
functions that the server passes in. So no page of this package calls the operating system.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import field
from typing import Protocol

from learnetcd.etcd.api.meters import Meters
from learnetcd.fast_dataclass import fast_dataclass

EVERYBODY = frozenset({"*"})


@fast_dataclass(frozen=True, slots=True)
class Usage:
    """What the process uses of the machine."""

    cpu_seconds: float = 0.0
    resident_bytes: int = 0
    """Memory that is really there."""
    virtual_bytes: int = 0
    """Addresses that it could use."""
    open_files: int = 0
    most_open_files: int = 0


def no_clock() -> float:
    """The clock of a server without one."""
    return 0.0


def nobody_else(member_id: int) -> float:
    """How long a member without peers has been connected to them."""
    return 0.0


def any_level(level: str) -> None:
    """Ignore a new log level, where there is no log."""


class Passwords(Protocol):
    """How passwords are kept: as hashes that are slow to make, so that a thief can't try many."""

    def hashed(self, password: str) -> str:
        """A hash to keep; another one each time."""
        ...

    def matches(self, password: str, kept: str) -> bool:
        """Whether this is the password of that hash."""
        ...


class NoPasswords:
    """For a server that can't make hashes: no password is right."""

    def hashed(self, password: str) -> str:
        """A hash that no password matches."""
        return ""

    def matches(self, password: str, kept: str) -> bool:
        """Always False."""
        return False


@fast_dataclass(slots=True)
class Facts:
    """What the pages know of one server."""

    name: str
    """The name of the member."""
    cluster_id: int
    """Of the cluster that it belongs to."""
    started_ns: int = 0
    """When it was started, by the wall clock."""
    command_line: tuple[str, ...] = ()
    """The command that started it."""

    enable_v2: bool = True
    """Whether anything below `/v2` is answered."""
    strict_changes: bool = True
    """Refuse a change of members after which the running ones might be no quorum."""
    origins: frozenset[str] = EVERYBODY
    """The web sites whose pages may read our answers; `*` stands for all."""
    hosts: frozenset[str] = EVERYBODY
    """The host names that requests may be for; `*` stands for all."""

    passwords: Passwords = field(default_factory=NoPasswords)
    client_certificates_count: bool = False
    """Whether a client's certificate says which user it is."""

    meters: Meters = field(default_factory=Meters)
    clock: Callable[[], float] = no_clock
    """Seconds since some moment, to tell how long something took."""
    connected_for_s: Callable[[int], float] = nobody_else
    """For how many seconds, without a break, another member has been connected; 0: it is not."""
    usage: Callable[[], Usage] = Usage
    """What the process uses now."""
    set_log_level: Callable[[str], None] = any_level
    """Log as much as `debug`, `info`, `warn` or `error` says."""
    extensive_metrics: bool = False
    """Whether `/metrics` has the latency of each gRPC method."""

    cluster_header: tuple[str, str] = field(init=False)
    """The header with the id of the cluster."""

    def __post_init__(self) -> None:
        """Make the header once: nearly every answer has it."""
        self.cluster_header = ("X-Etcd-Cluster-Id", f"{self.cluster_id:x}")
