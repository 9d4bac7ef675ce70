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
WAITING = "The search has found a failure. Press 0 to see it, without your own faults."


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
        """A failure that was found while the user tried faults of their own."""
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
            self._show("", self._waiting, is_edit=True)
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
        self._report(_describe(search), run, is_edit=True)
        if not search.found_in:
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

    def _report(self, status: str, run: SystemRun | None = None, *, is_edit: bool = False) -> bool:
        """Return False if nobody is interested any longer."""
        if get_current_worker().is_cancelled:
            return False
        with suppress(RuntimeError):  # the user has just quit
            self.call_from_thread(self._show, status, run, is_edit=is_edit)
        return True

    def _show(self, status: str, run: SystemRun | None, *, is_edit: bool) -> None:
        self.status, self._waiting = status, None
        if run and self.use.own_faults and not is_edit:
            self.status, self._waiting = WAITING, run
        elif run:
            run.finish()
            self.open(run)
        if self.screen_stack:
            self.redraw()


def _describe(search: FaultSearch) -> str:
    if search.found_in:
        return ""
    ending = "" if search.runs >= search.budget else " so far"
    return f"The search has found no failure in {search.runs} runs{ending}."
