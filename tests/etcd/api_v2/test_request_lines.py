"""Asking: what our lines ask is what a member understands, and what etcdctl would ask."""

import shlex

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.api_v2 import request_lines
from learnetcd.etcd.api_v2.form import parse_form
from learnetcd.etcd.api_v2.keys import parse_request
from learnetcd.etcd.api_v2.target import parse_paths
from learnetcd.etcd.etcdctl import line as ctl_line
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind, WatchRequest
from learnetcd.etcd.server.http.reader import HttpReader

texts = st.text(st.characters(exclude_categories=["Cs"]), min_size=1, max_size=8)
keys = st.text("abc/é %+&=?#;", min_size=1, max_size=6).map(lambda key: f"/k{key.strip('/')}k")
optional_bools = st.sampled_from([None, True, False])
writes = st.builds(
    KeyRequest,
    st.sampled_from([Method.PUT, Method.POST]),
    keys,
    texts,
    prev_exist=optional_bools,
    prev_value=st.just("") | texts,
    prev_index=st.integers(0, 9),
    ttl=st.none() | st.integers(0, 9),
)
directories = st.builds(
    KeyRequest, st.just(Method.PUT), keys, is_dir=st.just(True), prev_exist=optional_bools
)
reads = st.builds(
    KeyRequest,
    st.just(Method.GET),
    keys,
    read=st.sampled_from([ReadKind.LOCAL, ReadKind.QUORUM]),
    recursive=st.booleans(),
)
removals = st.builds(
    KeyRequest,
    st.just(Method.DELETE),
    keys,
    is_dir=st.booleans(),
    recursive=st.booleans(),
    prev_value=st.just("") | texts,
)
watches = st.builds(WatchRequest, keys, st.booleans(), st.booleans(), st.integers(0, 9))


@given(writes | directories | reads | removals | watches)
def test_generated_http_request_parses_back_to_the_same_request(request):
    http_request = request_lines.http_request(request)
    assert http_request is not None
    reader = HttpReader(1 << 20)
    reader.feed(request_lines.as_bytes(http_request, "S1:2379"))
    received = reader.next()
    assert received is not None
    paths = parse_paths(received.request)
    assert paths is not None
    path, _ = paths
    key = path.removeprefix("/v2/keys")
    assert parse_request(received.request.method, key, parse_form(received.request)) == request


class RequestCaptured(Exception):
    """What was asked, instead of an answer."""


def capture_ctl_request(args: list[str], monkeypatch: pytest.MonkeyPatch):
    """What our own etcdctl asks a member for these words."""

    def capture(self: EndpointClient, request):
        if request.path == "/v2/members":
            raise RequestError("no server is asked here")
        raise RequestCaptured(request)

    monkeypatch.setattr(EndpointClient, "send_request", capture)
    with pytest.raises(RequestCaptured) as captured:
        ctl_line.execute(args)
    return captured.value.args[0]


@pytest.mark.parametrize(
    "request_",
    [
        KeyRequest(Method.PUT, "/a", "1"),
        KeyRequest(Method.PUT, "/a", "-1", ttl=5),
        KeyRequest(Method.PUT, "/a", "b c", prev_value="x y"),
        KeyRequest(Method.PUT, "/a", "b", prev_index=7),
        KeyRequest(Method.PUT, "/a", "b", prev_exist=True),
        KeyRequest(Method.PUT, "/a", "b", prev_exist=False),
        KeyRequest(Method.PUT, "/a", is_dir=True),
        KeyRequest(Method.PUT, "/a", is_dir=True, prev_exist=False),
        KeyRequest(Method.POST, "/q", "b"),
        KeyRequest(Method.GET, "/a", read=ReadKind.QUORUM),
        KeyRequest(Method.GET, "/a", recursive=True),
        KeyRequest(Method.DELETE, "/a", recursive=True),
        KeyRequest(Method.DELETE, "/a", prev_value="x"),
        WatchRequest("/a", recursive=True),
        WatchRequest("/a", since_index=7),
    ],
    ids=str,
)
def test_generated_etcdctl_command_sends_the_same_request(request_, monkeypatch):
    args = shlex.split(request_lines.etcdctl_command(request_, "http://127.0.0.1:2379"))
    ctl_request = capture_ctl_request(args[1:], monkeypatch)
    http_request = request_lines.http_request(request_)
    assert http_request is not None
    assert (ctl_request.method, ctl_request.target().partition("?")[0]) == (
        http_request.method,
        http_request.path,
    )
    defaults = {"recursive": "false", "quorum": "false", "sorted": "false", "waitIndex": "0"}
    query = dict(ctl_request.query.items() - defaults.items())
    assert request_lines.encode_form(query) == http_request.query
    assert (ctl_request.body or "").encode() == http_request.body


def test_request_that_a_client_cannot_send_has_no_command_line():
    by_index = KeyRequest(Method.GET, "/a", read=ReadKind.INDEX)
    assert request_lines.http_request(by_index) is None
    assert request_lines.etcdctl_command(by_index, "http://127.0.0.1:2379") == ""
    refresh = KeyRequest(Method.PUT, "/a", ttl=5, prev_exist=True, refresh=True)
    assert request_lines.etcdctl_command(refresh, "http://127.0.0.1:2379") == ""
    http_request = request_lines.http_request(refresh)
    assert http_request is not None
    assert parse_request("PUT", "/a", parse_form(http_request)) == refresh
