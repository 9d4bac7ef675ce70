"""Memory's board for one beat. Once the member has made a backend commit, it has a database."""

from collections.abc import Hashable
from functools import partial

from learnetcd.etcd.tracing import replication
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures.memory import database_rows, outside, recovery
from learnetcd.stepping.stage.pictures.memory.captions import describe
from learnetcd.stepping.stage.pictures.memory.reader import DiskReader
from learnetcd.stepping.stage.pictures.memory.recovery_story import tell
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.view_model.memory.board import draw_memory
from learnetcd.view_model.memory.facts import MemoryFacts, Move
from learnetcd.view_model.model.board import Board
from learnetcd.view_model.pictures import MEMORY


def draw(context: BeatContext) -> Board:
    """Draw the pictured member."""
    reader = DiskReader(context)
    facts = _facts(reader)
    if not facts.disk.has_database:
        return draw_memory(facts)
    draw_stores = partial(database_rows.draw_stores, reader)
    return draw_memory(facts, draw_stores, partial(database_rows.draw_files, reader))


def _facts(reader: DiskReader) -> MemoryFacts:
    context, world, member = reader.context, reader.world, reader.member
    return MemoryFacts(
        reader.id,
        role=world_queries.displayed_role(world, reader.id) if member else "",
        term=member.raft.term if member else 0,
        columns=reader.columns,
        memory=reader.volatile(reader.memory) if reader.memory else None,
        disk=reader.disk(),
        has_leader=world_queries.has_leader(world),
        is_leader=world_queries.leader_of_latest_term(world) == reader.id,
        peer=outside.describe_peer(reader, reader.peer) if reader.peer else None,
        client=outside.client_row(reader),
        has_restarted=reader.recovery is not None,
        is_recovering=bool(reader.boxes) or recovery.is_recovering(context),
        is_missing_entries=reader.is_missing_entries,
        has_skipped_snapshot=replication.SnapshotNotNeeded in reader.kinds,
        moves=[Move(box.name, box.indexes, tell(box, context).data) for box in reader.boxes],
        lit_move=context.box,
        is_lecture=context.is_lecture,
    )


def progress(world: World, member: int) -> Hashable:
    """Summarize a member's log, store and disk."""
    if member not in world.member_ids:
        member = world.member_ids[0]
    machine = world.machine(member)
    if machine.member is None:
        return None
    log = machine.member.raft.log
    indexes = log.first_index, log.last_index, log.durable_index, log.snapshot.index
    return indexes, machine.member.applied_index


DISK = Picture(MEMORY, draw, describe, progress)
