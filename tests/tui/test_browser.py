"""The screen behind `textual-serve`, which starts it with pipes in the place of a terminal."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.waiting import TIMEOUT_S

DRIVER = {
    "TEXTUAL_DRIVER": "textual.drivers.web_driver:WebDriver",
    "TEXTUAL_COLOR_SYSTEM": "truecolor",
    "COLUMNS": "120",
    "ROWS": "40",
}


class Browser:
    """What `textual-serve` does for a browser: packets of a letter, a length and some bytes."""

    def __init__(self, state: Path, **extra_env: str) -> None:
        self.process = subprocess.Popen(
            [sys.executable, "-m", "learnetcd", "tui"],
            env={**os.environ, **DRIVER, "XDG_STATE_HOME": str(state), **extra_env},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
        )
        assert self.process.stdin is not None
        assert self.process.stdout is not None
        self.keys, self.drawn = self.process.stdin, self.process.stdout
        assert self.drawn.readline() == b"__GANGLION__\n"

    def wait_for(self, text: str) -> str:
        """Read until the screen draws these words; returns that drawing."""
        while header := self.drawn.read(5):
            drawing = self.drawn.read(int.from_bytes(header[1:], "big")).decode()
            if text in drawing:
                return drawing
        raise AssertionError(f"it ended before it drew {text!r}")

    def send(self, kind: bytes, data: bytes) -> None:
        self.keys.write(kind + len(data).to_bytes(4, "big") + data)
        self.keys.flush()


@pytest.fixture
def browser(tmp_path: Path) -> Iterator[Browser]:
    browser = Browser(tmp_path)
    yield browser
    browser.process.kill()
    browser.process.communicate()


def test_tui_runs_in_a_browser_and_closing_the_page_loses_nothing(browser: Browser, tmp_path: Path):
    browser.wait_for("Tour")
    browser.send(b"D", b"K")
    browser.wait_for("crashed")
    browser.send(b"M", json.dumps({"type": "quit"}).encode())
    _, stderr = browser.process.communicate(timeout=TIMEOUT_S)
    assert browser.process.returncode == 0
    (saved,) = (tmp_path / "learnetcd").glob("recovery-*")
    assert f"The run was saved to {saved}" in stderr.decode()


def test_without_color_roles_are_shown_by_their_names(tmp_path: Path):
    browser = Browser(tmp_path, NO_COLOR="1")
    try:
        browser.wait_for("Tour")
        browser.send(b"D", b"n")
        drawing = browser.wait_for("candidate")
        colours = re.findall(r"[34]8;2;(\d+);(\d+);(\d+)", drawing)
        assert colours
        assert all(len(set(colour)) == 1 for colour in colours), "greys alone"
    finally:
        browser.process.kill()
        browser.process.communicate()
