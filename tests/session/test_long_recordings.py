"""A long recording is shown at once, and played while its user looks around."""

import pytest

from learnetcd.session import session as module
from learnetcd.session.controller.controller import Controller
from learnetcd.session.session import Session
from learnetcd.simulator import timeline


@pytest.fixture
def recording(monkeypatch):
    """A run that counts as a long one here."""
    led = Session.open("first-leader")
    for number in range(40):
        led.put(2, "x", str(number))
        led.advance(500)
    monkeypatch.setattr(module, "AT_ONCE", 100)
    monkeypatch.setattr(module, "SLICE", 100)
    return led.recording()


def opened_whole(controller):
    """Its progress, until the recording was played."""
    progress = []
    while controller.is_opening:
        progress.append(controller.view_state().opening)
        controller.play_on()
    return progress


def test_it_is_shown_at_its_start_and_goes_to_its_end_when_that_is_there(recording):
    controller = Controller(Session.of(recording, is_patient=False))
    assert controller.session.view().step == 0
    progress = opened_whole(controller)
    assert len(progress) > 2
    assert progress == sorted(progress, key=lambda words: int(words.split("%")[0]))
    assert controller.session.view().step == len(recording.decisions)
    assert controller.view_state().opening == ""
    patient = Session.of(recording)
    assert controller.session.digest() == patient.digest()
    assert controller.session.landmarks() == patient.landmarks()
    assert not controller.session.unsaved


def test_an_act_meanwhile_keeps_the_user_there_and_is_a_branch(recording):
    controller = Controller(Session.of(recording, is_patient=False))
    controller.do("seek", "50")
    controller.do("crash", "")
    step = controller.session.view().step
    opened_whole(controller)
    assert controller.session.view().step == step
    assert [branch.name for branch in controller.session.branches()] == ["main", "crash at 50"]
    controller.do("branch", "main")
    controller.do("last")
    assert controller.session.digest() == Session.of(recording).digest()


def test_a_step_that_is_not_there_yet_is_gone_to_when_it_is(recording):
    controller = Controller(Session.of(recording, is_patient=False))
    there = len(recording.decisions) - 5
    controller.do("seek", str(there))
    assert controller.session.view().step == 0
    opened_whole(controller)
    assert controller.session.view().step == there


def test_a_very_long_run_keeps_fewer_frames_and_the_same_worlds(recording, monkeypatch):
    monkeypatch.setattr(timeline, "FRAME", 10)
    usual, _ = recording.follow()
    monkeypatch.setattr(timeline, "MOST_FRAMES", 5)
    sparing, _ = recording.follow()
    assert len(sparing._path.frames) <= 5 < len(usual._path.frames)
    for step in range(0, usual.length, 37):
        assert sparing.world_at(step).digest() == usual.world_at(step).digest()
