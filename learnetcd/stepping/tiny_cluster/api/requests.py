"""The requests that a program has sent to a `TinyCluster`."""

from __future__ import annotations

from http import HTTPStatus
from typing import TYPE_CHECKING

from learnetcd.errors import OutcomeUnknownError, RequestRejectedError, UserError
from learnetcd.stepping.cluster.entry import Change
from learnetcd.stepping.cluster.request import Request
from learnetcd.stepping.tiny_cluster.api.alternatives import missing_attribute_error
from learnetcd.stepping.tiny_cluster.client import Response
from learnetcd.stepping.tiny_cluster.moment import Command

if TYPE_CHECKING:
    from learnetcd.stepping.tiny_cluster.api.cluster import TinyCluster

LIMIT_MS = 20_000
"""How long a call waits for a leader or a response."""
FALSE_CONDITION = (HTTPStatus.NOT_FOUND, HTTPStatus.PRECONDITION_FAILED)


class SentRequest:
    """Finds the response to the command that a cluster performs next."""

    def __init__(self, cluster: TinyCluster, command: Command) -> None:
        self.command = command
        self._cluster = cluster
        self._step = cluster._run.number + 1
        self._position = len(cluster._run.moment.responses)

    def position_in(self, cluster: TinyCluster) -> int:
        """Its place among a cluster's requests at the current step."""
        run = cluster._run
        if cluster is not self._cluster:
            raise UserError(f"The request `{self}` was sent to another cluster.")
        if run.number < self._step or run.moments[self._step].command is not self.command:
            raise UserError(f"back() has undone the request `{self}`. Send it again.")
        return self._position

    @property
    def latest(self) -> Response:
        """What its client knows at the cluster's current step."""
        return self._cluster._run.moment.responses[self.position_in(self._cluster)]

    def response(self, *, wait: bool = True, limit_ms: int = LIMIT_MS) -> Response:
        """Run until it arrives. Raise any error but that of a condition that was false."""
        cluster = self._cluster
        if wait:
            problem = "No response arrived"
            cluster._run_until(lambda: self.latest.state != "waiting", problem, limit_ms)
        response = self.latest
        if response.state == "unknown":
            raise OutcomeUnknownError(f"{self}: {response.text}.{cluster._failure_note()}")
        is_swap = not {"prevValue", "prevExist"}.isdisjoint(self.command.options)
        if response.state == "failed" and not (is_swap and response.status in FALSE_CONDITION):
            raise RequestRejectedError(f"{self}: {response.text}.")
        return response

    def __str__(self) -> str:
        return f"{self.command.verb} {self.command.key}"


class _Handle:
    def __init__(self, request: SentRequest) -> None:
        self._request = request

    @property
    def done(self) -> bool:
        """Whether the client has stopped waiting, with a result or without one."""
        return self._request.latest.state != "waiting"

    def __repr__(self) -> str:
        return f"<{self._request}>"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise missing_attribute_error(self, Request, name)


class TinyRequest(_Handle):
    """A write that may still be waiting for its response."""

    def result(self, *, limit_ms: int = LIMIT_MS) -> int | None:
        """Run until the response arrives, and return the store's new index."""
        return self._request.response(limit_ms=limit_ms).index


class TinyWatch(_Handle):
    """A watch for one change to a key."""

    @property
    def changes(self) -> list[Change]:
        """The change, once the watcher has been notified of it. Until then, an empty list."""
        response = self._request.latest
        if not response.action:
            return []
        return [Change(self._request.command.key, response.value, response.index)]

    def result(self, *, limit_ms: int = LIMIT_MS) -> list[Change]:
        """Run until the watcher is notified, and return `changes`."""
        self._request.response(limit_ms=limit_ms)
        return self.changes
