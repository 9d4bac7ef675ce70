"""The far end of a v3 call. It stands in for `learnetcd.tiny_grpc`, and calls the same methods."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextlib import aclosing, suppress
from dataclasses import fields, is_dataclass, replace
from functools import partial
from typing import Any, Literal, get_args, get_origin

import trio

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_clients import change_label
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.tiny_stepper.drawing.frames.v3_labels import lease_name, requests_in, text_of
from learnetcd.tiny_stepper.simulator.client import TIMEOUT, Request, Response
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.util.text import count
from learnetcd.view_model.labels import abbreviation

PROGRESS_AFTER_MS = 500
"""When the client of a watch with the option `progress` asks for a report."""


def checked_request(text: str) -> str:
    """Return JSON from a file if it is a well-typed request, or else raise `ValueError`."""
    try:
        is_valid = _has_type(api.decode(text), api.Request | api.TimeLeft | api.Watch)
    except (api.RequestError, RecursionError) as error:
        raise ValueError(text) from error
    if not is_valid:
        raise ValueError(text)
    return text


def _has_type(value: Any, kind: Any) -> bool:  # noqa: ANN401
    arguments = get_args(kind)
    if get_origin(kind) is list:
        return isinstance(value, list) and all(_has_type(item, arguments[0]) for item in value)
    if get_origin(kind) is Literal:
        return value in arguments
    if arguments:
        return any(_has_type(value, option) for option in arguments)
    if type(value) is not kind:
        return False
    parts = fields(value) if is_dataclass(value) else ()
    return all(_has_type(getattr(value, part.name), part.type) for part in parts)


async def serve_call(machine: Machine, request: Request) -> None:
    """Let a member execute a request, and record the response."""
    own = machine.modules.api
    with suppress(own.RequestError):
        await call_member(machine, request, own.decode(request.v3))


async def call_member(machine: Machine, request: Request, message: Any) -> Any:  # noqa: ANN401 (a copy's classes)
    """The same, given the request in the member's own classes. Return or raise as it does."""
    own = machine.modules.api
    has_id = isinstance(message, own.Grant) and message.id
    if has_id and not machine.world.sources.recording:
        # In a saved run, the member had drawn this ID. Its later timeouts must stay as they were.
        machine.random.randrange(1, 2**63)

    def without_pages(response: Any) -> object:  # noqa: ANN401
        """A sorted read's result has a class that the log never needs."""
        results = [own.Result(result.kvs, result.count) for result in response.results]
        return replace(response, results=results)

    return await record_call(machine, request, partial(machine.member.call, message), without_pages)


async def record_call[Result](
    machine: Machine,
    request: Request,
    call: Callable[[], Awaitable[Result]],
    as_response: Callable[[Result], object],
) -> Result:
    """Hold a call's result or error until its step, and note it in the request."""
    own = machine.modules.api
    responses = (earlier.response for earlier in machine.world.requests[machine.world.forgotten :])
    acknowledged = max((response.index for response in responses if response.v3), default=0)

    async def respond(response: Response) -> None:
        await machine.wait_at("response", request=request)
        if machine.is_caller_alive():
            request.response = response
            if request.verb == "get" and response.v3:
                _check_read(machine, request, acknowledged)

    try:
        result = await call()
    except own.RequestError as error:
        text = abbreviation(str(error), str(error).removeprefix("mvcc: required "))
        await respond(TIMEOUT if text == api.TIMEOUT else Response("failed", text))
        raise
    await respond(describe_response(request, decode_known(own.encode(as_response(result)))))
    return result


def granted_leases(requests: Sequence[Request]) -> dict[int, api.Grant]:
    """Each grant as its member has proposed it, with the lease's ID, by the request's ID."""
    found: dict[int, api.Grant] = {}
    grants = [request for request in requests if isinstance(request.message, api.Grant)]
    for request in grants:
        if lease := request.response.v3 and request.response.v3.lease:
            found[request.id] = api.Grant(lease.ttl, lease.id)
    for request in grants:  # one that got no response may have taken effect too
        for proposed in requests_in(request.command):
            if isinstance(proposed, api.Grant) and proposed not in found.values():
                found.setdefault(request.id, proposed)
    return found


def _check_read(machine: Machine, request: Request, acknowledged: int) -> None:
    """Note a change that a read lacks, although a client had seen its revision before the read."""
    message, store = request.message, machine.world.furthest.keyspace
    if not (isinstance(message, api.Range) and store) or message.revision:
        return
    unseen = range(request.response.index + 1, acknowledged + 1)
    missed = [one for one in store.history if one.revision in unseen and one.key in message.keys]
    if missed and message.serializable:
        request.missed = change_label(missed[-1])
    elif missed:
        machine.world.safety.report_stale_read(request, change_label(missed[-1]))


async def serve_watch(machine: Machine, request: Request) -> None:
    """Open a stream with one watcher."""
    own = machine.modules.api

    async def requests() -> AsyncGenerator[object]:
        yield own.decode(request.v3)
        if "progress" in request.options:
            await trio.sleep(PROGRESS_AFTER_MS / 1000)
            yield own.Progress()
        await trio.sleep_forever()

    async with aclosing(requests()) as stream:
        await record_watch(machine, request, stream)


async def record_watch(
    machine: Machine,
    request: Request,
    requests: AsyncGenerator[object],
    forward: Callable[[list[Any]], Awaitable[None]] | None = None,
) -> None:
    """Let a member serve a stream. Each batch of events takes a step to reach the client."""
    own = machine.modules.api
    in_order = trio.StrictFIFOLock()

    async def send(sent: list[Any]) -> None:
        notices: list[api.Notice] = decode_known(own.encode(sent))
        polls = [call for call in machine.activity.calls if call.qualified_name == "Watcher.poll"]
        revision = machine.member.v3.revision
        async with in_order:
            for notice, own_notice in zip(notices, sent, strict=True):
                if notice.kind in ("events", "compacted"):
                    await machine.wait_at("response", request=request, calls=polls[-1:])
                if machine.is_caller_alive():
                    request.notices += (notice,)
                    if notice.kind == "compacted":
                        request.response = Response("failed", api.COMPACTED)
                if forward:
                    await forward([own_notice])
            if (
                machine.is_caller_alive()
                and request.notices
                and request.response.state == "waiting"
            ):
                request.position = revision

    await machine.member.streams.serve(requests, send)


def describe_response(request: Request, result: api.Response) -> Response:
    """What a client learns from a result."""
    response = Response("ok", f"revision {result.revision}", index=result.revision, v3=result)
    match request.message:
        case api.Range(keys) if result.results:
            kvs = result.results[0].kvs
            if "count-only" in request.options:
                return replace(response, text=count(result.results[0].count, "key"))
            if keys != api.only(keys.start) or "keys-only" in request.options:
                return replace(response, text=count(len(kvs), "key"))
            value = text_of(kvs[0].value) if kvs else None
            return replace(response, text="not found" if value is None else value, value=value)
        case api.Txn([], [api.Range(keys)]) if result.results and keys == api.only(keys.start):
            kvs = result.results[0].kvs
            return replace(response, text=text_of(kvs[0].value) if kvs else "not found")
        case api.Txn() if not result.succeeded:
            return replace(response, text="condition failed")
        case api.Grant() | api.Renew() if result.lease:
            return replace(response, text=lease_name(result.lease.id))
        case api.TimeLeft() if result.lease:
            return replace(response, text=f"{result.lease.ttl} s left")
        case api.Compact():
            return replace(response, text="OK")
    return response
