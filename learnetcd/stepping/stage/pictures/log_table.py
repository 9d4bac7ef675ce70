"""A user's table on the stage: what was read, the verdicts beside it, and the rows' names.

leader  [1] [1] [4]      ●●│● can win
        ━━━━━━━
(a)     [1] [1]          ●●│○ can win
        ━━━━━━━
(b)     [1]              ●○│○ behind
"""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.stepping.simulator.log_tables.impossibility import offending_entries
from learnetcd.stepping.simulator.log_tables.outlook import Outlook, outlook_of
from learnetcd.stepping.simulator.log_tables.table import Table
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.focus.logs import CONFLICT, TERM_LEGEND
from learnetcd.view_model.model import Beat, Frame, Member, Message, Meter, map_frames
from learnetcd.view_model.model.log_grid import (
    UNDERLINE,
    LogCell,
    LogGrid,
    LogRow,
    legend_for,
    rank_indexes,
)
from learnetcd.view_model.model.sentence import Noun, Sentence

UNDECIDED = "?"
FATES = {UNDERLINE: "safe", CONFLICT: "never committed", UNDECIDED: "undecided"}


def table_grid(table: Table) -> LogGrid:
    """Just what was read. If the logs are impossible, the entries that show it are marked."""
    offending = offending_entries(table)
    rows = [_read_row(table, member, offending) for member in table.logs]
    legend = (TERM_LEGEND, *legend_for(rows, {CONFLICT: "breaks the rule"}))
    return LogGrid(tuple(rows), rank_indexes(rows), legend, is_table=True)


def _read_row(table: Table, member: int, offending: Collection[tuple[int, int]]) -> LogRow:
    terms = dict(enumerate(table.logs[member], 1))
    cells = []
    for index in range(1, max(1, *map(len, table.rows)) + 1):
        cell = LogCell(index)
        if term := terms.get(index):
            cell = LogCell(index, term, table.commands.get((member, index), ""), "disk")
        if (member, index) in offending:
            cell = replace(cell, marks=CONFLICT, is_outlined=True)
        cells.append(cell)
    name = table.with_names(f"S{member}")
    if member in table.down:
        return LogRow(member, name, "down", tuple(cells), status="down", tone="bad")
    return LogRow(member, name, "follower", tuple(cells))


# -- verdicts -------------------------------------------------------------------------------------


def with_table(beat: Beat, table: Table, world: World) -> Beat:
    """Show a table at the end of its history, which is `world`, and offer the verdicts."""
    down = tuple(member for member in table.logs if not world.alive(member))
    grid = table_grid(replace(table, down=down))
    verdicts = None
    with suppress(UserError):  # there are no answers with a safety rule off
        verdicts = _with_verdicts(grid, outlook_of(world))
    after = replace(beat.after, log_grid=grid)
    return replace(beat, after=after, verdicts=verdicts, subjects=(), citation="Raft §5.4")


def _with_verdicts(grid: LogGrid, outlook: Outlook) -> LogGrid:
    rows = [_judge_row(row, outlook) for row in grid.rows]
    votes = ("●", f"votes it can get (needs {majority(len(rows))})")
    legend = (*legend_for(rows, FATES), votes)
    return replace(grid, rows=tuple(rows), indexes=rank_indexes(rows), legend=legend)


def _judge_row(row: LogRow, outlook: Outlook) -> LogRow:
    row = replace(row, cells=tuple(_judge_cell(cell, row.member, outlook) for cell in row.cells))
    if row.member in outlook.down:
        return row
    needed = majority(len(outlook.logs))
    dots = ("●" * len(outlook.running_voters(row.member))).ljust(len(outlook.logs), "○")
    meter = f"{dots[:needed]}│{dots[needed:]}"
    if row.member in outlook.running_winners:
        return replace(row, status=f"{meter} can win", tone="active")
    if row.member in outlook.winners:
        return replace(row, status=f"{meter} too few up", tone="muted")
    return replace(row, status=f"{meter} behind", tone="muted")


def _judge_cell(cell: LogCell, member: int, outlook: Outlook) -> LogCell:
    """Show an entry's fate, and outline the last one, which is what voters compare."""
    if not cell.term:
        return cell
    cell = replace(cell, is_outlined=cell.index == len(outlook.logs[member]))
    entries = outlook.range_of(member, cell.index)
    if entries.is_doomed:
        return replace(cell, marks=CONFLICT)
    if entries.fate == "undecided":
        return replace(cell, marks=UNDECIDED)
    return replace(cell, is_underlined=entries.fate == "safe")


# -- names ----------------------------------------------------------------------------------------


def with_row_names(beat: Beat, table: Table) -> Beat:
    """Call the members what the table calls them, in a beat's frames and sentences."""
    parts: list[str | Noun] = []
    for part in beat.sentence:
        if isinstance(part, Noun):
            parts.append(replace(part, text=table.with_names(part.text)))
        else:
            parts.append(table.with_names(part))
    flights = [
        replace(flight, message=_rename_ballot(flight.message, table)) for flight in beat.flights
    ]
    return replace(
        map_frames(beat, lambda frame: _rename_frame(frame, table)),
        caption=Sentence(*parts),
        why=table.with_names(beat.why),
        label=table.with_names(beat.label),
        flights=tuple(flights),
    )


def _rename_frame(frame: Frame, table: Table) -> Frame:
    return replace(
        frame,
        members=tuple(_rename_member(member, table) for member in frame.members),
        messages=tuple(_rename_ballot(message, table) for message in frame.messages),
        arrived=tuple(_rename_ballot(message, table) for message in frame.arrived),
        lost=tuple(_rename_ballot(message, table) for message in frame.lost),
        meters=tuple(_rename_meter(meter, table) for meter in frame.meters),
        violation=table.with_names(frame.violation),
    )


def _rename_member(member: Member, table: Table) -> Member:
    return replace(member, name=table.with_names(member.name))


def _rename_ballot(message: Message, table: Table) -> Message:
    return replace(message, label=table.with_names(message.label))


def _rename_meter(meter: Meter, table: Table) -> Meter:
    wordings = tuple(map(table.with_names, meter.wordings))
    return replace(meter, heading=table.with_names(meter.heading), wordings=wordings)
