"""Identity: member, cluster and request IDs.

    member id     http://localhost:2380 + etcd-cluster     --SHA-1-->   8e9e05c52164694d
    cluster id    all member ids                           --SHA-1-->   cdf818194e3a8c32

No central authority assigns these IDs. Each member of a new cluster computes them from the initial
member list, so all members get the same values. The token is unique to each cluster, which keeps
members of an old cluster at the same addresses from joining the new one.

A member added later gets its ID from the member that handles the request. The current time takes
the place of the token, so a member that rejoins at an old address gets a new ID.

Source: etcd 3.4 etcdserver/api/membership/member.go, NewMember; cluster.go, genID; pkg/idutil.
"""

from collections.abc import Iterable
from hashlib import sha1


def member_id(peer_urls: Iterable[str], token: str) -> int:
    """Compute the ID of an initial member. It does not depend on the member's name."""
    return hash_to_uint64("".join(sorted(peer_urls)).encode() + token.encode())


def added_member_id(peer_urls: Iterable[str], unix_seconds: int) -> int:
    """Compute the ID of a member added to a running cluster."""
    return hash_to_uint64("".join(sorted(peer_urls)).encode() + b"%d" % unix_seconds)


def cluster_id(member_ids: Iterable[int]) -> int:
    """Compute a cluster's ID from its initial members. It never changes afterward."""
    return hash_to_uint64(b"".join(member.to_bytes(8) for member in sorted(member_ids)))


def first_request_id(member_id: int, unix_ms: int) -> int:
    """Return the first request ID that a member uses after starting. Later IDs count upward.

    IDs must be unique across members and across restarts. An ID therefore combines the member ID
    and the time, leaving room for 256 requests per millisecond.
    """
    member_bits = member_id % (1 << 16)
    time_bits = unix_ms % (1 << 40)
    return (member_bits << 48) | (time_bits << 8)


def hash_to_uint64(text: bytes) -> int:
    """Hash bytes to a 64-bit number."""
    return int.from_bytes(sha1(text, usedforsecurity=False).digest()[:8])
