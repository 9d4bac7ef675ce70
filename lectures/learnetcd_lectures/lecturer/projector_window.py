"""The projector's window: opens the projector page in this machine's browser, and watches it.

window.open()
window.state        "opening", then "connected"; later perhaps "closed"
"""

import html
import os
import subprocess
import sys
import threading
import time
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Literal

from learnetcd_lectures.room import Projectors
from learnetcd_lessons.jupyter.lab_server import has_snap_browser, is_wsl
from learnetcd_lessons.jupyter.snap_browser import BROWSER_START_S

CONNECT_TIMEOUT_S = 15
"""How long a browser may take to start and load the page."""
RECONNECT_S = 3
"""How long an open page may take to find a restarted lecture."""

OPEN_URL = "import sys, webbrowser; sys.exit(not webbrowser.open(sys.argv[1]))"
REDIRECT_PAGE = """<!doctype html>
<meta http-equiv="refresh" content="0; url={address}">
<a href="{address}">Open the projector page</a>
"""

State = Literal["unused", "opening", "failed", "connected", "closed"]


def has_desktop(environment: Mapping[str, str] = os.environ, platform: str = sys.platform) -> bool:
    """Whether a browser would open in front of the user."""
    # With a driver such as textual-serve's, the terminal itself is somewhere else.
    if any(environment.get(name) for name in ("SSH_CONNECTION", "SSH_TTY", "TEXTUAL_DRIVER")):
        return False
    if platform in ("darwin", "win32"):
        return True
    return bool(environment.get("DISPLAY") or environment.get("WAYLAND_DISPLAY"))


class ProjectorWindow:
    """The projector page, as far as the lecture can tell."""

    def __init__(self, address: str, projectors: Projectors) -> None:
        self.address = address
        self._projectors = projectors
        self._has_connected = False
        self._deadline: float | None = None
        """When to stop expecting the page that is being opened."""

    @property
    def state(self) -> State:
        """What has become of the page."""
        if self._projectors.is_connected:
            self._has_connected = True
            self._deadline = None
            return "connected"
        if self._deadline is not None and time.monotonic() < self._deadline:
            return "opening"
        if self._has_connected:
            return "closed"
        return "unused" if self._deadline is None else "failed"

    def open(self, *, may_be_open: bool = False) -> None:
        """Start a browser in the background, unless a page that `may_be_open` reconnects."""
        self._deadline = time.monotonic() + CONNECT_TIMEOUT_S
        threading.Thread(target=self._start_browser, args=(may_be_open,), daemon=True).start()

    def _start_browser(self, may_be_open: bool) -> None:
        if may_be_open:
            time.sleep(RECONNECT_S)
            if self._projectors.is_connected:
                return
        with ExitStack() as cleanup:
            if _open_in_browser(_private_redirect(self.address, cleanup)):
                time.sleep(BROWSER_START_S)
            else:
                self._deadline = time.monotonic()


def _private_redirect(address: str, cleanup: ExitStack) -> str:
    """Return the URL of a file that leads to an address, or the address if no file would work.

    The address has the lecturer's secret, and other users can read the browser's command line.
    """
    if is_wsl():
        return address
    parent = Path.home() if has_snap_browser() else None
    try:
        folder = TemporaryDirectory(prefix="open-learnetcd-class-", dir=parent)
        page = Path(cleanup.enter_context(folder)) / "projector.html"
        page.write_text(REDIRECT_PAGE.format(address=html.escape(address)), encoding="utf-8")
    except OSError:
        return address
    return page.as_uri()


def _open_in_browser(address: str) -> bool:
    """Use another process, so that the browser neither prints on our terminal nor ends with it."""
    # With TERM, `webbrowser` falls back to text browsers such as lynx.
    environment = {name: value for name, value in os.environ.items() if name != "TERM"}
    try:
        code = subprocess.call(
            [sys.executable, "-I", "-c", OPEN_URL, address],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env=environment,
            start_new_session=True,
        )
    except OSError:
        return False
    return code == 0
