"""A long recording is shown at once, and played while its user looks around."""

import pytest

from learnetcd.stepping.session import session as module
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import timeline
from learnetcd.views.controller.controller import Controller


@pytest.fixture
def recording(monkeypatch):
    """A run that counts as a long one here."""
    session = Session.open("first-leader")
    for number in range(40):
        session.put(2, "x", str(number))
        session.advance(500)
    monkeypatch.setattr(module, "INITIAL_REPLAY_STEPS", 100)
    monkeypatch.setattr(module, "SLICE_STEPS", 100)
    return session.recording()


def finish_loading(controller):
    """Its progress, until the recording was played."""
    progress = []
    while controller.is_loading:
        progress.append(controller.loading_progress)
        controller.continue_loading()
    return progress


def test_a_long_recording_opens_at_its_start_and_jumps_to_its_end_when_loaded(recording):
    controller = Controller(Session.of(recording, replay_all=False))
    assert controller.session.view().step == 0
    progress = finish_loading(controller)
    assert len(progress) > 2
    assert progress == sorted(progress, key=lambda text: int(text.split("%")[0]))
    assert controller.session.view().step == len(recording.decisions)
    assert controller.loading_progress == ""
    fully_loaded = Session.of(recording)
    assert controller.session.digest() == fully_loaded.digest()
    assert controller.session.landmarks() == fully_loaded.landmarks()
    assert not controller.session.unsaved


def test_an_action_during_loading_keeps_the_position_and_branches(recording):
    controller = Controller(Session.of(recording, replay_all=False))
    controller.do("seek", "50")
    controller.do("crash", "")
    step = controller.session.view().step
    finish_loading(controller)
    assert controller.session.view().step == step
    assert [branch.name for branch in controller.session.branches()] == ["main", "crash at 50"]
    controller.do("branch", "main")
    controller.do("last")
    assert controller.session.digest() == Session.of(recording).digest()


def test_a_seek_during_loading_happens_once_the_step_is_loaded(recording):
    controller = Controller(Session.of(recording, replay_all=False))
    target = len(recording.decisions) - 5
    controller.do("seek", str(target))
    assert controller.session.view().step == 0
    finish_loading(controller)
    assert controller.session.view().step == target


def test_a_very_long_run_keeps_fewer_frames_and_the_same_worlds(recording, monkeypatch):
    monkeypatch.setattr(timeline, "FRAME_INTERVAL", 10)
    default, _ = recording.play_until_divergence()
    monkeypatch.setattr(timeline, "MAX_FRAMES", 5)
    sparse, _ = recording.play_until_divergence()
    assert len(sparse._segment.frames) <= 5 < len(default._segment.frames)
    for step in range(0, default.length, 37):
        assert sparse.world_at(step).digest() == default.world_at(step).digest()
