"""kube-apiserver with its default features, on three members that run freely."""

import json
import re
import shutil

import pytest

from tests.etcd.conformance.clusters import STABLE_LEADER, Cluster
from tests.etcd.etcdctl.running import run
from tests.real_kubernetes.programs import CONFIG_MAPS, apiserver
from tests.support.processes import OURS
from tests.support.waiting import wait_until


@pytest.fixture(scope="module")
def members(tmp_path_factory):
    folder = tmp_path_factory.mktemp("members")
    # A long timeout, so that a busy machine causes no elections.
    cluster = Cluster(folder, [OURS] * 3, STABLE_LEADER)
    try:
        cluster.wait_until_they_serve()
        yield cluster
    finally:
        cluster.kill_all()
        shutil.rmtree(folder)


@pytest.fixture(scope="class")
def kubectl(members, tmp_path_factory, request):
    folder, interval = tmp_path_factory.mktemp("plane"), request.cls.COMPACTION_INTERVAL
    with apiserver(folder, members.clients, f"--etcd-compaction-interval={interval}") as started:
        yield started


def ctl(members, *args):
    return run("--endpoints", ",".join(members.clients), *args, ETCDCTL_API="3")


def version_of(found):
    return int(found["metadata"]["resourceVersion"])


def names_in(kubectl):
    return [item["metadata"]["name"] for item in kubectl.json("get", "configmaps")["items"]]


class TestWithHistory:
    COMPACTION_INTERVAL = "0"

    def test_a_created_object_has_its_revision_as_resource_version(self, members, kubectl):
        created = kubectl.json("create", "secret", "generic", "db", "--from-literal=word=sesame")
        lines = ctl(members, "get", "/registry/secrets/default/db", "--decode").out.splitlines()
        assert f"resourceVersion {version_of(created)}, written by kubectl-create" in lines[1]
        assert "  data.word: sesame" in lines
        assert "exists" in kubectl.attempt("create", "secret", "generic", "db").stderr

    def test_an_update_of_an_old_version_is_a_conflict(self, kubectl):
        read = kubectl.json("create", "configmap", "contended")
        kubectl("replace", "-f", "-", stdin=read | {"data": {"by": "first"}})
        second = kubectl.attempt("replace", "-f", "-", stdin=read | {"data": {"by": "second"}})
        assert "Conflict" in second.stderr
        assert kubectl.json("get", "configmap", "contended")["data"] == {"by": "first"}

    def test_a_watch_gets_every_change_in_order(self, kubectl):
        start = version_of(kubectl.json("create", "configmap", "before"))
        kubectl("create", "configmap", "watched")
        kubectl("label", "configmap", "watched", "seen=yes")
        kubectl("delete", "configmap", "watched", "--wait=false")
        events = kubectl.events(
            f"resourceVersion={start}", lambda event: event["type"] == "DELETED"
        )
        assert [event["type"] for event in events] == ["ADDED", "MODIFIED", "DELETED"]

    def test_a_consistent_list_is_served_from_the_cache(self, kubectl):
        def cache_reads():
            line = (
                r'watch_cache_consistent_read_total{fallback="false".*"configmaps".*"true"} (\d+)'
            )
            return sum(map(int, re.findall(line, kubectl("get", "--raw", "/metrics"))))

        kubectl("create", "configmap", "listed")
        # No event tells the ConfigMap cache of this revision: it needs a progress notification.
        other = kubectl.json("create", "secret", "generic", "other")
        before = cache_reads()

        def is_served_from_the_cache():
            listed = json.loads(kubectl("get", "--raw", CONFIG_MAPS))
            assert version_of(listed) >= version_of(other)
            assert "listed" in [item["metadata"]["name"] for item in listed["items"]]
            return cache_reads() > before

        wait_until(is_served_from_the_cache)

    def test_a_streaming_list_ends_with_a_bookmark(self, kubectl):
        kubectl("create", "configmap", "streamed")
        kubectl("create", "secret", "generic", "later")
        query = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
        *added, last = kubectl.events(query, lambda event: event["type"] != "ADDED")
        assert last["type"] == "BOOKMARK", last
        assert sorted(event["object"]["metadata"]["name"] for event in added) == names_in(kubectl)


class TestWithCompaction:
    COMPACTION_INTERVAL = "2s"

    def test_the_apiserver_compacts_and_an_old_list_has_expired(self, members, kubectl):
        old = version_of(kubectl.json("create", "configmap", "old"))
        wait_until(lambda: "compacted" in ctl(members, "get", "x", f"--rev={old}").err)
        exact = f"{CONFIG_MAPS}?resourceVersion={old}&resourceVersionMatch=Exact"
        wait_until(lambda: "Expired" in kubectl.attempt("get", "--raw", exact).stderr)
        assert "old" in names_in(kubectl)

    def test_the_control_plane_survives_the_death_of_the_leader(self, members, kubectl):
        def is_created():  # an attempt that timed out may have been committed
            result = kubectl.attempt("create", "configmap", "after-kill")
            return result.returncode == 0 or "exists" in result.stderr

        kubectl("create", "configmap", "before-kill")
        members.kill(members.wait_for_leader())
        wait_until(is_created)
        listed = wait_until(lambda: kubectl.attempt("get", "configmaps", "-o", "name").stdout)
        assert {"configmap/before-kill", "configmap/after-kill"} <= set(listed.split())
