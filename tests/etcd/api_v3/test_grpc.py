"""Calls of gRPC as values: paths, frames, headers, errors."""

import json

import pytest

from learnetcd.etcd.api_v3 import gateway
from learnetcd.etcd.api_v3.frames import FrameReader, frame_message
from learnetcd.etcd.api_v3.headers import is_grpc, percent_encode, timeout_s, trailers
from learnetcd.etcd.api_v3.services import GATEWAY, METHODS, Streaming, unknown_method_status
from learnetcd.etcd.wire.rpcpb import errors
from learnetcd.etcd.wire.rpcpb.auth import AuthUserAddResponse
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status
from learnetcd.etcd.wire.rpcpb.kv import CompactionResponse
from tests.support.v3_messages import OUR_CLASSES

# --- paths --------------------------------------------------------------------------------------


def test_method_path_maps_to_its_message_types():
    assert METHODS["/etcdserverpb.KV/Compact"].response is CompactionResponse
    assert METHODS["/etcdserverpb.Auth/UserAdd"].response is AuthUserAddResponse
    assert METHODS["/etcdserverpb.Watch/Watch"].streaming is Streaming.BOTH


def test_every_request_of_a_client_has_a_path():
    peer_only = {"LeaseCheckpointRequest", "LeaseInternalRequest"}
    nested_only = {"WatchCreateRequest", "WatchCancelRequest", "WatchProgressRequest"}
    log_only = {"InternalRaftRequest", "InternalAuthenticateRequest"}
    requests = {name for name in OUR_CLASSES if name.endswith("Request")}
    routed = {method.request.__name__ for method in METHODS.values()}
    assert routed == requests - peer_only - nested_only - log_only


@pytest.mark.parametrize(
    ("path", "expected_message"),
    [
        ("/etcdserverpb.KV/Nope", "unknown method Nope for service etcdserverpb.KV"),
        ("/x/Range", "unknown service x"),
    ],
)
def test_unknown_path_is_rejected_with_the_grpc_message(path, expected_message):
    assert unknown_method_status(path) == Status(Code.UNIMPLEMENTED, expected_message)


def test_path_without_a_method_is_reported_as_malformed():
    assert unknown_method_status("/x") == Status(
        Code.RESOURCE_EXHAUSTED, 'malformed method name: "/x"'
    )


def test_gateway_paths_map_to_grpc_methods():
    assert gateway.method_for_path("/v3/kv/compaction") is METHODS["/etcdserverpb.KV/Compact"]
    assert gateway.method_for_path("/v3beta/lease/revoke") is gateway.method_for_path(
        "/v3/kv/lease/revoke"
    )
    assert gateway.method_for_path("/v3alpha/kv/range") is None
    assert gateway.method_for_path("/v3/kv/lease/grant") is None
    assert {method.path for method in METHODS.values()} - {m.path for m in GATEWAY.values()} == {
        "/etcdserverpb.Maintenance/HashKV",
        "/grpc.health.v1.Health/Check",
        "/grpc.health.v1.Health/Watch",
    }


# --- frames -------------------------------------------------------------------------------------


def test_frame_reader_handles_any_chunk_size():
    body = frame_message(b"\x0a\x01a") + frame_message(b"") + frame_message(b"x" * 300)
    assert body[:8].hex(" ") == "00 00 00 00 03 0a 01 61"
    for size in (1, 4, 6, len(body)):
        reader, messages = FrameReader(), []
        for offset in range(0, len(body), size):
            reader.feed(body[offset : offset + size])
            while (message := reader.next()) is not None:
                messages.append(message)
        assert messages == [b"\x0a\x01a", b"", b"x" * 300]
        assert reader.is_empty


@pytest.mark.parametrize(
    ("head", "code", "expected_message"),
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
def test_oversized_or_compressed_message_is_rejected_by_its_header(head, code, expected_message):
    reader = FrameReader("gzip")
    reader.feed(bytes.fromhex(head))
    with pytest.raises(RpcError) as raised:
        reader.next()
    assert raised.value.status == Status(code, expected_message)


# --- headers ------------------------------------------------------------------------------------


def test_grpc_call_is_recognized_by_its_content_type():
    assert is_grpc({"content-type": "application/grpc"})
    assert is_grpc({"content-type": "application/grpc+proto"})
    assert not is_grpc({"content-type": "application/grpc-web"})
    assert not is_grpc({})


def test_grpc_timeout_header_is_parsed():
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
    assert percent_encode("100%\n é~\ud800") == "100%25%0A %C3%A9~?"


# --- errors of the gateway ----------------------------------------------------------------------


def test_gateway_error_repeats_its_message_and_maps_to_an_http_status():
    assert gateway.error_body(errors.LEASE_NOT_FOUND) == (
        '{"error":"etcdserver: requested lease not found",'
        '"message":"etcdserver: requested lease not found","code":5}'
    )
    statuses = [errors.NO_SPACE, errors.LEASE_EXISTS, errors.PERMISSION_DENIED, errors.CORRUPT]
    assert [gateway.http_status(status) for status in statuses] == [429, 412, 403, 500]


def test_gateway_stream_error_is_encoded_as_a_message():
    status = errors.etcd_status(errors.Code.UNKNOWN, "too many requests")
    assert json.loads(gateway.stream_error_body(status)) == {
        "error": {
            "grpc_code": 2,
            "http_code": 500,
            "message": "etcdserver: too many requests",
            "http_status": "Internal Server Error",
        }
    }
