"""Terminals that only record times. They import no edition, which would count toward its start."""

import os
from time import perf_counter, process_time

from textual.drivers.headless_driver import HeadlessDriver


class TimingDriver(HeadlessDriver):
    """A fake terminal that discards its output and records the time of the last write."""

    is_headless = False  # otherwise Textual skips encoding text and colors as bytes
    drawn_at = 0.0

    def write(self, data: str) -> None:
        """Record the time of a write."""
        self.drawn_at = perf_counter()


class FirstFrameDriver(TimingDriver):
    """A fake terminal that prints the process's CPU time at the first frame, and then ends it."""

    def write(self, data: str) -> None:
        """Wait for a frame that shows the last member."""
        if "S3" in data:
            os.write(1, str(1000 * process_time()).encode())  # Textual has replaced `sys.stdout`
            os._exit(0)
