"""The benches, by the name on the command line."""

from __future__ import annotations

from argparse import Namespace
from importlib import import_module


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    if args.against is not None:
        from learnetcd.verification.bench import versions

        return versions.run(args.against)
    if args.what == "http":
        from learnetcd.verification.bench import (
            http,  # here, because each bench imports much that the others don't need
        )

        return http.run(args)
    if args.what == "cluster":
        from learnetcd.verification.bench import cluster

        return cluster.run(args)
    if args.what == "stalls":
        from learnetcd.verification.bench import stalls

        return stalls.run(args)
    if args.what == "site":
        from learnetcd.verification.bench import site

        return site.run(args)
    if args.what == "check":
        from learnetcd.verification.bench import checks

        return checks.run(args)
    if args.what == "class":  # by its name: it is on a higher floor
        measure: int = import_module("learnetcd_lectures.measure").run(args)
        return measure
    from learnetcd.verification.bench import core

    return core.run(args)
