"""The tally, which counts toward a majority: a box for each voter, and a line after the majority.

    S2   S1  majority┃  S3 (ack on the way)   2 of 3: committed

In a panel of its own, the same boxes are several rows high. Where a box has no room for the reason
why it is empty, the reasons are listed after the boxes.
"""

from collections.abc import Iterator, Sequence
from itertools import groupby, product

from learnetcd.view_model.facts.quorum import Slot, slots_of
from learnetcd.view_model.model import Frame, Meter
from learnetcd_tui.canvas import Line, width_of, wrap
from learnetcd_tui.painters.grid import DASHED, Box, Grid, center_text, clip_text

GAP = "  "
MAJORITY = "┃"
WORDINGS = range(3)
"""A remark has up to this many wordings."""
MAX_BOX_WIDTH = 22
BOX_ROWS = 3
TALL_BOX_ROWS = 5

SLABS = {
    "vote-fill": "vote",
    "entry-fill": "entry",
    "commit-fill": "committed",
    "entry-quiet": "entry-slab",
}
"""The color of the box around a name in each style."""


def meters_of(frame: Frame) -> list[Meter]:
    """The count that the caption is about, or before the first election, what one needs."""
    return frame.tally or ([frame.empty_meter] if frame.empty_meter else [])


def result_style(meter: Meter) -> str:
    """The style of a count's result."""
    if meter.reached:
        return "vote" if meter.kind == "votes" else "committed"
    return "strong" if meter.is_decided else ""


def draw_result(meter: Meter, is_quiet: bool) -> Line:
    """`2 of 3: committed`."""
    return Line(meter.text, "dim" if is_quiet else result_style(meter))


def draw_meter(meter: Meter, frame: Frame, width: int) -> Line:
    """One row: what is counted, the boxes with as many words as fit, and the result."""
    heading = meter.heading or meter.text
    result = Line(GAP + meter.text if meter.owner else "", result_style(meter))
    start = Line(f" {heading} ", "" if meter.owner else "dim")
    if (row := _fit_slots(start, meter, frame, width - result.width)) is not None:
        return row.append(result)
    heading = clip_text(heading, width - result.width - 1, frame.labels)
    return Line(f" {heading}").append(result)


def draw_row(
    meters: Sequence[Meter],
    frame: Frame,
    width: int,
    *,
    is_quiet: bool = False,
    has_result: bool = True,
) -> Line:
    """Any number of counts in one row, below their heading."""
    if len(meters) != 1:
        line = Line()
        for meter in meters:
            name = Line(f" {meter.group or frame.name(meter.owner)}:", "strong")
            share = width // len(meters)
            line.append(_draw_rival(name, meter, frame, share).fit(share))
        return line
    (meter,) = meters
    result = Line(f"{GAP} ").append(draw_result(meter, is_quiet)) if has_result else Line()
    row = _fit_slots(Line(), meter, frame, width - result.width, _name_of_line(frame), is_quiet)
    return (Line() if row is None else row).append(result)


def _fit_slots(
    start: Line, meter: Meter, frame: Frame, width: int, label: str = "", is_quiet: bool = False
) -> Line | None:
    """Continue a line with the boxes, and with as many of their remarks as fit."""
    slots = slots_of(meter, frame)

    def draw(shown: Sequence[Slot], wording: int | None) -> Line:
        return _draw_slots(Line().append(start), shown, meter, wording, label, is_quiet)

    def forms() -> Iterator[Line]:
        yield from (draw(slots, wording) for wording in WORDINGS)
        yield from (draw(slots, None).add(f" {note}", "dim") for note in _notes(slots))
        # Where there is no room for all remarks, those about what happens next come first.
        brief = [slot if slot.state == "pending" else slot._replace(remarks=()) for slot in slots]
        yield from (draw(brief, wording) for wording in (*WORDINGS, None))

    return next((row for row in forms() if row.width <= width), None)


def _name_of_line(frame: Frame) -> str:
    return "quorum" if frame.quorum else "majority"


def _draw_slots(
    line: Line,
    slots: Sequence[Slot],
    meter: Meter,
    wording: int | None,
    label: str = "",
    is_quiet: bool = False,
) -> Line:
    """Continue a line with the boxes. The `label` names the majority line."""
    for number, slot in enumerate(slots, 1):
        line.add("" if number == meter.needed + 1 and not label else " ")
        if slot.state == "counted":
            line.add(f" {slot.name} ", _fill(meter, is_quiet=is_quiet))
        elif slot.state == "refused":
            line.add(f" {slot.name} ✗ ", "conflict")
        elif wording is not None and slot.remarks:
            line.add(f" {slot.name} ({_pick(slot.remarks, wording)}) ", "slot")
        else:
            line.add(f"({slot.name})", "slot")
        if number == meter.needed:
            line.add(label and f" {label} ", "dim")
            line.add(MAJORITY, "link" if is_quiet else "strong")
    return line


def _pick(remarks: Sequence[str], wording: int) -> str:
    """One of some wordings, or the shortest if there are fewer."""
    return remarks[min(wording, len(remarks) - 1)]


def _notes(slots: Sequence[Slot]) -> Iterator[str]:
    """`S3 S4: ack on the way, S5: down`, and then its shorter forms."""
    for wording in WORDINGS:
        notes = [
            f"{' '.join(slot.name for slot in alike)}: {_pick(words, wording)}"
            for words, alike in groupby(slots, lambda slot: slot.remarks)
            if words
        ]
        if notes:
            yield ", ".join(notes)


def _fill(meter: Meter, *, is_quiet: bool = False) -> str:
    if is_quiet:
        return "entry-quiet"
    if meter.kind == "votes":
        return "vote-fill"
    return "commit-fill" if meter.reached else "entry-fill"


def draw_boxes(meter: Meter, frame: Frame, width: int, height: int, is_quiet: bool) -> list[Line]:
    """The inside of the panel of one count."""
    slots = slots_of(meter, frame)
    pitch = min(MAX_BOX_WIDTH + 1, (width - 1) // max(1, len(slots)))
    remarks = [_remark_within(slot, pitch - len("││ ")) for slot in slots]
    notes: list[str] = []
    if any(slot.remarks and not remark for slot, remark in zip(slots, remarks, strict=True)):
        remarks = [""] * len(slots)
        forms = [wrap(note, width) for note in _notes(slots)]
        notes = min(forms, key=len)
    is_tall = height > TALL_BOX_ROWS + 1 and pitch > 2 * TALL_BOX_ROWS
    rows = TALL_BOX_ROWS if is_tall else BOX_ROWS
    top = max(0, (height - rows - 1) // 2)
    left = (width - pitch * len(slots) - 1) // 2
    grid = Grid(width, height)
    for number, (slot, remark) in enumerate(zip(slots, remarks, strict=True)):
        box = Box(left + number * pitch + 2 * (number >= meter.needed), top, pitch - 1, rows)
        if slot.state == "counted":
            _draw_full_box(grid, box, slot, _fill(meter, is_quiet=is_quiet))
        else:
            _draw_empty_box(grid, box, slot, remark, is_quiet)
    x = left + meter.needed * pitch
    style = "link" if is_quiet else "strong plain"
    for y in range(top, top + rows):
        grid.put(x, y, MAJORITY, style)
    label = f"{_name_of_line(frame)} ┛"
    grid.put(x + 1 - len(label), top + rows, label, "dim" if is_quiet else style)
    # If the notes have no row of their own, they matter more than the label.
    first = top + rows + (top + rows + len(notes) < height)
    for y, note in enumerate(notes, first):
        grid.put(0, y, center_text(note, width), "dim")
    return grid.lines()


def _remark_within(slot: Slot, width: int) -> str:
    return next((remark for remark in slot.remarks if width_of(remark) <= width), "")


def _draw_full_box(grid: Grid, box: Box, slot: Slot, fill: str) -> None:
    grid.slab(box, SLABS[fill])
    grid.put(box.x, box.y + box.height // 2, center_text(slot.name, box.width), fill)


def _draw_empty_box(grid: Grid, box: Box, slot: Slot, remark: str, is_quiet: bool) -> None:
    is_lost = slot.state in ("unavailable", "refused")
    edge = "faint-wall" if is_lost else "frame" if is_quiet else "link"
    style = "cut" if is_lost else "dim"
    grid.box(box, DASHED, edge, "")
    inner = box.width - 2
    middle = box.y + box.height // 2
    if not remark:
        grid.put(box.x + 1, middle, center_text(slot.name, inner), style)
    elif box.height == BOX_ROWS:
        grid.put(box.x + 1, box.y, clip_text(f" {slot.name} ", inner), style)
        grid.put(box.x + 1, middle, center_text(remark, inner), style)
    else:
        grid.put(box.x + 1, middle, center_text(slot.name, inner), style)
        grid.put(box.x + 1, middle + 1, center_text(remark, inner), style)


def draw_rivals(meters: Sequence[Meter], frame: Frame, width: int, height: int) -> list[Line]:
    """The inside of the panel of several counts, such as those of a split vote: a row for each."""
    names = [meter.group or frame.name(meter.owner) for meter in meters]
    margin = max(map(width_of, names))
    spacing = 2 if height > 2 * len(meters) else 1
    top = max(0, (height - spacing * len(meters) - 1) // 2)
    grid = Grid(width, height)
    for number, (name, meter) in enumerate(zip(names, meters, strict=True)):
        row = _draw_rival(Line(name, "strong").pad_to(margin), meter, frame, width)
        grid.paste(0, top + 1 + number * spacing, [row])
        if number == 0 and MAJORITY in row.text:
            label = f"{_name_of_line(frame)} ┓"
            grid.put(width_of(row.text.partition(MAJORITY)[0]) + 1 - len(label), top, label, "dim")
    return grid.lines()


def _draw_rival(name: Line, meter: Meter, frame: Frame, width: int) -> Line:
    """Its boxes and its result. The remarks are the first to go, then the count, then the boxes."""
    slots = slots_of(meter, frame)
    results = (meter.text, meter.verdict or meter.text, "")
    for result, wording in product(results, (*WORDINGS, None)):
        row = _draw_slots(Line().append(name), slots, meter, wording)
        row.add(GAP + result, result_style(meter) if meter.owner else "dim")
        if row.trim().width <= width:
            return row
    return Line().append(name).add(f" {len(meter.yes)} of {meter.slots}")
