"""Each way to break a promise is noticed; and a history that keeps them is left in peace."""

import json
from argparse import Namespace
from pathlib import Path
from random import Random

import pytest
import trio
from trio.testing import MockClock

from learnetcd.checks.fault_injection.client_history import (
    MAX_EVENTS_AHEAD,
    ClientHistory,
    ObservedEvent,
    parse_event,
)
from learnetcd.checks.fault_injection.clients import KeyClient
from learnetcd.checks.fault_injection.fault_test import FaultTestResult
from learnetcd.checks.fault_injection.final_checks import run_final_checks
from learnetcd.cli import check_cluster
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.simulator.histories.history import Operation
from learnetcd.util.key_model import KeyResponse

FIRST = ObservedEvent(7, "set", "/trial/0/a", "c1-1")
SECOND = ObservedEvent(8, "set", "/trial/0/b", "c2-1")
DELETION = ObservedEvent(9, "delete", "/trial/0/a", None)


def make_store(*nodes):
    held = [
        {"key": event.key, "value": event.value, "modifiedIndex": event.index} for event in nodes
    ]
    return {"etcd_index": 9, "tree": {"dir": True, "nodes": held}}


def make_history():
    history = ClientHistory(acknowledged=[FIRST, DELETION])
    history.watched = {
        "watcher 1": [FIRST, SECOND, DELETION],
        "watcher 2": [FIRST, SECOND, DELETION],
    }
    history.streams = [[SECOND, DELETION], []]
    return history


def findings(history, **stores):
    found, wrong, unknown = run_final_checks(
        history, stores or {"m1": make_store(SECOND), "m2": make_store(SECOND)}
    )
    assert unknown == 0
    assert len(wrong) == sum("is not linearizable" in finding for finding in found)
    return found


def test_correct_history_has_no_findings():
    assert findings(make_history()) == ()


def test_lost_write_is_detected():
    history = make_history()
    history.acknowledged.append(ObservedEvent(10, "set", "/trial/0/a", "c1-2"))
    assert any("acknowledged but lost" in finding for finding in findings(history))


def test_write_applied_twice_is_detected():
    history = make_history()
    duplicate = ObservedEvent(10, "set", "/trial/0/b", "c2-1")
    for events in history.watched.values():
        events.append(duplicate)
    stores = {"m1": make_store(duplicate)}
    assert findings(history, **stores) == ("the request that writes c2-1 was applied 2 times",)


def test_missed_watch_event_is_detected():
    history = make_history()
    history.watched["watcher 2"].remove(SECOND)
    assert findings(history) == (f"watcher 2 missed {SECOND}, which watcher 1 saw",)


def test_duplicate_watch_event_is_detected():
    history = make_history()
    history.watched["watcher 2"].insert(1, FIRST)
    assert findings(history) == (f"watcher 2 saw {FIRST} after {FIRST}",)


def test_gap_in_a_stream_is_detected():
    history = make_history()
    history.streams = [[FIRST, DELETION]]
    assert any(
        finding.startswith("stream 1 saw 2 events instead of 3") for finding in findings(history)
    )


def test_diverging_stores_are_detected():
    found = findings(make_history(), m1=make_store(SECOND), m2=make_store(SECOND, FIRST))
    assert found == ("the stores of m1 and m2 differ",)


def test_stores_that_contradict_the_events_are_detected():
    found = findings(make_history(), m1=make_store(FIRST, SECOND), m2=make_store(FIRST, SECOND))
    assert found == ("/trial/0/a is None according to the events, but (7, 'c1-1') in the stores",)


def test_stale_read_is_detected():
    history = make_history()
    put = KeyRequest(Method.PUT, "/trial/0/b", "c2-1")
    get = KeyRequest(Method.GET, "/trial/0/b")
    history.operations["/trial/0/b"] = [
        Operation("c2", 1.0, 2.0, put, KeyResponse(True, None)),
        Operation("c1", 3.0, 4.0, get, KeyResponse(False, None)),
    ]
    (found,) = findings(history)
    assert found.startswith("/trial/0/b is not linearizable")


def test_key_client_records_responses_in_the_history():
    async def main():
        history = ClientHistory()
        client = KeyClient("c1", ["http://m1"], history, Random(1))
        put = KeyRequest(Method.PUT, "/trial/0/a", "new")
        node = {"key": "/trial/0/a", "value": "new", "modifiedIndex": 12, "createdIndex": 12}
        done = {"action": "set", "node": node, "prevNode": {**node, "value": "old"}}
        rejected = {"errorCode": 101, "message": "Compare failed", "index": 12}
        responses = [
            HttpResponse(200, (("x-etcd-index", "12"),), json.dumps(done).encode()),
            HttpResponse(412, (), json.dumps(rejected).encode()),
            HttpResponse(503, ()),
            HttpResponse(503, ()),
        ]
        http = StubHttpClient(responses)
        for request in (put, put, put, KeyRequest(Method.GET, "/trial/0/a")):
            await client.send(http, request)
        assert http.responses == []
        return history, done

    history, body = trio.run(main)
    done, rejected, unknown = history.operations["/trial/0/a"]  # the read that failed is none
    assert done.told == KeyResponse(True, "old")
    assert rejected.told is not None
    assert not rejected.told.done
    assert (unknown.returned, unknown.told, history.unknown_outcomes) == (None, None, 1)
    assert (
        history.acknowledged
        == [parse_event(body)]
        == [ObservedEvent(12, "set", "/trial/0/a", "new")]
    )


def test_clients_wait_for_a_watcher_that_is_far_behind():
    """A member keeps the last thousand events, and no watcher may miss one."""

    async def main():
        history = make_history()
        history.acknowledged.append(
            ObservedEvent(DELETION.index + MAX_EVENTS_AHEAD + 1, "set", "/trial/0/a", "c1-2")
        )
        gone = json.dumps({"errorCode": 100, "index": 400}).encode()
        http = StubHttpClient([HttpResponse(404, (), gone)])
        client = KeyClient("c1", ["http://m1"], history, Random(1))
        async with trio.open_nursery() as nursery:
            nursery.start_soon(client.send, http, KeyRequest(Method.GET, "/trial/0/a"))
            await trio.sleep(1)
            assert http.responses
            for events in history.watched.values():
                events.append(ObservedEvent(DELETION.index + 1, "set", "/trial/0/a", "c1-1"))
        assert not http.responses

    trio.run(main, clock=MockClock(autojump_threshold=0))


class StubHttpClient:
    """Gives these answers, one after the other."""

    def __init__(self, responses):
        self.responses = responses

    async def request(self, *_):
        return self.responses.pop(0)


def test_non_linearizable_history_is_drawn_next_to_the_logs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    history = make_history()
    put, get = (KeyRequest(method, "/trial/0/b", "c2-1") for method in (Method.PUT, Method.GET))
    history.operations["/trial/0/b"] = [
        Operation("c2", 1.0, 2.0, put, KeyResponse(True, None)),
        Operation("c1", 3.0, 4.0, get, KeyResponse(False, None)),
    ]
    verdict = run_final_checks(history, {"m1": make_store(SECOND)})
    outcome = FaultTestResult(findings=verdict.findings, non_linearizable=verdict.non_linearizable)
    monkeypatch.setattr(check_cluster, "run_fault_test", lambda *_: outcome)
    monkeypatch.setattr(check_cluster.tempfile, "mkdtemp", lambda prefix: str(tmp_path))
    assert check_cluster.run(Namespace(seed=1, minutes=1.0, etcd=0)) == 1
    output = capsys.readouterr().out
    assert f"{tmp_path}/trial-0-b.svg shows the response about /trial/0/b" in output
    assert "c1 get trial/0/b: not found" in (tmp_path / "trial-0-b.svg").read_text("utf-8")


def test_a_client_compares_each_key_with_its_last_seen_value():
    client = KeyClient("c1", ["http://m1"], ClientHistory(), Random(1))

    async def read_both():
        for key in ("/a", "/b"):
            node = {"key": key, "value": f"at {key}", "modifiedIndex": 1, "createdIndex": 1}
            client.record_response(KeyRequest(Method.GET, key), 0, {"action": "get", "node": node})

    trio.run(read_both)
    for key in ("/a", "/b"):
        assert f"at {key}" in {client.random_request(key).prev_value for _ in range(50)}
