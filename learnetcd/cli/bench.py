"""`learnetcd bench`: import and run the selected benchmark."""

from argparse import Namespace

from learnetcd.cli.entry_point import import_handler

BENCHMARKS = {
    "core": "learnetcd.checks.bench.core:run",
    "check": "learnetcd.checks.bench.checks:run",
    "http": "learnetcd.checks.bench.http:run",
    "cluster": "learnetcd.checks.bench.cluster:run",
    "stalls": "learnetcd.checks.bench.stalls:run",
    "class": "learnetcd_lectures.measure:run",
    "site": "learnetcd.checks.bench.site:run",
}


def run(args: Namespace) -> int:
    """Run a benchmark. Each has many imports of its own, so only that one is imported."""
    if args.against is not None:  # the folder given with `--baseline`
        return import_handler("learnetcd.checks.bench.versions:run")(args.against)
    return import_handler(BENCHMARKS[args.what])(args)
