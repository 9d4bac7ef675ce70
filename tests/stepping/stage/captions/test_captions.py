"""In a reader's own run, the stage says what is true, and what matters most."""

from pathlib import Path

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session, Subject
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller
from tests.support.stored import assert_stored

WRITTEN = "elect S1; put S1 x=old; run 500 ms"
TWO_SIDES = "elect S1; partition 1|23; put S1 x=1; elect S2; put S2 x=2; run 100 ms"


def play(script, api="v3"):
    session = Session.open(api=api)
    for line in script.split("; "):
        session.act(line)
    return Stage(session)


def test_the_cross_stays_on_the_doomed_entry_when_the_newer_leader_crashes():
    members = play(f"{TWO_SIDES}; crash S2").view().beat.after.members
    marks = {(tile.text, tile.conflicts) for member in members for tile in member.log}
    assert marks == {("x=1", True), ("x=2", False)}


def test_an_entry_is_not_gone_until_its_removal_is_on_disk():
    session = play(
        "elect S1; partition 1|23; put S1 x=1; elect S2; crash S3; put S2 x=2; heal"
    ).session
    while session.view().members[0].last_term == 1:
        session.execute([session.history.timeline.world.next_decision()])
    assert "overwritten" not in session.view().clients[0].truth
    session.crash(1)
    assert session.view().clients[0].truth.startswith("stored on 1 of 3")


def test_the_reason_for_a_rejected_vote_compares_the_two_logs():
    stage = play(f"{WRITTEN}; partition 12|3; put S1 x=2; run 100 ms; crash S1; heal; time out S3")
    beats = [stage.next().beat for _ in range(2)]
    (rejection,) = [beat for beat in beats if beat.kind == "vote-denied"]
    assert "S3's log ends with entry 1 from term 1, but S2's log ends with entry 2" in rejection.why


def test_the_history_does_not_say_that_an_overwritten_write_may_take_effect():
    board = play(f"{TWO_SIDES}; heal; run until answered c1").show("history").beat.board
    assert [note.text for row in board.rows for note in row.notes] == ["never commits"]


def test_a_write_stays_committed_after_every_member_has_compacted_it():
    session = Session(new_cluster(default_setup().with_knobs(snapshot_entries=2, keep_entries=1)))
    session.act("elect S1")
    session.cancel(session.put(1, "x", "1"))
    for _ in range(8):
        session.put(1, "y", "2")
        session.advance(100)
        assert session.view().clients[0].truth == "committed at 2"
    assert all(member.first_index > 2 for member in session.view().members)


def test_a_new_leader_does_not_know_of_a_commit():
    stage = play("elect S1; put S1 x=1; run until answered c1; partition 1|23; crash S1; elect S2")
    why = stage.session.why(Subject.entry(2, 1))
    assert why.title == "x=1 is committed, but S2 does not know that yet."


def test_a_read_waits_for_the_first_commit_of_a_term():
    stage = play(f"{WRITTEN}; crash S1; elect S2; get S2 x linearizable; run 2 s")
    assert stage.session.why(Subject.client(2)).finding == "first commit"


def test_a_timeout_is_explained_by_what_the_request_was_waiting_for():
    session = play(f"{WRITTEN}; partition 1|23; get S1 x linearizable; run 4 s").session
    waiting = session.why(Subject.client(2))
    session.act("run until answered c2")
    session.heal()
    timed_out = session.why(Subject.client(2))
    assert set(waiting.lines) < set(timed_out.lines)
    assert "request timed out" in timed_out.title


@pytest.mark.parametrize("api", ["v2", "v3"])
@pytest.mark.parametrize(
    ("change", "is_stale"), [("put S1 x=new", True), ("delete S1 x", True), ("put S1 y=1", False)]
)
def test_a_crash_does_not_change_the_verdict_on_a_read(api, change, is_stale):
    stage = play(
        f"{WRITTEN}; partition 12|3; {change}; run 500 ms; get S3 x; crash S1; crash S2", api
    )
    assert (stage.session.why(Subject.client(3)).finding == "stale") == is_stale
    assert (stage.show("raft").beat.after.clients[-1].state == "stale") == is_stale


@pytest.mark.parametrize(
    ("script", "topic"),
    [
        (TWO_SIDES, "two-leaders"),
        ("elect S1; put S1 x=1; crash S1; settle; elect S2; put S2 x=2; settle", "indirect-commit"),
        (f"{TWO_SIDES}; heal; run 500 ms", "overwrite"),
        (f"{WRITTEN}; crash S2; crash S3", "no-quorum"),
        (f"{WRITTEN}; crash S2; disk S3 full; put S1 x=2; run 100 ms", "no-quorum"),
        (f"{WRITTEN}; partition 1|2|3", "no-quorum"),
        ("elect S1; partition 1|23; put S1 x=1; crash S1; heal", "delayed"),
    ],
)
def test_what_matters_is_said_once(script, topic):
    assert [beat.topic for beat in play(script).beats()].count(topic) == 1


@pytest.mark.parametrize(
    ("script", "advice"),
    [
        (WRITTEN, "crashing the leader"),
        (f"{WRITTEN}; crash S1; crash S2", "restarting S1 or S2"),
        (f"{WRITTEN}; partition 12|3", "healing the network"),
    ],
)
def test_a_cluster_at_rest_suggests_what_to_try(script, advice):
    stage = play(script)
    beats = [stage.next().beat for _ in range(7)][-4:]
    assert {beat.topic for beat in beats} <= {"idle", "stalled"}
    assert any(advice in beat.caption for beat in beats)


def test_a_cluster_is_not_at_rest_before_a_lease_expires():
    stage = play(WRITTEN)
    Prompt(stage.session).run("lease grant 60")
    assert "idle" not in [stage.next().beat.topic for _ in range(3)]


def test_a_command_that_waits_for_a_leader_does_not_show_the_previous_response():
    stage = play(WRITTEN)
    prompt = Prompt(stage.session)
    prompt.run("get x")
    stage.session.crash(1)
    crash = stage.show("raft").number
    prompt.run("get x")
    (election,) = [beat for beat in stage.beats(crash) if beat.kind == "elected"]
    assert "ok" not in [client.state for client in election.after.clients]


def test_a_timeout_is_not_replaced_by_an_older_response():
    stage = play(f"{WRITTEN}; partition 1|23; put S1 x=2; get S1 x; run 8 s")
    assert [client.state for client in stage.next().beat.after.clients] == ["unknown"]


def test_a_committed_entry_that_is_lost_leaves_a_trace():
    stage = play("elect S1; partition 12|3; put S1 x=1; run until answered c1; partition 1|23")
    session = stage.session
    session.crash(1)
    session.set_rule("up-to-date", on=False)
    session.act("elect S3")
    assert session.why(Subject.entry(2, 1)).finding == "lost"
    assert session.view().clients[0].truth.startswith("lost")
    session.put(3, "x", "2")
    session.advance(500)
    _, overwritten, new_leader = stage.view().beat.after.members
    assert [(tile.text, tile.was) for tile in overwritten.log] == [("x=2", "x=1")]
    assert [(tile.text, tile.was) for tile in new_leader.log] == [("x=2", "")], "it never had x=1"


def test_a_first_election_is_not_called_another_try():
    stage = play("elect S2; settle; partition 1|23; run 3 s; crash S2; timer S3 50")
    captions = [stage.next().beat.caption for _ in range(16)]
    first, second, *_ = [caption for caption in captions if caption.startswith("S3 ")]
    assert "cannot win a majority" in first
    assert "again" not in first
    assert "again" in second


def test_timing_out_a_leader_says_why_nothing_happens():
    beat = play("elect S1; settle; time out S1").view().beat
    assert beat.caption == "S1 is the leader, so it has no election timer to run out."


@pytest.mark.parametrize(
    ("action", "words"), [("align_timers", "together"), ("spread_timers", "one after another")]
)
def test_setting_the_timers_says_what_was_done(action, words):
    session = Session.open(api="v3")
    getattr(session, action)()
    caption = Stage(session).view().beat.caption
    assert caption == f"The election timers of S1, S2 and S3 are set to run out {words}."


def test_a_split_vote_names_its_term_and_credits_etcd_for_giving_up():
    session = Session.open(api="v3")
    session.align_timers()
    stage = Stage(session)
    timeout, _, defeat = (stage.next().beat for _ in range(3))
    assert timeout.caption.endswith("in term 1.")
    assert (defeat.kind, defeat.citation) == ("defeat", "etcd/raft stepCandidate")
    assert "follows etcd, even with the paper's rules" in defeat.why


def test_an_even_split_has_no_majority_to_speak_of():
    session = Session.open(members=4, api="v3")
    for line in ("elect S1", "settle", "partition 12|34", "put S1 x=1", "run 4 s"):
        session.act(line)
    lines = [sentence for _, sentence, _ in session.why(Subject.client(1)).lines]
    assert "there is no majority to elect a new leader, and only a leader can commit" in lines


def test_a_promotion_is_not_shown_as_an_addition():
    stage = play("elect S1; change S1 +S4 learner; start S4; run 500 ms; change S1 +S4; settle")
    beats = stage.beats()
    for member in beats[-1].after.members:
        assert [tile.text for tile in member.log] == ["add S4 learner", "promote S4"]
    labels = {flight.message.label for beat in beats for flight in beat.flights}
    assert "promote S4" in labels
    assert "add S4" not in labels


def test_a_step_that_is_only_an_fsync_says_so():
    stage = play("elect S1; settle; put S1 x=1")
    controller = Controller(stage.session)
    captions = []
    for _ in range(5):
        controller.do("effect")
        captions.append(controller.stage.view().beat.caption)
    assert [caption for caption in captions if "nothing changes" in caption] == []
    assert "S2's fsync puts x=1 on disk, so it acknowledges it." in captions


@pytest.mark.stored
def test_the_captions_of_an_election_a_write_and_a_failover():
    stage = play(
        "time out S1; run 100 ms; put S1 x=1; run 100 ms; crash S1; time out S2; run 100 ms"
    )
    captions = "".join(f"{beat.caption}\n" for beat in stage.beats()[1:14])
    assert_stored(Path(__file__).with_name("failover_captions.txt"), captions)
