"""The hooks of one cluster: functions that are called with its events.

Source: `trio.abc.Instrument`. Unlike an instrument, a hook may change what it observes.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from inspect import iscoroutinefunction, isfunction, isgeneratorfunction
from typing import Any, TypeAlias
from weakref import WeakSet

from learnetcd import events
from learnetcd.errors import UserError, did_you_mean
from learnetcd.events import Event
from learnetcd.hooks import notebook
from learnetcd.util.signatures import signature

EventTypes: TypeAlias = frozenset[type[Event]]

EVENT_TYPES: dict[str, type[Event]] = {
    name: getattr(events, name) for name in events.__all__ if name != "Event"
}
ALL_EVENTS: EventTypes = frozenset(EVENT_TYPES.values())


@dataclass(eq=False, slots=True)
class Hook:
    """A function, and the events for which it is called."""

    function: Callable[[Any], object]
    types: EventTypes
    where: Callable[[Any], object] | None = None
    once: bool = False
    cell: notebook.Cell | None = None
    """The notebook cell that added it."""
    is_internal: bool = False
    """Whether it collects events for a method such as `run_until`."""

    @property
    def name(self) -> str:
        """The function's name, for messages."""
        return getattr(self.function, "__name__", type(self.function).__name__)


class Hooks:
    """The hooks of one cluster, in the order in which they were added."""

    def __init__(self) -> None:
        self._hooks: tuple[Hook, ...] = ()
        self.wanted: EventTypes = frozenset()
        """The types that any hook wants. No other events are built."""

    def __iter__(self) -> Iterator[Hook]:
        return iter(self._hooks)

    def add(self, hook: Hook) -> None:
        """Add a hook. In a notebook, it lasts until its cell runs again."""
        if hook.cell is not None:
            self.remove(*(old for old in self if _is_redefinition(old, hook)))
            IN_NOTEBOOK.add(self)
            notebook.running_shell().events.register("pre_run_cell", _remove_hooks_of_cell)
        self._hooks += (hook,)
        self.wanted |= hook.types

    def remove(self, *hooks: Hook) -> None:
        """Remove these hooks, if they are still there."""
        self._hooks = tuple(hook for hook in self if hook not in hooks)
        self.wanted = frozenset(event_type for hook in self for event_type in hook.types)

    def call(self, hook: Hook, event: Event) -> None:
        """Call a hook if it wants this event, unless another hook has just removed it."""
        if type(event) not in hook.types or hook not in self._hooks:
            return
        if hook.where is not None and not hook.where(event):
            return
        if hook.once:
            self.remove(hook)
        hook.function(event)


# --- running a cell again -------------------------------------------------------------------------

IN_NOTEBOOK: WeakSet[Hooks] = WeakSet()
"""The hooks of every cluster to which a notebook cell has added one."""


def _remove_hooks_of_cell(about_to_run: object) -> None:
    for hooks in IN_NOTEBOOK:
        hooks.remove(*(hook for hook in hooks if notebook.runs_again(hook.cell, about_to_run)))


def _is_redefinition(old: Hook, new: Hook) -> bool:
    """Whether a later cell has defined the function of `old` again, as that of `new`.

    This is how a repeated cell is recognized in front ends that give their cells no IDs.
    """
    if old.cell is None or old.cell.id or old.cell == new.cell:
        return False
    if not isfunction(old.function) or not isfunction(new.function):
        return False
    name = old.function.__qualname__
    if name == "<lambda>":
        return old.function.__code__ == new.function.__code__ and old.types == new.types
    # Only top-level functions count: closures such as `make.<locals>.hook` all share one name.
    return name.isidentifier() and name == new.function.__qualname__


# --- arguments ------------------------------------------------------------------------------------


def parse_event_types(given: Iterable[object]) -> EventTypes:
    """Check the event types that a program has named. None at all stands for every type."""
    types: set[type[Event]] = set()
    for item in given:
        if item is Event:
            types |= ALL_EVENTS
        elif isinstance(item, tuple | list) and item:
            types |= parse_event_types(item)
        elif isinstance(item, type) and item in ALL_EVENTS:
            types.add(item)
        else:
            raise _not_an_event_type_error(item)
    return frozenset(types) or ALL_EVENTS


def _not_an_event_type_error(item: object) -> UserError:
    name = str(getattr(item, "__name__", item))
    known = [f"events.{known_name}" for known_name in EVENT_TYPES]
    hint = did_you_mean(f"events.{name}", known).replace("'", "")  # quotes would suggest a string
    return UserError(f"Expected a class of learnetcd.events, found {item!r}. {hint}".strip())


def check_function(purpose: str, function: object, *parameters: str) -> None:
    """Reject a function that cannot be called with these parameters, before anything runs."""
    example = " ".join(["lambda", *parameters])
    expected = f"{purpose} must be a function like `{example}: ...`"
    if iscoroutinefunction(function) or isgeneratorfunction(function):
        raise UserError(f"{expected}. It cannot use `async` or `yield`.")
    if isfunction(function):
        try:
            signature(function).bind(*parameters)
        except TypeError:
            raise UserError(f"{expected}, but this one takes {signature(function)}.") from None
    elif not callable(function):
        raise UserError(f"{expected}, not {function!r}.")
