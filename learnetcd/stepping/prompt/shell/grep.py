"""`grep`, which prints each line as soon as it arrives, so that it can follow a watch or a log."""

import re

from learnetcd.stepping.prompt.shell.arguments import (
    Options,
    UsageError,
    open_input,
    parse_number,
    parse_options,
)
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.patterns import Pattern
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, Reader, Writer, join_lines, last_lines
from learnetcd.util.shell.syntax import UnsupportedError


def run(context: Context, arguments: list[str]) -> Steps[int]:
    """Print the lines that match, and fail if there are none."""
    options, operands = parse_options("grep", arguments)
    has_pattern = bool(operands) or "e" in options
    if not has_pattern or ("E" in options and "F" in options):
        raise UsageError("expected a pattern, and at most one of -E and -F")
    if "e" not in options:
        options["e"] = [operands.pop(0)]
    search = _Search(options)
    reader = open_input(context, "grep", operands)
    stdout = Pipe() if "c" in options else context.stdout  # -c discards the lines
    count = yield from search.print_matches(reader, stdout)
    if "c" in options and "q" not in options:
        context.stdout.write(f"{count}\n")
    return 0 if count else 1


def run_extended(context: Context, arguments: list[str]) -> Steps[int]:
    """Run `egrep`."""
    return run(context, ["-E", *arguments])


class _Search:
    """What the options select, and how many lines they show around it."""

    def __init__(self, options: Options) -> None:
        self._options = options
        self._pattern = _compile(options)
        self._has_context = any(letter in options for letter in "ABC")
        if self._has_context and ("o" in options or "c" in options):
            raise UnsupportedError("`grep -o` or `grep -c` with lines of context")
        around = options.get("C", ["0"])
        self._after = parse_number("grep", options.get("A", around)[-1], "[0-9]{1,9}")
        self._before = parse_number("grep", options.get("B", around)[-1], "[0-9]{1,9}")
        self._limit: int | None = None
        if "m" in options:
            self._limit = parse_number("grep", options["m"][-1], "[1-9][0-9]{0,8}")

    def print_matches(self, reader: Reader, stdout: Writer) -> Steps[int]:
        """Print the selected lines with their context, and return how many were selected."""
        count = 0
        trailing = 0  # the lines of context still to print after the latest match
        skipped: list[str] = []  # the lines since the last printed one
        while count != self._limit or trailing:
            line = yield from reader.read_line()
            if not line:
                break
            line = line.removesuffix("\n")
            if count != self._limit and self._selects(line):
                if "q" in self._options:
                    return 1
                if self._has_context and count and len(skipped) > self._before:
                    stdout.write("--\n")
                stdout.write(join_lines(last_lines(skipped, self._before) + self._parts(line)))
                count += 1
                trailing = self._after
                skipped = []
            elif trailing:
                stdout.write(f"{line}\n")
                trailing -= 1
            else:
                skipped.append(line)
        return count

    def _selects(self, line: str) -> bool:
        match = self._pattern.search(line)
        if "v" in self._options:
            return match is None
        return match is not None

    def _parts(self, line: str) -> list[str]:
        """Return what to print for a selected line: all of it or, with `-o`, each match."""
        if "o" in self._options:
            return [match.group() for match in self._pattern.find_all(line) if match.group()]
        return [line]


def _compile(options: Options) -> Pattern:
    # Each line of each pattern is an alternative.
    expressions = "\n".join(options["e"]).split("\n")
    if "F" in options:
        expressions = [re.escape(text) for text in expressions]
    return Pattern(
        expressions,
        is_extended="E" in options or "F" in options,
        ignores_case="i" in options,
        is_word="w" in options,
    )
