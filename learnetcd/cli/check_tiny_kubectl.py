"""The part of `learnetcd check tiny` that replays a recording of Kubernetes on a copy's store."""

from pathlib import Path
from textwrap import indent

from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
from learnetcd.tiny_stepper.frontends.scenarios.catalog import KUBECTL
from learnetcd.util.debuggers import handling_breakpoints
from learnetcd.util.platforms import shell_command

SUMMARY = "respond to a recording of Kubernetes"
TO_WATCH = "To follow it line by line, run this. Saving a fix replays the recording."


def check(folder: Path, *, is_named: bool = False) -> int:
    """Print the verdict, and return the exit code. Only `--scenario kubectl` demands a `v3/`."""
    if not (is_named or (folder / "v3").is_dir()):
        return 0
    with handling_breakpoints(lambda _frame: None):
        difference = find_difference(read_recording(), load(folder))
        report = str(difference or "")
    if difference and difference.has_other_snapshots:
        print(f"{'skipped':8} {KUBECTL:15} your store cannot restore the recording's snapshot")
        return 1 if is_named else 0
    print(f"{'failed' if difference else 'passed':8} {KUBECTL:15} {SUMMARY}")
    if difference:
        print(f"\n{indent(report, '  ')}")
    if difference or is_named:
        command = shell_command(
            "learnetcd", "tui", "--tiny", folder.as_posix(), "--scenario", KUBECTL
        )
        print(f"\n{TO_WATCH}\n\n  {command}")
    return 1 if difference else 0
