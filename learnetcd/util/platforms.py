"""What differs between Unix (Linux, macOS), Windows and a browser.

    require_unix("Running real members")      raises `NeedsUnixError` on Windows
    with lock_folder(folder): ...             excludes other processes on every platform

Simulated clusters run everywhere. Real members, the teacher's grader and the benchmarks need Unix,
and `tests/platforms/windows.ini` lists their modules. Libraries are imported where they are used,
because a browser lacks them, and because every command imports this module.

Left out: terminals, which `learnetcd_tui` handles.
"""

import _thread
import os
import select
import shlex
import shutil
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from types import FrameType
from typing import TYPE_CHECKING

from learnetcd.errors import UserError

if TYPE_CHECKING:
    import subprocess

IS_BROWSER = sys.platform == "emscripten"
IS_UNIX = not IS_BROWSER and hasattr(os, "fork")
"""Whether Unix's processes and signals exist. Tests hide them to run Windows' code on Linux."""
IS_WINDOWS = not IS_BROWSER and not IS_UNIX

if IS_UNIX:
    import fcntl
    import resource

    STOP_SIGNALS = [signal.SIGINT, signal.SIGTERM, signal.SIGHUP]
    KILL_SIGNAL = signal.SIGKILL
    CPU_LIMIT_EXIT_CODE = -signal.SIGXCPU
else:
    STOP_SIGNALS = [signal.SIGINT, signal.SIGTERM]
    KILL_SIGNAL = signal.SIGTERM  # on Windows, it cannot be caught
    CPU_LIMIT_EXIT_CODE = 152  # what a Unix shell reports for SIGXCPU

POLL_INTERVAL_S = 0.05
REPLACE_ATTEMPTS = 40
LIMITS_THREAD = "resource limits"

SignalHandler = Callable[[int, FrameType | None], None]


class NeedsUnixError(UserError):
    """A feature is not available on Windows or in a browser."""


def require_unix(activity: str) -> None:
    """Raise `NeedsUnixError` unless this is Unix. `activity` is the subject of its message."""
    if not IS_UNIX:
        raise NeedsUnixError(f"{activity} needs Linux, macOS or, on Windows, WSL.")


# --- files ----------------------------------------------------------------------------------------


@contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Wait for an exclusive lock on a folder. A browser has only one process, and needs none."""
    with ExitStack() as stack:
        if IS_UNIX:
            descriptor = os.open(folder, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            with suppress(OSError):  # some network file systems cannot lock a directory
                fcntl.flock(descriptor, fcntl.LOCK_EX)
        elif IS_WINDOWS:  # which can lock only files
            from filelock import FileLock

            stack.enter_context(FileLock(folder / ".lock"))
        yield


def replace_file(new: Path, target: Path) -> None:
    """Rename `new` to `target`. Windows refuses while a reader or virus scanner has either open."""
    if IS_WINDOWS:
        for _ in range(REPLACE_ATTEMPTS):
            with suppress(PermissionError):
                new.replace(target)
                return
            time.sleep(POLL_INTERVAL_S)
    new.replace(target)


def link_program(program: Path, link: Path) -> None:
    """Give a program a second name. Windows gets a copy, because a link needs privileges there."""
    if IS_WINDOWS:
        shutil.copy(program, link.with_suffix(program.suffix))
    else:
        link.symlink_to(program)


def wait_for_input(timeout_s: float) -> bool:
    """Return whether to read stdin now. Windows cannot poll a pipe, so there the read may block."""
    if IS_UNIX:
        readable, _, _ = select.select([sys.stdin], [], [], timeout_s)
        return bool(readable)
    if sys.platform == "win32" and sys.stdin.isatty():
        import msvcrt

        time.sleep(timeout_s)
        return bool(msvcrt.kbhit())
    return True


# --- processes ------------------------------------------------------------------------------------


def shell_command(*parts: str | Path) -> str:
    """Quote a command for the user's shell. Windows' `cmd` has no single quotes."""
    words = [str(part) for part in parts]
    if IS_WINDOWS:
        return " ".join(map(_quote_for_cmd, words))
    return shlex.join(words)


def _quote_for_cmd(word: str) -> str:
    import subprocess

    quoted = subprocess.list2cmdline([word])  # which quotes only spaces, and not `a>=1`
    if quoted == word and set(word) & set("<>|&^()"):
        return f'"{word}"'
    return quoted


def hand_over(
    command: Sequence[str],
    environment: Mapping[str, str],
    background: Iterable[Callable[[], object]],
) -> int:
    """Run a program in place of this one, and the `background` tasks for as long as it runs.

    Only the program receives Ctrl+C, after which it may decide to go on.
    """
    program = os.getpid()

    def run_tasks() -> None:
        for task in background:
            if program not in (os.getpid(), os.getppid()):  # it has ended, and left an orphan
                return
            task()

    sys.stdout.flush()  # before a child inherits the buffer, and `execve` discards it
    if IS_WINDOWS:  # its `execve` would return to the shell while the program still runs
        import subprocess

        threading.Thread(target=run_tasks, daemon=True).start()
        with _handling(signal.SIGINT, lambda *_: None):
            return subprocess.call(command, env=environment)
    if os.fork() == 0:
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        os.nice(10)
        run_tasks()
        return 0
    os.execve(command[0], list(command), environment)


def kill_process_tree(process: subprocess.Popen[bytes]) -> None:
    """Kill a process that was started in a new session, and the processes that it started."""
    if IS_UNIX:
        with suppress(ProcessLookupError, PermissionError):  # no processes remain
            os.killpg(process.pid, signal.SIGKILL)
    elif process.poll() is None:
        kill_descendants(process.pid)
        process.kill()


def kill_descendants(pid: int) -> None:
    """On Windows, kill what a process has started, which cannot be found once it has exited."""
    if IS_WINDOWS:
        import psutil

        with suppress(psutil.Error):  # any of them may have just exited
            for descendant in psutil.Process(pid).children(recursive=True):
                with suppress(psutil.Error):
                    descendant.kill()


def has_child_process() -> bool:
    """Whether this process has a child."""
    if IS_WINDOWS:
        import psutil

        # Windows itself starts conhost.exe for a program that has no console.
        return any(child.name() != "conhost.exe" for child in psutil.Process().children())
    try:
        os.waitpid(-1, os.WNOHANG)
    except ChildProcessError:
        return False
    return True


def has_other_thread() -> bool:
    """Whether this process has a second thread, not counting that of `limit_resources`."""
    threads = set(sys._current_frames())  # one frame for each thread, however it was started
    ours = {thread.ident for thread in threading.enumerate() if thread.name == LIMITS_THREAD}
    return len(threads - ours) > 1


# --- limits ---------------------------------------------------------------------------------------


def limit_resources(memory_bytes: int, file_bytes: int, cpu_s: int | None = None) -> None:
    """Limit this process. Once its CPU time is used up, it ends with `CPU_LIMIT_EXIT_CODE`."""
    if IS_WINDOWS:
        _watch_resources(memory_bytes, file_bytes, cpu_s)
    else:
        limits = {resource.RLIMIT_AS: memory_bytes, resource.RLIMIT_FSIZE: file_bytes}
        if cpu_s is not None:
            startup_s = round(time.process_time())  # imports take seconds on a slow machine
            limits[resource.RLIMIT_CPU] = startup_s + cpu_s
        for kind, maximum in limits.items():
            _, hard = resource.getrlimit(kind)
            maximum = maximum if hard == resource.RLIM_INFINITY else min(maximum, hard)
            with suppress(ValueError, OSError):  # the platform doesn't support this limit
                resource.setrlimit(kind, (maximum, hard))


def _watch_resources(memory_bytes: int, file_bytes: int, cpu_s: int | None) -> None:
    """Enforce the limits from a thread. The only file that it watches is stdout.

    One long operation, such as `10 ** 10 ** 10`, blocks the thread, so the parent needs a timeout.
    """
    import psutil

    process = psutil.Process()
    output = os.dup(sys.stdout.fileno())  # the limited code may close the original
    startup_s = time.process_time()  # imports take much longer under a virus scanner

    def stop(exit_code: int, message: bytes = b"") -> None:
        os.write(output, message)
        kill_descendants(process.pid)
        os._exit(exit_code)

    def watch() -> None:
        while True:
            time.sleep(POLL_INTERVAL_S)
            if cpu_s is not None and time.process_time() - startup_s > cpu_s:
                stop(CPU_LIMIT_EXIT_CODE)
            if process.memory_info().rss > memory_bytes:
                stop(1, b"\nThe code ran out of memory.\n")
            if os.fstat(output).st_size > file_bytes:
                stop(1, b"\nThe code printed too much.\n")

    threading.Thread(target=watch, name=LIMITS_THREAD, daemon=True).start()


def open_file_limit() -> int:
    """How many files and sockets this process may have open."""
    if IS_UNIX:
        limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
        if limit != resource.RLIM_INFINITY:
            return limit
    return sys.maxsize


def raise_file_limit() -> None:
    """Raise the open file limit, as Go programs do. Each client needs a descriptor."""
    if IS_UNIX:
        _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
        with suppress(ValueError):  # macOS has a second, lower limit
            resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))


# --- clocks and alarms ----------------------------------------------------------------------------
#
# Windows has no timer signals. It never generates SIGTERM, so a thread simulates that.


def uptime_s() -> float:
    """Read a monotonic clock that keeps running while the machine is suspended."""
    if IS_UNIX:
        clock = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)  # macOS lacks the former
        return time.clock_gettime(clock)
    return time.monotonic()


@contextmanager
def wall_clock_alarms(handler: SignalHandler, interval_s: Callable[[], float]) -> Iterator[None]:
    """Call `handler` in the main thread at intervals. Only Unix interrupts a blocking call."""
    number = signal.SIGTERM
    if IS_UNIX:
        number = signal.SIGPROF  # the real-time timer and its SIGALRM may belong to our caller
    with _handling(number, handler), _sending(number, interval_s):
        yield


@contextmanager
def _handling(number: signal.Signals, handler: SignalHandler) -> Iterator[None]:
    previous = signal.signal(number, handler)
    try:
        yield
    finally:
        signal.signal(number, previous)


@contextmanager
def _sending(number: signal.Signals, interval_s: Callable[[], float]) -> Iterator[None]:
    """Have a thread send a signal to the main thread at intervals."""
    is_done = threading.Event()
    main_thread = threading.get_ident()

    def send() -> None:
        while not is_done.wait(interval_s()):
            if IS_UNIX:
                signal.pthread_kill(main_thread, number)
            else:
                _thread.interrupt_main(number)

    thread = threading.Thread(target=send, daemon=True)
    with suppress(RuntimeError):  # a sandbox may allow no threads
        thread.start()
    try:
        yield
    finally:
        is_done.set()
        if thread.is_alive():
            thread.join()
