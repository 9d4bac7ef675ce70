"""What attached servers told is gone through again, and nothing else is done with it."""

from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.real import remote_events
from learnetcd.stepping.session.real.attached_replay import AttachedReplay
from learnetcd.stepping.session.real.member_status import placeholder_view
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.session import StepSize
from learnetcd.views.controller.controller import ACTIONS, Controller


def replay(sentences: int = 6) -> AttachedReplay:
    """Sentences of which each third is a landmark; each state has its own step as the term."""
    events = RemoteEvents()
    for number in range(1, sentences + 1):
        event = {"kind": "LogWritten", "sentence": f"{number}", "landmark": number % 3 == 0}
        events.add_event(
            {**event, "at_ms": 10 * number, "fields": {}}, "S1", 1, (member_view_at(number),)
        )
    return AttachedReplay(events)


def member_view_at(step: int):
    return replace(placeholder_view(1), term=step, role="leader", alive=True)


def position(session: AttachedReplay) -> tuple[int, int, int]:
    """Where we stand: the sentence, its time, the look."""
    view = session.view()
    return view.step, view.now_ms, view.members[0].term


def test_each_event_shows_the_state_after_it():
    session = replay()
    assert position(session) == (6, 60, 6)
    for expected in ((5, 50, 5), (4, 40, 4), (3, 30, 3), (2, 20, 2), (1, 10, 1), (1, 10, 1)):
        session.back()
        assert position(session) == expected
    session.forward()
    assert position(session) == (2, 20, 2)
    assert session.state_lines() == ("S1 leader t2 c0 a0",)


def test_replay_can_seek_to_landmarks_and_to_both_ends():
    session = replay()
    session.back(StepSize.CHANGE)
    assert position(session)[0] == 3
    session.back(StepSize.CHANGE)
    assert position(session)[0] == 1
    session.forward(StepSize.CHANGE)
    assert position(session)[0] == 3
    session.forward(StepSize.CHANGE)
    session.forward(StepSize.CHANGE)
    assert position(session)[0] == 6
    session.seek(0)
    assert position(session)[0] == 1
    with pytest.raises(UserError, match="There is no event 7: the last one is 6"):
        session.seek(7)


def test_replay_starts_at_the_first_retained_event(monkeypatch):
    monkeypatch.setattr(remote_events, "MAX_STEPS", 2)
    later = replay()
    later.seek(0)
    assert position(later) == (5, 50, 5)
    assert "first 4 events" in later.hint


def test_replay_plays_ten_events_per_second():
    session = replay()
    session.seek(1)
    session.advance(250)
    assert position(session)[0] == 3
    session.advance(50)
    assert position(session)[0] == 4
    session.advance(10_000)
    assert position(session)[0] == 6


def test_the_only_choice_is_the_next_event():
    session = replay()
    assert "the last event" in session.choices()[0].text
    session.back()
    session.choose(session.choices()[0])
    assert position(session)[0] == 6


def test_replay_rejects_actions_that_need_a_full_session():
    session = replay()
    with pytest.raises(UserError, match="has only events and status reports"):
        session.full()
    controller = Controller(session)
    for action, args in (
        *(("why", ""), ("crash", ""), ("put", "x=1"), ("save", "nowhere"), ("until", "leader")),
        *(("undo", ""), ("more", "hold synced"), ("more", "open synced"), ("export", "share.code")),
    ):
        controller.do(action, args)
        assert "has only events and status reports" in controller.notice, (action, args)


def test_no_tui_action_crashes_on_a_replay(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    controller = Controller(session := replay())
    for args in ("", "x=1", "1|23", "hold synced", "leader", "1"):
        for action in ACTIONS:
            controller.do(action, args)
            controller.stage.view()
            controller.set_session(session)
    assert list(tmp_path.iterdir()) == []
