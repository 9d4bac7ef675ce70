"""List, add, remove and update the members of a cluster.

    $ learnetcd ctl member list
    8e9e05c52164694d: name=infra0 peerURLs=http://... clientURLs=http://... isLeader=true
    $ learnetcd ctl member add infra1 http://10.0.0.2:2380
    Added member named infra1 with ID 9bf1b35fc7761a23 to cluster

    ETCD_NAME="infra1"                                            the variables with which
    ETCD_INITIAL_CLUSTER="infra0=http://...,infra1=http://..."    the new member starts
    ETCD_INITIAL_CLUSTER_STATE="existing"

The name is used only in this output; a member publishes its own name when it starts. The new member
counts toward the quorum even before then, so a single-member cluster that adds a second member
cannot commit until that member is running.

Source: etcd 3.4 etcdctl/ctlv2/command/member_commands.go, client/members.go, pkg/types/urls.go.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any

from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import MEMBERS, EndpointClient
from learnetcd.etcd.etcdctl.endpoints import InvalidUrlError
from learnetcd.etcd.etcdctl.exchange import Request, Response
from learnetcd.etcd.etcdctl.failures import (
    AllEndpointsFailedError,
    NotEtcdServerError,
    RequestError,
    plain_error,
    print_error,
)
from learnetcd.etcd.etcdctl.host import print_line

HELP_WITH_REMOVAL = (
    "https://github.com/etcd-io/etcd/blob/master/"
    "Documentation/runtime-configuration.md#remove-a-member"
)


@dataclass(frozen=True, slots=True)
class Member:
    """A member of the cluster, as the members API describes it."""

    id: str
    """In hexadecimal."""
    name: str
    """Empty until the member has started."""
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...]


# --- the verbs ----------------------------------------------------------------------------------


def member_list(call: Call) -> None:
    """List all members and mark the leader."""
    try:
        members = list_members(call.client)
    except RequestError as error:
        raise plain_error(error) from None
    try:
        leader = fetch_leader(call.client)
    except RequestError as error:
        raise plain_error(f"Failed to get leader:  {error}") from None
    for member in members:
        peers = ",".join(member.peer_urls)
        clients = ",".join(member.client_urls)
        if member.name:
            leads = "true" if member.id == leader.id else "false"
            message = f": name={member.name} peerURLs={peers} clientURLs={clients} isLeader={leads}"
        else:
            message = f"[unstarted]: peerURLs={peers}"
        print_line(member.id + message)


def member_add(call: Call) -> None:
    """Add a member, and print the environment variables needed to start it."""
    name, url = call.arguments
    try:
        body = peer_urls_json([check_peer_url(url)])
        request = Request("POST", MEMBERS, body=body, content_type="application/json")
        response = call.client.send_request(request)
        message = parse_response(response, HTTPStatus.CREATED, rejected=(HTTPStatus.CONFLICT,))
        new = parse_member(message)
        print_line(f"Added member named {name} with ID {new.id} to cluster")
        members = list_members(call.client)
    except RequestError as error:
        raise plain_error(f"{error}{no_leader_hint(call, error)}") from None
    peers = []
    for member in members:
        peer_name = name if member.id == new.id else member.name
        peers += [f"{peer_name}={peer_url}" for peer_url in member.peer_urls]
    cluster = ",".join(peers)
    print_line(f'\nETCD_NAME="{name}"\nETCD_INITIAL_CLUSTER="{cluster}"')
    print_line('ETCD_INITIAL_CLUSTER_STATE="existing"')


def member_remove(call: Call) -> None:
    """Remove a member; its ID can't join again."""
    (member_id,) = call.arguments
    try:
        members = list_members(call.client)
    except RequestError as error:
        raise plain_error(f"Error while verifying ID against known members: {error}") from None
    for member in members:
        if member.name == member_id != member.id:  # a simulated member's name may be its ID
            print_error(
                f"Found a member named {member_id}; if this is correct, please use its ID, eg:\n"
                f"\tetcdctl member remove {member.id}\n"
                f"For more details, read the documentation at {HELP_WITH_REMOVAL}\n\n"
            )
    if member_id not in [member.id for member in members]:
        raise plain_error(f"Couldn't find a member in the cluster with an ID of {member_id}.")
    try:
        response = call.client.send_request(Request("DELETE", f"{MEMBERS}/{member_id}"))
        parse_response(response, HTTPStatus.NO_CONTENT, HTTPStatus.GONE)
    except RequestError as error:
        message = f"Received an error trying to remove member {member_id}: {error}"
        raise plain_error(f"{message}{no_leader_hint(call, error)}") from None
    print_line(f"Removed member {member_id} from cluster")


def member_update(call: Call) -> None:
    """Change the peer URLs of a member."""
    member_id, urls = call.arguments
    body = peer_urls_json(urls.split(","))
    path = f"{MEMBERS}/{member_id}"
    request = Request("PUT", path, body=body, content_type="application/json", is_repeatable=True)
    try:
        response = call.client.send_request(request)
        rejections = (HTTPStatus.NOT_FOUND, HTTPStatus.CONFLICT)
        parse_response(response, HTTPStatus.NO_CONTENT, rejected=rejections)
    except RequestError as error:
        raise plain_error(error) from None
    print_line(f"Updated member with ID {member_id} in cluster")


def no_leader_hint(call: Call, error: RequestError) -> str:
    """Return a correction to a "has no leader" error, or "" if the error may be accurate.

    Differs: a member sends the same response when it has no leader and when it rejects a change
    that would cost the cluster its quorum. etcdctl reports "has no leader" in both cases. `ctl`
    looks up the leader and tells you if there is one.
    """
    if not isinstance(error, AllEndpointsFailedError):
        return ""
    if not any(failure.body for failure in error.errors):
        return ""
    try:
        leader = fetch_leader(call.client)
    except RequestError:
        return ""
    return (
        f"However, {leader.name} is the leader. It may be rejecting the change because too few "
        "members are running; check with `cluster-health`."
    )


# --- requests and responses --------------------------------------------------------------------


def list_members(client: EndpointClient) -> list[Member]:
    """Read the list of members."""
    message = parse_response(client.send_request(Request("GET", MEMBERS)), HTTPStatus.OK)
    try:
        return [parse_member(member) for member in message["members"] or []]
    except LookupError, TypeError:
        raise NotEtcdServerError from None


def fetch_leader(client: EndpointClient) -> Member:
    """Ask a member for the current leader."""
    response = client.send_request(Request("GET", f"{MEMBERS}/leader"))
    return parse_member(parse_response(response, HTTPStatus.OK))


def parse_response(
    response: Response, *expected: int, rejected: Sequence[int] = ()
) -> Mapping[str, Any]:  # Any: it is JSON
    """Parse a response with an `expected` status; raise `RequestError` for any other.

    For a `rejected` status, the error has the message from the body.
    """
    if response.status not in (*expected, *rejected):
        raise RequestError(f"unexpected status code {response.status}")
    try:
        message: Mapping[str, Any] = json.loads(response.body or "{}")
        if response.status in expected:
            return message
        raise RequestError(message["message"])
    except ValueError, LookupError, TypeError:
        raise NotEtcdServerError from None


def parse_member(message: Mapping[str, Any]) -> Member:
    """Convert the JSON of a member."""
    try:
        peers = message.get("peerURLs") or ()
        clients = message.get("clientURLs") or ()
        return Member(message["id"], message.get("name", ""), tuple(peers), tuple(clients))
    except LookupError, TypeError, AttributeError:
        raise NotEtcdServerError from None


def peer_urls_json(urls: Sequence[str]) -> str:
    """Return the JSON with the URLs of a member."""
    return json.dumps({"peerURLs": list(urls)}, ensure_ascii=False, separators=(",", ":"))


def check_peer_url(url: str) -> str:
    """Check a peer URL: scheme, host and port, and nothing else."""
    try:
        endpoint = endpoints.parse(url)
    except InvalidUrlError as error:
        raise RequestError(str(error)) from None
    if "://" not in url or endpoint.scheme not in ("http", "https", "unix", "unixs"):
        raise RequestError(f"URL scheme must be http, https, unix, or unixs: {url}")
    if endpoint.port is None:
        raise RequestError(f'URL address does not have the form "host:port": {url}')
    if endpoint.path:
        raise RequestError(f"URL must not contain a path: {url}")
    return url
