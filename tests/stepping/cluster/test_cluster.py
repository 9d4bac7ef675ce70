"""Time, members, the network and requests, and the corners that `docs/python.md` decides."""

import gc
import subprocess
import sys
import weakref
from itertools import pairwise

import pytest

from learnetcd import (
    Change,
    Cluster,
    OutcomeUnknownError,
    RequestError,
    RequestRejectedError,
    TimeLimitError,
    UserError,
    events,
)
from learnetcd.stepping.simulator.world import World


@pytest.fixture
def cluster():
    """S1 leads, and all members have x=1."""
    cluster = Cluster(3)
    cluster["S1"].campaign()
    cluster.put("x", "1")
    cluster.run(ms=250)
    return cluster


@pytest.mark.parametrize(("setting", "expected"), [(150, {150}), ((150, 152), {150, 151, 152})])
def test_the_range_of_timeouts_holds_for_every_election(setting, expected):
    cluster = Cluster(2, election_timeout_ms=setting, loss=1)
    cluster.run(ms=6000)
    started = cluster.trace(events.ElectionStarted, where=lambda event: event.member == "S1")
    assert {second.time_ms - first.time_ms for first, second in pairwise(started)} == expected


def test_run_until_tests_a_predicate_first_and_matches_only_new_events(cluster):
    start = cluster.now_ms
    assert cluster.run_until(lambda: cluster.leader) is cluster["S1"]
    with pytest.raises(TimeLimitError, match=r"BecameLeader.*S1 leads"):
        cluster.run_until(events.BecameLeader, limit_ms=333)
    assert cluster.now_ms == start + 333


def test_back_undoes_an_action_for_good(cluster, tmp_path):
    request = cluster.put("x", "2", wait=False)
    cluster["S1"].crash()
    cluster.back(2)
    cluster.save(tmp_path / "run")
    assert Cluster.load(tmp_path / "run").leader == "S1"
    cluster.run(ms=100)
    assert cluster["S1"].get("x") == "1"
    with pytest.raises(UserError, match="rewound"):
        request.result()


def test_a_fork_is_independent_and_has_the_whole_past(cluster):
    cluster.run(ms=10_000)
    before, fork = cluster.trace(), cluster.fork()
    fork[cluster.leader].crash()
    fork.put("x", "2")
    assert cluster.trace() == before == fork.trace()[: len(before)]
    fork.back(to=before[-1])
    assert fork.get("x") == cluster.get("x") == "1"


@pytest.mark.plain("it replaces a method of the world")
def test_an_interrupt_in_the_middle_of_a_step_leaves_the_run_intact(cluster, monkeypatch):
    def interrupt(*arguments):
        monkeypatch.undo()
        raise KeyboardInterrupt

    untouched = cluster.fork()
    monkeypatch.setattr(World, "feed", interrupt)
    with pytest.raises(KeyboardInterrupt):
        cluster.run(ms=1000)
    assert cluster.step() == untouched.step()


def test_a_crashed_member_shows_its_disk_and_a_paused_one_its_memory(cluster):
    leader = cluster.leader
    leader.put("x", "2", wait=False)
    leader.pause()
    assert (cluster.leader, leader.role, leader.store) == (None, "leader", {"x": "1"})
    assert (leader.last_index, leader.durable_index, leader.match_index["S2"]) == (3, 2, 2)
    leader.crash()
    assert (leader.role, leader.term, leader.voted_for) == ("down", 1, leader)
    assert (leader.store, leader.commit_index, leader.match_index) == ({}, 0, {})
    assert [entry.command for entry in leader.log] == ["no-op", "put x=1"]
    assert (leader.entry(1), leader.entry(3)) == (leader.log[0], None)


def test_the_members_that_a_partition_omits_stay_together_and_get_the_requests(cluster):
    cluster.partition(["S1"])
    cluster.put("x", "2")
    assert cluster.leader != "S1"
    assert cluster.is_linearizable("x")
    assert cluster["S1"].get("x", serializable=True) == "1"
    assert not cluster.is_linearizable("x")
    assert "not linearizable" in cluster.draw("operations").text
    assert "stale" in cluster.draw("history").svg


def test_why_says_what_a_read_was_waiting_for_when_it_timed_out(cluster):
    cluster.isolate("S1")
    request = cluster["S1"].get("x", wait=False)
    cluster.run(seconds=4.9)
    waiting = cluster.why(request)
    cluster.run_until(request)
    cluster.heal()
    assert waiting.lines[0] in cluster.why(request).lines


@pytest.mark.parametrize(("members", "links"), [((), 6), (("S1",), 4), (("S1", "S2"), 2)])
def test_heal_restores_only_the_chosen_links(cluster, members, links):
    cluster.partition("S1", "S2")
    cluster.heal(*members)
    assert len(cluster.trace(events.LinkHealed)) == links


def test_a_leader_hands_over(cluster):
    cluster["S1"].transfer_leadership("S3")
    elected = cluster.run_until(events.BecameLeader, limit_ms=100)
    assert cluster["S3"].is_leader
    assert cluster.trace(events.BecameLeader, since=elected) == [elected]


def test_a_member_that_catches_up_reports_changes_that_it_compacts_in_the_same_step(cluster):
    cluster.isolate("S3")
    lease = cluster.grant_lease(5)
    cluster.put("x", "2", lease=lease)
    cluster.revoke_lease(lease)
    cluster.compact(cluster.put("x", "3"))
    cluster.heal()
    cluster.run(ms=500)
    changes = cluster.trace(events.KeyChanged, where=lambda event: event.member == "S3")
    assert [event.value for event in changes] == ["1", "2", None, "3"]


@pytest.mark.parametrize("check_quorum", [True, False])
def test_a_leader_that_hears_nothing_is_replaced_only_with_check_quorum(check_quorum):
    cluster = Cluster(3, check_quorum=check_quorum)
    old = cluster.wait_for_leader()
    for follower in cluster.followers:
        cluster.cut(follower, old, one_way=True)
    cluster.run(ms=10_000)
    assert (cluster.wait_for_leader() != old) == check_quorum


def test_messages_can_be_held_duplicated_and_dropped_without_time_passing(cluster):
    cluster.isolate("S3")
    request = cluster.put("x", "2", wait=False)
    useful, doomed = [message for message in cluster.messages if message.entries]
    useful.hold()
    useful.duplicate().drop()
    doomed.drop()
    assert cluster.now_ms == request.sent_ms
    cluster.run(ms=25)
    assert (request.done, useful.held, doomed.in_flight) == (False, True, False)
    useful.release()
    assert request.result() == 3


def test_a_slow_applier_delays_the_response_but_keeps_its_leadership(cluster):
    leader = cluster.leader
    leader.configure(apply_ms=3000)
    assert leader.put("x", "2", wait=False).wait().latency_ms > 3000
    assert cluster.leader == leader


@pytest.mark.parametrize("setting", [{"latency_ms": 60}, {"fsync_ms": 102}])
def test_only_a_slow_majority_delays_a_write(cluster, setting):
    latencies = []
    for follower in cluster.followers:
        follower.configure(**setting)
        latencies.append(cluster.put("x", "2", wait=False).wait().latency_ms)
        cluster.run(ms=500)
    assert latencies == [23, 123]


def test_requests_return_values(cluster):
    watch = cluster.watch("", prefix=True)
    assert cluster.get("y") is None
    assert cluster.compare_and_swap("x", None, "2") is False
    assert cluster.compare_and_swap("x", "1", "") is True
    assert cluster.compare_and_swap("y", None, "é") is True
    assert cluster.get("", prefix=True) == {"x": "", "y": "é"}
    assert cluster.get("x", revision=2) == "1"
    assert (cluster.delete("x"), cluster.delete("x")) == (1, 0)
    assert cluster.keep_alive(7) == 0
    watch.cancel()
    assert watch.result() == [Change("x", "", 3), Change("y", "é", 4), Change("x", None, 5)]


def test_a_write_with_an_unknown_outcome_is_not_retried_and_may_take_effect(cluster):
    cluster["S2"].crash()
    cluster["S3"].crash()
    with pytest.raises(RequestRejectedError, match="down"):
        cluster["S2"].put("x", "never")
    with pytest.raises(OutcomeUnknownError, match="timed out"):
        cluster.put("x", "2")
    cluster["S1"].crash()
    with pytest.raises(RequestRejectedError, match="not sent"):
        cluster.put("x", "never")
    cluster["S1"].restart()
    cluster["S2"].restart()
    assert (cluster.get("x"), cluster.leader.revision) == ("2", 3)


def test_a_compacted_revision_is_rejected(cluster):
    cluster.compact(cluster.put("x", "2"))
    for read in (cluster.get, cluster.watch):
        with pytest.raises(RequestRejectedError, match="compacted"):
            read("x", revision=2)
    with pytest.raises(RequestError, match="compacted"):
        cluster.etcdctl("get x --rev 2")
    with pytest.raises(UserError, match="more input"):
        cluster.etcdctl("txn")
    assert cluster.etcdctl("get x") == "x\n2"


@pytest.mark.parametrize(("learner", "status"), [(True, "ok"), (False, "unknown")])
def test_a_new_member_that_never_starts_counts_only_as_a_voter(learner, status):
    cluster = Cluster(1)
    cluster.add_member(learner=learner, start=False)
    assert cluster.put("x", "1", wait=False).wait().status == status


def test_the_cluster_goes_on_without_a_removed_leader(cluster):
    cluster.remove_member("S1")
    assert cluster.get("x") == "1"
    assert cluster.leader.voters == ["S2", "S3"]


@pytest.mark.parametrize("picture", ["now", "space-time", "path", "stage", "store", "history"])
def test_a_figure_shows_the_write(cluster, picture):
    assert "x=1" in cluster.draw(picture).svg.replace(" = ", "=")


@pytest.mark.parametrize(
    ("code", "hint"),
    [
        ("Cluster(9)", "at most 7"),
        ("Cluster(members=3)", "'size'"),
        ("Cluster(prevote=True)", "'pre_vote'"),
        ("Cluster(pre_vote='yes')", "bool"),
        ("Cluster(profile='papr')", "'paper'"),
        ("Cluster(rules_off='up_to_date')", "'up-to-date'"),
        ("Cluster(rules_off='no-op')", "empty_entry=False"),
        ("Cluster(no_op=False)", "'empty_entry'"),
        ("Cluster(lease_reads=True)", 'read_option="lease"'),
        ("Cluster(xyz=1)", "keep_entries"),
        ("Cluster(loss=10)", "0 to 1"),
        ("Cluster(latency_ms=(8, 5))", "lower number"),
        ("Cluster(tick_ms=0)", "at least 1"),
        ("Cluster.load('/no/such/file')", "/no/such/file"),
        ("events.VoteRefused", "'VoteRejected'"),
        ("cluster.leeder", "'leader'"),
        ("cluster.crash('S1')", 'cluster["S1"].crash()'),
        ("cluster.leader.comit_index", "'commit_index'"),
        ("cluster.leader.term = 5", "term"),
        ("cluster.leader.entry(0)", "at least 1"),
        ("cluster.leader.campaign()", "is a leader"),
        ("cluster.leader.restart()", "already running"),
        ("cluster.leader.hold('sync')", "'synced'"),
        ("cluster.leader.fail_disk('lieing')", "'lying'"),
        ("cluster.configure(latency_ms=5, loss=2)", "loss"),
        ("cluster[0]", "'S1'"),
        ("cluster.partition(['S1'], ['S1', 'S2'])", "only one group"),
        ("cluster.partition(cluster.members)", "two groups"),
        ("cluster.isolate('S4')", "S3"),
        ("cluster.put('x', 1)", "string"),
        ("cluster.run(ms=-1)", "at least 0"),
        ("cluster.back(10_000)", "this is step"),
        ("cluster.run_until(cluster.leader)", "lambda"),
        ("cluster.run_until(lambda c: c.leader)", "takes (c)"),
        ("cluster.run_until('BecameLeader')", "events.BecameLeader"),
        ("cluster.on(events.WalSynced, lambda: 0)", "lambda event"),
        ("cluster.off(events.WalSynced)", "function"),
        ("cluster.act('crash S9')", "S9"),
        ("cluster.is_linearizable('y')", "no request"),
        ("cluster.leader.isolate()", "cluster.isolate"),
        ("cluster.why(None)", "a request"),
        ("cluster.draw('spacetime')", "'space-time'"),
    ],
)
def test_bad_input_gets_a_hint_and_changes_nothing(cluster, code, hint):
    before = cluster._runner.world.digest()
    with pytest.raises((UserError, AttributeError)) as raised:
        exec(code, {"Cluster": Cluster, "events": events, "cluster": cluster})
    assert hint in str(raised.value)
    assert cluster._runner.world.digest() == before


def test_a_finished_run_is_freed():
    cluster = Cluster(3)
    cluster.on(lambda event, cluster=cluster: cluster.leader)
    cluster.put("x", "1")
    fork = cluster.fork()
    session = weakref.ref(cluster._runner.session)
    del cluster
    gc.collect()
    assert session() is None
    assert fork.get("x") == "1"


@pytest.mark.outside
def test_nothing_is_imported_before_it_is_needed():
    program = (
        "import sys, learnetcd; print(*sys.modules);"
        "learnetcd.Cluster().put('x', '1'); print(*sys.modules)"
    )
    output = subprocess.check_output([sys.executable, "-c", program], text=True)
    bare, used = (set(line.split()) for line in output.splitlines())
    assert "learnetcd.etcd" not in bare
    assert not used & {"IPython", "anywidget", "trio", "textual", "learnetcd.views.widgets"}
