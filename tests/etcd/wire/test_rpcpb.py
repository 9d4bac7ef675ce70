"""The messages of the v3 API, against bytes that etcd 3.4.23 wrote or took."""

from dataclasses import fields
from random import Random

import pytest

from learnetcd.etcd.wire.protobuf import MalformedMessageError
from learnetcd.etcd.wire.rpcpb.auth import (
    AuthEnableRequest,
    Permission,
    PermissionType,
    Role,
    User,
    UserAddOptions,
)
from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest, RequestHeader
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    PutRequest,
    RangeRequest,
    RequestOp,
    ResponseOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import Lease
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember, AlarmResponse, AlarmType
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import FilterType, WatchCreateRequest
from tests.support.v3_messages import OUR_CLASSES, google_classes, random_message

RECORDED_MESSAGES = [
    (
        "22 06 0a 01 61 12 01 31 a2 06 0a 08 87 c8 da a3 9d d1 e8 f7 3e",
        InternalRaftRequest(
            put=PutRequest(key=b"a", value=b"1"), header=RequestHeader(ID=0x3EEFA289D476A407)
        ),
    ),
    ("c2 3e 00", InternalRaftRequest(auth_enable=AuthEnableRequest())),
    ("08 2a 10 80 a3 05", Lease(ID=42, TTL=86400)),
    (
        "0a 06 72 65 61 64 65 72 12 06 12 01 00 1a 01 00"
        " 12 16 12 09 2f 73 65 72 76 69 63 65 2f 1a 09 2f 73 65 72 76 69 63 65 30",
        Role(
            name=b"reader",
            keyPermission=(
                Permission(key=b"\0", range_end=b"\0"),
                Permission(key=b"/service/", range_end=b"/service0"),
            ),
        ),
    ),
    (
        "0a 05 63 61 72 6f 6c 22 02 08 01",
        User(name=b"carol", options=UserAddOptions(no_password=True)),
    ),
    ("08 b4 8c 9d c0 bf d0 9b 93 10 10 01", AlarmMember(0x10266E83F8074634, AlarmType.NOSPACE)),
    ("", AlarmResponse()),
    ("0a 00", TxnResponse(header=ResponseHeader())),
]


@pytest.mark.parametrize(
    ("data", "message"), RECORDED_MESSAGES, ids=lambda value: type(value).__name__
)
def test_a_message_has_the_bytes_that_etcd_writes(data, message):
    assert message.encode().hex(" ") == data
    assert type(message).decode(bytes.fromhex(data)) == message


def test_oneof_field_is_encoded_even_if_zero():
    assert Compare(version=0).encode().hex(" ") == "20 00"
    assert Compare(create_revision=None, version=0) == Compare.decode(bytes.fromhex("2000"))


def test_last_oneof_field_wins():
    assert Compare.decode(bytes.fromhex("2001 3a0161")) == Compare(value=b"a")
    both = (
        RequestOp(request_put=PutRequest()).encode()
        + RequestOp(request_range=RangeRequest()).encode()
    )
    assert RequestOp.decode(both) == RequestOp(request_range=RangeRequest())


@pytest.mark.parametrize(
    "data",
    [
        "12 01 31 0a 01 61",  # the other order
        "0a 01 62 0a 01 61 12 01 31",  # the last one wins
        "0a 01 61 12 01 31 e0 3f 07",  # field 1020, a number
        "f9 3f 01 02 03 04 05 06 07 08 0a 01 61 12 01 31",  # field 1023, eight bytes
        "fd 3f 01 02 03 04 0a 01 61 12 01 31",  # field 1023, four bytes
        "fa 3f 02 ff ff 0a 01 61 12 01 31",  # field 1023, with a length
        "fb 3f 08 01 0b 0c fc 3f 0a 01 61 12 01 31",  # field 1023, a group with a group in it
        "0a 81 80 00 61 12 01 31",  # a length that is longer than it need be
        "08 05 0a 01 61 12 01 31",  # field 1, but a number: unknown
    ],
)
def test_decoder_accepts_non_canonical_encodings(data):
    assert PutRequest.decode(bytes.fromhex(data)) == PutRequest(key=b"a", value=b"1")


def test_a_list_of_numbers_is_written_packed_and_read_in_both_forms():
    both = WatchCreateRequest(filters=(FilterType.NOPUT, FilterType.NODELETE))
    assert both.encode().hex(" ") == "2a 02 00 01"
    assert WatchCreateRequest.decode(bytes.fromhex("2800 2801")) == both
    assert WatchCreateRequest.decode(bytes.fromhex("2a0100 2801")) == both


def test_unknown_enum_value_stays_an_integer():
    compare = Compare.decode(bytes.fromhex("1009"))
    assert compare.target == 9
    assert not isinstance(compare.target, CompareTarget)
    assert compare.encode().hex() == "1009"


def test_numbers_keep_their_sign():
    assert Lease.decode(Lease(ID=-1, TTL=-(2**63)).encode()) == Lease(ID=-1, TTL=-(2**63))
    assert (
        ResponseHeader.decode(ResponseHeader(member_id=2**64 - 1).encode()).member_id == 2**64 - 1
    )


@pytest.mark.parametrize(
    ("data", "expected_message"),
    [
        ("0a", "PutRequest, byte 1: the data ends inside a field"),
        ("0a 02 61", "PutRequest, byte 3: the data ends inside a field"),
        ("18 80", "PutRequest, byte 2: the data ends inside a field"),
        (
            "18 ff ff ff ff ff ff ff ff ff ff 01",
            "PutRequest, byte 10: a varint is longer than ten bytes",
        ),
        ("00 01", "PutRequest, byte 1: a field has the number 0"),
        ("0c", "PutRequest, byte 1: invalid wire type 4"),
        ("0f", "PutRequest, byte 1: invalid wire type 7"),
        ("09 01", "PutRequest, byte 2: the data ends inside a field"),
    ],
)
def test_malformed_bytes_are_rejected(data, expected_message):
    with pytest.raises(MalformedMessageError) as raised:
        PutRequest.decode(bytes.fromhex(data))
    assert str(raised.value).startswith(expected_message)


def test_field_extending_past_its_message_is_rejected():
    """The inner message has one byte, a key; what it would need belongs to the outer one."""
    with pytest.raises(MalformedMessageError, match="the data ends inside a field"):
        Event.decode(bytes.fromhex("12 01 10 08 01"))
    assert Event.decode(bytes.fromhex("12 02 10 08 08 01")) == Event(
        type=EventType.DELETE, kv=KeyValue(create_revision=8)
    )


def test_transaction_nesting_is_limited_as_in_etcd():
    def nested(depth):
        txn = TxnRequest()
        for _ in range(depth):
            txn = TxnRequest(success=(RequestOp(request_txn=txn),))
        return txn.encode()

    assert TxnRequest.decode(nested(128)).encode() == nested(128)
    with pytest.raises(MalformedMessageError, match="nested too deeply"):
        TxnRequest.decode(nested(200))


def test_empty_nested_response_is_present_after_decoding():
    assert ResponseOp.decode(bytes.fromhex("2200")) == ResponseOp(response_txn=TxnResponse())


def test_permission_type_defaults_to_read():
    assert Permission().permType is PermissionType.READ


# --- against Google's library -------------------------------------------------------------------


def test_every_message_has_the_fields_that_etcd_gives_it():
    google_fields = {
        name: [field.name for field in google.DESCRIPTOR.fields]
        for name, google in google_classes().items()
    }
    ours = {
        name: [field.name for field in fields(message)] for name, message in OUR_CLASSES.items()
    }
    peer_only = {"LeaseInternalRequest", "LeaseInternalResponse"}
    assert {name: ours[name] for name in ours.keys() - peer_only} == google_fields


@pytest.mark.parametrize("name", google_classes())
def test_googles_library_writes_the_same_bytes(name):
    rng = Random(name)
    for _ in range(30):
        message = random_message(OUR_CLASSES[name], rng)
        encoded = message.encode()
        assert google_classes()[name].FromString(encoded).SerializeToString() == encoded
        assert OUR_CLASSES[name].decode(encoded) == message
