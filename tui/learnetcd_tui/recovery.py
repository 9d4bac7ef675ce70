"""Recovery: a signal or a closed terminal ends the program, and an unsaved run is kept in a file.

    kill -TERM, Ctrl-C from outside, a closed window  ->  recovery-20260412-093000.recording

Left out: old recovery files are never deleted. They are small, and may still be wanted.
"""

from __future__ import annotations

import contextlib
import io
import os
import select
import signal
import sys
import tempfile
import threading
from collections.abc import Callable, Iterator
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

from platformdirs import user_state_path

from learnetcd.session.real.read_only import ReadableSession

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

EXIT_CODES = {
    int(number): 128 + number for number in (signal.SIGTERM, signal.SIGHUP, signal.SIGINT)
}
"""As shells define them."""

TIMEOUT_S = 30.0
"""Seconds for an orderly end: a busy machine may need some, a terminal that is stuck needs all."""


def watch(
    session: Callable[[], ReadableSession], end: Callable[[int], None], let_go: Callable[[], None]
) -> None:
    """Let these signals end the application; if it can't end in time, close everything and exit.

    A terminal that is stuck takes no output: a program that still writes to it would wait for ever.
    """

    def last_resort(number: int) -> None:
        try:  # the application may still change what is saved here
            keep(session())
            let_go()
        finally:
            os._exit(EXIT_CODES[number])

    def on_signal(number: int, _: object) -> None:
        for other in EXIT_CODES:  # a closed window may cause several, and one end is enough
            signal.signal(other, signal.SIG_IGN)
        timer = threading.Timer(TIMEOUT_S, last_resort, (number,))
        timer.daemon = True
        timer.start()
        end(number)

    for number in EXIT_CODES:
        signal.signal(number, on_signal)
    if "TEXTUAL_DRIVER" not in os.environ:  # `isatty` would deny a terminal that is gone already
        threading.Thread(target=wait_for_hang_up, args=(sys.stdin.fileno(),), daemon=True).start()


def wait_for_hang_up(terminal: int) -> None:
    """Wait until the terminal is gone, and send this program the signal for that.

    The kernel signals the terminal's first program only. A shell passes the signal on to its
    programs; `make`, which runs `make tui`, does not.
    """
    poll = select.poll()
    poll.register(terminal, 0)  # a hang-up is reported without being asked for
    while not (found := poll.poll(1_000)):
        pass
    # macOS may not be able to poll a terminal. Then it reports POLLNVAL, and no hang-up is noticed.
    if found[0][1] & select.POLLHUP:
        main = threading.main_thread().ident
        assert main is not None
        signal.pthread_kill(main, signal.SIGHUP)


@contextlib.contextmanager
def drop_lost_output() -> Iterator[None]:
    """Let Textual draw without an error after the terminal is closed.

    The error would end its writing thread. Then the application would wait for that thread until
    the last resort, and real members would keep their ports and files so long.
    """
    plain = sys.__stderr__  # Textual draws on this very stream
    assert plain is not None, "a screen has a terminal"
    terminal = io.BufferedWriter(Terminal(plain.fileno(), "w", closefd=False))
    with io.TextIOWrapper(terminal, plain.encoding, plain.errors, line_buffering=True) as stream:
        vars(sys)["__stderr__"] = stream
        try:
            yield
        finally:
            vars(sys)["__stderr__"] = plain


class Terminal(io.FileIO):
    """A terminal that may be gone."""

    def write(self, data: ReadableBuffer) -> int:
        """Write bytes, or drop them."""
        try:
            return super().write(data)
        except OSError:
            return memoryview(data).nbytes


def keep(session: ReadableSession) -> Path | None:
    """Save the run if it is not saved yet; None if there was nothing to save, or nowhere."""
    if not session.unsaved:
        return None
    name = f"recovery-{datetime.now():%Y%m%d-%H%M%S-%f}.recording"
    for folder in (user_state_path("learnetcd"), Path(tempfile.gettempdir())):
        with contextlib.suppress(OSError):
            folder.mkdir(parents=True, exist_ok=True)
            session.full().save(str(folder / name))
            return folder / name
    return None
