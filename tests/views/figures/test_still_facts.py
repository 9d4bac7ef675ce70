"""A still has what its caption is about."""

from functools import cache
from pathlib import Path

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.images.board_layout import lay_out_boards
from learnetcd.views.figures.images.colors import SIDES
from learnetcd.views.figures.images.stage_animation import AnimationBuilder
from learnetcd.views.figures.images.stage_layout import lay_out
from learnetcd.views.figures.images.stage_still import WIDE, draw_beat
from learnetcd.views.figures.previews import NARROW
from learnetcd_lectures.lecture import parse
from learnetcd_lectures.rehearsal import rehearse
from learnetcd_lectures.slides.deck import draw_slides
from tests.lectures.helpers import FULL, rehearsed_lecture
from tests.samples.renderers import still_words
from tests.samples.shipped import RUNS


def after(*lines, members=3):
    session = Session.open(members=members, seed=7)
    for line in ("elect S1", "settle", *lines):
        session.act(line)
    return Stage(session)


def crash_during_a_write(members):
    return after("put S1 x=1", "crash S1", members=members)


def next_beat(stage, kind):
    beats = (stage.next().beat for _ in range(20))
    return next(beat for beat in beats if beat.kind == kind)


@cache
def slides(lecture):
    return list(draw_slides(rehearsed_lecture(lecture), Path()))


@cache
def slides_without_no_ops():
    """The lecture `election`, on a scene whose empty logs leave room for timers and labels."""
    text = rehearsed_lecture(FULL).lecture.text.replace("leader-no-op", "first-leader")
    lines = [line for line in text.splitlines() if not line.startswith(">")]
    return list(draw_slides(rehearse(parse("mine", "\n".join(lines))), Path()))


def slide_without_no_ops(words):
    return next(one.svg for one in slides_without_no_ops() if words in one.words)


def slide(lecture, words):
    return next(one.svg for one in slides(lecture) if words in one.words)


def test_a_remembered_vote_is_visible_except_while_the_class_predicts_it():
    tag = ">voted for S1<"
    assert tag in slide("split-vote", "right after it has voted")
    assert tag not in slide("split-vote", "How does it respond?")
    assert tag in slide("split-vote", "reads its vote")
    assert tag not in slide("split-vote", "has forgotten")


def test_a_slide_labels_the_heartbeats_and_the_new_term_of_its_caption():
    svg = slide_without_no_ops("sends heartbeats")
    assert (svg.count(">heartbeat<"), svg.count(">got heartbeat<")) == (0, 2)
    assert ">term 1→2<" in slide("split-vote", "S3 is first")


@pytest.mark.parametrize("name", ["lecture election", "slow-leader-clock", "pre-vote-not-binding"])
def test_timers_keep_their_scale_as_members_draw_new_timeouts(name):
    frames = [beat.after for beat in Stage(*RUNS[name]()).beats()]
    assert len({max(member.timeout_ms for member in frame.members) for frame in frames}) > 1
    assert len({frame.timer_scale_ms for frame in frames}) == 1


def test_a_last_heartbeat_says_that_it_was_sent_before_the_crash():
    text = 'title: Mine\nscene: first-leader\nrun until leader\ncrash S2\n" S2 crashes.'
    *_, last = draw_slides(rehearse(parse("mine", text)), Path())
    assert ">sent before<" in last.svg


def test_a_timer_says_that_it_ran_out_only_in_that_step():
    assert slide_without_no_ops("time out together").count("was reset") == 2
    assert "was reset" not in slide_without_no_ops("This is a split vote")


def test_a_read_index_is_not_drawn_as_an_entry():
    assert ">index<" not in slide("raft-to-etcd", "Cy keeps waiting")


def test_a_delivered_message_gives_way_to_its_acknowledgment():
    beats = Stage(*RUNS["cut-leader"]()).beats()
    frame = next(beat.after for beat in beats if "replaces it" in beat.caption)
    assert [one.label for one in frame.drawn_messages] == ["ack 2"]


def test_a_resent_entry_stays_beside_its_acknowledgment():
    svg = slide_without_no_ops("No committed write")
    assert ">ack x=1<" in svg
    assert ">got x=1<" in svg


def test_the_card_has_the_captions_request_when_several_finish_together():
    beats = Stage(*RUNS["match-index-reset"]()).beats()
    client = next(beat.after.client for beat in beats if "applies put a" in beat.caption)
    assert (client.request, client.state) == ("put a", "ok")


def test_a_watchers_note_keeps_clear_of_another_clients_write():
    stage = Stage(RUNS["lecture lost-update"]()[-1])
    stage.show("store")
    boards = (beat.board for beat in stage.beats())
    board = next(one for one in boards if any("blue" in arrow.label for arrow in one.arrows))
    (layout,) = lay_out_boards([board], WIDE)
    (row,) = (row for row in layout.rows.values() if row.notes)
    assert row.notes.x + row.notes.width / 2 < layout.edges[-2]


def test_a_commit_shows_the_deciding_acknowledgment_and_then_its_announcement():
    beats = {beat.kind: beat for beat in Stage(*RUNS["chapter 5: write-and-commit"]()).beats()}
    assert [(one.sender, one.label) for one in beats["commit"].after.arrived] == [(2, "ack 1")]
    assert still_words(beats["commit-learned"]).count("got commit 1") == 2


def test_a_partition_has_sides_and_the_client_a_line_to_its_member():
    svg, layout = draw_beat(after("cut 1|23", "put S2 x=1").view().beat, WIDE)
    assert all(tint in svg for tint in SIDES[:2])
    ends = [id_ for id_, at in layout.positions.items() if f' {at.x:.0f},{at.y:.0f}"' in svg]
    assert ends == [2]


def test_a_message_says_that_its_sender_has_crashed():
    assert still_words(crash_during_a_write(3).view().beat).count("sent before S1 crashed") == 1


@pytest.mark.parametrize("members", [5, 7])
def test_a_crowded_ring_has_every_vote_request(members):
    beat = next_beat(crash_during_a_write(members), "timeout")
    requests = sum(message.kind == "vote-request" for message in beat.after.messages)
    assert requests >= members - 1
    for width in (NARROW, WIDE):
        assert still_words(beat, width).count("vote?") == requests


def test_an_old_response_stays_away_when_a_member_catches_up():
    stage = after("crash S3", "put S1 x=1", "settle", "restart S3")
    assert next_beat(stage, "stored").after.client is None


def test_an_animation_leaves_no_delivered_message_behind():
    opening, *beats = Stage(*RUNS["chapter 5: write-and-commit"]()).beats()
    layout = lay_out([beat.after for beat in beats], WIDE)
    film = AnimationBuilder(layout, opening.after.timer_scale_ms, opening)
    for beat in beats:
        film.play(beat)
        assert film.messages.keys() <= {message.id for message in beat.after.drawn_messages}
