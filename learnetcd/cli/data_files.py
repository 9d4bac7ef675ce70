"""`learnetcd replay PATH`: describe a real data directory, WAL or snapshot."""

from argparse import Namespace

from learnetcd.util.platforms import shell_command
from learnetcd.util.progress import show_elapsed
from learnetcd.util.text import printable
from learnetcd.views.data_files.browser import Browser
from learnetcd.views.data_files.contents import read_data_files
from learnetcd.views.data_files.findings import ReadingProgress
from learnetcd.views.data_files.paths import DataPaths
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.report import report_lines


def describe_data_files(paths: DataPaths, args: Namespace) -> int:
    """Print the report. Return 1 if the data is unfit for etcd, or 2 if we cannot tell."""
    progress = ReadingProgress()
    with show_elapsed(progress.describe):
        files = read_data_files(paths, progress)
    # A program that calls this function may omit these two options.
    shows_values = getattr(args, "show_secrets", False)
    shows_keys = shows_values or getattr(args, "show_keys", False)
    redaction = Redaction(shows_keys, shows_values)
    browser = Browser(files, redaction)
    print("\n".join(report_lines(files, redaction, lists_all_events=args.narrate)))
    print()
    if args.narrate and browser.pictures:
        for caption in browser.all_captions():
            print(printable(caption))
        print()
    if not redaction.shows_keys:
        print("Names of keys and users are hidden, so this is safe to share. See --show-keys.")
    if args.narrate and not redaction.shows_values:
        print("Values are hidden. See --show-secrets.")
    if browser.pictures:
        command = f"learnetcd tui --recording {shell_command(str(paths.given))}"
        print(f"Step through it: {printable(command)}")
    if not files.is_understood:
        return 2
    return 0 if files.is_usable else 1
