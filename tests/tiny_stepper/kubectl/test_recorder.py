"""The recorder on real members, and on an audit log."""

import json
import shutil
import subprocess
from contextlib import ExitStack, closing
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from learnetcd.etcd.server.local.tiny_kubernetes import find_leader
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command, Record, Recording, Restore
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Members, Stall
from learnetcd.tiny_stepper.frontends.kubectl.live.audit import AuditLog
from learnetcd.tiny_stepper.frontends.kubectl.live.recorder import TapLine, TapRecorder
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.util.edits import FOLDER
from tests.etcd.etcdctl.running import run_program
from tests.support.waiting import wait_until

KEY = "/registry/deployments/default/web"
UPDATE = api.Txn([api.Compare(KEY, "mod_revision", "=", 7)], [api.Put(KEY, "")])
CONTROLLER = "kube-controller-manager/v1.34.3 (linux/amd64) kubernetes/1/deployment-controller"


def call(agent, start, end, verb="update", **target):
    times = (datetime.fromtimestamp(time, UTC).isoformat() for time in (start, end))
    entry = dict(zip(("requestReceivedTimestamp", "stageTimestamp"), times, strict=True))
    entry |= {"auditID": f"{agent} {start}", "stage": "ResponseComplete", "userAgent": agent}
    entry |= {"verb": verb, "objectRef": {"resource": "deployments", "name": "web"} | target}
    return json.dumps(entry | {"responseStatus": {"code": 200}}) + "\n"


def test_an_actor_is_named_only_if_no_other_could_be_the_cause(tmp_path):
    with closing(AuditLog(tmp_path)) as log:
        (tmp_path / "audit.log").write_text(
            call("kubectl/v1.34.3", 10, 30, "patch")
            + call(CONTROLLER, 20, 40, resourceVersion="7")
            + call("stale/v1", 10, 40, resourceVersion="6")
            + call("elsewhere/v1", 10, 40, name="db")
        )
        log.read(since=0)
        actors = [log.cause_of(UPDATE, time)[0] for time in (15, 25, 35, 45)]
    assert actors == ["kubectl", "", "deployment-controller", "kube-apiserver"]


@pytest.mark.parametrize(
    ("resource", "key", "actor"),
    [
        ("replicationcontrollers", "controllers/default/web", "kubectl"),
        ("endpoints", "services/endpoints/default/web", "kubectl"),
        ("services", "services/endpoints/default/web", "kube-apiserver"),
        ("pods", "deployments/pods/web", "kube-apiserver"),
    ],
)
def test_a_call_causes_only_requests_for_its_own_resource(tmp_path, resource, key, actor):
    with closing(AuditLog(tmp_path)) as log:
        (tmp_path / "audit.log").write_text(call("kubectl/v1", 10, 20, "get", resource=resource))
        log.read(since=0)
        assert log.cause_of(api.Range(api.only(f"/registry/{key}")), 15)[0] == actor


def test_a_list_is_not_ascribed_to_a_controller_that_creates_an_object_meanwhile(tmp_path):
    with closing(AuditLog(tmp_path)) as log:
        calls = call("kubectl/v1", 10, 20, "list", name=None)
        calls += call(CONTROLLER, 10, 20, "create", name=None)
        (tmp_path / "audit.log").write_text(calls)
        log.read(since=0)
        assert log.cause_of(api.Range(api.only("/registry/deployments")), 15)[0] == "kubectl"


def test_an_update_is_not_ascribed_to_a_create_of_the_same_name(tmp_path):
    with closing(AuditLog(tmp_path)) as log:
        calls = call("kubectl/v1", 10, 20, "create") + call(CONTROLLER, 10, 20)
        calls += call("kubectl/v1", 30, 40, "create", subresource="eviction")
        (tmp_path / "audit.log").write_text(calls)
        log.read(since=0)
        actors = [log.cause_of(UPDATE, time)[0] for time in (15, 35)]
    assert actors == ["deployment-controller", "kubectl"]


@pytest.mark.outside
def test_a_request_waits_for_the_status_of_its_call(monkeypatch):
    monkeypatch.setattr(
        "learnetcd.tiny_stepper.frontends.kubectl.live.recorder.time.time", lambda: 16
    )
    finished = call("kubectl/v1", 10, 16, "patch")
    begun = json.loads(finished) | {"stage": "RequestReceived", "responseStatus": {}}
    with TemporaryDirectory() as folder, closing(TapRecorder(Path(folder))) as recorder:
        recorder._arrived.put(TapLine(0, 1, False, 0, 15, "", api.encode(UPDATE)))
        with Path(folder, "audit.log").open("a") as log:
            print(json.dumps(begun), file=log, flush=True)
            assert not list(recorder.take())
            assert not recorder.is_quiet_for(1)
            print(finished, end="", file=log, flush=True)
            assert [(one.actor, one.status) for one in recorder.take()] == [("kubectl", 200)]


def test_no_call_is_lost_in_a_partial_line_or_a_rotation(tmp_path):
    path = tmp_path / "audit.log"
    first = call("first/v1", 10, 20)
    with closing(AuditLog(tmp_path)) as log:
        path.write_text(first[:50])
        log.read(since=0)
        path.write_text(first)
        path.rename(tmp_path / "audit-old.log")
        path.write_text(call("second/v1", 30, 40))
        log.read(since=0)
        assert [log.cause_of(UPDATE, time)[0] for time in (15, 35)] == ["first", "second"]


@pytest.mark.outside
def test_each_write_is_recorded_once_through_a_failover_and_a_restart():
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))  # a socket needs a short path
        recorder = stack.enter_context(closing(TapRecorder(folder)))
        members = TinyMembers(FOLDER, folder, v3=True, tap=recorder.socket)
        stack.callback(members.close)
        members.start()
        script = folder / "kubectl"
        script.write_text("#!/bin/sh\ntrue\n")
        recorder.wrap(script)
        items = []

        def put(key):
            leader = wait_until(lambda: find_leader(members))
            run_program("etcdctl", f"--endpoints={members.urls[leader]}", "put", key, "1")
            return leader

        def keys():
            items.extend(recorder.take(delay_s=0))
            return [
                getattr(item, "line", None) or item.message.key
                for item in items
                if isinstance(item, Command | Record)
            ]

        members.processes.kill(put("a"))
        subprocess.run(["sh", script, "get", "pods", "--token=hunter2"], check=True)
        put("b")
        members.start()  # it executes its log again
        put("c")
        wait_until(lambda: "c" in keys())
        assert keys() == ["a", "kubectl get pods …", "b", "c"]
        assert not list((folder / "commands").iterdir())

        # Without the values, a condition on one must still choose the branch that it really did.
        endpoints = f"--endpoints={members.urls[put('d')]}"
        for condition in '= "1"', '= "hunter2"', '< "hunter2"':
            text = f'value("d") {condition}\n\nput yes hunter2\n\nput no hunter2\n\n'
            subprocess.run(["etcdctl", endpoints, "txn"], input=text.encode(), check=True)

        def transactions():
            items.extend(recorder.take(delay_s=0))
            steps = play(Recording(items=items))
            return [step for step in steps if isinstance(step.record.message, api.Txn)]

        wait_until(lambda: len(transactions()) == 3)
        assert [step.outcome.response.succeeded for step in transactions()] == [True, False, True]
        assert "hunter2" not in repr(items)


@pytest.mark.outside
def test_a_lost_quorum_a_failed_write_and_a_restore_are_recorded():
    with ExitStack() as stack:
        folder = Path(stack.enter_context(TemporaryDirectory()))
        recorder = stack.enter_context(closing(TapRecorder(folder)))
        members = TinyMembers(FOLDER, folder, v3=True, tap=recorder.socket)
        stack.callback(members.close)
        items = []

        def etcdctl(name, *args):
            return run_program("etcdctl", f"--endpoints={members.urls[name]}", *args).out

        def wait_for(is_wanted):
            wait_until(lambda: items.extend(recorder.take(delay_s=0)) or any(map(is_wanted, items)))

        def put(key):
            wait_until(lambda: etcdctl("m1", "put", key, "hunter2"))
            wait_for(lambda item: isinstance(item, Record) and f'"{key}"' in item.request)

        members.start()
        put("kept")
        wait_until(lambda: etcdctl("m1", "snapshot", "save", str(folder / "backup")))
        put("forgotten")
        for _ in range(2):
            wait_until(lambda: etcdctl("m1", "del", "twice"))
        put("done")
        tickets = [one.ticket for one in items if '"twice"' in getattr(one, "request", "")]
        assert len(set(tickets)) >= 2
        members.processes.kill("m2", "m3")
        wait_for(lambda item: item == Members(["m1"]))
        assert not etcdctl("m1", "--command-timeout=2s", "lease", "timetolive", "7")
        assert not etcdctl("m1", "put", "failed", "hunter2")
        wait_for(lambda item: isinstance(item, Stall) and item.error and "failed" in item.request)

        members.processes.kill("m1")
        for name in NAMES:
            shutil.rmtree(folder / name)
            subprocess.run([*members._command(name), "--restore", folder / "backup"], check=True)
        members.start()
        put("new")
    assert "TimeLeft" not in repr(items)  # a recording could not be read with it
    (restore,) = (item for item in items if isinstance(item, Restore))
    assert "hunter2" not in repr(items) + restore.snapshot
    *_, step = play(Recording(items=[*items, Record(api.encode(api.Range(api.Keys())))]))
    assert [kv.key for kv in step.outcome.response.results[0].kvs] == ["kept", "new"]
