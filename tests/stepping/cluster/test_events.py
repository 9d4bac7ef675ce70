"""Events are complete and true: in random runs, they alone reproduce each member's state."""

import json
import random
from collections import defaultdict
from contextlib import suppress
from dataclasses import FrozenInstanceError
from functools import cache
from typing import Any, get_args, get_type_hints

import pytest

from learnetcd import Cluster, Member, Message, Request, RequestError, UserError, events
from learnetcd.hooks.hooks import EVENT_TYPES
from learnetcd.stepping.cluster import base
from learnetcd.util.source_lookup import source_of
from tests.support.events import NOT_SIMULATED

SEEDS = range(8)


class Mirror:
    """What a hook can know about a cluster."""

    def __init__(self):
        self.events = []
        self.terms = defaultdict(int)
        self.logs = defaultdict(dict)
        self.stores = defaultdict(dict)
        self.leaders, self.down, self.messages, self.completed = set(), set(), set(), []

    def __call__(self, event):
        self.events.append(event)
        member = event.member
        match event:
            case events.TermChanged():
                self.terms[member] = event.term
            case events.BecameLeader():
                self.leaders.add(member)
            case events.SteppedDown():
                self.leaders.remove(member)
            case events.EntryAppended():
                assert event.index not in self.logs[member]
                self.logs[member][event.index] = event.entry
            case events.LogTruncated():
                for index in range(event.first_index, event.last_index + 1):
                    del self.logs[member][index]
            case events.KeyChanged(value=None):
                del self.stores[member][event.key]
            case events.KeyChanged():
                self.stores[member][event.key] = event.value
            case events.MemberCrashed():
                self.leaders.discard(member)
                self.down.add(member)
            case events.MemberRestarted() | events.SnapshotInstalled():
                self.down.discard(member)
                self.terms[member] = member.term
                self.logs[member] = {entry.index: entry for entry in member.log}
                self.stores[member] = member.store
            case events.MessageSent():
                self.messages.add(event.message)
            case events.MessageDelivered() | events.MessageDropped():
                self.messages.remove(event.message)
            case events.RequestCompleted():
                self.completed.append(event.request)

    def check(self, cluster):
        assert self.messages == set(cluster.messages)
        assert self.down == {member for member in cluster if member.crashed}
        assert self.leaders == {member for member in cluster if member.role == "leader"}
        done = [request for request in cluster.requests if request.done]
        assert (set(self.completed), len(self.completed)) == (set(done), len(done))
        for member in set(cluster) - self.down:
            assert self.terms[member] == member.term
            assert self.stores[member] == member.store
            assert [self.logs[member][entry.index] for entry in member.log] == member.log


def act_randomly(cluster, rng):
    member = rng.choice(cluster.members)
    key, value = rng.choice("abc"), str(rng.randrange(100))
    actions = [
        lambda: member.put(key, value, wait=False),
        lambda: cluster.put(key, value, wait=False),
        lambda: cluster.compare_and_swap(key, None, value, wait=False),
        lambda: member.delete("", prefix=True, wait=False),
        lambda: member.get(key, wait=False),
        lambda: member.watch(key),
        lambda: cluster.partition([cluster.leader]),
        cluster.heal,
        rng.choice([member.crash, member.pause, member.campaign, lambda: member.fail_disk("torn")]),
    ]
    with suppress(UserError, RequestError):
        if member.crashed:
            member.restart()
        elif member.paused:
            member.resume()
        else:
            rng.choice(actions)()


@cache
def random_run(seed):
    rng = random.Random(seed)
    cluster = Cluster(
        rng.choice([3, 5]),
        seed=seed,
        profile=rng.choice(["paper", "etcd-3.5"]),
        election_timeout_ms=(150, 300),
        snapshot_entries=rng.choice([None, 3]),
        latency_ms=(1, 20),
        loss=0.05,
    )
    mirror = cluster.on(Mirror())
    for _ in range(80):
        act_randomly(cluster, rng)
        cluster.run(ms=rng.choice([0, 5, 200]))
        mirror.check(cluster)
    return cluster, mirror.events


@pytest.mark.parametrize("seed", SEEDS)
def test_a_hook_sees_what_the_trace_lists(seed):
    cluster, seen = random_run(seed)
    assert seen == cluster.trace()
    assert cluster.violations == []


def run_with_rare_events():
    cluster = Cluster(3)
    cluster.put("{x}", "{0}", lease=cluster.grant_lease(2))
    cluster.compare_and_swap("{x}", "other", "1")
    cluster.run_until(events.LeaseRevoked)
    cluster.act(f"v3 compact {cluster.leader} 2").result()
    cluster.add_member()
    liar = cluster.followers[0]
    liar.fail_disk("lying")
    cluster.put("y", "1")
    liar.crash()
    liar.restart()
    cluster.run_until(lambda: cluster.violations)
    return cluster, cluster.trace()


def test_every_type_of_event_occurs_and_describes_itself():
    examples = {}
    for cluster, seen in [*map(random_run, SEEDS), run_with_rare_events()]:
        examples |= {event.name: (cluster, event) for event in reversed(seen)}
    assert set(EVENT_TYPES) - set(examples) == NOT_SIMULATED
    for cluster, event in examples.values():
        assert event.sentence.endswith(".")
        assert source_of(event.source)
        assert json.loads(json.dumps(event.as_dict())) == event.as_dict()
        assert event.member is cluster[event.as_dict()["member"]]
        assert cluster.why(event).title == event.sentence
        with pytest.raises(FrozenInstanceError):
            event.time_ms = 0
        for name, hint in get_type_hints(type(event)).items():
            if hint is events.Member:
                assert not isinstance(getattr(event, name), int), f"{event.name}.{name} is an ID"


def test_the_type_hints_of_every_event_resolve():
    hints = {name: get_type_hints(getattr(events, name)) for name in events.__all__}
    assert hints["MessageSent"]["message"].__value__ is Message
    assert "RequestVote" in get_args(hints["MessageSent"]["kind"])
    assert hints["RequestCompleted"]["request"].__value__ == Request[Any]
    assert hints["BecameLeader"]["voters"] == tuple[events.Member, ...]
    assert events.Member.__value__ is Member


def test_every_event_is_an_exported_dataclass():
    for name, value in vars(events).items():
        if isinstance(value, type) and issubclass(value, events.Event):
            assert name in events.__all__
            assert "__dataclass_fields__" in vars(value), f"{name} lacks @dataclass"


def test_an_event_names_where_it_happened_and_not_the_peer():
    for seed in SEEDS:
        for event in random_run(seed)[1]:
            if isinstance(event, events.SnapshotSent):
                assert event.sentence.startswith(event.member.name)
                assert event.member != event.follower


@pytest.mark.parametrize("method", ["on", "trace"])
def test_asking_a_simulated_cluster_for_http_events_names_the_cluster_that_has_them(method):
    with pytest.warns(UserWarning, match="Use a LiveCluster") as caught:
        getattr(Cluster(), method)(events.HttpRequestReceived)
    assert [warning.filename for warning in caught] == [__file__]


def test_waiting_for_an_event_that_only_the_tiny_edition_reports_is_an_error(monkeypatch):
    monkeypatch.setattr(base, "REPORTED", base.REPORTED - {events.LinkCut})
    with pytest.raises(UserError, match=r"no LinkCut events\. Use a TinyCluster"):
        Cluster().run_until(events.LinkCut)


@pytest.mark.filterwarnings("error")
def test_a_hook_for_both_kinds_of_cluster_runs_without_a_warning():
    cluster, seen = Cluster(), []
    cluster.on(events.HttpRequestReceived, events.WalWritten)(seen.append)
    cluster.put("x", "1")
    assert {type(event) for event in seen} == {events.WalWritten}
