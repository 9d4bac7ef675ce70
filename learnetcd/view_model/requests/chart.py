"""Which calls and which of the keys' values fit on the board, and on which rows."""

from itertools import count as count_from
from operator import attrgetter

from learnetcd.view_model.model.sentence import Actor
from learnetcd.view_model.requests.columns import Columns
from learnetcd.view_model.requests.history import Call, History, StoreKey
from learnetcd.view_model.requests.verdicts import UNSEEN, Point, linearization_points

MAX_COLUMNS = 7
MAX_CLIENTS = 4
MAX_KEYS = 2
BY_START = attrgetter("start")


class HistoryChart:
    """The latest calls that fit on a board, with their rows and columns."""

    def __init__(self, history: History) -> None:
        """Judge the recent calls, and leave out the oldest until the rest fit."""
        self.history = history
        self.names = history.names
        self.points = linearization_points(history)
        self.point_of = {point.call: point for point in reversed(self.points)}
        """The first point of each call. A duplicated write has several."""
        # In a scene with named clients, the other requests only set the initial values.
        background = history.background_until
        calls = [call for call in history.calls if call.id in self.names or call.id > background]
        calls.sort(key=lambda call: (call.id in history.typed, self._last_activity(call)))
        self.calls = calls[-MAX_COLUMNS * 2 :]
        self._lay_out()
        while len(self.calls) > 1 and not self._fits():
            del self.calls[0]
            self._lay_out()
        self.latest_calls = {self.names.get(call.id): call for call in sorted(calls, key=BY_START)}
        """Each client's latest call, even if it does not fit."""
        self.has_hidden_calls = len(self.calls) < len(calls)

    def _last_activity(self, call: Call) -> float:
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

    def _assign_lanes(self) -> dict[str, list[Call]]:
        """Put each call on its client's first free row: `Ann`, `Ann 2`, and so on."""
        lanes: dict[str, list[Call]] = {}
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

    def _can_share_row(self, earlier: Call, call: Call, *, is_named: bool) -> bool:
        """Whether a call can follow another on one row. An open write needs the rest of its row."""
        point = self.point_of.get(earlier)
        if earlier.is_indeterminate_write and not is_named:
            is_over = point is not None and max(point.time, earlier.end) < call.start
            # A call keeps the row on which it has appeared.
            return is_over and self.history.was_applied_at(earlier, call.start)
        return earlier.end < call.start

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

    def actor(self, call: Call) -> Actor:
        """The client on whose row a call is."""
        name = next(name for name, lane in self.lanes.items() if call in lane)
        return Actor(name, (f"client {name}",))
