"""Shows the progress of a key that takes long, and lets Esc cancel it.

    Running the cluster: 40%   Esc cancels

A key's work runs on the event loop, so that keys take effect in order. Textual can neither draw nor
read a key meanwhile. The work therefore calls `progress.checkpoint`, from which this module writes
to the terminal's last row, and the driver's input thread reports an Esc.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic

from learnetcd.errors import UserError
from learnetcd.util import progress

INTERVAL_S = 0.2
"""The time before the first report, and between two reports."""

CANCELLED = "Cancelled."


class LongWork:
    """The progress of whatever an application is doing."""

    def __init__(self, show: Callable[[str], None]) -> None:
        """`show` draws a line at once, and restores the screen if that is empty."""
        self._show = show
        self._blocks: list[bool] = []
        """For each block that is running, from the outermost: whether it can be cancelled."""
        self._reported_at = 0.0
        self._is_shown = False
        self._offers_cancel = False
        self._should_cancel = False
        self.was_cancelled = False
        """Whether the user has cancelled the latest work."""

    @contextmanager
    def watch(self, *, can_cancel: bool = True) -> Iterator[None]:
        """Listen to the checkpoints in a block. Cancelling ends the block."""
        is_outermost = not self._blocks
        if is_outermost:
            self._reported_at = monotonic()
            self._should_cancel = False
            self.was_cancelled = False
        self._blocks.append(can_cancel)
        token = progress.listener.set(self._report)
        try:
            yield
        except UserError:
            if not self.was_cancelled:
                raise
        finally:
            progress.listener.reset(token)
            self._blocks.pop()
            if is_outermost and self._is_shown:
                self._is_shown = False
                self._offers_cancel = False
                self._show("")

    def cancel(self) -> bool:
        """Ask the work to stop, from any thread. Return False if the screen does not offer that."""
        is_offered = self._offers_cancel
        self._should_cancel = is_offered
        return is_offered

    def _report(self, label: str, done: int, total: int) -> None:
        if not self._blocks:  # a widget that was mounted in a block has inherited the listener
            return
        can_cancel = all(self._blocks)
        if can_cancel and self._should_cancel:
            self._should_cancel = False
            self.was_cancelled = True
            raise progress.CancelledError(CANCELLED)
        if monotonic() - self._reported_at < INTERVAL_S:
            return
        self._reported_at = monotonic()
        self._is_shown = True
        self._offers_cancel = can_cancel
        amount = f"{done / total:.0%}" if total else f"step {done:,}"
        self._show(f"{label}: {amount}   Esc cancels" if can_cancel else f"{label}: {amount}")
