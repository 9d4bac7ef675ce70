"""The entry point of `learnetcd lab`, which responds before it loads the course."""

from argparse import Namespace

from learnetcd.util.edits import use_original


def run(args: Namespace) -> int:
    """Say what is happening, and then run the command."""
    use_original()
    print("Preparing the notebooks.", flush=True)
    from learnetcd_lessons.jupyter import lab  # this can take seconds

    return lab.run(args)
