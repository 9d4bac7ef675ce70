"""Classroom demos 3 and 4 in front of real members: the same keys, the same state lines."""

import shutil

import pytest

from tests.stepping.session.demos import (
    ETCD_3_3,
    HEAL,
    QUORUM_READ,
    SUCCESSFUL_WRITE,
    TIMED_OUT_WRITE_COMMITS,
    TWO_LEADERS,
    WRITE_TIMES_OUT,
    WRITE_WITH_ONE_MEMBER_DOWN,
    LiveDemo,
)
from tests.stepping.session.live import READ_QUERIES, Curl

pytestmark = pytest.mark.outside


@pytest.fixture
def folder(tmp_path):
    yield tmp_path / "data"
    shutil.rmtree(tmp_path)


def curl(url, key, value, read="local"):
    if value is None:
        return Curl(f"{url}/v2/keys/{key}{READ_QUERIES[read]}")
    return Curl(f"{url}/v2/keys/{key}", "PUT", f"value={value}".encode())


def test_demo_3_live_a_timed_out_write_can_still_commit(folder):
    with LiveDemo("one-write", folder, curl) as demo:
        demo.play(SUCCESSFUL_WRITE)
        assert demo.clients["P 1 x=1"].outcome() == 201
        demo.play(WRITE_WITH_ONE_MEMBER_DOWN)
        assert demo.clients["P 2 x=2"].outcome() == 200
        demo.play(WRITE_TIMES_OUT)
        write = demo.clients["P 2 x=3"]
        assert write.outcome() == 500
        assert write.body["errorCode"] == 300
        assert write.body["cause"].startswith("etcdserver: request timed out")
        client = demo.client("put x=3 → S2")
        assert (client.outcome, client.truth) == ("unknown", "stored on 1 of 3, not committed")
        demo.play(TIMED_OUT_WRITE_COMMITS)
        client = demo.client("put x=3 → S2")
        assert (client.outcome, client.truth) == ("unknown", f"committed at {3 + demo.entries}")
        assert demo.session.live_digest() == demo.session.past()._world.checkpoint_digest()


def test_demo_4_live_two_leaders_a_stale_read_and_log_repair(folder):
    with LiveDemo("cut-leader", folder, curl) as demo:
        demo.play(TWO_LEADERS)
        reads = [demo.clients[f"G {member} x"] for member in (1, 2, 3)]
        assert [read.outcome() for read in reads] == [200, 200, 200]
        assert [read.body["node"]["value"] for read in reads] == ["1", "B", "B"]
        assert demo.client("get x → S1").truth.startswith("stale: misses c")
        assert demo.clients["P 1 x=A"].is_pending
        demo.play(QUORUM_READ)
        assert demo.clients["G 1 x quorum"].outcome() == 500, "no majority, no answer"
        demo.play(HEAL)
        assert demo.client("get x (quorum) → S1").truth == "overwritten"
        assert demo.client("put x=A → S1").truth == "overwritten"
        assert demo.clients["P 1 x=A"].outcome() == 500, "unknown for ever"
        assert demo.session.view().violated == ()
        assert demo.session.live_digest() == demo.session.past()._world.checkpoint_digest()


def test_demo_4_live_an_etcd_leader_steps_down_but_still_serves_stale_reads(folder):
    with LiveDemo("cut-leader", folder, curl, profile="etcd-3.3") as demo:
        demo.play(ETCD_3_3)
        reads = [demo.clients[f"G {member} x"] for member in (1, 2)]
        assert [read.outcome() for read in reads] == [200, 200]
        assert [read.body["node"]["value"] for read in reads] == ["1", "B"]
        watcher = demo.clients["G 1 x watch"]
        assert watcher.is_pending, "it was told nothing"
        demo.play("H; until S1 applied x=B")
        assert watcher.outcome() == 200
        assert watcher.body["node"]["value"] == "B"
