"""The handshake: on every request, members verify that they belong to the same cluster.

    X-Server-From            23c0dcfaee251701      the sender
    X-Raft-To                541c5a6eabd4d647      the intended receiver (streams only)
    X-Etcd-Cluster-ID        47dc6eb88d49713a      the sender's cluster
    X-Server-Version         3.4.45                the sender's version
    X-Min-Cluster-Version    3.0.0                 the oldest version that it supports
    X-PeerURLs               http://127.0.0.1:24415

One wrong address in a configuration file is enough to connect two clusters. Their logs are
unrelated, yet a member would count the other cluster's votes and acknowledgments as its own. The
receiver therefore validates each request first, and rejects it with a status that identifies the
problem. The checks are listed in a table, in the order in which etcd performs them.

Status 410 means "you have been removed". It is permanent, and the sender must stop. Any other
rejection may be temporary, so the sender retries.

Source: etcd 3.4 etcdserver/api/rafthttp/http.go, util.go.
"""

import re
from collections.abc import Callable, Collection, Mapping

from learnetcd.etcd.member.cluster import ClusterMember, format_id
from learnetcd.etcd.member.version import SERVER_VERSION, parse_release
from learnetcd.util.fast_dataclass import fast_dataclass

MIN_CLUSTER_VERSION = "3.0.0"
DEFAULT_VERSION = "2.0.0"
"""The version assumed for a member that does not send one."""

FROM = "X-Server-From"
TO = "X-Raft-To"
CLUSTER = "X-Etcd-Cluster-ID"
VERSION = "X-Server-Version"
MIN_VERSION = "X-Min-Cluster-Version"
PEER_URLS = "X-PeerURLs"


def parse_id(text: str) -> int | None:
    """Parse a hexadecimal ID, or return None if it is invalid."""
    if not re.fullmatch("[0-9a-fA-F]{1,16}", text):
        return None
    return int(text, 16)


@fast_dataclass(frozen=True, slots=True)
class LocalIdentity:
    """This member's identity, as presented to its peers."""

    member_id: int
    cluster_id: int
    peer_urls: tuple[str, ...]

    def headers(self, receiver: int | None = None) -> dict[str, str]:
        """The headers of every request. Pass `receiver` when opening a stream."""
        headers = {
            FROM: format_id(self.member_id),
            VERSION: SERVER_VERSION,
            MIN_VERSION: MIN_CLUSTER_VERSION,
            CLUSTER: format_id(self.cluster_id),
            PEER_URLS: ",".join(self.peer_urls),
        }
        if receiver is not None:
            headers[TO] = format_id(receiver)
        return headers

    @property
    def response_headers(self) -> dict[str, str]:
        """The headers of every response."""
        return {CLUSTER: format_id(self.cluster_id)}

    @property
    def stream_headers(self) -> dict[str, str]:
        """The headers of a response that opens a stream. etcd requires the version header."""
        # The version must have three components, or etcd panics.
        return {**self.response_headers, VERSION: SERVER_VERSION}


@fast_dataclass(frozen=True, slots=True)
class Rejection:
    """The status and reason with which a request is rejected."""

    status: int
    reason: str


# --- the checks -----------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Caller:
    """The sender of a request, and the local state that it is checked against."""

    headers: Mapping[str, str]
    """The request headers, keyed by lowercase name."""
    local: LocalIdentity
    sender: int | None = None
    """The member ID in a stream request's path, or None if it is invalid."""
    members: Collection[int] = ()
    removed: Collection[int] = ()

    def header(self, name: str, default: str = "") -> str:
        """The value of a header."""
        return self.headers.get(name.lower(), default)


Check = tuple[Callable[[Caller], bool], Rejection]
"""A predicate that is true if the caller must be rejected, and the rejection to send."""


def has_incompatible_version(caller: Caller) -> bool:
    """Whether either member's version is too old for the other."""
    theirs = parse_release(caller.header(VERSION, DEFAULT_VERSION))
    their_minimum = parse_release(caller.header(MIN_VERSION, DEFAULT_VERSION))
    if theirs is None or their_minimum is None:
        return True
    they_are_too_old = theirs < parse_own_version(MIN_CLUSTER_VERSION)
    we_are_too_old = parse_own_version(SERVER_VERSION) < their_minimum
    return they_are_too_old or we_are_too_old


def has_cluster_id_mismatch(caller: Caller) -> bool:
    """Whether the caller's cluster ID differs from ours."""
    return caller.header(CLUSTER) != format_id(caller.local.cluster_id)


def has_wrong_recipient(caller: Caller) -> bool:
    """Whether the request is addressed to a different member."""
    return caller.header(TO) != format_id(caller.local.member_id)


REQUEST_CHECKS: tuple[Check, ...] = (
    (has_incompatible_version, Rejection(412, "incompatible version")),
    (has_cluster_id_mismatch, Rejection(412, "cluster ID mismatch")),
)
"""The checks for every request that carries a message."""

STREAM_CHECKS: tuple[Check, ...] = (
    *REQUEST_CHECKS,
    (lambda caller: caller.sender is None, Rejection(404, "invalid from")),
    (lambda caller: caller.sender in caller.removed, Rejection(410, "removed member")),
    (lambda caller: caller.sender not in caller.members, Rejection(404, "error sender not found")),
    (has_wrong_recipient, Rejection(412, "to field mismatch")),
)
"""The checks for a request that opens a stream."""


def first_rejection(checks: tuple[Check, ...], caller: Caller) -> Rejection | None:
    """The first rejection that applies, or None if all checks pass."""
    for applies, rejection in checks:
        if applies(caller):
            return rejection
    return None


def identify_caller(caller: Caller) -> ClusterMember | None:
    """The caller's ID and peer URLs, or None if either is missing or the caller is rejected."""
    member_id = parse_id(caller.header(FROM))
    peer_urls = caller.header(PEER_URLS)
    if member_id is None or not peer_urls or first_rejection(REQUEST_CHECKS, caller):
        return None
    return ClusterMember(member_id, peer_urls=tuple(peer_urls.split(",")))


def parse_own_version(version: str) -> tuple[int, int]:
    """Parse one of our own version constants."""
    release = parse_release(version)
    assert release is not None, f"invalid version {version!r}"
    return release
