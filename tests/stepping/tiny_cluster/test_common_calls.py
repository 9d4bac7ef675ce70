"""The chapters' common calls do the same on `Cluster` and on `TinyCluster`."""

import json
import re
from inspect import signature

import pytest

from learnetcd import Cluster, TimeLimitError, TinyCluster, UserError, events
from learnetcd.tiny.raft import Raft, RequestVoteReply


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


@pytest.mark.parametrize("name", ["__init__", "back", "get", "put", "trace"])
def test_an_option_of_the_full_edition_says_what_to_use(name):
    method = getattr(TinyCluster(), name)
    own = {"self", *signature(method).parameters}
    for option in signature(getattr(Cluster, name)).parameters.keys() - own:
        with pytest.raises(UserError, match=rf"has no {option}=\. Use "):
            method(**{option: False})
    with pytest.raises(TypeError, match="It takes"):
        method(color="red")


def test_everything_else_says_what_to_use():
    def objects(cluster):
        return cluster, cluster["S1"], cluster.run_until(lambda: cluster.messages)[0]

    for full, tiny in zip(objects(Cluster()), objects(TinyCluster()), strict=True):
        for name in set(dir(full)) - set(dir(tiny)):
            if not name.startswith("_"):
                with pytest.raises(AttributeError, match=r"\. Use "):
                    getattr(tiny, name)
    with pytest.raises(UserError, match="member, verb, subject"):
        TinyCluster().on(events.MessageSent, print)
