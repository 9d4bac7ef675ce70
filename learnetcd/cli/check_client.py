"""`learnetcd check client`: search for the faults that break one's own client of etcd."""

import sys
from argparse import Namespace
from collections.abc import Iterator
from pathlib import Path

from platformdirs import user_cache_path

from learnetcd.errors import UserError
from learnetcd.recipes.demo.demos import use_file
from learnetcd.recipes.system.definition import EXAMPLE, read_system
from learnetcd.tiny_stepper.frontends.uses.check import ClientReport
from learnetcd.tiny_stepper.frontends.uses.search import RUNS, FaultSearch
from learnetcd.util.platforms import shell_command
from learnetcd.util.text import user_path


def run(args: Namespace) -> int:
    """Print the story of the simplest run that fails, and return 1 if there is one."""
    if args.example:
        print(use_file(args.example).read_text("utf-8"), end="")
        return 0
    if not args.file:
        raise UserError(f"Expected a Python file with your programs. {EXAMPLE}")
    search = FaultSearch(read_system(user_path(args.file)), None, args.seed, args.runs or RUNS)
    for _ in with_progress(search):
        pass
    report = ClientReport(search)
    print(report)
    if report.held:
        print(f"That is not a proof. For a longer search, add --runs {5 * search.budget}.")
        return 0
    try:
        options = [str(save_failure(search, Path(args.file).stem))]
    except OSError:  # the TUI can find it again
        options = ["--seed", str(args.seed)]
    command = shell_command("learnetcd", "tui", *options, "--scenario", args.file)
    print(f"\nTo step through it: {command}")
    return 1


def save_failure(search: FaultSearch, name: str) -> Path:
    """Keep the failing run, so that the TUI need not search. It stays out of the user's folder."""
    from learnetcd.tiny_stepper.frontends.uses.run import SystemRun  # lazy: it draws
    from learnetcd.tiny_stepper.frontends.uses.saved_client import write_client_run

    path = user_cache_path("learnetcd", ensure_exists=True) / f"{name}.run"
    write_client_run(SystemRun.found_by(search), path)
    return path


def with_progress(search: FaultSearch) -> Iterator[None]:
    """Run a search, and count its runs on a terminal."""
    is_terminal = sys.stderr.isatty()
    try:
        for _ in search.run():
            if is_terminal:
                print(f"\rRun {search.runs} of {search.budget} ...", end="", file=sys.stderr)
            yield
    finally:
        if is_terminal:
            print(f"\r{' ' * 30}\r", end="", file=sys.stderr, flush=True)
