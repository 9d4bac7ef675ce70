"""Running a view's session until an event that the user has typed: `VoteRejected at S2`."""

import re

from learnetcd.errors import UserError, did_you_mean, unknown_name_error
from learnetcd.etcd.tracing import member_name
from learnetcd.events import Event, HttpRequestReceived
from learnetcd.hooks.hooks import EVENT_TYPES
from learnetcd.stepping.cluster.event_table import events_of
from learnetcd.stepping.cluster.observer import Observer
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.stepping.session import free_run
from learnetcd.stepping.session.session import RunOutcome, Session
from learnetcd.stepping.simulator.language.conditions import Condition
from learnetcd.stepping.simulator.world import World

BREAKPOINTS = {name: kind for name, kind in EVENT_TYPES.items() if kind is not HttpRequestReceived}
"""The events that a view can wait for. Only a `LiveCluster` reports HTTP requests."""

SYNTAX = re.compile(r"(?:events\.)?(?P<name>[A-Za-z]+)(?: (?:at )?(?P<member>[Ss]\w+))?")
"""An event and an optional member: `VoteRejected`, or `events.VoteRejected at S2`."""
CLASS_NAME = re.compile(r"([A-Z][a-z]+){2,}")


def run_until(session: Session, text: str, limit_ms: int) -> RunOutcome:
    """Run until the event that `text` names occurs. Any other text is run as a condition."""
    typed = SYNTAX.fullmatch(" ".join(text.split()))
    event_type = _find_event_type(typed["name"]) if typed else None
    if typed is None or event_type is None:
        return session.run_until(text, limit_ms)
    member = typed["member"] or ""
    with session.lock:
        search = EventSearch(session, event_type, member.capitalize())
    condition = Condition(text, search.has_occurred)
    outcome = free_run.run_until(search.runner.stepper, session.lock, condition, limit_ms)
    if event := search.found:
        return RunOutcome(True, f"{event.name} at {event.time_ms:,} ms: {event}")
    if outcome is free_run.STOPPED:
        return outcome
    return RunOutcome(False, f"No {text} by {search.runner.world.now:,} ms.")


def _find_event_type(word: str) -> type[Event] | None:
    for name, event_type in BREAKPOINTS.items():
        if name.lower() == word.lower():
            return event_type
    if CLASS_NAME.fullmatch(word):  # no condition looks like this
        raise UserError(f"There is no event {word!r}. {did_you_mean(word, BREAKPOINTS)}".strip())
    return None


class EventSearch:
    """Follows a session on a copy of its world. Unlike a hook, it also sees recorded steps."""

    def __init__(self, session: Session, event_type: type[Event], member: str) -> None:
        """Look for an event at one member, or at any if `member` is empty."""
        self.runner = Runner(session, calls_hooks=False)
        self.found: Event | None = None
        self._types = frozenset([event_type])
        self._member = member
        self._copy = self.runner.world.fork()
        self._observer = Observer()
        names = [member_name(known) for known in self._copy.member_ids]
        if member and member not in names:
            raise unknown_name_error("member", member, names)

    def has_occurred(self, world: World) -> bool:
        """Replay the steps taken since the last call, and store the first match in `found`."""
        for decision in self.runner.cursor.timeline.decisions_between(self._copy.step, world.step):
            step = self._observer.observe(self._copy, decision, self._copy.decide)
            for event in events_of(self.runner, step, self._types):
                if self._member in ("", event.member.name):
                    self.found = event
                    return True
        return False
