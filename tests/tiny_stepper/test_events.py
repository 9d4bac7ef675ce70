"""A `TinyCluster` has every event that applies to it, as a `Cluster` reports it."""

import json
from dataclasses import fields

import pytest

from learnetcd import Cluster, TinyCluster, UserError, events
from learnetcd.hooks.common.member import CommonMember
from learnetcd.hooks.common.request import CommonRequest
from learnetcd.hooks.hooks import ALL_EVENTS
from tests.support.events import NOT_SIMULATED
from tests.tiny_stepper.copies import copy_with

FULL_EDITION_ONLY = {
    events.ReadConfirmed,
    events.MembershipChanged,
    events.StoreCompacted,
    events.TransactionCompared,
    events.LeaseGranted,
    events.LeaseExpired,
    events.LeaseRevoked,
}


def eventful_run(cluster):
    """Overwrite a cut-off leader's entry, and bring a member back with a snapshot."""
    seen = []
    cluster.on(lambda event: seen.append(event))
    old = cluster.wait_for_leader()
    cluster.run(ms=200)
    cluster.watch("x")
    cluster.followers[0].put("x", "1")
    cluster.run(ms=200)
    cluster.isolate(old)
    old.put("x", "lost", wait=False)
    cluster.wait_for_leader().crash()
    next(member for member in cluster if member.crashed).restart()
    cluster.wait_for_leader()
    cluster.run(ms=200)
    cluster.heal()
    cluster.run(ms=500)

    old.crash()
    for key in "abcdef":
        cluster.put(key, "1")
    old.restart()
    old.pause()
    old.resume()
    old.campaign()
    cluster.run_until(lambda: "f" in old.store)
    assert seen == cluster.trace()
    return seen


@pytest.fixture(scope="module")
def tiny_events():
    return eventful_run(TinyCluster(snapshot_count=6))


@pytest.fixture(scope="module")
def full_events():
    return eventful_run(Cluster(snapshot_entries=6, keep_entries=0))


def test_every_event_that_applies_happens(tiny_events):
    missing = ALL_EVENTS - set(map(type, tiny_events))
    assert missing == FULL_EDITION_ONLY | {events.InvariantViolated}


@pytest.mark.parametrize("kind", sorted(FULL_EDITION_ONLY, key=str))
def test_waiting_for_an_event_that_cannot_happen_is_an_error(kind):
    with pytest.raises(UserError, match=f"{kind.__name__} events"):
        TinyCluster().run_until(kind)


def shape_of(value):
    if isinstance(value, tuple):
        return frozenset(map(shape_of, value))
    bases = (base for base in (CommonMember, CommonRequest) if isinstance(value, base))
    return next(bases, type(value)).__name__.removeprefix("Tiny")


def field_shapes(run):
    shapes = {}
    for event in run:
        for field in fields(event):
            if field.compare:
                shape = shape_of(getattr(event, field.name))
                shapes.setdefault((event.name, field.name), set()).add(shape)
    return shapes


def test_each_field_holds_the_same_kind_of_value_in_both_editions(tiny_events, full_events):
    tiny = field_shapes(tiny_events)
    full = field_shapes(full_events)
    assert {name for name, _ in tiny.keys() - full.keys()} == NOT_SIMULATED
    for field in tiny.keys() & full.keys():
        assert tiny[field] == full[field], field


def test_each_event_becomes_a_sentence_and_plain_values(tiny_events):
    for event in tiny_events:
        assert json.loads(json.dumps(event.as_dict()))["sentence"] == str(event)
    completed = next(event for event in tiny_events if isinstance(event, events.RequestCompleted))
    assert completed.as_dict()["request"] == f"{completed.request.name} {completed.request.command}"


def test_a_write_passes_through_the_leaders_parts_in_order():
    cluster = TinyCluster()
    leader = cluster.wait_for_leader()
    cluster.run(ms=200)
    names = []
    cluster.on(
        lambda event: names.append(event.name),
        where=lambda event: event.member == leader and event.component != "network",
    )
    cluster.put("x", "1")
    assert names == [
        "HttpRequestReceived",
        "RequestReceived",
        "EntryAppended",
        "WalWritten",
        "WalSynced",
        "EntryCommitted",
        "EntryApplied",
        "KeyChanged",
        "RequestCompleted",
    ]


@pytest.mark.parametrize("kind", [Cluster, TinyCluster])
def test_a_member_that_catches_up_reports_each_change(kind):
    cluster = kind()
    cluster.wait_for_leader()
    lagging = cluster.followers[0]
    lagging.crash()
    first = cluster.put("x", "1")
    cluster.put("x", "2")
    cluster.delete("x")
    lagging.restart()
    cluster.run(ms=500)
    changes = cluster.trace(events.KeyChanged, where=lambda event: event.member == lagging)
    assert [(event.value, event.revision - first) for event in changes] == [
        ("1", 0),
        ("2", 1),
        (None, 2),
    ]


def test_without_its_fsync_a_write_is_never_synced(tmp_path):
    cluster = TinyCluster(copy_with(tmp_path, "wal.py", {"os.fsync(file.fileno())": "pass"}))
    cluster.put("x", "1")
    assert cluster.trace(events.WalWritten)
    assert not cluster.trace(events.WalSynced)


def test_a_rejected_vote_names_its_rule():
    cluster = TinyCluster()
    cluster["S1"].campaign()
    cluster["S2"].campaign()
    rejected = cluster.run_until(events.VoteRejected)
    assert rejected.reason == f"it has already voted for {rejected.member.voted_for}"
    cluster.wait_for_leader()
    cluster["S3"].crash()
    cluster.put("x", "1")
    cluster["S3"].restart()
    cluster["S3"].campaign()
    assert "more up to date than S3's" in cluster.run_until(events.VoteRejected).reason


@pytest.mark.parametrize("kind", [Cluster, TinyCluster])
def test_a_hook_that_drops_heartbeats_causes_an_election_also_in_single_steps(kind):
    cluster = kind()
    leader = cluster.wait_for_leader()
    cluster.run(ms=200)
    cluster.run_until(events.MessageSent)  # only heartbeats are left

    @cluster.on(events.MessageSent, where=lambda event: event.sender == leader)
    def drop(event):
        event.message.drop()

    while all(member.term == leader.term for member in cluster) and cluster.now_ms < 6000:
        cluster.step()
    assert "candidate" in [member.role for member in cluster]
