"""The stage shows what explains a beat, and nothing that contradicts it."""

from learnetcd.stepping.labels.requests import OBJECT_SYMBOLS, object_label
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import Beat, Frame
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played
from tests.samples.logs import shown_indexes


def first_beat(stage: Stage, kind: str) -> Beat:
    return next(beat for beat in stage.beats() if beat.kind == kind)


def counts(frame: Frame) -> list[tuple[int, str, tuple[int, ...], bool]]:
    return [(meter.owner, meter.group, meter.yes, meter.reached) for meter in frame.meters]


def frame_after(*lines: str) -> Frame:
    stage = Stage(Session.open(members=3, profile="paper"))
    for line in lines:
        stage.session.full().act(line)
    return stage.view().beat.after


def test_a_leaders_votes_are_shown_only_in_the_step_of_its_election():
    stage = Stage.open("first-leader", api="scene")
    assert counts(first_beat(stage, "elected").after) == [(2, "", (2, 1), True)]
    assert counts(first_beat(stage, "crash").before) == []


def test_committed_entries_keep_their_check_marks_through_a_crash_until_the_restart():
    lines = "elect S1", "put S1 x=1", "settle", "put S1 x=2", "step 1", "crash S1"
    for frame, known in (frame_after(*lines), ["x=1"]), (frame_after(*lines, "restart S1"), []):
        committed = [tile.text for tile in frame.members[0].log if tile.state == "committed"]
        assert committed == known


def test_two_leaders_of_one_term_both_show_their_votes():
    stage = Stage(played(chapter_by_number(3).scene("yes-to-everybody")))
    assert counts(stage.beats()[-1].after) == [(3, "", (3, 2), True), (1, "", (1, 2), True)]


def test_a_joint_configuration_has_a_meter_for_each_majority():
    scene = load_scene("joint-commit")
    session = Session(start_history(scene.setup, Origin("", scene.start)))  # without captions
    for command in scene.commands:
        session.act(command.text)
    beat = first_beat(Stage(session), "ack")
    assert counts(beat.after) == [(1, "old", (1,), False), (1, "new", (1, 4, 5), False)]
    assert beat.caption == "S1 cannot commit yet: it needs both the old and the new majority."


def memberships(frame: Frame) -> dict[str, str]:
    return {member.name: member.membership for member in frame.members if member.membership}


def test_members_outside_the_configuration_are_labeled():
    beats = Stage.open("one-change-at-a-time", api="scene").beats()
    assert memberships(beats[0].after) == {"S4": "not added", "S5": "not added"}
    assert memberships(beats[-1].after) == {"S5": "not added"}
    assert memberships(Stage.open("removed-member-disrupts", api="scene").beats()[-1].after) == {
        "S3": "removed"
    }


def test_an_added_member_is_shown_before_it_starts():
    lines = "elect S1", "change S1 +S4", "settle"
    assert memberships(frame_after(*lines)) == {"S4": "not started"}
    assert memberships(frame_after(*lines, "start S4")) == {}
    assert len(frame_after(*lines, "change S1 -S4", "settle").members) == 3


def test_a_beat_with_many_elections_shows_only_the_latest():
    frame = Stage.open("partial", api="scene").beats()[-1].after
    assert [meter.owner for meter in frame.meters if meter.kind == "votes"] == [3]


def test_long_membership_changes_are_shortened():
    assert (
        Stage.open("joint-commit", api="scene").beats()[0].after.members[0].log[0].text
        == "add S4, S5; remove S2, S3"
    )
    assert frame_after("elect S1", "change S1 +S4 learner").clients[-1].request == "add S4 learner"


def test_the_logs_show_where_they_diverge_until_they_are_repaired():
    stage = Stage.open("figure7-f", api="scene")
    repair = first_beat(stage, "overwrite")
    assert shown_indexes(stage.beats()[2].after, 4) == [4, 5, 6, 11]
    assert shown_indexes(repair.after, 4) == [4, 9, 10, 11]
    assert stage.seek(len(stage.beats()) - 1).beat == repair
    assert shown_indexes(stage.next().beat.after, 3) == [9, 10, 11]


def test_a_divergence_is_shown_however_long_the_logs_are():
    writes = [f"put S2 x={number}" for number in range(20)]
    frame = frame_after(
        "elect S1", "cut 1|23", "put S1 x=lost", "settle", "elect S2", *writes, "settle"
    )  # fmt: skip
    assert shown_indexes(frame, 3) == [1, 19, 20]
    assert [member.log[0].text for member in frame.members] == ["x=lost", "x=0", "x=0"]


def test_a_historical_read_shows_its_revision():
    stage = Stage.open("v3-history", api="scene")
    stage.show("raft")
    beats = stage.beats()
    responses = [beat.after.clients[-1].response for beat in beats if beat.kind == "response"]
    assert (responses[0], responses[1], responses[-1]) == (
        "color=red at revision 2",
        "OK",
        "color=blue at revision 3",
    )


def test_every_request_for_a_kubernetes_object_has_a_short_form():
    short = [object_label(verb, "Pod default/web").abbreviated for verb in OBJECT_SYMBOLS]
    assert short == ["?Pod web", "+Pod web", "~Pod web", "-Pod web"]
