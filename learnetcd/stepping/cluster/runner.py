"""The runner: it executes decisions on a session, and calls the hooks between them.

    decide(step)  ->  its events join the queue  ->  react() calls the hooks for each
         ^                                                  |
         +-------------- a hook's action -------------------+

A hook's action takes effect at once, but its events wait in the queue. Hooks therefore never nest,
and each sees the events in the order of `trace`.

A *step* executes one decision. A *move* is all the steps of one call, such as `put` or `run`, and
is what a view undoes at once.
"""

from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, NoReturn

from learnetcd.errors import TimeLimitError, UserError
from learnetcd.events import Event
from learnetcd.hooks import arguments
from learnetcd.hooks.hooks import EventTypes, Hook, Hooks
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.event_table import events_of
from learnetcd.stepping.cluster.member import Member
from learnetcd.stepping.cluster.observer import Observer
from learnetcd.stepping.session.cursor import ListenerError
from learnetcd.stepping.session.run_tree import History, Position
from learnetcd.stepping.session.session import Session, StepSize, stepper_of
from learnetcd.stepping.simulator.decisions import Decision, PassTime
from learnetcd.stepping.simulator.plaintext_secrets import REAL_VALUES
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.programs.program import Program
    from learnetcd.stepping.cluster.script import Script


MAX_STEPS_AT_ONE_TIME = 100_000
"""A time limit cannot end a run whose clock stands still, so this limit does."""

HIDDEN = f"{REAL_VALUES} To show the run, use Cluster.load(path, show_secrets=True)."


class Runner:
    """The state that a cluster shares with its members, requests and messages."""

    def __init__(self, session: Session, *, calls_hooks: bool = True) -> None:
        """Attach to a session. Only one runner can call hooks for it."""
        self.session = session
        self.stepper = stepper_of(session)
        self.cursor = self.stepper.cursor
        if calls_hooks:
            self.cursor.listener = self
        self.urls: tuple[str, ...] = ()
        """The client URLs, if the members are real."""
        self.http_requests: dict[int, tuple[str, str]] = {}
        """The method and path of each request that has arrived at one of them, by its ID."""
        self.is_hidden = False
        """Whether a real server's keys and values are only for a program that asks for them."""
        self.script: Script | None = None
        self.poster_at: Position | None = None
        """While the cluster is here, its stage opens with a preview of the scene."""
        self.opens_at_start = False
        """Whether only the still in a saved notebook shows that preview."""
        self.hooks = Hooks()
        self.is_in_hook = False
        self.program: Program | None = None
        """The program that is running the cluster, if any."""
        self.on_move: list[Callable[[], None]] = []
        """Called after each move, to update a display."""
        self._is_moving = False
        self._members: dict[int, Member] = {}
        self._observer = Observer()
        self._queue: deque[Event] = deque()

    def __reduce__(self) -> NoReturn:
        raise TypeError(
            "Cannot pickle a cluster, or its events, members, requests and messages. Use plain "
            "values such as `event.as_dict()` and `member.name`, or `cluster.save(path)`."
        )

    @property
    def world(self) -> World:
        """The cluster's current state."""
        return self.cursor.world

    def member(self, member_id: int) -> Member:
        """Return the one object that stands for a member."""
        if member_id not in self._members:
            self._members[member_id] = Member(self, member_id)
        return self._members[member_id]

    def session_to_show(self) -> Session:
        """Return the session to whatever draws or explains it, or refuse if the run is hidden.

        Any caption may quote a key or a value, so they cannot be hidden one by one.
        """
        if self.is_hidden:
            raise UserError(HIDDEN)
        return self.session

    def describe(self, event: Event) -> str:
        """Name an event in an error message."""
        return f"{event.name} of step {event.step}" if self.is_hidden else repr(event)

    def copy_session(self) -> Session:
        """Return a simulated session with this run, up to the current step."""
        with self.session.lock:
            history = self.session.history
            copy = History(history.timeline.fork(), history.origin)
            copy.setup_steps = min(history.setup_steps, copy.timeline.length)
            return Session(copy)

    # -- moving -----------------------------------------------------------------------------------

    @contextmanager
    def move(self) -> Iterator[None]:
        """Make the block one move of the session, from which a hook's exception escapes as it is.

        Unlike a view's move, it copies no world, and stays where it is if it fails.
        """
        try:
            with self.session.lock, self._record_move():
                yield
            return
        except ListenerError as wrapper:
            error = wrapper.__cause__ or wrapper
        finally:
            if not self._is_moving and not self.is_in_hook:
                self.announce_move()
        raise error  # outside `except`, so that the wrapper does not appear in its traceback

    def announce_move(self) -> None:
        """Let the displays know that the cluster may have changed."""
        for callback in self.on_move:
            callback()

    @contextmanager
    def _record_move(self) -> Iterator[None]:
        """Add the block's steps to the history as one move, unless a move is already under way."""
        if self._is_moving or self.is_in_hook:
            yield
            return
        start = self.cursor.position
        self.cursor.follows = False  # a program does not repeat the actions that it has undone
        self._is_moving = True
        try:
            yield
        except KeyboardInterrupt:
            self.cursor.timeline.recover()
            raise
        finally:
            self._is_moving = False
            self._finish_move(start)

    def _finish_move(self, start: Position) -> None:
        """Make the steps since `start` undoable, if there were any."""
        cursor = self.cursor
        if cursor.timeline.step == start.step:
            cursor.follows = start.follows
            return
        cursor.later_ms = 0
        cursor.before = None
        cursor.push_undo(start)
        cursor.history.mark_free_run(start.step + 1, cursor.timeline.step)
        cursor.history.record_stop(StepSize.CHANGE)

    def execute(self, *decisions: Decision) -> None:
        """Execute the decisions of one action."""
        with self.move():
            for decision in decisions:
                self.stepper.execute(decision)

    def run_until[Value](
        self, predicate: Callable[[], Value | None], limit_ms: int, failure: str
    ) -> Value:
        """Return the predicate's first true value. `failure` begins the message if it has none."""
        limit_ms = arguments.whole_number("limit_ms", limit_ms)
        with self.move():
            if value := self.run_to(self.world.now + limit_ms, predicate):
                return value
            reason = leaders.describe_leadership(self.world)
        raise TimeLimitError(f"{failure} within {limit_ms:,} ms. {reason}")

    def run_to[Value](self, deadline: int, predicate: Callable[[], Value | None]) -> Value | None:
        """During a move, run until the predicate is true or the clock reads `deadline`."""
        self.forbid_running()
        timeline = self.cursor.timeline
        now = timeline.world.now
        steps_at_this_time = 0
        while not (value := predicate()):
            decision = self.next_decision(deadline)
            if decision is None:
                break
            self.stepper.execute(decision)
            steps_at_this_time += 1
            if timeline.world.now != now:
                now = timeline.world.now
                steps_at_this_time = 0
            elif steps_at_this_time > MAX_STEPS_AT_ONE_TIME:
                raise self._standstill_error()
        return value

    def next_decision(self, deadline: int) -> Decision | None:
        """Return what happens next, or None once the deadline has been reached."""
        decision = self.stepper.next_decision_by(deadline)
        if decision is None and self.world.now < deadline:
            return PassTime(deadline)
        return decision

    @property
    def may_run(self) -> bool:
        """Whether a call may move through time, which it may not from a hook or a program."""
        return not self.is_in_hook and self.program is None

    def forbid_running(self) -> None:
        """Reject an attempt to move through time from a hook or a program."""
        if self.is_in_hook:
            raise UserError(
                "A hook cannot run or rewind the cluster. Send requests with wait=False, or stop "
                "at the event with run_until() and continue from there."
            )
        if self.program is not None:
            raise UserError(
                "A program cannot run or rewind the cluster, which runs while the program waits. "
                "Use `await trio.sleep(seconds)` to let time pass, and `await etcd.get(key)` or "
                "`await etcd.put(key, value)` with `etcd = cluster.client('Ann')` for a request."
            )

    def _standstill_error(self) -> UserError:
        return UserError(
            f"The cluster has taken {MAX_STEPS_AT_ONE_TIME:,} steps at {self.world.now:,} ms, and "
            "no time passes. Does a hook cause the event that calls it?"
        )

    # -- events -----------------------------------------------------------------------------------

    @contextmanager
    def collect(
        self, types: EventTypes, where: Callable[[Any], object] | None = None
    ) -> Iterator[list[Event]]:
        """Collect the events that occur during the block."""
        events: list[Event] = []
        hook = Hook(events.append, types, where, is_internal=True)
        self.hooks.add(hook)
        try:
            yield events
        finally:
            self.hooks.remove(hook)

    def past_events(self, types: EventTypes, first_step: int, last_step: int) -> list[Event]:
        """Replay some steps on a copy, and return their events."""
        events: list[Event] = []
        with self.session.lock:
            timeline = self.cursor.timeline
            world = timeline.world_at(first_step - 1)
            for decision in timeline.decisions_between(first_step - 1, last_step):
                step = self._observer.observe(world, decision, world.decide)
                events += events_of(self, step, types)
        return events

    def decide(self, timeline: Timeline, decision: Decision) -> None:
        """Execute a decision, and queue the events that a hook wants."""
        if not self.hooks.wanted:
            timeline.decide(decision)
            return
        step = self._observer.observe(timeline.world, decision, timeline.decide)
        self._queue += events_of(self, step, self.hooks.wanted)

    def observes_replay(self, timeline: Timeline) -> bool:
        """Whether the next step is the script's, which was recorded before there were hooks."""
        if self.script is None or not self.hooks.wanted:
            return False
        return self.script.includes(timeline, timeline.step + 1)

    def react(self) -> bool:
        """Call the hooks for the queued events, and return whether they executed any steps.

        If one hook fails, the others still get their events.
        """
        if self.is_in_hook or not self._queue:
            return False
        failures: dict[Hook, Exception] = {}
        world = self.cursor.world
        first_step = world.step
        self.is_in_hook = True
        try:
            while self._queue:
                event = self._queue.popleft()
                if event.step > first_step + MAX_STEPS_AT_ONE_TIME:
                    raise self._standstill_error()
                self._call_hooks(event, failures)
        finally:
            self.is_in_hook = False
            self._queue.clear()
        if failures:
            self.report_failures(failures)
        return world.step != first_step

    def _call_hooks(self, event: Event, failures: dict[Hook, Exception]) -> None:
        for hook in self.hooks:
            if hook not in failures:
                try:
                    self.hooks.call(hook, event)
                except Exception as error:
                    error.add_note(f"While handling {self.describe(event)}")
                    failures[hook] = error

    def report_failures(self, failures: dict[Hook, Exception]) -> None:
        """Raise the first exception of a step's hooks, with notes about any others."""
        (hook, error), *others = failures.items()
        for other_hook, other_error in others:
            error.add_note(f"The hook {other_hook.name} also raised {other_error!r}.")
        raise ListenerError(f"The hook {hook.name} raised {error!r}.") from error
