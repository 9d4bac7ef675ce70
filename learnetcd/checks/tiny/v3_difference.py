"""A run in which a copy's v3 store differs from etcd's, as data and as text.

put a 1                 revision 2
get a --rev 1
    etcd:  revision 2  [] of 0
    yours: revision 2  [a=1@2] of 1
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple

from learnetcd.checks.tiny.v3_steps import POLL, WATCH_ALL, describe, show
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest

STEP_WIDTH = 24


class Change(NamedTuple):
    """An item of a store's history."""

    revision: int
    key: bytes
    is_delete: bool

    def __str__(self) -> str:
        return f"{show(self.key)}@{self.revision}"


@dataclass(frozen=True)
class Contents:
    """What a store and its watcher hold. It explains a failure, and `HISTORY` lists a part."""

    revision: int = 1
    compact_revision: int = 0
    history: tuple[Change, ...] = ()
    leases: frozenset[int] = frozenset()
    next_revision: int = 2
    """The watcher's."""

    @property
    def comparable_history(self) -> tuple[Change, ...]:
        """The versions before the compacted revision may swap places, since each key has one."""
        floor = self.compact_revision or 0  # a copy may use None for "never"
        older = iter(sorted(each for each in self.history if each.revision < floor))
        return tuple(next(older) if each.revision < floor else each for each in self.history)

    @property
    def essence(self) -> object:
        """What two correct stores share."""
        return self.revision, self.compact_revision, self.comparable_history, self.leases


@dataclass(frozen=True)
class Outcome:
    """A store's response to a step. Two responses are the same if their texts are."""

    text: str
    error: str = ""
    """The message of a rejection."""
    has_crashed: bool = False
    """Whether there is no response, because of an exception or an endless loop."""
    revision: int = 0
    succeeded: bool = True
    results: tuple[Any, ...] = ()
    """A response for each operation, as etcd's messages. A surplus one is None."""
    events: tuple[Any, ...] = ()
    contents: Contents = Contents()
    """After the step."""


class Exchange(NamedTuple):
    """A step, with etcd's response and the copy's."""

    step: Any
    expected: Outcome
    actual: Outcome


@dataclass(frozen=True)
class Difference:
    """A run whose last responses differ."""

    exchanges: tuple[Exchange, ...]

    @property
    def steps(self) -> list[Any]:
        """The requests, as etcd's messages, and the other steps of `v3_steps`."""
        return [exchange.step for exchange in self.exchanges]

    @property
    def cause(self) -> int:
        """The position of the first step that differs, if only in what it leaves in the store."""
        for position, (_, expected, actual) in enumerate(self.exchanges):
            if expected.contents.essence != actual.contents.essence:
                return position
        return len(self.exchanges) - 1

    def __str__(self) -> str:
        *earlier, last = self.exchanges
        lines = [describe(WATCH_ALL)] if self._polls_first_watcher() else []
        for step, outcome, _ in earlier:
            request = describe(step)
            gap = "\n" + " " * STEP_WIDTH if len(request) >= STEP_WIDTH else ""
            lines.append(f"{request:{STEP_WIDTH}}{gap}{outcome.text}")
        responses = [f"    etcd:  {last.expected.text}", f"    yours: {last.actual.text}"]
        return "\n".join([*lines, describe(last.step), *responses])

    def _polls_first_watcher(self) -> bool:
        steps = [s for s in self.steps if s == POLL or isinstance(s, WatchCreateRequest)]
        return steps[:1] == [POLL]


def list_changes(history: Iterable[Change]) -> str:
    """Describe a history."""
    return describe(tuple(map(str, history)))
