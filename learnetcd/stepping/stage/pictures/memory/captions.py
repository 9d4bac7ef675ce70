"""The computed captions of the disk picture."""

from learnetcd.etcd.tracing import elections, member_name, replication, storage
from learnetcd.stepping.simulator.decisions import CommitBackend, Crash
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.frames.wal import WalContents, has_torn_record, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.reasons import disks, restarts, snapshots
from learnetcd.stepping.stage.reasons import replication as log_reasons
from learnetcd.util.text import describe_entries
from learnetcd.view_model import common_reasons
from learnetcd.view_model.model.sentence import Look, Noun

WAL = Noun("WAL", "plain", ("WAL",))
STORE = Noun("store", "plain", ("store",))
DATABASE = Noun("database", "plain", ("database",))
SNAPSHOT = Noun("snapshot", "plain", ("snapshot",))


def describe(context: BeatContext) -> Caption | None:
    """Say what has changed in the member's memory or on its disk, if anything."""
    member = contents.shown_member(context)
    name = member_name(member)
    world = context.world
    before = context.before
    if not context.steps:
        template = "A crash erases {member}'s memory. Only what is synced to its disk is safe."
        return say(template, disks.UNSYNCED, member=name)
    if member not in before.member_ids:
        return None
    old = read_wal(before, member)
    new = read_wal(world, member)
    if world.alive(member):
        return _describe_progress(context, member, old, new)
    if any(isinstance(step.decision, Crash) for step in context.steps) and before.alive(member):
        return _describe_crash(context, member, old, new)
    return None


def _describe_crash(
    context: BeatContext, member: int, old: WalContents, new: WalContents
) -> Caption:
    name = member_name(member)
    if has_torn_record(context.world, member):
        template = "{member} loses power, which leaves a torn record in its {wal}."
        return say(template, disks.TORN, member=name, wal=WAL)
    has_lost_entries = new.last_index < old.last_index
    reason = disks.UNSYNCED if has_lost_entries else common_reasons.CRASH
    if disks.is_lying(context.before, member):
        reason = disks.lying_disk(member, topic="crash")
    if has_lost_entries:
        lost = _entries(new.last_index + 1, old.last_index, "fault")
        template = "{member} crashes. It loses its memory, and {lost} from its WAL."
        return say(template, reason, member=name, lost=lost)
    return Caption(f"{name} crashes. It loses its memory, but its disk keeps every entry.", reason)


def _describe_progress(
    context: BeatContext, member: int, old: WalContents, new: WalContents
) -> Caption | None:
    name = member_name(member)
    events = contents.member_events(context, member)
    kinds = {type(event) for event in events}
    if storage.MemberStarted in kinds:
        if context.before.machine(member).has_torn_write:
            reason = disks.torn_write(context.world, member)._replace(topic="restart")
            return say(
                "{member} starts and reads its {wal}, up to the torn end.",
                reason,
                member=name,
                wal=WAL,
            )
        if context.world.machine(member).loaded:
            template = "{member} starts. It loads its {store} from its {database}."
            return say(
                template, disks.CONSISTENT_INDEX, member=name, store=STORE, database=DATABASE
            )
        reason = restarts.with_differences(disks.RECOVERY, context.world, member)
        if new.replaced_index:
            template = "{member} starts and reads its {snapshot} and its {wal}."
            return say(template, reason, member=name, snapshot=SNAPSHOT, wal=WAL)
        return say("{member} starts and reads its {wal}.", reason, member=name, wal=WAL)
    if any(step.has(elections.BecameLeader) for step in context.steps):
        return None  # Raft's caption reports the election
    if storage.StoreRestored in kinds:
        template = "{member} replaces its {store} with the leader's {snapshot}."
        return say(template, common_reasons.SNAPSHOT, member=name, store=STORE, snapshot=SNAPSHOT)
    if new.snapshot.index > old.snapshot.index:
        end = " and compacts its log." if storage.LogCompacted in kinds else "."
        template = "{member} saves a {snapshot} at index {index}{end}"
        return say(
            template,
            snapshots.saved(context.before, context.world, member, new.snapshot.index),
            member=name,
            snapshot=SNAPSHOT,
            index=new.snapshot.index,
            end=end,
        )
    if any(step.decision == CommitBackend(member) for step in context.steps):
        template = "{member} commits its backend: it saves its {store} to its {database}."
        return say(template, disks.BACKEND_COMMIT, member=name, store=STORE, database=DATABASE)
    handled = [event for event in events if isinstance(event, storage.EntryApplied)]
    if applied := [event.index for event in handled if not event.is_skipped]:
        entries = _entries(applied[0], applied[-1], "committed")
        template = "{member} applies {entries} to its {store}."
        return say(template, log_reasons.APPLY, member=name, entries=entries, store=STORE)
    if handled:
        entries = _entries(handled[0].index, handled[-1].index, "committed")
        template = "{member} skips {entries}, up to its consistent index."
        return say(template, disks.CONSISTENT_INDEX, member=name, entries=entries)
    queue = context.world.member(member).apply_queue
    is_waiting = len(queue) > 0 and context.world.machine(member).has_slow_applier
    if is_waiting and kinds & {replication.CommitLearned, replication.EntryCommitted}:
        entry = _entries(queue.end - 1, queue.end - 1, "committed")
        template = "{member} knows that {entry} is committed, but has not applied it yet."
        return say(template, disks.APPLY_QUEUE, member=name, entry=entry)
    if new.synced_index > old.synced_index:
        entries = _entries(old.synced_index + 1, new.synced_index, "entry")
        return say("{member} syncs {entries} to its WAL.", disks.SYNC, member=name, entries=entries)
    if new.last_index > old.last_index:
        entries = _entries(old.last_index + 1, new.last_index, "entry")
        template = "{member} writes {entries} to its WAL. A crash could still undo that."
        reason = disks.lying_disk(member) if disks.is_lying(context.world, member) else disks.SYNC
        reason = reason.given(disks.describe_slow_disks(context.world, [member]))
        return say(template, reason, member=name, entries=entries)
    return None


def _entries(first: int, last: int, look: Look) -> Noun:
    tiles = tuple(f"WAL {index}" for index in range(first, last + 1))
    return Noun(describe_entries(first, last), look, tiles)
