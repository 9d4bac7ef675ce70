"""The user's own run stays as a branch, whatever is opened, played or tried."""

from pathlib import Path

from test_keys import new_app, press_keys

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application


def branches(app: Application) -> list[str]:
    """The names of all branches."""
    return [branch.name for branch in app.controller.session.branches()]


def test_switching_scenes_keeps_the_run_as_a_branch_and_can_be_undone():
    app = new_app()
    press_keys(app, 'n n S "cut-l" enter')
    assert app.controller.session.view().scene == "cut-leader"
    assert branches(app) == ["main", "cut-leader"]
    app = new_app()
    press_keys(app, 'n n S "cut-l" enter z')
    assert app.controller.session.view().scene == ""
    assert app.controller.session.view().step > 0
    app = new_app()
    press_keys(app, 'n n S "cut-l" enter B "main" enter enter')
    assert app.controller.session.view().scene == ""


def test_a_script_plays_on_its_own_branch():
    app = Application(Controller(Session.open("one-write", api="scene")))
    press_keys(app, "n K r")
    assert branches(app) == ["main", "one-write"]
    app = Application(Controller(Session.open("one-write", api="scene")))
    press_keys(app, "n 1 K r z")
    assert not app.controller.session.view().members[0].alive


def test_a_recording_opens_on_its_own_branch(tmp_path: Path):
    session = Session.open("cut-leader", api="scene")
    session.save(tmp_path / "cut.recording")
    controller = Controller(Session.open())
    controller.do("step")
    controller.do("load", str(tmp_path / "cut.recording"))
    assert controller.session.view().scene == "cut-leader"
    controller.do("undo")
    assert controller.session.view().scene == ""


def test_the_selection_stays_valid_on_a_branch_with_fewer_members():
    app = Application(Controller(Session.open(members=5)))
    screen = press_keys(app, '5 S "cut-l" enter')
    assert "▶S1" in screen
    app = Application(Controller(Session.open(members=5)))
    screen = press_keys(app, 'S "cut-l" enter z 5 y K', size=(120, 40))
    assert "▶S1" in screen
