"""kubectl at the prompt prints what the real one does, and its requests get their own card."""

import json
import re
from dataclasses import replace

import pytest
import yaml

from learnetcd.stepping.prompt import Prompt, is_scene_command
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Note, Submit, TypeLine
from learnetcd.stepping.simulator.share import read_code
from learnetcd.stepping.stage import Stage
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played

CREATE = "kubectl create deployment web --image=nginx:1.27 --replicas=2"


@pytest.fixture
def prompt():
    prompt = Prompt(Session.open(members=1, profile="etcd-3.5"))
    assert output(prompt, CREATE) == "deployment.apps/web created"
    return prompt


def output(prompt, line, kinds=("output", "error")):
    return "\n".join(printed.text for printed in prompt.run(line) if printed.kind in kinds)


def finished_scene(name):
    session = played(chapter_by_number(20).scene(name))
    session.seek(session.view().length)
    return session


def cards(session):
    rows = Stage(session).view().beat.board.rows
    return {row.label: [line.text for line in row.card.lines] for row in rows if row.card}


def test_pods_exist_only_after_the_controllers_have_run(prompt):
    error, hint = prompt.run("kubectl get pods")[1:]
    assert error.text == "No resources found in default namespace."
    assert "`reconcile`" in hint.text
    prompt.run("reconcile")
    assert output(prompt, "kubectl get po --no-headers | grep -c Pending") == "2"
    assert output(prompt, "kubectl get deploy,rs").splitlines() == [
        "NAME                  READY   UP-TO-DATE   AVAILABLE   AGE",
        "deployment.apps/web   0/2     2            0           <unknown>",
        "",
        "NAME                  DESIRED   CURRENT   READY   AGE",
        "replicaset.apps/web   2         2         0       <unknown>",
    ]


def test_an_object_has_the_mod_revision_of_its_key(prompt):
    prompt.run("kubectl set image deploy/web nginx=nginx:1.28")
    body = json.loads(output(prompt, "kubectl get deployment/web -o json"))
    assert body == yaml.safe_load(output(prompt, "kubectl -n default get deploy web -oyaml"))
    assert body["spec"]["template"]["spec"]["containers"] == [
        {"image": "nginx:1.28", "name": "nginx"}
    ]
    stored = json.loads(output(prompt, "get /registry/deployments/default/web -w json"))
    assert body["metadata"]["resourceVersion"] == str(stored["kvs"][0]["mod_revision"])


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("S1 get deployments -o name", "deployment.apps/web"),
        ("run a --image=x", "pod/a created"),
        ("scale deploy web --replicas=3 --resource-version=2", "deployment.apps/web scaled"),
        ("delete deploy/web", 'deployment.apps "web" deleted'),
        ("get pod a", 'Error from server (NotFound): pods "a" not found'),
        ("get leases -A", "No resources found"),
        ("run a", 'error: required flag(s) "image" not set'),
        (
            "scale deploy/web --replicas=3 --resource-version=1",
            "error: Expected resource version to be 1, was 2",
        ),
        (
            "create deploy web --image=x",
            'error: failed to create deployment: deployments.apps "web" already exists',
        ),
        ("apply -f web.yaml", "error: `kubectl apply` is not simulated"),
        ("get pods -w", "error: the flag -w is not simulated"),
        ("get nodes", 'error: the resource type "nodes" is not simulated'),
        ("set image", "error: at least one image update is required"),
        ("create", "error: only `kubectl create deployment` is simulated"),
    ],
)
def test_a_command_prints_its_result(prompt, line, expected):
    assert not is_scene_command(f"kubectl {line}".replace(" -o name", ""))
    assert output(prompt, f"kubectl {line}") == expected


def test_a_rollback_changes_only_the_image_and_survives_compaction(prompt):
    assert "no rollout history" in output(prompt, "kubectl rollout undo deploy/web")
    prompt.run("k set image deploy/web nginx=v2; k scale deploy/web --replicas=5; compaction 4")
    for image in ("nginx:1.27", "v2"):
        assert output(prompt, "k rollout undo deploy/web") == "deployment.apps/web rolled back"
        assert re.search(f"0/5 .* {image}", output(prompt, "kubectl get deploy -o wide"))


def test_with_a_worker_the_pods_follow_their_deployment_even_in_a_shared_run():
    session = Transcript("Pods", (), header=["setup: worker on"]).open_session()
    prompt = Prompt(Session.of(read_code(session.share_code())))
    assert not output(prompt, f"{CREATE}; kubectl set image deploy/web nginx=v2", kinds=["hint"])
    pod, _ = output(prompt, "kubectl get pods -o name").split()
    assert "image: v2" in output(prompt, f"kubectl get {pod} -o yaml")
    assert "not simulated" in output(prompt, f"kubectl delete {pod}")
    assert "Running" not in output(prompt, "crash S1; kubectl get pods")


def test_a_request_times_out_without_a_majority():
    prompt = Prompt(Session.open(profile="etcd-3.5"))
    prompt.run(f"{CREATE}; crash S1; crash S2")
    assert output(prompt, "kubectl get pods") == "Error from server: etcdserver: request timed out"
    assert cards(prompt.session)["You"] == ["list Pods", "504 Timeout"]


def test_the_lines_are_shared_and_rewound(prompt):
    step, before = prompt.session.view().step, prompt.lines()
    prompt.run("reconcile; kubectl get all")
    shared = Session.of(read_code(prompt.session.share_code()))
    assert (Prompt(shared).lines(), cards(shared)) == (prompt.lines(), cards(prompt.session))
    prompt.session.seek(step)
    assert prompt.lines() == before
    assert output(prompt, "kubectl get rs") == "No resources found in default namespace."


def test_a_line_from_a_recording_without_kubectl_sends_nothing():
    session = Session.open(members=1)
    session.choose(TypeLine('"kubectl run a --image=x"'))
    session.act("run 3 s")
    assert output(Prompt(session), "get /registry --prefix") == ""


@pytest.mark.parametrize(
    ("line", "name", "card"),
    [
        (
            "etcdctl get /registry/deployments/default/web",
            "You",
            ["get /registry/deployments/default/web", "got 1 key"],
        ),
        ("kubectl get pods", "You", ["list Pods", "got 2 Pods"]),
        ("kubectl get pods; put x 1", "You", ["put x=1", "OK"]),
        ("Ann$ kubectl get pods", "Ann", ["list Pods", "got 2 Pods"]),
        (
            "Ann$ watch /registry/pods/default/ --prefix",
            "Ann",
            ["watch /registry/pods/default/*", "watching"],
        ),
    ],
)
def test_a_typed_request_leaves_the_other_cards_alone(line, name, card):
    session = finished_scene("deployment-to-pods")
    before = cards(session)
    Prompt(session).run(line)
    kept = {actor: before[actor] for actor in ("ReplicaSet controller", "Watch cache")}
    assert cards(session) == kept | {name: card}


def test_the_chapter_quotes_the_real_output():
    chapter, prompt = chapter_by_number(20), Prompt(finished_scene("deployment-to-pods"))
    examples = re.findall(r"(?m)^\$ (.+)\n([^$`]+)", chapter.text("lesson.md"))
    assert len(examples) == 2
    for line, expected in examples:
        assert output(prompt, line).strip() == expected.strip()


@pytest.mark.parametrize("scene", ["registry-full", "too-old", "lease-lost", "deployment-to-pods"])
def test_a_recording_whose_notes_have_no_data_is_drawn_the_same(scene):
    def without_data(decision):
        if isinstance(decision, Submit):
            return replace(decision, client="")
        return Note(decision.sentence) if isinstance(decision, Note) else decision

    recording = finished_scene(scene).recording()
    old = replace(recording, decisions=tuple(map(without_data, recording.decisions)))
    assert cards(Session.of(old)) == cards(Session.of(recording)) != {}


def test_replacing_an_outdated_copy_is_a_conflict_unless_it_has_no_version(prompt):
    prompt.run("kubectl get deploy web -o yaml > web.yaml")
    prompt.run("kubectl scale deploy web --replicas=5")
    assert "the object has been modified" in output(prompt, "kubectl replace -f web.yaml")
    assert "409 Conflict" in Stage(prompt.session).view().beat.caption
    assert "0/5" in output(prompt, "kubectl get deploy")
    blind = "grep -v resourceVersion web.yaml | kubectl replace -f -"
    assert output(prompt, blind) == "deployment.apps/web replaced"
    assert re.search("0/2 .* nginx:1.27", output(prompt, "kubectl get deploy -o wide"))


@pytest.mark.parametrize(
    "edit", [("v1", "v2"), ("Deployment", "Pod"), (": 2", ": x"), (": 2", ": 99"), (":", "")]
)
def test_replace_rejects_an_invalid_manifest(prompt, edit):
    for line in output(prompt, "kubectl get deploy web -o yaml").replace(*edit).splitlines():
        prompt.run(f"echo '{line}' >> web.yaml")
    assert output(prompt, "kubectl replace -f web.yaml").startswith("error: error parsing web.yaml")
    assert "cannot be read" in output(prompt, "kubectl replace -f missing.yaml")
