"""What is said about each box of a recovery. At 80 columns, no line of a text wraps.

read the WAL                                                    the label of the arrow
S2 reads its WAL: term 1, its vote for S1, and entry 5.         the caption
S2 applies an entry only once it knows that it is committed.    the aside
"""

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.tracing import elections, member_name, replication, storage
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import has_torn_record, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.memory.recovery import latest_recovery
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.stepping.stage.pictures.request.stages import TracedStage
from learnetcd.stepping.stage.pictures.request.story import Story
from learnetcd.stepping.stage.reasons import disks, restarts
from learnetcd.stepping.stage.reasons import replication as reasons
from learnetcd.util.text import describe_entries
from learnetcd.view_model import common_reasons
from learnetcd.view_model.facts.boards import format_contents
from learnetcd.view_model.facts.restarts import SAVED_COMMIT
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.model.sentence import compose

KEYS_LENGTH = 20
"""The characters that a caption has for the keys of a store."""

CATCH_UP = Reason(
    "resend",
    "The leader keeps sending a follower entries until their logs match, so a restarted member "
    "gets whatever it has missed or lost.",
    "Raft §5.3",
)
UNUSED_SNAPSHOT = Reason(
    "restart",
    "A member loads a snapshot only if the commit index in its WAL has reached it, because a crash "
    "may have interrupted the save. It gets the same keys back from its WAL or from the leader.",
    "etcd 3.4 wal/wal.go",
)


def tell(box: TracedStage, context: BeatContext) -> Story:
    """Describe a box, given a beat that has no later one."""
    world = context.world
    member = world.member(contents.shown_member(context))
    name = member_name(member.id)
    match box.source:
        case storage.MemberStarted() if box.name == "load":
            return _with_differences(_load(world, member, box), world, member)
        case storage.MemberStarted() as event:
            return _with_differences(_read(context, member, box, event), world, member)
        case elections.BecameLeader(term=term):
            caption = f"{member_name(box.member)} wins the election for term {term}."
            aside = f"Until now, no leader could tell {name} which entries are committed."
            if box.member == member.id:
                aside = "To learn what is committed, it must first commit an entry of its own term."
            return Story(caption, common_reasons.COMMIT_LEARNED, aside=aside)
        case replication.CommitLearned():
            return _learn_commit(context, member, box)
        case replication.EntryCommitted(last=last):
            caption = f"As the leader, {name} commits entry {last}, and with it all earlier ones."
            return Story(caption, common_reasons.COMMIT, aside="Now it can apply them (✓).")
        case replication.EntriesAccepted(leader=leader):
            return _fetch(member, box, leader)
        case storage.EntryApplied():
            return _apply(context, member, box)
        case replication.SnapshotAccepted(leader=leader):
            sender = member_name(leader)
            caption = f"{name} lacks entries that {sender} has discarded, so it gets a snapshot."
            aside = f"It replaces {name}'s log. The store follows once the snapshot is on disk."
            return Story(caption, common_reasons.SNAPSHOT, "send the snapshot", aside)
        case _:
            template = "{name} saves the snapshot, and replaces its store with it: {keys}."
            caption = compose(template, name=name, keys=_keys(member))
            return Story(
                caption,
                common_reasons.SNAPSHOT,
                "install the snapshot",
                _describe_lag(world, member),
            )


def _with_differences(story: Story, world: World, member: Member) -> Story:
    return story._replace(reason=restarts.with_differences(story.reason, world, member.id))


def _load(world: World, member: Member, box: TracedStage) -> Story:
    name = member_name(member.id)
    caption: str
    template = "{name} restarts, and loads its store from its {file}: {keys}."
    if loaded := world.machine(member.id).loaded:
        caption = compose(template, name=name, file="database", keys=_keys(member))
        aside = "The database has no consistent index, so no entry will be skipped."
        if index := loaded.store.consistent_index:
            aside = f"Its consistent index says that this covers the entries up to {index}."
        return Story(caption, disks.CONSISTENT_INDEX, "open the database", aside)
    loss = "The crash erased its memory, but not its disk."
    if restarts.lacks_database(world, member.id):
        loss = f"The crash erased its memory. {restarts.SAVED_KEYS}"
    if (newest := read_wal(world, member.id).snapshot.index) >= box.indexes.stop:
        caption = f"{name} restarts. It cannot use its snapshot, so its store starts empty."
        aside = (
            f"The newest snapshot ends at entry {newest}, which the WAL does not mark committed."
        )
        aside += f"\n{loss}"
        if not box.indexes:
            return Story(caption, UNUSED_SNAPSHOT, aside=aside.replace("newest ", ""))
        caption = compose(template, name=name, file="old snapshot", keys=_keys(member))
        return Story(caption, UNUSED_SNAPSHOT, "load the snapshot", aside)
    if box.indexes:
        caption = compose(template, name=name, file="snapshot", keys=_keys(member))
        aside = f"The snapshot covers {_entries(box)}, so that part of the WAL is not needed."
        aside += f"\n{loss}"
        return Story(caption, disks.RECOVERY, "load the snapshot", aside)
    caption = f"{name} restarts. It has no snapshot to load, so its store starts empty."
    return Story(caption, disks.RECOVERY, aside=loss)


def _read(
    context: BeatContext, member: Member, box: TracedStage, event: storage.MemberStarted
) -> Story:
    name = member_name(member.id)
    vote = f", its vote for {member_name(event.vote)}," if event.vote else ""
    entries = _entries(box) if box.indexes else "no entries"
    if event.snapshot_index and not box.indexes:
        entries = "no later entries"
    caption = f"{name} reads its WAL: term {event.term}{vote} and {entries}."
    known = member.raft.log.commit_index
    if has_torn_record(context.before, member.id):
        aside = "It discards the torn record at the end."
    elif not box.indexes:
        aside = "It needs the term and the vote, so that it never votes twice in one term."
        aside += f"\nThere is nothing to apply. {_describe_lag(context.world, member)}"
    elif known in box.indexes:
        aside = f"The WAL also says that the entries up to {known} are committed (✓)."
    else:
        aside = "It can apply nothing yet, because its WAL marks none of that as committed."
    if restarts.forgets_commit_index(context.world, member.id):
        aside += f"\n{SAVED_COMMIT}"
    return Story(caption, disks.RECOVERY, "read the WAL", aside)


def _learn_commit(context: BeatContext, member: Member, box: TracedStage) -> Story:
    name = member_name(member.id)
    last = box.indexes[-1]
    caption = f"The leader tells {name} that the entries up to {last} are committed (✓)."
    recovery = latest_recovery(context)
    aside = "Now it can apply them."
    if recovery and box.indexes[0] <= recovery.last_index:
        aside = f"Before the crash, {name} saved entries, but not that they were committed."
    if last == member.raft.log.last_index < GroundTruth(context.world).commit_index:
        caption = f"The leader tells {name} that all entries in {name}'s log are committed (✓)."
        aside += f"\nThe leader stops at {last}, because {name} lacks entry {last + 1}."
    return Story(caption, common_reasons.COMMIT_LEARNED, f"“committed up to {last}”", aside)


def _fetch(member: Member, box: TracedStage, leader: int) -> Story:
    name = member_name(member.id)
    caption = f"{member_name(leader)} sends {_entries(box)}, which {name} lacked."
    aside = f"{name} adds new entries to its log and its WAL, as every follower does."
    if (known := member.raft.log.commit_index) > member.applied_index:
        aside = f"{name} also knows now that the entries up to {known} are committed (✓)."
    if unsynced := [index for index in box.indexes if index > member.raft.log.durable_index]:
        waits = "is still waiting for its" if len(unsynced) == 1 else "are still waiting for their"
        aside += f"\n{describe_entries(unsynced[0], unsynced[-1]).capitalize()} {waits} fsync."
    return Story(caption, CATCH_UP, f"send {_entries(box)}", aside)


def _apply(context: BeatContext, member: Member, box: TracedStage) -> Story:
    world = context.world
    name = member_name(member.id)
    aside = _describe_lag(world, member)
    if box.name == "skip":
        caption = f"{name} skips {_entries(box)}, which its consistent index covers."
        return Story(caption, disks.CONSISTENT_INDEX, aside=aside)
    template = "{name} applies {entries}, so its store now holds {keys}."
    if not contents.store_contents(member):
        template = "{name} applies {entries} to its store, which holds no keys."
    caption = compose(template, name=name, entries=_entries(box), keys=_keys(member))
    loaded = world.machine(member.id).loaded
    if loaded and loaded.store.consistent_index == box.indexes[0] - 1 > 0:
        aside = f"Its consistent index covers the earlier ones. {aside}"
    log = member.raft.log
    old = (
        context.before.machine(member.id).member if member.id in context.before.member_ids else None
    )
    if log.durable_index <= member.applied_index < log.commit_index:
        waiting = member.applied_index + 1
        aside += f"\nEntry {waiting} is committed, but must first be synced to {name}'s WAL."
    elif old and old.raft.log.durable_index < box.indexes[-1] <= log.durable_index:
        aside += f"\nIts fsync has finished, so its WAL is synced up to entry {log.durable_index}."
    return Story(caption, reasons.REPLAY, "apply", aside)


def _describe_lag(world: World, member: Member) -> str:
    name = member_name(member.id)
    if member.applied_index < GroundTruth(world).commit_index:
        return f"{name} is still behind."
    if member.applied_index < member.raft.log.last_index:
        return "The rest is not committed yet."
    if not world_queries.has_leader(world):
        return f"{name} now waits for an election."
    return f"{name} has caught up."


def _entries(box: TracedStage) -> str:
    return describe_entries(box.indexes[0], box.indexes[-1])


def _keys(member: Member) -> str:
    keys = contents.store_contents(member)
    return format_contents(keys, KEYS_LENGTH) if keys else "no keys"
