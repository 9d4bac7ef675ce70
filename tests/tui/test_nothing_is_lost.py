"""The user's own run stays as a branch, whatever is opened, played or tried."""

from pathlib import Path

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.tui.screen_helpers import new_app
from tests.tui.terminal_user import use


def branches(app: Application) -> list[str]:
    """The names of all branches."""
    return [branch.name for branch in app.controller.session.branches()]


def test_switching_scenes_keeps_the_run_as_a_branch_and_can_be_undone():
    async def scenario(user):
        view = user.app.controller.session.view
        await user.type("nnS", "cut-l", "enter")
        assert view().scene == "cut-leader"
        assert branches(user.app) == ["main", "cut-leader"]
        await user.type("z")
        assert view().scene == ""
        assert view().step > 0
        await user.type("y", "B", "main", "enter", "enter")
        assert view().scene == ""

    use(new_app(), scenario)


def test_a_script_plays_on_its_own_branch():
    async def scenario(user):
        await user.type("n1Kr")
        assert branches(user.app) == ["main", "one-write"]
        await user.type("z")
        assert not user.app.controller.session.view().members[0].alive

    use(new_app(Session.open("one-write", api="scene")), scenario)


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
    async def scenario(user):
        await user.type("5S", "cut-l", "enter")
        assert "K crash S1" in user.screen
        await user.type("z5yK")
        assert "S1 crashes" in user.screen

    use(new_app(Session.open(members=5)), scenario)
