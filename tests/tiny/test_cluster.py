"""Three processes of the tiny edition, killed and paused."""

import itertools
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from random import Random

import pytest

from learnetcd.tiny.member import SNAPSHOT_COUNT
from learnetcd.verification.jepsen_history import judge
from tests.tiny.cluster import TinyCluster, wait_until


@pytest.fixture
def cluster(tmp_path):
    with TinyCluster(tmp_path) as cluster:
        yield cluster


def test_a_lagging_follower_catches_up_from_a_snapshot(cluster):
    leader = cluster.leader()
    follower = next(member for member in cluster.members if member is not leader)
    follower.kill()
    for number in range(SNAPSHOT_COUNT + 5):
        leader.put(f"/{number}", number)
    cluster.start(follower)
    assert "InstallSnapshot" in follower.output()
    for number in range(SNAPSHOT_COUNT + 5):
        assert follower.request("GET", f"/{number}")[1]["node"]["value"] == str(number)
    assert follower.request("GET", "/0?wait=true&waitIndex=1")[1]["errorCode"] == 401

    follower.put("/traced", "1")
    verbs = [line.split()[3] for line in follower.output().splitlines() if "/traced" in line]
    assert verbs.index("proposes") < verbs.index("saves") < verbs.index("applies")
    assert "sends" in verbs


class Clients:
    """Threads that write and read through random members, and record a history."""

    def __init__(self, cluster):
        self.cluster, self.history, self.stop = cluster, [], threading.Event()
        self.numbers = itertools.count()
        self.acknowledged = []

    def run(self, seed):
        random = Random(seed)
        while not self.stop.is_set():
            member, number = random.choice(self.cluster.members), next(self.numbers)
            key = f"/register{number // 20}"
            if random.random() < 0.5:
                self.call(member, "read", key)
            elif self.call(member, "write", key, str(number)):
                self.acknowledged.append(key)

    def call(self, member, action, key, value=None):
        process = next(self.numbers)
        self.history.append((process, "invoke", action, (key, value)))
        method, body = ("GET", None) if action == "read" else ("PUT", f"value={value}")
        try:
            status, response = member.request(method, f"{key}?quorum=true", body, timeout=1)
        except ConnectionRefusedError:
            self.history.append((process, "fail", action, (key, value)))
            self.stop.wait(0.02)
            return False
        except (OSError, HTTPException, ValueError):
            return False
        if status != 500:
            self.history.append(
                (process, "ok", action, (key, response.get("node", {}).get("value")))
            )
        return status != 500

    def wait_for_progress(self):
        goal = len(self.acknowledged) + 5
        wait_until(lambda: len(self.acknowledged) >= goal)


def test_no_acknowledged_write_is_lost_under_sigstop_and_sigkill(cluster):
    clients = Clients(cluster)
    with ThreadPoolExecutor() as threads:
        running = [threads.submit(clients.run, seed) for seed in range(4)]
        try:
            clients.wait_for_progress()
            leader = cluster.leader()
            leader.process.send_signal(signal.SIGSTOP)
            clients.wait_for_progress()
            leader.process.send_signal(signal.SIGCONT)
            clients.wait_for_progress()
            leader = cluster.leader()
            leader.kill()
            clients.wait_for_progress()
            for member in cluster.members:
                member.kill()
            cluster.start(*cluster.members)
            clients.wait_for_progress()
        finally:
            clients.stop.set()
    for thread in running:
        thread.result()
    for key in set(clients.acknowledged):  # a lost write would make one of these reads stale
        wait_until(lambda key=key: clients.call(cluster.members[0], "read", key))
    assert judge(clients.history, keyed=True).value == "linearizable"
