"""Delivery: a snapshot travels as one message and a whole database, in one request.

    8 bytes   length
    n bytes   Message of type SNAP: the v2 store as JSON, index, term, members
    the rest  the database with the v3 store (`learnetcd.etcd.disk.backend`)

A snapshot is too big for a stream: all messages behind it would wait. So it has a request of its
own, and the response tells the sender that it arrived. Until then the sender sends nothing else to
that follower.

The receiver replaces its own database by this one. So it must be whole: if a bucket is missing, an
etcd dies. It may be further in the log than the snapshot: the receiver skips the entries in it.

Source: etcd 3.4 etcdserver/api/rafthttp/snapshot_sender.go, http.go.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import cast

from learnetcd.core.raft.messages import InstallSnapshot
from learnetcd.etcd.peer import messages
from learnetcd.etcd.peer.messages import NUMBER_BYTES


def packed(install: InstallSnapshot, database: bytes | Iterable[bytes]) -> bytes:
    """Write the body of a request. The database may be given whole or in pieces."""
    pieces = [database] if isinstance(database, bytes | bytearray | memoryview) else database
    message = messages.to_wire(install).pieces()
    return b"".join([messages.to_number(sum(map(len, message))), *message, *pieces])


def database_in(body: bytes) -> bytes:
    """The database in the body of a request that can be read."""
    return body[NUMBER_BYTES + int.from_bytes(body[:NUMBER_BYTES], "big") :]


def unpacked(body: bytes) -> InstallSnapshot:
    """Read the body of a request without the database; `Malformed` says what is wrong."""
    length = int.from_bytes(body[:NUMBER_BYTES], "big")
    end = NUMBER_BYTES + length
    if len(body) < end or len(body) < NUMBER_BYTES:
        raise messages.malformed(f"it ends after {len(body)} bytes; {end} were announced")
    view = cast(bytes, memoryview(body)[NUMBER_BYTES:end])  # reads like bytes, and copies nothing
    message = messages.decode(view)
    if not isinstance(message, InstallSnapshot):
        found = "a heartbeat" if message is None else type(message).__name__
        raise messages.malformed(f"a snapshot was expected, not {found}")
    return message
