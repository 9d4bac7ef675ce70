"""`learnetcd bench`: selects the package that has the benchmark."""

from __future__ import annotations

from argparse import Namespace

from learnetcd.bench import catalog
from learnetcd.cli.entry_point import import_handler


def run(args: Namespace) -> int:
    """Run a benchmark. That of a lecture is started by name, like `learnetcd class` itself."""
    if args.what == "class" and args.against is None:
        return import_handler("learnetcd_lectures.measure:run")(args)
    return catalog.run(args)
