"""`learnetcd exercise`: compare your part of a member with the reference, or print a stub of it.

    $ learnetcd exercise mine.py
    After message 5 of the scene newer-beats-longer (RequestVote, S1 to S3), yours granted, the
    reference refused, because ...

      learnetcd tui --impl mine.py --recording own-grant_vote.recording --step 31

Exit code 0 if your code does the same as the reference in all runs, 1 if not.
"""

from argparse import Namespace
from pathlib import Path

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.student_code.divergence import DEFAULT_RANDOM_RUNS, Divergence
from learnetcd.student_code.parts import PARTS
from learnetcd.student_code.stub import stub
from learnetcd.student_code.trial import run_trial
from learnetcd.util.platforms import shell_command


def run(args: Namespace) -> int:
    """Compare a file with the reference, or print a stub."""
    if args.stub is not None:
        if args.stub not in PARTS:
            raise unknown_name_error("part", args.stub, PARTS)
        print(stub(PARTS[args.stub]), end="")
        return 0
    if args.file is None:
        raise UserError(
            "Expected a file, as in `learnetcd exercise mine.py`. Use --stub PART to print one to "
            "start from."
        )
    path = Path(args.file)
    # `storms` is the number of random runs (`--runs`).
    if args.scene is not None:
        divergence = run_trial(path, [args.scene], storms=0, cases=False)
    else:
        random_runs = DEFAULT_RANDOM_RUNS if args.storms is None else args.storms
        divergence = run_trial(path, storms=random_runs)
    if divergence is None:
        where = f"the scene {args.scene}" if args.scene else "scenes, random runs and small cases"
        print(f"{path} matches the reference in all runs: {where}.")
        return 0
    print(divergence.sentence)
    if divergence.setup is not None:
        instructions = replay_command(path, divergence)  # also writes the recording
        print(f"\n{instructions}")
    return 1


def replay_command(path: Path, divergence: Divergence) -> str:
    """Write the recording, and return a command that opens it just before the divergence."""
    recording = divergence.recording()
    assert recording is not None, "the run is there"
    file = Path(f"own-{divergence.function}.recording")
    try:
        recording.save(file)
    except OSError as error:
        return f"  Cannot write {file}: {error.strerror}."
    return (
        f"  learnetcd tui --impl {shell_command(path)} --recording {file} "
        f"--step {divergence.step}\n"
        "opens the run one step before the difference; press Enter to continue."
    )
