"""The effect queue: performs a member's effects in order, and pauses where it has to.

    queue    WriteWal  SyncWal  SendMessage  Reply
                     ^ if the gate `written` is held, the rest waits here

Performing an effect may cause another input at once, as `Apply` does. The effects of that input go
to the back of the queue, so that they overtake nothing.

The queue pauses at any of the `gates` that a user holds, and while it needs a snapshot to be saved.
Otherwise, `run(effects)` amounts to `for effect in effects: perform(effect)`.

Read next: `etcd.server.applier`.
"""

from collections import deque
from collections.abc import Callable

from learnetcd.etcd.member.effects import (
    Effect,
    NotifyV3Watcher,
    NotifyWatcher,
    Reply,
    SaveSnapshot,
    SendMessage,
    WriteWal,
)
from learnetcd.etcd.server.gates import Gate, Gates


class EffectQueue:
    """The effects of one member that have yet to be performed."""

    def __init__(self, perform: Callable[[Effect], None], gates: Gates) -> None:
        self._perform = perform
        self._gates = gates
        self._queue: deque[Effect | Gate] = deque()
        """A held gate among the effects delays those after it."""
        self._is_running = False
        self._snapshot_saved = Gate("snapshot saved")
        """Held while a snapshot is being written."""

    def run(self, effects: list[Effect], gate: Gate | None = None) -> None:
        """Perform effects after all earlier ones, pausing first at `gate` if it is held."""
        if gate is not None and gate.held:
            self._queue.append(gate)
        self._queue.extend(effects)
        if not self._is_running:
            self._drain()

    def finish_snapshot(self) -> None:
        """Report that the last `SaveSnapshot` is complete."""
        self._snapshot_saved.release()

    def clear(self) -> None:
        """Drop the effects that are waiting."""
        self._queue.clear()

    def _drain(self) -> None:
        """Perform the queued effects until there are no more, or a held gate is reached."""
        self._is_running = True
        while self._queue:
            gate = self._advance()
            if gate is not None and gate.held:
                gate.run_or_queue(self._drain)
                return  # still marked as running, so that no later effect overtakes
        self._is_running = False

    def _advance(self) -> Gate | None:
        """Perform the next effect if possible, and return the gate to pass afterward, if any."""
        item = self._queue.popleft()
        if isinstance(item, Gate):
            return item
        if isinstance(item, SaveSnapshot):
            if self._snapshot_saved.held:  # one snapshot at a time
                self._queue.appendleft(item)
                return self._snapshot_saved
            self._snapshot_saved.hold()
        self._perform(item)
        return self._gate_after(item)

    def _gate_after(self, effect: Effect) -> Gate | None:
        match effect:
            case Reply() | NotifyWatcher() | NotifyV3Watcher():
                return self._gates.answered
            case WriteWal():
                return self._gates.written
            case SendMessage():
                return self._gates.sent
            case SaveSnapshot(own=False):
                return self._snapshot_saved  # the next writes refer to the leader's snapshot
            case _:
                return None
