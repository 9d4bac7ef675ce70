"""The search for a run that an edit breaks, and the way from there to the edit: `Y` and `F`.

The failing run opens by itself, unless the user has actions of their own in the run, or is stepping
through it. `Y` switches between the two.
"""

from dataclasses import replace
from enum import Enum, auto
from time import monotonic
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.search import Search, read_edit
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.edits.watcher import REPLAYING, Watcher
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.view_model.target import Target
from learnetcd_tui.app.watched_folder import WatchedFolder
from learnetcd_tui.painters.state import KeyHint, StageState

if TYPE_CHECKING:
    from learnetcd_tui.app.tiny_application import TinyApplication

DIFFERENCE = KeyHint("F", "F", "first difference")
CAUSE = DIFFERENCE._replace(text="the cause")
FAILURE = KeyHint("end", "End", "the outcome")
FAILING_RUN = KeyHint("Y", "Y", "failing run")
VERDICT = KeyHint("Y", "Y", "what the line is for")
OWN_RUN = KeyHint("Y", "Y", "your run")

NO_DIFFERENCE = "F goes to the first replayed step that your edit changes, but there is none."
NOT_YET = "F needs a failing run."
SEARCHING = "Looking for a run that your edit breaks: {}."
FOUND = "Your edit breaks another run. Press Y to see it."
NOT_EDITED = "Y shows a run that an edit breaks. Delete a line of {}, and save it."


class Mode(Enum):
    """What the notice is about. Any key returns to `STEPPING`, unless it selects another."""

    STEPPING = auto()
    """The current step. A search may be running, but its result does not take the screen."""
    WAITING = auto()
    """The search, whose result will take the screen."""
    CAUSE = auto()
    """The step that `F` has gone to, and what the other code does in it."""
    VERDICT = auto()
    """The search has found no failing run, and says what the edited line is for."""


class Finding(Enum):
    """How far the search on the saved code has come."""

    NO_SEARCH = auto()
    RUNNING = auto()
    FAILING_RUN = auto()
    NO_FAILURE = auto()


class EditSearch:
    """Searches the code of a folder, and says what it has found."""

    def __init__(self, app: TinyApplication, folder: WatchedFolder) -> None:
        self._app = app
        self._player = app.player
        self._folder = folder
        self.starts_unasked = True
        """Otherwise, the first search waits for `Y`."""
        self.latest: Search | None = None
        self._searched: Sources | None = None
        """Each save gives the run new sources."""
        self._mode = Mode.STEPPING

    def annotate(self, state: StageState) -> StageState:
        """Add the search's notice and keys."""
        if self._watcher.is_replaying:
            return state
        keys = (*state.keys[:2], *self._step_keys(state), *self._run_keys(), *state.keys[2:])
        if self.latest and self.shows_verdict:
            beat = replace(state.view.beat, caption=self.latest.headline, code=self.latest.edit)
            state = replace(state, view=replace(state.view, beat=beat))
        return replace(state, keys=keys, notice=self._notice(state.notice))

    @property
    def shows_verdict(self) -> bool:
        """Whether the verdict and the edit take the place of the step's caption and its code."""
        return self._mode is Mode.VERDICT and not self._watcher.problem

    def _notice(self, latest: str) -> str:
        """`latest` is the response to the latest key or save."""
        watcher = self._watcher
        if self.latest and self._is_waiting:
            return f"{latest} {SEARCHING.format(self.latest.progress)}".lstrip()
        if self.latest and self.shows_verdict:
            return self.latest.explanation
        if self._shows_cause:
            return latest or watcher.problem or f"{watcher.instead} {watcher.purpose}".rstrip()
        return latest or watcher.notice

    def _step_keys(self, state: StageState) -> list[KeyHint]:
        watcher = self._watcher
        is_scenario = isinstance(watcher, ScenarioWatcher)
        if self._is_at_cause and is_scenario and not state.view.at_end:
            return [FAILURE]
        is_shown = self._shows_cause or self._mode is Mode.VERDICT
        if watcher.difference is None or self._awaits_cause or is_shown:
            return []
        if isinstance(watcher, ScenarioWatcher) and watcher.knows_cause:
            return [CAUSE]
        return [DIFFERENCE] if state.notice or watcher.instead else []

    def _run_keys(self) -> list[KeyHint]:
        if self._can_return:
            return [OWN_RUN]
        if self.latest and self._finding is Finding.RUNNING:
            return [FAILING_RUN._replace(text=f"searching: {self.latest.progress}")]
        if self._finding is Finding.NO_FAILURE and self._mode is not Mode.VERDICT:
            return [VERDICT]
        return [FAILING_RUN] if self._finding is Finding.FAILING_RUN else []

    @property
    def _watcher(self) -> Watcher:
        return self._folder.watcher

    @property
    def _finding(self) -> Finding:
        search = self.latest
        if search and search.is_over:
            return Finding.FAILING_RUN if search.found else Finding.NO_FAILURE
        # After a save that cannot be loaded, it would be about the code before.
        return Finding.RUNNING if search and self._watcher.is_current else Finding.NO_SEARCH

    @property
    def _is_waiting(self) -> bool:
        return self._mode is Mode.WAITING and self._finding is Finding.RUNNING

    @property
    def _is_at_cause(self) -> bool:
        watcher = self._watcher
        return bool(watcher.instead) and watcher.run.number == watcher.difference

    @property
    def _shows_cause(self) -> bool:
        return self._is_at_cause and (self._mode is Mode.CAUSE or not self._watcher.notice)

    @property
    def _can_return(self) -> bool:
        """Whether `Y` leads to the user's own run. The search's new result comes first."""
        found = self.latest.found if self.latest else None
        has_news = self._finding is Finding.RUNNING or found not in (None, self._watcher)
        return self._watcher is not self._folder.own_watcher and not has_news

    @property
    def _awaits_cause(self) -> bool:
        """Whether only the search can find a step for `F`."""
        watcher = self._watcher
        # A scenario that has passed is compared with the save before, and so with another edit.
        is_own = watcher is self._folder.own_watcher
        has_step = watcher.difference is not None and (is_own or watcher.failure)
        return self._is_waiting and not has_step

    # --- keys -----------------------------------------------------------------------------------

    def intended_key(self, name: str) -> str:
        """Shift is easily overlooked."""
        if name == "f" and (self._watcher.difference is not None or self._awaits_cause):
            return DIFFERENCE.name
        return FAILING_RUN.name if name == "y" and self.latest else name

    def intercept(self, name: str) -> bool:
        """Refuse `F` or `Y` if it comes too early. Return whether that has used up the key."""
        if name == DIFFERENCE.name and self._awaits_cause:
            self._player.notice = NOT_YET
            return True
        if name in (DIFFERENCE.name, FAILING_RUN.name) and self._watcher.is_replaying:
            self._player.notice = f"{REPLAYING}."  # all that is known is about the save before
            return True
        self._mode = Mode.STEPPING
        return False

    def show_difference(self) -> None:
        """Go to the first changed step. A changed disk opens in the pane: the picture has none."""
        step = self._watcher.difference
        if step is None and self._finding is Finding.NO_FAILURE:
            self._show_verdict()
            return
        if step is None:
            self._player.notice = NO_DIFFERENCE
            return
        self._mode = Mode.CAUSE
        self._player.seek(step)
        self._player.controller.round = None
        moment, part = self._watcher.run.moment, self._watcher.changed_part
        if part and part.kind == "disk":
            self._player.controller.select(Target("member", member=moment.id_of(part.name)))
            self._app.pane.open("disk")
        else:
            self._app.pane.open("code" if self._folder.shows_edit else "why")

    def switch_run(self) -> None:
        """Show the failing run, as soon as there is one, or return to the user's own."""
        if self._can_return:
            self._folder.open(self._folder.own_watcher)
        elif self._watcher.problem:
            self._player.notice = self._watcher.problem
        elif self.latest and self.latest.is_over:
            self._show_result(self.latest)
        else:
            search = self.latest or Search(self._watcher)
            if not search.sources.changes and search.sources.is_released:
                raise UserError(NOT_EDITED.format(search.sources.paths["raft"]))
            self.latest, self._mode = search, Mode.WAITING

    # --- searching ------------------------------------------------------------------------------

    def after_edit(self) -> None:
        """Start at once, or "The scenario passes" would read as the verdict."""
        search = self.latest
        self.update()
        # The user's run may only have caught up with the save that the verdict is about.
        keeps_verdict = self.shows_verdict and self.latest is search
        if self._mode in (Mode.CAUSE, Mode.VERDICT) and not keeps_verdict:
            self._mode = Mode.STEPPING

    def update(self) -> None:
        """Start the search again if the code that is running has changed."""
        watcher = self._watcher
        is_wanted = self.starts_unasked or self.latest
        if not is_wanted or not watcher.is_current or watcher.run.sources is self._searched:
            return
        is_save = self._searched is not None
        self._searched = watcher.run.sources
        previous = self.latest
        try:
            sources = read_edit(watcher)
        except UserError as error:  # in `v3/`, which this run does not load
            self.latest = None
            self._player.notice = str(error)
            return
        if previous and previous.sources.texts == sources.texts:
            return
        self.latest = None
        own = self._folder.own_watcher
        is_named = isinstance(own, ScenarioWatcher)  # the user has chosen the scenario
        has_verdict = isinstance(own, ScenarioWatcher) and not (is_save and own.has_passed)
        if sources.changes and not has_verdict:
            self.latest = Search(watcher, previous.sources.changes if previous else ())
            is_tour = watcher is own and self._app.saver.is_only_tour
            is_idle = (watcher.is_untouched or is_tour) and not is_named
            self._mode = Mode.WAITING if is_idle else Mode.STEPPING
        if previous or self.latest:
            self._app.redraw()

    def poll(self, deadline: float) -> None:
        """Search the code that is running."""
        self.update()
        search = self.latest
        if search is None or self._finding is not Finding.RUNNING:
            return
        progress = search.progress
        while not (is_over := search.poll()) and monotonic() < deadline:
            pass
        if is_over and self._mode is Mode.WAITING:
            self._show_result(search)
        elif is_over:
            result = FOUND if search.found else search.verdict
            self._player.notice = f"{self._player.notice} {result}".lstrip()
        if is_over or search.progress != progress:
            self._app.redraw()

    def _show_result(self, search: Search) -> None:
        if search.found:
            self._mode = Mode.STEPPING
            self._folder.open(search.found)
            return
        if self._watcher is not self._folder.own_watcher:  # that run was about an earlier edit
            self._folder.open(self._folder.own_watcher)
        self._show_verdict()

    def _show_verdict(self) -> None:
        self._mode = Mode.VERDICT
        if self.latest and self.latest.edit:
            self._app.pane.open("code")
