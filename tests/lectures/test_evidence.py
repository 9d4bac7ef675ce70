"""A lecture's picture shows what its caption is about, and nothing that is over."""

from itertools import combinations

from learnetcd_lectures.lecture import parse
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import AnswerPart
from learnetcd_lectures.spoilers import LectureStage
from tests.lectures.helpers import start_presentation


def go_to_caption(lecture, words):
    captions = (getattr(part, "caption", "") for part in lecture.parts)
    lecture.go_to(next(at for at, caption in enumerate(captions) if words in caption))
    return shown_frame(lecture)


def shown_frame(lecture):
    if lecture.film:
        return lecture.film.beats[-1].after
    return LectureStage(lecture.controller.session.full(), lecture.spoilers).view().beat.after


def test_a_success_leaves_the_picture_after_its_step():
    lecture = start_presentation("election")
    assert go_to_caption(lecture, "commits a client's").client.state == "ok"
    assert go_to_caption(lecture, "isolates S2").client is None


def test_each_step_of_read_index_is_in_the_picture():
    lecture = start_presentation("raft-to-etcd")
    (lost,) = go_to_caption(lecture, "to S3 is lost").lost
    assert (lost.receiver, lost.label) == (3, "x=2")
    checks = go_to_caption(lecture, "that it still leads").messages
    assert [message.label for message in checks] == ["still leader?"] * 2
    (tally,) = go_to_caption(lecture, "makes a majority").meters
    assert (tally.kind, tally.yes) == ("read", (1, 2))
    frame = go_to_caption(lecture, "Cy keeps waiting")
    assert [message.label for message in frame.arrived] == ["read index 2"]
    assert frame.need_of(frame.client).read_index == 2
    assert [row.cells for row in frame.stores.rows] == [("x=2",), ("x=2",), ("x=1",)]
    assert "x=2" in [message.label for message in go_to_caption(lecture, "x=2 again").messages]


def test_a_response_cannot_be_mistaken_for_another():
    lecture = start_presentation("raft-to-etcd")
    assert not go_to_caption(lecture, "x=2 again").arrived  # `✗ rejected` would suggest the read
    (ack,) = go_to_caption(lecture, "Two of four").arrived
    assert ack.label == "ack x=2"


def test_the_split_vote_is_on_the_screen_when_its_question_is_answered():
    lecture = start_presentation("election")
    captions = [getattr(part, "caption", "") for part in lecture.parts]
    split = next(at for at, caption in enumerate(captions) if "This is a split vote" in caption)
    assert isinstance(lecture.parts[split + 1], AnswerPart)


def test_a_member_has_links_while_it_counts():
    lecture = start_presentation("raft-to-etcd")
    for words, members in [("now has four", {1, 2, 3, 4}), ("we promote it", {1, 2, 4})]:
        links = go_to_caption(lecture, words).links
        assert sorted((link.a, link.b) for link in links) == [*combinations(sorted(members), 2)]


def test_no_heartbeat_is_about_to_break_the_tie_of_the_timers():
    frame = go_to_caption(start_presentation("election"), "the heartbeats stop")
    assert "heartbeat" not in [message.kind for message in frame.messages]


def test_a_waiting_request_stays_in_a_what_if():
    lecture = start_presentation("raft-to-etcd")
    go_to_caption(lecture, "that it still leads")
    presenter = Presenter(lecture)
    presenter.execute(PageCommand("crash", "member 1"))
    for _ in range(5):
        assert shown_frame(lecture).client.name == "Cy"
        presenter.act("next")


def test_a_client_may_still_be_named_stores():
    *_, request = parse("mine", "title: Mine\nscene: first-leader\nStores: put S1 x=1").parts
    assert request.line == "Stores: put S1 x=1"
