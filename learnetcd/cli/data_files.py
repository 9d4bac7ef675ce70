"""`learnetcd replay PATH`: describe a real data directory, WAL or snapshot."""

from __future__ import annotations

import shlex
from argparse import Namespace

from learnetcd.data_files.browser import Browser
from learnetcd.data_files.contents import read_data_files
from learnetcd.data_files.findings import Progress
from learnetcd.data_files.paths import DataPaths
from learnetcd.data_files.report import report_lines
from learnetcd.progress import show_elapsed
from learnetcd.text import printable


def describe_data_files(paths: DataPaths, args: Namespace) -> int:
    """Print the report, and return 1 if there is damage other than a torn write."""
    progress = Progress()
    with show_elapsed(progress.describe):
        files = read_data_files(paths, progress)
    browser = Browser(files, shows_secrets=getattr(args, "show_secrets", False))
    if args.narrate and browser.pictures:
        for caption in browser.all_captions():
            print(printable(caption))
        print()
    print("\n".join(report_lines(files, lists_all_events=args.narrate)))
    if browser.pictures:
        command = f"learnetcd tui --recording {shlex.quote(str(paths.given))}"
        print(f"\nStep through it: {printable(command)}")
    return 0 if files.is_usable else 1
