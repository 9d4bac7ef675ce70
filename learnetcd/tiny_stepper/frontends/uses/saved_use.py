"""A use in a file: its settings, and for each step the user's fault. Opening it repeats them.

learnetcd tiny run of a use 1
{"use": "lock", "naive": false, "seed": 1, "steps": [null, ["kill", "Alice"]], "end": "..."}
"""

import json
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.uses.performance import UseFault
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.run_files import USE_HEADER
from learnetcd.util.text import read_text

VERSION = "1"


def write_use(run: UseRun, path: Path) -> None:
    """Save all of a run's steps, including those ahead."""
    document = {
        "use": run.use,
        "naive": run.is_naive,
        "seed": run.seed,
        "steps": [moment.fault for moment in run.moments[1:]],
        "end": run.moments[-1].step.caption,
    }
    path.write_text(f"{USE_HEADER} {VERSION}\n{json.dumps(document)}\n", "utf-8")


def read_use(path: Path, folder: Path | None) -> tuple[UseRun, str]:
    """Play a saved use. Return it with a warning if it goes differently, or else with ""."""
    header, _, text = read_text(path, "saved run").partition("\n")
    if header.removeprefix(USE_HEADER).strip() != VERSION:
        raise UserError(f"{path} has a newer format than version {VERSION}. Upgrade learnetcd.")
    try:
        saved = parse_nested(json.loads, text, path)
        use, seed, naive, end = str(saved["use"]), int(saved["seed"]), saved["naive"], saved["end"]
        faults = [UseFault(*fault) if fault else None for fault in saved["steps"]]
    except ValueError, TypeError, KeyError, OverflowError:
        raise UserError(f"{path} is damaged. Expected a use and its steps on line 2.") from None
    run = UseRun(use, folder, seed, naive=bool(naive))
    for fault in faults:
        if fault is None:
            run.next()
        elif fault in run.step.faults:
            run.inject(fault)
        else:
            return run, "The saved run stops here, because its next fault is impossible."
    if run.step.caption != end:
        return run, "This run was saved with other code. It has your faults, but ends differently."
    return run, ""
