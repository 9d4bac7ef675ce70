"""A v3 program has the same results and events on `Cluster` and on `TinyCluster(v3=True)`."""

from functools import partial

import pytest

from learnetcd import Change, Cluster, RequestRejectedError, TinyCluster, UserError, events
from learnetcd.client.v3 import Key, delete, get, put

TinyV3 = partial(TinyCluster, v3=True)


@pytest.fixture(params=[Cluster, TinyV3], ids=["full", "tiny"])
def cluster(request):
    return request.param()


def keys_program(cluster):
    watches = [cluster.watch("x"), cluster.watch("", prefix=True)]
    yield lambda: cluster.put("x", "1")
    yield lambda: cluster.put("é", "ü\n")
    yield lambda: cluster.get("x")
    yield lambda: cluster.get("", prefix=True)
    yield lambda: cluster.get("none", prefix=True)
    yield lambda: cluster.get("x", revision=99)
    yield lambda: cluster.get("x", serializable=True)
    yield lambda: cluster.compare_and_swap("x", "1", "2")
    yield lambda: cluster.compare_and_swap("x", None, "3")
    for _ in range(2):
        writes = [put("x", "3"), put("y", "3"), delete("é"), get("x")]
        yield partial(cluster.txn, when=[Key("x").value == "2"], then=writes, otherwise=[get("y")])
    yield lambda: cluster.run_until(cluster.txn(then=[get("x")], wait=False)).result()
    yield lambda: cluster.get("x", revision=2)
    yield lambda: cluster.delete("y")
    yield lambda: cluster.compact(4)
    yield lambda: cluster.compact(4)
    yield lambda: cluster.get("x", revision=2)
    yield lambda: cluster.watch("x", revision=2)
    yield lambda: cluster.watch("x", revision=4).changes
    yield watches[0].cancel
    yield lambda: cluster.delete("", prefix=True)
    yield lambda: [(watch.status, watch.changes) for watch in watches]
    yield watches[0].result


def leases_program(cluster):
    watch = cluster.watch("", prefix=True)
    short, long = cluster.grant_lease(2), cluster.grant_lease(60)
    yield lambda: cluster.put("a", "1", lease=short)
    yield lambda: cluster.compare_and_swap("b", None, "1", lease=long)
    yield lambda: cluster.put("c", "1", lease=5)
    yield lambda: cluster.keep_alive(short)
    yield lambda: cluster.run_until(events.LeaseExpired).lease == short
    yield lambda: cluster.run(ms=300)
    yield lambda: cluster.keep_alive(short)
    yield lambda: cluster.revoke_lease(short)
    yield lambda: cluster.revoke_lease(long)
    yield lambda: cluster.get("", prefix=True)
    yield lambda: watch.changes


FIELDS = {
    events.KeyChanged: lambda event: (event.key, event.value, event.revision),
    events.StoreCompacted: lambda event: event.revision,
    events.TransactionCompared: lambda event: (event.results, event.succeeded),
    events.LeaseGranted: lambda event: event.ttl_s,
    events.LeaseExpired: lambda event: event.name,
    events.LeaseRevoked: lambda event: event.keys,
    events.ReadConfirmed: lambda event: event.name,
    events.RequestReceived: lambda event: event.request.name,
    events.RequestCompleted: lambda event: (event.request.name, event.status),
    events.WatchNotified: lambda event: event.request.name,
}


def observe(program, cluster):
    leader = cluster.wait_for_leader()
    results = []
    for call in program(cluster):
        try:
            results.append(call())
        except RequestRejectedError:
            results.append("rejected")
    seen = {}
    for kind, fields in FIELDS.items():
        seen[kind] = [fields(event) for event in cluster.trace(kind) if event.member == leader]
    seen[events.WatchNotified].sort()  # the order among watchers is not defined
    written = [(entry.key, entry.value) for entry in leader.log if entry.value]
    return results, seen, written, leader.revision, cluster.is_linearizable()


@pytest.mark.parametrize("program", [keys_program, leases_program])
def test_a_program_has_the_same_results_and_events(program):
    assert observe(program, TinyV3()) == observe(program, Cluster())


@pytest.mark.parametrize("kind", [TinyV3, Cluster])
def test_each_comparison_of_concurrent_transactions_is_reported(kind):
    cluster = kind()
    leader = cluster.wait_for_leader()
    when = [Key("{x}").version == 0, Key("y").version == 0]
    race = [cluster.txn(when=when, then=[put("{x}", "1")], wait=False) for _ in range(3)]
    assert [bool(request.result()) for request in race] == [True, False, False]
    seen = [event for event in cluster.trace(events.TransactionCompared) if event.member == leader]
    assert [event.results for event in seen] == [(True, True), (False, True), (False, True)]
    assert "else branch" in seen[-1].sentence


def test_leases_that_run_out_together_each_have_an_event(cluster):
    grants = [cluster.grant_lease(2, wait=False) for _ in range(3)]
    cluster.run(seconds=4)
    expired = [event.lease for event in cluster.trace(events.LeaseExpired)]
    assert sorted(expired) == sorted(grant.result() for grant in grants)


def test_only_the_first_compaction_may_be_at_revision_0(cluster):
    cluster.compact(0)
    with pytest.raises(RequestRejectedError):
        cluster.compact(0)


def test_a_watch_resumes_at_another_member_after_a_crash(cluster):
    cluster.put("x", "1")
    first, second = cluster.followers
    watch = first.watch("x", revision=2)
    cluster.run(ms=300)
    first.crash()
    assert (watch.status, watch.changes) == ("closed", [Change("x", "1", 2)])
    cluster.put("x", "2")
    cluster.run(ms=300)
    assert second.watch("x", revision=3).changes == [Change("x", "2", 3)]


def test_one_of_two_racing_transactions_succeeds(cluster):
    cluster.put("x", "1")
    race = [member.compare_and_swap("x", "1", member.name, wait=False) for member in cluster]
    assert sorted(request.result() for request in race) == [False, False, True]
    assert cluster.is_linearizable()


def test_a_canceled_watch_survives_a_rewind_and_is_drawn():
    cluster = TinyV3()
    watch = cluster.watch("x")
    cluster.put("x", "1", wait=False)
    committed = cluster.run_until(events.EntryCommitted, where=lambda event: event.entry.key)
    watch.cancel()  # its notification was about to leave
    cluster.put("x", "2")
    assert (watch.status, watch.changes) == ("closed", [])
    cluster.back(to=committed)
    assert "cancels" not in cluster.step()
    cluster.run(ms=300)
    assert [change.value for change in watch.changes] == ["1"]
    watch.cancel()
    assert "The client cancels watch x" in cluster.draw().text


@pytest.mark.parametrize(
    "call",
    [
        lambda cluster: cluster.txn(),
        lambda cluster: cluster["S1"].grant_lease(5),
        lambda cluster: cluster.get("x", revision=1),
        lambda cluster: cluster.delete("x", prefix=True),
        lambda cluster: cluster.put("x", "1", lease=1),
        lambda cluster: cluster.on(events.LeaseExpired),
    ],
)
def test_what_v2_lacks_leads_to_v3(call):
    cluster = TinyCluster()
    with pytest.raises(UserError, match=r"Use TinyCluster\(v3=True\)"):
        call(cluster)
    assert cluster.now_ms == 0
