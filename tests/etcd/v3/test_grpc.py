"""Calls of gRPC as values: paths, frames, headers, errors."""

import json

import pytest

from learnetcd.core.wire.rpcpb import errors
from learnetcd.core.wire.rpcpb.auth import AuthUserAddResponse
from learnetcd.core.wire.rpcpb.errors import Code, Refused, Status
from learnetcd.core.wire.rpcpb.kv import CompactionResponse
from learnetcd.etcd.v3 import gateway
from learnetcd.etcd.v3.frames import FrameReader, framed
from learnetcd.etcd.v3.headers import encoded, is_grpc, timeout_s, trailers
from learnetcd.etcd.v3.services import GATEWAY, METHODS, Many, unknown
from tests.v3_messages import OURS

# --- paths --------------------------------------------------------------------------------------


def test_a_path_leads_to_its_messages():
    assert METHODS["/etcdserverpb.KV/Compact"].response is CompactionResponse
    assert METHODS["/etcdserverpb.Auth/UserAdd"].response is AuthUserAddResponse
    assert METHODS["/etcdserverpb.Watch/Watch"].many is Many.BOTH


def test_every_request_of_a_client_has_a_path():
    between_members = {"LeaseCheckpointRequest", "LeaseInternalRequest"}
    inside_others = {"WatchCreateRequest", "WatchCancelRequest", "WatchProgressRequest"}
    of_the_log = {"InternalRaftRequest", "InternalAuthenticateRequest"}
    requests = {name for name in OURS if name.endswith("Request")}
    asked = {method.request.__name__ for method in METHODS.values()}
    assert asked == requests - between_members - inside_others - of_the_log


@pytest.mark.parametrize(
    ("path", "said"),
    [
        ("/etcdserverpb.KV/Nope", "unknown method Nope for service etcdserverpb.KV"),
        ("/x/Range", "unknown service x"),
    ],
)
def test_an_unknown_path_is_refused_in_the_words_of_grpc(path, said):
    assert unknown(path) == Status(Code.UNIMPLEMENTED, said)


def test_a_path_without_a_method_has_a_code_of_its_own():
    assert unknown("/x") == Status(Code.RESOURCE_EXHAUSTED, 'malformed method name: "/x"')


def test_the_gateway_has_the_calls_under_paths_of_its_own():
    assert gateway.method_at("/v3/kv/compaction") is METHODS["/etcdserverpb.KV/Compact"]
    assert gateway.method_at("/v3beta/lease/revoke") is gateway.method_at("/v3/kv/lease/revoke")
    assert gateway.method_at("/v3alpha/kv/range") is None
    assert gateway.method_at("/v3/kv/lease/grant") is None
    assert {method.path for method in METHODS.values()} - {m.path for m in GATEWAY.values()} == {
        "/etcdserverpb.Maintenance/HashKV",
        "/grpc.health.v1.Health/Check",
        "/grpc.health.v1.Health/Watch",
    }


# --- frames -------------------------------------------------------------------------------------


def test_messages_are_found_however_the_bytes_are_cut():
    body = framed(b"\x0a\x01a") + framed(b"") + framed(b"x" * 300)
    assert body[:8].hex(" ") == "00 00 00 00 03 0a 01 61"
    for size in (1, 4, 6, len(body)):
        reader, found = FrameReader(), []
        for at in range(0, len(body), size):
            reader.feed(body[at : at + size])
            while (message := reader.next()) is not None:
                found.append(message)
        assert found == [b"\x0a\x01a", b"", b"x" * 300]
        assert reader.is_empty


@pytest.mark.parametrize(
    ("head", "code", "said"),
    [
        (
            "00 00 20 00 0a",
            Code.RESOURCE_EXHAUSTED,
            "grpc: received message larger than max (2097162 vs. 2097152)",
        ),
        (
            "01 00 00 00 01",
            Code.UNIMPLEMENTED,
            'grpc: Decompressor is not installed for grpc-encoding "gzip"',
        ),
    ],
)
def test_a_message_that_is_too_large_or_compressed_is_refused_by_its_head(head, code, said):
    reader = FrameReader("gzip")
    reader.feed(bytes.fromhex(head))
    with pytest.raises(Refused) as refused:
        reader.next()
    assert refused.value.status == Status(code, said)


# --- headers ------------------------------------------------------------------------------------


def test_a_call_is_told_by_its_content_type():
    assert is_grpc({"content-type": "application/grpc"})
    assert is_grpc({"content-type": "application/grpc+proto"})
    assert not is_grpc({"content-type": "application/grpc-web"})
    assert not is_grpc({})


def test_the_client_says_how_long_it_waits():
    assert timeout_s({}) == float("inf")
    assert timeout_s({"grpc-timeout": "4958942u"}) == pytest.approx(4.958942)
    assert timeout_s({"grpc-timeout": "2H"}) == 7200
    assert timeout_s({"grpc-timeout": "-5S"}) == 0
    for wrong in ("", "5", "5s", "123456789S", "٣S"):
        assert timeout_s({"grpc-timeout": wrong}) is None


def test_the_trailers_hold_the_status():
    assert trailers(errors.DONE) == (("grpc-status", "0"), ("grpc-message", ""))
    assert trailers(errors.KEY_NOT_PROVIDED) == (
        ("grpc-status", "3"),
        ("grpc-message", "etcdserver: key is not provided"),
    )
    assert encoded("100%\n é~\ud800") == "100%25%0A %C3%A9~?"


# --- errors of the gateway ----------------------------------------------------------------------


def test_the_gateway_says_an_error_twice_and_has_a_status_of_http():
    assert gateway.error(errors.LEASE_NOT_FOUND) == (
        '{"error":"etcdserver: requested lease not found",'
        '"message":"etcdserver: requested lease not found","code":5}'
    )
    named = [errors.NO_SPACE, errors.LEASE_EXISTS, errors.PERMISSION_DENIED, errors.CORRUPT]
    assert [gateway.http_status(status) for status in named] == [429, 412, 403, 500]


def test_in_a_stream_an_error_is_a_message_like_the_others():
    assert json.loads(gateway.error_in_stream(errors.TOO_MANY_REQUESTS)) == {
        "error": {
            "grpc_code": 2,
            "http_code": 500,
            "message": "etcdserver: too many requests",
            "http_status": "Internal Server Error",
        }
    }
