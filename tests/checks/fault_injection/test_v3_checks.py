"""The judge of the v3 API notices each broken promise, and leaves a correct server in peace."""

import sys
from random import Random

import pytest
import trio

from learnetcd.checks.fault_injection.client_history import ClientHistory
from learnetcd.checks.fault_injection.clients import RESPONSE_TIMEOUT_S
from learnetcd.checks.fault_injection.members import poll_until
from learnetcd.checks.fault_injection.v3 import workload
from learnetcd.checks.fault_injection.v3.checks import check_v3_history
from learnetcd.checks.fault_injection.v3.clients import V3Client
from learnetcd.checks.fault_injection.v3.history import (
    LeaseRecord,
    LockHold,
    Renewal,
    V3Exchange,
    V3History,
)
from learnetcd.checks.fault_injection.v3.lock_holders import check_mutual_exclusion
from learnetcd.checks.fault_injection.v3.reference_model import (
    execute_request,
    has_changed_keys,
)
from learnetcd.checks.fault_injection.v3.watchers import watch_prefix
from learnetcd.client.v3.client import operation
from learnetcd.client.v3.requests import Key, delete, get, put
from learnetcd.client.v3.results import Change, Pair
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutResponse, TxnRequest
from tests.support.processes import OURS, Process

ALL = get("", prefix=True)
SWAP = TxnRequest(
    (Key("a").mod_revision == 2,),
    (operation(put("a", "3")), operation(put("b", "3"))),
    (operation(get("a")),),
)


def simulate_history(*requests) -> V3History:
    """What one client and the watchers of all keys and of `b` see of a correct server."""
    history, keys, revision, past = V3History(), {}, 1, {}
    changes = history.watched.setdefault("", [])
    for number, request in enumerate(requests):
        before = dict(keys)
        response = execute_request(
            past.get(getattr(request, "revision", 0), keys), request, revision + 1
        )
        write_response = response if has_changed_keys(response) else None
        revision += write_response is not None
        past[revision] = dict(keys)
        times = (float(number), number + 0.5)
        history.record_response(
            V3Exchange("c", "http://m1", *times, request, revision, 7, write_response, response)
        )
        for key in sorted(keys | before):
            if keys.get(key) != before.get(key):
                tombstone = Pair(key.decode(), mod_revision=revision)
                pair = Pair.of(keys[key]) if key in keys else tombstone
                changes.append(Change(pair, None, key not in keys))
                history.first_seen.setdefault(revision, number + 0.4)
    history.watched["b"] = [change for change in changes if change.pair.key == "b"]
    return history


def make_history() -> V3History:
    return simulate_history(
        put("a", "1"), ALL, SWAP, SWAP, ALL, get("a", revision=2), delete("a"), ALL
    )


def replace_response(history, number, **changed):
    """Change one answer."""
    exchange = history.responses[number]
    fields = {name: getattr(exchange, name) for name in (*V3Exchange.__dataclass_fields__,)}
    history.responses[number] = V3Exchange(**{**fields, **changed})


def test_correct_history_has_no_findings():
    history = make_history()
    assert [change.pair.key for change in history.watched[""]] == ["a", "a", "b", "a"]
    assert list(check_v3_history(history)) == []


def test_lost_write_is_detected():
    history = make_history()
    lost_write = V3Exchange(
        "c", "http://m1", 8.0, 8.5, put("b", "9"), 5, 7, PutResponse(), PutResponse()
    )
    history.record_response(lost_write)
    assert any("acknowledged but lost" in finding for finding in check_v3_history(history))


def test_stale_read_is_detected():
    history = make_history()
    old = history.responses[1]
    replace_response(history, 4, response=old.response)
    (found,) = check_v3_history(history)
    assert found.startswith("at 3, c got")
    replace_response(history, 4, index=old.index)
    (found,) = check_v3_history(history)
    assert found.startswith("c got index 2")


def test_partially_applied_transaction_is_detected():
    history = make_history()
    for changes in history.watched.values():
        changes[:] = [change for change in changes if change.pair.key != "b"]
    assert any("acknowledged but lost" in finding for finding in check_v3_history(history))


def test_write_applied_twice_is_detected():
    history = simulate_history(put("a", "1"), put("a", "1"))
    assert list(check_v3_history(history)) == ["the request that writes 1 was applied twice"]


@pytest.mark.parametrize(
    "corrupt", [lambda changes: changes[:0], lambda changes: [*changes, *changes]]
)
def test_missed_or_duplicate_watch_event_is_detected(corrupt):
    history = make_history()
    history.watched["b"] = corrupt(history.watched["b"])
    (found,) = check_v3_history(history)
    assert found.startswith("the v3 watcher of 'b' saw ")


def test_revision_missing_from_the_watch_is_detected():
    history = make_history()
    history.watched[""].pop(0)
    assert "a v3 watcher saw revision 3 after 1" in set(check_v3_history(history))


def test_unrequested_deletion_is_detected():
    history = make_history()
    history.responses = [
        response
        for response in history.responses
        if not isinstance(response.request, DeleteRangeRequest)
    ]
    (found,) = check_v3_history(history)
    assert found.endswith("was deleted at revision 4, but no client requested that")
    history.unknown_deletes[b"a"] += 1  # a client had, and got no answer
    assert list(check_v3_history(history)) == []


# --- leases -------------------------------------------------------------------------------------


def history_with_lease(*renewals: Renewal, deleted_at: float) -> V3History:
    """A lease of two seconds, granted at 0; its key goes at the moment `deleted_at`."""
    history = simulate_history(put("l", "l", lease=5), delete("l"))
    history.leases["l"] = LeaseRecord(2, [Renewal(0.0, 0.1, 0), *renewals])
    history.first_seen[3] = deleted_at
    history.responses.pop()  # the server deleted it
    return history


def test_key_deleted_when_its_lease_expires_is_accepted():
    assert list(check_v3_history(history_with_lease(deleted_at=2.1))) == []


def test_key_deleted_before_its_lease_expires_is_detected():
    (found,) = check_v3_history(history_with_lease(deleted_at=1.5))
    assert found.startswith("l expired early: it was gone at index 3 by 1.50")


def test_early_lease_expiry_by_etcd_is_allowed_after_a_leader_change():
    history = history_with_lease(deleted_at=1.5)
    history.has_etcds = True
    assert len(list(check_v3_history(history))) == 1  # but here there was one leader all the time
    replace_response(history, 0, term=6)
    read = execute_request({}, ALL, 3)
    history.responses.append(V3Exchange("c", "http://m1", 1.6, 1.7, ALL, 3, 7, None, read))
    assert list(check_v3_history(history)) == []


def test_renewal_counts_only_if_its_leader_was_still_leader():
    history = history_with_lease(Renewal(1.0, 1.1, 7), deleted_at=2.5)
    assert list(check_v3_history(history)) == []  # perhaps another leader had been elected
    for called in (0.2, 1.2):
        response = PutResponse()
        history.responses.append(
            V3Exchange(
                "c", "http://m1", called, called + 0.1, put("x", "x"), 3, 7, response, response
            )
        )
    assert any("its deadline was 3.00" in finding for finding in check_v3_history(history))


def test_live_lease_reported_missing_is_detected():
    history = history_with_lease(deleted_at=2.1)
    history.leases["l"].reported_missing_at.append(1.0)
    assert list(check_v3_history(history)) == [
        "the lease of l was valid until 2.00, but was reported missing at 1.00"
    ]


def test_key_that_outlives_its_lease_is_detected():
    history = history_with_lease(deleted_at=2.1)
    history.leases["l"].revoke_attempted, history.leases["l"].revoked_at = True, 2
    (found,) = check_v3_history(history)
    assert found.startswith("l still existed after revision 2")


# --- a real server ------------------------------------------------------------------------------

WRITE_LOSING_SERVER = """
import sys
from learnetcd.checks.mutation.mutant import Mutant
from learnetcd.checks.mutation.patching import patch

here = "before = keys.put(request.key, value, lease)"
forget = "before = keys.get(request.key) if value.endswith(b'7') else "
edit = "etcd.store_v3.mutations", here, here.replace("before = ", forget)
patch(Mutant("", "", "", "", *edit))

from learnetcd.cli import main
sys.exit(main(["serve", *sys.argv[1:]]))
"""


async def run_workload_and_check(url: str) -> list[str]:
    """Let clients and watchers work at a server, and judge what they saw."""
    history = ClientHistory()

    def client_args(name: str) -> tuple[str, list[str], ClientHistory, Random]:
        return name, [url], history, Random(name)

    async with trio.open_nursery() as watchers:
        for prefix in workload.WATCHED:
            watchers.start_soon(watch_prefix, prefix, [url], history.v3, Random(prefix))
        async with trio.open_nursery() as clients:
            for name in ("v1", "v2"):
                clients.start_soon(V3Client(*client_args(name)).run)
            assert await poll_until(lambda: history.v3.writes >= 30)
            history.is_closed = True
        async with HttpClient(RESPONSE_TIMEOUT_S) as client:
            await workload.wait_until_idle(V3Client(*client_args("end")), client)
        watchers.cancel_scope.cancel()
    return list(check_v3_history(history.v3))


def test_server_that_loses_acknowledged_writes_is_detected(tmp_path):
    server = Process((sys.executable, "-c", WRITE_LOSING_SERVER), tmp_path / "data")
    try:
        found = trio.run(run_workload_and_check, server.wait_until_serving().url)
    finally:
        server.kill()
    assert any("acknowledged but lost" in finding for finding in found)


# --- locks --------------------------------------------------------------------------------------


def test_overlapping_lock_holds_are_detected():
    history = V3History(
        holds=[LockHold("k2", 2.0, 5.0), LockHold("k1", 1.0, 2.0), LockHold("k3", 5.5, 6.0)]
    )
    assert list(check_v3_history(history)) == []
    history.holds += [LockHold("k1", 2.5, 3.0), LockHold("k3", 4.0, 4.5)]
    assert [
        finding.startswith("two clients held the lock: k2") for finding in check_v3_history(history)
    ] == [
        True,
        True,
    ]


BROKEN_LOCK_SERVER = """
import sys
from learnetcd.checks.mutation.mutant import Mutant
from learnetcd.checks.mutation.patching import patch

edit = "etcd.server.v3.lock_waiters", "while ahead := predecessor(driver, waiter):", "while False:"
patch(Mutant("", "", "", "", *edit))

from learnetcd.cli import main
sys.exit(main(["serve", *sys.argv[1:]]))
"""


@pytest.mark.parametrize("is_broken", [False, True])
def test_lock_workload_detects_broken_mutual_exclusion(tmp_path, is_broken):
    history = ClientHistory()

    def is_enough() -> bool:
        if is_broken:
            return any(check_mutual_exclusion(history.v3.holds))
        return len({hold.client for hold in history.v3.holds}) >= 2 and len(history.v3.holds) >= 5

    async def take_turns(url: str) -> None:
        async with trio.open_nursery() as nursery:
            for number, kind in enumerate(workload.LOCK_HOLDERS):
                nursery.start_soon(kind(f"k{number}", [url], history, Random(number)).run)
            assert await poll_until(is_enough)
            history.is_closed = True

    server = Process(
        (sys.executable, "-c", BROKEN_LOCK_SERVER) if is_broken else OURS, tmp_path / "data"
    )
    try:
        trio.run(take_turns, server.wait_until_serving().url)
    finally:
        server.kill()
    assert (
        any("two clients held the lock" in finding for finding in check_v3_history(history.v3))
        == is_broken
    )
