"""Two branches: what was different, and what a recording leaves out."""

from tests.tui.screen_helpers import ELECTION, SMALL, new_app, scene_app
from tests.tui.terminal_user import screen_after, use


def test_one_screen_shows_the_fork_the_logs_and_what_the_client_was_told():
    async def scenario(user):
        await user.type(*ELECTION, "P\r", *["right"] * 4, *["left"] * 4, "C\r", *["right"] * 12)
        position = user.app.controller.session.view().step
        await user.type("B\r")
        rows = user.screen.splitlines()
        for left, right in (
            ("A network partition", "save x=1 to disk"),
            ("x=1 ✗", "x=1 ✓"),
            ("no response", "✓ OK"),
        ):
            assert any(left in row[:40] and right in row[40:] for row in rows), user.screen
        await user.type("escape")
        assert user.app.controller.session.view().step == position
        for key in "wq":
            await user.type(key)
            assert "is saved, not the other one" in user.screen
            await user.type("escape")

    use(new_app(), scenario, SMALL)


def test_a_scene_goes_on_after_an_action_is_undone():
    def end_after(*keys):
        app = scene_app("cut-leader")
        beats = len(app.controller.stage.view().stops) - 1
        screen_after(app, *keys, *["right"] * beats)
        return app.controller.session.digest()

    assert end_after("K", "z") == end_after()


def test_stepping_back_does_not_bring_an_undone_crash_back():
    app = new_app()
    screen_after(app, *ELECTION, "K", "z", "left", "right", "right")
    assert all(member.alive for member in app.controller.session.view().members)
