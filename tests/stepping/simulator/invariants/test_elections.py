"""G1, G2, G7, L5: what must hold in elections, and that the judge sees when it does not."""

from learnetcd.etcd.member.effects import SendMessage
from learnetcd.etcd.member.inputs import MessageReceived
from learnetcd.etcd.raft.entry import HardState
from learnetcd.etcd.raft.messages import RequestPreVote, RequestVote, RequestVoteReply
from learnetcd.etcd.raft.roles import Leader


def test_healthy_elections_break_nothing(cluster):
    for member in (1, 2, 3, 1):
        cluster.elect(member)
        cluster.crash(2)
        cluster.start(2)
    assert cluster.violated == []
    assert cluster.checker.check_count("G1") == 4
    assert all(cluster.checker.check_count(invariant) > 0 for invariant in ("G2", "G7", "L5"))


def test_two_leaders_in_one_term_break_g1(cluster):
    cluster.elect(1)
    raft = cluster.raft(2)
    raft.role = Leader({}, 0, elected_by=(3,))
    cluster.observe(2)
    assert cluster.violation_message("G1") == "S1 and S2 were both elected in term 1"


def test_late_votes_may_not_elect_a_second_leader_of_an_older_term(cluster):
    cluster.elect(1)
    cluster.elect(2)
    cluster.crash(3)
    cluster.start(3)
    raft = cluster.raft(3)
    raft.role, raft.term = Leader({}, 0), 1
    cluster.observe(3)
    assert cluster.violation_message("G1") == "S1 and S3 were both elected in term 1"


def test_a_decreasing_term_breaks_g2(cluster):
    cluster.elect(1)
    cluster.raft(2).term = 0
    cluster.observe(2)
    assert cluster.violation_message("G2") == "its term fell from 1 to 0"


def test_a_decreasing_commit_index_breaks_g2(cluster):
    cluster.elect(1)
    cluster.put(1, "a")
    cluster.settle()
    cluster.raft(3).log.commit_index = 0
    cluster.observe(3)
    assert cluster.violation_message("G2") == "its commit index fell from 1 to 0"


def test_a_restart_without_the_term_that_was_on_disk_breaks_g2(cluster):
    cluster.elect(1)
    cluster.crash(2)
    disk = cluster.disks[2]
    disk.records = [r for r in disk.records if not isinstance(r, HardState)]
    disk.synced = len(disk.records)
    cluster.start(2)
    assert cluster.violation_message("G2") == "it restarted in term 0, but its disk had term 1"


def test_a_restart_may_lose_a_term_that_was_never_on_disk(cluster):
    cluster.campaign(1)
    cluster.deliver_all()
    assert cluster.raft(2).term == 1
    cluster.crash(2)
    cluster.start(2)
    assert cluster.raft(2).term == 0
    assert cluster.violated == []


def test_two_votes_in_one_term_break_g7(cluster):
    cluster.elect(1)
    cluster.observe(2, effects=(SendMessage(RequestVoteReply(2, 3, 1, granted=True)),))
    assert cluster.violation_message("G7") == "it voted for both S1 and S3 in term 1"


def test_a_second_vote_after_a_restart_breaks_g7(cluster):
    cluster.elect(1)
    cluster.crash(2)
    cluster.start(2)
    cluster.observe(2, effects=(SendMessage(RequestVoteReply(2, 3, 1, granted=True)),))
    assert "G7" in cluster.violated


def test_a_candidate_that_counted_its_own_vote_has_voted(cluster):
    cluster.elect(1)
    cluster.observe(1, effects=(SendMessage(RequestVoteReply(1, 3, 1, granted=True)),))
    assert cluster.violation_message("G7") == "it voted for both S1 and S3 in term 1"


def test_the_same_vote_may_be_sent_twice(cluster):
    cluster.elect(1)
    cluster.observe(2, effects=(SendMessage(RequestVoteReply(2, 1, 1, granted=True)),))
    assert cluster.violated == []


def test_a_vote_that_changes_within_a_term_breaks_l5(cluster):
    cluster.elect(1)
    cluster.raft(2).vote = 3
    cluster.observe(2)
    assert (
        cluster.violation_message("L5")
        == "its vote in term 1 was for S1, but it now has a vote for S3"
    )


def test_a_vote_without_a_request_breaks_l5(cluster):
    """A pre-vote that is recorded as a vote: the real candidate is refused for it later."""
    request = RequestPreVote(3, 2, 1, 0, 0)
    cluster.raft(2).vote = 3
    cluster.observe(2, MessageReceived(cluster.at, request))
    assert (
        cluster.violation_message("L5")
        == "it cast a vote for S3 in term 0 without a request for it"
    )


def test_a_vote_for_the_requesting_candidate_satisfies_l5(cluster):
    raft = cluster.raft(2)
    raft.term, raft.vote = 4, 3
    cluster.observe(2, MessageReceived(cluster.at, RequestVote(3, 2, 4, 0, 0)))
    assert cluster.violated == []


def test_forgetting_a_vote_breaks_l5_at_the_restart(cluster):
    cluster.elect(1)
    cluster.disable_rule("vote-memory")
    cluster.crash(2)
    cluster.start(2)
    assert (
        cluster.violation_message("L5")
        == "its disk had a vote for S1 in term 1, but it restarted with no vote"
    )


def test_voting_twice_breaks_l5_and_then_elects_two_leaders(make_cluster):
    cluster = make_cluster(members=(1, 2, 3))
    cluster.disable_rule("one-vote")
    cluster.campaign(1)
    cluster.campaign(3)
    cluster.settle(1, 2)
    assert cluster.violated == []
    cluster.deliver_all()
    cluster.feed(2, MessageReceived(cluster.at, RequestVote(3, 2, 1, 0, 0)))
    cluster.settle(2, 3)
    assert cluster.violated[0] == "L5"
    assert {"G1", "G7"} <= set(cluster.violated)
