"""Each "why?" answers its caption, in every picture."""

from dataclasses import replace
from typing import NamedTuple

import pytest

from learnetcd import Cluster
from learnetcd.stepping.session.session import Subject
from learnetcd.stepping.stage import Stage
from tests.lectures.helpers import FULL, rehearsed_lecture
from tests.stepping.stage.captions.test_captions import WRITTEN, play
from tests.stepping.stage.claims.advice import can_follow
from tests.stepping.stage.claims.reasons import check_reasons
from tests.stepping.stage.claims.record import Record

LEASED = "v3 lease S1 grant 2 id:7; v3 put S1 k=1 lease:7"
CREATE = "v3 txn S1 if version(k)=0 then put k=1"
TORN = "disk S3 torn; put S1 x=1; run 100 ms; restart S3"
LYING = "disk S1 lying; partition 12|3; put S1 x=1; run 100 ms"
LEARNER = "change S1 +S4 learner; start S4; run 500 ms; partition 14|23; put S1 x=1"
DEPOSED = "partition 1|23; elect S2; settle"
S3_BEHIND = "partition 12|3; put S1 x=2; run 100 ms; crash S1; heal"


class Kind(NamedTuple):
    """Selects a beat by its kind, whatever its caption says."""

    name: str


def find(stage, words):
    if isinstance(words, Kind):
        return [beat for beat in stage.beats() if beat.kind == words.name][-1]
    return [beat for beat in stage.beats() if words in beat.caption][-1]


@pytest.mark.parametrize("picture", ["raft", "store", "member"])
@pytest.mark.parametrize(
    ("script", "caption", "reason"),
    [
        ("v3 put S1 k=1 lease:9", "lease not found", "Lease 9 has expired"),
        ("v3 txn S1 if version(x)=0 then put x=1", "comparison fails", "the version of x is 1"),
        ("v3 compact S1 2; settle; v3 get S1 x revision:1", "compact", "before revision 2"),
        ("crash S1; put S1 x=1", "is down", "connection was refused"),
        ("disk S2 full; crash S2; disk S2 sound", "works again", "until it is restarted"),
        ("skew S2 500", "S2's clock", "its own clock"),
    ],
)
def test_a_response_has_the_reason_for_its_result(picture, script, caption, reason):
    stage = play(f"{WRITTEN}; {script}; run 50 ms")
    stage.show(picture)
    assert reason in find(stage, caption).why
    check_reasons(stage.session.history, stage.beats())


@pytest.mark.parametrize(
    ("script", "caption", "reason"),
    [
        (f"{LEASED}; run 3 s", "lease 7 and delete", "No renewal of lease 7"),
        (f"{LEASED}; v3 lease S1 revoke 7", "lease 7 and delete", "A client has revoked lease 7"),
        (LEARNER, "a learner does not count", "a majority is 2 of S1, S2 and S3"),
        ("crash S3; change S1 +S4", "no majority is left", "a majority is 3 of 4"),
        (f"{LEARNER}; heal; run 500 ms; change S1 +S4", "applies promote S4", "is 3 of S1"),
        (f"{LEASED}; v3 put S1 k=2", "applies put k=2", "detaches k from lease 7"),
        (f"{CREATE}; {CREATE}", "executes txn", "A comparison fails"),
        ("crash S2; disk S3 slow 400; put S1 x=1", "sends put x=1", "400 ms on S3"),
        ("lose disk S2; start S2; run 200 ms", "impossible state", "no longer has"),
        ("cut 2>1 3>1; run 300 ms", "replies are lost", "out of contact with S2 and S3"),
        (TORN, "without the torn end", "fails its checksum"),
        (f"rule torn-tail off; {TORN}", "will lose power", "changes nothing here"),
        ("disk S3 slow 400; put S1 x=1; run 50 ms; crash S3", Kind("crash"), "S3 loses entry 2"),
        (LEARNER, "1 learner", "S4 is a learner"),
        (
            "change S1 +S4 learner; start S4; partition 123|4; settle; change S1 +S4",
            "applies promote",
            "etcd would have refused",
        ),
        (f"{DEPOSED}; change S2 -S3; run 500 ms; put S1 x=3", "unaware of", "S1 has not applied"),
        ("transfer S1 S2", "take over", "TimeoutNow"),
        (f"{LEASED}; run 3 s; crash S2; restart S2; run 300 ms", "replaying", "After a start"),
        (f"{LEARNER}; settle; time out S4", "does not start", "voter"),
        (LYING, "only 1 disk", "S1's disk has lied"),
        (f"{LYING}; crash S1; restart S1", "lost", "none of its rules"),
        (f"{S3_BEHIND}; rule up-to-date off; time out S3", "votes for S3", "would have stopped"),
        ("rule read-quorum off; put S1 x=1", "commits", "can never be lost"),
    ],
)
def test_a_reason_names_what_is_particular_to_the_run(script, caption, reason):
    assert reason in find(play(f"{WRITTEN}; {script}; run 100 ms"), caption).why


@pytest.mark.parametrize(
    ("script", "words", "change", "kind"),
    [
        (LYING, "only 1", {"caption": "A majority has x=1 on disk, so S1 commits it."}, "of_disks"),
        (LYING, "only 1", {"why": "S2's disk has lied."}, "disk_lies"),
        (LYING, "only 1", {"why": "S1's disk has lied, so it can never be lost."}, "is_guaranteed"),
        ("crash S1; put S1 x=1", "is down", {"caption": "S1 responds to you."}, "is_running"),
        ("crash S2", Kind("crash"), {"why": "A paused process keeps its memory."}, "concerns"),
        ("crash S2", Kind("crash"), {"why": 'The rule "vote-memory" is off.'}, "concerns"),
    ],
)
def test_the_check_finds_false_and_unrelated_words(script, words, change, kind):
    stage = play(f"{WRITTEN}; {script}")
    beat = replace(find(stage, words), **{"why": "", **change})
    with pytest.raises(AssertionError, match=kind):
        check_reasons(stage.session.history, [beat])


@pytest.mark.parametrize(
    ("fault", "repair"), [("full", "repairing S3's disk"), ("flipped", "removing S3")]
)
def test_the_advice_for_a_faulty_disk_works(fault, repair):
    stage = play(f"{WRITTEN}; disk S3 {fault}; crash S3")
    captions = [stage.next().beat.caption for _ in range(5)]
    advice = {caption.rstrip(".").partition(" Try ")[2] for caption in captions} - {""}
    timeline = stage.session.history.timeline
    record = Record(timeline.setup)
    record.follow(timeline, timeline.step)
    assert repair in advice
    assert all(can_follow(record, words) for words in advice)
    assert not can_follow(record, "restarting S3")


@pytest.mark.parametrize(
    ("script", "ending"),
    [
        ("cut 2>1 3>1", "prevent an election. Try healing"),
        ("disk S3 lying; put S1 x=1; run 100 ms; crash S3", "Try crashing the leader"),
    ],
)
def test_a_dead_end_has_a_way_out(script, ending):
    stage = play(f"{WRITTEN}; {script}")
    captions = " ".join(stage.next().beat.caption for _ in range(5))
    assert ending in captions
    assert "restarting S3" not in captions


def test_an_idle_cluster_with_two_leaders_explains_the_deposed_one():
    stage = play(f"{WRITTEN}; {DEPOSED}")
    reasons = [stage.next().beat.why for _ in range(5)]
    assert "S1 has not heard of the later term" in reasons[-1]


@pytest.mark.parametrize(
    ("script", "caption", "reason"),
    [
        (DEPOSED, "in etcd it would step down", "CheckQuorum would make S1 step down"),
        ("crash S2; crash S3", "Without a majority", "CheckQuorum would make S1 step down"),
        ("cut 2>1 3>1", "prevent an election", "CheckQuorum would make S1 step down"),
        ("partition 12|3", "cannot win", "PreVote would keep S3's term from rising"),
    ],
)
def test_an_ending_says_what_etcd_would_do_differently(script, caption, reason):
    stage = play(f"{WRITTEN}; {script}")
    beats = [stage.next().beat for _ in range(7)]
    assert any(caption in beat.caption and reason in beat.why for beat in beats)


def test_a_written_caption_has_the_reason_and_emphasis_of_the_event_that_it_names():
    (run,) = rehearsed_lecture(FULL).runs
    beat = find(Stage(run), "Both reject S2")
    assert "S2's log ends with entry 1 from term 1" in beat.why
    assert {"entry-1-3", "entry-3-3"} <= set(beat.subjects)
    assert "lease 7 expires" in find(Stage.open("v3-lock-lost"), "freezes").why


def test_a_written_caption_that_names_no_event_has_no_reason():
    stage = Stage.open("reordered-acks")
    history = stage.session.history
    captions = tuple(replace(caption, why="") for caption in history.storyboard.captions)
    history.storyboard = replace(history.storyboard, captions=captions)
    assert find(stage, "arrives last").why == ""


def test_a_removed_member_is_in_no_partition_and_has_no_mark():
    stage = play(f"{WRITTEN}; disk S3 lying; change S1 -S3; run 3 s; partition 12|3")
    beat = stage.view().beat
    assert "S3" not in beat.caption
    assert beat.after.marks == ()


def test_a_leader_that_has_removed_itself_is_never_shown_as_crashed():
    stage = play(f"{WRITTEN}; crash S2; change S1 -S1; run 200 ms")
    statuses = {beat.after.members[0].status for beat in stage.beats()}
    assert "removed" in statuses
    assert "crashed" not in statuses
    check_reasons(stage.session.history, stage.beats())


def test_a_promotion_has_that_name_on_its_card():
    stage = play(f"{WRITTEN}; change S1 +S4 learner; start S4; settle; change S1 +S4; settle")
    assert stage.view().beat.after.clients[-1].request == "promote S4"
    assert "promote S4" in stage.show("member").beat.board.description


def test_a_violation_is_captioned_as_itself_after_commits_have_conflicted():
    stage = Stage.open("fig8")
    stage.seek(len(stage.view().stops) - 1)
    for command in ("rule vote-memory off", "crash S2", "restart S2"):
        stage.session.act(command)
    beat = stage.view().beat
    assert "committed different entries" in beat.after.violation
    assert "vote" in beat.caption
    assert "vote" in beat.why


def test_a_pre_candidate_is_ignored_by_a_member_that_hears_the_leader():
    cluster = Cluster(3, profile="etcd-3.5")
    cluster.put("x", "1")
    cut_off, other = cluster.followers
    cluster.cut(cluster.leader, cut_off)
    cluster.run(5_000)
    why = str(cluster.why(cut_off))
    assert "pre-vote" in why
    assert "voted for itself" not in why
    assert f"{other.name} ignores the request" in why


def test_a_silent_watch_is_explained_by_the_partition():
    session = play(f"{WRITTEN}; watch S3 x; partition 12|3; put S1 x=2; run 100 ms").session
    sentences = [sentence for _, sentence, _ in session.why(Subject.client(2)).lines]
    assert "a network partition cuts S3 off from S1 and S2" in sentences
