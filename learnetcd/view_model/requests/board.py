"""The board: a row for each key and each client, with bars, dots and crosses."""

from collections.abc import Iterator, Sequence

from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.labels import Label, key_label
from learnetcd.view_model.model.board import (
    MAX_NOTES,
    TIME_AXIS,
    Board,
    BoardArrow,
    BoardRow,
    Card,
    Line,
    Marker,
    Part,
    Text,
    Tile,
    Tone,
)
from learnetcd.view_model.requests.chart import MAX_CLIENTS, HistoryChart
from learnetcd.view_model.requests.history import Call, History, StoreKey, state_text
from learnetcd.view_model.requests.verdicts import Point


def draw_requests(history: History) -> Board:
    """Draw the keys, the clients, and the members that are in trouble."""
    chart = HistoryChart(history)
    parts: list[Part] = []
    for key in sorted(chart.changes):
        _, key_name = key
        parts.append(BoardRow(f"key {key}", key_label(key_name), is_code=True))
        parts += _value_tiles(chart, key)
    names = list(dict.fromkeys([*chart.names.values(), *chart.lanes]))
    if len(names) > MAX_CLIENTS:
        names = list(chart.lanes)
    for name in names:
        row = f"client {name}"
        lane = chart.lanes.get(name, [])
        parts.append(_client_row(chart, row, name, lane))
        for call in lane:
            parts.append(_call_bar(chart, row, call))
            parts += _marks(chart, row, call)
    faults = history.member_faults()
    if notes := tuple(Text(f"{member}: {fault}") for member, fault in faults.items() if fault):
        parts.append(BoardRow("cluster", "members now", notes=notes[:MAX_NOTES]))
    columns = [""] * chart.columns.now + ["now"]
    if chart.has_hidden_calls:
        columns[0] = f"{history.total - len(chart.calls)} earlier"
    if not parts:
        parts.append(BoardRow("empty", "", notes=(Text("no requests yet", "muted"),)))
    return build_board(TIME_AXIS, columns, parts)


def _value_tiles(chart: HistoryChart, key: StoreKey) -> Iterator[Tile]:
    """One tile for each of a key's values, from the change that set it to the next one."""
    _, key_name = key
    changes = chart.changes[key]
    now = chart.columns.now
    starts = [chart.columns.points[point] for point in changes]
    ends = [*starts[1:], now + 1]
    # A value starts at the dot of its write, not where that write was sent.
    writes = [point for point in changes if point.call in chart.calls and not point.call.is_read]
    dots = {chart.columns.points[point] for point in writes}
    for number, (point, start, end) in enumerate(zip(changes, starts, ends, strict=True)):
        copy = sum(other.call is point.call for other in changes[:number])
        text = state_text(key_name, point.value)
        tone: Tone = "good" if end > now else "muted"
        place = (_value_id(point, copy), f"key {key}", start, end - 1)
        yield Tile(*place, text, tone, starts_midway=start in dots, ends_midway=end in dots)


def _value_id(change: Point, copy: int = 0) -> str:
    """The ID of a value's tile. `copy` tells apart the values of a duplicated write."""
    return f"value {change.call.id} {copy}"


def _client_row(chart: HistoryChart, row: str, name: str, lane: Sequence[Call]) -> BoardRow:
    faults = chart.history.client_notes(name)
    latest = lane[-1] if lane else chart.latest_calls.get(name)
    if latest is None:  # its requests, if any, are too old or are not for keys
        last_id = chart.history.last_id
        has_sent = any(id_ <= last_id and sender == name for id_, sender in chart.names.items())
        text = "requests not shown" if has_sent else "no request yet"
        return BoardRow(row, name, Card((Text(text, "muted"),), "muted"), notes=faults)
    card = _client_card(chart.history, latest, chart.point_of.get(latest))
    notes = (*faults, *_open_write_notes(chart, lane))
    evidence = [f"{part} {latest.id}" for part in ("call", "point", "end", "open end")]
    if latest.is_read and (point := chart.point_of.get(latest)):  # the value that it had to return
        changes = chart.changes.get(latest.store_key, [])
        if earlier := [change for change in changes if change.time <= point.time]:
            evidence.append(_value_id(earlier[-1]))
    return BoardRow(row, name, card, notes=notes, evidence=tuple(evidence))


def _client_card(history: History, call: Call, point: Point | None) -> Card:
    """What a client asked last, and of which member. The result is on the bar of the call."""
    trouble = history.fault_during(call)
    has_failed = not point.is_valid if point else call.has_unknown_outcome
    if trouble and not history.member_faults().get(call.member):
        first_trouble, _, _ = trouble.partition(",")
        trouble = f"then {first_trouble}"  # the member has recovered since
    tone: Tone = "bad" if has_failed else "plain"
    if trouble:
        source = Text(f"{call.member}: {trouble}", tone)
    elif point and point.is_stale:
        source = Text(f"{call.member}: behind", tone)
    elif call.is_pending:
        source = Text(f"waits for {call.member}", "muted")
    else:
        source = Text(f"asked {call.member}", "muted")
    return Card((Text(call.kind or call.text), source), tone)


def _open_write_notes(chart: HistoryChart, lane: Sequence[Call]) -> tuple[Text, ...]:
    """What can still become of the writes that have neither a response nor an effect."""
    writes = [call for call in lane if call.is_indeterminate_write and call not in chart.point_of]
    writes = [call for call in writes if not call.has_written]
    if not writes:
        return ()
    if all(call.had_no_effect for call in writes):
        return (Text("changed nothing", "muted"),)
    if all(map(chart.history.never_commits, writes)):
        return (Text("never commits", "bad"),)
    return (Text("may take effect", "active"),)


def _call_bar(chart: HistoryChart, row: str, call: Call) -> Tile:
    place = (f"call {call.id}", row, *chart.columns.bars[call])
    text = call.text
    point = chart.point_of.get(call)
    if point and not point.is_valid:
        return Tile(*place, text, "bad", "filled")
    if call.is_pending:
        return Tile(*place, Label(text, " …"), "active")
    if call.has_unknown_outcome and point:
        return Tile(*place, Label(text, " ?"), "bad", "outline")
    if call.has_unknown_outcome:
        return Tile(*place, Label(text, " ?"), "bad", "filled")
    if call.is_rejected or point is None:
        return Tile(*place, text, "plain", "filled")
    return Tile(*place, text, "good", "filled")


def _marks(chart: HistoryChart, row: str, call: Call) -> Iterator[Part]:
    """Where a call takes effect. A write without a response is extended until it does."""
    point = chart.point_of.get(call)
    _, last = chart.columns.bars[call]
    member = call.member
    id_ = f"point {call.id}"
    column = chart.columns.points[point] if point else last
    end = column if point or call.has_written else chart.columns.now
    if call.is_indeterminate_write and end > last and not call.had_no_effect:
        yield Line(f"open end {call.id}", row, last, end, "active")
    is_marked_at_end = (point or call.has_written) and column <= last
    if call.has_unknown_outcome and not is_marked_at_end:
        yield Marker(f"end {call.id}", row, last, "cross", "no response", "bad")
    if point and not point.is_valid:
        label = f"stale, from {member}" if call.is_read else "fits nowhere"
        yield Marker(id_, row, column, "cross", label, "bad")
        if point.is_stale and (newer := _contradicting_read(chart, call)):
            ends = f"call {newer.id}", f"call {call.id}"
            yield BoardArrow(f"order {call.id}", *ends, tone="bad")
        elif point.is_stale and (old := _source_of_read(chart, call)):
            ends = _value_id(old), f"call {call.id}"
            yield BoardArrow(f"source {call.id}", *ends, tone="bad", starts_vertically=True)
    elif call.is_rejected:
        # A failed comparison, or a v3 delete of a missing key, is no error.
        label = "no change" if call.outcome == "done" else "rejected"
        yield Marker(id_, row, column, "cross", label)
    elif point:
        label = f"from {member}" if call.is_read else "takes effect"
        yield Marker(id_, row, column, "dot", label, "good")
    elif call.has_written:
        yield Marker(id_, row, column, "dot", "takes effect", "good")
    elif chart.history.has_missed_write(call):  # such as a read of a leased key
        yield Marker(id_, row, column, "cross", f"stale, from {member}", "bad")
    elif call.outcome == "done":
        yield Marker(id_, row, column, "dot", "not checked", "muted")


def _contradicting_read(chart: HistoryChart, stale: Call) -> Call | None:
    """The read that had returned a newer value before this one began, if no write had finished.

    A write that is still open may take effect later, so only such a read proves this one stale.
    """
    old = _source_of_read(chart, stale)
    changes = chart.changes.get(stale.store_key, [])
    newer = [change for change in changes if old and change.time > old.time]
    if any(change.call.end < stale.start and not change.call.is_read for change in newer):
        return None
    for call in reversed(chart.calls):
        point = chart.point_of.get(call)
        is_earlier_read = call.is_read and call.end < stale.start
        if point and point.is_valid and is_earlier_read and call.store_key == stale.store_key:
            return call if any(point.value == change.value for change in newer) else None
    return None


def _source_of_read(chart: HistoryChart, read: Call) -> Point | None:
    """The last visible point at which the key got the value that a read returned."""
    for change in reversed(chart.changes.get(read.store_key, [])):
        if read.response and change.value == read.response.found:
            return change
    return None
