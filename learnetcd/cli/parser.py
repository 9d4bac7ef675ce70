"""The parser of the command line, built from the table of commands.

$ learnetcd simulat
learnetcd: argument COMMAND: invalid choice: 'simulat' (choose from ...)
Did you mean 'simulate'? See `learnetcd --help`.
"""

import argparse
import re
from collections.abc import Mapping, Sequence
from itertools import chain
from textwrap import shorten
from typing import Any, NoReturn, TypedDict

from learnetcd import __version__
from learnetcd.cli.commands import COMMANDS, GROUPS
from learnetcd.cli.commands.row import Command
from learnetcd.errors import did_you_mean
from learnetcd.util import compiled
from learnetcd.util.text import printable_lines

DESCRIPTION = "See how etcd works: step through a cluster, break it, rewind, and ask why."

SECTIONS = {
    "start here": ("tui", "lesson", "class"),
    "the course in other forms": ("lab", "site", "book"),
    "real members": ("cluster", "serve", "etcdctl", "ctl", "kubernetes"),
    "scenes and recordings": ("simulate", "replay", "export"),
    "more for learners": ("tiny", "demo", "exercise", "differences"),
    "more for operators": ("etcdutl", "certs"),
    "for maintainers": ("check", "bench"),
}
"""The commands under each heading of the help."""


def build_parser(commands: Sequence[Command] = COMMANDS) -> argparse.ArgumentParser:
    """Build the parser for rows of the table, by default for all of them.

    Besides the options, the parsed arguments have `parser` (that of the chosen command), `work`
    (its handler, as `module:function`) and `computes` (whether it is CPU-intensive).
    """
    parser = OverviewParser("learnetcd", "[--version] COMMAND ...", DESCRIPTION, SECTIONS)
    parser.add_argument("--version", action=ShowVersion, nargs=0, help="print the version")
    parser.set_defaults(parser=parser)
    groups = {"": parser.commands}  # `check swarm` is in the group "check", and `tui` in ""
    for command in commands:
        group, _, name = command.name.rpartition(" ")
        if group not in groups:
            group_help = help_options(GROUPS[group], epilog="")
            group_parser = parser.commands.add_parser(group, help=GROUPS[group], **group_help)
            group_parser.set_defaults(parser=group_parser)
            groups[group] = group_parser.add_subparsers(title="commands", metavar="COMMAND")
        command_parser = groups[group].add_parser(
            name,
            help=command.summary,
            **help_options(command.description, f"examples:\n{command.examples}"),
        )
        command.add_options(command_parser)
        command_parser.set_defaults(
            parser=command_parser, work=command.handler, computes=command.cpu_intensive
        )
    return parser


class HelpOptions(TypedDict):
    """The arguments that all our parsers share."""

    description: str
    epilog: str
    formatter_class: type[argparse.HelpFormatter]
    allow_abbrev: bool


def help_options(description: str, epilog: str) -> HelpOptions:
    """Return parser arguments that preserve line breaks in the help text."""
    return HelpOptions(
        description=description,
        epilog=epilog,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        # An abbreviation that works today would change its meaning with a new option.
        allow_abbrev=False,
    )


class ShowVersion(argparse.Action):
    """Prints the version, and whether the core would run compiled or from source."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object) -> None:
        """Print the version and exit."""
        compiled.enable()
        form = "compiled core" if compiled.is_enabled() else "plain source"
        print(f"learnetcd {__version__} ({form})")
        parser.exit()


class HintingParser(argparse.ArgumentParser):
    """argparse's parser, with a hint for a misspelt word."""

    def __init__(self, *args: Any, **options: Any) -> None:  # noqa: ANN401 - argparse's arguments
        super().__init__(*args, **options)
        self.suggest_on_error = False  # Python 3.15's own hints, which leave out flags

    def error(self, message: str) -> NoReturn:
        """Print argparse's message, the nearest known word, and how to get help."""
        flags = [flag for flag in self._option_string_actions if flag.startswith("--")]
        advice = f"{spelling_hint(message, flags)} See `{self.prog} --help`."
        self.exit(2, f"{self.prog}: {printable_lines(message)}\n{advice.strip()}\n")


class OverviewParser(HintingParser):
    """A parser with too many commands for one screen, and therefore with two levels of help.

    `--help` shows the first sections. `--help-all` shows all of them, and the examples.
    """

    SECTIONS_ON_FIRST_SCREEN = 3

    def __init__(
        self, prog: str, usage: str, description: str, sections: Mapping[str, Sequence[str]]
    ) -> None:
        """Create a parser without commands. Add them with `commands.add_parser`."""
        super().__init__(prog, f"{prog} {usage}", **help_options(description, epilog=""))
        self.sections = sections
        self.add_argument("--help-all", action=ShowAllCommands, nargs=0)
        self.commands = self.add_subparsers(
            prog=prog, metavar="COMMAND", parser_class=HintingParser
        )

    def format_help(self, *, complete: bool = False) -> str:
        """Return the first screen of the help, or all of it."""
        # argparse has no public way to list the commands.
        summaries = {action.dest: action.help for action in self.commands._choices_actions}
        titles = list(self.sections)
        if not complete:
            titles = titles[: self.SECTIONS_ON_FIRST_SCREEN]
        parts = [f"usage: {self.usage}", self.description]
        shown = []
        for title in titles:
            names = [name for name in self.sections[title] if name in summaries]
            shown += names
            lines = [f"  {name:<13}{summaries[name]}" for name in names]
            parts.append("\n".join([f"{title}:", *lines]))
        footer = f"`{self.prog} COMMAND --help` explains a command.\n"
        if complete:
            parts.append(self.epilog)
        else:
            footer += self._more_commands_line(summaries.keys() - shown)
        parts.append(footer)
        return "\n\n".join(part for part in parts if part)

    def _more_commands_line(self, omitted: set[str]) -> str:
        """Return a line that names as many of the omitted commands as fit in 80 columns."""
        names = [name for name in chain.from_iterable(self.sections.values()) if name in omitted]
        line = f"`{self.prog} --help-all` lists {len(names)} more: {', '.join(names)}"
        return shorten(line, width=79, placeholder=" ...") + "\n"


class ShowAllCommands(argparse.Action):
    """Prints the second level of an `OverviewParser`'s help."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object) -> None:
        """Print all commands and exit."""
        assert isinstance(parser, OverviewParser)
        print(parser.format_help(complete=True), end="")
        parser.exit()


def spelling_hint(message: str, flags: Sequence[str]) -> str:
    """Return a hint for the two messages of argparse about an unknown word.

    argument COMMAND: invalid choice: 'simulat' (choose from 'tui', 'simulate')
    unrecognized arguments: --sede 3
    """
    if match := re.search(r"invalid choice: '(.*?)' \(choose from (.*)\)", message):
        return did_you_mean(match[1], re.findall(r"[\w-]+", match[2]))
    if match := re.search(r"unrecognized arguments: ([^\s=]+)", message):
        return did_you_mean(match[1], flags)
    return ""
