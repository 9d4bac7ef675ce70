r"""Linearizability: could one machine, one request after the other, have given these answers?

    c1   |---- put 1 ----|                      an order that explains all answers:
    c2          |---- get: 2 ----|                  put 1, put 2, get: 2, get: 2
    c3              |------ put 2 -----|        a dot in each line, where it took effect:
    c4                             |- get: 2 -|     |--.-|  |-----.-|  |--.----|   |-.-|

An operation may take effect at any one moment between its call and its return. If these moments can
be chosen such that every answer is right, the history is *linearizable*, and no client can tell the
cluster from a single machine. If they can't, some answer was wrong: old, lost, or made up.

**The search.** Walk along the calls and returns in the order of time. At a call, try to let the
operation take effect now; at a return whose operation has not taken effect yet, something was
wrong: take back the last choice and try the next one.

    events     call a   call b   return b   return a
    choose     a              now b's answer is wrong in the state after a: it can't be chosen
                                   return b: stuck. Take a back.
    choose              b     then a. Both returns pass: found.

The set of finished operations and the state after them decide everything that follows, so the
search never tries such a pair twice. This memory makes the search usable: the problem is
NP-complete, but the histories of a correct system are easy.

An operation without an answer has no deadline, so it may come late in the order, or last of all:
then no client saw an effect of it. Twenty such operations would make a million choices. So the
search keeps one of them only if the next operation depends on it.

The search counts its steps. When it gives up, its verdict is "unknown", never a wrong one.

Source: Wing and Gong, Testing and Verifying Concurrent Objects, 1993; Lowe, Testing for
Linearizability, 2017, for the memory and the list that can be undone.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Generic, Protocol, TypeVar

from learnetcd.errors import UserError

STEPS = 5_000_000
"""The search gives up after so many steps: ten or twenty seconds, and 300 MB."""


class Timed(Protocol):
    """The attributes that the search needs of an operation."""

    @property
    def called(self) -> float:
        """When it began."""
        ...

    @property
    def returned(self) -> float | None:
        """When it ended; None if that is unknown."""
        ...


class Impossible(Enum):
    """The result of a model if the operation can't have this answer in this state."""

    IMPOSSIBLE = "impossible"


IMPOSSIBLE = Impossible.IMPOSSIBLE

State = TypeVar("State", bound=Hashable)
Operation = TypeVar("Operation", bound=Timed)

Model = Callable[[State, Operation], State | Impossible]
"""Gives the state after an operation; an operation without an answer is always possible."""


class Linearizable(Enum):
    """What the search found."""

    LINEARIZABLE = "linearizable"
    NOT_LINEARIZABLE = "not linearizable"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class LinearizabilityResult(Generic[Operation]):
    """The verdict, and the evidence for it."""

    finding: Linearizable
    order: tuple[Operation, ...]
    """The longest order that explains its own answers; all of them, if it is linearizable."""
    stuck: Operation | None
    """The operation that can't be placed behind that order, if it is not."""
    steps: int
    """How many steps the search took."""


def check(
    operations: Sequence[Operation],
    model: Model[State, Operation],
    initial: State,
    steps: int = STEPS,
) -> LinearizabilityResult[Operation]:
    """Say whether a history is linearizable, given a model of the object.

    An operation says when it was called and when it returned (None: unknown). A model is a
    function from a state and an operation to the next state, or to `IMPOSSIBLE`. A register:

    >>> from typing import NamedTuple
    >>> class Operation(NamedTuple):
    ...     called: float
    ...     returned: float | None
    ...     name: str
    ...     value: int
    >>> def register(value: int, operation: Operation) -> int | Impossible:
    ...     if operation.name == "write":
    ...         return operation.value
    ...     return value if operation.value == value else IMPOSSIBLE
    >>> write = Operation(0, 10, "write", 1)
    >>> early, late = Operation(2, 4, "read", 1), Operation(5, 7, "read", 0)
    >>> check([write, early], register, 0).finding
    <Linearizable.LINEARIZABLE: 'linearizable'>
    >>> verdict = check([write, early, late], register, 0)
    >>> verdict.finding, verdict.stuck == late
    (<Linearizable.NOT_LINEARIZABLE: 'not linearizable'>, True)

    With too few steps the verdict is "unknown", never a wrong one:

    >>> check([write, early, late], register, 0, steps=2).finding
    <Linearizable.UNKNOWN: 'unknown'>

    `verification.events.judge` takes histories in the form of Jepsen, Knossos and Porcupine.
    """
    return Search(operations, model, initial).run(steps)


class Search(Generic[State, Operation]):
    """One search; `run` it once."""

    def __init__(
        self, operations: Sequence[Operation], model: Model[State, Operation], initial: State
    ) -> None:
        """Begin with nothing done."""
        for one in operations:
            # Written so that it also refuses a time that is not a number.
            if not one.called <= (one.called if one.returned is None else one.returned):
                raise UserError(f"An operation can't return before it is called: {one}.")
        self.operations = sorted(operations, key=lambda one: one.called)
        """In the order of their calls: of a long history, most of those at the front are done."""
        self.model = model
        self.line = Line(self.operations)
        self.state: State = initial
        self.done = 0
        """A bit for each operation that has taken effect."""
        self.chosen: list[tuple[int, State]] = []
        """Which have, in their order, each with the state before it."""
        self.met: set[tuple[int, int, State]] = set()
        self.longest: tuple[Operation, ...] = ()
        self.stuck: Operation | None = None

    def run(self, steps: int) -> LinearizabilityResult[Operation]:
        """Walk along the line until no return is left on it, or no choice is."""
        line = self.line
        place = line.after[START]
        for taken in range(steps):
            number, is_call = line.events[place]
            if number == NOBODY:
                # The rest has no answers: it may come last, or never.
                return LinearizabilityResult(Linearizable.LINEARIZABLE, self.order(), None, taken)
            if is_call:
                place = line.after[START if self.choose(number) else place]
                continue
            self.note_stuck(number)
            if not self.chosen:
                return LinearizabilityResult(
                    Linearizable.NOT_LINEARIZABLE, self.longest, self.stuck, taken
                )
            place = line.after[self.take_back()]
        return LinearizabilityResult(Linearizable.UNKNOWN, self.longest, None, steps)

    def choose(self, number: int) -> bool:
        """Let an operation take effect now, if it can and if that leads to something new."""
        state = self.model(self.state, self.operations[number])
        if isinstance(state, Impossible) or self.is_detour(number, state):
            return False
        done = self.done | 1 << number
        at_the_front = (~done & (done + 1)).bit_length() - 1
        pair = at_the_front, done >> at_the_front, state
        if pair in self.met:
            return False
        self.met.add(pair)
        self.chosen.append((number, self.state))
        self.state, self.done = state, done
        self.line.take_out(number)
        return True

    def is_detour(self, number: int, state: State) -> bool:
        """Whether `state` is also reached without an operation that has no answer.

        That may be this operation, or the one before it. The search tries the shorter order, too.
        """
        operation = self.operations[number]
        if operation.returned is None and state == self.state:
            return True
        if not self.chosen:
            return False
        last, before = self.chosen[-1]
        return self.operations[last].returned is None and self.model(before, operation) == state

    def note_stuck(self, due: int) -> None:
        """The operation `due` must have been done by now: remember how far we got."""
        if self.stuck is None or len(self.chosen) > len(self.longest):
            self.longest, self.stuck = self.order(), self.operations[due]

    def take_back(self) -> int:
        """Take back the last choice; gives the place of its call."""
        number, self.state = self.chosen.pop()
        self.done &= ~(1 << number)
        return self.line.put_back(number)

    def order(self) -> tuple[Operation, ...]:
        """What has taken effect so far."""
        return tuple(self.operations[number] for number, _ in self.chosen)


START = 0
NOBODY = -1
"""The number of the events at both ends of the line, which belong to no operation."""


class Line:
    """Calls and returns in the order of time, from which they can be taken out and put back.

    A removed event still knows its neighbours, so all events can be put back in the reverse order
    (Knuth, Dancing Links).
    """

    __slots__ = ("after", "before", "events", "places")

    def __init__(self, operations: Sequence[Timed]) -> None:
        """Put the events in order; a call goes before a return of the same moment: they overlap."""
        timed = [(one.called, False, number) for number, one in enumerate(operations)]
        timed += [
            (one.returned, True, number)
            for number, one in enumerate(operations)
            if one.returned is not None
        ]
        inner = [(number, not is_return) for _, is_return, number in sorted(timed)]
        self.events = [(NOBODY, False), *inner, (NOBODY, False)]
        """The number of the operation, and whether the event is its call."""
        self.after = [*range(1, len(self.events)), START]
        self.before = [START, *range(len(self.events) - 1)]
        self.places: list[list[int]] = [[] for _ in operations]
        """Where the events of each operation stand: its call, and its return if it has one."""
        for place, (number, _) in enumerate(self.events):
            if number != NOBODY:
                self.places[number].append(place)

    def take_out(self, number: int) -> None:
        """Let the line go past the events of an operation."""
        for place in self.places[number]:
            self.after[self.before[place]] = self.after[place]
            self.before[self.after[place]] = self.before[place]

    def put_back(self, number: int) -> int:
        """Let the line lead to them again; gives the place of the call."""
        for place in reversed(self.places[number]):
            self.after[self.before[place]] = place
            self.before[self.after[place]] = place
        return self.places[number][0]
