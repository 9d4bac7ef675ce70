"""What is asked at /v2/keys, and what is refused before the store is asked.

Most of it is compared with etcd's own answers, in tests/etcd/conformance. Here is what no case
says.
"""

import json

import pytest

from learnetcd.etcd.api_v2.http import Submission
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind, WatchRequest
from tests.etcd.api_v2.in_memory_server import InMemoryServer


def submitted_request(
    server: InMemoryServer, *arguments: str, form: list[tuple[str, str]] | None = None
) -> object:
    submission = server.request(*arguments, form=form).submission
    assert isinstance(submission, Submission)
    return submission.request


def test_root_path_is_accepted_with_or_without_a_trailing_slash(server: InMemoryServer):
    assert submitted_request(server, "GET", "/v2/keys") == submitted_request(
        server, "GET", "/v2/keys/"
    )
    assert submitted_request(server, "GET", "/v2/keys") == KeyRequest(Method.GET, "/")


def test_a_slash_at_the_end_names_the_same_key(server: InMemoryServer):
    assert submitted_request(server, "GET", "/v2/keys/x/") == KeyRequest(Method.GET, "/x")


def test_all_form_fields_are_parsed_into_the_request(server: InMemoryServer):
    form = [("value", "v"), ("ttl", "007"), ("prevExist", "True"), ("prevValue", "old")]
    form += [("prevIndex", "9"), ("dir", "1"), ("recursive", "t"), ("refresh", "F")]
    assert submitted_request(server, "PUT", "/v2/keys/x", form=form) == KeyRequest(
        Method.PUT,
        "/x",
        "v",
        is_dir=True,
        recursive=True,
        prev_exist=True,
        prev_value="old",
        prev_index=9,
        ttl=7,
    )


def test_quorum_parameter_applies_only_to_get(server: InMemoryServer):
    for method, read in (("GET", ReadKind.QUORUM), ("HEAD", ReadKind.LOCAL)):
        assert submitted_request(server, method, "/v2/keys/", "quorum=true") == KeyRequest(
            Method.GET, "/", read=read
        )


def test_wait_creates_a_watch_unless_quorum_is_set(server: InMemoryServer):
    watch = submitted_request(
        server, "GET", "/v2/keys/x", "wait=true&recursive=1&stream=t&waitIndex=7"
    )
    assert watch == WatchRequest("/x", recursive=True, stream=True, since_index=7)
    assert isinstance(
        submitted_request(server, "GET", "/v2/keys/x", "wait=true&quorum=true"), KeyRequest
    )


def test_numbers_have_64_bits(server: InMemoryServer):
    largest = 2**64 - 1
    request = submitted_request(server, "GET", "/v2/keys/x", f"wait=true&waitIndex={largest}")
    assert request == WatchRequest("/x", since_index=largest)
    for digits in (str(largest + 1), "9" * 5000, "+5", "-1", "1_0", "٣", "0x1", " 1", ""):
        response = server.request("PUT", "/v2/keys/x", form=[("prevIndex", digits)])
        assert json.loads(response.body)["errorCode"] == 203


def test_a_request_that_cannot_be_understood_never_reaches_the_member(server: InMemoryServer):
    before = server.member.raft.log.last_index
    response = server.request("PUT", "/v2/keys/x", "ttl=x")
    assert (response.submission, response.status, response.header("x-etcd-index")) == (
        None,
        400,
        "0",
    )
    assert server.member.raft.log.last_index == before


@pytest.mark.parametrize("method", ["GET", "HEAD"])
def test_existing_key_is_returned_by_get_and_head(server: InMemoryServer, method: str):
    server.request("PUT", "/v2/keys/x", form=[("value", "1")])
    response = server.request(method, "/v2/keys/x")
    assert response.header("x-etcd-cluster-id") == "c1"
    assert response.body == (
        b'{"action":"get","node":{"key":"/x","value":"1","modifiedIndex":4,"createdIndex":4}}\n'
    )


def test_non_utf8_bytes_are_stored_and_returned_as_replacement_characters(server: InMemoryServer):
    server.request(
        "PUT", "/v2/keys/%ff", body=b"value=%fe", content_type="application/x-www-form-urlencoded"
    )
    response = server.request("GET", "/v2/keys/%ff")
    assert json.loads(response.body)["node"]["value"] == "\ufffd"
    assert server.request("GET", "/v2/keys/%fe").status == 404


# -- watching ---------------------------------------------------------------------------------


def test_watcher_gets_headers_immediately_and_the_event_later(server: InMemoryServer):
    watcher = server.request("GET", "/v2/keys/x", "wait=true")
    assert (watcher.status, watcher.body, watcher.is_finished) == (200, b"", False)
    assert watcher.header("x-etcd-index") == "3"
    server.request("PUT", "/v2/keys/x", form=[("value", "1")])
    assert watcher.is_finished
    assert json.loads(watcher.body)["node"]["value"] == "1"


def test_streaming_watch_continues_until_the_client_disconnects(server: InMemoryServer):
    watcher = server.request("GET", "/v2/keys/", "wait=true&recursive=true&stream=true")
    for value in "123":
        server.request("PUT", "/v2/keys/x", form=[("value", value)])
    values = [json.loads(line)["node"]["value"] for line in watcher.body.splitlines()]
    assert (values, watcher.is_finished) == (["1", "2", "3"], False)
    server.disconnect(watcher)
    server.request("PUT", "/v2/keys/x", form=[("value", "4")])
    assert len(watcher.notices) == 3


def test_watch_from_a_cleared_index_is_rejected(server: InMemoryServer):
    for _ in range(1001):
        server.request("PUT", "/v2/keys/x")
    response = server.request("GET", "/v2/keys/x", "wait=true&waitIndex=1")
    assert (response.status, response.header("x-etcd-index")) == (400, "1004")
    assert json.loads(response.body)["errorCode"] == 401
