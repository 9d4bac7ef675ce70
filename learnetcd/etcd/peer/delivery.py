"""Snapshot delivery: one request that carries a Raft message and a whole database.

    8 bytes   length
    n bytes   Message of type SNAP: the v2 store as JSON, index, term, members
    the rest  the database with the v3 store (`learnetcd.etcd.storage.backend`)

A snapshot is too large for a stream, where it would delay all the messages after it. It is sent in
a separate request instead, whose response confirms that it arrived. Until then, the leader pauses
replication to that follower.

The receiver replaces its own database with this one, so it must be complete: etcd crashes if a
bucket is missing. The database may be more recent than the snapshot, in which case the receiver
skips the entries that it already contains.

Source: etcd 3.4 etcdserver/api/rafthttp/snapshot_sender.go, http.go.
"""

from collections.abc import Iterable
from typing import cast

from learnetcd.etcd.peer import messages
from learnetcd.etcd.peer.messages import NUMBER_BYTES
from learnetcd.etcd.raft.messages import InstallSnapshot


def encode_body(install: InstallSnapshot, database: bytes | Iterable[bytes]) -> bytes:
    """Encode a request body. The database may be given whole or in chunks."""
    database_chunks = [database] if isinstance(database, bytes) else database
    message_chunks = messages.to_wire(install).encode_chunks()
    length = sum(map(len, message_chunks))
    return b"".join([messages.encode_uint64(length), *message_chunks, *database_chunks])


def extract_database(body: bytes) -> bytes:
    """Extract the database from a valid request body."""
    return body[_end_of_message(body) :]


def decode_body(body: bytes) -> InstallSnapshot:
    """Decode the message in a request body, ignoring the database.

    Raises `MalformedMessageError` if it is invalid.
    """
    end = _end_of_message(body)
    if len(body) < end:
        raise messages.malformed_error(f"expected {end} bytes, but the body has {len(body)}")
    view = cast(bytes, memoryview(body)[NUMBER_BYTES:end])  # behaves like bytes, without a copy
    message = messages.decode(view)
    if not isinstance(message, InstallSnapshot):
        found = "a heartbeat" if message is None else type(message).__name__
        raise messages.malformed_error(f"expected a snapshot, found {found}")
    return message


def _end_of_message(body: bytes) -> int:
    length = int.from_bytes(body[:NUMBER_BYTES], "big")
    return NUMBER_BYTES + length
