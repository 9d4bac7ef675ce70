"""The prompt's text filters. They print what GNU's do in the C locale, or refuse."""

import base64
import re
from decimal import Decimal
from itertools import groupby

from learnetcd.stepping.prompt.shell import grep, hints
from learnetcd.stepping.prompt.shell.arguments import (
    UsageError,
    open_input,
    parse_number,
    parse_options,
)
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Reader, join_lines, last_lines, split_lines
from learnetcd.util.shell.syntax import UnsupportedError
from learnetcd.util.text import bytes_to_text, text_to_bytes

AWK_PROGRAM = re.compile(r" *\{ *print +\$([0-9]{1,3}|NF)(, *\$([0-9]{1,3}|NF))* *\} *")
"""The only supported form of program, such as `{print $1, $NF}`."""


def _cat(context: Context, arguments: list[str]) -> Steps[int]:
    exit_code = 0
    _, names = parse_options("cat", arguments)
    for name in names or ["-"]:
        files = [] if name == "-" else [name]
        try:
            reader = open_input(context, "cat", files)
        except UsageError as error:
            context.stderr.write(f"cat: {error}\n")
            exit_code = error.exit_code
            continue
        while line := (yield from reader.read_line()):
            context.stdout.write(line)
    return exit_code


def _read_lines(reader: Reader) -> Steps[list[str]]:
    text = yield from reader.read_all()
    return split_lines(text)


def _count_and_input(context: Context, name: str, arguments: list[str]) -> tuple[int, Reader]:
    if arguments:
        arguments[0] = re.sub(r"^-(?=\d)", "-n", arguments[0])  # -5 is short for -n5
    options, rest = parse_options(name, arguments)
    count = parse_number(name, options.get("n", ["10"])[-1], "[0-9]{1,18}")
    return count, open_input(context, name, rest)


def _head(context: Context, arguments: list[str]) -> Steps[int]:
    count, reader = _count_and_input(context, "head", arguments)
    while count and (line := (yield from reader.read_line())):
        context.stdout.write(line)
        count -= 1
    return 0


def _tail(context: Context, arguments: list[str]) -> Steps[int]:
    count, reader = _count_and_input(context, "tail", arguments)
    text = yield from reader.read_all()
    lines = re.findall(r".*\n|.+", text)  # with their newlines, which the last may lack
    context.stdout.write("".join(last_lines(lines, count)))
    return 0


def _cut(context: Context, arguments: list[str]) -> Steps[int]:
    options, rest = parse_options("cut", arguments)
    if "f" not in options:
        context.hint(hints.FAULTS)  # the user may have meant the fault that cuts a link
        raise UsageError("expected fields, as in `cut -d, -f1`", exit_code=1)
    delimiter = options.get("d", ["\t"])[-1]
    if len(text_to_bytes(delimiter)) != 1 or len(options["f"]) > 1:
        raise UnsupportedError("this form of `cut`", "Use one -f, and one character after -d.")
    wanted = {parse_number("cut", text, "[1-9][0-9]{0,8}") for text in options["f"][0].split(",")}
    reader = open_input(context, "cut", rest)
    while line := (yield from reader.read_line()):
        fields = line.removesuffix("\n").split(delimiter)
        if len(fields) > 1:  # a line without the delimiter is printed whole
            fields = [text for number, text in enumerate(fields, 1) if number in wanted]
        context.stdout.write(f"{delimiter.join(fields)}\n")
    return 0


def _awk(context: Context, arguments: list[str]) -> Steps[int]:
    options, rest = parse_options("awk", arguments)
    separator = options.get("F", [" "])[-1]
    program = rest[0] if rest else ""
    if not AWK_PROGRAM.fullmatch(program) or not re.fullmatch(r"[ -~]|[ ,:;=]+", separator):
        raise UnsupportedError("this form of `awk`", "Use `awk -F, '{print $1, $3}'`, after grep.")
    reader = open_input(context, "awk", rest[1:])
    while line := (yield from reader.read_line()):
        line = line.removesuffix("\n")
        fields = re.findall(r"[^ \t]+", line) if separator == " " else line.split(separator)
        values = dict(enumerate([line, *fields]))  # $0 is the whole line
        numbered = program.replace("NF", str(len(fields)))  # $NF is the last field
        printed = [values.get(int(number), "") for number in re.findall(r"\d+", numbered)]
        context.stdout.write(" ".join(printed) + "\n")
    return 0


def _sort(context: Context, arguments: list[str]) -> Steps[int]:
    options, rest = parse_options("sort", arguments)

    def key(line: str) -> tuple[Decimal, bytes]:
        number = Decimal(0)
        if "n" in options and (found := re.match(r"[ \t]*(-?[0-9]*\.?[0-9]+)", line)):
            number = Decimal(found[1])
        if "n" in options and "u" in options:
            return number, b""  # lines with the same number are duplicates
        return number, text_to_bytes(line)

    lines = yield from _read_lines(open_input(context, "sort", rest))
    lines.sort(key=key, reverse="r" in options)
    if "u" in options:
        lines = [next(equal) for _, equal in groupby(lines, key)]
    context.stdout.write(join_lines(lines))
    return 0


def _uniq(context: Context, arguments: list[str]) -> Steps[int]:
    options, files = parse_options("uniq", arguments)
    lines = yield from _read_lines(open_input(context, "uniq", files))
    for line, repeats in groupby(lines):
        if "c" in options:
            context.stdout.write(f"{len(list(repeats)):7} {line}\n")
        else:
            context.stdout.write(f"{line}\n")
    return 0


def _wc(context: Context, arguments: list[str]) -> Steps[int]:
    options, files = parse_options("wc", arguments)
    text = yield from open_input(context, "wc", files).read_all()
    data = text_to_bytes(text)
    counts = {"l": data.count(b"\n"), "w": len(data.split()), "c": len(data)}
    if len(options) == 1:
        width = 1
    elif files:
        width = len(str(len(data)))
    else:
        width = 7  # the real one cannot know the size of a pipe in advance
    columns = [f"{counts[letter]:{width}}" for letter in counts if letter in options or not options]
    context.stdout.write(" ".join(columns + files) + "\n")
    return 0


def _base64(context: Context, arguments: list[str]) -> Steps[int]:
    options, rest = parse_options("base64", arguments)
    text = yield from open_input(context, "base64", rest).read_all()
    data = text_to_bytes(text)
    if "d" not in options:
        context.stdout.write(base64.encodebytes(data).decode())
        return 0
    try:
        # The input may hold several encoded values, so split it after each run of `=` padding.
        values = re.split(rb"(?<==)(?!=)", data.replace(b"\n", b""))
        data = b"".join(base64.b64decode(value, validate=True) for value in values)
    except ValueError:
        raise UsageError("invalid input", exit_code=1) from None
    context.stdout.write(bytes_to_text(data))
    return 0


COMMANDS: dict[str, Builtin] = {
    "awk": _awk,
    "base64": _base64,
    "cat": _cat,
    "cut": _cut,
    "egrep": grep.run_extended,
    "grep": grep.run,
    "head": _head,
    "less": _cat,
    "more": _cat,
    "sort": _sort,
    "tail": _tail,
    "uniq": _uniq,
    "wc": _wc,
}
