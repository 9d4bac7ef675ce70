"""Spans: each message has both its ends, and each member what became of it."""

from dataclasses import asdict

import pytest
import yaml

from learnetcd.errors import UserError
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.simulator.setup import Setup


def election() -> Session:
    session = Session.open()
    session.time_out(1)
    session.run_until("quiet")
    return session


def test_a_message_has_both_its_send_and_its_delivery_step():
    span = election().span(1, 12)
    request = span.messages[0]
    assert (request.link, request.label, request.sent_step, request.fate) == (
        (1, 2),
        "RequestVote",
        1,
        "delivered",
    )
    arrived = next(step for step in span.steps if step.step == request.ended_step)
    assert (arrived.member, arrived.cause, arrived.at_ms) == (2, 1, request.ended_ms)


def test_every_message_has_a_unique_id(make_random_session):
    session = make_random_session(3, 120)
    span = session.span(1, session.view().length)
    names = [(message.link, message.number, message.copy_number) for message in span.messages]
    assert len(names) == len(set(names)) > 20


def test_a_span_includes_messages_in_flight_throughout_it():
    session = election()
    full = session.span(1, session.view().length)
    late = next(message for message in full.messages if message.ended_step - message.sent_step > 2)
    part = session.span(late.sent_step + 1, late.ended_step - 1)
    same = next(
        message
        for message in part.messages
        if (message.link, message.number) == (late.link, late.number)
    )
    assert (same.sent_step, same.ended_step, same.fate) == (late.sent_step, 0, "on its way")


def test_a_message_is_lost_at_a_cut_and_at_a_dead_member():
    session = election()
    before = session.view().length
    session.cut("1|23")
    session.crash(3)
    session.put(1, "x", "1")
    session.advance(90)
    span = session.span(before + 1, session.view().length)
    assert {message.fate for message in span.messages if message.link[0] == 1} == {"lost"}
    assert [label.text for label in span.signs][:3] == ["cut 1|23", "crash", "c1 put x=1"]


def test_roles_commits_and_clients_get_labels():
    session = election()
    session.put(1, "x", "1")
    session.run_until("quiet")
    labels = [(label.member, label.text) for label in session.span(1, session.view().length).signs]
    expected = [(1, "C t1"), (1, "L t1"), (1, "c1 put x=1"), (1, "commit 1"), (1, "c1 done")]
    assert [label for label in labels if label in expected] == expected


def test_a_read_is_labeled_with_its_result():
    session = Session.open("non-monotonic-reads")
    for command in session.script():
        session.act(command)
    labels = [label.text for label in session.span(1, session.view().length).signs]
    assert [label for label in labels if label.startswith(("c2", "c3"))] == [
        *("c2 get x", "c2 done x=1"),
        *("c3 get x", "c3 rejected 100"),
    ]


def test_watches_are_labeled_with_new_events_past_events_and_rejections():
    session = Session(start_history(Setup(members=(1,), knobs=(("kept_events", 2),)), Origin()))
    for command in ("elect S1", "watch S1 x", "put S1 x=1", "put S1 y=1", "delete S1 x"):
        session.act(command)
    session.act("watch S1 x since:2")
    session.act("watch S1 x since:1")
    labels = [label.text for label in session.span(1, session.view().length).signs]
    assert [label for label in labels if label.startswith(("c1", "c5", "c6"))] == [
        *("c1 watch x", "c1 event x=1"),
        *("c5 watch x ≥2", "c5 event -x"),
        *("c6 watch x ≥1", "c6 rejected 401"),
    ]


def test_a_v3_watch_gets_a_label_for_each_event():
    session = Session.open(members=1)
    for command in ("elect S1", "v3 put S1 x=1", "v3 put S1 x=2", "v3 watch S1 x revision:2"):
        session.act(command)
    session.act("v3 compact S1 3")
    session.act("v3 watch S1 x revision:2")
    labels = [label.text for label in session.span(1, session.view().length).signs]
    assert [
        label for label in labels if label in ("c3 event x=1", "c3 event x=2", "c5 too late")
    ] == [
        "c3 event x=1",
        "c3 event x=2",
        "c5 too late",
    ]


def test_building_a_span_does_not_move_the_session():
    session = election()
    session.back(StepSize.MESSAGE)
    step, digest = session.view().step, session.digest()
    session.span(1, session.view().length)
    assert (session.view().step, session.digest()) == (step, digest)


@pytest.mark.parametrize("ends", [(0, 3), (4, 3), (1, 999)])
def test_out_of_range_steps_are_rejected(ends: tuple[int, int]):
    with pytest.raises(UserError, match=r"Steps \d+ to \d+ are out of range: main has"):
        election().span(*ends)


def test_a_run_without_a_step_has_no_span():
    with pytest.raises(UserError, match="nothing to draw"):
        Session.open().span(1, 1)


@pytest.mark.parametrize("api", ["v2", "v3"])
def test_views_hold_only_plain_strings(api):
    session = election()
    session.put(1, "x", "1", api=api)
    session.run_until("quiet")
    session.get(1, "x", api=api)
    session.run_until("quiet")
    view = session.view()
    member = view.members[0]
    span = session.span(1, view.length)
    assert "put x=1" in yaml.safe_dump(asdict(span))
    assert "x" in [marker.text_with_parts.key for marker in span.signs]
    others = [*view.clients, *member.entries(1, 9), *member.records(9)]
    others += [*session.narration(1, view.length), *session.landmarks()]
    values = [value for other in others for value in asdict(other).values()]
    assert {type(value) for value in values if isinstance(value, str)} == {str}
