"""Whether an operator has destroyed the only copy of some data.

    rm -r S1.etcd S2.etcd                  S3.etcd still has every key
    rm -r S3.etcd                          the only copy, unless a backup is just as recent
    restart S3 --force-new-cluster         rewrites S3's data in place, so it needs another copy

A *copy* is a data directory, whether or not a member uses it, or a backup. Such a command may well
lead to a working cluster, but it leaves no way back if the next step fails.
"""

from collections.abc import Iterable, Iterator, Sequence

from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.stepping.simulator.decisions import (
    CopyFile,
    Decision,
    ForceNewCluster,
    LoseData,
    RemoveFile,
    StartMember,
)
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.incidents import health
from learnetcd.stepping.simulator.world import World

DESTROYED = (
    "The only copy of the latest data was destroyed. Move old data aside with `mv` instead, "
    "and keep it until the data is confirmed."
)
REWRITTEN = (
    "--force-new-cluster rewrote the only copy of the latest data. Take a snapshot or copy the "
    "data directory first, and keep that until the data is confirmed."
)
DESTRUCTIVE = (RemoveFile, LoseData, StartMember, ForceNewCluster)
ALL_KEYS = KeyRange(b"", None)


def may_destroy_data(decisions: Iterable[Decision]) -> bool:
    """Whether the decisions are worth replaying in `find_data_loss`."""
    return any(isinstance(decision, DESTRUCTIVE) for decision in decisions)


def find_data_loss(
    world: World, decisions: Sequence[Decision], *, baseline: World | None = None
) -> str:
    """Advance a world, and return a warning if a decision destroys the only copy of a key.

    Under a steady load, no backup has the very last write. With a `baseline`, a copy needs to be
    only as recent as the cluster was in that world.
    """
    for decision in decisions:
        if not isinstance(decision, DESTRUCTIVE):
            world.decide(decision)
            continue
        wanted = _latest_revisions(baseline or world)
        before = _keys_held(_copies(world), wanted)
        world.decide(decision)
        if isinstance(decision, ForceNewCluster):
            if before - _keys_held(_copies(world, except_member=decision.member), wanted):
                return REWRITTEN
        elif before - _keys_held(_copies(world), wanted):
            return DESTROYED
    return ""


def deletes_data_directory(world: World, decisions: Sequence[Decision]) -> bool:
    """Whether the decisions delete a data directory of this world, rather than move it."""
    moved = {decision.source for decision in decisions if isinstance(decision, CopyFile)}
    for decision in decisions:
        match decision:
            case RemoveFile(path) if path not in moved:
                if isinstance(files.find(world, path), files.DataDirectory):
                    return True
            case LoseData(member) | StartMember(member) if member in world.member_ids:
                if world.machine(member).has_data:
                    return True
    return False


def _latest_revisions(world: World) -> dict[bytes, int]:
    """The revision of each key in the most advanced member, whether or not that is running."""
    stores = (health.caught_up_store(world, member) for member in world.member_ids)
    latest = max(stores, key=lambda keys: keys.revision)
    return {kv.key: kv.mod_revision for kv in latest.in_range(ALL_KEYS)}


def _keys_held(copies: Iterable[KeySpace], wanted: dict[bytes, int]) -> set[bytes]:
    """The keys that some copy has at their wanted revision, or at a later one."""
    return {
        kv.key
        for keys in copies
        for kv in keys.in_range(ALL_KEYS)
        if kv.key in wanted and kv.mod_revision >= wanted[kv.key]
    }


def _copies(world: World, except_member: int = 0) -> Iterator[KeySpace]:
    for member in world.member_ids:
        if member != except_member and world.machine(member).has_data:
            yield health.caught_up_store(world, member)
    for path, file in world.files.items():
        is_directory = isinstance(file, files.DataDirectory)
        database = files.find(world, path + files.DATABASE) if is_directory else file
        assert isinstance(database, files.Backup)
        yield database.store.keys
