"""Applications for tests, and snapshots of the words on their screens."""

from pathlib import Path

from learnetcd.cli import build_parser
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from learnetcd_tui.saved_state import Preferences
from learnetcd_tui.tiny import open_tiny
from tests.support.stored import assert_stored

SNAPSHOTS = Path(__file__).parent / "snapshots"

SMALL = (80, 24)
LARGE = (120, 40)

ELECTION = ("right",) * 6
"""The keys after which S2 leads the default cluster, and every member has committed its no-op."""


def new_app(session=None, **options):
    """The TUI without animation, by default on the cluster of `learnetcd tui --full`."""
    controller = Controller(session or Session(new_cluster()))
    return Application(controller, **{"animates": False} | options)


def tiny_app(*options, is_new=False):
    """What `learnetcd tui` opens with these options, without animation."""
    run, build = open_tiny(build_parser().parse_args(["tui", *options]))
    return build(run, animates=False, preferences=Preferences() if is_new else None)


def scene_app(name, **options):
    """The TUI on a scene whose run is recorded ahead."""
    return new_app(Stage.open(name, api="scene").session, **options)


def assert_looks_like(name: str, text: str) -> None:
    assert_stored(SNAPSHOTS / f"{name}.txt", text)
