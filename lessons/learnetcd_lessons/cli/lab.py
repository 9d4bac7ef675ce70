"""The entry point of `learnetcd lab`, which responds before it loads the course."""

from __future__ import annotations

from argparse import Namespace

from learnetcd.stepping.code_view.edits import require_original


def run(args: Namespace) -> int:
    """Say what is happening, and then run the command."""
    require_original("The course")
    print("Preparing the notebooks.", flush=True)
    from learnetcd_lessons.jupyter import lab  # this can take seconds

    return lab.run(args)
