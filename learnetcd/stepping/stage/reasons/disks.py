"""Reasons for what a disk keeps and loses."""

from collections.abc import Iterable

from learnetcd.etcd.raft.messages import Message
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.stepping.simulator.disks.disk_faults import FLIPPED, FULL, LYING, SOUND
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.stepping.stage.steps.spans import lost_indexes
from learnetcd.util.text import describe_entries
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.reason import Reason

SYNC = Reason(
    "sync",
    "A write is durable only after fsync returns. Votes and acknowledgments are promises, so they "
    "wait for the sync.",
    "Raft Figure 2",
    states=("sync-before-reply",),
)
UNSYNCED = Reason(
    "crash",
    "A write stays in the operating system's cache until fsync returns, so a power failure before "
    "then can lose it.",
)
TORN = Reason(
    "crash",
    "A power failure can interrupt a write between two sectors. The torn record fails its "
    "checksum at the next start, and is removed.",
    "etcd 3.4 wal/decoder.go, wal/repair.go",
    states=("torn-tail",),
)
RECOVERY = Reason(
    "restart",
    "A member that starts has only its disk. It loads its latest snapshot, if there is one, and "
    "takes its term, its vote and the later entries from the WAL.",
    "Thesis §3.8",
)
EMPTY_DISK = Reason(
    "restart",
    "An empty disk is right for a new member, which receives the log once it has been added. An "
    "existing member that starts with one has lost votes and entries on which the others rely.",
    "Thesis §3.8",
)
SPEED = Reason(
    "disk-fault",
    "Votes and acknowledgments wait for fsync, so elections and commits are only as fast as the "
    "disks of a majority.",
    "Raft §5.3, §5.6",
    states=("sync-before-reply",),
)
DATA_LOST = Reason(
    "disk-fault",
    "The data directory holds a member's votes and entries, on which the others rely. The safe "
    "repair is to remove that member, and then add a new one.",
    "Thesis §3.8",
)
BACKUP = Reason(
    "backup",
    "A backup is a copy of one member's store. A cluster that is restored from it has none of the "
    "later writes.",
)
FORCED_CLUSTER = Reason(
    "membership",
    "Forcing a new cluster bypasses the majority. Any committed write that this member lacks is "
    "lost.",
)
BACKEND_COMMIT = Reason(
    "backend",
    "A backend commit saves the store together with its consistent index, the last entry that it "
    "holds.",
    "etcd 3.7 server/storage/backend/batch_tx.go",
    states=("save-index", "index-with-data"),
)
BACKEND_LOCKS = Reason(
    "backend",
    "A backend commit holds the store's locks until its fsyncs end, so reads and the applier wait "
    "for it. Raft does not.",
    "etcd 3.7 server/storage/backend/batch_tx.go",
)
APPLY_QUEUE = Reason(
    "apply",
    "Committed entries wait in a queue for the applier. Their clients and later linearizable reads "
    "wait with them, but Raft and serializable reads do not.",
    "etcd 3.7 server/etcdserver/server.go",
)
APPLY_BATCH = Reason(
    "apply",
    "The simulated applier takes all queued entries as one batch. So later writes wait less, and a "
    "waiting read sees them too.",
)
CONSISTENT_INDEX = Reason(
    "backend",
    "A member that starts from its database applies only the entries after its consistent index.",
    "etcd 3.7 server/etcdserver/server.go",
    states=("save-index", "index-with-data"),
)
FILE_SIZE = Reason(
    "database",
    "Each write adds a record to the database file. Compaction removes old records, but only "
    "defragmentation makes the file smaller.",
)


def is_lying(world: World, member: int) -> bool:
    """Whether a member's disk reports syncs without saving anything."""
    return member in world.member_ids and world.machine(member).disk_fault == LYING


def is_saved(world: World, member: int, index: int) -> bool:
    """Whether a member's log would still reach an index after a power failure."""
    return index <= read_wal(world, member).synced_index


def lying_disk(member: int, topic: Topic = "lying-disk") -> Reason:
    """Why data that a member has synced is not safe."""
    name = member_name(member)
    rule = (
        f"{name}'s disk has lied: it reported syncs without saving anything, and such data is lost "
        "in a crash. Raft has to trust the disk, so none of its rules helps."
    )
    return Reason(topic, rule, "Raft Figure 2")


def torn_write(world: World, member: int) -> Reason:
    """What the fault `torn` does. Unlike `crash S1 torn 3`, it leaves no bytes to misread."""
    if "torn-tail" in world.config(member).rules.broken:
        rule = (
            'The rule "torn-tail" is off, but that changes nothing here: this fault loses whole '
            "records, and leaves no part of one."
        )
        return Reason("crash", rule)
    return TORN


def describe_unsynced_loss(before: World, after: World, member: int) -> str:
    """Say which entries a crash has taken from a member's log; "" if none."""
    lost = lost_indexes(before, after, member)
    if not lost or after.machine(member).disk_fault == FLIPPED:
        return ""
    entries = describe_entries(lost[0], lost[-1])
    return f"{member_name(member)} loses {entries}, which had not reached its disk."


def describe_recovery(raft: Raft) -> str:
    """Say what a member that has just restarted has found on its disk."""
    log = raft.log
    vote = f" and its vote for {member_name(raft.vote)}" if raft.vote else ""
    sentences = [f"{member_name(raft.id)} has read term {raft.term}{vote} from its WAL."]
    if log.snapshot_index:
        sentences.append(f"Its store starts from the snapshot up to entry {log.snapshot_index}.")
    if log.commit_index > log.snapshot_index:
        entries = describe_entries(log.first_index, log.commit_index)
        sentences.append(f"It applies {entries} again, which the WAL marks as committed.")
    if log.last_index > log.commit_index:
        entries = describe_entries(log.commit_index + 1, log.last_index)
        sentences.append(f"It applies {entries} only once it learns of a commit.")
    return " ".join(sentences)


def failed_write(world: World, member: int) -> Reason:
    """Why a member stops in the middle of a write."""
    name = member_name(member)
    if world.machine(member).disk_fault != FULL:
        return torn_write(world, member).given(f"{name} has lost power while writing to its WAL.")
    rule = "A member must save each vote and entry, so etcd stops when it cannot write its WAL."
    return Reason("crash", rule).given(f"{name}'s disk is full.")


def repaired(world: World, member: int) -> Reason:
    """What it does to repair the fault that a member's disk has in a world."""
    name = member_name(member)
    if world.machine(member).disk_fault == SOUND:
        return Reason("disk-fault", f"{name}'s disk had no such fault, so nothing changes.")
    reason = Reason("disk-fault", f"From now on, {name}'s writes reach its disk.")
    if world.alive(member):
        return reason
    return reason.given(f"{name} is down until it is restarted.")


def unsent(world: World, member: int, kind: type[Message]) -> list[Message]:
    """The messages of a kind that a member may send to its peers only after an fsync."""
    batches = world.member(member).raft.batches if world.alive(member) else []
    waiting = (message for batch in batches for message in batch.promises)
    return [
        message for message in waiting if isinstance(message, kind) and message.receiver != member
    ]


def describe_slow_disks(world: World, members: Iterable[int]) -> str:
    """Say how long the slowest of these members' disks takes; "" if none has been slowed down."""
    durations = {member: min(world.machine(member).disk_ms) for member in members}
    longest_ms = max(durations.values(), default=0)
    if longest_ms <= max(world.setup.disk_ms):
        return ""
    slowest = [member for member in durations if durations[member] == longest_ms]
    return f"An fsync takes {longest_ms:,} ms on {join_member_names(slowest)}."
