"""A recovery on the map of a member: the same wires as for a request, from the disk upward."""

from dataclasses import replace
from itertools import pairwise

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.stage.frames.wal import read_wal
from learnetcd.stepping.stage.pictures.inside.holdings import saved_state
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.request.path import RequestPath
from learnetcd.view_model.inside import RAFT, SNAPSHOT, STORE, WAL, describe_state, stage_id
from learnetcd.view_model.model.board import (
    BoardArrow,
    BoardRow,
    Holding,
    StepVerb,
    Text,
    Tile,
    Tone,
)

LEADER = "leader"
STEPS: dict[str, tuple[str, str, StepVerb]] = {
    "start": ("", STORE, "start"),
    "load": (SNAPSHOT, STORE, "load"),
    "read": (WAL, RAFT, "read"),
    "fetch": (LEADER, RAFT, "fetch"),
    "transfer": (LEADER, RAFT, "fetch"),
    "commit": (LEADER, RAFT, "commit"),
    "skip": (RAFT, STORE, "apply"),
    "apply": (RAFT, STORE, "apply"),
    "install": (SNAPSHOT, STORE, "install"),
}
"""For each box of a recovery: where it comes from, where it goes, and the verb on its tile."""

MESSAGES = {"fetch": "entries", "transfer": "snapshot", "commit": "commit"}


def with_recovered_state(parts: list[BoardRow], path: RequestPath) -> list[BoardRow]:
    """Add the term and the vote, which a restart also restores, and mark an ignored snapshot."""
    member = path.world.member(path.id)
    held = {row.id: row.holds for row in parts if row.holds}
    state = describe_state(member.raft.term, member.raft.vote)
    held[RAFT] = replace(held[RAFT], states=state)
    if path.context.box == "load":  # one step also reads the WAL
        held[RAFT] = Holding((), Text("log: empty", "muted"), purposes=held[RAFT].purposes)
    held[WAL] = replace(held[WAL], states=saved_state(path))
    wal = read_wal(path.world, path.id)
    reached = max(wal.replaced_index, member.raft.log.snapshot_index, member.applied_index)
    if reached < wal.snapshot.index:
        held[SNAPSHOT] = replace(held[SNAPSHOT], states=("unused",))
    return [replace(row, holds=held[row.id]) for row in parts]


def recovery_route(path: RequestPath) -> tuple[list[Tile | BoardArrow], tuple[str, ...]]:
    """The steps of the member's recovery so far, and the IDs of those that the beat is about."""
    parts: dict[str, Tile | BoardArrow] = {}
    lit = [box.name for box in recovery.shown_boxes(path.context) if box.name in STEPS]
    names = _boxes_so_far(path)
    if "load" in lit:  # without a snapshot, it is called "start"
        lit = [names[0] if name == "load" else name for name in lit]
    for name in lit if path.context.box == "load" else [*names, *lit]:
        source, row, verb = STEPS[name]
        id_ = stage_id(row, verb)
        number = sum(isinstance(part, Tile) for part in parts.values())
        tone: Tone = "good" if verb in ("commit", "apply") else "active"
        parts.setdefault(id_, Tile(id_, row, number, number, verb, tone, "filled", verb=verb))
        if source == LEADER:
            leader = path.world.member(path.id).raft.leader
            source = member_name(leader) if leader == path.leader else ""
        parts.pop(f"to {id_}", None)  # the latest arrow names a wire's message
        parts[f"to {id_}"] = BoardArrow(f"to {id_}", source, id_, MESSAGES.get(name, ""))
    return list(parts.values()), tuple(stage_id(*STEPS[name][1:]) for name in lit[-1:])


def _boxes_so_far(path: RequestPath) -> list[str]:
    """The run decides their order, so it is read from the worlds since the restart."""
    context = path.context
    start = recovery.latest_recovery(context)
    if start is None or not recovery.is_recovering(context):  # it has only been sent a snapshot
        return ["transfer"]
    worlds = (*context.earlier, context.before, context.world)
    members = [world.member(path.id) for world in worlds if world.step >= start.step]
    has_snapshot = members[0].raft.log.snapshot_index and not path.world.machine(path.id).loaded
    names = ["load" if has_snapshot else "start", "read"]
    for old, new in pairwise(members):
        log = new.raft.log
        if log.snapshot_index > old.raft.log.last_index:
            names.append("transfer")
        elif log.last_index > old.raft.log.last_index and new.raft.leader != path.id:
            names.append("fetch")
        elif log.commit_index > old.raft.log.commit_index:
            names.append("commit")
        if new.applied_index > max(old.applied_index, log.snapshot_index):
            names.append("apply")
    return names
