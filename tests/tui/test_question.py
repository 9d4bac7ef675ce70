"""A one-line prompt has its question beside its input, and buttons for the mouse."""

import pytest

from tests.tui.screen_helpers import ELECTION, LARGE, new_app
from tests.tui.terminal_user import use


@pytest.mark.parametrize("size", [(60, 16), LARGE])
def test_the_mouse_cancels_and_confirms(size):
    async def scenario(user):
        session = user.app.controller.session
        await user.type(*ELECTION, "P")
        assert "just Enter for x=1" in user.screen
        await user.type("a=1")
        assert "put at S2: a=1" in user.screen.splitlines()[-1]
        await user.click("cancel")
        assert user.app.question is None
        assert not session.view().clients
        await user.type("P", "b=2")
        await user.click("OK")
        assert "b=2" in session.view().clients[0].text

    use(new_app(), scenario, size)


def test_a_click_on_a_key_in_a_dialogs_border_presses_it():
    async def scenario(user):
        await user.type("/", "crash S3")
        await user.click("do it")
        assert not user.app.controller.session.view().members[2].alive

    use(new_app(), scenario)
