"""What servers tell becomes a story; what makes no sense does not."""

from dataclasses import replace
from typing import Any

import pytest

from learnetcd.etcd.server.observe.known_keys import KEYS
from learnetcd.stepping.session.real import remote_events
from learnetcd.stepping.session.real.etcd_status import event_to_trace_line, parse_status
from learnetcd.stepping.session.real.remote_events import RemoteEvents
from learnetcd.stepping.session.views import ClientView
from learnetcd.view_model.labels.label import Label, pack_label, pair_label


def line(kind: str, sentence: str = "It did.", **fields: Any) -> dict[str, Any]:
    event = {"kind": kind, "sentence": sentence, "landmark": kind == "EntryCommitted"}
    return {**event, "at_ms": 7, "fields": fields}


def texts(events: RemoteEvents, first: int = 1, last: int = 99) -> list[str]:
    return [event.text for event in events.between(first, last)]


def test_each_event_is_a_step():
    events = RemoteEvents()
    for kind in ("LogWritten", "EntryCommitted"):
        events.add_event(line(kind, f"It did {kind}."), "S1", 1)
    assert texts(events) == ["It did LogWritten.", "It did EntryCommitted."]
    assert [item.step for item in events.landmarks()] == [2]
    assert (events.length, events.now_ms) == (2, 7)


def test_old_steps_are_dropped_without_renumbering(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(remote_events, "MAX_STEPS", 3)
    events = RemoteEvents()
    for number in range(1, 6):
        events.add_event(line("LogWritten", f"{number}"), "S1", 1)
    assert [(event.step, event.text) for event in events.between(1, 5)] == [
        (3, "3"),
        (4, "4"),
        (5, "5"),
    ]
    assert texts(events, 4, 4) == ["4"]
    assert texts(events, 1, 2) == []


def test_clients_are_renumbered_from_one_and_get_their_outcomes():
    events, long = RemoteEvents(), 7587899091096004098
    events.add_event(line("RequestReceived", request_id=long, request="put /x=1"), "S1", 1)
    label = pack_label(Label("put ", pair_label("/x", "1"), verb="put"))
    pending = ClientView(1, "put /x=1 → S1", "pending", "", "", packed_label=label, receiver="S1")
    assert events.clients == (pending,)
    sentence = f"S1 answers client c{long}."
    events.add_event(line("RequestAnswered", sentence, request_id=long, answer="done"), "S1", 1)
    assert events.clients == (replace(pending, outcome="done", result="done"),)
    assert texts(events)[-1] == "S1 answers client c1."


def test_an_unknown_source_symbol_is_dropped():
    events = RemoteEvents()
    for source in (
        "os:system",
        "learnetcd.etcd.raft.nosuch:page",
        "learnetcd.etcd.raft.log:RaftLog",
    ):
        events.add_event({**line("LogWritten"), "source": source}, "S1", 1)
    assert [event.source for event in events.between(1, 3)] == [
        "",
        "",
        "learnetcd.etcd.raft.log:RaftLog",
    ]


STATUS = {
    "id": "a", "term": 3, "vote": "a", "commit": 9, "lead": "a", "raftState": "StateLeader",
    "applied": 8, "progress": {
        "a": {"match": 9, "next": 10, "state": "StateReplicate"},
        "b": {"match": 7, "next": 8, "state": "StateProbe"},
    },
}  # fmt: skip
PAGES: dict[str, Any] = {
    "/v2/stats/self": {"id": "a", "name": "infra0"},
    "/debug/vars": {"raft.status": STATUS},
    "/v2/members": {"members": [{"id": "a"}, {"id": "b"}, {"id": "c"}]},
    "/v2/stats/store": {"watchers": 2},
    KEYS: {
        "node": {
            "nodes": [
                {
                    "key": "/d",
                    "dir": True,
                    "createdIndex": 4,
                    "modifiedIndex": 4,
                    "nodes": [
                        {"key": "/d/x", "value": "1\x1b[2J", "createdIndex": 4, "modifiedIndex": 6}
                    ],
                }
            ]
        }
    },
}


def test_the_status_of_a_real_etcd_is_built_from_its_endpoints():
    status = parse_status(PAGES)
    assert (status["id"], status["role"], status["term"], status["leader"]) == (10, "leader", 3, 10)
    assert (status["commit_index"], status["votes_needed"]) == (9, 2)
    assert status["applied_index"] == 0  # unknown: Raft's own figure counts queued entries
    assert [peer["mode"] for peer in status["peers"]] == ["probe"]
    assert [key["path"] for key in status["keyspace"]["keys"]] == ["/d", "/d/x"]
    assert status["keyspace"]["keys"][1]["value"] == "1\\x1b[2J"
    assert status["keyspace"]["etcd_index"] == 6


def test_a_watch_event_of_a_real_etcd_becomes_a_sentence():
    event = {"action": "set", "node": {"key": "/x", "value": "1", "modifiedIndex": 6}}
    assert event_to_trace_line(event, "S8e9e")["sentence"] == (
        "S8e9e has applied set /x=1 at etcd index 6."
    )
