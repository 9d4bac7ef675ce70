"""A simulated member's v3 port: the gateway of a real one, with each request in plain view."""

from collections.abc import AsyncGenerator, Awaitable, Callable
from dataclasses import replace
from functools import partial
from typing import Any

import trio

from learnetcd.etcd.wire.rpcpb.errors import Code, Status
from learnetcd.tiny.member import TICK_SECONDS
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc import gateway
from learnetcd.tiny_grpc.cluster import Ids
from learnetcd.tiny_grpc.services import LEADERLESS_SECONDS, Call, Program, Services
from learnetcd.tiny_stepper.simulator.client import Request, Response
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.tiny_stepper.simulator.v3_client import call_member, record_call, record_watch


class FounderIds(Ids):
    """A founder's ID is its name, but v3 needs a number. So S2 is 2."""

    def to_number(self, member_id: str) -> int:
        """An added member's ID is hexadecimal, as in a real cluster."""
        return IDS.get(member_id) or super().to_number(member_id)

    def from_number(self, number: int) -> str:
        """Reverse `to_number`."""
        return f"S{number}" if number in IDS.values() else super().from_number(number)


def v3_handler(machine: Machine, request: Request) -> Callable[..., Awaitable[None]]:
    """What serves a request below /v3/."""
    program = Program(*machine.modules.v3_program(), ids=FounderIds(), allows_learners=False)
    if request.operation:
        return partial(gateway.handle, Services(machine.member, program))
    return partial(gateway.handle, _RecordedServices(machine, request, program))


class _RecordedServices(Services):
    """They hold each response until its step, and note it in the request."""

    def __init__(self, machine: Machine, request: Request, program: Program) -> None:
        super().__init__(machine.member, program)
        self._machine = machine
        self._request = request

    async def serve(self, call: Call) -> Status:
        # Differs: a real member refuses a watch at once. But a run begins without a leader.
        for _ in range(round(LEADERLESS_SECONDS / TICK_SECONDS)):
            if self.member.raft.leader or not call.requires_leader:
                break
            await trio.sleep(TICK_SECONDS)
        status = await super().serve(call)
        if status.code is not Code.OK and self._request.response.state == "waiting":
            # The gateway itself has refused or ended it, such as a watch without a leader.
            await self._machine.wait_at("response", request=self._request)
            if self._machine.is_caller_alive():
                text = status.message.removeprefix("etcdserver: ")
                self._request.response = Response("failed", text)
        return status

    async def execute(self, request: Any) -> Any:  # noqa: ANN401 (a copy's classes)
        if isinstance(grant := self._request.message, api.Grant):  # a saved run's has its ID
            request = replace(request, id=grant.id)
        return await call_member(self._machine, self._request, request)

    async def time_to_live(self, lease_id: int) -> Any:  # noqa: ANN401
        def as_response(result: Any) -> object:  # noqa: ANN401
            _, seconds, _ = result
            own = self.api
            return own.Response(self.member.v3.revision, lease=own.Lease(lease_id, seconds))

        call = partial(super().time_to_live, lease_id)
        return await record_call(self._machine, self._request, call, as_response)

    async def watch(
        self, requests: AsyncGenerator[Any], send: Callable[[list[Any]], Awaitable[None]]
    ) -> None:
        await record_watch(self._machine, self._request, requests, send)
