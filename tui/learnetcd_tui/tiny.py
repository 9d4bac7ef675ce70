"""`learnetcd tui --tiny [FOLDER]`: open the tiny edition, or a student's copy of it."""

from __future__ import annotations

import argparse
import os
from collections.abc import Callable
from functools import partial
from pkgutil import resolve_name

from learnetcd.errors import UserError
from learnetcd.stage.run import Run
from learnetcd.text import user_path
from learnetcd.tiny_cluster.run import open_run
from learnetcd.tiny_cluster.watcher import Watcher
from learnetcd_tui.app.folder_application import FolderApplication
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.options import CLUSTER_OPTIONS, flag_for_attribute


def open_tiny(args: argparse.Namespace) -> tuple[Run, Callable[..., RunApplication]]:
    """Start the run, and return it with the kind of application that shows it."""
    if args.source:
        raise UserError(f"Found both {args.source!r} and --tiny. A folder goes after --tiny.")
    for name in (*CLUSTER_OPTIONS, "attach", "narrate"):
        if name != "seed" and getattr(args, name):
            raise UserError(f"--tiny cannot be combined with {flag_for_attribute(name)}.")
    seed = 1 if args.seed is None else args.seed
    if args.tiny:
        folder = user_path(args.tiny)
        if not os.path.exists(folder):  # `my_etcd` and `mine` work anywhere in a lesson folder
            # The lessons depend on the TUI, so it can only load them by name.
            folder = resolve_name(args.own_copies)().get(args.tiny, folder)
        watcher = Watcher(folder, seed)
        return watcher.run, partial(FolderApplication, watcher=watcher)
    return open_run(seed=seed), RunApplication
