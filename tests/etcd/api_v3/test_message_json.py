"""Messages as JSON: against Google's library, and against what etcd 3.4.23 accepts."""

import json
from random import Random

import pytest
from google.protobuf import json_format

from learnetcd.etcd.api_v3.message_json import InvalidJsonError, all_from_json, from_json, to_json
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RequestOp,
    SortOrder,
    TxnRequest,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveRequest
from learnetcd.etcd.wire.rpcpb.maintenance import HashResponse
from tests.support.v3_messages import OUR_CLASSES, google_classes, random_message


@pytest.mark.parametrize("name", google_classes())
def test_googles_library_writes_and_reads_the_same_json(name):
    rng = Random(name)
    for _ in range(20):
        message = random_message(OUR_CLASSES[name], rng)
        google = google_classes()[name].FromString(message.encode())
        expected = json_format.MessageToDict(google, preserving_proto_field_name=True)
        assert json.loads(to_json(message)) == expected
        assert from_json(OUR_CLASSES[name], to_json(message).encode()) == message
        camel_case = json_format.MessageToJson(google)
        assert from_json(OUR_CLASSES[name], camel_case.encode()) == message


def test_32_bit_integer_is_a_json_number():
    assert to_json(HashResponse(hash=7)) == '{"hash":7}'


def test_unknown_enum_value_is_written_as_a_number():
    assert to_json(Compare(target=9)) == '{"target":9}'


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ("", PutRequest()),
        ("null", PutRequest()),
        (' {"key":"YQ=="} and more', PutRequest(key=b"a")),
        ('{"key":"Y\\nQ=="}', PutRequest(key=b"a")),
        ('{"key":null,"nix":{"a":[1]}}', PutRequest()),
        ('{"lease":7}', PutRequest(lease=7)),
        ('{"lease":" -7"}', PutRequest(lease=-7)),
        ('{"prevKv":true}', PutRequest(prev_kv=True)),
        ('{"sort_order":"DESCEND"}', RangeRequest(sort_order=SortOrder.DESCEND)),
        ('{"sort_order":2}', RangeRequest(sort_order=SortOrder.DESCEND)),
        ('{"sort_order":7}', RangeRequest(sort_order=7)),
        ('{"success":[{"request_put":{}}]}', TxnRequest(success=(RequestOp(None, PutRequest()),))),
        ('{"target":"MOD","mod_revision":"0"}', Compare(target=CompareTarget.MOD, mod_revision=0)),
    ],
)
def test_requests_are_read_as_generously_as_etcd_reads_them(body, message):
    assert from_json(type(message), body.encode()) == message


def test_only_one_of_two_oneof_fields_is_kept():
    both = from_json(Compare, b'{"version":"1","value":"YQ=="}')
    assert both == Compare(value=b"a")


@pytest.mark.parametrize(
    ("message", "body", "expected_message"),
    [
        (PutRequest, "{", "the body is not JSON: Expecting property name"),
        (PutRequest, '{"key":"YQ==",}', "the body is not JSON"),
        (PutRequest, "NaN", "the body is not JSON: NaN is not JSON"),
        (PutRequest, "9" * 5000, "a number can have at most 20 digits, but one has 5000"),
        (PutRequest, "[" * 100_000, "the JSON is nested too deeply"),
        (PutRequest, "[1]", "PutRequest must be an object, not [1]"),
        (PutRequest, '{"key":1}', "key must be a string, not 1"),
        (PutRequest, '{"key":"YQ="}', 'key must be padded base64, not "YQ="'),
        (PutRequest, '{"key":"_-=="}', "key must be padded base64"),
        (PutRequest, '{"key":"é"}', "key must be padded base64"),
        (PutRequest, '{"lease":2e0}', "lease must be an integer from -9223372036854775808"),
        (PutRequest, '{"lease":true}', "lease must be an integer"),
        (PutRequest, '{"lease":"x"}', "lease must be an integer"),
        (PutRequest, '{"lease":9223372036854775808}', "lease must be an integer"),
        (PutRequest, '{"prev_kv":"true"}', 'prev_kv must be true or false, not "true"'),
        (RangeRequest, '{"sort_order":"x"}', "sort_order must be one of NONE, ASCEND, DESCEND"),
        (TxnRequest, '{"success":{}}', "success must be a list, not {}"),
        (TxnRequest, '{"success":[null]}', "success must be an object, not null"),
    ],
)
def test_invalid_json_gives_a_short_error_message(message, body, expected_message):
    with pytest.raises(InvalidJsonError) as raised:
        from_json(message, body.encode())
    assert str(raised.value).startswith(expected_message)
    assert len(str(raised.value)) < 200


def test_lone_surrogate_becomes_the_replacement_character():
    authenticate = OUR_CLASSES["AuthenticateRequest"]
    assert from_json(authenticate, b'{"name":"\\ud800"}').encode().hex() == "0a03efbfbd"


def test_a_stream_has_many_messages_in_one_body():
    body = b'{"ID":"1"}\n{"ID":2} {}\n'
    ids = [message.ID for message in all_from_json(LeaseKeepAliveRequest, body)]
    assert ids == [1, 2, 0]
