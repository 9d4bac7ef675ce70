"""A run of one's own client in a file. It has only the faults, so opening it executes nothing new.

learnetcd tiny run of a client 1
{"file": "cron.py", "seed": 1, "size": 3, "faults": [{"verb": "kill", ...}], "end": "..."}
"""

import json
from math import inf
from pathlib import Path
from typing import Any, get_args

from learnetcd.errors import UserError
from learnetcd.recipes.system.definition import read_system
from learnetcd.recipes.system.history import ENDINGS, Fault, Verb
from learnetcd.tiny_stepper.frontends.uses.run import SystemRun
from learnetcd.util.input_limits import parse_nested
from learnetcd.util.run_files import CLIENT_HEADER
from learnetcd.util.text import read_text

VERSION = "1"
MAX_SECONDS = 86_400


def write_client_run(run: SystemRun, path: Path) -> None:
    """Save the search's faults and the user's, without defaults: JSON has no infinity."""
    faults = [
        {
            name: value
            for name, value in fault._asdict().items()
            if value != Fault._field_defaults.get(name)
        }
        for fault in (*run.own_faults, *run.plan)
    ]
    document = {
        "file": run.system.title,
        "seed": run.seed,
        "size": run.size,
        "faults": faults,
        "end": run.moments[-1].step.caption,
    }
    path.write_text(f"{CLIENT_HEADER} {VERSION}\n{json.dumps(document)}\n", "utf-8")


def read_client_run(path: Path, file: Path | None, folder: Path | None) -> tuple[SystemRun, str]:
    """Play a saved run on the programs in `file`. Return it with a warning, or else with ""."""
    header, _, text = read_text(path, "saved run").partition("\n")
    if header.removeprefix(CLIENT_HEADER).strip() != VERSION:
        raise UserError(f"{path} has a newer format than version {VERSION}. Upgrade learnetcd.")
    try:
        saved = parse_nested(json.loads, text, path)
        title, seed, end = str(saved["file"]), int(saved["seed"]), saved["end"]
        size = 1 if saved["size"] == 1 else 3
        faults = [_read_fault(fields) for fields in saved["faults"]]
    except ValueError, TypeError, KeyError, OverflowError:
        raise UserError(f"{path} is damaged. Expected a run and its faults on line 2.") from None
    if file is None:
        raise UserError(f"{path} has no code. Add --scenario with the path of your {title!r}.")
    plan = tuple(fault for fault in faults if not fault.is_users)
    own = tuple(fault for fault in faults if fault.is_users)
    run = SystemRun(read_system(file), plan, folder, seed, size, own)
    run.finish()
    if run.step.caption != end:
        return run, "This run was saved with other code, and now ends differently."
    return run, ""


def _read_fault(fields: dict[str, Any]) -> Fault:
    fault = Fault(**fields)
    is_valid = (
        fault.verb in get_args(Verb.__value__)
        and all(isinstance(text, str) for text in (fault.target, fault.after))
        and fault.occurrence >= 1
        and 0 <= fault.delay_s <= MAX_SECONDS
        and (fault.lasts_s == inf or (fault.verb in ENDINGS and 0 <= fault.lasts_s <= MAX_SECONDS))
    )
    if not is_valid:
        raise ValueError(fault)
    return fault
