"""The record of a fault test: what the clients were told, and what happened to the members."""

from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Literal

MEMBERS = ("m1", "m2", "m3")
MAX_PRINTED_NAMES = 4

Kind = Literal["read", "write", "watch"]


@dataclass(frozen=True)
class Operation:
    """A request and its response. Times are in seconds since the start of the test."""

    kind: Kind
    member: str
    start: float
    end: float
    status: int | None
    """The HTTP status, or None without a response. As in v2, 412 means that a condition failed."""
    names: list[str]
    """The words of the value that was read, or whose write was acknowledged."""
    options: dict[str, object] = field(default_factory=dict)
    """The request's parameters, such as `start_revision`."""
    error: str = ""
    """The message of an error response."""
    mod_revision: int = 0
    """Of the value that a v3 request has read, or 0 if the key does not exist."""

    @property
    def ok(self) -> bool:
        """Whether it succeeded. "Key not found" is a successful read of an empty list."""
        if self.status == HTTPStatus.NOT_FOUND:
            return self.kind == "read"
        return self.status in (HTTPStatus.OK, HTTPStatus.CREATED)

    @property
    def rejected(self) -> bool:
        """Whether it is a write whose condition did not hold."""
        return self.status == HTTPStatus.PRECONDITION_FAILED

    @property
    def response(self) -> str:
        """Its status and its error message, in words."""
        if self.status is None:
            return "no response"
        return f"status {self.status} ({self.error})" if self.error else f"status {self.status}"

    def __repr__(self) -> str:
        request = f"{self.start:5.2f} to {self.end:5.2f} s  {self.kind:5} at {self.member}"
        if self.status is None:
            return f"{request}  no response"
        if self.rejected:
            return f"{request}  condition failed"
        if not self.ok:
            return f"{request}  error {self.status}"
        shown = self.names[-MAX_PRINTED_NAMES:]
        if shown != self.names:
            shown.insert(0, "…")
        return f"{request}  [{' '.join(shown)}]"


@dataclass(frozen=True)
class Change:
    """Something that happened to a member."""

    time: float
    member: str
    kind: str
    """A new role, or: started, killed, exited, crashed, isolated, healed, snapshot, corrupted,
    rejected (a corrupt WAL), overwritten (a corruption that was gone before the next start)."""
    term: int = 0
    """The term of a new role."""


@dataclass
class History:
    """All that a test has observed, in the order in which it ended."""

    operations: list[Operation] = field(default_factory=list)
    changes: list[Change] = field(default_factory=list)
    faults: list[tuple[float, str]] = field(default_factory=list)
    """When each fault began, and its title."""

    @property
    def leader(self) -> str:
        """The winner of the latest election, or the first member if there has been none."""
        wins = [(change.term, change.member) for change in self.changes_of("leader")]
        _, winner = max(wins, default=(0, MEMBERS[0]))
        return winner

    def ended(self, kind: Kind, *members: str, since: float = 0) -> list[Operation]:
        """The operations at these members, or at any, that started at `since` or later."""
        return [
            each
            for each in self.operations
            if each.kind == kind and each.member in (members or MEMBERS) and each.start >= since
        ]

    def ok(self, kind: Kind, *members: str, since: float = 0) -> list[Operation]:
        """Those of them that succeeded."""
        return [each for each in self.ended(kind, *members, since=since) if each.ok]

    def shared_terms(self) -> dict[int, list[str]]:
        """The terms that had more than one leader, each with those members."""
        leaders: dict[int, list[str]] = {}
        for change in self.changes_of("leader"):
            leaders.setdefault(change.term, []).append(change.member)
        return {term: members for term, members in leaders.items() if len(set(members)) > 1}

    def changes_of(self, kind: str, *members: str, since: float = 0) -> list[Change]:
        """The changes of one kind, selected in the same way."""
        return [
            each
            for each in self.changes
            if each.kind == kind and each.member in (members or MEMBERS) and each.time >= since
        ]
