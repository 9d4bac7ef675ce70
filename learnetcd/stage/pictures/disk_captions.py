"""The computed captions of the disk picture."""

from __future__ import annotations

from learnetcd.core.tracing import member_name, replication, storage
from learnetcd.stage.pictures import contents
from learnetcd.stage.pictures.picture import BeatContext
from learnetcd.stage.pictures.wal import has_torn_record, read_wal


def describe(situation: BeatContext) -> str:
    """Say what has changed in the member's memory or on its disk, if anything."""
    member = contents.shown_member(situation)
    name, world, before = member_name(member), situation.world, situation.before
    if not situation.steps:
        return f"A crash erases {name}'s memory. Only what is synced to its disk is safe."
    if member not in before.member_ids:
        return ""
    old, new = read_wal(before, member), read_wal(world, member)
    if not world.alive(member):
        if not before.alive(member):
            return ""
        if has_torn_record(world, member):
            return f"{name} loses power during a write, which leaves a torn record in its WAL."
        if new.last_index < old.last_index:
            lost = replication.describe_entries(new.last_index + 1, old.last_index)
            return f"{name} crashes. It loses its memory, and {lost} from its WAL."
        return f"{name} crashes. It loses its memory, but its disk keeps every entry."
    events = contents.member_events(situation, member)
    kinds = {type(event) for event in events}
    if storage.MemberStarted in kinds:
        source = "its snapshot and its WAL" if new.replaced_index else "its WAL"
        return f"{name} starts and reads {source}."
    if storage.StoreRestored in kinds:
        return f"{name} saves the leader's snapshot, and replaces its store with it."
    if new.snapshot.index > old.snapshot.index:
        effect = " and compacts its log" if storage.LogCompacted in kinds else ""
        return f"{name} saves a snapshot at index {new.snapshot.index}{effect}."
    if applied := [event.index for event in events if isinstance(event, storage.EntryApplied)]:
        entries = replication.describe_entries(applied[0], applied[-1])
        return f"{name} applies {entries} to its store."
    if new.synced_index > old.synced_index:
        entries = replication.describe_entries(old.synced_index + 1, new.synced_index)
        return f"{name} syncs {entries} to its WAL."
    if new.last_index > old.last_index:
        entries = replication.describe_entries(old.last_index + 1, new.last_index)
        return f"{name} writes {entries} to its WAL. A crash could still undo that."
    return ""
