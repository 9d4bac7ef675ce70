"""The picture of a history: each client's requests along time, and where each takes effect.

      x   [    x=1    ][     x=2     ]       the key, as a single server would hold it
    Ann            [put x=2]                 a dot: the instant at which the call takes effect
    Bob                     [got x=1]        a cross: no instant fits, so the read is stale

The verdicts come from the linearizability checker. The parts are in the package `calls`.
"""

from collections.abc import Hashable, Iterator, Sequence
from itertools import count as count_from
from operator import attrgetter

from learnetcd.stepping.session.build_views.request_outcomes import RequestOutcomes
from learnetcd.stepping.session.ground_truth import EntryStatus
from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption, say
from learnetcd.stepping.stage.pictures.calls import wording
from learnetcd.stepping.stage.pictures.calls.call import RECENT, ClientCall, StoreKey, recent_calls
from learnetcd.stepping.stage.pictures.calls.columns import Columns
from learnetcd.stepping.stage.pictures.calls.verdicts import UNSEEN, Point, linearization_points
from learnetcd.stepping.stage.pictures.contents import client_fault_notes
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.stepping.stage.reasons.requests import LATE_WRITE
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
from learnetcd.view_model.model.sentence import Actor, Noun
from learnetcd.view_model.pictures import REQUESTS

MAX_COLUMNS = 7
MAX_CLIENTS = 4
MAX_KEYS = 2
BY_START = attrgetter("start")


class HistoryChart:
    """The latest calls that fit on a board, with their rows and columns."""

    def __init__(self, context: BeatContext) -> None:
        """Judge the recent calls, and leave out the oldest until the rest fit."""
        self.context = context
        self.names = context.client_names
        calls = recent_calls(context.world)
        is_complete = len(context.world.clients) <= RECENT
        self.points = linearization_points(calls, is_complete=is_complete)
        self.point_of = {point.call: point for point in reversed(self.points)}
        """The first point of each call. A duplicated write has several."""
        # In a scene with named clients, the other requests only set the initial values.
        background = context.background_until
        calls = [call for call in calls if call.id in self.names or call.id > background]
        typed = context.typed_requests
        calls.sort(key=lambda call: (call.id in typed, self._last_activity(call)))
        self.calls = calls[-MAX_COLUMNS * 2 :]
        self._lay_out()
        while len(self.calls) > 1 and not self._fits():
            del self.calls[0]
            self._lay_out()
        self.latest_calls = {self.names.get(call.id): call for call in sorted(calls, key=BY_START)}
        """Each client's latest call, even if it does not fit."""
        self.has_hidden_calls = len(self.calls) < len(calls)

    def _last_activity(self, call: ClientCall) -> float:
        point = self.point_of.get(call)
        return max(call.end, point.time) if point and call.has_unknown_outcome else call.end

    def _lay_out(self) -> None:
        """Compute the keys' `changes`, the `columns`, and the `lanes` (the calls on each row)."""
        keys = dict.fromkeys(call.store_key for call in reversed(self.calls))
        keys |= dict.fromkeys(point.call.store_key for point in reversed(self.points))
        changes = {key: self._key_changes(key) for key in keys}
        changed_keys = [key for key in keys if changes[key]]
        self.changes = {key: changes[key] for key in changed_keys[:MAX_KEYS]}
        shown = {point for own in self.changes.values() for point in own}
        points = [point for point in self.points if point in shown or point.call in self.calls]
        self.columns = Columns(self.calls, points)
        self.lanes = self._assign_lanes()

    def _fits(self) -> bool:
        return self.columns.now < MAX_COLUMNS and len(self.lanes) <= MAX_CLIENTS

    def _assign_lanes(self) -> dict[str, list[ClientCall]]:
        """Put each call on its client's first free row: `Ann`, `Ann 2`, and so on."""
        lanes: dict[str, list[ClientCall]] = {}
        for call in sorted(self.calls, key=BY_START):
            name = self.names.get(call.id)
            prefix = name or "Client"
            for number in count_from(1):
                label = name if name and number == 1 else f"{prefix} {number}"
                lane = lanes.setdefault(label, [])
                if not lane or self._can_share_row(lane[-1], call, is_named=bool(name)):
                    lane.append(call)
                    break
        return lanes

    def _can_share_row(self, earlier: ClientCall, call: ClientCall, *, is_named: bool) -> bool:
        """Whether a call can follow another on one row. An open write needs the rest of its row."""
        point = self.point_of.get(earlier)
        if earlier.is_indeterminate_write and not is_named:
            is_over = point is not None and max(point.time, earlier.end) < call.start
            return is_over and self._was_applied_when_sent(earlier, call)
        return earlier.end < call.start

    def _was_applied_when_sent(self, write: ClientCall, call: ClientCall) -> bool:
        """Whether a write had taken effect when a call appeared, which must then keep its row."""
        worlds = (*self.context.earlier, self.context.world)
        then = next(world for world in worlds if world.step >= call.start)
        return all(other.applied_at for other in recent_calls(then) if other.id == write.id)

    def _key_changes(self, key: StoreKey) -> list[Point]:
        """The points at which a key changes, starting with the last before the visible calls."""
        changes: list[Point] = []
        for point in self.points:
            is_own = point.is_valid and point.call.store_key == key
            previous = changes[-1].value if changes else UNSEEN
            if is_own and point.value != previous:
                changes.append(point)
        start = min((call.start for call in self.calls), default=float("inf"))
        earlier = [point for point in changes if point.time < start]
        later = [point for point in changes if point.time >= start]
        # A stale read needs the old value too.
        has_stale = any(point.is_stale and point.call in self.calls for point in self.points)
        old_values = earlier[-2:] if has_stale else earlier[-1:]
        room = MAX_COLUMNS - 2
        return [*old_values, *later][-room:]

    def actor(self, call: ClientCall) -> Actor:
        """The client on whose row a call is."""
        name = next(name for name, lane in self.lanes.items() if call in lane)
        return Actor(name, (f"client {name}",))


def draw(context: BeatContext) -> Board:
    """Draw the keys, the clients, and the members that are in trouble."""
    chart = HistoryChart(context)
    world = context.world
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
    faults = {id_: wording.describe_member_fault(world, id_) for id_ in world.member_ids}
    if notes := tuple(Text(f"S{member}: {fault}") for member, fault in faults.items() if fault):
        parts.append(BoardRow("cluster", "members now", notes=notes[:MAX_NOTES]))
    columns = [""] * chart.columns.now + ["now"]
    if chart.has_hidden_calls:
        columns[0] = f"{len(world.clients) - len(chart.calls)} earlier"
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
        text = wording.state_text(key_name, point.value)
        tone: Tone = "good" if end > now else "muted"
        place = (_value_id(point, copy), f"key {key}", start, end - 1)
        yield Tile(*place, text, tone, starts_midway=start in dots, ends_midway=end in dots)


def _value_id(change: Point, copy: int = 0) -> str:
    """The ID of a value's tile. `copy` tells apart the values of a duplicated write."""
    return f"value {change.call.id} {copy}"


def _client_row(chart: HistoryChart, row: str, name: str, lane: Sequence[ClientCall]) -> BoardRow:
    faults = client_fault_notes(chart.context.world, name)
    latest = lane[-1] if lane else chart.latest_calls.get(name)
    if latest is None:  # its requests, if any, are too old or are not for keys
        last_id = chart.context.world.clients.last_id
        has_sent = any(id_ <= last_id and sender == name for id_, sender in chart.names.items())
        text = "requests not shown" if has_sent else "no request yet"
        return BoardRow(row, name, Card((Text(text, "muted"),), "muted"), notes=faults)
    card = wording.build_client_card(chart.context, latest, chart.point_of.get(latest))
    notes = (*faults, *_open_write_notes(chart, lane))
    evidence = [f"{part} {latest.id}" for part in ("call", "point", "end", "open end")]
    if latest.is_read and (point := chart.point_of.get(latest)):  # the value that it had to return
        changes = chart.changes.get(latest.store_key, [])
        if earlier := [change for change in changes if change.time <= point.time]:
            evidence.append(_value_id(earlier[-1]))
    return BoardRow(row, name, card, notes=notes, evidence=tuple(evidence))


def _open_write_notes(chart: HistoryChart, lane: Sequence[ClientCall]) -> tuple[Text, ...]:
    """What can still become of the writes that have neither a response nor an effect."""
    writes = [call for call in lane if call.is_indeterminate_write and call not in chart.point_of]
    writes = [call for call in writes if not call.has_written]
    if not writes:
        return ()
    if all(call.had_no_effect for call in writes):
        return (Text("changed nothing", "muted"),)
    outcomes = RequestOutcomes(chart.context.world)
    entries = [outcomes.find_entry(call.record) for call in writes]
    are_ruled_out = all(entry and entry.status is EntryStatus.RULED_OUT for entry in entries)
    if are_ruled_out and not outcomes.truth.risk:
        return (Text("never commits", "bad"),)
    return (Text("may take effect", "active"),)


def _call_bar(chart: HistoryChart, row: str, call: ClientCall) -> Tile:
    place = (f"call {call.id}", row, *chart.columns.bars[call])
    text = wording.call_text(call)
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


def _marks(chart: HistoryChart, row: str, call: ClientCall) -> Iterator[Part]:
    """Where a call takes effect. A write without a response is extended until it does."""
    point = chart.point_of.get(call)
    _, last = chart.columns.bars[call]
    member = f"S{call.record.member}"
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
        label = "no change" if call.record.outcome == "done" else "rejected"
        yield Marker(id_, row, column, "cross", label)
    elif point:
        label = f"from {member}" if call.is_read else "takes effect"
        yield Marker(id_, row, column, "dot", label, "good")
    elif call.has_written:
        yield Marker(id_, row, column, "dot", "takes effect", "good")
    elif missed_change(chart.context.world, call.record):  # such as a read of a leased key
        yield Marker(id_, row, column, "cross", f"stale, from {member}", "bad")
    elif call.record.outcome == "done":
        yield Marker(id_, row, column, "dot", "not checked", "muted")


def _contradicting_read(chart: HistoryChart, stale: ClientCall) -> ClientCall | None:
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


def _source_of_read(chart: HistoryChart, read: ClientCall) -> Point | None:
    """The last visible point at which the key got the value that a read returned."""
    for change in reversed(chart.changes.get(read.store_key, [])):
        if read.response and change.value == read.response.found:
            return change
    return None


def describe(context: BeatContext) -> Caption | None:
    """Report the beat's stale read if it has one, or else its latest request or response."""
    chart = HistoryChart(context)
    start = context.before.step + 1
    new = [call for call in chart.calls if _last_event_time(call) >= start]
    misfits = [call for call in new if (point := chart.point_of.get(call)) and not point.is_valid]
    if new:
        call = misfits[-1] if misfits else new[-1]
        trouble = wording.describe_fault_during_call(context, call)
        point = chart.point_of.get(call)
        sentence = wording.build_call_caption(
            chart.actor(call), call, point, trouble, context.world
        )
        return context.request_caption(sentence, call.record)
    known = {call.id for call in recent_calls(context.before) if call.applied_at}
    for call in chart.calls:
        takes_effect = call.applied_at and not call.had_no_effect
        if takes_effect and call.is_indeterminate_write and call.id not in known:
            write = Noun(wording.call_text(call), "entry", (f"call {call.id}",))
            template = "The {write} takes effect after all, and {client} {client:are} not told."
            return say(template, LATE_WRITE, client=chart.actor(call), write=write)
    return None


def _last_event_time(call: ClientCall) -> float:
    return call.start if call.is_pending else call.end


def progress(world: World, member: int) -> Hashable:
    """Summarize the outcomes of the requests, including those that no client has learned."""
    records = world.clients.latest(RECENT)
    has_unknown = any(record.outcome == "unknown" for record in records)
    calls = recent_calls(world) if has_unknown else []
    late = tuple(call.id for call in calls if call.has_unknown_outcome and call.applied_at)
    return tuple((record.request_id, record.outcome) for record in records), late


HISTORY = Picture(REQUESTS, draw, describe, progress)
