"""What attached servers told is gone through again, and nothing else is done with it."""

from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.session.controller.controller import ACTS, Controller
from learnetcd.session.real import remote_events
from learnetcd.session.real.attached_replay import AttachedReplay
from learnetcd.session.real.member_status import never_seen
from learnetcd.session.real.read_only import Look
from learnetcd.session.real.remote_events import RemoteEvents
from learnetcd.session.session import Grain


def replay(sentences: int = 6, looks: tuple[int, ...] = (1, 3, 5)) -> AttachedReplay:
    """Sentences of which each third is a landmark; each look shows its own step as the term."""
    story = RemoteEvents()
    for number in range(1, sentences + 1):
        said = {"kind": "LogWritten", "sentence": f"{number}", "landmark": number % 3 == 0}
        story.take({**said, "at_ms": 10 * number, "fields": {}}, "S1", 1)
    return AttachedReplay(story, [Look(step, (seen(step),), ()) for step in looks])


def seen(step: int):
    return replace(never_seen(1), term=step, role="leader", alive=True)


def here(session: AttachedReplay) -> tuple[int, int, int]:
    """Where we stand: the sentence, its time, the look."""
    view = session.view()
    return view.step, view.now_ms, view.members[0].term


def test_at_each_sentence_one_sees_the_last_look_before_it():
    session = replay()
    assert here(session) == (6, 60, 5)
    for expected in ((5, 50, 5), (4, 40, 3), (3, 30, 3), (2, 20, 1), (1, 10, 1), (1, 10, 1)):
        session.back()
        assert here(session) == expected
    session.forward()
    assert here(session) == (2, 20, 1)
    assert session.state_lines() == ("S1 leader t1 c0 a0",)


def test_marks_and_ends_can_be_gone_to():
    session = replay()
    session.back(Grain.CHANGE)
    assert here(session)[0] == 3
    session.back(Grain.CHANGE)
    assert here(session)[0] == 1
    session.forward(Grain.CHANGE)
    assert here(session)[0] == 3
    session.forward(Grain.CHANGE)
    session.forward(Grain.CHANGE)
    assert here(session)[0] == 6
    session.seek(0)
    assert here(session)[0] == 1
    with pytest.raises(UserError, match="There is no event 7: the last one is 6"):
        session.seek(7)


def test_it_begins_with_the_first_sentence_and_the_first_look_that_are_known(monkeypatch):
    later = replay(looks=(4, 5))
    assert here(later) == (6, 60, 5)
    later.seek(0)
    assert here(later)[0] == 4
    monkeypatch.setattr(remote_events, "MOST_STEPS", 2)
    later = replay()
    later.seek(0)
    assert here(later) == (5, 50, 5)


def test_left_alone_it_tells_ten_sentences_a_second():
    session = replay()
    session.seek(1)
    session.advance(250)
    assert here(session)[0] == 3
    session.advance(50)
    assert here(session)[0] == 4
    session.advance(10_000)
    assert here(session)[0] == 6


def test_the_one_thing_that_can_happen_next_is_the_next_sentence():
    session = replay()
    assert "the last event" in session.choices()[0].text
    session.back()
    session.choose(session.choices()[0])
    assert here(session)[0] == 6


def test_what_goes_beyond_what_was_told_is_one_sentence():
    session = replay()
    with pytest.raises(UserError, match="has only events and status reports"):
        session.full()
    controller = Controller(session)
    for act, words in (
        *(("why", ""), ("crash", ""), ("put", "x=1"), ("save", "nowhere"), ("until", "leader")),
        *(("undo", ""), ("more", "hold synced"), ("more", "open synced"), ("export", "share.code")),
    ):
        controller.do(act, words)
        assert "has only events and status reports" in controller.notice, (act, words)


def test_no_key_of_the_screen_is_a_mistake(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    controller = Controller(session := replay())
    for words in ("", "x=1", "1|23", "hold synced", "leader", "1"):
        for act in ACTS:
            controller.do(act, words)
            controller.view_state()
            controller.begin(session)
    assert list(tmp_path.iterdir()) == []
