"""The command line. `commands` is the table of all commands, most of which have a module here.

`learnetcd tui` and `learnetcd export` live in the package `learnetcd_tui`; `learnetcd lesson` and
`learnetcd lab` live in `learnetcd_lessons`, `learnetcd book` in `learnetcd_book`.

Modules, in reading order: `entry_point`, `parser`, `streams` (shared by all commands); `simulate`,
`data_files`, `serve`, `tiny`, `ctl`, `check`, `check_cluster`, `check_tiny`, `check_client`,
`bench`, `exercise`, `differences` (one per command); `check_tiny_lab`, `check_tiny_v3`,
`check_tiny_random`, `check_tiny_members`, `check_tiny_bug`, `check_tiny_kubectl` and
`check_tiny_projects` (parts of `check tiny`).
"""

from learnetcd.cli.entry_point import main
from learnetcd.cli.parser import build_parser

__all__ = ["build_parser", "main"]
