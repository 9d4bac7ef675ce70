"""The server at an endpoint may not be an etcd, or an etcd that fails."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from threading import Thread

import pytest

from tests.etcd.etcdctl.running import run

NOT_AN_ETCD = (
    "Error:  client: response is invalid json. "
    "The endpoint is probably not valid etcd cluster endpoint\n"
)


@contextmanager
def stub_server(*responses: bytes | None, keeps_open: bool = False) -> Iterator[str]:
    """One that gives these answers, the last one again and again; None is silence."""
    listener = socket.create_server(("127.0.0.1", 0))
    connections = []

    def serve():
        for turn in range(1000):
            try:
                connection, _ = listener.accept()
            except OSError:
                return
            connections.append(connection)
            response = responses[min(turn, len(responses) - 1)]
            if response is not None:
                connection.recv(65536)
                connection.sendall(response)
                if keeps_open:
                    continue
                connection.shutdown(socket.SHUT_WR)
                while connection.recv(65536):
                    pass  # or else the end would come as a reset

    thread = Thread(target=serve)
    thread.start()
    try:
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"
    finally:
        listener.shutdown(socket.SHUT_RDWR)
        thread.join()
        listener.close()
        for connection in connections:
            connection.close()


def http_response(status: str, body: bytes, *headers: str) -> bytes:
    head = [f"HTTP/1.1 {status}", f"Content-Length: {len(body)}", *headers, "", ""]
    return "\r\n".join(head).encode() + body


@pytest.mark.parametrize(
    "response",
    [
        http_response("200 OK", b"<html>It works!</html>"),
        http_response("200 OK", b"{}"),
        http_response("200 OK", b"[]"),
        http_response("404 Not Found", b"nothing here"),
        http_response("404 Not Found", b'{"message":"Not found"}'),
        http_response("302 Found", b"moved", "Location: /login"),
        http_response("200 OK", b'{"action":"get","node":7}'),
        http_response("200 OK", b"\xff\xfe"),
    ],
)
def test_non_etcd_http_server_is_reported_as_invalid_json(response):
    with stub_server(response) as url:
        result = run("--endpoints", url, "get", "/k")
    assert result == (4, "", NOT_AN_ETCD)


def test_empty_response_body_is_an_error():
    with stub_server(http_response("200 OK", b"")) as url:
        result = run("--endpoints", url, "get", "/k")
    assert result == (4, "", "Error:  client: response body is empty\n")


def test_member_commands_fail_on_a_non_etcd_server():
    with stub_server(http_response("200 OK", b"<html>It works!</html>")) as url:
        result = run("--endpoints", url, "member", "list")
        assert (result.code, result.out) == (1, "")
        result = run("--endpoints", url, "cluster-health")
        assert (result.code, result.out) == (
            4,
            "cluster may be unhealthy: failed to list members\n",
        )


def test_closed_connection_suggests_https():
    with stub_server(b"") as url:
        result = run("--endpoints", url, "get", "/k", ETCDCTL_API="3")
    assert (result.code, result.out) == (1, "")
    first, hint = result.err.splitlines()
    assert first == "Error: EOF"
    assert "with https://" in hint


@pytest.mark.parametrize(
    ("response", "detail"),
    [
        (b"", "EOF"),
        (b"220 mail.example ESMTP\r\n", 'malformed HTTP response "220 mail.example ESMTP"'),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nshort", "unexpected EOF"),
        (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nshort", "unexpected EOF"),
    ],
)
def test_malformed_or_truncated_response_is_an_error(response, detail):
    with stub_server(response) as url:
        result = run("--endpoints", url, "--no-sync", "set", "/k", "v")
    assert (result.code, result.out) == (4, "")
    assert f"; error #0: {detail}\n" in result.err


@pytest.mark.parametrize("status", ["500 Internal Server Error", "503 Service Unavailable"])
def test_5xx_response_is_reported_as_no_leader(status):
    with stub_server(
        http_response(status, b'{"errorCode":300,"message":"Raft Internal Error"}')
    ) as url:
        result = run("--endpoints", url, "--no-sync", "set", "/k", "v")
    assert (result.code, result.out) == (4, "")
    assert f"error #0: client: etcd member {url} has no leader\n" in result.err


@pytest.mark.parametrize("has_leader", [True, False])
def test_rejected_removal_names_the_leader_if_there_is_one(has_leader):
    member = b'{"id":"a1","name":"infra0"}'
    members = http_response("200 OK", b'{"members":[%b]}' % member)
    rejection = http_response("500 Internal Server Error", b'{"message":"Internal Server Error"}')
    leader = (
        http_response("200 OK", member)
        if has_leader
        else http_response("503 Service Unavailable", b"{}")
    )
    with stub_server(members, rejection, leader) as url:
        result = run("--endpoints", url, "--no-sync", "member", "remove", "a1")
    assert (result.code, result.out) == (1, "")
    assert f"client: etcd member {url} has no leader\n" in result.err
    assert ("However, infra0 is the leader." in result.err) == has_leader


def test_next_endpoint_is_tried_when_one_has_no_leader():
    response = b'{"action":"get","node":{"key":"/k","value":"v"}}'
    with (
        stub_server(http_response("503 Service Unavailable", b"")) as leaderless,
        stub_server(http_response("200 OK", response)) as good,
    ):
        result = run("--endpoints", f"{leaderless},{good}", "--no-sync", "get", "/k")
    assert result == (0, "v\n", "")


@pytest.mark.parametrize("flags", [[], ["--explain"]])
def test_control_characters_in_server_errors_are_escaped(flags):
    rejection = (
        b'{"errorCode":100,"message":"\\u001b]0;me\\u0007 \\u009b2J","cause":"/k","index":7}'
    )
    with stub_server(http_response("404 Not Found", rejection)) as url:
        result = run(*flags, "--endpoints", url, "--no-sync", "get", "/k")
    assert result.err.startswith("Error:  100: \\x1b]0;me\\x07 \\x9b2J (/k) [7]\n")
    assert result.err.replace("\n", "").isprintable()


NON_RETRIED_COMMANDS = ["mk /k v", "mkdir /k", "rm /k", "rmdir /k"]
"""What etcdctl never asks for at a second endpoint."""

SET_RESPONSE = http_response("200 OK", b'{"action":"set","node":{"key":"/k","value":"v"}}')


@pytest.mark.parametrize("args", NON_RETRIED_COMMANDS)
def test_create_or_delete_with_unknown_outcome_is_not_retried(args):
    """Or else `mk` would say that the key exists, and be the one that made it."""
    with stub_server(SET_RESPONSE) as good:
        with stub_server(b"") as broken:
            result = run("--endpoints", f"{broken},{good}", "--no-sync", *args.split())
        assert result == (4, "", "Error:  EOF\n")
        with stub_server(http_response("503 Service Unavailable", b"")) as leaderless:
            result = run("--endpoints", f"{leaderless},{good}", "--no-sync", *args.split())
        assert result == (4, "", f"Error:  client: etcd member {leaderless} has no leader\n")
        with stub_server(None) as silent:
            short = ("--no-sync", "--timeout", "100ms")
            result = run("--endpoints", f"{silent},{good}", *short, *args.split())
        assert result == (4, "", f"Error:  client: endpoint {silent} exceeded header timeout\n")


@pytest.mark.parametrize(
    "args", ["mk --in-order /k v", "setdir /k", "set --swap-with-value u /k v"]
)
def test_other_non_idempotent_writes_are_not_retried(args):
    with stub_server(b"") as broken, stub_server(SET_RESPONSE) as good:
        result = run("--endpoints", f"{broken},{good}", "--no-sync", *args.split())
    assert (result.code, result.out) == (4, "")
    assert result.err.endswith("\n\nerror #0: EOF\n\n")


@pytest.mark.parametrize("args", ["set /k v", "update /k v", "updatedir /k"])
def test_idempotent_writes_are_retried_at_the_next_endpoint(args):
    with stub_server(b"") as broken, stub_server(SET_RESPONSE) as good:
        result = run("--endpoints", f"{broken},{good}", "--no-sync", *args.split())
    assert (result.code, result.err) == (0, "")


@pytest.mark.parametrize("args", NON_RETRIED_COMMANDS)
def test_unreachable_endpoint_is_skipped_even_for_create_or_delete(args):
    with stub_server(SET_RESPONSE) as stopped:
        pass
    with stub_server(SET_RESPONSE) as good:
        result = run("--endpoints", f"{stopped},{good}", "--no-sync", *args.split())
    assert (result.code, result.err) == (0, "")


def test_member_add_with_unknown_outcome_is_not_retried():
    exists = http_response("409 Conflict", b'{"message":"membership: peerURL exists"}')
    with stub_server(b"") as broken, stub_server(exists) as other:
        args = ("member", "add", "n2", "http://127.0.0.1:1")
        result = run("--endpoints", f"{broken},{other}", "--no-sync", *args)
    assert (result.code, result.out) == (1, "")
    assert result.err.endswith("; error #0: EOF\n\n")


def test_request_to_a_hanging_server_times_out():
    with stub_server(None) as url:
        result = run("--endpoints", url, "--no-sync", "--timeout", "200ms", "get", "/k")
        assert result.code == 4
        assert f"error #0: client: endpoint {url} exceeded header timeout\n" in result.err
        result = run("--endpoints", url, "--total-timeout", "300ms", "get", "/k")
        assert result == (2, "", "Error:  context deadline exceeded\n")


def test_stalled_response_body_times_out():
    with stub_server(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nhalf", keeps_open=True) as url:
        result = run("--endpoints", url, "--no-sync", "--total-timeout", "400ms", "get", "/k")
    assert (result.code, result.out) == (4, "")
    assert "context deadline exceeded\n" in result.err


def test_cluster_without_client_urls_suggests_no_sync():
    members = b'{"members":[{"id":"1","name":"","peerURLs":[],"clientURLs":[]}]}'
    with stub_server(http_response("200 OK", members)) as url:
        result = run("--endpoints", url, "get", "/k")
    assert result.code == 4
    assert result.err == (
        "etcd cluster has no published client endpoints.\n"
        f"Try '--no-sync' if you want to access non-published client endpoints({url}).\n"
        "Error:  client: no endpoints available\n"
    )
