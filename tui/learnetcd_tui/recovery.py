"""Recovery: saves an unsaved run when a signal or a closed terminal ends the program.

    kill -TERM, an external Ctrl-C, a closed window  ->  recovery-20260412-093000.recording

Left out: deleting old recovery files, which are small and may still be needed.
"""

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

from learnetcd.util.platforms import IS_WINDOWS, STOP_SIGNALS

if TYPE_CHECKING:
    from _typeshed import ReadableBuffer

EXIT_CODES = {int(number): 128 + number for number in STOP_SIGNALS}
"""The exit code for each signal, following the shell convention."""
INTERNAL_ERROR_EXIT_CODE = 70

TIMEOUT_S = 30.0
"""The time allowed for a clean shutdown; a busy machine needs some, a stuck terminal all of it."""


def install_signal_handlers(
    save: Callable[[], None], end: Callable[[int], None], release: Callable[[], None]
) -> None:
    """End the application on these signals, forcing an exit if it doesn't finish in time.

    A stuck terminal accepts no output, so a program that writes to it would block forever.
    `end` starts the clean shutdown. A forced exit only calls `save` and `release`.
    """

    def force_exit(number: int) -> None:
        try:  # the application may still change what is saved here
            save()
            release()
        finally:
            os._exit(EXIT_CODES[number])

    def on_signal(number: int, _: object) -> None:
        for other in EXIT_CODES:  # closing a window may send several signals
            signal.signal(other, signal.SIG_IGN)
        timer = threading.Timer(TIMEOUT_S, force_exit, (number,))
        timer.daemon = True
        timer.start()
        end(number)

    for number in EXIT_CODES:
        signal.signal(number, on_signal)
    # Only another driver, such as the browser's, means that there is no terminal to watch.
    # `isatty` cannot tell, because it is also false for a terminal that has already closed.
    if "TEXTUAL_DRIVER" not in os.environ:
        threading.Thread(target=wait_for_hang_up, args=(sys.stdin.fileno(),), daemon=True).start()


def wait_for_hang_up(terminal: int) -> None:
    """Wait for the terminal to close, and then send SIGHUP to this process.

    The kernel signals only the terminal's controlling process. A shell forwards the signal to its
    children, but `make` (as in `make tui`) doesn't.
    """
    if IS_WINDOWS:  # it ends the programs of a closed window itself
        return
    poll = select.poll()
    poll.register(terminal, 0)  # hang-ups are reported regardless of the event mask
    while not (ready := poll.poll(1_000)):
        pass
    _, events = ready[0]
    # macOS may not be able to poll a terminal. Then it reports POLLNVAL, and no hang-up is noticed.
    if events & select.POLLHUP:
        main = threading.main_thread().ident
        assert main is not None
        signal.pthread_kill(main, signal.SIGHUP)


@contextlib.contextmanager
def drop_lost_output() -> Iterator[None]:
    """Prevent write errors when Textual draws after the terminal has closed.

    Such an error would kill Textual's writer thread. The application would then wait for that
    thread until the shutdown timeout, and real members would hold their ports and files until then.
    """
    stderr = sys.__stderr__  # Textual draws on this stream
    assert stderr is not None, "a screen has a terminal"
    terminal = io.BufferedWriter(Terminal(stderr.fileno(), "w", closefd=False))
    with io.TextIOWrapper(terminal, stderr.encoding, stderr.errors, line_buffering=True) as stream:
        vars(sys)["__stderr__"] = stream  # type checkers treat the attribute as final
        try:
            yield
        finally:
            vars(sys)["__stderr__"] = stderr


class Terminal(io.FileIO):
    """A terminal that may have been closed."""

    def write(self, data: ReadableBuffer) -> int:
        """Write bytes, discarding them on error."""
        try:
            return super().write(data)
        except OSError:
            return memoryview(data).nbytes


def write_recovery_file(write: Callable[[Path], object], suffix: str) -> Path | None:
    """Save a run under a new name, and return its path; None if it can't be written."""
    name = f"recovery-{datetime.now():%Y%m%d-%H%M%S-%f}{suffix}"
    for folder in (user_state_path("learnetcd"), Path(tempfile.gettempdir())):
        with contextlib.suppress(OSError):
            folder.mkdir(parents=True, exist_ok=True)
            write(folder / name)
            return folder / name
    return None
