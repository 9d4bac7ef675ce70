"""The terminal application in a real browser, behind `textual-serve`."""

import subprocess
import sys
from collections.abc import Iterator

import pytest
from playwright.sync_api import Page

from tests.lab.conftest import PAGE_ERRORS, free_port, stop
from tests.lab.jupyter_processes import wait_until_responding
from tests.lab.test_lab import save_screenshot

SERVER_CODE = "from textual_serve.server import Server; Server({!r}, '127.0.0.1', {}).serve()"


@pytest.fixture
def address() -> Iterator[str]:
    port = free_port()
    code = SERVER_CODE.format(f"{sys.executable} -m learnetcd tui", port)
    server = subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.DEVNULL)
    try:
        wait_until_responding(f"http://127.0.0.1:{port}/")
        yield f"http://127.0.0.1:{port}/"
    finally:
        stop(server)


def test_a_key_in_the_browser_steps_the_cluster(address: str, page: Page):
    drawn = bytearray()

    def keep(frame: bytes | str) -> None:
        if isinstance(frame, bytes):  # a `pong` is a text, and no drawing
            drawn.extend(frame)

    page.on("websocket", lambda socket: socket.on("framereceived", keep))
    with page.expect_websocket() as opened:
        page.goto(address)

    def wait_for(text: str) -> None:
        """Wait until these words have been drawn."""
        while text.encode() not in drawn:
            opened.value.wait_for_event("framereceived")

    wait_for("no leader yet")
    drawn.clear()
    page.locator("textarea").press("n")
    wait_for("candidate")
    save_screenshot(page, "screen")
    assert PAGE_ERRORS == []
