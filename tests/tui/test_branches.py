"""Two branches: what was different, and what a recording leaves out."""

from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import use


def test_one_screen_shows_the_fork_the_logs_and_what_the_client_was_told():
    async def scenario(user):
        await user.type(*ELECTION, "P\r", *["right"] * 4, *["left"] * 4, "C\r", *["right"] * 12)
        position = user.app.controller.session.view().step
        await user.type("B\r")
        rows = user.screen.splitlines()
        for left, right in (
            ("A network partition", "write x=1 to disk"),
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
