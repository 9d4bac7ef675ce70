"""An operator's requests. Like etcdctl, each may take several HTTP exchanges."""

import json
from contextlib import suppress
from http import HTTPStatus
from typing import Any
from zlib import crc32

import h11
import trio

from learnetcd.errors import UserError
from learnetcd.tiny.process.upgrade import convert_backup
from learnetcd.tiny.raft import CHANGE
from learnetcd.tiny_stepper.simulator.client import Request, Response, fetch
from learnetcd.tiny_stepper.simulator.inbox import current_operation
from learnetcd.tiny_stepper.simulator.loading.modules import client_url
from learnetcd.tiny_stepper.simulator.loading.sources import MAX_SIZE
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.view_model.model import ClientState

MEMBERS = "/v2/members"


class RefusedError(Exception):
    """An operation has failed. Its argument is the response."""


async def serve_operation(machine: Machine, request: Request) -> None:
    """Let a member's server handle an operation, and record what etcdctl would print."""
    current_operation.set(request)
    operation = {
        "member list": _list,
        "member add": _add,
        "member remove": _remove,
        "cluster-health": _check_health,
        "backup": _back_up,
    }[request.operation]
    try:
        response = await operation(machine, request)
    except RefusedError as error:
        (response,) = error.args
    except h11.ProtocolError, ValueError, LookupError, TypeError:
        response = Response("unknown", "malformed response")
    calls = [call for call in machine.activity.calls if call.function.startswith("handle")]
    await machine.wait_at("response", request=request, calls=calls)
    if machine.is_caller_alive():
        request.response = response


def check_backup(text: str) -> str:
    """Return the state in a backup, or raise `UserError`."""
    with suppress(ValueError, TypeError, RecursionError):
        match json.loads(text):
            case {"data": str(data), "crc32": checksum} if checksum == crc32(data.encode()):
                return convert_backup(data)
    raise UserError("Expected what `backup()` has returned, but this is damaged or something else.")


async def _list(machine: Machine, request: Request) -> Response:
    members = await _members(machine, request)
    leader = await _call(machine, request, "GET", f"{MEMBERS}/leader")
    lines = []
    for member in members:
        peers = f"peerURLs={','.join(member['peerURLs'])}"
        if member["name"]:
            clients = f"clientURLs={','.join(member['clientURLs'])}"
            leads = f"isLeader={json.dumps(member['id'] == leader['id'])}"
            lines.append(f"{member['id']}: name={member['name']} {peers} {clients} {leads}")
        else:
            lines.append(f"{member['id']}[unstarted]: {peers}")
    return _success("1 member" if len(members) == 1 else f"{len(members)} members", lines)


async def _add(machine: Machine, request: Request) -> Response:
    world = machine.world
    placed = {own.url for own in world.rosters.identities.values()}
    adding = (one for one in world.requests if one.operation == request.operation)
    open_urls = {one.value for one in adding if _may_take_effect(one)}
    if len(world.machines) + len(open_urls - placed | {request.value}) > MAX_SIZE:
        raise _refusal(f"the picture has room only for S1 to S{MAX_SIZE}")
    added = await _call(machine, request, "POST", MEMBERS, {"peerURLs": [request.value]})
    cluster = ",".join(
        f"{request.key if member['id'] == added['id'] else member['name']}={url}"
        for member in await _members(machine, request)
        for url in member["peerURLs"]
    )
    lines = [
        f"Added member named {request.key} with ID {added['id']} to cluster",
        "",
        f'ETCD_NAME="{request.key}"',
        f'ETCD_INITIAL_CLUSTER="{cluster}"',
        'ETCD_INITIAL_CLUSTER_STATE="existing"',
    ]
    return _success("added", lines)


def _may_take_effect(addition: Request) -> bool:
    """One that has timed out still may, if its change has been proposed."""
    is_proposed = addition.command.startswith(CHANGE)
    return addition.expects_response or (addition.response.state == "unknown" and is_proposed)


async def _remove(machine: Machine, request: Request) -> Response:
    member_id = request.key
    if identity := machine.world.rosters.identities.get(request.value or ""):
        member_id = identity.id
    members = await _members(machine, request)
    if all(member["id"] != member_id for member in members):
        lines = [
            f"Found a member named {member_id}; if this is correct, please use its ID, eg:\n"
            f"    etcdctl member remove {member['id']}"
            for member in members
            if member["name"] == member_id
        ]
        lines.append(f"Couldn't find a member in the cluster with an ID of {member_id}.")
        raise RefusedError(Response("failed", "no such ID", output="\n".join(lines)))
    await _call(machine, request, "DELETE", f"{MEMBERS}/{member_id}")
    return _success("removed", [f"Removed member {member_id} from cluster"])


async def _check_health(machine: Machine, request: Request) -> Response:
    machines = {client_url(name): other for name, other in machine.world.machines.items()}
    members = await _members(machine, request)
    lines = []
    healthy = 0
    for member in members:
        start = f"member {member['id']} is"
        url = next(iter(member["clientURLs"]), "")
        if not url:
            lines.append(f"{start} unreachable: no available published client urls")
        elif not (health := await _probe(machines[url], request)):
            lines.append(f"{start} unreachable: [{url}] are all unreachable")
        else:
            lines.append(f"{start} {health}: got {health} result from {url}")
            healthy += health == "healthy"
    verdict = {0: "unavailable", len(members): "healthy"}.get(healthy, "degraded")
    return _success(verdict, [*lines, f"cluster is {verdict}"])


async def _probe(machine: Machine, request: Request) -> str:
    """Ask any member for its health, in a task of its own process. Return "" if it goes down."""
    health = ""
    done = trio.Event()

    async def serve_health() -> None:
        nonlocal health
        current_operation.set(request)
        try:
            status, _ = await _fetch(machine, request, "GET", "/health")
            health = "healthy" if status == HTTPStatus.OK else "unhealthy"
        finally:
            done.set()

    if machine.member is not None:
        machine.spawn(serve_health)
        await done.wait()
    return health


async def _back_up(machine: Machine, request: Request) -> Response:
    backup = await _call(machine, request, "GET", "/backup")
    return Response("ok", "saved", json.dumps(backup), status=HTTPStatus.OK)


async def _members(machine: Machine, request: Request) -> Any:  # noqa: ANN401 (JSON)
    return (await _call(machine, request, "GET", MEMBERS))["members"]


async def _call(
    machine: Machine, request: Request, method: str, path: str, document: object = None
) -> Any:  # noqa: ANN401 (JSON)
    status, data = await _fetch(machine, request, method, path, document)
    body = json.loads(data or "null")
    if status >= HTTPStatus.BAD_REQUEST:
        raise _refusal(body["message"], status)
    return body


async def _fetch(
    machine: Machine, request: Request, method: str, path: str, document: object = None
) -> tuple[int, bytes]:
    handler = machine.modules.client_handler(machine.member)
    return await fetch(machine, request, handler, method, path, document)


def _success(text: str, lines: list[str]) -> Response:
    return Response("ok", text, status=HTTPStatus.OK, output="\n".join(lines))


def _refusal(message: str, status: int = 0) -> RefusedError:
    text = message.removeprefix("etcdserver: ")
    state: ClientState = "unknown" if text == "request timed out" else "failed"
    return RefusedError(Response(state, text, status=status, output=message))
