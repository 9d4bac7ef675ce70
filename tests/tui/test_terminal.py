"""A real process in a real terminal: keys through tmux, and what is left after a signal."""

import os
import pty
import select
import signal
import subprocess
import sys
import tempfile
import termios
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from learnetcd_tui.recovery import write_recovery_file
from tests.suite import cpu_time
from tests.support.waiting import TIMEOUT_S, eventually, wait_until
from tests.tui.terminal_user import use

COMMAND = [sys.executable, "-m", "learnetcd", "tui"]
FULL = [*COMMAND, "--full"]


# --- tmux ----------------------------------------------------------------------------------------


class Tmux:
    """A terminal of its own server, so that no other one is touched."""

    def __init__(
        self,
        socket: Path,
        width: int,
        height: int,
        *,
        arguments: tuple[str, ...] = (),
        shell_command: str = "",
        **extra_env: str,
    ) -> None:
        self.command = ["tmux", "-S", str(socket)]
        size = ["-x", str(width), "-y", str(height)]
        shell_command = shell_command or " ".join(
            [*COMMAND, *arguments, "; echo exit code $?; exec cat"]
        )
        environment = {**os.environ, "LC_ALL": "C.UTF-8", "TMUX": "", **extra_env}
        # A size that is exported would hide that of the window: side by side, tests have one.
        for variable in ("COLUMNS", "LINES"):
            environment.pop(variable, None)
        subprocess.run(
            [*self.command, "-f", "/dev/null", "new-session", "-d", *size, shell_command],
            check=True,
            env=environment,
        )

    def press(self, *keys: str) -> None:
        subprocess.run([*self.command, "send-keys", *keys], check=True)

    def screen(self) -> str:
        result = subprocess.run(
            [*self.command, "capture-pane", "-p"], check=True, capture_output=True, text=True
        )
        return result.stdout

    def wait_for(self, text: str, count: int = 1) -> str:
        """The screen, as soon as it shows these words. The rest may be only partly drawn."""
        return wait_until(
            lambda: (screen := self.screen()).count(text) >= count and screen,
            lambda: f"{text!r} is not on the screen:\n{self.screen()}",
        )

    def pid(self) -> int:
        """The number of our process, a child of the shell (or of `make`) in the pane."""
        command = [*self.command, "list-panes", "-F", "#{pane_pid}"]
        parent = subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()
        children = ["pgrep", "-P", parent]
        return int(subprocess.run(children, check=True, capture_output=True, text=True).stdout)

    def resize(self, width: int, height: int) -> None:
        size = ["-x", str(width), "-y", str(height)]
        subprocess.run([*self.command, "resize-window", *size], check=True)

    def kill(self) -> None:
        command = [*self.command, "display-message", "-p", "#{pid}"]
        if server := subprocess.run(command, check=False, capture_output=True).stdout.strip():
            cpu_time.count_daemon(int(server))
        subprocess.run([*self.command, "kill-server"], check=False, capture_output=True)


@pytest.fixture
def terminal(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Tmux]:
    """80x24, as over a slow line; it fails where there is no tmux."""
    arguments = getattr(request, "param", ())
    tmux = Tmux(tmp_path / "socket", 80, 24, arguments=arguments, XDG_STATE_HOME=str(tmp_path))
    yield tmux
    tmux.kill()


@pytest.mark.parametrize("wrapper", ["{}", "sh -c '{}; true'"])
def test_ctrl_z_leads_to_the_shell_and_fg_back(tmp_path: Path, wrapper: str):
    terminal = Tmux(
        tmp_path / "socket", 80, 24, shell_command="bash --norc -i", HISTFILE="/dev/null"
    )
    try:
        terminal.press(wrapper.format(" ".join(COMMAND)), "Enter")
        terminal.wait_for("q quit")
        terminal.press("C-z")
        assert "q quit" not in terminal.wait_for("Stopped")
        terminal.press("fg", "Enter")
        terminal.wait_for("q quit")
        terminal.press("т")
        terminal.wait_for("'т' does nothing here")
    finally:
        terminal.kill()


def test_the_offered_switch_presses_the_key_in_the_full_edition_and_q_returns(terminal: Tmux):
    terminal.wait_for("q quit")
    terminal.press("Right", "o")
    terminal.wait_for("Only the full edition has recordings")
    terminal.press("*")
    terminal.wait_for("Esc")
    terminal.press("Escape")
    terminal.wait_for("q quit")
    terminal.press("q")
    assert "S2 times out" in terminal.wait_for("You are back in the tiny edition")


def test_keys_that_are_typed_while_the_full_edition_opens_reach_it(terminal: Tmux):
    terminal.wait_for("q quit")
    terminal.press("*")
    terminal.wait_for("the full edition")
    terminal.press("$", "put a 1", "Enter")
    terminal.wait_for("OK")


@pytest.mark.parametrize("terminal", [("--full",)], indirect=True)
def test_escape_cancels_a_long_command(terminal: Tmux):
    terminal.wait_for("q quit")
    terminal.press("Z", "run 600 s", "Enter")
    terminal.wait_for("Esc cancels")
    terminal.press("Escape")
    terminal.wait_for("Cancelled.")
    assert " 0.00 s" in terminal.wait_for("q quit")


def test_a_dumb_terminal_suggests_narrate(tmp_path: Path):
    shell_command = " ".join(["TERM=dumb", *COMMAND, "; echo exit code $?; exec cat"])
    terminal = Tmux(tmp_path / "socket", 200, 24, shell_command=shell_command)
    try:
        assert "--narrate" in terminal.wait_for("exit code 2")
    finally:
        terminal.kill()


def test_the_c_locale_gets_ascii(tmp_path: Path):
    terminal = Tmux(tmp_path / "socket", 80, 24, shell_command=" ".join(["LC_ALL=C", *COMMAND]))
    try:
        assert terminal.wait_for("q quit").isascii()
    finally:
        terminal.kill()


@pytest.mark.parametrize("terminal", [(), ("--full",)], indirect=True)
def test_a_typical_session_works_in_a_real_terminal(terminal: Tmux):
    terminal.wait_for("Tour 1/6")
    terminal.press("Right", "Right", "Right", "P", "y=2", "Enter", "C", "1|23", "Enter")
    terminal.wait_for("put y=2")
    terminal.wait_for("partition: S1 | S2 S3")
    terminal.press("F1")
    terminal.wait_for("partition the network")
    terminal.press("Escape")
    terminal.wait_for("q quit")
    terminal.resize(50, 14)
    terminal.wait_for("Enlarge the terminal")
    terminal.resize(120, 40)
    terminal.wait_for("★ leader")
    terminal.press("q")
    terminal.wait_for("save this run?")
    terminal.press("Enter")
    terminal.wait_for("exit code 0")


# --- signals -------------------------------------------------------------------------------------


class PtyApplication:
    """The application on a terminal that we hold the other end of."""

    def __init__(self, home: Path, command: list[str] | None = None) -> None:
        self.state = home
        self.errors = home / "errors"
        self.master_fd, slave_fd = pty.openpty()
        termios.tcsetwinsize(slave_fd, (24, 80))
        self.before = termios.tcgetattr(slave_fd)
        environment = {
            **os.environ,
            "XDG_STATE_HOME": str(home),
            "HOME": str(home),
            "TERM": "xterm-256color",
            "LC_ALL": "C.UTF-8",
        }
        self.process = subprocess.Popen(
            command or FULL,
            stdin=slave_fd,
            stdout=slave_fd,
            stderr=slave_fd,
            env=environment,
            start_new_session=True,
        )
        self.slave_fd = slave_fd
        self.output = b""

    def wait_for(self, text: bytes) -> None:
        """Read until these bytes were drawn."""
        while text not in self.output:
            assert select.select([self.master_fd], [], [], TIMEOUT_S)[0], self.output[-2000:]
            self.output += os.read(self.master_fd, 65536)

    def wait_for_exit(self) -> int:
        """Wait for the end, reading what is still written."""
        os.set_blocking(self.master_fd, False)

        def has_ended() -> bool:
            self.drain_output()
            return self.process.poll() is not None

        wait_until(has_ended)
        self.drain_output()
        return self.process.returncode

    def drain_output(self) -> None:
        """Whatever has been drawn since."""
        with suppress(OSError):
            while chunk := os.read(self.master_fd, 65536):
                self.output += chunk

    def recovery_files(self) -> list[Path]:
        return list(self.state.rglob("recovery-*"))


@pytest.fixture(params=[COMMAND, FULL], ids=["tiny", "full"])
def running_tui(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[PtyApplication]:
    """Either edition, after the user has crashed a member."""
    tui = PtyApplication(tmp_path, request.param)
    tui.wait_for(b"no leader yet")
    os.write(tui.master_fd, b"K")
    tui.wait_for(b"crashed")
    yield tui
    if tui.process.poll() is None:
        tui.process.kill()
        tui.process.wait()
    for end in (tui.master_fd, tui.slave_fd):
        with suppress(OSError):
            os.close(end)


@pytest.mark.parametrize(
    ("number", "code"), [(signal.SIGTERM, 143), (signal.SIGINT, 130), (signal.SIGHUP, 129)]
)
def test_a_signal_saves_the_run_and_restores_the_terminal(
    running_tui: PtyApplication, number: signal.Signals, code: int
):
    running_tui.process.send_signal(number)
    assert running_tui.wait_for_exit() == code
    assert termios.tcgetattr(running_tui.slave_fd) == running_tui.before
    assert b"\x1b[?1049l" in running_tui.output  # the screen that was there before is back
    (saved,) = running_tui.recovery_files()
    assert saved.name.encode() in running_tui.output.split(b"\x1b[?1049l")[-1]
    assert "crash" in saved.read_text()


@pytest.mark.parametrize("shell_command", ["", "exec make --file={makefile}"])
def test_a_killed_terminal_leaves_no_process_behind(tmp_path: Path, shell_command: str):
    """The way of a closed window: the shell goes first, what is written goes nowhere.

    `make` stays, waits for the program that it started, and passes no signal on.
    """
    makefile = tmp_path / "Makefile"
    makefile.write_text(f".PHONY: tui\ntui:\n\t@{' '.join(COMMAND)}\n")
    shell_command = shell_command.format(makefile=makefile)
    tmux = Tmux(
        tmp_path / "socket", 80, 24, shell_command=shell_command, XDG_STATE_HOME=str(tmp_path)
    )
    tmux.wait_for("no leader yet")
    tmux.press("n", "K", "Space")
    tmux.wait_for("space pause")
    process = tmux.pid()
    tmux.kill()
    wait_until(lambda: not is_alive(process))
    assert len(list(tmp_path.rglob("recovery-*"))) == 1


def is_alive(process: int) -> bool:
    """Ask for the process, without doing anything to it."""
    with suppress(ProcessLookupError):
        os.kill(process, 0)
        return True
    return False


def test_a_closed_terminal_ends_the_tui_and_saves_the_run(running_tui: PtyApplication):
    os.close(running_tui.slave_fd)
    os.close(running_tui.master_fd)  # the window is gone: the kernel sends SIGHUP to nobody else
    running_tui.process.send_signal(signal.SIGHUP)
    assert running_tui.process.wait(TIMEOUT_S) == 129
    assert len(running_tui.recovery_files()) == 1


def test_a_terminal_closed_during_startup_ends_the_tui():
    script = (
        "import os, pty, time\n"
        "from learnetcd_tui.recovery import install_signal_handlers\n"
        "ours, theirs = pty.openpty()\n"
        "os.dup2(theirs, 0)\n"
        "os.close(ours)\n"
        "install_signal_handlers(None, lambda number: os._exit(128 + number), None)\n"
        "while True:\n"  # `signal.pause` misses a signal that arrives just before it blocks
        "    time.sleep(0.01)\n"
    )
    result = subprocess.run([sys.executable, "-c", script], timeout=TIMEOUT_S, check=False)
    assert result.returncode == 129


def test_drawing_on_a_closed_terminal_does_not_block():
    script = (
        "import os, pty, sys\n"
        "from textual.drivers._writer_thread import MAX_QUEUED_WRITES, WriterThread\n"
        "from learnetcd_tui.recovery import drop_lost_output\n"
        "ours, theirs = pty.openpty()\n"
        "os.dup2(theirs, 2)\n"
        "with drop_lost_output():\n"
        "    writer = WriterThread(sys.__stderr__)\n"
        "    writer.start()\n"
        "    os.close(ours)\n"
        "    for _ in range(3 * MAX_QUEUED_WRITES):\n"
        "        writer.write('x' * 100_000)\n"
        "    writer.stop()\n"
    )
    assert subprocess.call([sys.executable, "-c", script], timeout=TIMEOUT_S) == 0


def test_a_signal_ends_the_process_even_if_saving_fails():
    script = (
        "import os, signal\n"
        "from learnetcd_tui import recovery\n"
        "recovery.TIMEOUT_S = 0\n"
        "recovery.install_signal_handlers(lambda: 1 / 0, lambda number: None, None)\n"
        "os.kill(os.getpid(), signal.SIGTERM)\n"
        "while True:\n"
        "    signal.pause()\n"
    )
    result = subprocess.run([sys.executable, "-c", script], timeout=TIMEOUT_S, check=False)
    assert result.returncode == 143


def test_recovery_falls_back_to_the_temporary_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    in_the_way = tmp_path / "state"
    in_the_way.write_text("a file")
    (tmp_path / "elsewhere").mkdir()
    monkeypatch.setenv("XDG_STATE_HOME", str(in_the_way))
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "elsewhere"))
    session = Session.open()
    session.time_out(1)
    saved = write_recovery_file(session.save, ".recording")
    assert saved is not None
    assert saved.parent == tmp_path / "elsewhere"
    assert Session.load(saved).digest() == session.digest()


def test_an_internal_error_saves_the_run_and_exits_with_70(tmp_path: Path):
    script = (
        "from learnetcd.stepping.session.session import Session\n"
        "from learnetcd_tui.app.application import Application\n"
        "from learnetcd_tui.main import run_on_screen\n"
        "Application.toggle_theme = lambda self: 1 / 0\n"
        "raise SystemExit(run_on_screen(Session.open(), light=False))\n"
    )
    tui = PtyApplication(tmp_path, [sys.executable, "-c", script])
    tui.wait_for(b"no leader yet")
    os.write(tui.master_fd, b"nt")
    assert tui.wait_for_exit() == 70
    assert b"ZeroDivisionError" in tui.output
    assert len(tui.recovery_files()) == 1


# --- a slow terminal -----------------------------------------------------------------------------


def test_a_blocked_terminal_does_not_block_the_tui(monkeypatch: pytest.MonkeyPatch):
    """What happens meanwhile is drawn when it takes something again."""
    # Full for certain: a terminal's buffer is emptied behind our back.
    master_fd, slave_fd = os.pipe()
    os.set_blocking(slave_fd, False)
    with suppress(BlockingIOError):
        while True:
            os.write(slave_fd, b"x" * 4096)
    os.set_blocking(master_fd, False)

    async def scenario(user):
        monkeypatch.setattr("learnetcd_tui.terminal.TERMINAL", slave_fd)
        await user.type("n")
        step = user.app.controller.session.view().step
        assert step > 0
        assert " 0.00 s" in user.screen
        with suppress(BlockingIOError):
            while os.read(master_fd, 65536):
                pass
        await eventually(lambda: "candidate" in user.screen)

    try:
        use(Application(Controller(Session.open())), scenario)
    finally:
        os.close(master_fd)
        os.close(slave_fd)
