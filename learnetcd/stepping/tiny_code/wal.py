"""Writing and recovering a `tiny.wal.Wal`, in a temporary folder and with a real fsync.

Its format is not etcd's, which Disk shows. So the values are records, and never bytes or sizes.
"""

from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from functools import lru_cache, partial
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.etcd.raft.messages import AppendEntriesReply, Message
from learnetcd.etcd.raft.ready import Save
from learnetcd.etcd.tracing import storage
from learnetcd.stepping.simulator.disks.disk_faults import SOUND
from learnetcd.stepping.simulator.disks.file_disk import FileDisk
from learnetcd.stepping.tiny_code import raft_copy
from learnetcd.stepping.tiny_code.member import run_trio
from learnetcd.stepping.tiny_code.real_step import CannotRepeatError, RealStep, differs, lacks
from learnetcd.tiny import wal as tiny
from learnetcd.tiny.raft import HardState, Record
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Excerpts, Note, excerpt, listed
from learnetcd.tiny_stepper.drawing.excerpts.notes import recovered, synced
from learnetcd.view_model.code import Call, record

TORN_RECORD = b'1979a938 {"type": "Ent'


class _TracedWal(tiny.Wal):
    """trio calls `append` in a worker thread, which needs a tracer of its own."""

    def append(self, data: bytes) -> None:
        """Keep the calls of `write_and_sync`."""
        with record([tiny.__file__], "write_and_sync") as self.writes:
            super().append(data)


@contextmanager
def _temporary_wal() -> Iterator[_TracedWal]:
    try:
        with TemporaryDirectory() as folder, closing(_TracedWal(Path(folder))) as wal:
            yield wal
    except ImportError, OSError:  # Windows has no `fcntl`
        raise CannotRepeatError("cannot write its WAL on this machine") from None


def _write_and_sync(real: RealStep) -> Excerpts:
    """Save what the real member has written or synced in this step."""
    if real.world.machine(real.after.id).disk_fault != SOUND:
        raise lacks("faulty disks")
    is_synced = not isinstance(real.event, storage.LogWritten)
    pending, other = (real.before, real.after) if is_synced else (real.after, real.before)
    batches = [batch for batch in pending.unsaved if batch not in other.unsaved and batch.must_sync]
    records = _records_in(batches)
    save, write = _traced_save(records)
    sync = synced(real.name, releases_ack=is_synced and any(map(_is_ack, real.sent)))
    if not is_synced and _is_still_syncing(real, batches):
        sync = sync._replace(value="this has not returned yet")
    notes = Note("file.write(", listed(records)), sync
    thread = Note("await trio.to_thread", "runs write_and_sync, above", is_decisive=False)
    return excerpt(write, real.name, *notes), excerpt(save, real.name, thread)


def _records_in(batches: list[Save]) -> tuple[Record, ...]:
    """Their entries, or else their terms and votes."""
    if not batches:
        raise CannotRepeatError("never saves its commit index")
    if any(batch.snapshot for batch in batches):
        raise CannotRepeatError("keeps a snapshot in its WAL")
    if entries := [entry for batch in batches for entry in batch.entries]:
        return tuple(map(raft_copy.entry_of, entries))
    states = [batch.hard_state for batch in batches if batch.hard_state]
    return tuple(HardState(state.term, raft_copy.name_of(state.vote)) for state in states)


def _is_still_syncing(real: RealStep, batches: list[Save]) -> bool:
    """Whether the picture is from before the end of the fsync. After a crash, that never comes."""
    member = real.after.id
    if not real.shown.alive(member):
        return True
    return any(batch in real.shown.member(member).unsaved for batch in batches)


def _is_ack(message: Message) -> bool:
    return isinstance(message, AppendEntriesReply) and not message.rejected


@lru_cache(maxsize=8)  # every member saves the same entry, and a real fsync is slow
def _traced_save(records: tuple[Record, ...]) -> tuple[Call, Call]:
    async def save(wal: _TracedWal) -> tuple[Call, Call]:
        with record([tiny.__file__], "save") as calls:
            await wal.save([*records])
        return calls[0], wal.writes[0]

    with _temporary_wal() as wal:
        return run_trio(partial(save, wal))


def _recover(real: RealStep) -> Excerpts:
    """Read a tiny WAL that holds the records that the real member has read."""
    raft = raft_copy.copy_of(real.after.raft)
    records = raft_copy.records_of(raft)
    earlier = real.world_before
    disk = earlier.disk(real.after.id) if real.after.id in earlier.member_ids else None
    is_torn = isinstance(disk, FileDisk) and disk.has_torn_record()
    with _temporary_wal() as wal:
        if records:
            run_trio(partial(wal.save, records))
        if is_torn:
            wal.append(TORN_RECORD)
        with record([tiny.__file__], "recover") as calls:
            if wal.recover() != records:
                raise differs("log")
    notes = [recovered(raft)]
    if is_torn:
        notes.append(Note("self.replace(", "", [(False, "the last record is torn, so it is cut")]))
    return (excerpt(calls[0], real.name, *notes),)


STEPS: dict[str, Callable[[RealStep], Excerpts]] = {
    "write_and_sync": _write_and_sync,
    "recover": _recover,
}
