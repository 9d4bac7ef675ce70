r"""Linearizability: could a single server, handling one request at a time, have responded this way?

    c1   |---- put 1 ----|                      an order that explains all responses:
    c2          |---- get: 2 ----|                  put 1, put 2, get: 2, get: 2
    c3              |------ put 2 -----|        a dot in each line, where it took effect:
    c4                             |- get: 2 -|     |--.-|  |-----.-|  |--.----|   |-.-|

An operation may take effect at any instant between its call and its return. If these instants can
be chosen so that every response is correct, the history is *linearizable*, and no client can
distinguish the cluster from a single machine. Otherwise, some response was wrong: it was stale,
lost a write, or contained a value that was never written.

**The search.** Walk through the calls and returns in time order. At a call, try letting the
operation take effect now. On reaching the return of an operation that has not taken effect,
backtrack: undo the last choice and try the next one.

    events     call a   call b   return b   return a
    choose     a              b's response is wrong in the state after a, so b can't be chosen
                                   return b: stuck. Undo a.
    choose              b     then a. Both returns pass: found.

The set of completed operations and the resulting state determine everything that follows, so the
search never visits the same pair twice. This memoization makes it practical: the problem is
NP-complete, but histories from a correct system are easy.

An operation without a response has no deadline, so it may come late in the order, or even last, in
which case no client saw its effect. Twenty such operations would yield a million combinations, so
the search places one only if the next operation depends on it.

The search has a step limit. If it gives up, the verdict is "unknown", never an incorrect one.

Source: Wing and Gong, Testing and Verifying Concurrent Objects, 1993; Lowe, Testing for
Linearizability, 2017, for the memoization and the list with undo.
"""

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass
from enum import Enum
from typing import Protocol

from learnetcd.errors import UserError

DEFAULT_MAX_STEPS = 5_000_000
"""The default step limit, which corresponds to ten or twenty seconds and 300 MB."""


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
    """What a model returns if the operation cannot have this response in this state."""

    IMPOSSIBLE = "impossible"


IMPOSSIBLE = Impossible.IMPOSSIBLE

type Model[State: Hashable, Operation: Timed] = Callable[[State, Operation], State | Impossible]
"""Returns the state after an operation. An operation without a response is always possible."""


class Linearizable(Enum):
    """What the search found."""

    LINEARIZABLE = "linearizable"
    NOT_LINEARIZABLE = "not linearizable"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class LinearizabilityResult[Operation: Timed]:
    """The verdict, and the evidence for it."""

    finding: Linearizable
    order: tuple[Operation, ...]
    """The longest valid order found. It includes every completed operation if linearizable."""
    stuck: Operation | None
    """If the history is not linearizable, the operation that cannot follow that order."""
    steps: int
    """How many steps the search took."""


def check[Operation: Timed, State: Hashable](
    operations: Sequence[Operation],
    model: Model[State, Operation],
    initial: State,
    steps: int = DEFAULT_MAX_STEPS,
) -> LinearizabilityResult[Operation]:
    """Check whether a history is linearizable with respect to a model of the object.

    Each operation has a call time and a return time (None if unknown). A model maps a state and an
    operation to the next state, or to `IMPOSSIBLE`. For example, with a register:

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

    With too few steps, the verdict is "unknown", never an incorrect one:

    >>> check([write, early, late], register, 0, steps=2).finding
    <Linearizable.UNKNOWN: 'unknown'>

    `checks.jepsen_history` takes histories in the form of Jepsen, Knossos and Porcupine.
    """
    return Search(operations, model, initial).run(steps)


class Search[State: Hashable, Operation: Timed]:
    """One search; `run` it once."""

    def __init__(
        self, operations: Sequence[Operation], model: Model[State, Operation], initial: State
    ) -> None:
        for operation in operations:
            end = operation.called if operation.returned is None else operation.returned
            if not operation.called <= end:  # the negated comparison also rejects NaN
                raise UserError(f"An operation cannot return before it is called: {operation}.")
        self.operations = sorted(operations, key=lambda operation: operation.called)
        """Sorted by call time, so in a long history the completed ones mostly form a prefix."""
        self.model = model
        self.line = EventList(self.operations)
        """The calls and returns of the operations that have not taken effect yet."""
        self.state: State = initial
        self.done = 0
        """A bit for each operation that has taken effect."""
        self.chosen: list[tuple[int, State]] = []
        """The operations placed so far, in order, each with the state before it."""
        self.met: set[tuple[int, int, State]] = set()
        """The combinations of `done` and `state` that were visited, as `choose` encodes them."""
        self.longest: tuple[Operation, ...] = ()
        self.stuck: Operation | None = None

    def run(self, steps: int) -> LinearizabilityResult[Operation]:
        """Search until no returns remain (success) or no choices remain (failure)."""
        event_list = self.line
        position = event_list.after[START]
        for taken in range(steps):
            number, is_call = event_list.events[position]
            if number == SENTINEL:
                # The remaining operations have no response, so they may come last or never.
                return LinearizabilityResult(Linearizable.LINEARIZABLE, self.order(), None, taken)
            if is_call:
                if self.choose(number):
                    position = START  # calls that were passed over may fit the new state
                position = event_list.after[position]
                continue
            self.record_stuck(number)
            if not self.chosen:
                return LinearizabilityResult(
                    Linearizable.NOT_LINEARIZABLE, self.longest, self.stuck, taken
                )
            position = event_list.after[self.backtrack()]
        return LinearizabilityResult(Linearizable.UNKNOWN, self.longest, None, steps)

    def choose(self, number: int) -> bool:
        """Let an operation take effect now, if that is valid and reaches an unvisited state."""
        state = self.model(self.state, self.operations[number])
        if isinstance(state, Impossible) or self.is_redundant(number, state):
            return False
        done = self.done | 1 << number
        # To keep the key small, replace the trailing one bits with their count.
        lowest_zero_bit = ~done & (done + 1)
        prefix_length = lowest_zero_bit.bit_length() - 1
        key = prefix_length, done >> prefix_length, state
        if key in self.met:
            return False
        self.met.add(key)
        self.chosen.append((number, self.state))
        self.state = state
        self.done = done
        self.line.unlink(number)
        return True

    def is_redundant(self, number: int, state: State) -> bool:
        """Whether `state` can also be reached by skipping an operation that has no response.

        That may be this operation or the previous one. The search tries the shorter order as well.
        """
        operation = self.operations[number]
        if operation.returned is None and state == self.state:
            return True
        if not self.chosen:
            return False
        last, before = self.chosen[-1]
        return self.operations[last].returned is None and self.model(before, operation) == state

    def record_stuck(self, due: int) -> None:
        """Record the longest order so far, on getting stuck at the return of operation `due`."""
        if self.stuck is None or len(self.chosen) > len(self.longest):
            self.longest = self.order()
            self.stuck = self.operations[due]

    def backtrack(self) -> int:
        """Undo the last choice, and return the position of its call."""
        number, self.state = self.chosen.pop()
        self.done &= ~(1 << number)
        return self.line.relink(number)

    def order(self) -> tuple[Operation, ...]:
        """What has taken effect so far."""
        return tuple(self.operations[number] for number, _ in self.chosen)


START = 0
SENTINEL = -1
"""The operation number of the sentinel events at both ends of the list."""


class EventList:
    """A doubly linked list of calls and returns in time order, with reversible removal.

    A removed event keeps its links to its neighbors, so events can be restored in reverse order
    (Knuth, Dancing Links).
    """

    __slots__ = ("after", "before", "events", "places")

    def __init__(self, operations: Sequence[Timed]) -> None:
        """Sort the events. On a tie, calls precede returns, so those operations overlap."""
        # (time, is a return, operation number)
        timed = [(operation.called, False, number) for number, operation in enumerate(operations)]
        timed += [
            (operation.returned, True, number)
            for number, operation in enumerate(operations)
            if operation.returned is not None
        ]
        inner = [(number, not is_return) for _, is_return, number in sorted(timed)]
        self.events = [(SENTINEL, False), *inner, (SENTINEL, False)]
        """The number of the operation, and whether the event is its call."""
        self.after = [*range(1, len(self.events)), START]
        """The position of each event's successor. `before` has that of its predecessor."""
        self.before = [START, *range(len(self.events) - 1)]
        self.places: list[list[int]] = [[] for _ in operations]
        """The positions of each operation's call and, if it has one, its return."""
        for position, (number, _) in enumerate(self.events):
            if number != SENTINEL:
                self.places[number].append(position)

    def unlink(self, number: int) -> None:
        """Unlink an operation's events."""
        for position in self.places[number]:
            self.after[self.before[position]] = self.after[position]
            self.before[self.after[position]] = self.before[position]

    def relink(self, number: int) -> int:
        """Relink an operation's events, and return the position of its call."""
        for position in reversed(self.places[number]):
            self.after[self.before[position]] = position
            self.before[self.after[position]] = position
        return self.places[number][0]
