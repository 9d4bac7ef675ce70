"""Command lines of etcdctl, asked of a simulated member."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.request_lines import etcdctl_command
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind, WatchRequest
from learnetcd.stepping.session.command_lines import request_of
from learnetcd.stepping.session.session import Session

PUT, DELETE = Method.PUT, Method.DELETE


@pytest.mark.parametrize(
    ("line", "request_"),
    [
        ("set /msg 'hello k8s'", KeyRequest(PUT, "/msg", "hello k8s")),
        ("etcdctl -o extended get /msg", KeyRequest(Method.GET, "/msg")),
        ("get --quorum msg", KeyRequest(Method.GET, "/msg", read=ReadKind.QUORUM)),
        ("set /x 1 --ttl 5", KeyRequest(PUT, "/x", "1", ttl=5)),
        ("set --swap-with-value 'a&b' /x 1", KeyRequest(PUT, "/x", "1", prev_value="a&b")),
        ("mk /x 1", KeyRequest(PUT, "/x", "1", prev_exist=False)),
        ("mk --in-order /queue 1", KeyRequest(Method.POST, "/queue", "1")),
        ("mkdir dir", KeyRequest(PUT, "/dir", is_dir=True, prev_exist=False)),
        ("rm --with-index 7 /x", KeyRequest(DELETE, "/x", prev_index=7)),
        ("rm -r /dir", KeyRequest(DELETE, "/dir", recursive=True)),
        ("ls", KeyRequest(Method.GET, "/")),
        ("watch --after-index 4 -r /", WatchRequest("/", recursive=True, since_index=5)),
    ],
)
def test_a_line_becomes_the_request_that_etcdctl_sends(
    line: str, request_: KeyRequest | WatchRequest
):
    assert request_of(line) == request_


@pytest.mark.parametrize(
    "line",
    ["set /x 1", "mk /x 1", "update --ttl 5 /x 1", "setdir /d", "updatedir --ttl 5 /d", "get /x"],
)
def test_a_request_round_trips_through_its_etcdctl_line(line: str):
    request = request_of(line)
    assert request_of(etcdctl_command(request, "http://S1:2379")) == request


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("put /x 1", "There is no verb 'put'. Choose from: get, ls, mk"),
        ("", "There is no verb ''"),
        ("set /x", "'set /x': value required."),  # and does not wait for standard input
        ("set", "'set': key required."),
        ("set --til 5 /x 1", "flag provided but not defined: -til"),
        ("set 'x 1", "No closing quotation"),
        ("member list", "There is no verb 'member'"),
    ],
)
def test_an_invalid_etcdctl_line_is_explained(line: str, expected: str):
    with pytest.raises(UserError) as error:
        request_of(line)
    assert expected in str(error.value)


def test_ctl_sends_the_request_to_a_simulated_member():
    session = Session.open(members=1)
    session.act("elect S1")
    for line in ("mk /x 1", "mk /x 2"):
        number = session.ctl(1, line)
        session.act("settle")
    client = session.view().clients[-1]
    assert (client.id, client.outcome, client.result) == (
        number,
        "refused",
        "105 Key already exists",
    )
