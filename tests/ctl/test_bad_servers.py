"""The server at an endpoint may not be an etcd, or an etcd that fails."""

import socket
from collections.abc import Iterator
from contextlib import contextmanager
from threading import Thread

import pytest

from tests.ctl.running import run

NOT_AN_ETCD = (
    "Error:  client: response is invalid json. "
    "The endpoint is probably not valid etcd cluster endpoint\n"
)


@contextmanager
def server(*answers: bytes | None) -> Iterator[str]:
    """One that gives these answers, the last one again and again; None is silence."""
    listening = socket.create_server(("127.0.0.1", 0))
    held = []

    def serve():
        for turn in range(1000):
            try:
                connection, _ = listening.accept()
            except OSError:
                return
            held.append(connection)
            answer = answers[min(turn, len(answers) - 1)]
            if answer is not None:
                connection.recv(65536)
                connection.sendall(answer)
                connection.shutdown(socket.SHUT_WR)
                while connection.recv(65536):
                    pass  # or else the end would come as a reset

    thread = Thread(target=serve)
    thread.start()
    try:
        yield f"http://127.0.0.1:{listening.getsockname()[1]}"
    finally:
        listening.shutdown(socket.SHUT_RDWR)
        thread.join()
        listening.close()
        for connection in held:
            connection.close()


def http(status: str, body: bytes, *headers: str) -> bytes:
    head = [f"HTTP/1.1 {status}", f"Content-Length: {len(body)}", *headers, "", ""]
    return "\r\n".join(head).encode() + body


@pytest.mark.parametrize(
    "answer",
    [
        http("200 OK", b"<html>It works!</html>"),
        http("200 OK", b"{}"),
        http("200 OK", b"[]"),
        http("404 Not Found", b"nothing here"),
        http("404 Not Found", b'{"message":"Not found"}'),
        http("302 Found", b"moved", "Location: /login"),
        http("200 OK", b'{"action":"get","node":7}'),
        http("200 OK", b"\xff\xfe"),
    ],
)
def test_an_http_server_that_is_no_etcd_is_told_apart(answer):
    with server(answer) as url:
        ended = run("--endpoints", url, "get", "/k")
    assert ended == (4, "", NOT_AN_ETCD)


def test_an_empty_answer_is_none():
    with server(http("200 OK", b"")) as url:
        ended = run("--endpoints", url, "get", "/k")
    assert ended == (4, "", "Error:  client: response body is empty\n")


def test_a_server_that_is_no_etcd_has_no_members():
    with server(http("200 OK", b"<html>It works!</html>")) as url:
        ended = run("--endpoints", url, "member", "list")
        assert (ended.code, ended.out) == (1, "")
        ended = run("--endpoints", url, "cluster-health")
        assert (ended.code, ended.out) == (4, "cluster may be unhealthy: failed to list members\n")


def test_a_member_that_hangs_up_may_want_tls_or_not():
    with server(b"") as url:
        ended = run("--endpoints", url, "get", "/k", ETCDCTL_API="3")
    assert (ended.code, ended.out) == (1, "")
    first, hint = ended.err.splitlines()
    assert first == "Error: EOF"
    assert "with https://" in hint


@pytest.mark.parametrize(
    ("answer", "detail"),
    [
        (b"", "EOF"),
        (b"220 mail.example ESMTP\r\n", 'malformed HTTP response "220 mail.example ESMTP"'),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nshort", "unexpected EOF"),
        (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nshort", "unexpected EOF"),
    ],
)
def test_a_server_that_speaks_no_http_or_breaks_off_is_no_use(answer, detail):
    with server(answer) as url:
        ended = run("--endpoints", url, "--no-sync", "set", "/k", "v")
    assert (ended.code, ended.out) == (4, "")
    assert f"; error #0: {detail}\n" in ended.err


@pytest.mark.parametrize("status", ["500 Internal Server Error", "503 Service Unavailable"])
def test_a_cluster_without_a_leader_says_so(status):
    with server(http(status, b'{"errorCode":300,"message":"Raft Internal Error"}')) as url:
        ended = run("--endpoints", url, "--no-sync", "set", "/k", "v")
    assert (ended.code, ended.out) == (4, "")
    assert f"error #0: client: etcd member {url} has no leader\n" in ended.err


@pytest.mark.parametrize("has_leader", [True, False])
def test_a_refused_removal_is_not_taken_for_a_missing_leader(has_leader):
    one = b'{"id":"a1","name":"infra0"}'
    members = http("200 OK", b'{"members":[%b]}' % one)
    refusal = http("500 Internal Server Error", b'{"message":"Internal Server Error"}')
    leader = http("200 OK", one) if has_leader else http("503 Service Unavailable", b"{}")
    with server(members, refusal, leader) as url:
        ended = run("--endpoints", url, "--no-sync", "member", "remove", "a1")
    assert (ended.code, ended.out) == (1, "")
    assert f"client: etcd member {url} has no leader\n" in ended.err
    assert ("However, infra0 is the leader." in ended.err) == has_leader


def test_the_next_endpoint_is_asked_when_one_has_no_leader():
    answer = b'{"action":"get","node":{"key":"/k","value":"v"}}'
    with (
        server(http("503 Service Unavailable", b"")) as without,
        server(http("200 OK", answer)) as good,
    ):
        ended = run("--endpoints", f"{without},{good}", "--no-sync", "get", "/k")
    assert ended == (0, "v\n", "")


@pytest.mark.parametrize("explaining", [[], ["--explain"]])
def test_a_complaint_holds_nothing_that_a_terminal_obeys(explaining):
    refusal = b'{"errorCode":100,"message":"\\u001b]0;me\\u0007 \\u009b2J","cause":"/k","index":7}'
    with server(http("404 Not Found", refusal)) as url:
        ended = run(*explaining, "--endpoints", url, "--no-sync", "get", "/k")
    assert ended.err.startswith("Error:  100: \\x1b]0;me\\x07 \\x9b2J (/k) [7]\n")
    assert ended.err.replace("\n", "").isprintable()


ASKED_ONCE = ["mk /k v", "mkdir /k", "rm /k", "rmdir /k"]
"""What etcdctl never asks for at a second endpoint."""

CHANGED = http("200 OK", b'{"action":"set","node":{"key":"/k","value":"v"}}')


@pytest.mark.parametrize("words", ASKED_ONCE)
def test_a_create_or_delete_that_may_have_been_done_is_not_asked_for_again(words):
    """Or else `mk` would say that the key exists, and be the one that made it."""
    with server(CHANGED) as good:
        with server(b"") as broken:
            ended = run("--endpoints", f"{broken},{good}", "--no-sync", *words.split())
        assert ended == (4, "", "Error:  EOF\n")
        with server(http("503 Service Unavailable", b"")) as without:
            ended = run("--endpoints", f"{without},{good}", "--no-sync", *words.split())
        assert ended == (4, "", f"Error:  client: etcd member {without} has no leader\n")
        with server(None) as mute:
            short = ("--no-sync", "--timeout", "100ms")
            ended = run("--endpoints", f"{mute},{good}", *short, *words.split())
        assert ended == (4, "", f"Error:  client: endpoint {mute} exceeded header timeout\n")


@pytest.mark.parametrize(
    "words", ["mk --in-order /k v", "setdir /k", "set --swap-with-value u /k v"]
)
def test_nor_is_another_write_whose_second_answer_would_be_another_one(words):
    with server(b"") as broken, server(CHANGED) as good:
        ended = run("--endpoints", f"{broken},{good}", "--no-sync", *words.split())
    assert (ended.code, ended.out) == (4, "")
    assert ended.err.endswith("\n\nerror #0: EOF\n\n")


@pytest.mark.parametrize("words", ["set /k v", "update /k v", "updatedir /k"])
def test_what_may_be_done_twice_is_asked_for_at_the_next_endpoint(words):
    with server(b"") as broken, server(CHANGED) as good:
        ended = run("--endpoints", f"{broken},{good}", "--no-sync", *words.split())
    assert (ended.code, ended.err) == (0, "")


@pytest.mark.parametrize("words", ASKED_ONCE)
def test_an_endpoint_that_is_not_there_has_done_nothing_so_the_next_one_is_asked(words):
    with server(CHANGED) as gone:
        pass
    with server(CHANGED) as good:
        ended = run("--endpoints", f"{gone},{good}", "--no-sync", *words.split())
    assert (ended.code, ended.err) == (0, "")


def test_a_member_that_was_added_is_not_said_to_exist_already():
    exists = http("409 Conflict", b'{"message":"membership: peerURL exists"}')
    with server(b"") as broken, server(exists) as other:
        typed = ("member", "add", "n2", "http://127.0.0.1:1")
        ended = run("--endpoints", f"{broken},{other}", "--no-sync", *typed)
    assert (ended.code, ended.out) == (1, "")
    assert ended.err.endswith("; error #0: EOF\n\n")


def test_a_server_that_hangs_is_given_up_after_the_timeout():
    with server(None) as url:
        ended = run("--endpoints", url, "--no-sync", "--timeout", "200ms", "get", "/k")
        assert ended.code == 4
        assert f"error #0: client: endpoint {url} exceeded header timeout\n" in ended.err
        ended = run("--endpoints", url, "--total-timeout", "300ms", "get", "/k")
        assert ended == (2, "", "Error:  context deadline exceeded\n")


def test_a_server_that_hangs_in_the_middle_of_its_answer_is_given_up():
    listening = socket.create_server(("127.0.0.1", 0))
    url = f"http://127.0.0.1:{listening.getsockname()[1]}"

    def serve():
        connection, _ = listening.accept()
        with connection:
            connection.recv(65536)
            connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nhalf")
            connection.recv(1)  # until the client goes

    thread = Thread(target=serve)
    thread.start()
    ended = run("--endpoints", url, "--no-sync", "--total-timeout", "400ms", "get", "/k")
    thread.join()
    listening.close()
    assert ended == (4, "", "Error:  context deadline exceeded\n")


def test_a_cluster_that_publishes_no_addresses_is_reached_without_sync_only():
    members = b'{"members":[{"id":"1","name":"","peerURLs":[],"clientURLs":[]}]}'
    with server(http("200 OK", members)) as url:
        ended = run("--endpoints", url, "get", "/k")
    assert ended.code == 4
    assert ended.err == (
        "etcd cluster has no published client endpoints.\n"
        f"Try '--no-sync' if you want to access non-published client endpoints({url}).\n"
        "Error:  client: no endpoints available\n"
    )
