"""A clicker has two keys that matter: page up and page down."""

from screen_helpers import play

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application


def test_a_clicker_alone_plays_a_lecture_to_its_end_at_80_columns():
    app = Application(Controller(Session.open("lost-vote", api="scene")))
    screen = play(app, "r", *["pagedown"] * 9, size=(80, 24))
    assert "VIOLATED: election safety" in screen
    assert app.controller.session.view().step == app.controller.session.view().length
