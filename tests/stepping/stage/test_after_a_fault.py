"""After a fault, no picture suggests a false rule, and a late message says why it is late."""

import math

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.view_model.layout.diagram.history import History
from learnetcd.views.figures.images.message_sprites import message_sprites
from learnetcd.views.figures.images.stage_layout import lay_out
from tests.stepping.stage.captions.test_single_steps import ELECTION, played, told
from tests.stepping.stage.claims.audit import Audit
from tests.stepping.stage.claims.diagram import DiagramCheck, Witness
from tests.stepping.stage.claims.story import check_commit_rule, check_story

NEW_TERM_IN_FSYNC = ("disk S1 slow 300", "put S2 x=1", "run 50 ms", "time out S1")


def audited(stage):
    """Check the claims of the diagram and of the current beat, and count them."""
    witness = Witness(stage.session.history.timeline)
    witness.catch_up()
    audit = Audit(stage)
    view = stage.view()
    diagram = History(stage, view).diagram(0, selected_step=0)
    DiagramCheck(diagram, witness, audit.expect).check(singled_out=())
    check_story(view.beat, witness, audit.expect)
    return audit.counts


def partitioned_write(members):
    """The leader is cut off while two writes are on their way to its followers."""
    session = Session.open(members=members, seed=7)
    others = "".join(map(str, range(2, members + 1)))
    for line in ("elect S1", "put S1 x=1", "put S1 x=2", f"partition 1|{others}", "put S1 x=3"):
        session.act(line)
    return Stage(session)


def test_an_acknowledgment_follows_its_save_if_the_term_changes_during_the_fsync():
    stage = played(ELECTION, *NEW_TERM_IN_FSYNC, "run 900 ms")
    assert audited(stage)["acknowledgment follows its save"]
    assert told(stage).count("1 saves x=1") == 1


def test_an_entry_that_is_saved_in_a_new_term_is_drawn_on_disk():
    stage = played(ELECTION, "crash S3", *NEW_TERM_IN_FSYNC, "run 270 ms")
    assert stage.view().beat.after.members[0].tile_at(2).state == "disk"


def test_with_the_rule_off_an_acknowledgment_is_drawn_before_its_save():
    stage = played(ELECTION, "disk S1 slow 300")
    stage.session.set_rule("sync-before-reply", on=False)
    stage.session.act("put S2 x=1")
    stage.session.act("run 400 ms")
    rows = told(stage)
    assert rows.index("1>2 ack x=1 arrives") < rows.index("1 saves x=1")


def test_a_restart_loads_entries_without_applying_them():
    stage = played(ELECTION, "crash S2", "restart S2")
    audited(stage)
    beat = stage.view().beat
    assert "Entry 1 is still committed" in beat.caption
    assert [(tile.state, tile.applied) for tile in beat.after.members[1].log] == [("disk", False)]


def test_a_leader_commits_an_earlier_entry_by_counting_its_own():
    stage = Stage.open("all-crash", api="scene")
    frame = stage.beats()[-1].after
    check_commit_rule(frame, Audit(stage).expect)
    assert [meter.heading for meter in frame.meters] == ["S3 counts copies of y=2"]


def test_with_the_rule_off_a_leader_is_drawn_counting_an_earlier_entry():
    frames = [beat.after for beat in Stage.open("fig8", api="scene").beats()]
    assert any(
        leader.tile_at(meter.index).term < leader.term
        for frame in frames
        for meter in frame.meters
        for leader in frame.members
        if meter.id == f"meter-commit-{leader.id}" and meter.reached
    )


@pytest.mark.parametrize("members", [3, 5])
def test_no_message_rests_beyond_a_cut_in_a_still_picture(members):
    frame = partitioned_write(members).view().beat.after
    layout = lay_out([frame], 900)
    places = message_sprites(frame, layout, ())
    blocked = [one for one in frame.messages if one.sender == 1 and one.id in places]
    assert blocked
    for message in blocked:
        place = places[message.id].at.center
        behind = math.dist(place, layout.positions[message.sender].center)
        assert behind < math.dist(place, layout.positions[message.receiver].center)


def test_a_held_message_says_so_however_few_rows_are_shown():
    stage = played(ELECTION, "put S2 x=1")
    session = stage.session
    session.act("hold S2>S1")
    for value in range(15):
        session.act(f"put S2 y={value}")
        session.act("run 30 ms")
    session.act("release S2>S1")
    session.act("deliver S2>S1")
    for rows in (2, 200):
        diagram = History(stage, stage.view()).diagram(rows)
        assert [row.delay for row in diagram.rows if row.delay][-1] == "held"


def test_a_lost_message_gives_no_reason():
    assert "2>1 x=1 lost" in told(played(ELECTION, "put S2 x=1", "crash S1", "→→"))


def test_a_leader_stays_outdated_when_its_successor_crashes():
    stage = played(ELECTION, "partition 2|13", "time out S3", "run 100 ms", "crash S3")
    assert [member.id for member in stage.view().beat.after.members if member.outdated] == [2]


def test_a_rejection_says_where_the_logs_differ():
    stage = played(ELECTION, "put S2 x=1", "X", "put S2 x=2", "run 50 ms")
    assert "1>2 ✗ no match at 2 arrives" in told(stage)


def test_an_outdated_leader_counts_the_entry_that_is_still_open():
    stage = played(ELECTION, "put S2 x=1", "→", "partition 2|13", "put S2 x=2", "run 3000 ms")
    frame = frame_from_world(stage.session.history.timeline.world)
    (meter,) = (meter for meter in frame.meters if meter.id == "meter-commit-2")
    assert (meter.index, meter.text) == (3, "1 of 3: cannot commit")
