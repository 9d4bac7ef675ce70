"""The v2 API of a simulated member, for `ETCDCTL_API=2 etcdctl`. The server's handlers respond.

Left out: users, backups and `member update`.
"""

import json
import shlex
from collections.abc import Sequence
from dataclasses import replace
from typing import cast

from learnetcd.etcd.api_v2.api import Api
from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.api_v2.member_changes import URL_EXISTS
from learnetcd.etcd.api_v2.members import member_json
from learnetcd.etcd.api_v2.responses import INTERNAL_ERROR, json_error, json_line_response
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.etcdctl import flags, verbs
from learnetcd.etcd.etcdctl.client import KEYS, MEMBERS
from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.settings import CREDENTIALS, GLOBAL_FLAGS
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing import discard, member_name
from learnetcd.etcd.wire.rpcpb.cluster import (
    MemberAddRequest,
    MemberAddResponse,
    MemberRemoveRequest,
)
from learnetcd.etcd.wire.rpcpb.errors import PEER_URLS_EXIST, RpcError
from learnetcd.stepping.prompt.cluster import membership, roster
from learnetcd.stepping.prompt.cluster.connection import Connection
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.simulator import calls
from learnetcd.stepping.simulator.gateway import CLUSTER_ID
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import UnsupportedError
from learnetcd.util.text import text_to_bytes

VERBS = (
    "set",
    "get",
    "ls",
    "mk",
    "update",
    "rm",
    "mkdir",
    "setdir",
    "updatedir",
    "rmdir",
    "watch",
    "exec-watch",
    "cluster-health",
    "member list",
    "member add",
    "member remove",
)
REAL_MEMBERS = "In a terminal, start `learnetcd cluster`, and run it with `learnetcd ctl`."
V3_BACKUP = "Here, `ETCDCTL_API=3 etcdctl snapshot save FILE` works, but saves only v3's keys."
TIME_IS_STOPPED = "Time stops while the prompt waits. To let a TTL run out, type `sleep SECONDS`."
LOCAL_READ = "The member read its own store. A v2 read is drawn only if you add `--quorum`."


def is_selected(context: Context) -> bool:
    """Whether etcdctl uses the v2 API."""
    return context.variables.get("ETCDCTL_API") == "2"


def check_simulated(arguments: Sequence[str]) -> None:
    """Refuse a valid command that needs a real machine. etcdctl itself reports the invalid ones."""
    try:
        given, words = flags.parse((*GLOBAL_FLAGS, verbs.HELP, verbs.VERSION), arguments)
    except flags.UsageError:
        return
    for name in given:
        if name in (*CREDENTIALS, "explain"):
            raise UnsupportedError(f"--{name} with ETCDCTL_API=2", "Leave it out.")
    if not words:
        return
    verb = verbs.find(words[0])
    is_other_verb = verb is not None and verb.name not in VERBS
    is_other_group = words[0] in verbs.GROUPS and " ".join(words[:2]) not in VERBS
    if is_other_verb or is_other_group:
        name = verb.name if verb else " ".join(words[:2])
        advice = f"{REAL_MEMBERS} {V3_BACKUP}" if name == "backup" else REAL_MEMBERS
        raise UnsupportedError(f"`{name}` with ETCDCTL_API=2", advice)


def watch_hint(arguments: Sequence[str]) -> str:
    """Advice about a watch that, as in etcd, will not report what its user expects."""
    match arguments:
        case ["exec-watch", key, "--", *_] if not key.startswith("-"):
            return (
                "In this form, etcdctl takes the last word for the key. "
                f"Begin with `exec-watch --recursive {shlex.quote(key)}`."
            )
        case ["watch", key] | ["watch", "--forever" | "-f", key] if key.endswith("/"):
            return "To watch the keys inside a directory, add `--recursive`."
    return ""


def send(
    connection: Connection, endpoint: Endpoint, request: Request, deadline: int | None
) -> Steps[HttpResponse]:
    """Return a member's response. A watch's response arrives with its event."""
    member = connection.dial(endpoint)
    yield from connection.reach(member, deadline)
    if request.path.startswith(MEMBERS) and request.method != "GET":
        return (yield from _change_members(connection, member, request, deadline))
    if request.path.startswith(MEMBERS):
        return _list_members(connection, member, request.path)
    server = ServerInfo(member_name(member), CLUSTER_ID, is_simulated=True)
    api = Api(connection.world.member(member), server)
    submission = api.handle(_to_http(request))
    if not isinstance(submission, Submission):
        return cast("HttpResponse", submission)
    answer = None
    if request.method == "GET" and request.path.startswith(KEYS) and not request.waits:
        answer = _read_locally(connection.world, member, submission)
    if answer is None:
        answer = yield from connection.submit_http(member, submission, deadline)
    response = cast("HttpResponse", submission.respond(answer))
    if submission.notice and answer.outcome is Outcome.WAITING:
        events = yield from connection.next_events(deadline)
        if events:
            return replace(response, body=submission.notice(cast("Event", events[0])) or b"")
    return response


def _to_http(request: Request) -> HttpRequest:
    path, _, query = request.target().partition("?")
    headers = {"content-type": request.content_type}
    return HttpRequest(request.method, path, query, headers, text_to_bytes(request.body or ""))


def _read_locally(world: World, member: int, submission: Submission) -> MemberResponse | None:
    """The response to a read that needs no quorum. Stored runs have no request for such a read."""
    fork = world.fork(tracer=discard)
    sent = calls.submit(fork, member, submission.request)
    fork.decide(sent)
    return fork.clients[sent.request_id].answer


def _list_members(connection: Connection, member: int, path: str) -> HttpResponse:
    """Serve `/v2/members` and `/v2/members/leader` from the roster."""
    listed = {peer.id: member_json(peer) for peer in roster.members(connection.scheduler, member)}
    if path == MEMBERS:
        members = ",".join(listed.values())
        return HttpResponse(200, (), f'{{"members":[{members}]}}'.encode())
    leader = connection.world.member(member).raft.leader
    if leader not in listed:
        return HttpResponse(503, ())
    return HttpResponse(200, (), listed[leader].encode())


def _change_members(
    connection: Connection, member: int, request: Request, deadline: int | None
) -> Steps[HttpResponse]:
    """Add or remove a member. Both APIs have the same members, and the same rules for them."""
    try:
        if request.method == "DELETE":
            removal = MemberRemoveRequest(int(request.path.removeprefix(f"{MEMBERS}/"), 16))
            yield from membership.handle(connection, member, removal, deadline)
            return HttpResponse(204, ())
        urls = tuple(json.loads(request.body or "")["peerURLs"])
        response = yield from membership.handle(
            connection, member, MemberAddRequest(urls), deadline
        )
    except RpcError as error:
        if error.status == PEER_URLS_EXIST:
            return json_error(409, URL_EXISTS)
        return INTERNAL_ERROR  # etcd's v2 API does not tell the client why a change is unsafe
    added = cast("MemberAddResponse", response).member
    assert added is not None
    return json_line_response(member_json(ClusterMember(added.ID, peer_urls=urls)), 201)
