"""The stored format, its bound, and what it keeps to itself."""

import gzip
import json
import shlex
import stat
from base64 import b64encode
from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.kubernetes.values import encode
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.recording import Command, Record, Recording
from learnetcd.tiny_stepper.frontends.kubectl.live import session
from learnetcd.tiny_stepper.frontends.kubectl.live.privacy import abridge, censor
from learnetcd.tiny_stepper.frontends.kubectl.recording import (
    FORMAT,
    VERSION,
    read_recording,
    write_recording,
)
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.frontends.kubectl.story import tell
from learnetcd.util.input_limits import KUBECTL_RECORDING

SECRET = "hunter2"
ENCODED = b64encode(SECRET.encode()).decode()
APPLIED = {"kubectl.kubernetes.io/last-applied-configuration": f"{SECRET} {ENCODED}"}
METADATA = {"name": "db", "annotations": APPLIED}
CONFIG_MAP = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {}}
HEADER = {"format": FORMAT, "version": 1, "snapshot": Store().snapshot()}


def packed(*lines):
    return gzip.compress("\n".join(map(json.dumps, lines)).encode())


def test_a_file_is_private_and_replaces_its_predecessor_whole(tmp_path):
    path = tmp_path / "kubectl.jsonl.gz"
    path.write_text("older")
    write_recording(read_recording(), path)
    assert read_recording(path) == read_recording()
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert list(tmp_path.iterdir()) == [path]


def test_version_1_opens(tmp_path):
    put = '{"type": "Put", "key": "x", "value": "1", "lease": 0}'
    record = {"request": put, "watcher": "", "actor": "kubectl", "status": 200}
    header = HEADER | {"snapshot": "[7, 0, [], []]"}
    (tmp_path / "file").write_bytes(packed(header, {"line": "kubectl", "purpose": ""}, record))
    (step,) = play(read_recording(tmp_path / "file"))
    assert (step.command.line, step.outcome.response.revision) == ("kubectl", 8)


@pytest.mark.parametrize(
    ("data", "problem"),
    [
        (b"", "corrupt"),
        (b"text", "corrupt"),
        (packed(HEADER)[:-5], "corrupt"),
        (packed([]), "corrupt"),
        (packed(HEADER, {"request": "7"}), "corrupt"),
        (packed(HEADER, {"line": 7}), "corrupt"),
        (packed(HEADER | {"version": VERSION + 1}), "Upgrade"),
        (gzip.compress(b" " * (KUBECTL_RECORDING.maximum + 1), 1), "over the limit"),
    ],
    ids=range(8),
)
def test_a_wrong_file_is_refused(tmp_path, data, problem):
    (tmp_path / "file").write_bytes(data)
    with pytest.raises(UserError, match=problem):
        read_recording(tmp_path / "file")


def edited(request, **changes):
    return {"request": json.dumps(json.loads(api.encode(request)) | changes)}


BAD_EVENT = api.Event(api.KeyValue("a", mod_revision="2"))


@pytest.mark.parametrize(
    ("lines", "problem"),
    [
        ([HEADER | {"version": "1"}], "line 1: `version`"),
        ([HEADER | {"snapshot": 7}], "line 1: `snapshot`"),
        ([HEADER | {"snapshot": "[1]"}], "line 1: `snapshot`"),
        ([HEADER | {"snapshot": '["7", 0, [], []]'}], "`snapshot.revision`"),
        ([HEADER | {"snapshot": "[7, 0, [7], []]"}], "`snapshot.history`"),
        ([HEADER | {"snapshot": api.encode([7, 0, [BAD_EVENT], []])}], "`KeyValue.mod_revision`"),
        ([HEADER, {"line": ""}, {"line": None}], "line 3: `Command.line`"),
        ([HEADER, edited(api.Compact(1)) | {"status": "200"}], "`Record.status`"),
        ([HEADER, edited(api.Put("a", ""), key=7)], "`Put.key` is 7, but must be str"),
        ([HEADER, edited(api.Put("a", ""), type="Pot")], "`type` is 'Pot'"),
        ([HEADER, edited(api.Put("a", ""), color=1)], "no field 'color'"),
        ([HEADER, edited(api.Txn(), success=["put"])], "`Txn.success`"),
        ([HEADER, edited(api.Txn([api.Compare("a", "age", "=", 0)]))], "`Compare.target`"),
        ([HEADER, edited(api.Lease(1, 2))], "`request`"),
        ([HEADER, {"actor": ""}], "'request'"),
        ([HEADER, []], "line 2"),
    ],
)
def test_a_wrong_field_is_named(tmp_path, lines, problem):
    (tmp_path / "file").write_bytes(packed(*lines))
    with pytest.raises(UserError, match=problem):
        read_recording(tmp_path / "file")


def test_empty_lines_are_skipped(tmp_path):
    (tmp_path / "file").write_bytes(packed(HEADER) + gzip.compress(b"\n\n"))
    assert read_recording(tmp_path / "file") == Recording()


def test_a_full_tape_keeps_the_latest_requests_with_the_same_outcomes(monkeypatch):
    monkeypatch.setattr(session, "MAX_ITEM_BYTES", 5_000)
    whole = read_recording()
    tape = session.Tape(released(), Recording(whole.snapshot))
    for item in whole.items:
        tape.add(item)
    kept = [(step.record, step.outcome) for step in play(tape.recording) if step.command]
    every = [(step.record, step.outcome) for step in play(whole) if step.command]
    assert 0 < len(kept) < len(every) / 2
    assert kept == every[-len(kept) :]


@pytest.mark.parametrize(
    "value",
    [
        encode(
            {"apiVersion": "v1", "kind": "Secret", "metadata": METADATA, "data": {"a": ENCODED}}
        ),
        encode({"apiVersion": "v1", "kind": "ConfigMap", "metadata": METADATA}),
        encode(
            {
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": {},
                "spec": {"template": {"metadata": METADATA}},
            }
        ),
        encode({"apiVersion": "a.test/v1", "kind": "Login", "metadata": METADATA, "word": SECRET}),
        json.dumps(
            {"apiVersion": "v1", "kind": "Secret", "metadata": {}, "data": {"a": ENCODED}}
        ).encode(),
        f"k8s\0 damaged {SECRET}".encode(),
        SECRET.encode(),
        encode(CONFIG_MAP | {"data": {SECRET: SECRET}, "binaryData": {"a": ENCODED}}),
        encode({"apiVersion": "v1", "kind": "Event", "metadata": {}, "message": SECRET}),
        encode({"apiVersion": "a.test/v1", "kind": "Login", "metadata": {}, "reason": SECRET}),
        json.dumps(CONFIG_MAP | {"metadata": {"labels": {"a": [SECRET]}}}).encode(),
    ],
    ids=range(11),
)
@pytest.mark.parametrize("key", ["/registry/secrets/default/db", "password"])
def test_no_stored_value_keeps_a_secret(key, value):
    put = api.Put(key, value.decode("latin-1"))
    compare = api.Compare(put.key, "value", "=", put.value)
    text = api.encode(abridge(api.Txn([compare], [put], [put])))
    assert SECRET not in text
    assert ENCODED.rstrip("=") not in text


def test_the_listed_fields_are_enough_for_the_story_and_its_pictures():
    whole = read_recording()
    items = [
        replace(item, request=api.encode(abridge(item.message)))
        if isinstance(item, Record)
        else item
        for item in whole.items
    ]
    abridged = Recording(whole.snapshot, items)
    assert abridged != whole
    assert list(tell(abridged)) == list(tell(whole))
    assert KubectlRun(abridged, released()).beats() == KubectlRun(whole, released()).beats()


@pytest.mark.parametrize("odd", [None, 7, 1.5, "x", "\ud800", [], [1], [[{}]], {"a": {}}])
def test_no_odd_value_stops_the_story(odd):
    fields = "name", "namespace", "labels", "deletionTimestamp"
    objects = [CONFIG_MAP | {"metadata": {name: odd}} for name in fields]
    objects += [CONFIG_MAP | {name: odd} for name in (*CONFIG_MAP, "data", "spec")]
    key = "/registry/configmaps/default/odd"
    items = [Command("kubectl")]
    for revision, obj in zip([0, *range(2, 20)], objects, strict=False):
        compare = api.Compare(key, "mod_revision", "=", revision)
        txn = abridge(api.Txn([compare], [api.Put(key, json.dumps(obj))]))
        items.append(Record(api.encode(txn), actor="kubectl"))
    assert len(KubectlRun(Recording(items=items), released()).beats()) == len(objects)


@pytest.mark.parametrize(
    "line",
    [
        "create secret generic db --from-literal=a=hunter2",
        "create secret generic db --from-literal a=hunter2",
        "create secret generic label --from-literal a=hunter2",
        "create secret docker-registry db --docker-password hunter2",
        "create secret docker-registry db --docker-password --hunter2",
        "create secret docker-registry db --save-config --docker-password hunter2",
        """patch secret db -p '{"stringData": {"a": "hunter2"}}'""",
        """patch secret db '-p{"stringData": {"a": "hunter2"}}'""",
        "annotate secret db old=hunter2",
        "set env deployment/image PASSWORD=hunter2",
        "set env deployment image PASSWORD=hunter2",
        "exec db -- login hunter2",
        "config set users.me.password hunter2",
        "apply -f https://me:hunter2@example.test/db.yaml",
        "--token hunter2 get pods",
        "create secret generic db --from-literal password hunter2",
        "create secret generic --from-literal password hunter2 db",
        "create secret generic db --from-literal=password= --hunter2",
        "create secret generic db hunter2",
        "create secret db hunter2",
        "create configmap db --from-literal=password hunter2",
        "create configmap db hunter2",
        "set env deployment/web hunter2",
        "annotate pod web note hunter2",
        "label pod web url=postgres://app:hunter2@db",
        "exec db login hunter2",
        "run db --image=me:hunter2@example.test/db",
        "get --raw /api?token=hunter2",
        "wait secret/db --for=jsonpath=.data.a=hunter2",
        "logs -f --token=hunter2 web",
        "delete pod web --cascade --token hunter2",
        "create secret docker-registry db -n --docker-password=hunter2",
        "some-plugin hunter2",
        "hunter2",
    ],
)
def test_no_command_line_keeps_a_secret(line):
    assert SECRET not in censor(shlex.split(line))


@pytest.mark.parametrize(
    "line",
    [
        "scale deployment web --replicas=3",
        "create deployment web --image nginx -n shop",
        "label pod web owner=ann --overwrite",
        "set image deployment/web nginx=nginx:2",
        "delete pods --all",
        "create configmap config",
        "create secret generic db",
        "-n shop get pods,services -l app=web -owide",
        "rollout undo deployment/web",
        "apply -f ../Web.yaml",
        "apply -f -",
    ],
)
def test_an_ordinary_command_line_stays_whole(line):
    assert censor(line.split()) == f"kubectl {line}"
