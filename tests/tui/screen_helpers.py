"""Applications for tests, and snapshots of the words on their screens."""

from pathlib import Path

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.support.stored import assert_stored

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
    assert_stored(SNAPSHOTS / f"{name}.txt", text)
