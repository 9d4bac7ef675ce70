"""The bundled recording, in words."""

import subprocess
import sys

import pytest

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import Command, Record, Recording
from learnetcd.tiny_stepper.kubectl.recording import read_recording
from learnetcd.tiny_stepper.kubectl.replay import play
from learnetcd.tiny_stepper.kubectl.story import describe, resource_of, tell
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
    code = "import sys; sys.modules['trio'] = None; import learnetcd.tiny_stepper.kubectl.run"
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
