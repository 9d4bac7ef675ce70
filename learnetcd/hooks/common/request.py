"""The attributes that a request has in both editions."""

from abc import ABC, abstractmethod
from typing import TYPE_CHECKING, Self

from learnetcd.errors import RequestError, UserError
from learnetcd.hooks.entry import Change
from learnetcd.hooks.literals import Status
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.util.text import strictly_printable

if TYPE_CHECKING:
    from learnetcd.hooks.common.member import CommonMember

LIMIT_MS = 60_000
"""How much simulated time a wait may take, unless the caller says otherwise."""

SYNONYMS = {
    "value": "result()",
    "response": "result()",
    "revision": "result()",
    "ok": 'status == "ok"',
    "events": "changes",
    "close": "cancel()",
}
"""The attributes that users expect, and what a request has instead."""


class CommonRequest[Result](ABC):
    """A request that a client has sent, which may still be waiting for its response."""

    __slots__ = ()

    @property
    @abstractmethod
    def name(self) -> str:
        """`c1`, `c2` and so on."""

    @property
    @abstractmethod
    def command(self) -> str:
        """What it asks for."""

    @property
    @abstractmethod
    def member(self) -> CommonMember:
        """The member to which it was sent."""

    @property
    @abstractmethod
    def sent_ms(self) -> int:
        """When it was sent."""

    @property
    @abstractmethod
    def status(self) -> Status:
        """`pending`, and then its outcome. Raises `UserError` if `back` has undone the request."""

    @property
    def done(self) -> bool:
        """Whether the client has stopped waiting, with a result or without one."""
        return self.status != "pending"

    @property
    @abstractmethod
    def latency_ms(self) -> int | None:
        """How long the client waited."""

    @property
    @abstractmethod
    def error(self) -> RequestError | None:
        """The exception that `result` raises."""

    @property
    @abstractmethod
    def changes(self) -> list[Change]:
        """What a watch has received."""

    def wait(self, *, limit_ms: int = LIMIT_MS) -> Self:
        """Run the cluster until the request is done, and return it, even if it has failed."""
        if not self.done:
            self._run_until_done(limit_ms, f"`{self.command}` was not done")
        return self

    def result(self, *, limit_ms: int = LIMIT_MS) -> Result:
        """Run the cluster until the request is done, and return its result or raise its error."""
        if error := self.wait(limit_ms=limit_ms).error:
            raise error
        return self._result()

    @abstractmethod
    def _run_until_done(self, limit_ms: int, failure: str) -> None: ...

    @abstractmethod
    def _result(self) -> Result: ...

    @abstractmethod
    def _describe_failure(self) -> str: ...

    @abstractmethod
    def _describe_result(self) -> str:
        """What a read has returned. Empty for other requests."""

    def _describe_status(self) -> str:
        """The status, with what a read or a watch has returned, or why the request has failed."""
        try:
            status = self.status
        except UserError:
            return "undone"
        if self.error:
            return f"{status}, {strictly_printable(self._describe_failure())}"
        if self.changes:
            return f"{status}, received {[change.value for change in self.changes]}"
        if status != "ok":
            return status
        text = f"ok after {self.latency_ms:,} ms"
        if result := self._describe_result():
            return f"{text}, returned {result}"
        return text

    def __str__(self) -> str:
        return f"{self.command} at {self.member}: {self._describe_status()}"

    def __repr__(self) -> str:
        return f"<Request {self.name} at {self.member}, {self.command}: {self._describe_status()}>"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            if name in SYNONYMS:
                message = f"Request has no attribute {name!r}. Use .{SYNONYMS[name]}."
                raise AttributeError(message, name="")
            raise no_attribute_error(self, name)
