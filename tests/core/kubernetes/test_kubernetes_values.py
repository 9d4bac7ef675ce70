"""Decoding what a real kube-apiserver stored, compared with what kubectl printed."""

import json
from base64 import b64decode

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.core.kubernetes import objects
from learnetcd.core.kubernetes.keys import RESOURCES, key_of, parse_key
from learnetcd.core.kubernetes.values import Encrypted, decode, encode
from learnetcd.core.kubernetes.writes import transaction, write_in
from learnetcd.core.member.api_v3.v3_words import event_in_words, in_words, pair_in_words
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.core.wire.rpcpb.values import Event, EventType, KeyValue
from tests.places import ROOT

VECTORS = {
    b64decode(one["key"]): one | {"value": b64decode(one["value"])}
    for one in json.loads((ROOT / "tests/vectors/kubernetes.json").read_text())
}
OBJECTS = [key for key, one in VECTORS.items() if one["kubectl"] and one["encoding"] != "encrypted"]
HELLO, WEB = b"/registry/configmaps/shop/hello", b"/registry/deployments/shop/web"


def stored(key):
    return VECTORS[key]["value"]


def scaled(replicas):
    web = decode(stored(WEB))
    web["spec"]["replicas"] = replicas
    web["metadata"]["managedFields"].append({"manager": "hpa", "time": "2026-12-26T02:16:28Z"})
    return encode(web)


@pytest.mark.parametrize("key", OBJECTS)
def test_decoded_fields_are_what_kubectl_prints(key):
    found, printed = decode(stored(key)), VECTORS[key]["kubectl"]
    version = {"resourceVersion": str(VECTORS[key]["mod_revision"])}
    assert found["metadata"] | version == printed["metadata"]
    assert found["kind"] == printed["kind"]
    if found["kind"] != "CustomResourceDefinition":  # stored in an older version than is served
        assert set(objects.flatten(found)) <= set(objects.flatten(printed))


@pytest.mark.parametrize("key", OBJECTS)
def test_encoding_restores_the_decoded_fields(key):
    assert decode(encode(decode(stored(key)))) == decode(stored(key))


@pytest.mark.parametrize("key", OBJECTS)
def test_a_key_names_its_object(key):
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
    assert part in objects.contents(stored(key))


def test_an_encrypted_value_is_named_by_its_key():
    key = b"/registry/podtemplates/shop/encrypted"
    assert decode(stored(key)) == Encrypted("aescbc", "key1")
    assert objects.name_of(key, stored(key)) == "PodTemplate shop/encrypted"


def test_an_update_shows_what_changed_and_who_changed_it():
    assert objects.summary(scaled(0), stored(WEB)) == "spec.replicas: 1 → 0 (by hpa)"
    assert objects.writer(stored(HELLO)) == "kubectl-create"


def test_the_three_transactions_are_recognized():
    assert in_words(transaction(HELLO, 0, stored(HELLO))) == "create ConfigMap shop/hello"
    assert write_in(transaction(WEB, 9, scaled(2)))[:3] == ("update", "Deployment shop/web", 9)
    assert write_in(transaction(WEB, 9, None))[:3] == ("delete", "Deployment shop/web", 9)
    assert write_in(transaction(b"x", 9, None)) is None
    assert write_in(transaction(HELLO, 0, b"text")) is None


def test_reads_and_events_name_objects():
    old, new = KeyValue(WEB, 5, 5, 1, stored(WEB)), KeyValue(WEB, 5, 7, 2, scaled(3))
    assert pair_in_words(new) == "Deployment shop/web (resourceVersion 7)"
    assert event_in_words(Event(EventType.PUT, old)) == "create Deployment shop/web"
    assert "spec.replicas: 1 → 3" in event_in_words(Event(EventType.PUT, new, old))
    assert event_in_words(Event(EventType.DELETE, KeyValue(WEB))) == "delete Deployment shop/web"


@pytest.mark.parametrize(
    "value",
    [
        b"108",
        b"k8s\0",
        b"k8s\0\x08\x01",
        stored(HELLO)[:100],
        b'{"apiVersion": 1, "kind": "A", "metadata": {}}',
        b'{"apiVersion":' + b"[" * 100_000,
    ],
    ids=len,
)
def test_other_values_are_shown_as_bytes(value):
    assert decode(value) is None
    assert "=<" not in in_words(PutRequest(HELLO, value))


def test_a_field_without_a_schema_is_not_dropped_silently():
    with pytest.raises(ValueError, match="immutable"):
        encode(decode(stored(HELLO)) | {"immutable": True})


@given(st.sampled_from(OBJECTS), st.integers(0, 3000), st.binary(min_size=1, max_size=3))
def test_a_corrupt_value_has_a_printable_description(key, at, junk):
    value = stored(key)
    at %= len(value)
    corrupt = value[:at] + junk + value[at + len(junk) :]
    assert objects.summary(corrupt).isprintable()
    assert objects.summary(corrupt, value).isprintable()
    assert in_words(transaction(key, 1, corrupt)).isprintable()
