"""The benchmarks, by command-line name."""

from __future__ import annotations

from argparse import Namespace


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    if args.against is not None:
        from learnetcd.bench import versions

        return versions.run(args.against)
    if args.what == "http":
        from learnetcd.bench import (
            http,  # imported lazily, since each benchmark has many imports of its own
        )

        return http.run(args)
    if args.what == "cluster":
        from learnetcd.bench import cluster

        return cluster.run(args)
    if args.what == "stalls":
        from learnetcd.bench import stalls

        return stalls.run(args)
    if args.what == "site":
        from learnetcd.bench import site

        return site.run(args)
    if args.what == "check":
        from learnetcd.bench import checks

        return checks.run(args)
    from learnetcd.bench import core

    return core.run(args)
