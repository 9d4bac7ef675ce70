"""What a `TinyCluster` runs: the `Sources` for its arguments, a table of logs or a saved run."""

from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.hooks import arguments
from learnetcd.tiny_stepper.simulator.loading.edit import with_edit
from learnetcd.tiny_stepper.simulator.loading.given_logs import GivenLogs
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, read_sources
from learnetcd.tiny_stepper.simulator.world import TICK_MS
from learnetcd.util.text import user_path

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.runs.saved_run import SavedRun

MESSAGES_PER_TICK = 4
"""A message always arrives before the next tick, so a write's whole exchange must fit into one."""


def sources_for(
    folder: str | Path | None,
    *,
    size: int,
    raft: type | None = None,
    member: type | None = None,
    snapshot_count: int | None = None,
    election_timeout_ms: tuple[int, int] | None = None,
    heartbeat_ms: int | None = None,
    latency_ms: int | tuple[int, int] = 0,
    v3: bool = False,
    layers: bool = False,
    edit: tuple[str, str] | None = None,
    max_entries: int | None = None,
) -> Sources:
    """Check the arguments of `TinyCluster`."""
    if not isinstance(folder, str | Path | None):
        raise UserError(
            f"Expected a folder or a number of members, but got {folder!r}. "
            "To try a class of your own, pass it as `raft=`."
        )
    if snapshot_count is not None:
        snapshot_count = arguments.whole_number("snapshot_count", snapshot_count, low=1)
    size = arguments.whole_number("size", size, low=1)
    sources = read_sources(folder, raft, member, snapshot_count, size, v3=v3, layers=layers)
    sources = _with_timing(sources, election_timeout_ms, heartbeat_ms, latency_ms)
    if max_entries is not None:
        sources = _with_max_entries(sources, max_entries)
    match edit:
        case None:
            return sources
        case (str(old), str(new)) if old.strip():
            return with_edit(sources, old, new)
    raise UserError(f'Expected a pair such as edit=("can_vote and ", ""), but got {edit!r}.')


def parse_logs(logs: str | Iterable[Iterable[int]]) -> tuple[GivenLogs, list[str]]:
    """Return a table's logs, if correct members can have them, and the members that are down."""
    # lazy: only tables need these parts of the full edition
    from learnetcd.stepping.simulator.log_tables.search import plan_terms
    from learnetcd.stepping.simulator.log_tables.table import parse_table

    table = parse_table(logs)
    last_term = max((plan.term for plan in plan_terms(table)), default=0)
    return GivenLogs(table.rows, last_term), [f"S{number}" for number in table.down]


def read_saved(path: str | Path, edit: tuple[str, str] | None) -> SavedRun:
    """Read a saved run. The caller must have passed an edit, if it has one."""
    from learnetcd.tiny_stepper.runs.saved_run import read_run  # lazy: few runs are saved

    try:
        saved = read_run(user_path(str(path)))
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from None
    if saved.edit and not edit:
        raise UserError(
            f"{path} was saved with an edit, and no code from a file is ever run. "
            f"If you trust it, pass edit={saved.edit!r}."
        )
    return saved


def saved_sources(
    saved: SavedRun,
    folder: str | Path | None,
    *,
    raft: type | None,
    member: type | None,
    edit: tuple[str, str] | None,
) -> Sources:
    """A saved run's settings, with the caller's code."""
    settings = saved.settings
    sources = sources_for(
        folder,
        size=settings.get("size", 3),
        raft=raft,
        member=member,
        snapshot_count=settings.get("snapshot_count") or None,
        v3=bool(settings.get("v3")),
        layers=bool(settings.get("layers")),
        edit=edit,
    )
    latency_ms = settings.get("latency_ms", 0)
    sources = replace(
        sources, max_entries=settings.get("max_entries"), latency_ms=(latency_ms, latency_ms)
    )
    return replace(sources, **settings["presets"])


def _with_max_entries(sources: Sources, max_entries: int) -> Sources:
    if sources.raft or sources.member:
        raise UserError("max_entries= cannot change a class that is given as raft= or member=.")
    if not any("MAX_ENTRIES" in text for text in sources.texts.values()):
        raise UserError("Your copy has no MAX_ENTRIES to change. Define it in raft.py.")
    return replace(sources, max_entries=arguments.whole_number("max_entries", max_entries, low=1))


def _with_timing(
    sources: Sources, election_ms: object, heartbeat_ms: object, latency_ms: object
) -> Sources:
    """`Cluster`'s durations, as two constants and a latency. None leaves the code's constant."""
    tick_ms = None
    if heartbeat_ms is not None:
        tick_ms = arguments.whole_number("heartbeat_ms", heartbeat_ms, low=1)
    interval_ms = tick_ms or TICK_MS
    ticks = None if election_ms is None else _election_ticks(election_ms, interval_ms)
    if (tick_ms or ticks) and (sources.raft or sources.member):
        raise UserError("The timeouts cannot change a class that is given as raft= or member=.")
    shortest_ms, longest_ms = arguments.duration_range("latency_ms", latency_ms)
    limit_ms = interval_ms // MESSAGES_PER_TICK
    if longest_ms > limit_ms:
        raise UserError(
            f"latency_ms must be at most {limit_ms}, a quarter of heartbeat_ms, not {longest_ms}. "
            "For slower links, use learnetcd.Cluster."
        )
    latency = (shortest_ms, longest_ms)
    return replace(sources, tick_ms=tick_ms, election_ticks=ticks, latency_ms=latency)


def _election_ticks(election_ms: object, tick_ms: int) -> int:
    low, high = arguments.duration_range("election_timeout_ms", election_ms)
    ticks, rest = divmod(low, tick_ms)
    if rest or ticks < 2 or not 2 * low - tick_ms <= high <= 2 * low:
        raise UserError(
            "The tiny edition's election timeout is from n to 2n heartbeat intervals, with n at "
            f"least 2. Expected a pair such as ({3 * tick_ms}, {6 * tick_ms}), not {election_ms}."
        )
    return ticks
