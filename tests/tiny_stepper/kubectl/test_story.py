"""The bundled recording, in words."""

import subprocess
import sys

import pytest

from learnetcd.etcd.kubernetes.values import encode
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_judge.recording import Command, Record, Recording
from learnetcd.tiny_stepper.frontends.kubectl.live.privacy import abridge
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.frontends.kubectl.story import describe, resource_of, tell
from tests.tiny_stepper.kubectl.bugs import assert_is_whole_story


def test_the_bundled_recording_has_the_whole_story():
    assert_is_whole_story(read_recording())


def test_scaling_is_four_requests_whose_revisions_follow_from_each_other():
    steps = [one for one in play(read_recording()) if one.command and "scale" in one.command.line]
    read, update, *others = [step for step in steps if not describe(step).fold]
    version = read.outcome.response.results[0].kvs[0].mod_revision
    assert describe(read).text == f"kubectl reads Deployment web: resourceVersion {version}"
    assert describe(update).text == "kubectl updates Deployment web: spec.replicas 2 → 3"
    assert describe(update).detail == (
        f"txn: mod_revision = {version} holds, so revision {version + 1}; poll: 1 event"
    )
    assert [step.record.actor for step in others] == [
        "deployment-controller",
        "replicaset-controller",
    ]


def test_the_story_reports_what_a_wrong_store_does():
    class Blind(Store):
        def holds(self, compare):
            return True

    created = "kubectl creates Deployment web"
    assert list(tell(read_recording())).count(created) == 1
    assert list(tell(read_recording(), Implementation(Blind))).count(created) == 2


def test_text_from_a_user_cannot_control_the_terminal():
    key = "/registry/pods/default/\x1b[2J"
    create = api.Txn([api.Compare(key, "mod_revision", "=", 0)], [api.Put(key, "junk")])
    items = [Command("kubectl \x1b[2J"), Record(api.encode(create), actor="\x1b[2J")]
    lines = list(tell(Recording(items=items)))
    assert len(lines) == 3
    assert "\x1b" not in "".join(lines)


@pytest.mark.parametrize(
    ("key", "resource"),
    [
        ("/registry/pods", "pods"),
        ("/registry/pods/default/", "pods"),
        ("/registry/pods/default/web\0", "pods"),
        ("/registry/minions/", "nodes"),
        ("/registry/services/specs/", "services"),
        ("/registry/services/endpoints", "endpoints"),
        ("/registry/controllers/", "replicationcontrollers"),
        ("/registry/ingress/", "ingresses"),
        ("/registry/networkpolicies/", "networkpolicies"),
        ("/registry/storageclasses/", "storageclasses"),
        ("/registry/example.test/teapots/", "teapots"),
    ],
)
def test_a_range_is_named_as_kubectl_names_it(key, resource):
    assert resource_of(key) == resource


@pytest.mark.outside
def test_the_story_and_the_comparison_need_no_trio():
    module = "learnetcd.tiny_stepper.frontends.kubectl.run"
    code = f"import sys; sys.modules['trio'] = None; import {module}"
    subprocess.run([sys.executable, "-c", code], check=True)


@pytest.mark.parametrize(("namespace", "is_folded"), [("default", False), ("kube-system", True)])
def test_a_write_that_outlives_its_caller_is_not_taken_for_housekeeping(namespace, is_folded):
    key = f"/registry/pods/{namespace}/web"
    create = api.Txn([api.Compare(key, "mod_revision", "=", 0)], [api.Put(key, "")])
    (step,) = play(Recording(items=[Record(api.encode(create), actor="kube-apiserver")]))
    assert bool(describe(step).fold) == is_folded


def race(status, actor):
    """The controller wins. The next two transactions change a field that is not recorded."""
    key = "/registry/deployments/default/web"

    def write(old, *cause):
        txn = api.Txn([api.Compare(key, "mod_revision", "=", old)], [api.Put(key, "")])
        return Record(api.encode(txn), "", *cause)

    items = [write(0, "kubectl", 201), write(2, "deployment-controller", 200)]
    items += [write(2, "kubectl", status), write(3, actor, 200)]
    return [describe(step) for step in play(Recording(items=items))][1:]


@pytest.mark.parametrize("actor", ["", "kubectl", "helm"])
def test_a_patch_that_loses_a_race_is_retried_and_then_shown(actor):
    winner, loser, retry = race(200, actor)
    assert winner.fold == "status update"
    assert (loser.kind, loser.fold) == ("retried", "")
    assert (retry.kind, retry.fold) == ("update", "")
    assert race(409, actor)[1].kind == "conflict"


def test_a_txn_that_only_reads_is_no_deletion():
    txn = api.Txn([api.Compare("a", "mod_revision", "=", 0)], [api.Range(api.only("a"))])
    (step,) = play(Recording(items=[Record(api.encode(txn))]))
    assert describe(step).kind == "other"


def test_an_ignored_condition_is_not_said_to_hold():
    class Blind(Store):
        def holds(self, compare):
            return True

    steps = play(read_recording(), Implementation(Blind))
    step = next(one for one in steps if one.command and "httpd" in one.command.line)
    assert describe(step).detail.startswith("txn: writes, although mod_revision is ")


def written(path, old=0, actor="kubectl", **fields):
    """A write as the recorder stores it. An object without a `kind` is a custom resource."""
    key = f"/registry/{path}"
    obj = {"apiVersion": "a.test/v1", "kind": "Teapot", "metadata": {}} | fields
    put = api.Put(key, encode(obj).decode("latin-1"))
    txn = api.Txn([api.Compare(key, "mod_revision", "=", old)], [put])
    return Record(api.encode(abridge(txn)), actor=actor)


def test_an_object_is_named_with_its_namespace_unless_that_is_the_default():
    items = [written(f"configmaps/{namespace}/mode") for namespace in ("default", "shop")]
    assert [describe(step).text for step in play(Recording(items=items))] == [
        "kubectl creates ConfigMap mode",
        "kubectl creates ConfigMap shop/mode",
    ]


@pytest.mark.parametrize(
    ("line", "label"),
    [
        ("kubectl -n get create configmap a", "create"),
        ("kubectl --namespace=shop -A delete pods", "delete"),
        ("kubectl …", "kubectl"),
        ("", "wait"),
    ],
)
def test_the_timeline_has_the_verb_of_a_command(line, label):
    run = KubectlRun(Recording(items=[Command(line), written("configmaps/a/a")]), released())
    assert run.beats()[0].label == label


def test_a_controller_is_told_under_the_command_that_it_reacts_to():
    first, second = Command("kubectl create deployment a"), Command("kubectl create deployment a-b")
    items = [first, written("deployments/default/a"), second, written("deployments/default/a-b")]
    items += [
        written(f"replicasets/default/{name}-64c966cf88", actor="deployment-controller")
        for name in ("a", "a-b")
    ]
    run = KubectlRun(Recording(items=items), released())
    assert [step.command for step in run.steps] == [first, second, first, second]
    headings = [line for line in tell(Recording(items=items)) if line.startswith("$")]
    assert headings[2:] == [f"$ {one.line}  (continued)" for one in (first, second)]


def deployment_with(value):
    container = {"name": "a", "env": [{"name": "MODE", "value": value}]}
    spec = {"template": {"spec": {"containers": [container]}}}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "spec": spec}


@pytest.mark.parametrize(
    ("fields", "path"),
    [
        (deployment_with, "spec.template.spec.containers[0].env"),
        (lambda value: {"spec": {"color": value, "size": 1}}, "spec.color"),
        (lambda value: {"apiVersion": "v1", "kind": "ConfigMap", "data": {"a": value}}, "data"),
    ],
)
def test_an_update_names_a_field_whose_value_is_not_recorded(fields, path):
    key = "things/default/a"
    items = [written(key, **fields("hunter1")), written(key, 2, **fields("hunter2"))]
    _, update = play(Recording(items=items))
    assert describe(update).text == f"kubectl updates things a: {path}"
    assert "hunter" not in repr(items)


@pytest.mark.parametrize(
    ("key", "kind", "finalizers", "spec", "awaited"),
    [
        ("namespaces/shop", "Namespace", [], None, "a controller"),
        ("pods/default/a", "Pod", ["a.test/keep"], None, "a controller"),
        ("pods/default/a", "Pod", [], {"nodeName": "n1"}, "a kubelet"),
        ("pods/default/a", "Pod", [], None, ""),
    ],
)
def test_an_object_that_stays_terminating_says_why(key, kind, finalizers, spec, awaited):
    obj = {"apiVersion": "v1", "kind": kind} | ({"spec": spec} if spec else {})
    metadata = {"deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": finalizers}
    items = [Command("kubectl"), written(key, **obj), written(key, 2, **obj, metadata=metadata)]
    aside = KubectlRun(Recording(items=items), released()).beats()[-1].aside
    assert aside.partition("stays Terminating until ")[2].partition(" has ")[0] == awaited
