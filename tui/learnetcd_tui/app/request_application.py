"""The TUI for one request of kubectl, which the user has followed down to Raft."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.fate import fate_below_caption
from learnetcd.tiny_stepper.frontends.kubectl.outage.raft import raft_opening
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.view_model.run import Run
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.tiny_application import TinyApplication
from learnetcd_tui.app.tiny_saver import TinySaver
from learnetcd_tui.app.watched_folder import WatchedFolder
from learnetcd_tui.painters import keys
from learnetcd_tui.painters.state import KeyHint, StageState
from learnetcd_tui.tiny import LATENCY_MS, MAX_OPENING_STEPS, SEEDS

RETURN = KeyHint("escape", "Esc", "back to kubectl")
OPENING = "These members are simulated. They start with the recorded store."
RENAMED = "Here m1, m2 and m3 are simulated as S1, S2 and S3."
NOT_SAVED = "A recorded request cannot be saved. Press Esc to return to kubectl."


def open_request(folder: str, path: str, number: int) -> tuple[Run, Callable[..., RunApplication]]:
    """Crash the members that were down, elect a leader, and stop at the request's arrival."""
    recording, commands, step, successor = raft_opening(read_recording(Path(path)), number)
    watcher = Watcher(Path(folder), SEEDS[3], latency_ms=LATENCY_MS, v3=True, recording=recording)
    run = watcher.run
    for command in commands:
        run.perform(command)
    for _ in range(MAX_OPENING_STEPS if recording.requests else 0):
        if len(run.moment.requests) > len(recording.watches) or run.moment.failures:
            break
        run.next()
    if successor:
        _prepare_failover(run, successor)
    note = RENAMED if commands else OPENING
    return run, partial(RequestApplication, watcher=watcher, step=step, note=note)


def _prepare_failover(run: TinyRun, successor: str) -> None:
    """Lay the recorded crash ahead of the user: it comes once every disk has the write."""
    arrival, leader = run.number, run.moment.leader
    index = run.moment.states[leader].log.last_index + 1
    for _ in range(MAX_OPENING_STEPS):
        if all(state.durable.last_index >= index for state in run.moment.states.values()):
            run.perform(Command("crash", leader))
            run.perform(Command("time_out", successor))
            break
        run.next()
    run.seek(arrival)


class RequestApplication(TinyApplication):
    """Esc returns to the TUI that waits behind this one."""

    folder: WatchedFolder

    def __init__(self, run: Run, watcher: Watcher, step: Step, note: str, **options: bool) -> None:
        super().__init__(run, watcher, None, **options)
        assert self.search
        self.search.starts_unasked = False  # or a failing scenario would replace the request
        self.saver = DecliningSaver(self)
        self._step, self._note = step, note
        self._opening = watcher.run.number

    @property
    def _can_leave(self) -> bool:
        """Otherwise, Esc closes a tab or ends a selection."""
        is_busy = self.folder.watcher.is_replaying
        return not (is_busy or self.pane.tab or self.controller.selected or self.player.selected)

    def screen_state(self) -> StageState:
        """Say what becomes of the request. The way back follows the keys that step."""
        state = super().screen_state()
        run = self.folder.watcher.run
        is_opening = run is self.own_run and run.number == self._opening
        fate = fate_below_caption(self._step, run.moments[: run.number + 1], state.view.beat.first)
        aside = fate or (self._note if is_opening else "")
        if aside and self.pane.tab != "code":
            state = replace(state, aside=aside, hint="")
        hints = tuple(key for key in state.keys if key != keys.QUIT)  # it only returns, like Esc
        if not self._can_leave:
            return replace(state, keys=hints)
        others = [key for key in hints if key.name not in (RETURN.name, "e")]
        return replace(state, keys=(*others[:2], RETURN, *others[2:]))

    def press(self, name: str) -> None:
        """Handle a key."""
        if name == RETURN.name and self._can_leave:
            self.exit(0)
        else:
            super().press(name)


class DecliningSaver(TinySaver):
    """A saved run has no place for the store that this one starts from."""

    def is_worth_saving(self) -> bool:
        """Never."""
        return False

    def save(self, name: str) -> str:
        """Decline."""
        self.app.player.notice = NOT_SAVED
        return ""

    def save_recovery_file(self) -> None:
        """There is nothing to recover."""
