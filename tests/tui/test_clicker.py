"""A clicker has two keys that matter: page up and page down."""

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app.application import Application
from tests.tui.terminal_user import screen_after


def test_a_clicker_alone_plays_a_scene_to_its_end_at_80_columns():
    app = Application(Controller(Session.open("lost-vote", api="scene")), animates=False)
    app.controller.do("play", "lost-vote")
    view = app.controller.stage.view()
    screen = screen_after(app, *["pagedown"] * (len(view.stops) - 1 - view.number), size=(80, 24))
    assert "Two leaders were elected" in screen
    assert app.controller.session.view().step == app.controller.session.view().length
