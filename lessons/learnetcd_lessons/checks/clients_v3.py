"""The v3 methods of the earlier client, which adapt `Etcd` for programs that were written for it.

    keys, revision = client.v3_range("jobs/")
    for event in client.v3_watch("jobs/", revision=revision + 1, prefix=True):
        print(event.type, event.key, event.value)

Every method can raise `NoAnswer` or `Refused`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING

from learnetcd.errors import RequestError, UserError
from learnetcd.etcd.member.request import MemberResponse, Outcome, Request, V3MemberResponse
from learnetcd.etcd.wire.rpcpb.errors import Code
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.cluster.wrong_attributes import no_attribute_error
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.formatting import request_text
from learnetcd.stepping.simulator.language import v3_commands
from learnetcd_lessons.checks.connection import Connection, NoAnswer, Refused
from learnetcd_lessons.checks.etcd_client import Etcd

WATCH_LIMIT_S = 120
"""A watch without a timeout that stays silent for this long is assumed to wait forever."""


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
    _last_record: ClientRecord

    def v3_get(self, key: str, serializable: bool = False, revision: int = 0) -> V3Found | None:
        """Read a key, or return None if it is absent. A serializable read may be stale."""
        with self._etcd() as etcd:
            etcd.get(str(key), serializable=serializable, revision=int(revision or 0))
        return next(iter(self._keys_read()), None)

    def v3_range(
        self, prefix: str, revision: int = 0, serializable: bool = False
    ) -> tuple[list[V3Found], int]:
        """Return the keys that have a prefix, sorted by name, and the store's revision."""
        with self._etcd() as etcd:
            etcd.get(prefix, prefix=True, serializable=serializable, revision=int(revision or 0))
        return self._keys_read(), self.revision

    def v3_put(self, key: str, value: str, lease: int = 0) -> int:
        """Write a key, optionally attached to a lease, and return the new revision."""
        with self._etcd() as etcd:
            return etcd.put(str(key), str(value), lease=int(lease or 0))

    def v3_delete(self, key: str, prefix: bool = False) -> int:
        """Delete a key, or all keys with a prefix, and return how many there were."""
        with self._etcd() as etcd:
            return etcd.delete(str(key), prefix=prefix)

    def v3_txn(self, condition: str, then: str) -> bool:
        """Execute operations atomically if a condition holds, and return whether it held.

        The arguments use scene syntax: `v3_txn("version(x)=0 and mod(y)=3", "put x=1, delete y")`.
        """
        text = " ".join(f"if {condition} then {then}".split())
        match = re.fullmatch(v3_commands.TXN, text)
        if match is None:
            raise UserError(f"v3_txn needs a condition and operations, but found {text!r}.")
        parsed = v3_commands.parse_txn(match)
        with self._etcd() as etcd:
            return etcd.txn(
                when=parsed.compare,
                then=[_operation_of(step) for step in parsed.success],
                otherwise=[_operation_of(step) for step in parsed.failure],
            ).succeeded

    def v3_watch(
        self, key: str, revision: int = 0, prefix: bool = False, timeout_s: int = 0
    ) -> list[V3Event]:
        """Wait for the next events, or for those starting at a revision, and close the watch.

        Raise `NoAnswer` after `timeout_s` seconds, and `Refused` if the revision was compacted.
        """
        self._watched_member = ""  # this client stays with a member until it times out
        with self._etcd() as etcd:
            watch = etcd.watch(str(key), prefix=prefix, revision=int(revision or 0))
        while not (watch.changes or watch.done) and self.skip_ahead():
            pass
        record = self._wait_for_notification(self._last_record.request_id, key, timeout_s)
        _reject_compacted(record)
        events = []
        for notice in record.notices:
            assert isinstance(notice, WatchResponse), "it watched the v3 store"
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
        with self._etcd() as etcd:
            return etcd.grant_lease(int(ttl))

    def v3_keep_alive(self, lease: int) -> int:
        """Renew a lease and return its TTL, or 0 if it has expired."""
        with self._etcd() as etcd:
            return etcd.keep_alive(int(lease))

    def v3_revoke(self, lease: int) -> None:
        """Revoke a lease, which deletes its keys."""
        with self._etcd() as etcd:
            etcd.revoke_lease(int(lease))

    def call(self, request: Request) -> ClientRecord:
        """Send a request, and keep its record, which has more details than the result of `Etcd`."""
        self._last_record = super().call(request)
        return self._last_record

    @contextmanager
    def _etcd(self) -> Iterator[Etcd]:
        """Provide the client for one request, then translate its exception or set `revision`."""
        try:
            yield Etcd(self)
        except RequestError:
            _reject_compacted(self._last_record)
            successful_response(self._last_record)
            raise
        answer = self._last_record.answer
        assert isinstance(answer, V3MemberResponse), "a v3 request has succeeded"
        if header := getattr(answer.response, "header", None):
            self.revision = header.revision

    def _keys_read(self) -> list[V3Found]:
        answer = self._last_record.answer
        assert isinstance(answer, V3MemberResponse), "a v3 request has succeeded"
        assert isinstance(answer.response, RangeResponse), "it was a read"
        return [key_from_kv(kv) for kv in answer.response.kvs]

    def _wait_for_notification(self, request_id: int, key: str, timeout_s: int) -> ClientRecord:
        """Wait for a watch's first notification; raise `NoAnswer` if it ends or times out."""
        limit_ms = round((timeout_s or WATCH_LIMIT_S) * 1000)
        self.wait_until(lambda: self.runner.world.clients[request_id].has_news(0), limit_ms)
        watch = self.runner.world.clients[request_id]
        if not (watch.has_news(0) or timeout_s):
            raise UserError(f"your program waits for a change of {key} that never comes.")
        self.cancel(request_id)
        if watch.notices:
            return watch
        self.switch_member()
        raise NoAnswer(f"watch {key}: no response")

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            if not name.startswith("_") and hasattr(Etcd, name):
                raise AttributeError(
                    f"To use {name}, name the first parameter `etcd`, and call no `v3_` method."
                )
            raise no_attribute_error(self, name)


def successful_response(record: ClientRecord) -> MemberResponse:
    """Return a request's response, or raise `NoAnswer` or `Refused`."""
    response = record.answer
    assert response is not None, "the client has waited for it"
    if response.outcome is Outcome.UNKNOWN or record.is_connection_refused:
        raise NoAnswer(f"{request_text(record.request)}: no response")
    if response.error is not None:
        raise Refused(response.error.code, str(response.error))
    if isinstance(response, V3MemberResponse) and response.refused is not None:
        raise Refused(int(response.refused.status.code), str(response.refused))
    return response


def _reject_compacted(watch: ClientRecord) -> None:
    for notice in watch.notices:
        if isinstance(notice, WatchResponse) and notice.compact_revision:
            raise Refused(int(Code.OUT_OF_RANGE), "mvcc: required revision has been compacted")


def _operation_of(step: RequestOp) -> RangeRequest | PutRequest | DeleteRangeRequest:
    operation = step.request_range or step.request_put or step.request_delete_range
    assert operation is not None, "scene syntax has no nested transactions"
    return operation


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
