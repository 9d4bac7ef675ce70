"""A member's inbox, which reports what the loop takes from it, or why it takes nothing."""

import json
from collections.abc import Iterable
from contextvars import ContextVar
from typing import TYPE_CHECKING

import trio

from learnetcd.tiny_stepper.drawing.frames.drawing import MEMBER_VERBS, command_text
from learnetcd.tiny_stepper.drawing.frames.v3_labels import logged_form, requests_in
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.state import StalledLoop, State
from learnetcd.tiny_stepper.simulator.system.threads import run_sync
from learnetcd.view_model.labels import Label

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.client import Request
    from learnetcd.tiny_stepper.simulator.machine import Machine
    from learnetcd.tiny_stepper.simulator.world import Packet

STUCK_MS = 500
"""A loop that takes no input for this long is stuck, because its timer sends one every 100 ms."""

current_operation: ContextVar[Request] = ContextVar("current_operation")
"""The operator's request that a task serves."""


class GatedInputs(trio.abc.ReceiveChannel[object]):
    """A member's inbox, from which a command or a message that has waited takes its own step."""

    def __init__(self, machine: Machine, inputs: trio.MemoryReceiveChannel[object]) -> None:
        self._machine = machine
        self._inputs = inputs

    async def receive(self) -> object:
        """Wait for an input, and then for its step."""
        machine = self._machine
        machine.loop_task = trio.lowlevel.current_task()
        item = await self._inputs.receive()
        packet = self._packet_of(item)
        if isinstance(item, str):
            await machine.wait_at("proposal", command=item)
        elif packet and packet is not machine.world.arriving:
            await machine.wait_at("message", packet=packet)
        if packet and machine.rounds:
            machine.rounds.note_message(packet.message)
        machine.taken.append(packet or self._request_of(item))
        return item

    def receive_nowait(self) -> object:
        """Take another input in the same step."""
        item = self._inputs.receive_nowait()
        self._machine.taken.append(self._packet_of(item) or self._request_of(item))
        return item

    def _packet_of(self, item: object) -> Packet | None:
        for packet in self._machine.inbox:
            if (packet.original or packet.message) == item:
                self._machine.inbox.remove(packet)
                return packet
        return None

    def _request_of(self, item: object) -> Request | None:
        if not isinstance(item, str):
            return None
        label = Label(command_text(item))
        if operation := _operation_of(self._machine, item):
            operation.command = item
            return operation
        if label.verb in MEMBER_VERBS:  # a member's own task has sent it
            return None
        requests = [request for request in self._machine.world.requests if not request.operation]
        own = [
            request
            for request in requests
            if request.name == self._machine.name and not request.command
        ]
        if batch := requests_in(item):
            return _requests_of_batch(own, batch, item)
        own = [request for request in own if not request.v3]
        # A new request can overtake one that waited for a leader, and a command stays in the inbox
        # after its request has timed out. The order decides only if the command names no request.
        named = [request for request in own if _is_command_of(request, label)]
        waiting = [request for request in named or own if request.response.state == "waiting"]
        # A read that skips the log keeps waiting without a command, while writes pass it.
        is_write = bool(label.key) and label.verb != "get"
        for request in waiting:
            if request.method != "GET" or (request.is_quorum_read and not is_write):
                request.command = item
                return request
        return None

    def __getattr__(self, name: str) -> object:
        return getattr(self._inputs, name)

    def __enter__(self) -> object:
        return self

    def __exit__(self, *_: object) -> None:
        self._inputs.close()

    async def aclose(self) -> None:
        """Close the channel."""
        await self._inputs.aclose()


def _operation_of(machine: Machine, command: str) -> Request | None:
    """The operation whose task waits in `Member.submit` for this command."""
    for task in machine.tasks:
        if operation := task.context.get(current_operation):
            ids = (frame.f_locals.get("request_id") for frame, _ in task.iter_await_frames())
            if any(id_ and id_ in command for id_ in ids):
                return operation
    return None


def _requests_of_batch(own: list[Request], batch: Iterable[object], command: str) -> Request | None:
    """Give a v3 command to each of its requests, and return the first."""
    for logged in map(logged_form, batch):
        for request in own:
            is_open = request.expects_response and not request.command
            if is_open and logged_form(request.message) == logged:
                request.command = command
                break
    return next((request for request in own if request.command), None)


def _is_command_of(request: Request, command: Label) -> bool:
    """Whether a command's label has the verb, the key and the value of a request."""
    fields = ["", request.verb, request.key, request.value]
    return command.without_options == command_text(json.dumps(fields))


def describe_stuck_loop(states: Iterable[State], now_ms: int) -> str:
    """Say where the loop that has waited longest is stuck, or return ""."""
    stalls = [(state.stall, state.name) for state in states if state.stall]
    if not stalls:
        return ""
    stall, name = min(stalls)
    if now_ms - stall.since_ms < STUCK_MS:
        return ""
    text = f"{name}'s loop is stuck in {stall.place}."
    if stall.is_own_inbox:
        text += " It waits for itself, because no other task takes anything from its inbox."
    return text


def find_stall(machine: Machine) -> StalledLoop | None:
    """Look at a running member. Until a task has taken an input, its first task is the loop."""
    task = machine.loop_task if machine.loop_task in machine.tasks else None
    task = task or next(iter(machine.tasks), None)
    frames = list(task.iter_await_frames()) if task else []
    places = []
    is_own_inbox = False
    for frame, line in frames:
        code = frame.f_code
        if code is GatedInputs.receive.__code__ or code is run_sync.__code__:
            return None
        if code.co_filename in machine.world.sources.texts:
            places.append(f"{code.co_name} ({file_name(code.co_filename)}, line {line})")
        elif code.co_qualname == trio.MemorySendChannel.send.__qualname__:
            is_own_inbox = frame.f_locals.get("self") is getattr(machine.member, "inbox", None)
    return StalledLoop(machine.last_input_ms, " › ".join(places), is_own_inbox) if places else None
