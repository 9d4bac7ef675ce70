"""The requests that a program has sent to a `TinyCluster`."""

from bisect import bisect_left
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from learnetcd.errors import OutcomeUnknownError, RequestError, RequestRejectedError, UserError
from learnetcd.hooks.common.request import CommonRequest
from learnetcd.hooks.entry import Change
from learnetcd.hooks.literals import Status
from learnetcd.tiny.v3.api import Txn
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator import client
from learnetcd.tiny_stepper.simulator.client import is_swap, status_of
from learnetcd.util.text import strictly_printable

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.base import TinyBase
    from learnetcd.tiny_stepper.frontends.api.handles import TinyMember

REQUEST_LIMIT_MS = 20_000
"""How long a request waits for a leader, and then for its response."""


class TinyRequest(CommonRequest[Any]):
    """A request to a member of a `TinyCluster`."""

    def __init__(self, cluster: TinyBase, id_: int) -> None:
        self._cluster = cluster
        self._position = id_ - 1
        self._result_of: Callable[[client.Request], object] = cluster._api.result_of
        moments = cluster._run.moments
        self._step = bisect_left(moments, id_, key=lambda moment: len(moment.requests))
        self._cause = moments[self._step].command
        self._sent = moments[self._step].requests[self._position]

    @property
    def name(self) -> str:
        """What sentences call it, such as `c1`."""
        return f"c{self._sent.id}"

    @property
    def command(self) -> str:
        """What it asks for, such as `put x=1`."""
        return strictly_printable(str(self._sent.label))

    @property
    def member(self) -> TinyMember:
        """The member to which it was sent."""
        return self._cluster[self._sent.name]

    @property
    def sent_ms(self) -> int:
        """When it was sent."""
        return self._sent.sent_ms

    @property
    def status(self) -> Status:
        """`pending`, and then `ok`, `rejected` or `unknown`. A watch that has ended is `closed`."""
        return status_of(self._latest)

    @property
    def latency_ms(self) -> int | None:
        """How long the client waited, or None while it still does."""
        answered_ms = self._latest.answered_ms
        return None if answered_ms is None else answered_ms - self.sent_ms

    @property
    def error(self) -> RequestError | None:
        """The exception that `result` raises, if the request has failed."""
        request = f"`{self.command}` at {self.member}"
        reason = self._describe_failure()
        if self.status == "unknown":
            note = self._cluster._failure_note()
            return OutcomeUnknownError(f"The outcome of {request} is unknown: {reason}.{note}")
        if self.status == "rejected":
            return RequestRejectedError(f"{request} was rejected: {reason}.")
        return None

    @property
    def changes(self) -> list[Change]:
        """The changes that a watch has received so far."""
        return self._cluster._api.changes_of(self._latest)

    def cancel(self) -> None:
        """Disconnect the client, unless it is done. A write may still take effect."""
        if not self.done:
            self._cluster._perform(Command("cancel", self._sent.name, request=self._sent.id))

    def _outcome(self, *, wait: bool) -> object:
        """What the method that has sent it returns."""
        return self.result(limit_ms=REQUEST_LIMIT_MS) if wait else self

    def _run_until_done(self, limit_ms: int, failure: str) -> None:
        self._cluster._run_until(lambda: self.done, limit_ms, failure)
        self._cluster._notify_watchers()

    def _result(self) -> object:
        if self._sent.operation:
            return self._latest.response.value
        return self.changes if self._sent.verb == "watch" else self._result_of(self._latest)

    def _describe_failure(self) -> str:
        return self._latest.response.text

    def _describe_result(self) -> str:
        sent = self._sent
        if sent.operation:
            return ""
        if sent.verb == "get" or is_swap(sent) or isinstance(sent.message, Txn):
            return repr(self._cluster._api.result_of(self._latest))
        return ""

    def _position_in(self, cluster: TinyBase) -> int:
        """Its place among the current requests of its cluster, or of a fork."""
        run = cluster._run
        if run.number >= self._step and run.moments[self._step].command is self._cause:
            return self._position
        if cluster is not self._cluster:
            raise UserError(f"The request `{self.command}` was sent to another cluster.")
        raise UserError(f"back() has undone the request `{self.command}`. Send it again.")

    @property
    def _latest(self) -> client.Request:
        return self._cluster._run.moment.requests[self._position_in(self._cluster)]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, TinyRequest) and self._cause is other._cause

    def __hash__(self) -> int:
        return hash(self._position)
