"""The chapters' common calls do the same on `Cluster` and on `TinyCluster`."""

import json
import re
from inspect import signature

import pytest

from learnetcd import (
    Cluster,
    ImpossibleLogsError,
    OutcomeUnknownError,
    TimeLimitError,
    TinyCluster,
    UserError,
    events,
)
from learnetcd.tiny.raft import Raft, RequestVoteReply
from learnetcd.tiny_stepper.frontends.api.alternatives import (
    CLUSTER_ATTRIBUTES,
    MEMBER_ATTRIBUTES,
    MESSAGE_ATTRIBUTES,
    OPTIONS,
)


@pytest.fixture(params=[Cluster, TinyCluster])
def cluster(request):
    return request.param()


def test_an_isolated_leader_is_replaced_and_steps_down(cluster):
    elected = []
    cluster.on(events.BecameLeader, elected.append)
    old = cluster.wait_for_leader()
    cluster.isolate(old)
    new = cluster.wait_for_leader()
    assert [event.member for event in elected] == [old, new]
    assert set(elected[1].voters) == set(cluster) - {old}
    cluster.heal(old)
    deposed = cluster.run_until(events.SteppedDown)
    assert (deposed.member, deposed.term) == (old, elected[0].term)
    assert cluster.violations == []
    assert json.loads(json.dumps(elected[0].as_dict()))["member"] == old.name


def test_time_passes_exactly(cluster):
    cluster.run(250)
    assert (cluster.now_ms, cluster.leader) == (250, None)
    cluster.run(seconds=2.5)
    assert cluster.run_until(lambda: cluster.leader).role == "leader"
    assert cluster.now_ms == 2750


def test_cuts_add_up_and_heal_one_at_a_time(cluster):
    leader = cluster.wait_for_leader()
    first, second = cluster.followers
    cluster.cut(leader, first)
    cluster.put("x", "1")
    cluster.cut(second, leader)
    request = cluster.put("x", "2", wait=False)
    cluster.run(ms=300)
    assert not request.done
    assert re.search("waits for a majority|must acknowledge it", str(cluster.why(request)))
    cluster.heal(leader, second)
    request.result()
    assert len(first.log) < len(second.log)
    with pytest.raises(UserError, match="two members"):
        cluster.cut(leader, leader)


def test_a_paused_leader_is_replaced_and_resumes_as_it_was(cluster):
    cluster.put("x", "1")
    old = cluster.leader
    old.pause()
    assert (old.paused, old.running, old.crashed, cluster.leader) == (True, False, False, None)
    for call in old.pause, cluster.followers[0].resume:
        with pytest.raises(UserError, match=r"paused\. (Resume|Pause) it first"):
            call()
    request = old.put("x", "lost", wait=False)
    assert (request.wait().status, request.latency_ms) == ("unknown", 5000)
    cluster.put("x", "2")
    old.resume()
    assert (old.is_leader, old.store) == (True, {"x": "1"})
    cluster.run(ms=500)
    assert (old.is_leader, old.store, request.status) == (False, {"x": "2"}, "unknown")
    seen = cluster.trace(events.MemberPaused, events.MemberResumed)
    assert list(map(str, seen)) == [f"{old} is paused.", f"{old} resumes."]


def test_a_request_waits_for_a_paused_member(cluster):
    for member in cluster:
        member.pause()
    request = cluster["S1"].put("x", "1", wait=False)
    assert "S1 is paused" in str(cluster.why(request))
    assert (request.wait().status, request.latency_ms) == ("unknown", 5000)


def test_a_follower_that_cannot_reply_still_follows(cluster):
    leader = cluster.wait_for_leader()
    cluster.run(ms=200)
    for follower in cluster.followers:
        cluster.cut(follower, leader, one_way=True)
    request = leader.put("x", "1", wait=False)
    cluster.run(ms=2500)
    assert not request.done
    assert cluster.wait_for_leader() == leader
    assert all(member.log[-1].key == "x" for member in cluster)
    assert [event.peer for event in cluster.trace(events.LinkCut)] == [leader, leader]
    cluster.heal(leader, follower)
    assert request.wait().status == "ok"


def test_a_held_message_outlasts_a_cut_and_a_crash(cluster):
    cluster["S1"].campaign()
    late = cluster.run_until(lambda: cluster.messages)[-1]
    late.hold()
    with pytest.raises(UserError, match="already held"):
        late.hold()
    cluster.isolate(late.receiver)
    late.receiver.crash()
    cluster.run(ms=300)
    cluster.heal()
    late.receiver.restart()
    assert (late.held, late.receiver.term) == (True, 0)
    late.release()
    with pytest.raises(UserError, match="not held"):
        late.release()
    assert cluster.run_until(events.VoteGranted).member == late.receiver


@pytest.mark.parametrize("gate", ["synced", "delivered"])
def test_a_write_waits_for_followers_that_hold_an_input(cluster, gate):
    cluster.put("x", "1")
    cluster.run(ms=200)
    first, second = cluster.followers
    first.hold(gate)
    second.hold(gate)
    request = cluster.put("x", "2", wait=False)
    cluster.run(ms=500)
    assert (request.done, first.durable_index) == (False, 2)
    assert first.last_index == (3 if gate == "synced" else 2)
    first.release(gate)
    assert request.wait().status == "ok"
    with pytest.raises(UserError, match="already open"):
        first.release(gate)
    with pytest.raises(UserError, match="no gate 'disk'"):
        first.hold("disk")


def test_a_torn_write_is_dropped_at_the_restart(cluster):
    cluster.put("x", "1")
    cluster.run(ms=200)
    follower = cluster.followers[0]
    follower.fail_disk("torn")
    cluster.put("x", "2")
    assert follower.crashed
    follower.restart()
    assert follower.last_index == 2
    cluster.run_until(lambda: follower.store == {"x": "2"})
    assert cluster.violations == []
    with pytest.raises(UserError, match="no disk fault 'wet'"):
        follower.fail_disk("wet")


def test_a_lying_disk_loses_what_it_has_acknowledged(cluster):
    cluster.put("x", "1")
    cluster.run(ms=200)
    follower = cluster.followers[0]
    follower.fail_disk("lying")
    cluster.put("x", "2")
    cluster.run(ms=200)
    assert cluster.leader.match_index[follower] == 3
    follower.crash()
    assert follower.last_index == 2


@pytest.mark.parametrize("has_written", [False, True])
def test_a_crash_is_blamed_on_a_lying_disk_only_after_an_fsync(has_written):
    cluster = TinyCluster()
    cluster.put("x", "1")
    cluster.run(ms=200)
    follower = cluster.followers[0]
    follower.fail_disk("lying")
    if has_written:
        cluster.put("x", "2")
        cluster.run(ms=200)
    follower.crash()
    cluster._run.draw()
    assert ("only claimed to save" in cluster._run.moment.beat.caption) == has_written


@pytest.mark.parametrize("edition", [Cluster, TinyCluster])
def test_a_table_of_logs_is_repaired(edition):
    cluster = edition.from_logs("1 2 / 1 2 (down) / 1 3")
    assert [[entry.term for entry in member.log] for member in cluster] == [[1, 2], [1, 2], [1, 3]]
    assert [member.role for member in cluster] == ["follower", "down", "follower"]
    assert (cluster["S1"].term, cluster["S3"].log[1].key) == (4, "t3")
    cluster["S3"].campaign()
    cluster.run_until(lambda: cluster["S1"].store == {"t1": "", "t3": ""})
    assert [event.first_index for event in cluster.trace(events.LogTruncated)][-1:] == [2]
    assert cluster.violations == []
    with pytest.raises(ImpossibleLogsError, match="cannot happen"):
        edition.from_logs([[1, 1, 3], [1, 2, 3], [1]])
    with pytest.raises(UserError, match="leave out size"):
        edition.from_logs("1 / 1", size=2)


def test_a_saved_run_goes_on_from_its_end(cluster, tmp_path):
    cluster.put("x", "1")
    cluster.followers[0].pause()
    cluster.save(tmp_path / "run")
    loaded = type(cluster).load(tmp_path / "run")
    assert str(loaded) == str(cluster)
    assert (loaded.put("x", "2"), loaded.now_ms) == (cluster.put("x", "2"), cluster.now_ms)
    with pytest.raises(UserError, match="Cannot write"):
        cluster.save(tmp_path / "missing" / "run")
    with pytest.raises(UserError, match="missing"):
        type(cluster).load(tmp_path / "missing")


def test_why_repeats_the_step_that_decided_a_role_or_a_request():
    cluster = TinyCluster()
    while not cluster.leader:
        caption = cluster.step()
    request = cluster.put("x", "1", wait=False)
    while not request.done:
        response = cluster.step()
    cluster.run(ms=500)
    assert cluster.why(cluster.leader).title == "S1 is the leader in term 1."
    assert caption in str(cluster.why("S1"))
    assert response in str(cluster.why(request))
    with pytest.raises(UserError, match="another cluster"):
        TinyCluster().why(request)
    with pytest.raises(UserError, match="a member, or a request"):
        cluster.why(None)
    cluster.back(100)
    with pytest.raises(UserError, match="undone"):
        cluster.why(request)


def test_isolations_add_up(cluster):
    cluster.isolate("S1")
    cluster.isolate("S2")
    with pytest.raises(TimeLimitError, match="No leader"):
        cluster.wait_for_leader(limit_ms=3000)


def test_a_hook_crashes_the_leader_as_it_commits(cluster):
    @cluster.on(events.EntryCommitted, where=lambda event: event.entry.key == "x", once=True)
    def crash(event):
        event.member.crash()

    old = cluster.wait_for_leader()
    cluster.put("x", "1", wait=False)
    assert cluster.run_until(events.MemberCrashed).member == old
    assert cluster.get("x") == "1"
    assert [entry.command for entry in old.log] == ["no-op", "put x=1"]
    assert all(str(event) for event in cluster.trace())


def test_a_hook_cannot_run_the_cluster_and_can_be_removed(cluster):
    hook = cluster.on(lambda event: cluster.run(100))
    with pytest.raises(UserError, match="hook"):
        cluster.wait_for_leader()
    cluster.off(hook)
    assert cluster.wait_for_leader()


def test_a_hook_that_tries_to_wait_or_to_rewind_changes_nothing(cluster):
    @cluster.on(events.ElectionStarted, once=True)
    def act(event):
        for call in cluster.back, lambda: cluster.get("x"):
            with pytest.raises(UserError, match="hook"):
                call()
        cluster.put("x", "1", wait=False)  # there is no leader yet

    cluster.wait_for_leader()
    assert [request.command for request in cluster.requests] == ["put x=1"]


def test_a_member_has_the_same_attributes(cluster):
    leader = cluster.wait_for_leader()
    revision = leader.put("x", "1")
    cluster.run(ms=300)
    follower = cluster.followers[0]
    assert (follower.leader, follower.voted_for) == (leader, leader)
    assert follower.voters == sorted(cluster) == [cluster[name] for name in ("s1", "s2", "s3")]
    assert (follower.commit_index, follower.applied_index, follower.revision) == (2, 2, revision)
    assert (follower.entry(2).value, follower.entry(3), follower.match_index) == ("1", None, {})
    assert leader.match_index == dict.fromkeys(cluster, 2)
    assert leader.next_index[follower] == 3
    assert (leader.is_leader, leader.running, leader.paused) == (True, True, False)

    leader.put("x", "2", wait=False)
    assert (leader.last_index, leader.durable_index) == (3, 2)
    leader.crash()
    assert (leader.crashed, leader.voted_for, leader.leader) == (True, leader, None)
    assert (leader.last_index, leader.commit_index, leader.revision) == (2, 0, 0)
    assert (leader.voters, leader.store) == ([], {})


def test_a_request_has_the_same_attributes(cluster):
    cluster.put("x", "1")
    follower = cluster.followers[0]
    sent_ms = cluster.now_ms
    swap = follower.compare_and_swap("x", "0", "2", wait=False)
    read = cluster.get("x", wait=False)
    assert (swap.name, swap.member, swap.sent_ms) == ("c2", follower, sent_ms)
    assert (swap.status, swap.latency_ms, swap.error) == ("pending", None, None)
    assert cluster.run_until(read) == cluster.requests[-1] == read
    assert str(read) == f"get x at {cluster.leader}: ok after {read.latency_ms} ms, returned '1'"
    assert (swap.result(), swap.status) == (False, "ok")

    lost = follower.delete("x", wait=False)
    follower.crash()
    assert (lost.done, lost.status, type(lost.error)) == (True, "unknown", OutcomeUnknownError)
    with pytest.raises(AttributeError, match=r"Use \.result\(\)"):
        _ = lost.value


def test_a_fork_and_a_rewind_return_to_the_same_past(cluster):
    elected = cluster.run_until(events.BecameLeader)
    request = cluster.put("x", "1", wait=False)
    fork = cluster.fork()
    cluster.leader.crash()
    assert (fork.run_until(request).status, request.status) == ("ok", "unknown")
    assert fork.trace(events.BecameLeader, since=elected) == [elected]
    crashed = cluster.trace(events.MemberCrashed)[0]
    cluster.back(to=elected)
    assert (cluster.leader, cluster.requests) == (elected.member, [])
    assert repr(request).endswith("undone>")
    with pytest.raises(UserError):
        cluster.back(to=crashed)


@pytest.mark.parametrize(
    ("settings", "advice"),
    [
        ({"election_timeout_ms": (150, 300)}, "such as"),
        ({"latency_ms": 26}, "at most 25"),
        ({"heartbeat_ms": 50, "raft": Raft}, "cannot change a class"),
    ],
)
def test_a_duration_that_the_tiny_edition_cannot_have_is_rejected(settings, advice):
    with pytest.raises(UserError, match=advice):
        TinyCluster(**settings)


def test_the_durations_take_effect():
    cluster = TinyCluster(election_timeout_ms=(100, 200), heartbeat_ms=50, latency_ms=5)
    assert 100 <= cluster.run_until(events.ElectionStarted).time_ms <= 200
    cluster.run(ms=100)
    assert cluster.put("x", "1", wait=False).wait().latency_ms == 10


def test_a_violation_is_listed_until_it_is_undone():
    class Generous(Raft):
        def handle_vote_request(self, candidate, request):
            self.send(candidate, RequestVoteReply(True))

    cluster = TinyCluster(raft=Generous)
    cluster["S1"].campaign()
    cluster["S2"].campaign()
    event = cluster.run_until(events.InvariantViolated)
    assert (event.invariant, cluster.violations) == ("election safety", [event])
    cluster.back()
    assert cluster.violations == []


@pytest.mark.parametrize("name", ["__init__", "add_member"])
def test_an_option_of_the_full_edition_says_what_to_use(name):
    method = getattr(TinyCluster(), name)
    own = {"self", *signature(method).parameters}
    options = signature(getattr(Cluster, name)).parameters.keys() - own - {"config"}
    assert options == names_in(OPTIONS[name.replace("__init__", "TinyCluster")])
    for option in options:
        with pytest.raises(UserError, match=rf"has no {option}=\. Use "):
            method(**{option: False})
    with pytest.raises(TypeError, match="It takes"):
        method(color="red")


def public_names(kind):
    return {name for name in dir(kind) if not name.startswith("_")}


def names_in(table):
    return {name for names in table for name in names.split()}


def test_the_tables_list_exactly_the_attributes_that_only_the_full_edition_has():
    def objects(cluster):
        message = cluster.run_until(lambda: cluster.messages)[0]
        return cluster, cluster["S1"], message, cluster["S1"].put("x", "1", wait=False)

    tables = CLUSTER_ATTRIBUTES, MEMBER_ATTRIBUTES, MESSAGE_ATTRIBUTES, {}
    for full, tiny, table in zip(objects(Cluster()), objects(TinyCluster()), tables, strict=True):
        only_tiny = {"mkdir", "backup", "restore"}  # `Cluster` has these in its `etcdctl`
        if table is CLUSTER_ATTRIBUTES:  # and these in its `act`
            only_tiny |= {"deliver", "hold", "release", "set_timers", "sync"}
        elif table is MESSAGE_ATTRIBUTES:
            only_tiny.add("deliver")
        assert public_names(full) ^ (public_names(tiny) - only_tiny) == names_in(table)
        for name in names_in(table):
            with pytest.raises(AttributeError, match=r"\. Use "):
                getattr(tiny, name)
