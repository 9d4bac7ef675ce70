"""What the screen says when a user leaves the prepared scenes, at 80 columns."""

import re

import pytest

from learnetcd.stepping.stage.reasons import restarts
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd_tui.app.run_application import RunApplication
from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import screen_after, use

PUT = ("P", "enter")
WRITTEN = (*ELECTION, *PUT, *["right"] * 4)
SLOW_INSIDE = (*WRITTEN, "/slow applier", "enter", "tab")


def tiny_app():
    return RunApplication(open_run(), animates=False)


def test_a_restart_says_how_etcd_differs_and_still_offers_the_recovery():
    screen = screen_after(new_app(), *WRITTEN, "K", "U", size=SMALL)
    assert restarts.SAVED_BOTH in screen
    assert "tab Inside" in screen


def test_why_is_wrapped_again_when_its_border_returns():
    async def scenario(user):
        await user.type(*WRITTEN, "tab", "K", "U", "right", "?")
        await user.type("?")
        words = " ".join(user.screen.replace("│", " ").split())
        assert user.app.controller.boxes.view().beat.why in words
        assert user.screen.count("1-3: member") == 1

    use(new_app(), scenario, SMALL)


def test_a_read_that_overtakes_a_commit_says_why_it_may():
    async def scenario(user):
        await user.type(*SLOW_INSIDE, *PUT, "G", "enter")
        assert "a read index: the last entry" in user.screen
        await user.type("right", "right", "?", "?")  # in Inside, Code comes before Why
        assert "responds to get x: x=1" in user.screen
        assert "The read arrived before x=2 was committed" in user.screen

    use(new_app(), scenario, SMALL)


def test_a_read_does_not_proceed_once_its_client_has_gone():
    timeout = (*ELECTION, "1", "K", "3", "K", "escape", "G", "enter", *["right"] * 4)
    screen = screen_after(new_app(), *timeout, "U", "U", "right", "right", size=SMALL)
    assert "whose client has stopped waiting" in screen


@pytest.mark.parametrize("make_app", [new_app, tiny_app])
@pytest.mark.parametrize(("first", "last"), ["13", "31"])
def test_a_restart_undoes_the_last_crash(make_app, first, last):
    screen = screen_after(make_app(), first, "K", last, "K", "escape", "U", size=SMALL)
    assert f"S{last} restarts" in screen


@pytest.mark.parametrize("keys", [(), ("tab", *["right"] * 9)])
def test_an_idle_cluster_suggests_nothing_beside_an_instruction(keys):
    screen = screen_after(new_app(is_new=True), *WRITTEN, *keys, *["right"] * 3, size=SMALL)
    assert "Nothing more will happen" in screen
    assert "← to rewind" in screen
    assert "Try" not in screen


def test_the_map_counts_the_requests_that_it_has_no_room_for():
    screen = screen_after(new_app(), *SLOW_INSIDE, *PUT * 6, "G", "enter", *PUT, size=SMALL)
    picture = "\n".join(screen.splitlines()[:-3])
    requests = re.findall(r"^ │ (put x=\d|get x) ", picture, re.MULTILINE)
    assert requests == ["put x=8", "put x=6", "put x=7", "get x"]  # the wires end at the first
    waits = re.findall(r"(put x=\d|get x) waits for (a read index|a majority) +│", picture)
    assert waits == [("get x", "a read index"), ("put x=8", "a majority")]
    assert re.findall(r"\+(\d+) more", picture) == ["6", "4"]  # of the eight waits and requests


def test_a_search_for_etcds_rules_leads_to_the_profiles():
    assert "etcd-3.5" in screen_after(new_app(), "/etcd rules", "enter", size=SMALL)
