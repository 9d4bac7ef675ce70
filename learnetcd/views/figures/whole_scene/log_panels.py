"""The members' logs: after each step of a scene about them, or below a sequence diagram."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from learnetcd.view_model.focus.logs import MATCH, NEXT, REPLIES, incoming_label, noted_message
from learnetcd.view_model.labels import Label, fit_label
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.log_grid import UNDERLINE, LogCell, LogGrid, LogRow
from learnetcd.views.figures.images.colors import (
    DIM,
    ENTRY_FILLS,
    FAULT,
    INK,
    LEADER,
    ON_LEADER,
    RULE,
    WHITE,
    term_fill,
)
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.cells import (
    CELL_HEIGHT,
    KNOWN_COMMITTED,
    ROW_HEIGHT,
    SAMPLE,
    draw_cell,
    explain_commit_marks,
)
from learnetcd.views.figures.sequence.glosses import Gloss, entry_glosses
from learnetcd.views.figures.sequence.lanes import Lanes
from learnetcd.views.figures.sequence.mentions import Topic, mentions
from learnetcd.views.figures.sequence.remarks import new_conditions
from learnetcd.views.figures.sequence.shapes import (
    LABEL_SIZE,
    SMALL_SIZE,
    rectangle,
    text,
    width_of,
    without_symbol,
    wrap,
)
from learnetcd.views.figures.sequence.sheet import CAPTION_LEFT, WIDTH, Sheet
from learnetcd.views.figures.sequence.steps import Step, sent_in
from learnetcd.views.figures.svg import Markup

MARGIN = 136
CELLS_LEFT = MARGIN + 24
CELLS_WIDTH = 165
MAX_FINAL_ENTRIES = 4
MAX_ENTRY_LENGTH = 14
SPELLED_OUT = str.maketrans({"←": "receives", MATCH: "matchIndex", NEXT: "nextIndex"})


def log_panels(opening: Beat, steps: Sequence[Step]) -> Sheet:
    """Draw the logs at the start, unless they are empty, and after each step."""
    if opening.after.last_index:
        steps = [Step(0, opening), *steps]
    grids = [step.beat.after.log_grid for step in steps if step.beat.after.log_grid]
    cells = [cell for grid in grids for row in grid.rows for cell in row.cells if cell.term]
    indexes = sorted({cell.index for cell in cells}) or [1]
    widest = max((width_of(_entry(cell)) for cell in cells), default=0)
    pitch = min(CELLS_WIDTH / len(indexes), widest + 10)
    columns = {
        index: PixelBox(CELLS_LEFT + (column + 0.5) * pitch, 0, pitch - 2, CELL_HEIGHT)
        for column, index in enumerate(indexes)
    }
    sheet = Sheet(MARGIN)
    sheet.shapes.append(text((CELLS_LEFT - 3, 6), "log index", DIM, anchor="end"))
    sheet.shapes += (text((box.x, 6), str(index), DIM) for index, box in columns.items())
    sheet.y = ROW_HEIGHT
    shows_next = mentions(Topic.NEXT_INDEX, *(step.beat for step in steps if step.number))
    previous = None
    for step, grid in zip(steps, grids, strict=True):
        with sheet.beside(step):
            for condition in new_conditions(step.beat.after, previous):
                sheet.add_remark(condition, ink=FAULT)
            for row in grid.rows:
                _add_cells(sheet, row, grid, columns)
                worded = replace(row, note=_note(row, step.beat))
                _add_member(
                    sheet, worded, CELLS_LEFT + pitch * len(indexes) + 4, shows_next=shows_next
                )
            if step.number:
                sheet.add_remark("; ".join(dict.fromkeys(_replies(step.beat))))
        sheet.glosses.update(_glosses(step))
        previous = step.beat.after
    sheet.finish()
    return sheet


def _glosses(step: Step) -> Iterator[Gloss]:
    if any(member.outdated and not member.notes for member in step.beat.after.members):
        yield Gloss.OUTDATED
    if step.number and any(sent.kind == "ballot" for sent in sent_in(step.beat)):
        yield Gloss.OWN_VOTE


def _short_command(command: str) -> str:
    if Label(command).verb == "joint change" and len(command) > MAX_ENTRY_LENGTH:
        return "enter joint"  # a piece of each of its changes would be unreadable
    return fit_label(command, MAX_ENTRY_LENGTH)


def _entry(cell: LogCell) -> str:
    command = _short_command(cell.text)
    return f"{command}, term {cell.term}" if command else f"term {cell.term}"


def _describe_entry(cell: LogCell) -> str:
    """In a sentence, "term 2" alone would seem to be the member's term."""
    return _entry(cell) if cell.text else f"entry {cell.index} of term {cell.term}"


def _add_cells(sheet: Sheet, row: LogRow, grid: LogGrid, columns: Mapping[int, PixelBox]) -> None:
    for cell in (cell for cell in row.cells if cell.index in columns):
        box = columns[cell.index]._replace(y=sheet.y + ROW_HEIGHT / 2)
        if cell.state == "empty":
            sheet.shapes.append(rectangle(box, "none", RULE))
            continue
        words = _fit_entry(sheet, cell, box.width - 2)
        sheet.shapes.append(draw_cell(box, term_fill(cell.term), is_marked=cell.is_underlined))
        sheet.shapes.append(text((box.x, box.y), words))
        if cell.is_underlined:
            meaning = dict(grid.legend)[UNDERLINE] if grid.is_table else KNOWN_COMMITTED
            sheet.key[meaning] = draw_cell(SAMPLE, WHITE, is_marked=True)


def _fit_entry(sheet: Sheet, cell: LogCell, room: float) -> str:
    """Choose the longest form of an entry that fits, and explain that form in the key."""
    words = _entry(cell) if cell.term else "…"
    if width_of(words) > room:
        words = f"{cell.text}@{cell.term}"
        if not cell.text or width_of(words) > room:
            sheet.key["an entry's number is its term"] = Markup()
            return str(cell.term)
        sheet.key["the number after @ is an entry's term"] = Markup()
    sheet.glosses.update(entry_glosses(cell.text))
    return words


def _add_member(sheet: Sheet, row: LogRow, left: float, *, shows_next: bool) -> None:
    """Write a member's name before its log, and its status from `left` on."""
    name = PixelBox(CELLS_LEFT - 11, sheet.y + ROW_HEIGHT / 2, 16, CELL_HEIGHT)
    fill, ink = (LEADER, ON_LEADER) if row.role == "leader" else ("none", INK)
    sheet.shapes += [rectangle(name, fill, rx=5), text((name.x, name.y), row.name, ink, bold=True)]
    facts = [row.status, row.note]
    facts += (f"nextIndex {cell.index}" for cell in row.cells if shows_next and NEXT in cell.marks)
    status = "; ".join(filter(None, facts))
    ink = FAULT if row.tone == "bad" else INK
    for words in wrap(status, WIDTH - left, LABEL_SIZE) or [""]:
        sheet.shapes.append(text((left, sheet.y + ROW_HEIGHT / 2), words, ink, anchor="start"))
        sheet.y += 8.5
    sheet.y += ROW_HEIGHT - 8.5
    log = "; ".join(_describe_entry(cell) for cell in row.cells if cell.term)
    who = f"{row.name} ({status})" if status else row.name
    sheet.sentences.append(f"{who} has {log or 'no entries'}.")


def _note(row: LogRow, beat: Beat) -> str:
    """A row's note in words. It mentions a message only if the caption is about that."""
    frame = beat.after
    (member,) = (member for member in frame.members if member.id == row.member)
    message = noted_message(member, frame)
    if message is None or (frame.log_grid and frame.log_grid.is_table):
        return row.note.translate(SPELLED_OUT)
    told = (
        message
        for message in frame.messages
        if message.held or f"message-{message.id}" in beat.subjects
    )
    if not any(
        row.member in (message.sender, message.receiver) and not frame.is_blocked(message)
        for message in told
    ):
        return ""
    if message.kind in REPLIES:
        return f"{REPLIES[message.kind]} on its way to {frame.name(message.receiver)}"
    return f"“{incoming_label(message, frame)}” is on its way"


def _replies(beat: Beat) -> Iterator[str]:
    """The replies that decide a step, but leave no trace in a log."""
    for sent in sent_in(beat):
        sender, receiver = (
            beat.after.name(party) if isinstance(party, int) else party for party in sent.link
        )
        if sent.kind == "ballot":
            yield f"{sender} votes for {receiver}"
        elif sent.kind == "crossed-ballot":
            yield f"{sender} votes no"
        elif sent.kind == "reject" and mentions(Topic.REJECTION, beat):
            yield f"{sender} replies “{without_symbol(sent.label)}”"
        elif sent.kind == "ack" and mentions(Topic.ACKNOWLEDGMENT, beat):
            yield f"{sender} sends its acknowledgment to {receiver}"
        elif sent.kind == "response":
            yield f"{receiver} gets “{sent.content.result or sent.label}”"


def _logs_without_no_ops(frame: Frame) -> list[dict[int, str]]:
    return [
        {tile.index: tile.text for tile in member.log if not tile.is_no_op}
        for member in frame.members
        if member.last_index or (member.up and not member.membership)
    ]


def logs_differ(frame: Frame) -> bool:
    """Whether the members' logs differ in more than their no-ops."""
    logs = _logs_without_no_ops(frame)
    return any(log != logs[0] for log in logs)


def add_logs(sheet: Sheet, when: str, frame: Frame, lanes: Lanes) -> None:
    """Draw the end of each log in its member's lane, without the no-ops."""
    indexes = sorted({index for log in _logs_without_no_ops(frame) for index in log})
    if not indexes:
        return
    is_whole = len(indexes) <= MAX_FINAL_ENTRIES and frame.first_index <= 1
    title = f"The {'logs' if is_whole else 'newest entries'} {when}"
    sheet.shapes.append(text((CAPTION_LEFT, sheet.y + 6), title, DIM, anchor="start"))
    explain_commit_marks(sheet, frame)
    for index in indexes[-MAX_FINAL_ENTRIES:]:
        for member in frame.members:
            if tile := member.tile_at(index):
                box = PixelBox(
                    lanes.x[member.id], sheet.y + 6, min(lanes.width - 4, 58), CELL_HEIGHT
                )
                words = _short_command(tile.text)
                if width_of(words, SMALL_SIZE) > lanes.width:
                    words = fit_label(tile.text, box.width, frame.labels, width_of)
                fill = ENTRY_FILLS[tile.state]
                sheet.shapes.append(draw_cell(box, fill, is_marked=tile.state == "committed"))
                if tile.state == "disk":
                    sheet.key["on disk"] = draw_cell(SAMPLE, fill, is_marked=False)
                sheet.shapes.append(text((box.x, box.y), words, size=SMALL_SIZE))
                sheet.glosses.update(entry_glosses(tile.text))
        sheet.y += ROW_HEIGHT
