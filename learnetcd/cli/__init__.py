"""The command line: `commands` is the table of all commands; most of them have a page here.

`learnetcd tui` and `learnetcd export` live in the package `learnetcd_tui`; `learnetcd lesson` and
`learnetcd lab` live in `learnetcd_lessons`, `learnetcd book` in `learnetcd_book`.

Pages, in reading order: `entry_point`, `parser`, `streams` (for all commands); `simulate`, `serve`,
`ctl`, `check`, `check_cluster`, `exercise`, `differences` (a command each).
"""

from importlib import import_module
from typing import TYPE_CHECKING

from learnetcd.cli.entry_point import main

if TYPE_CHECKING:
    from learnetcd.cli.parser import HelpLooks, HintingParser, build_parser, how_help_looks

__all__ = ["HelpLooks", "HintingParser", "build_parser", "how_help_looks", "main"]


def __getattr__(name: str) -> object:
    """Load the parser when a caller asks for it: `serve` and `ctl` need none."""
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    return getattr(import_module("learnetcd.cli.parser"), name)
