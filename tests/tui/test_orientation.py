"""The title says where the user is, no news passes unseen, and the footer's keys work."""

from dataclasses import replace

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.target import Target
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.painters.title import draw_title
from tests.tui.screen_helpers import ELECTION, SMALL, new_app, scene_app
from tests.tui.terminal_user import use

WRITE = ("put S2 x=1", "settle")


def app_after(*commands, members=3):
    app = new_app(Session(new_cluster(default_setup(members))))
    for _ in ELECTION:
        app.player.next()
    for command in commands:
        app.player.run_command(command)
        assert not app.controller.was_rejected, app.controller.notice
    return app


def picture(app):
    return app.screen_state().view.picture


def test_keys_and_clicks_move_between_the_named_pictures():
    async def scenario(user):
        await user.click("Data")
        assert "needs a request" in user.screen
        await user.type("P\r", "shift+tab")
        assert user.screen.startswith("  Cluster  Inside  Logs [Data]")
        await user.click("Inside")
        assert user.screen.startswith("  Cluster [Inside] Logs  Data")
        await user.type("escape")
        assert user.screen.startswith(" [Cluster] Inside  Logs  Data")
        await user.type("K", "U")
        await user.type("shift+tab")
        assert user.screen.startswith("  Cluster [Inside] Logs  Data")

    use(app_after(), scenario, SMALL)


@pytest.mark.parametrize("width", [60, 80, 120])
@pytest.mark.parametrize("is_playing", [False, True])
def test_other_rules_and_a_fault_always_show(width, is_playing):
    state = replace(app_after("cut 2|13").screen_state(), is_playing=is_playing)
    assert width < 80 or len(draw_title(state, width)) == 1
    rows = draw_title(replace(state, view=replace(state.view, rules="etcd 3.5")), width)
    assert all(row.width <= width for row in rows)
    for text in ("[Cluster]", "etcd 3.5", "S2 | S1 S3"):
        assert any(text in row.text for row in rows)


@pytest.mark.parametrize("board", ["member", "store"])
@pytest.mark.parametrize("command", ["crash S1", "cut 2|13", "pause S2", "time out S3"])
def test_a_fault_or_an_election_returns_to_the_cluster(board, command):
    app = app_after(*WRITE)
    app.player.show_picture(board)
    assert picture(app) == board
    app.player.run_command(command)
    assert picture(app) == "raft"


def test_an_election_is_shown_from_its_timeout():
    app = app_after(*WRITE, "crash S2")
    app.player.show_picture("store")
    assert picture(app) == "store"
    app.player.next()
    assert (picture(app), app.screen_state().view.beat.kind) == ("raft", "timeout")


def test_typed_writes_show_the_data_again_after_a_fault():
    app = new_app()
    pictures = []
    for line in ("put x 1", "crash S1", "put x 2"):
        app.player.run_line(line)
        pictures.append(picture(app))
    assert pictures == ["store", "raft", "store"]


def test_a_scene_keeps_its_picture_through_a_fault():
    app = scene_app("v3-lock-lost")
    own = picture(app)
    app.player.run_command("crash S1")
    assert picture(app) == own != "raft"


@pytest.mark.parametrize(
    ("members", "commands", "selected", "name"),
    [
        (1, (), 0, "C"),
        (3, ("crash S1", "crash S2", "crash S3"), 0, "right"),
        (3, ("pause S1",), 1, "T"),
        (3, ("disk S3 full", *WRITE), 0, "U"),
    ],
)
def test_the_footer_leaves_out_a_key_that_would_be_refused(members, commands, selected, name):
    app = app_after(*commands, members=members)
    app.screen_state()
    if selected:
        app.player.select(Target("member", member=selected))
    assert name not in [key.name for key in app.screen_state().keys]
    key = app.player.prepare_key_defaults(KEYS_BY_NAME[name])
    app.player.do(key.action or "next_beat", key.argument)
    assert app.controller.was_rejected


def test_the_tiny_edition_offers_no_write_while_all_members_are_down():
    app = RunApplication(open_run())
    for _ in range(3):
        app.press("K")
    assert {key.name for key in app.screen_state().keys} & {"P", "K", "U"} == {"U"}
