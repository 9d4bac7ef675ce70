"""The etcdctl prompt under the stage's picture."""

import pytest
from screen_helpers import NAMED_KEYS, play, screen_text
from textual import events

from learnetcd.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd_tui.app import Application


def open_app(*, stage=True, animates=False):
    return Application(Controller(Session.open(api="v3")), stage=stage, animates=animates)


def keys_of(text):
    names = NAMED_KEYS | {"\n": "enter", "\t": "tab"}
    return [names.get(character, character) for character in text]


@pytest.mark.parametrize("size", [(60, 16), (80, 24), (120, 40)])
def test_the_output_and_its_effect_are_both_visible(size):
    text = play(open_app(), *keys_of("$put color blue\nget color --rev=2\ncomp"), size=size)
    assert "You read color=blue" in text
    assert "revision" in text.partition("You read")[0]
    assert "\n color\n blue\n $ comp▏action" in text


def test_tab_completes_and_up_recalls():
    text = play(open_app(stage=False), *keys_of("$put color blue\nge\tc\t\n"), "up", "up")
    assert "$ get color\n color\n blue\n $ put color blue▏" in text


def test_ctrl_c_stops_a_job_and_escape_returns_to_the_keys():
    app = open_app()
    text = play(app, *keys_of("$watch x\n"), "ctrl+c", "escape")
    assert app.controller.prompt.lines()[-1].text == "Stopped job 1: watch x"
    assert "$ etcdctl" in text.splitlines()[-1]


def test_pasted_lines_run_in_order():
    app = open_app()

    async def paste(pilot):
        app.on_paste(events.Paste("txn <<EOF\n\nput x 1\n\n\nEOF\n"))

    assert "SUCCESS" in play(app, "dollar_sign", then=paste)


def test_a_put_at_an_isolated_leader_is_seen_waiting_before_its_error():
    app, screens = open_app(animates=True), []
    app.ui.tick_stage = lambda seconds: False  # only this test lets the stage's time pass

    async def watch_replay(pilot):
        for _ in range(4):
            await pilot.pause()
            screens.append(screen_text(app))
            app.ui.player.tick(60)
            app.draw()

    play(app, *keys_of("$put x 1\ncut 2|13\nput x 2\n"), then=watch_replay)
    assert "waiting for S2" in screens[0]
    assert "deadline exceeded" not in screens[0]
    assert "deadline exceeded" in screens[-1]


def test_the_first_keys_write_a_key_that_etcdctl_reads_before_and_after_a_crash():
    app = open_app()
    write = ["P", "enter", *["right"] * 4]
    text = play(app, *write, *keys_of("$get x\n"), "escape", "K", *keys_of("$get x\n"))
    output = [line.text for line in app.controller.prompt.lines() if line.kind == "output"]
    assert output == ["x", "1", "x", "1"]
    assert "LEADER" in text
    assert "crashed" in text
