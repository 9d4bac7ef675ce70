"""The table of `learnetcd` commands.

Each command is one row, and is implemented by a function `run(args) -> int`. That function's module
is imported only when the command runs, because `learnetcd --help` must respond immediately and the
TUI alone takes a fifth of a second to import. A command's options are defined above its row.

Left out: shell completion. Only the clients have it.

Modules, in reading order: `row`, `learning`, `servers`, `runs`, `checks`.
"""

from learnetcd.cli.commands.checks import CHECKS
from learnetcd.cli.commands.learning import LEARNING
from learnetcd.cli.commands.row import Command
from learnetcd.cli.commands.runs import RUNS
from learnetcd.cli.commands.servers import SERVERS

__all__ = ["COMMANDS", "GROUPS", "Command"]

COMMANDS = (*LEARNING, *SERVERS, *RUNS, *CHECKS)
"""All commands, in the order of the reference. `parser.SECTIONS` arranges the help."""

GROUPS = {"check": "look for bugs with a model checker, random runs and real faults"}
"""The first word of commands with two words, and its line in the help."""
