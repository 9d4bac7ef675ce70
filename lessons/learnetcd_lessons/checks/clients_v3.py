"""The v3 API, as a learner's client program sees it.

    keys, revision = client.v3_range("jobs/")
    for event in client.v3_watch("jobs/", revision=revision + 1, prefix=True):
        print(event.type, event.key, event.value)

Every method can raise `NoAnswer` or `Refused`.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TypeVar

from learnetcd.core.member.request import MemberResponse
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import Code
from learnetcd.core.wire.rpcpb.kv import (
    DeleteRangeResponse,
    PutResponse,
    RangeResponse,
    TxnResponse,
)
from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantResponse,
    LeaseKeepAliveResponse,
    LeaseRevokeResponse,
)
from learnetcd.core.wire.rpcpb.values import KeyValue
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.etcd.v3.outcomes import unwrap_response
from learnetcd_lessons.checks.connection import Connection, Refused

Response = TypeVar("Response", bound=Message)


@dataclass(frozen=True, slots=True)
class V3Found:
    """A key in the v3 store."""

    value: str
    version: int
    """The number of writes since the key was created."""
    create_revision: int
    mod_revision: int
    """The revision of the last write."""
    key: str = ""
    lease: int = 0


@dataclass(frozen=True, slots=True)
class V3Event:
    """A change that a watch reports."""

    type: str
    """`PUT` or `DELETE`."""
    key: str
    value: str
    mod_revision: int


class V3Client(Connection):
    """A client of the v3 API, whose keys are separate from those of v2."""

    revision = 0
    """The store's revision, from the header of the last v3 response."""

    def v3_get(self, key: str, serializable: bool = False, revision: int = 0) -> V3Found | None:
        """Read a key, or return None if it is absent. A serializable read may be stale."""
        return next(iter(self._range(key, serializable, revision)), None)

    def v3_range(
        self, prefix: str, revision: int = 0, serializable: bool = False
    ) -> tuple[list[V3Found], int]:
        """Return the keys that have a prefix, sorted by name, and the store's revision."""
        keys = self._range(f"{prefix} prefix", serializable, revision)
        return keys, self.revision

    def v3_put(self, key: str, value: str, lease: int = 0) -> int:
        """Write a key, optionally attached to a lease, and return the new revision."""
        attached = f" lease:{lease}" if lease else ""
        self._accept_response(PutResponse, self._write("v3 put", f"{key}={value}{attached}"))
        return self.revision

    def v3_delete(self, key: str, prefix: bool = False) -> int:
        """Delete a key, or all keys with a prefix, and return how many there were."""
        keys = f"{key} prefix" if prefix else key
        result = self._write("v3 delete", keys)
        return self._accept_response(DeleteRangeResponse, result).deleted

    def v3_txn(self, condition: str, then: str) -> bool:
        """Execute operations atomically if a condition holds, and return whether it held.

        The arguments use scene syntax: `v3_txn("version(x)=0 and mod(y)=3", "put x=1, delete y")`.
        """
        result = self._write("v3 txn", f"if {condition} then {then}")
        return self._accept_response(TxnResponse, result).succeeded

    def v3_watch(
        self, key: str, revision: int = 0, prefix: bool = False, timeout_s: int = 0
    ) -> list[V3Event]:
        """Wait for the next events, or for those starting at a revision, and close the watch.

        Raise `NoAnswer` after `timeout_s` seconds, and `Refused` if the revision was compacted.
        """
        command = f"v3 watch {self.member} {key}"
        if prefix:
            command += " prefix"
        if revision:
            command += f" revision:{revision}"
        request_id = self._send(command)
        self._wait_for_response(request_id)
        events = []
        for notice in self._wait_for_notification(request_id, key, timeout_s).notices:
            assert isinstance(notice, WatchResponse), "it watched the v3 store"
            if notice.compact_revision:
                raise Refused(int(Code.OUT_OF_RANGE), "mvcc: required revision has been compacted")
            if notice.header:
                self.revision = notice.header.revision
            events += [
                V3Event(event.type.name, kv.key.decode(), kv.value.decode(), kv.mod_revision)
                for event in notice.events
                if (kv := event.kv)
            ]
        return events

    def v3_grant(self, ttl: int) -> int:
        """Create a lease with a TTL in seconds, and return its ID."""
        return self._lease(LeaseGrantResponse, f"grant {ttl}").ID

    def v3_keep_alive(self, lease: int) -> int:
        """Renew a lease and return its TTL, or 0 if it has expired."""
        return self._lease(LeaseKeepAliveResponse, f"keep-alive {lease}").TTL

    def v3_revoke(self, lease: int) -> None:
        """Revoke a lease, which deletes its keys."""
        self._lease(LeaseRevokeResponse, f"revoke {lease}")

    def _lease(self, kind: type[Response], arguments: str) -> Response:
        result = self._wait_for_response(self._send(f"v3 lease {self.member} {arguments}"))
        return self._accept_response(kind, result)

    def _range(self, keys: str, serializable: bool, revision: int) -> list[V3Found]:
        command = f"v3 get {self.member} {keys}"
        if revision:
            command += f" revision:{revision}"
        if serializable:
            command += " serializable"
        result = self._wait_for_response(self._send(command))
        return [key_from_kv(kv) for kv in self._accept_response(RangeResponse, result).kvs]

    def _accept_response(self, kind: type[Response], result: MemberResponse) -> Response:
        """Update `self.revision` from a response, and return the message in it."""
        response = unwrap_response(result)
        assert isinstance(response, kind), f"the request has a {kind.__name__}"
        if header := getattr(response, "header", None):
            self.revision = header.revision
        return response


def key_from_kv(kv: KeyValue) -> V3Found:
    """Convert a key-value pair in a response."""
    return V3Found(
        key=kv.key.decode(),
        value=kv.value.decode(),
        version=kv.version,
        create_revision=kv.create_revision,
        mod_revision=kv.mod_revision,
        lease=kv.lease,
    )
