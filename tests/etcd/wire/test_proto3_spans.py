"""Spans: each byte of a message of the v3 API belongs to one field."""

from random import Random

from learnetcd.etcd.wire.proto3_spans import spans
from learnetcd.etcd.wire.rpcpb.kv import Compare, CompareTarget, PutRequest, TxnRequest
from tests.support.v3_messages import OUR_CLASSES, random_message


def test_the_spans_of_any_message_cover_its_bytes_in_their_order():
    rng = Random(7)
    for kind in OUR_CLASSES.values():
        data = random_message(kind, rng).encode()
        offset = 0
        for span in spans(kind, data):
            assert span.offset == offset, kind
            offset += span.length
        assert offset == len(data), kind


def test_spans_include_the_fields_of_nested_messages():
    request = TxnRequest((Compare(target=CompareTarget.VALUE, key=b"a", value=b"1"),))
    found = [(span.name, span.value) for span in spans(TxnRequest, request.encode())]
    assert found == [
        ("compare", None),
        ("compare.target", CompareTarget.VALUE),
        ("compare.key", b"a"),
        ("compare.value", b"1"),
    ]


def test_a_field_that_is_not_known_is_named_by_its_number():
    data = PutRequest(b"a").encode() + bytes.fromhex("98 06 07")
    assert [span.name for span in spans(PutRequest, data)] == ["key", "field 99"]
