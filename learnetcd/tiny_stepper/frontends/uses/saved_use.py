"""A use in a file: its settings, and for each step the user's fault. Opening it repeats them.

learnetcd tiny run of a use 2
{"use": "lock", "naive": false, "seed": 1, "steps": [null, ["kill", "Alice"]], "end": "..."}
"""

import json
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.tiny_stepper.frontends.uses.steps import UseFault
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.run_files import USE_HEADER
from learnetcd.util.text import read_text

VERSION = "2"
READABLE = ("1", VERSION)
"""Version 1 divided a use into other steps, so its faults come at about the same time."""


def write_use(run: UseRun, path: Path) -> None:
    """Save all of a run's steps, including those ahead."""
    document = {
        "use": run.use,
        "naive": run.is_naive,
        "seed": run.seed,
        "insists": any(fault.insists for fault in run.plan),
        "steps": [moment.fault for moment in run.moments[1:]],
        "end": run.moments[-1].step.caption,
    }
    path.write_text(f"{USE_HEADER} {VERSION}\n{json.dumps(document)}\n", "utf-8")


def read_use(path: Path, folder: Path | None) -> tuple[UseRun, str]:
    """Play a saved use. Return it with a warning if it goes differently, or else with ""."""
    header, _, text = read_text(path, "saved run").partition("\n")
    version = header.removeprefix(USE_HEADER).strip()
    if version not in READABLE:
        raise UserError(f"{path} has a newer format than version {VERSION}. Upgrade learnetcd.")
    try:
        saved = parse_nested(json.loads, text, path)
        use, seed, naive, end = str(saved["use"]), int(saved["seed"]), saved["naive"], saved["end"]
        faults = [UseFault(*fault) if fault else None for fault in saved["steps"]]
    except ValueError, TypeError, KeyError, OverflowError:
        raise UserError(f"{path} is damaged. Expected a use and its steps on line 2.") from None
    run = UseRun(
        use, folder, seed, naive=bool(naive), insists=bool(saved.get("insists", version == "1"))
    )
    impossible = []
    for fault in faults:
        if fault is None:
            run.next()
        elif _approach(run, fault):
            run.inject(fault)
        else:
            impossible.append(f"{fault.verb} {fault.target}")
    if impossible:  # its program has already finished, say
        return run, f"These saved faults are no longer possible: {', '.join(impossible)}."
    is_same = run.step.caption == end or version != VERSION
    if version != VERSION and str(end).startswith("The guarantee"):  # only its verdict compares
        run.finish()
        is_same = run.step.caption.startswith(str(end).partition(".")[0])
    if not is_same:
        return run, "This run was saved with other code. It has your faults, but ends differently."
    return run, ""


def _approach(run: UseRun, fault: UseFault) -> bool:
    """Go to the nearest step at which a fault is possible, but not back past an earlier one."""
    now = run.view().number
    first = max((at for at, moment in enumerate(run.moments) if moment.fault), default=0)
    steps = [at for at in range(first, len(run.moments)) if fault in run.moments[at].step.faults]
    if steps:
        run.seek(min(steps, key=lambda at: abs(at - now)))
    return bool(steps)
