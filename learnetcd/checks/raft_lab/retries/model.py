"""The data of a run: the clients' appends, the members, and the steps that a film shows."""

from dataclasses import dataclass, field
from typing import Any, NamedTuple

from learnetcd.tiny import raft
from learnetcd.view_model.model.kinds import BeatKind

MEMBERS = ("m1", "m2", "m3")
KEYS = ("x", "y")


@dataclass(eq=False)
class Append:
    """What a client wants to happen once, however many requests that takes."""

    client: str
    key: str
    value: str
    requests: list[Any] = field(default_factory=list)
    result: str | None = None
    """The key's value after its first entry, once that is committed."""
    is_done: bool = False

    def __str__(self) -> str:
        return f"append({self.key!r}, {self.value!r})"


class Call(NamedTuple):
    """A call of a server's `receive` or `apply` with a request, or of `restore` with its data."""

    method: str
    argument: Any
    append: Append | None = None
    covers: tuple[Append | None, ...] = ()
    """The appends in a snapshot."""


@dataclass
class Step:
    """One beat of the film. A quiet one is shown only if it fails."""

    kind: BeatKind
    member: str
    caption: str
    is_quiet: bool = False
    why: str = ""
    append: Append | None = None
    """The append that this step concerns, which the film shows."""
    response: str | None = None
    is_lost: bool = False


@dataclass
class Member:
    """Our Raft, and the student's server with the calls that it has had since it started."""

    raft: raft.Raft
    server: Any = None
    applied_index: int = 0
    calls: list[Call] = field(default_factory=list)
    values: dict[str, str] = field(default_factory=dict)
