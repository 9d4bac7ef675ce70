"""`learnetcd bench stalls`, with few keys. Its requests also make a good recording to replay."""

import signal
from pathlib import Path

import pytest

from learnetcd.checks.bench import servers, stalls
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from tests.etcd.server.replay_helpers import replay_member
from tests.support.processes import OURS, Process


def test_each_request_is_measured_next_to_etcd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setitem(servers.PROGRAMS, "etcd", servers.PROGRAMS["learnetcd"])
    monkeypatch.setattr(stalls, "KEYS", 100)
    monkeypatch.setattr(stalls, "NESTED", 2)
    *per_request, longest = stalls.figures(tmp_path)
    assert longest.name == "Longest stall"
    assert longest.value == max(figure.value for figure in per_request)
    assert all(figure.details.startswith("etcd: ") for figure in per_request)


def test_a_recording_of_large_requests_replays(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(stalls, "KEYS", SERVER_SETTINGS["step_work"] + 100)
    monkeypatch.setattr(stalls, "PUTS_IN_TXN", 100)
    monkeypatch.setattr(stalls, "VALUE", b"x")
    monkeypatch.setattr(stalls, "NESTED", 2)
    monkeypatch.setattr(stalls, "PREFIXES", 4)
    server = Process(OURS, tmp_path / "data", f"--record={tmp_path / 'run'}").wait_until_ready()
    try:
        load = stalls.LoadClient(server.port)
        for _, job in stalls.cases(load):
            job()
        load.post("kv/put", PutRequest(b"last"))
    finally:
        assert server.stop() == -signal.SIGTERM
    keys = replay_member(tmp_path / "run").v3.store.keys
    # The compaction keeps the tombstones of its own revision, one for each key.
    assert (keys.key_count, len(keys)) == (1, 3 * stalls.KEYS + 1)
