"""Check what the views say about generated runs.

    python -m tests.stage.claims.search 1000 5000      1,000 runs, starting with the seed 5000

Every seventh run stays within plain Raft. A run with a false claim is saved for the TUI.
"""

import sys
from collections import Counter
from pathlib import Path

from tests.stage.claims.audit import Audit, FalseClaimError
from tests.stage.claims.explorer import Explorer
from tests.stage.claims.reader import Reader


def audit_run(seed, folder, reader_class=Reader):
    """Return how many claims of each kind were checked, or raise `FalseClaimError`."""
    reader = reader_class(seed)
    audit = Audit(reader.stage)
    try:
        for _ in reader.play():
            audit.check()
        audit.check_finished_run()
    except Exception as error:
        folder.mkdir(parents=True, exist_ok=True)
        path = folder / f"claims-{seed}.run"
        reader.session.save(path)
        error.add_note(f"seed {seed}: learnetcd tui --recording {path}")
        raise
    return audit.counts


def reader_for(seed):
    return Explorer if seed % 7 else Reader


def main(runs, first_seed):
    counts = Counter()
    failures = 0
    for seed in range(first_seed, first_seed + runs):
        try:
            counts += audit_run(seed, Path("build/claims"), reader_for(seed))
        except FalseClaimError as error:
            failures += 1
            print(*error.__notes__, *error.args, sep="; ", flush=True)
    for kind, count in sorted(counts.items()):
        print(f"{count:10,} {kind}")
    print(f"{runs - failures:,} of {runs:,} runs were clean, with {counts.total():,} claims.")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
