"""The members side by side, with whatever is wrong with one of them during an incident.

                    S1          S2          S3
    role        [ leader ] [ follower ] [ follower ]
    each fsync  [ 300 ms ] [   2 ms   ] [   2 ms   ]

These are true values from the simulator, which an operator has to infer from metrics and logs.
"""

from collections.abc import Collection
from dataclasses import replace

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.database_file import database_sizes
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import Board, BoardRow, Tile

SLOW_FSYNC_MS = 100
FULL = 0.8
"""The part of its quota at which a database is nearly full."""


def measure(world: World, id_: int) -> dict[str, tuple[str, bool]]:
    """A member's signs by their labels, each with its value and whether that is a problem."""
    if not world.alive(id_):
        return {}
    member = world.member(id_)
    config = world.config(id_)
    _, fsync_ms = world.machine(id_).disk_ms  # the fastest and the slowest
    timeout_ms = config.election_ticks * config.tick_ms
    # A link's minimum and maximum latency add up to its average round trip.
    trip_ms = max(sum(world.network.delay((id_, peer))) for peer in world.member_ids)
    is_timeout_too_short = timeout_ms < 2 * trip_ms
    keys = member.v3.store.keys
    size, in_use = database_sizes(member)
    limit = FULL * config.quota_bytes if config.quota_bytes else float("inf")
    deleted = sum(record.is_tombstone and not keys.get(record.kv.key) for record in keys.changes(0))
    has_alarm = bool(member.v3.store.alarms)
    alarm = "NOSPACE" if has_alarm else "none"
    return {
        "each fsync": (f"{fsync_ms} ms", fsync_ms >= SLOW_FSYNC_MS),
        "round trip": (f"{trip_ms} ms", is_timeout_too_short),
        "election timeout": (f"{timeout_ms} ms", is_timeout_too_short),
        "keys and history": (f"{in_use // 1000} kB", in_use > limit),
        "file size": (f"{size // 1000} kB", size > limit),
        "alarm": (alarm, has_alarm),
        "deleted, but in the history": (count(deleted, "key"), deleted > 0),
    }


def problems(world: World) -> set[str]:
    """The labels of the signs that are a problem for some member."""
    signs = (sign for id_ in world.member_ids for sign in measure(world, id_).items())
    return {label for label, (_, is_bad) in signs if is_bad}


def draw(world: World, labels: Collection[str]) -> Board:
    """Draw each member's role, and its signs with these labels."""
    tiles = []
    for column, id_ in enumerate(world.member_ids):
        role = world_queries.role_name(world, id_)
        tiles.append(Tile(f"role {id_}", "role", column, column, role, "plain"))
        for label, (text, is_bad) in measure(world, id_).items():
            if label in labels:
                tile = Tile(f"{label} {id_}", label, column, column, text, "plain")
                if is_bad:
                    tile = replace(tile, tone="bad", style="filled")
                tiles.append(tile)
    rows = [BoardRow(label, label) for label in dict.fromkeys(tile.row for tile in tiles)]
    return build_board("member", map(member_name, world.member_ids), [*rows, *tiles])
