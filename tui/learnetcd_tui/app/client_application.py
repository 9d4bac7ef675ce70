"""The TUI for one's own client: `learnetcd tui --scenario FILE`."""

import argparse
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from itertools import islice
from pathlib import Path

from textual.worker import get_current_worker

from learnetcd.errors import UserError
from learnetcd.recipes.system.definition import read_system
from learnetcd.tiny_stepper.frontends.uses.run import SystemRun
from learnetcd.tiny_stepper.frontends.uses.search import RUNS, FaultSearch
from learnetcd.util.text import user_path
from learnetcd.view_model.run import Run
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.app.use_application import SystemApplication

OPENING_RUNS = 10
"""The search makes these before the TUI opens, and the others behind it."""
MAX_RUNS = 10 * RUNS
POLL_S = 0.3


def open_client(
    args: argparse.Namespace, folder: Path | None, seed: int
) -> tuple[Run, Callable[..., RunApplication]]:
    """Begin a search, and show the run that fails, or else the one without faults."""
    path = user_path(args.scenario)
    search = FaultSearch(read_system(path), folder, seed, MAX_RUNS)
    runs = search.run()
    for _ in islice(runs, RUNS if args.narrate else OPENING_RUNS):
        pass
    return SystemRun.found_by(search), partial(
        ClientApplication, path=path, search=search, runs=runs
    )


class ClientApplication(SystemApplication):
    """Searches in the background, and starts again whenever the file is saved."""

    def __init__(
        self, run: Run, path: Path, search: FaultSearch, runs: Iterator[None], **options: bool
    ) -> None:
        """`runs` is the rest of the search."""
        super().__init__(run, **options)
        self._path, self._search, self._runs = path, search, runs
        self._seen = self._tried = self._read()
        self.status = _describe(search)

    def on_mount(self) -> None:
        """Start watching. Textual calls the base classes' handlers too."""
        self.set_interval(POLL_S, self._poll)
        if not self._search.found_in:
            self._begin(partial(self._continue, self._search, self._runs))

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
        old = self._search
        try:
            search = FaultSearch(read_system(self._path), old.folder, old.seed, MAX_RUNS)
            runs = search.run(suspect=old.result.plan)
            for _ in islice(runs, 2):
                pass
            # If the edit has fixed the fault that was shown, show how it now survives that.
            run = SystemRun.found_by(search, otherwise=old.result.plan)
        except UserError as error:
            self._report(f"{error}\nThis run still has your earlier code.")
            return
        self._report(_describe(search), run, search)
        if not search.found_in:
            self._continue(search, runs)

    def _continue(self, search: FaultSearch, runs: Iterator[None]) -> None:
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
        self, status: str, run: SystemRun | None = None, search: FaultSearch | None = None
    ) -> bool:
        """Return False if nobody is interested any longer."""
        if get_current_worker().is_cancelled:
            return False
        with suppress(RuntimeError):  # the user has just quit
            self.call_from_thread(self._show, status, run, search)
        return True

    def _show(self, status: str, run: SystemRun | None, search: FaultSearch | None) -> None:
        self._search = search or self._search
        self.status = status
        if run:
            run.finish()
            self.open(run)
        if self.screen_stack:
            self.redraw()


def _describe(search: FaultSearch) -> str:
    if search.found_in:
        return ""
    ending = "" if search.runs >= search.budget else " so far"
    return f"The search has found no failure in {search.runs} runs{ending}."
