"""A frame has the evidence for its caption."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.images.stage_still import draw_beat
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played


def decisive(name, chapter=1):
    stage = Stage(played(chapter_by_number(chapter).scene(name)))
    return stage.seek(stage.decisive_beat()).beat


def own_run(*commands):
    stage = Stage(Session.open(members=3, api="v3"))
    for command in commands:
        stage.session.act(command)
    return {beat.kind: beat for beat in stage.beats()}


def test_a_commit_points_at_its_entry_and_its_meter_which_then_disappears():
    beats = own_run("elect S1", "put S1 x=1", "settle", "crash S3")
    assert {"member-1", "entry-1-1", "meter-commit-1"} <= {*beats["commit"].subjects}
    assert beats["crash"].subjects == ("member-3",)
    assert [meter.kind for meter in beats["crash"].after.meters] == []


@pytest.mark.parametrize(
    ("caption", "indexes"),
    [("S1 commits x=1.", {2}), ("S1 commits the write.", {2}), ("S1 commits its no-op.", {1})],
)
def test_a_written_caption_highlights_no_entry_that_it_is_not_about(caption, indexes):
    header = "claim: A write commits.\nsetup: profile etcd-3.5; api v3\npicture: raft"
    text = f'{header}\nelect S1\nput S1 x=1\nsettle\n! safe\n" {caption}'
    beat = Stage(played(parse("mine", text))).beats()[-1]
    entries = [subject for subject in beat.subjects if subject.startswith("entry-")]
    assert {int(entry.rpartition("-")[2]) for entry in entries} == indexes


def test_a_lost_write_rests_on_its_link():
    beat = own_run("elect S1", "cut 2>1", "put S2 x=2", "run 100 ms")["lost"]
    (message,) = beat.after.lost
    assert (message.label, message.sender, message.receiver) == ("x=2", 2, 1)
    assert {f"message-{message.id}", "link-1-2"} <= {*beat.subjects}


def test_a_deposed_leader_leaves_a_trace_beside_the_term_that_reached_it():
    beat = own_run("elect S1", "time out S3", "deliver S3>S1 RequestVote")["step-down"]
    assert [member.was_leader for member in beat.after.members] == [True, False, False]
    assert [(one.label, one.sender) for one in beat.after.arrived] == [("term 2", 3)]


def test_a_heartbeat_beat_shows_its_heartbeats_and_not_the_cut_links():
    beat = own_run("elect S1", "partition 12|3", "run 300 ms")["heartbeat"]
    (message,) = beat.after.arrived
    assert (message.label, message.receiver) == ("heartbeat", 2)
    assert {*beat.subjects} == {f"message-{message.id}", "member-1", "member-2"}


def test_a_beat_keeps_the_term_and_the_entry_that_it_replaced():
    beats = Stage.open("fig8-on", api="scene").beats()
    assert [tile.was for tile in beats[-1].after.members[1].log] == ["b"]
    assert [member.was_term for member in beats[-2].after.members] == [0, 3, 3]


def test_an_author_can_replace_the_subjects_and_user_text_stays_text():
    text = 'claim: A.\nquestion: B?\nstart: elect S1\n\nput S1 x={0}\nsettle\n" {0} reaches S2.\n'
    text += "* S2's log\n"
    beat = Stage(played(parse("mine", text))).beats()[-1]
    assert (beat.caption, beat.subjects) == ("{0} reaches S2.", ("entry-2-1",))


@pytest.mark.parametrize(("header", "is_shown"), [("", True), ("terms: hidden\n", False)])
def test_terms_are_shown_unless_the_scene_hides_them(header, is_shown):
    text = f"claim: A.\n{header}start: elect S1\n\nput S1 x=1\nsettle\n"
    beats = Stage(played(parse("mine", text))).beats()
    assert {beat.after.shows_terms for beat in beats} == {is_shown}


def test_a_leader_is_outdated_once_a_later_term_has_one():
    beats = own_run("elect S1", "partition 1|23", "elect S2")
    assert not any(member.outdated for member in beats["timeout"].after.members)
    assert [member.outdated for member in beats["elected"].after.members] == [True, False, False]


@pytest.mark.parametrize(
    ("setup", "rules"),
    [
        ("profile paper", "mostly the Raft paper"),
        ("profile etcd-3.5", "etcd"),
        ("profile etcd-3.3", "etcd without PreVote"),
        ("profile etcd-3.3; knob pre_vote on", "etcd"),
        ("profile paper; knob pre_vote on", "mostly the Raft paper with PreVote"),
        ("profile etcd-3.5; knob pre_vote off", "etcd without PreVote"),
    ],
)
def test_the_stage_names_the_rules_that_it_follows(setup, rules):
    scene = parse("mine", f"claim: A.\nsetup: {setup}\n\nelect S1\n")
    assert Stage(played(scene)).view().rules == rules


def test_a_meter_says_how_many_more_it_needs():
    scene = parse("mine", "claim: A.\nsetup: members 5\n\ntime out S1\n")
    (meter,) = Stage(played(scene)).beats()[-1].after.meters
    assert meter.text == "1 of 5: needs 2 more"
    assert meter.wording(24) == f"S{meter.owner}, term 1: needs 2 more"


@pytest.mark.parametrize(
    ("line", "error"), [("* S1,, x=1", "between commas"), ("* S9", "no member S9")]
)
def test_a_malformed_list_of_subjects_is_rejected(line, error):
    with pytest.raises(UserError, match=error):
        parse("mine", f'claim: A.\n\ncrash S1\n" One.\n{line}\n')


@pytest.mark.parametrize(
    ("scene", "commands", "entries"),
    [
        ("fig8-on", ["rule own-term off", "settle"], [("b", "committed")]),
        (
            "one-change-at-a-time",
            ["rule one-change off", "change S1 +S5"],
            [("add S4", "disk"), ("add S5", "disk")],
        ),
    ],
)
def test_the_reader_can_replay_the_decisive_moment_without_the_rule(scene, commands, entries):
    stage = Stage.open(scene, api="scene")
    assert commands[0] in stage.seek(stage.decisive_beat()).beat.why
    stage.back()
    for command in commands:
        stage.session.act(command)
    assert [(tile.text, tile.state) for tile in stage.view().beat.after.members[0].log] == entries


def test_a_meter_never_counts_fewer_copies_of_an_old_entry_than_are_committed():
    assert [meter.kind for meter in decisive("partial").after.meters] == ["votes"]


def test_a_linearizable_read_has_a_meter():
    (meter,) = decisive("linearizable-read", 9).after.meters
    assert meter.text == "2 of 3: confirmed"


def test_a_violation_names_the_members_and_the_index():
    violation = decisive("two-membership-changes").after.violation
    assert violation == "S1 and S2 committed different entries at index 3"


def test_a_restore_shows_the_versions_that_it_undid():
    beat = decisive("revision-reused", 19)
    lost = [tile.text for tile in beat.board.tiles if tile.style == "dashed"]
    assert lost == ["color=blue", "color=green"]
    assert beat.after.violation == "Two different writes were given revision 3"


def test_reads_are_labeled_with_their_kind():
    rows = decisive("consistent-or-available", 21).board.rows
    requests = [row.card.lines[0].text for row in rows if row.card]
    assert requests == ["put x=2", "serializable read", "linearizable read"]


def test_a_deleted_pod_keeps_its_row_while_it_is_replaced():
    stage = Stage(played(chapter_by_number(20).scene("deployment-to-pods")))
    assert "Pod web-bm" in [row.label for row in stage.beats()[-1].board.rows]


def test_a_long_request_wraps_in_the_clients_box():
    stage = Stage.open("one-write", api="scene")
    stage.session.act("put S2 background=turquoise")
    rows = draw_beat(stage.view().beat, 720)[0]
    assert ">put background=<" in rows
    assert ">turquoise<" in rows


def test_a_v2_event_can_be_listed_by_the_last_part_of_its_key():
    script = 'watch S1 x\nput S1 jobs/mow=1\nsettle\n" A job is added.\n* mow=1\n'
    scene = parse("mine", f"claim: A claim.\npicture: store\nstart: elect S1; settle\n\n{script}")
    beat = Stage(played(scene)).beats()[-1]
    assert [tile.text for tile in beat.board.tiles if tile.id in beat.subjects] == ["jobs/mow=1"]


def test_a_rejection_leaves_the_ring_once_its_sender_has_caught_up():
    beats = Stage.open("grow-from-one", api="scene").beats()
    beat = next(beat for beat in beats if "sends its whole log" in beat.caption)
    assert "reject" in [flight.message.kind for flight in beat.flights]
    assert "reject" not in [message.kind for message in beat.after.arrived]
