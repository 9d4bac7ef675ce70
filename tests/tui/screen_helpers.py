"""Applications for tests, and snapshots of the words on their screens.

LEARNETCD_UPDATE_SNAPSHOTS=1 python -m pytest tests/tui     rewrites them; review the diff
"""

import difflib
import os
from pathlib import Path

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app import Application

SNAPSHOTS = Path(__file__).parent / "snapshots"

SMALL = (80, 24)
LARGE = (120, 40)

ELECTION = ("right",) * 6
"""The keys after which S2 leads the default cluster, and every member has committed its no-op."""


def new_app(session=None, **options):
    """The TUI without animation, by default on the cluster of `learnetcd tui`."""
    controller = Controller(session or Session(new_cluster()))
    return Application(controller, **{"animates": False} | options)


def scene_app(name, **options):
    """The TUI on a scene whose run is recorded ahead."""
    return new_app(Stage.open(name, api="scene").session, **options)


def assert_looks_like(name: str, text: str) -> None:
    """Compare with the stored text, or store it."""
    file = SNAPSHOTS / f"{name}.txt"
    if os.environ.get("LEARNETCD_UPDATE_SNAPSHOTS"):
        file.write_text(text, encoding="utf-8")
    stored = file.read_text(encoding="utf-8") if file.exists() else ""
    difference = difflib.unified_diff(
        stored.splitlines(), text.splitlines(), "stored", "now", lineterm=""
    )
    assert stored == text, "\n".join(difference)
