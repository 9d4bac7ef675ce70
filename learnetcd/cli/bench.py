"""`learnetcd bench`: import and run the selected benchmark."""

from __future__ import annotations

from argparse import Namespace

from learnetcd.cli.entry_point import import_handler

BENCHMARKS = {
    "core": "learnetcd.bench.core:run",
    "check": "learnetcd.bench.checks:run",
    "http": "learnetcd.bench.http:run",
    "cluster": "learnetcd.bench.cluster:run",
    "stalls": "learnetcd.bench.stalls:run",
    "class": "learnetcd_lectures.measure:run",
    "site": "learnetcd.bench.site:run",
}


def run(args: Namespace) -> int:
    """Run a benchmark. Each has many imports of its own, so only that one is imported."""
    if args.against is not None:  # the folder given with `--baseline`
        return import_handler("learnetcd.bench.versions:run")(args.against)
    return import_handler(BENCHMARKS[args.what])(args)
