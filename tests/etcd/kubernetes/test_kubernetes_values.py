"""Decoding what a real kube-apiserver stored, compared with what kubectl printed."""

import json
from base64 import b64decode

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.kubernetes import objects
from learnetcd.etcd.kubernetes.keys import RESOURCES, key_of, parse_key
from learnetcd.etcd.kubernetes.values import Encrypted, decode, encode
from learnetcd.etcd.kubernetes.writes import build_transaction, parse_write
from learnetcd.etcd.member.api_v3.v3_descriptions import (
    describe_event,
    describe_key_value,
    describe_request,
)
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue
from tests.support.paths import ROOT

VECTORS = {
    b64decode(vector["key"]): vector | {"value": b64decode(vector["value"])}
    for vector in json.loads((ROOT / "tests/vectors/kubernetes.json").read_text())
}
OBJECTS = [
    key
    for key, vector in VECTORS.items()
    if vector["kubectl"] and vector["encoding"] != "encrypted"
]
HELLO, WEB = b"/registry/configmaps/shop/hello", b"/registry/deployments/shop/web"


def stored_value(key):
    return VECTORS[key]["value"]


def scaled_deployment(replicas):
    web = decode(stored_value(WEB))
    web["spec"]["replicas"] = replicas
    web["metadata"]["managedFields"].append({"manager": "hpa", "time": "2026-12-26T02:16:28Z"})
    return encode(web)


@pytest.mark.parametrize("key", OBJECTS)
def test_decoded_fields_are_what_kubectl_prints(key):
    decoded, printed = decode(stored_value(key)), VECTORS[key]["kubectl"]
    version = {"resourceVersion": str(VECTORS[key]["mod_revision"])}
    assert decoded["metadata"] | version == printed["metadata"]
    assert decoded["kind"] == printed["kind"]
    if decoded["kind"] != "CustomResourceDefinition":  # stored in an older version than is served
        assert set(objects.flatten(decoded)) <= set(objects.flatten(printed))


@pytest.mark.parametrize("key", OBJECTS)
def test_encoding_restores_the_decoded_fields(key):
    assert decode(encode(decode(stored_value(key)))) == decode(stored_value(key))


@pytest.mark.parametrize("key", OBJECTS)
def test_parse_key_gives_kind_namespace_and_name(key):
    printed, name = VECTORS[key]["kubectl"], parse_key(key)
    assert name[1:] == (printed["metadata"].get("namespace", ""), printed["metadata"]["name"])
    assert name.kind == (printed["kind"] if printed["kind"] in RESOURCES else "teapots")
    if VECTORS[key]["encoding"] == "protobuf":
        assert key_of(*name) == key


@pytest.mark.parametrize(
    ("key", "part"),
    [
        (HELLO, "data.greeting=world"),
        (WEB, "spec.replicas=1"),
        (b"/registry/secrets/shop/made-up", "not encrypted: data.word=open-sesame"),
        (b"/registry/pods/shop/web-84b75859f4-szjbb", "spec.nodeName=n1, status.phase=Pending"),
        (b"/registry/leases/shop/leader", "holderIdentity=first-candidate"),
        (b"/registry/example.test/teapots/shop/pot", "spec.tea=green"),
        (b"/registry/podtemplates/shop/encrypted", "encrypted with aescbc"),
    ],
)
def test_the_main_fields_are_shown(key, part):
    assert part in objects.describe_contents(stored_value(key))


def test_an_encrypted_value_is_named_by_its_key():
    key = b"/registry/podtemplates/shop/encrypted"
    assert decode(stored_value(key)) == Encrypted("aescbc", "key1")
    assert objects.format_object_name(key, stored_value(key)) == "PodTemplate shop/encrypted"


def test_update_summary_shows_the_changed_field_and_its_manager():
    assert (
        objects.summarize(scaled_deployment(0), stored_value(WEB))
        == "spec.replicas: 1 → 0 (by hpa)"
    )
    assert objects.writer_name(stored_value(HELLO)) == "kubectl-create"


def test_create_update_and_delete_transactions_are_recognized():
    assert (
        describe_request(build_transaction(HELLO, 0, stored_value(HELLO)))
        == "create ConfigMap shop/hello"
    )
    assert parse_write(build_transaction(WEB, 9, scaled_deployment(2)))[:3] == (
        "update",
        "Deployment shop/web",
        9,
    )
    assert parse_write(build_transaction(WEB, 9, None))[:3] == ("delete", "Deployment shop/web", 9)
    assert parse_write(build_transaction(b"x", 9, None)) is None
    assert parse_write(build_transaction(HELLO, 0, b"text")) is None


def test_reads_and_events_name_objects():
    old, new = (
        KeyValue(WEB, 5, 5, 1, stored_value(WEB)),
        KeyValue(WEB, 5, 7, 2, scaled_deployment(3)),
    )
    assert describe_key_value(new) == "Deployment shop/web (resourceVersion 7)"
    assert describe_event(Event(EventType.PUT, old)) == "create Deployment shop/web"
    assert "spec.replicas: 1 → 3" in describe_event(Event(EventType.PUT, new, old))
    assert describe_event(Event(EventType.DELETE, KeyValue(WEB))) == "delete Deployment shop/web"


@pytest.mark.parametrize(
    "value",
    [
        b"108",
        b"k8s\0",
        b"k8s\0\x08\x01",
        stored_value(HELLO)[:100],
        b'{"apiVersion": 1, "kind": "A", "metadata": {}}',
        b'{"apiVersion":' + b"[" * 100_000,
    ],
    ids=len,
)
def test_other_values_are_shown_as_bytes(value):
    assert decode(value) is None
    assert "=<" not in describe_request(PutRequest(HELLO, value))


def test_a_field_without_a_schema_is_not_dropped_silently():
    with pytest.raises(ValueError, match="immutable"):
        encode(decode(stored_value(HELLO)) | {"immutable": True})


@given(st.sampled_from(OBJECTS), st.integers(0, 3000), st.binary(min_size=1, max_size=3))
def test_a_corrupt_value_has_a_printable_description(key, offset, junk):
    value = stored_value(key)
    offset %= len(value)
    corrupt = value[:offset] + junk + value[offset + len(junk) :]
    assert objects.summarize(corrupt).isprintable()
    assert objects.summarize(corrupt, value).isprintable()
    assert describe_request(build_transaction(key, 1, corrupt)).isprintable()
