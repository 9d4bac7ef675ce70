"""The `learnetcd lesson certificate` and `learnetcd lesson verify` commands."""

import argparse
from pathlib import Path

from learnetcd.util.platforms import shell_command
from learnetcd.util.text import count, printable_lines
from learnetcd_lessons import certificate
from learnetcd_lessons.grading import folder


def run_certificate(args: argparse.Namespace) -> int:
    """Regrade the completed exercises and write the certificate."""
    lessons_dir = folder.find(Path())
    out = args.file or lessons_dir / certificate.FILE
    passed = certificate.write(
        lessons_dir, args.name, out, lambda line: print(f"  {line}".rstrip(), flush=True)
    )
    print(f"\nWrote a certificate for {count(passed, 'solution')} to {out}")
    return 0


def run_verify(args: argparse.Namespace) -> int:
    """Verify a certificate. The exit code is 0 only if all of it was verified."""
    sandbox = (
        certificate.load_sandbox(allow_none=args.allow_no_sandbox) if args.run_programs else None
    )
    report = certificate.verify(args.file, args.run_programs, sandbox)
    if report.error:
        print(f"Invalid: {printable_lines(report.error)}")
        return 1
    for note in report.renamed:
        print(f"Warning: {note}")
    if report.outdated:
        for note in report.outdated:
            print(f"Not confirmed: {note}.")
        print(
            f"The rest is valid: {count(report.checked, 'solution')} checked. To check all of it, "
            "use the earlier version of learnetcd that wrote it."
        )
        return 1
    if not report.not_run:
        print(f"The certificate is valid: {count(report.checked, 'solution')} checked.")
        return 0
    print(
        f"Valid so far: {count(report.checked, 'solution')} checked.\nNot checked: "
        f"{count(report.not_run, 'program')}.\nTo run them: "
        f"learnetcd lesson verify --run-programs {shell_command(args.file)}"
    )
    return 1
