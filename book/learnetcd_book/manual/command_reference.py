"""The command reference: a page for each command, generated from the parsers.

Most commands use argparse, whose options become definition lists. `serve` and the clients follow
etcd's own syntax and have parsers of their own, so their pages show the text of `--help`.
"""

import argparse
import re
from collections.abc import Iterable, Iterator
from contextlib import redirect_stdout, suppress
from io import StringIO
from textwrap import dedent

from learnetcd.cli import tiny
from learnetcd.cli.commands import COMMANDS
from learnetcd.cli.parser import build_parser
from learnetcd.etcd.etcdctl import help as client_help
from learnetcd.etcd.etcdctl.v3.line import format_help
from learnetcd.etcd.etcdctl.v3.programs import PROGRAMS
from learnetcd.etcd.etcdctl.verbs import VERBS, Verb
from learnetcd.etcd.server.options.help import help_text
from learnetcd_book.manual.pages import toctree
from learnetcd_lessons.cli import parser as lesson

WIDTH = 80
"""The width of usage lines, whatever the terminal of the build."""

NEEDS_MARKUP = re.compile(
    r"(?P<code>`[^`]+`)|(?<![\w-])(?P<flag>--[a-z][\w-]*)|(?P<punctuation>[][*_<>|\\#])"
)
"""Matches code in backticks, a `--flag`, or a character that has a meaning in Markdown."""


def reference_pages() -> dict[str, str]:
    """Return the pages by their paths in Sphinx's source."""
    root = build_parser()
    has_own_parser = {command.name for command in COMMANDS if command.parses_own_args}
    texts = {}
    rows = []
    for name, summary, parser in subcommands(root):
        blocks = _own_parser_blocks(name) if name in has_own_parser else parser_blocks(parser)
        texts[name] = "\n\n".join([f"# learnetcd {name}", *blocks]) + "\n"
        rows.append(f"| [`{name}`]({name}.md) | {prose(summary)} |")
    table = "\n".join(["| command | purpose |", "|---|---|", *rows])
    introduction = "`learnetcd COMMAND --help` prints the same information in a terminal."
    texts["index"] = "\n\n".join(["# Commands", introduction, table, toctree([*texts])])
    return {f"manual/commands/{name}.md": text for name, text in texts.items()}


def _own_parser_blocks(name: str) -> Iterable[str]:
    """Return the blocks of a command that parses its own arguments."""
    match name:
        case "lesson":
            return lesson_blocks()
        case "tiny":
            return [code_block(tiny_help())]
        case "serve":
            return serve_blocks()
        case "ctl":
            return client_blocks("learnetcd ctl", client_help.program_help(), VERBS)
        case _:
            program = PROGRAMS[name]
            return client_blocks(str(program), format_help(program, ""), program.verbs)


def subcommands(
    parser: argparse.ArgumentParser,
) -> Iterator[tuple[str, str, argparse.ArgumentParser]]:
    """Yield the name, summary and parser of each subcommand, using argparse's private API."""
    for action in parser._actions:
        if isinstance(action, argparse._SubParsersAction):
            for listed in action._choices_actions:
                yield listed.dest, listed.help or "", action.choices[listed.dest]


def parser_blocks(parser: argparse.ArgumentParser) -> Iterator[str]:
    """Yield a command's description, usage, options and examples, and then its subcommands."""
    formatter = argparse.HelpFormatter(parser.prog, width=WIDTH)
    formatter.add_usage(parser.usage, parser._actions, parser._mutually_exclusive_groups, prefix="")
    description = (parser.description or "").strip()
    for paragraph in filter(None, description.split("\n\n")):
        is_preformatted = re.search(r"^ |\S   ", paragraph, re.M)  # indented, or in columns
        if is_preformatted:
            yield code_block(paragraph)
        else:
            yield prose(as_sentence(paragraph))
    yield code_block(formatter.format_help())
    for action in parser._actions:
        is_listed = not isinstance(action, argparse._HelpAction | argparse._SubParsersAction)
        if is_listed and action.help and action.help != argparse.SUPPRESS:
            usage = formatter._format_action_invocation(action)
            yield f"`{usage}`\n: {prose(formatter._expand_help(action))}"
    if examples := (parser.epilog or "").removeprefix("examples:\n").rstrip():
        yield f"**Examples**\n\n{code_block(examples)}"
    for _, _, subparser in subcommands(parser):
        yield f"## {subparser.prog.removeprefix('learnetcd ')}"
        yield from parser_blocks(subparser)


def lesson_blocks() -> Iterator[str]:
    """Yield the blocks of `learnetcd lesson`, whose chapters have a parser of their own."""
    yield from parser_blocks(lesson.build_parser())
    yield "## lesson N"
    yield from parser_blocks(lesson.build_chapter_parser("N"))


def serve_blocks() -> Iterator[str]:
    """Yield the help of `learnetcd serve`, with a section for each group of flags."""
    # Split at each `Title:` above a flag. The titles are captured, so they alternate with the text.
    overview, *groups = re.split(r"^(\w.*):\n(?=  --)", help_text(), flags=re.M)
    yield code_block(overview)
    for title, flags in zip(groups[::2], groups[1::2], strict=True):
        yield f"## {prose(title)}\n\n{code_block(flags)}"


def tiny_help() -> str:
    """Return the help of the tiny edition, which builds its parser only when it runs."""
    # argparse exits after printing the help.
    with redirect_stdout(StringIO()) as printed, suppress(SystemExit):
        tiny.run(["--help"])
    return printed.getvalue()


def client_blocks(program: str, overview: str, verbs: Iterable[Verb]) -> Iterator[str]:
    """Yield a client's help, and a section for each of its verbs."""
    yield code_block(overview)
    for verb in verbs:
        yield f"## {program.removeprefix('learnetcd ')} {verb.name}"
        yield code_block(client_help.verb_help(verb, program))


def as_sentence(text: str) -> str:
    """Give a summary a capital letter and a period."""
    if not text.endswith((".", ":")):
        text += "."
    return text[0].upper() + text[1:]


def code_block(text: str) -> str:
    """Return text that is shown verbatim."""
    return f"````text\n{dedent(text).rstrip()}\n````"


def prose(text: str) -> str:
    """Convert help text to Markdown. Backticks and flags are code, and the rest is literal."""
    return NEEDS_MARKUP.sub(_mark_up, " ".join(text.split()))


def _mark_up(match: re.Match[str]) -> str:
    if match["flag"]:
        return f"`{match['flag']}`"
    if match["punctuation"]:
        return "\\" + match["punctuation"]
    return match["code"]
