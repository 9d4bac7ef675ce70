"""The state that all methods of a session share."""

from learnetcd.stepping.session.cursor import Cursor
from learnetcd.stepping.session.lock import RLock, locked
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.stepper import Stepper
from learnetcd.stepping.session.views import ClusterView
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World


class SessionState:
    """A lock, a position in the run, and the stepper that advances it."""

    def __init__(self, history: History) -> None:
        """Start with one history, at its current step."""
        self.lock = RLock()
        self._cursor = Cursor(history)
        self._stepper = Stepper(self._cursor)
        self._client = ""
        """The client to which new requests are attributed, as set by `acting_as`."""
        self._cached_view: ClusterView | None = None
        self._cached_view_key: object = None

    @property
    def history(self) -> History:
        """The current history. Hold `lock` while you read it, and do not change it."""
        return self._cursor.history

    @property
    def _timeline(self) -> Timeline:
        return self._cursor.timeline

    @property
    def _world(self) -> World:
        return self._cursor.world

    @locked
    def _perform(self, *action: Decision, member: int = 0) -> None:
        """Execute an action as one move, then finish any disk and store work of `member`."""
        decisions = list(action)
        if self._client:
            decisions = [scene_commands.with_client(decision, self._client) for decision in action]
        self._stepper.perform(decisions, member)
