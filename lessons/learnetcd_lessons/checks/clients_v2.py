"""The client of the v2 exercises, and of their external storage.

    def claim(client, me):
        try:
            client.put("owner", me, prev_exist=False)
        except NoAnswer:
            ...

`connection` injects the faults.
"""

import builtins
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from learnetcd.errors import RequestRejectedError, UserError
from learnetcd.etcd.member.request import MemberResponse, Outcome
from learnetcd.etcd.store_v2.errors import KEY_NOT_FOUND
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.simulator.formatting import request_text
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd_lessons.checks.connection import Connection, NoAnswer, Refused

WATCH_LIMIT_S = 120
"""A watch without a timeout that stays silent for this long is assumed to wait forever."""


@dataclass(frozen=True, slots=True)
class Found:
    """A key, as described in a response."""

    key: str
    value: str
    modified_index: int
    etcd_index: int
    """The index of the whole store at the time of the response."""


class Client(Connection):
    """A blocking client of the v2 API. Every request can raise `NoAnswer` or `Refused`."""

    # -- writing ------------------------------------------------------------------------------

    def put(self, key: str, value: str, **options: str | int | bool) -> Found:
        """Set a key. The options are `ttl`, `prev_exist`, `prev_value` and `prev_index`."""
        return key_from_response(self._send("v2 put", f"{key}={value}{format_options(options)}"))

    def post(self, directory: str, value: str) -> Found:
        """Create an in-order key, named by an increasing number, in a directory."""
        return key_from_response(self._send("v2 post", f"{directory}={value}"))

    def delete(self, key: str, **conditions: str | int) -> None:
        """Remove a key; `prev_value` and `prev_index` are etcd's conditions."""
        self._send("v2 delete", f"{key}{format_options(conditions)}")

    # -- reading ------------------------------------------------------------------------------

    def get(self, key: str, quorum: bool = True) -> Found | None:
        """Read a key, or return None if it is absent. Without `quorum`, the read may be stale."""
        response = self._read(key, quorum)
        return None if response is None else key_from_response(response)

    def list(self, directory: str, quorum: bool = True) -> builtins.list[Found]:
        """List a directory's keys, sorted by name. Without `quorum`, the read may be stale."""
        response = self._read(directory, quorum)
        if response is None or response.event is None:
            return []
        return [key_from_node(node, response) for node in response.event.node.nodes]

    def watch(self, key: str, since: int = 0, timeout_s: int = 0) -> Found:
        """Wait for a key's next change, or for the first at or after the etcd index `since`.

        If `timeout_s` is given, raise `NoAnswer` after that many seconds.
        """
        since_option = f" since:{since}" if since else ""
        record = self._call("v2 watch", f"{key}{since_option}")
        response = successful_response(record)
        if response.outcome is not Outcome.WAITING:
            return key_from_response(response)
        event = self._wait_for_notification(record.request_id, key, timeout_s).notices[0]
        assert isinstance(event, Event), "it watched a key of the v2 store"
        return key_from_node(event.node, response)

    # -- external storage ---------------------------------------------------------------------

    def save(self, text: str, number: int = 0) -> None:
        """Write to external storage, which rejects a fencing token lower than an earlier one.

        `number` is the token. Without one, the write is unconditional.
        """
        try:
            self.write_to_storage(text, number)
        except RequestRejectedError as error:
            raise Refused(0, str(error)) from None

    def _send(self, verb: str, arguments: str) -> MemberResponse:
        return successful_response(self._call(verb, arguments))

    def _call(self, verb: str, arguments: str) -> ClientRecord:
        """Send the request of a scene command, and wait for its outcome."""
        command = scene_commands.parse(f"{verb} {self.member} {arguments}")
        submit, *_ = command.plan(self.runner.world, StepSize.MESSAGE)
        assert isinstance(submit, Submit), f"{verb} sends a request"
        return self.call(submit.request)

    def _read(self, key: str, quorum: bool) -> MemberResponse | None:
        try:
            how = "quorum" if quorum else "local"
            return self._send("v2 get", f"{key} {how}")
        except Refused as error:
            if error.code == KEY_NOT_FOUND:
                return None
            raise

    def _wait_for_notification(self, request_id: int, key: str, timeout_s: int) -> ClientRecord:
        """Wait for a watch's first notification; raise `NoAnswer` if it ends or times out."""
        limit_ms = round((timeout_s or WATCH_LIMIT_S) * 1000)
        self.wait_until(lambda: self.runner.world.clients[request_id].has_news(0), limit_ms)
        watch = self.runner.world.clients[request_id]
        if not (watch.has_news(0) or timeout_s):
            raise UserError(f"your program waits for a change of {key} that never comes.")
        self.cancel(request_id)
        if watch.notices:
            return watch
        self.switch_member()
        raise NoAnswer(f"watch {key}: no response")

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise no_attribute_error(self, name)


def successful_response(record: ClientRecord) -> MemberResponse:
    """Return a request's response, or raise `NoAnswer` or `Refused`."""
    response = record.answer
    assert response is not None, "the client has waited for it"
    if response.outcome is Outcome.UNKNOWN or record.is_connection_refused:
        raise NoAnswer(f"{request_text(record.request)}: no response")
    if response.error is not None:
        raise Refused(response.error.code, str(response.error))
    return response


def key_from_response(response: MemberResponse) -> Found:
    """Return the key in a response."""
    assert response.event is not None, "a request about a key was done"
    return key_from_node(response.event.node, response)


def key_from_node(node: Node, response: MemberResponse) -> Found:
    """Convert one of the nodes in a response."""
    return Found(node.key, node.value or "", node.modified_index, response.etcd_index)


def format_options(options: Mapping[str, str | int | bool]) -> str:
    """Format request options in scene syntax: ` prev_exist:off`."""
    return "".join(f" {name}:{_format_value(value)}" for name, value in options.items())


def _format_value(value: str | int | bool) -> str:
    if isinstance(value, bool):
        return "on" if value else "off"
    return str(value)
