"""`learnetcd tui --tiny [FOLDER]`: open the tiny edition, or a student's copy of it."""

from __future__ import annotations

import argparse
import os
from pkgutil import resolve_name

from learnetcd.errors import UserError
from learnetcd.stage.run import Run
from learnetcd.text import user_path
from learnetcd.tiny_cluster.run import open_run
from learnetcd_tui.options import CLUSTER_OPTIONS, flag_for_attribute

SPOILER = """\
Spoiler: this shows our raft.py, which is the solution of the Raft lab that you have not finished.
To step your own code instead: learnetcd tui --tiny mine
Show the solution? [y/N] """


def open_tiny(args: argparse.Namespace) -> Run | None:
    """Start the run, unless the student decides not to see the solution of the lab."""
    if args.source:
        raise UserError(f"Found both {args.source!r} and --tiny. A folder goes after --tiny.")
    for name in (*CLUSTER_OPTIONS, "attach", "narrate"):
        if name != "seed" and getattr(args, name):
            raise UserError(f"--tiny cannot be combined with {flag_for_attribute(name)}.")
    seed = 1 if args.seed is None else args.seed
    # The lessons depend on the TUI, so it can only load them by name.
    lab, is_finished = resolve_name(args.raft_lab)()
    if args.tiny:
        folder = user_path(args.tiny)
        if lab and args.tiny == lab.name and not os.path.exists(folder):
            folder = lab  # `mine` works anywhere in a lesson folder
        return open_run(folder, seed)
    if lab and not is_finished and not _confirm(SPOILER):
        return None
    return open_run(seed=seed)


def _confirm(question: str) -> bool:
    try:
        return input(question).strip().lower() in ("y", "yes")
    except EOFError:
        return False
