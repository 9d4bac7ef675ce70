"""Opens a recording of kubectl: `--scenario kubectl`, `kubectl-outage`, or `--replay FILE`."""

import argparse
import json
import os
from collections.abc import Callable
from functools import partial

from learnetcd.checks.tiny.editions import FOLDER, find_copy
from learnetcd.errors import UserError
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import open_story
from learnetcd.tiny_stepper.frontends.kubectl.recording import BUNDLED, OUTAGE, read_recording
from learnetcd.util.text import user_path
from learnetcd.view_model.run import Run
from learnetcd_tui.app.kubectl_application import KubectlApplication
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.option_names import RAFT_VARIABLE, flag_for_attribute

SCENARIOS = {"kubectl": BUNDLED, "kubectl-outage": OUTAGE}
UNUSED_OPTIONS = ("members", "seed", "snapshot_count")


def open_kubectl(args: argparse.Namespace) -> tuple[Run, Callable[..., RunApplication]]:
    """Start at the wrong response if there is one. A user's own recording starts at its end."""
    if fields := os.environ.pop(RAFT_VARIABLE, ""):
        from learnetcd_tui.app.request_application import open_request  # lazy: it imports trio

        return open_request(*json.loads(fields))
    for name in (*UNUSED_OPTIONS, *(["scenario"] if args.replay else [])):
        if getattr(args, name) is not None:
            raise UserError(f"A recording of kubectl cannot take {flag_for_attribute(name)}.")
    folder = (find_copy(args.tiny, args.own_copies) if args.tiny else FOLDER).resolve()
    path = user_path(args.replay).resolve() if args.replay else SCENARIOS[args.scenario]
    run = open_story(read_recording(path), load(folder))
    if run.difference:
        run.seek(len(run.steps))
    elif args.replay:
        run.seek(run.start_of_last_command())
    return run, partial(KubectlApplication, folder=folder, path=path)
