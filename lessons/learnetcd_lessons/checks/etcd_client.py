"""The client of the v3 exercises, which has the verbs, results and exceptions of `Cluster`.

    def claim(etcd, me):
        try:
            return etcd.compare_and_swap("owner", None, me)
        except OutcomeUnknownError:
            ...

Every call blocks, so a program needs neither threads nor trio, and also runs in a browser.

Left out: `wait=False`.
"""

from math import isfinite
from numbers import Real
from typing import TYPE_CHECKING, Any

from learnetcd.errors import UserError
from learnetcd.etcd.member.api_v3.v3_request import LoggedRequest, UnloggedRequest, V3Request
from learnetcd.hooks import arguments
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.stepping.cluster.client import ClientMethods
from learnetcd.stepping.cluster.request import Request
from learnetcd_lessons.checks.client_programs.direct_connection import DirectConnection


class Etcd(ClientMethods):
    """A blocking client. Time passes only during its calls."""

    __slots__ = ("_connection",)

    def __init__(self, connection: DirectConnection) -> None:
        self._connection = connection
        self._runner = connection.runner

    def sleep(self, seconds: float) -> None:
        """Let time pass. Meanwhile, open watches receive their changes."""
        if not _is_duration(seconds):
            raise UserError(f"sleep needs a number of seconds, such as 0.5, not {seconds!r}.")
        self._connection.sleep(seconds)

    def save(self, text: str, token: int = 0) -> None:
        """Write to a storage outside etcd. Without a fencing token, the write is unconditional.

        Raise `RequestRejectedError` if the storage has seen a higher token.
        """
        self._connection.write_to_storage(
            arguments.text("The text", text), arguments.whole_number("token", token)
        )

    def _call(
        self,
        message: LoggedRequest | UnloggedRequest,
        wait: bool,
        kind: type[Request[Any]] = Request,
    ) -> object:
        if not wait:
            raise UserError("An exercise's client sends one request at a time: omit wait=False.")
        return self._send(message, kind, may_run=True).result()

    def _send(
        self,
        message: LoggedRequest | UnloggedRequest,
        kind: type[Request[Any]] = Request,
        *,
        may_run: bool,
    ) -> Request[Any]:
        return kind(self._runner, self._connection.call(V3Request(message)))

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise no_attribute_error(self, name)


def _is_duration(seconds: object) -> bool:
    return isinstance(seconds, Real) and isfinite(seconds) and float(seconds) >= 0
