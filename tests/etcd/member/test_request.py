"""Requests say themselves in words, and what can't be asked is refused."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.errors import UserError
from learnetcd.etcd.member.request import (
    ClusterRequest,
    KeyRequest,
    Method,
    ReadKind,
    WatchRequest,
    context_of,
    request_id_of,
    with_request_id,
)
from learnetcd.etcd.raft import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.configuration import describe


@given(st.integers(1, 1 << 60), st.binary(max_size=20))
def test_request_id_of_a_config_change_round_trips_with_any_context(
    request_id: int, context: bytes
):
    change = ConfigChange((Change(ChangeKind.REMOVE, 3),), context=context)
    marked = with_request_id(change, request_id)
    assert request_id_of(marked) == request_id
    assert context_of(marked) == context
    assert describe(marked) == describe(change)


def test_internal_config_change_has_no_request_id():
    leave = ConfigChange(())
    assert leave.leaves_joint
    assert request_id_of(leave) == 0


def test_requests_have_readable_strings():
    assert str(KeyRequest(Method.PUT, "x", "1")) == "put /x=1"
    assert str(KeyRequest(Method.GET, "/x", read=ReadKind.INDEX)) == "get /x (index)"
    assert str(KeyRequest(Method.DELETE, "//x/")) == "delete /x"
    request = KeyRequest(Method.PUT, "/x", "2", prev_value="1", prev_exist=True)
    assert str(request) == "put /x=2 (prev_exist True, prev_value 1)"
    assert str(WatchRequest("x")) == "watch /x"
    watch = WatchRequest("/x", recursive=True, stream=True, since_index=7)
    assert str(watch) == "watch /x (recursive, stream, since 7)"
    assert str(ClusterRequest("/0/version", "3.4.0")) == "put /0/version=3.4.0"


@pytest.mark.parametrize(
    ("make_request", "reason"),
    [
        (lambda: KeyRequest(Method.PUT, ""), "The key is missing"),
        (lambda: WatchRequest(""), "The key is missing"),
        (lambda: KeyRequest(Method.PUT, "/x", "\ud800"), "lone surrogate"),
        (lambda: KeyRequest(Method.PUT, "/x", prev_index=-1), "64-bit index"),
        (lambda: KeyRequest(Method.PUT, "/x", prev_index=1 << 64), "64-bit index"),
        (lambda: ClusterRequest("/1/x", "1"), "under /0"),
    ],
)
def test_invalid_request_is_rejected(make_request, reason):
    with pytest.raises(UserError, match=reason):
        make_request()
