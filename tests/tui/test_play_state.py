"""The state machine of Play."""

import pytest

from learnetcd_tui.players.play_state import Play, PlayState


def play_after(*events):
    play = Play()
    for event in events:
        play.handle(event)
    return play


@pytest.mark.parametrize(
    ("events", "state"),
    [
        (("wait", "resume"), PlayState.PAUSED),
        (("start", "wait"), PlayState.WAITING),
        (("start", "wait", "resume"), PlayState.PLAYING),
        (("start", "wait", "pause", "resume"), PlayState.PAUSED),
    ],
)
def test_closing_a_dialog_resumes_only_what_was_waiting(events, state):
    assert play_after(*events).state is state


@pytest.mark.parametrize("events", [(), ("start",)])
def test_an_action_neither_pauses_nor_starts_play_even_if_it_is_nested_or_fails(events):
    play = play_after(*events)
    before = play.state

    def act():
        with play.acting():
            with play.acting():
                play.handle("pause")
            play.handle("pause")
            raise KeyError

    with pytest.raises(KeyError):
        act()
    assert play.state is before
