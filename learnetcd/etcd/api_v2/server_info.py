"""Server info: what handlers know about the server, beyond its member's state.

A member knows about the log and the keys. The server also knows the member's name, its start time
and the allowed host names, and passes these to the handlers as `ServerInfo`.

Values that change constantly, such as the clock, memory usage and connection state, are supplied as
functions. This keeps operating system calls out of this package.
"""

from collections.abc import Callable
from dataclasses import field
from typing import Protocol

from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.util.fast_dataclass import fast_dataclass

ALLOW_ALL = frozenset({"*"})


@fast_dataclass(frozen=True, slots=True)
class Usage:
    """The process's resource usage."""

    cpu_seconds: float = 0.0
    resident_bytes: int = 0
    """Physical memory in use."""
    virtual_bytes: int = 0
    """The size of the virtual address space."""
    open_files: int = 0
    max_open_files: int = 0


def zero_clock() -> float:
    """The default clock, which always reads zero."""
    return 0.0


def never_connected(member_id: int) -> float:
    """The default connection time: no peer is connected."""
    return 0.0


def ignore_log_level(level: str) -> None:
    """Ignore a log level change. The default when there is no server log."""


class Passwords(Protocol):
    """Password hashing, which is deliberately slow to hinder brute-force attacks."""

    def hash_password(self, password: str) -> str:
        """Hash a password for storage. Each call returns a different hash."""

    def matches(self, password: str, stored_hash: str) -> bool:
        """Whether the password matches the stored hash."""


class NoPasswords:
    """A stand-in for servers that cannot hash passwords. It rejects every password."""

    def hash_password(self, password: str) -> str:
        """A hash that no password matches."""
        return ""

    def matches(self, password: str, stored_hash: str) -> bool:
        """Always False."""
        return False


@fast_dataclass(slots=True)
class ServerInfo:
    """The server's settings and state, as seen by handlers."""

    name: str
    """The name of the member."""
    cluster_id: int
    """The ID of the member's cluster."""
    started_ns: int = 0
    """The server's wall-clock start time."""
    command_line: tuple[str, ...] = ()
    """The command that started it."""

    is_simulated: bool = False
    """Whether the member is simulated, so that its clients have no passwords."""
    enable_v2: bool = True
    """Whether the `/v2` endpoints are served."""
    opens_v2_reads: bool = False
    """Whether anyone may read v2 keys while only the v3 API has authentication."""
    strict_changes: bool = True
    """Reject membership changes that could leave the running members without a quorum."""
    origins: frozenset[str] = ALLOW_ALL
    """The origins allowed to read responses (CORS). `*` allows all."""
    hosts: frozenset[str] = ALLOW_ALL
    """The host names that requests may be addressed to. `*` allows all."""

    passwords: Passwords = field(default_factory=NoPasswords)
    client_certificates_count: bool = False
    """Whether a client certificate authenticates a user."""
    cluster_has_accounts: Callable[[], bool] | None = None
    """Set if all members run in this process, so that none needs a read to find that out."""

    meters: Meters = field(default_factory=Meters)
    clock: Callable[[], float] = zero_clock
    """Seconds since an arbitrary point, for measuring durations."""
    connected_for_s: Callable[[int], float] = never_connected
    """How many seconds a peer has been continuously connected; 0 if it is disconnected."""
    usage: Callable[[], Usage] = Usage
    """Returns the process's current resource usage."""
    set_log_level: Callable[[str], None] = ignore_log_level
    """Sets the log level to `debug`, `info`, `warn` or `error`."""
    extensive_metrics: bool = False
    """Whether `/metrics` has the latency of each gRPC method."""

    cluster_header: tuple[str, str] = field(init=False)
    """The cluster ID header."""

    def __post_init__(self) -> None:
        """Build the header once, since nearly every response includes it."""
        self.cluster_header = ("X-Etcd-Cluster-Id", f"{self.cluster_id:x}")
