"""No bytes that a terminal sends end an application, apart from the keys that quit."""

import os
import re
import signal
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from textual.drivers.linux_driver import LinuxDriver

from learnetcd_tui.composed_text import TextSplitter
from learnetcd_tui.console.editor import FileArea
from learnetcd_tui.terminal_app import TerminalApp
from tests.support.paths import ROOT
from tests.tui.terminal_user import key_events, use
from tests.tui.test_terminal import PtyApplication

NOT_UTF_8 = bytes(range(0x80, 0x100)) + b"\xed\xa0\x80" + b"\xf0\x9f"
"""Every byte outside ASCII, half of a surrogate pair, and a truncated character."""
CONTROLS = bytes(byte for byte in range(0x20) if byte not in b"\x03\x11\x1a\x1b")
"""All but Ctrl+C, Ctrl+Q, Ctrl+Z and Esc."""
BAD_SEQUENCES = b"\x1b[1114112u" + b"\x1b[55296u" + b"\x1b[97:65u" + b"\x1b[M\xff\xff\xff"
"""Keys beyond Unicode, with half a character and with an alternative; an old mouse report."""
PASTE = b"\x1b[200~ol\xe9\x00\x1b[201~"
EVERYTHING = NOT_UTF_8 + BAD_SEQUENCES + PASTE + CONTROLS


@pytest.fixture
def start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable]:
    monkeypatch.chdir(tmp_path)
    started: list[PtyApplication] = []

    def run(arguments: str) -> PtyApplication:
        command = [sys.executable, "-m", "learnetcd", *arguments.split()]
        started.append(PtyApplication(tmp_path, command))
        return started[-1]

    yield run
    for application in started:
        if application.process.poll() is None:  # it may have lent its terminal to a child
            os.killpg(application.process.pid, signal.SIGKILL)
        application.process.wait()
        os.close(application.master_fd)
        os.close(application.slave_fd)


def assert_quits_normally(application: PtyApplication) -> None:
    os.write(application.master_fd, b"\x11\x11")  # the second one skips saving
    assert application.wait_for_exit() == 0, application.output[-3000:]
    assert b"Traceback" not in application.output


def test_a_job_that_is_continued_after_the_tui_has_quit_leaves_the_terminal_alone(tmp_path: Path):
    program = (
        "import signal; from learnetcd_tui.terminal_app import TerminalApp\n"
        "class Quitter(TerminalApp):\n"
        "    def on_mount(self): self.exit()\n"
        "Quitter().run(); signal.raise_signal(signal.SIGCONT)"
    )
    application = PtyApplication(tmp_path, [sys.executable, "-c", program])
    assert application.wait_for_exit() == 0, application.output[-3000:]
    os.close(application.master_fd)
    os.close(application.slave_fd)


def composed(text: str) -> str:
    """What a terminal with the kitty protocol sends for the text of an input method."""
    return f"\x1b[0;;{':'.join(str(ord(character)) for character in text)}u"


@pytest.mark.parametrize("text", ["é", "분산 저장소", "分布式键值存储" * 30, "👨‍👩‍👧", "a=1;2;3:4"])
@pytest.mark.parametrize("read_size", [1, 7, 4096])
def test_composed_text_arrives_intact(text: str, read_size: int):
    data = f"{composed(text)}{text}{composed(text)}"
    splitter = TextSplitter()
    pieces = [splitter.feed(data[at : at + read_size]) for at in range(0, len(data), read_size)]
    assert "".join(key.character for key in key_events("".join(pieces))) == text * 3


def test_the_editor_keeps_the_spaces_and_joiners_of_other_scripts():
    text = "東京\u3000👩\u200d💻"

    async def scenario(user):
        area = FileArea("")
        await user.app.mount(area)
        user.app.set_focus(area)
        await user.type(text)
        return area.text

    assert use(TerminalApp(), scenario) == text


def test_an_invalid_byte_is_replaced_and_the_tui_goes_on(start: Callable):
    tui = start("tui --full")
    tui.wait_for(b"Tour")
    os.write(tui.master_fd, NOT_UTF_8 + BAD_SEQUENCES + PASTE + b"$put ol\xe9 1\r")
    tui.wait_for("put ol\ufffd 1".encode())
    os.write(tui.master_fd, f"put {composed('分布式键值存储')} 2\r".encode())
    tui.wait_for("put 分布式键值存储 2".encode())
    os.write(tui.master_fd, EVERYTHING + b"\x15still here")
    tui.wait_for(b"still here")
    assert_quits_normally(tui)


@pytest.mark.parametrize("arguments", ["class election --terminal", "class --notes"])
def test_a_lecture_survives_any_bytes(start: Callable, arguments: str):
    lecture = start(arguments)
    lecture.wait_for(b"\x1b[?2004h")  # the terminal is ready for input
    os.write(lecture.master_fd, EVERYTHING)
    assert_quits_normally(lecture)


def test_every_application_is_a_terminal_app():
    files = (
        file for folder in ("tui", "lectures", "lessons") for file in ROOT.glob(f"{folder}/**/*.py")
    )
    direct = [
        file.name
        for file in files
        if re.search(r"^class \w+(\[.*\])?\(App\b", file.read_text(), re.M)
    ]
    assert direct == ["terminal_app.py"]


def test_an_application_uses_textuals_driver_if_the_private_parser_is_renamed(monkeypatch):
    assert TerminalApp().driver_class is not LinuxDriver
    monkeypatch.delitem(sys.modules, "learnetcd_tui.tolerant_driver")
    monkeypatch.setitem(sys.modules, "textual._xterm_parser", None)
    assert TerminalApp().driver_class is LinuxDriver


def test_textual_reads_the_input_itself_if_a_private_method_is_renamed(monkeypatch):
    calls = []
    monkeypatch.setattr("learnetcd_tui.tolerant_driver.XTermParser", object)
    monkeypatch.setattr("learnetcd_tui.tolerant_driver.select", lambda *_: ([], [], []))
    monkeypatch.setattr(LinuxDriver, "run_input_thread", lambda self: calls.append(self))
    driver = object.__new__(TerminalApp().driver_class)
    driver.exit_event = threading.Event()
    driver.fileno = 0
    driver.run_input_thread()
    assert calls == [driver]
