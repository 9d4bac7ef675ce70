"""The methods that a cluster has in both editions: looking up members, waiting, and hooks."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator
from typing import Any, TypeAlias, overload

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.events import Event
from learnetcd.hooks import arguments, notebook
from learnetcd.hooks.common.member import CommonMember
from learnetcd.hooks.common.request import LIMIT_MS, CommonRequest
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.hooks.hooks import EventTypes, Hook, check_function
from learnetcd.util.value_limits import MAX_CLOCK_MS

Filter: TypeAlias = Callable[[Any], object]


class CommonCluster[SomeMember: CommonMember](ABC):
    """It checks a program's arguments, and leaves the rest to its edition."""

    __slots__ = ()

    @property
    @abstractmethod
    def members(self) -> list[SomeMember]:
        """S1, S2 and so on."""

    @property
    def followers(self) -> list[SomeMember]:
        """The running members whose role is `follower`."""
        return [member for member in self.members if member.running and member.role == "follower"]

    def __getitem__(self, name: CommonMember | str) -> SomeMember:
        """Return a member by its name, or this cluster's counterpart of a fork's member."""
        members = {member.name.upper(): member for member in self.members}
        if name is None:
            raise UserError(
                "Expected a member, found None. Call wait_for_leader() to get a leader."
            )
        if not isinstance(name, CommonMember | str):
            raise UserError(f"Expected a member or a name such as 'S1', found {name!r}.")
        if str(name).upper() not in members:
            raise unknown_name_error("member", str(name), map(str, members.values()))
        return members[str(name).upper()]

    def __iter__(self) -> Iterator[SomeMember]:
        return iter(self.members)

    def __len__(self) -> int:
        return len(self.members)

    def _ipython_key_completions_(self) -> list[str]:
        return [member.name for member in self.members]

    # -- time -------------------------------------------------------------------------------------

    @corrects_guesses
    def run(self, ms: int | None = None, *, seconds: float | None = None) -> None:
        """Run for exactly this long."""
        examples = "as in run(ms=500) or run(seconds=0.5)"
        if (ms is None) == (seconds is None):
            raise UserError(f"run() needs one duration, {examples}.")
        if seconds is not None:
            ms = arguments.thousandths("seconds", seconds, 0, MAX_CLOCK_MS)
        try:
            ms = arguments.whole_number("ms", ms)
        except UserError as error:
            raise UserError(f"{error} Name the unit, {examples}.") from None
        self._run_for(ms)

    @overload
    def run_until[SomeRequest: CommonRequest[Any]](
        self, until: SomeRequest, /, *, limit_ms: int = LIMIT_MS
    ) -> SomeRequest: ...
    @overload
    def run_until[SomeEvent: Event](
        self,
        *until: type[SomeEvent],
        where: Callable[[SomeEvent], object] | None = None,
        limit_ms: int = LIMIT_MS,
    ) -> SomeEvent: ...
    @overload
    def run_until[Value](
        self, until: Callable[[], Value | None], /, *, limit_ms: int = LIMIT_MS
    ) -> Value: ...
    def run_until(
        self, *until: object, where: Filter | None = None, limit_ms: int = LIMIT_MS
    ) -> object:
        """Run until a new event of these types, a true predicate or a done request; return that.

        A predicate is tested before the first step. After `limit_ms`, raise `TimeLimitError`.
        """
        match until:
            case ():
                raise UserError("run_until() needs a type of event, or a predicate.")
            case (CommonRequest() as request,) if where is None:
                return self._counterpart(request).wait(limit_ms=limit_ms)
            case (predicate,) if not isinstance(predicate, type | tuple | str):
                check_function("A predicate", predicate)
                if where is not None:
                    raise UserError("where= filters events. Add its condition to the predicate.")
                assert callable(predicate)
                failure = "The predicate did not become true"
                return self._run_until(predicate, limit_ms, failure)
        types = self._parse_event_types(until)
        check_filter(where)
        names = " or ".join(sorted(event_type.__name__ for event_type in types))
        failure = f"There was no new {names}"
        if where is not None:
            failure += " that satisfies where="
        return self._run_until_event(types, where, limit_ms, failure)

    # -- hooks ------------------------------------------------------------------------------------

    @overload
    def on[SomeEvent: Event, Value](
        self,
        event_type: type[SomeEvent],
        /,
        *,
        where: Callable[[SomeEvent], object] | None = None,
        once: bool = False,
    ) -> Callable[[Callable[[SomeEvent], Value]], Callable[..., Value]]: ...
    @overload
    def on[SomeEvent: Event, Function: Filter](
        self,
        *types: type[SomeEvent],
        where: Callable[[SomeEvent], object] | None = None,
        once: bool = False,
    ) -> Callable[[Function], Function]: ...
    @overload
    def on[SomeEvent: Event, Value](
        self,
        event_type: type[SomeEvent],
        hook: Callable[[SomeEvent], Value],
        /,
        *,
        where: Callable[[SomeEvent], object] | None = None,
        once: bool = False,
    ) -> Callable[..., Value]: ...
    def on(self, *types: object, where: Filter | None = None, once: bool = False) -> object:
        """Call a function for each event of these types, or for every event if there are none.

        Use this as a decorator, or pass the function last. It runs between two steps, where it may
        inject faults and send requests with `wait=False`.
        """
        function = None
        if types and callable(types[-1]) and not isinstance(types[-1], type):
            function = types[-1]
            types = types[:-1]
        event_types = self._parse_event_types(types)
        check_filter(where)

        def add[Function: Filter](hook: Function) -> Function:
            check_function("A hook", hook, "event")
            self._add_hook(Hook(hook, event_types, where, once, notebook.running_cell()))
            return hook

        return add if function is None else add(function)

    def off(self, hook: Callable[..., object] | None = None) -> None:
        """Remove a function that `on` has added, unless it is already gone, or remove them all."""
        if hook is not None and (isinstance(hook, type) or not callable(hook)):
            raise UserError(f"off() takes the function that on() has added, not {hook!r}.")
        self._remove_hooks(hook)

    @overload
    def trace(
        self, *, where: Callable[[Event], object] | None = None, since: Event | None = None
    ) -> list[Event]: ...
    @overload
    def trace[SomeEvent: Event](
        self,
        *types: type[SomeEvent],
        where: Callable[[SomeEvent], object] | None = None,
        since: Event | None = None,
    ) -> list[SomeEvent]: ...
    def trace(
        self,
        *types: object,
        where: Filter | None = None,
        since: Event | None = None,
    ) -> list[Any]:
        """List the events so far, or those of some types, or since an event's step.

        In the full edition, this replays the run.
        """
        check_filter(where)
        events = self._past_events(self._parse_event_types(types), since)
        return [event for event in events if where is None or where(event)]

    # -- what each edition supplies ---------------------------------------------------------------

    @abstractmethod
    def _run_for(self, ms: int) -> None: ...

    @abstractmethod
    def _run_until[Value](
        self, predicate: Callable[[], Value | None], limit_ms: int, failure: str
    ) -> Value: ...

    @abstractmethod
    def _run_until_event(
        self, types: EventTypes, where: Filter | None, limit_ms: int, failure: str
    ) -> Event: ...

    @abstractmethod
    def _counterpart(self, request: CommonRequest[Any]) -> CommonRequest[Any]:
        """The same request here. It may belong to the cluster from which this one was forked."""

    @abstractmethod
    def _parse_event_types(self, given: Iterable[object]) -> EventTypes: ...

    @abstractmethod
    def _add_hook(self, hook: Hook) -> None: ...

    @abstractmethod
    def _remove_hooks(self, function: Callable[..., object] | None) -> None: ...

    @abstractmethod
    def _past_events(self, types: EventTypes, since: Event | None) -> list[Event]: ...


def check_filter(where: object) -> None:
    """Reject a `where=` that cannot be called with an event."""
    if where is not None:
        check_function("where=", where, "event")
