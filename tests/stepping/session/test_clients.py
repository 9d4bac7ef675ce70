"""Clients in a session: times to live and watches, in pictures and in explanations."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.explain.subjects import Subject
from learnetcd.stepping.session.session import Session


@pytest.fixture
def elected():
    session = Session.open("cut-leader")
    session.act("heal")
    session.act("settle")
    return session


def outcome_and_result(session, number):
    (client,) = [client for client in session.view().clients if client.id == number]
    return client.outcome, client.result


def test_a_watcher_is_shown_with_its_events(elected):
    watcher = elected.watch(1, "x", stream=True)
    assert outcome_and_result(elected, watcher) == ("watching", "")
    elected.put(1, "x", "new", ttl=60)
    elected.act("settle")
    assert outcome_and_result(elected, watcher) == ("watching", "set x=new ttl 60")
    elected.cancel(watcher)
    assert outcome_and_result(elected, watcher) == ("ended", "set x=new ttl 60")


def test_cancelling_an_unknown_request_is_rejected(elected):
    with pytest.raises(UserError, match="There is no request c99"):
        elected.cancel(99)


def test_why_explains_whether_a_watcher_was_notified(elected):
    watcher = elected.watch(1, "x")
    why = elected.why(Subject.client(watcher))
    assert "no events. Status: watching." in why.title
    elected.put(1, "x", "new")
    elected.act("settle")
    assert "has received set x=new. Status: notified." in elected.why(Subject.client(watcher)).title
