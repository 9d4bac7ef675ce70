"""Snapshot files: each holds the state machine as of one log index.

    0000000000000002-0000000000000021.snap        term 2, index 0x21 = 33

    08 9a dd c0 91 09                             crc of the data that follows
    12 d4 e6 05  0a c0 e6 05 7b 22 52 6f ...      the store, as JSON: {"Root": ...
                 12 0f 0a 0b 08 a3 ...            the members, index 33, term 2

The file is written and synced first, and then its marker in the WAL. A file with a marker is
therefore complete, while a file without one was left by a crash and is ignored. The member
acknowledges nothing that depends on the snapshot until both steps are done.

At startup, the files are tried from newest to oldest. An unreadable file is renamed to `*.broken`
and the next older one is used. Enough of the log is usually retained to make this possible.

Differs: we sync the directory after writing a snapshot file. etcd does not, so after a power
failure the file may be missing even though the log refers to it.

Source: etcd 3.4 etcdserver/api/snap/snapshotter.go.
"""

from collections.abc import Container

from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage.directory import Directory, SnapshotName
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.wire import crc32c, raftpb, snappb
from learnetcd.etcd.wire.protobuf import MalformedMessageError

CRC_CHUNK_BYTES = 1 << 20


def snapshot_file_name(snapshot: raftpb.Snapshot) -> SnapshotName:
    """The snapshot's file name."""
    return SnapshotName(snapshot.metadata.term, snapshot.metadata.index)


def checksum(data: bytes) -> int:
    """Compute the CRC of potentially large data in chunks, so that other threads can run."""
    crc = 0
    for begin in range(0, len(data), CRC_CHUNK_BYTES):
        crc = crc32c.extend(crc, data[begin : begin + CRC_CHUNK_BYTES])
    return crc


def write(files: Files, directory: Directory, snapshot: raftpb.Snapshot) -> None:
    """Write a snapshot file and return once it is durable. The caller then writes the marker."""
    data = b"".join(snapshot.encode_chunks())
    envelope = b"".join(snappb.Snapshot(checksum(data), data).encode_chunks())
    path = f"{directory.snap}/{snapshot_file_name(snapshot)}"
    file = files.open(path, create=True)
    try:
        file.truncate(0)  # a crash may have left a file with this name
        file.write(0, envelope)
        file.sync()
    finally:
        file.close()
    files.sync_folder(directory.snap)


class UnreadableSnapshotError(Exception):
    """A snapshot file cannot be used. The message gives the reason."""


class UnknownSnapshotFormatError(UnreadableSnapshotError):
    """A snapshot file cannot be decoded, although its checksum shows that it is undamaged."""


def read(files: Files, directory: Directory, name: SnapshotName) -> raftpb.Snapshot:
    """Read one snapshot file."""
    snapshot = decode(files.read(f"{directory.snap}/{name}"))
    if snapshot_file_name(snapshot) != name:
        raise UnreadableSnapshotError(
            f"its name does not match the snapshot that it contains, {snapshot_file_name(snapshot)}"
        )
    return snapshot


def decode(data: bytes) -> raftpb.Snapshot:
    """Verify and decode the contents of a snapshot file."""
    try:
        envelope = snappb.Snapshot.decode(data)
        if not envelope.data:
            raise UnreadableSnapshotError("the file contains no snapshot")
        computed = checksum(envelope.data)
        if computed != envelope.crc:
            raise UnreadableSnapshotError(
                f"checksum mismatch: computed {computed:08x}, stored {envelope.crc:08x}"
            )
    except MalformedMessageError as error:
        raise UnreadableSnapshotError(str(error)) from None
    try:
        return raftpb.Snapshot.decode(envelope.data)
    except MalformedMessageError as error:
        raise UnknownSnapshotFormatError(str(error)) from None


def newest(
    files: Files, directory: Directory, marked: Container[SnapshotName]
) -> tuple[raftpb.Snapshot | None, list[SnapshotName]]:
    """Return the newest valid snapshot that has a marker, and any newer unreadable files."""
    broken: list[SnapshotName] = []
    for name in reversed(names.snapshots(files, directory)):
        try:
            snapshot = read(files, directory, name)
        except UnreadableSnapshotError:
            broken.append(name)
            continue
        if name in marked:
            return snapshot, broken
    return None, broken


def rename_broken(files: Files, directory: Directory, broken: list[SnapshotName]) -> None:
    """Rename unreadable files so that they are not tried again."""
    for name in broken:
        files.rename(f"{directory.snap}/{name}", f"{directory.snap}/{name}.broken")
