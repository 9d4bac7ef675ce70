"""`learnetcd check tiny --bug etcd-18089`: plant one of etcd's own bugs, and open its run."""

import sys
from difflib import unified_diff
from pathlib import Path
from shutil import copytree
from tempfile import mkdtemp
from textwrap import fill

from platformdirs import user_state_path

from learnetcd.checks.tiny import editions
from learnetcd.cli.entry_point import execute
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.trial import try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import ETCD_BUGS
from learnetcd.util.edits import code_lines


def check(name: str, folder: Path) -> int:
    """Print the edit, its failure and its history. In a terminal, open the run too."""
    bug = ETCD_BUGS[name]
    (scenario,) = find_scenarios(bug.scenario)
    with editions.planted_copy(bug, folder) as copy:
        print(f"The edit, in a copy of {bug.file}:\n")
        old, new = (_code(place / bug.file) for place in (folder, copy))
        _, _, _, *lines = unified_diff(old, new, n=1)  # without its header
        for line in lines:
            print(f"  {line[0]} {line[1:]}")
        print(flush=True)
        verdict = try_scenario(scenario, copy)
        print(f"{verdict.outcome:8} {scenario.name:15} {scenario.summary}\n")
        print(fill(verdict.reason, 79), fill(" ".join(bug.history), 79), sep="\n\n", flush=True)
        if verdict.has_run and sys.stdin.isatty() and sys.stdout.isatty():
            kept = keep(copy, name)
            print(f"\nThe copy is {kept}.", flush=True)
            execute(["tui", "--tiny", str(kept), "--scenario", scenario.name])
    return int(verdict.outcome != "passed")


def keep(copy: Path, name: str) -> Path:
    """The user may edit the copy, or save a run that needs it, so it must outlast the command."""
    try:
        state = user_state_path("learnetcd", ensure_exists=True)
        return copytree(copy, Path(mkdtemp(prefix=f"{name}-", dir=state), copy.name))
    except OSError as error:
        raise UserError(f"Cannot keep the copy: {error}. Set XDG_STATE_HOME.") from None


def _code(file: Path) -> list[str]:
    return [line.strip() for line in code_lines(file.read_text("utf-8")).values()]
