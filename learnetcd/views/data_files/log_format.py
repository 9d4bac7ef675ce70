"""Which release of etcd wrote a log, and which releases can replay it.

                                                     3.5       3.6       3.7
    a v2 request from a client                       applies   panics    panics
    a member's name or the cluster version, as v2    writes    applies   panics

At startup, etcd decodes every entry after its snapshot, even if the database has applied it.

Source: etcd 3.6 etcdserver/apply_v2.go; etcd 3.7 etcdserver/apply/apply.go.
"""

import re
from array import array
from bisect import bisect_left, bisect_right

from learnetcd.etcd.member.command import V2_PREFIX
from learnetcd.etcd.member.version import Release
from learnetcd.etcd.storage.versions import TYPE_KEY, UNKNOWN, decode_release
from learnetcd.etcd.wire import raftpb

# These patterns match encoded protobuf, in which a field is a tag, a length (`.`) and its contents.
V2_CLUSTER_PATH = re.compile(
    rb"\x1a./0/"  # field 3, the path, in the cluster's part of the store
    rb"(?:members/|version"
    rb"\x22.(?P<version>[\d.]+))",  # for a version: field 4, the value
    re.DOTALL,
)
"""What follows the method in a v2 request that etcd itself has made."""
V3_SET_VERSION = re.compile(
    rb"\xa2\x06.{1,16}"  # field 100, the header
    rb"\xa2\x51."  # field 1300, a `ClusterVersionSetRequest`
    rb"\x0a.(?P<version>[\d.]+)",  # its field 1
    re.DOTALL,
)
"""A v3 request that sets the cluster's version."""


class LogFormat:
    """Follows the entries in the order in which they were written, without decoding them."""

    def __init__(self) -> None:
        self._cluster_release = UNKNOWN
        self._omits_type = False
        self._client_v2_indexes = array("Q")
        self.cluster_v2_indexes = array("Q")
        """The v2 requests that publish a member's name or the cluster's version."""

    @property
    def release(self) -> Release:
        """The release that wrote the log."""
        # During an upgrade, the encoding of the last entry is ahead of the cluster's version.
        if self._omits_type:
            return max(self._cluster_release, (3, 7))
        return self._cluster_release

    def count_rejected(self, release: Release, after: int) -> int:
        """How many entries after an index make this release panic."""
        rejected = []
        if release >= (3, 6):
            rejected.append(self._client_v2_indexes)
        if release >= (3, 7):
            rejected.append(self.cluster_v2_indexes)
        return sum(len(indexes) - bisect_right(indexes, after) for indexes in rejected)

    def add(self, entry: raftpb.Entry, encoded: bytes) -> None:
        """Record whether the next entry is a v2 request, and what it shows about the release."""
        if entry.type != raftpb.EntryType.NORMAL:
            return
        self._omits_type = not encoded.startswith(TYPE_KEY)
        data = entry.data or b""
        if prefix := V2_PREFIX.match(data):
            cluster_request = V2_CLUSTER_PATH.match(data, prefix.end())
            if cluster_request:
                self.cluster_v2_indexes.append(entry.index)
            else:
                self._client_v2_indexes.append(entry.index)
        else:
            cluster_request = V3_SET_VERSION.fullmatch(data)
        if cluster_request and cluster_request["version"]:
            self._cluster_release = decode_release(cluster_request["version"])

    def discard_from(self, index: int) -> None:
        """Forget the entries that a later leader has replaced."""
        for indexes in (self._client_v2_indexes, self.cluster_v2_indexes):
            del indexes[bisect_left(indexes, index) :]
