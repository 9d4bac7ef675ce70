"""List, add, remove, update and promote members, and transfer leadership.

    $ learnetcd etcdctl member add m4 --peer-urls=http://10.0.0.4:2380
    Member 9a4f5b3c2d1e0f67 added to cluster cdf818194e3a8c32

    ETCD_NAME="m4"                                      the settings with which m4 must start
    ETCD_INITIAL_CLUSTER="m1=http://10.0.0.1:2380,m4=http://10.0.0.4:2380"
    ...

`--learner` adds a non-voting member, which `member promote` turns into a voter once its log has
caught up with the leader's. This keeps a new, empty member from counting toward the quorum.

Source: etcd 3.4 etcdctl/ctlv3/command/member_command.go, move_leader_command.go.
"""

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.members import check_peer_url
from learnetcd.etcd.etcdctl.v3.commands.cluster import list_members, selected_endpoints
from learnetcd.etcd.etcdctl.v3.commands.keys import is_serializable
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.go_fields import format_value
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_member_id
from learnetcd.etcd.etcdctl.v3.output import as_json, print_lines, show, table
from learnetcd.etcd.wire.rpcpb.cluster import (
    Member,
    MemberAddRequest,
    MemberAddResponse,
    MemberListResponse,
    MemberPromoteRequest,
    MemberPromoteResponse,
    MemberRemoveRequest,
    MemberRemoveResponse,
    MemberUpdateRequest,
    MemberUpdateResponse,
)
from learnetcd.etcd.wire.rpcpb.maintenance import (
    MoveLeaderRequest,
    MoveLeaderResponse,
    StatusRequest,
    StatusResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.util.text import go_quote

HEADER = ("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER")


def show_members(call: Call) -> None:
    """Show the members."""
    # etcdctl 3.4 has no linearizable member list.
    default_consistency = "l" if call.emulates_etcd_3_6 else "s"
    is_local = is_serializable(call, default_consistency)
    response = list_members(call.client, linearizable=not is_local)
    rows = [row(member) for member in response.members]
    if call.output_format == "table":
        print_lines(table(HEADER, rows))
    else:
        json = with_hex_ids(response) if call.emulates_etcd_3_6 and call.bool_flag("hex") else None
        show(call, response, map(", ".join, rows), json)


def with_hex_ids(response: MemberListResponse) -> dict[str, object]:
    """Return the JSON form of a member list, with the IDs that other verbs take as arguments.

    Differs: `member list --hex -w json` marks a learner with `isLearner`; etcdctl omits that.
    """
    header = response.header or ResponseHeader()
    ids = {"cluster_id": f"{header.cluster_id:x}", "member_id": f"{header.member_id:x}"}
    # `as_json` omits empty fields, but this format always has these four.
    defaults = {"ID": "", "name": "", "peerURLs": None, "clientURLs": None}
    members = [defaults | as_json(member) | {"ID": f"{member.ID:x}"} for member in response.members]
    return {"header": {**ids, "raft_term": header.raft_term}, "members": members}


def row(member: Member) -> list[str]:
    """Return a member as cells."""
    status = "started" if member.name else "unstarted"
    return [
        f"{member.ID:x}",
        status,
        member.name,
        ",".join(member.peerURLs),
        ",".join(member.clientURLs),
        format_value(member.isLearner),
    ]


# --- changes ------------------------------------------------------------------------------------


def add(call: Call) -> None:
    """Add a member, and print the settings needed to start it."""
    name = member_name(call)
    urls = peer_urls(call)
    request = MemberAddRequest(urls, isLearner=call.bool_flag("learner"))
    response = send_request(call.client, "cluster/member/add", request, MemberAddResponse)
    new = response.member or Member()
    peers = []
    for member in response.members:
        peer_name = name if member.ID == new.ID else member.name
        peers += [f"{peer_name}={url}" for url in member.peerURLs]
    cluster = ",".join(peers)
    change = "added as learner to" if new.isLearner and call.emulates_etcd_3_6 else "added to"
    lines = [
        format_change(new.ID, change, response.header),
        "",
        f"ETCD_NAME={go_quote(name)}",
        f"ETCD_INITIAL_CLUSTER={go_quote(cluster)}",
        f"ETCD_INITIAL_ADVERTISE_PEER_URLS={go_quote(','.join(urls))}",
        'ETCD_INITIAL_CLUSTER_STATE="existing"',
    ]
    show(call, response, lines)


def remove(call: Call) -> None:
    """Remove a member permanently."""
    request = MemberRemoveRequest(member_id(call))
    response = send_request(call.client, "cluster/member/remove", request, MemberRemoveResponse)
    show(call, response, [format_change(request.ID, "removed from", response.header)])


def update(call: Call) -> None:
    """Update a member's peer URLs."""
    request = MemberUpdateRequest(member_id(call), peer_urls(call))
    response = send_request(call.client, "cluster/member/update", request, MemberUpdateResponse)
    show(call, response, [format_change(request.ID, "updated in", response.header)])


def promote(call: Call) -> None:
    """Promote a learner to a voting member."""
    request = MemberPromoteRequest(member_id(call))
    response = send_request(call.client, "cluster/member/promote", request, MemberPromoteResponse)
    show(call, response, [format_change(request.ID, "promoted in", response.header)])


def member_name(call: Call) -> str:
    """Return the only argument. A URL after it is the syntax of the v2 command."""
    if not call.arguments:
        raise bad_arguments_error("member name not provided")
    if len(call.arguments) > 1:
        urls = (word for word in call.arguments if word.lower().startswith("http"))
        hints = "".join(f", did you mean --peer-urls={url}" for url in urls)
        raise bad_arguments_error(f"too many arguments{hints}")
    return call.arguments[0]


def member_id(call: Call) -> int:
    """Parse the member ID argument."""
    try:
        return parse_member_id(call.arguments[0])
    except InvalidNumberError as failure:
        raise bad_arguments_error(f"bad member ID arg ({failure}), expecting ID in Hex") from None


def peer_urls(call: Call) -> tuple[str, ...]:
    """Check and return the URLs in `--peer-urls`."""
    urls = call.text("peer-urls")
    if not urls:
        raise bad_arguments_error("member peer urls not provided")
    for url in map(str.strip, urls.split(",")):
        if not url.startswith(("unix:", "unixs:")):  # a socket needs no port, and may have a path
            check_peer_url(url)
    return tuple(urls.split(","))


def format_change(member: int, change: str, header: ResponseHeader | None) -> str:
    """Return a confirmation such as `Member 9a4f... removed from cluster cdf8...`."""
    cluster_id = (header or ResponseHeader()).cluster_id
    return f"Member {member:16x} {change} cluster {cluster_id:16x}"


# --- the leader ---------------------------------------------------------------------------------


def move_leader(call: Call) -> None:
    """Transfer leadership to another member. The request must be sent to the leader."""
    try:
        target = parse_member_id(call.arguments[0])
    except InvalidNumberError as failure:
        raise bad_arguments_error(str(failure)) from None
    for _, client in selected_endpoints(call):
        status = send_request(client, "maintenance/status", StatusRequest(), StatusResponse)
        if status.header and status.header.member_id == status.leader:
            request = MoveLeaderRequest(target)
            path = "maintenance/transfer-leadership"
            response = send_request(client, path, request, MoveLeaderResponse)
            line = f"Leadership transferred from {status.leader:x} to {target:x}"
            show(call, response, [line])
            return
    given = " ".join(map(str, call.settings.endpoints))
    raise bad_arguments_error(f"no leader endpoint given at [{given}]")
