"""The stored format, its bound, and what it keeps to itself."""

import gzip
import json
import shlex
import stat
from base64 import b64encode

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.kubernetes.values import encode
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_stepper.kubectl.implementation import released
from learnetcd.tiny_stepper.kubectl.live import session
from learnetcd.tiny_stepper.kubectl.live.privacy import abridge, censor
from learnetcd.tiny_stepper.kubectl.recording import (
    FORMAT,
    Recording,
    read_recording,
    write_recording,
)
from learnetcd.tiny_stepper.kubectl.replay import play
from learnetcd.tiny_stepper.kubectl.story import fields_of
from learnetcd.util.input_limits import KUBECTL_RECORDING

SECRET = "hunter2"
ENCODED = b64encode(SECRET.encode()).decode()
APPLIED = {"kubectl.kubernetes.io/last-applied-configuration": f"{SECRET} {ENCODED}"}
METADATA = {"name": "db", "annotations": APPLIED}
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
        (packed(HEADER | {"version": 2}), "Upgrade"),
        (gzip.compress(b" " * (KUBECTL_RECORDING.maximum + 1), 1), "over the limit"),
    ],
    ids=range(8),
)
def test_a_wrong_file_is_refused(tmp_path, data, problem):
    (tmp_path / "file").write_bytes(data)
    with pytest.raises(UserError, match=problem):
        read_recording(tmp_path / "file")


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
    ],
    ids=range(6),
)
def test_no_stored_value_keeps_a_secret(value):
    put = api.Put("/registry/secrets/default/db", value.decode("latin-1"))
    compare = api.Compare(put.key, "value", "=", put.value)
    text = api.encode(abridge(api.Txn([compare], [put], [put])))
    assert SECRET not in text
    assert ENCODED.rstrip("=") not in text


def test_a_secret_keeps_the_names_of_its_fields():
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": METADATA, "data": {"a": ENCODED}}
    put = abridge(api.Put("/registry/secrets/default/db", encode(secret).decode("latin-1")))
    assert fields_of(put.value) == {"metadata.name": "db", "data.a": '""'}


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
    ],
)
def test_an_ordinary_command_line_stays_whole(line):
    assert censor(line.split()) == f"kubectl {line}"
