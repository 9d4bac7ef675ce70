"""With an etcd profile, each outcome of a race that real etcd has shown occurs, and no other."""

from random import Random

import pytest

from learnetcd import Cluster
from tests.truth import races
from tests.truth.front_ends import InPython

SEEDS = range(16)


class Connection:
    def __init__(self, cluster, member):
        self._cluster = cluster
        self._member = cluster[member]

    def begin(self, put_value):
        self._request = self._member.put("x", put_value, wait=False)

    def response_within(self, seconds):
        deadline = self._cluster.now_ms + 1000 * seconds
        while not self._request.done and self._cluster.now_ms < deadline:
            self._cluster.run(ms=100)
        if self._request.status == "unknown":
            return "timed out" if "timed out" in str(self._request.error) else "closed"
        return "silence" if self._request.status == "pending" else self._request.status

    def close(self):
        self._request.cancel()


class RacingCluster(InPython):
    def __init__(self, profile, quota_bytes, seed):
        super().__init__(profile, quota_bytes, seed)
        self._random = Random(seed)

    def connect(self, member, *, is_ready=True):
        return Connection(self.cluster, member)

    def read_serializably(self, member):
        return self.cluster[member].get("x", serializable=True)

    def wait_until_serving(self, member):
        self.cluster[member].get("x")

    def wait_for_new_leader(self, old):
        self.cluster.wait_for_leader()

    def wait_for_a_moment(self):
        self.cluster.run(ms=self._random.choice([0, self._random.randrange(80)]))


@pytest.mark.parametrize("race", races.RACES)
def test_the_seeds_give_the_outcomes_of_real_etcd(race, tmp_path):
    outcomes = set()
    for seed in SEEDS:
        etcd = RacingCluster(("etcd-3.3", "etcd-3.5")[seed % 2], races.quota_of(race), seed)
        outcomes.add(races.play(etcd, race))
        assert not etcd.cluster.violations, f"seed {seed}"
    assert outcomes == set(races.recorded_outcomes()[race])
    etcd.cluster.save(tmp_path / "race.recording")
    assert str(Cluster.load(tmp_path / "race.recording")) == str(etcd.cluster)
