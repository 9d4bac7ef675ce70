"""The TUI for one's own client: `learnetcd tui --scenario FILE`."""

import argparse
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from itertools import islice
from pathlib import Path

from textual.worker import get_current_worker

from learnetcd.errors import UserError
from learnetcd.recipes.system.definition import read_system
from learnetcd.tiny_stepper.frontends.uses.run import SystemRun
from learnetcd.tiny_stepper.frontends.uses.saved_client import read_client_run, write_client_run
from learnetcd.tiny_stepper.frontends.uses.search import RUNS, FaultSearch
from learnetcd.util.text import user_path
from learnetcd.view_model.run import Run
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.use_application import SystemApplication, SystemSaver
from learnetcd_tui.option_names import saved_tiny_run

OPENING_RUNS = 10
"""The search makes these before the TUI opens, and the others behind it."""
MAX_RUNS = 10 * RUNS
POLL_S = 0.3
WAITING = "The search has found a failure. Press 0 to see it{}."


def open_client(
    args: argparse.Namespace, folder: Path | None, seed: int, options: tuple[str, ...] = ()
) -> tuple[Run, Callable[..., RunApplication]]:
    """Play a saved run, or else search, and show the run that fails or the one without faults."""
    path = user_path(args.scenario) if args.scenario else None
    build: Callable[..., RunApplication] = partial(
        ClientApplication, reopening=("--scenario", args.scenario, *options)
    )

    if name := saved_tiny_run(args):
        run, notice = read_client_run(user_path(name), path, folder)
        return run, partial(build, path=path, notice=notice)
    assert path
    search = FaultSearch(read_system(path), folder, seed, MAX_RUNS)
    runs = search.run()
    for _ in islice(runs, RUNS if args.narrate else OPENING_RUNS):
        pass
    return SystemRun.found_by(search), partial(build, path=path, search=search, runs=runs)


class ClientApplication(SystemApplication):
    """Searches in the background, and starts again whenever the file is saved."""

    def __init__(
        self,
        run: Run,
        path: Path,
        reopening: tuple[str, ...],
        notice: str = "",
        search: FaultSearch | None = None,
        runs: Iterable[None] = (),
        **options: bool,
    ) -> None:
        """`runs` is the rest of the search. A saved run has none."""
        super().__init__(run, **options)
        self._path, self._search, self._runs = path, search, runs
        self._seen = self._tried = self._read()
        self._waiting: SystemRun | None = None
        """A failure that the search has found behind the run on the screen."""
        self._edits = 0
        self.pane.use_spare_room(False)  # a user's labels are long, so the timeline needs it
        self.saver = SystemSaver(self, write_client_run, reopening)
        self.player.notice = notice
        self.status = _describe(search) if search else ""

    def on_mount(self) -> None:
        """Start watching. Textual calls the base classes' handlers too."""
        self.set_interval(POLL_S, self._poll)
        if self._search and not self._search.found_in:
            self._begin(partial(self._continue, self._search, self._runs))

    def start_again(self) -> None:
        """Go to a failure that has been waiting, if any."""
        if self._waiting:
            self._show("", self._waiting, is_asked_for=True)
        super().start_again()

    def _begin(self, work: Callable[[], None]) -> None:
        self.run_worker(work, thread=True, exclusive=True, group="search")

    def _read(self) -> bytes:
        with suppress(OSError):  # an editor may be replacing the file
            return self._path.read_bytes()
        return b""

    def _poll(self) -> None:
        """An editor may save in several writes, so wait until two polls agree."""
        previous, self._seen = self._seen, self._read()
        if self._seen == previous and self._seen not in (self._tried, b""):
            self._tried = self._seen
            self._edits += 1
            self._show(f"Trying your edit {self._edits} ...")
            self._begin(self._search_again)

    # These run in the worker's thread.

    def _search_again(self) -> None:
        old = self.use
        try:
            search = FaultSearch(read_system(self._path), old.folder, old.seed, MAX_RUNS)
            runs = search.run(suspect=old.plan)
            for _ in islice(runs, 2):
                pass
            # If the edit has fixed the fault that was shown, show how it now survives that.
            run = SystemRun.found_by(search, otherwise=old.plan)
        except UserError as error:
            self._report(f"{error}\nThis run still has your earlier code.")
            return
        if search.found_in:
            status = f"Your edit {self._edits} has been tried, and fails {_cause(run, old)}."
            self._report(status, run, is_asked_for=True)
        else:
            self._report(_describe(search), run, is_asked_for=True)
            self._continue(search, runs)

    def _continue(self, search: FaultSearch, runs: Iterable[None]) -> None:
        try:
            for _ in runs:
                if not self._report(_describe(search)):
                    return
            run = SystemRun.found_by(search) if search.found_in else None
        except UserError as error:
            self._report(str(error))
        else:
            self._report(_describe(search), run)

    def _report(
        self, status: str, run: SystemRun | None = None, *, is_asked_for: bool = False
    ) -> bool:
        """Return False if nobody is interested any longer."""
        if get_current_worker().is_cancelled:
            return False
        with suppress(RuntimeError):  # the user has just quit
            self.call_from_thread(self._show, status, run, is_asked_for=is_asked_for)
        return True

    def _show(
        self, status: str, run: SystemRun | None = None, *, is_asked_for: bool = False
    ) -> None:
        """Only a key or a saved edit replaces the run on the screen."""
        self.status, self._waiting = status, None
        if run and not is_asked_for:
            self.status = WAITING.format(", without your own faults" if self.use.own_faults else "")
            self._waiting = run
        elif run:
            run.finish()
            self.open(run)
        if self.screen_stack:
            self.redraw()


def _cause(run: SystemRun, old: SystemRun) -> str:
    if not run.plan:
        return "without any fault"
    return "under the same fault" if set(run.plan) <= set(old.plan) else "under another fault"


def _describe(search: FaultSearch) -> str:
    if search.found_in:
        return ""
    ending = "" if search.runs >= search.budget else " so far"
    return f"The search has found no failure in {search.runs} runs{ending}."
