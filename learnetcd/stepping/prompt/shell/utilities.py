"""The small Unix commands of the prompt, with their most common options."""

import operator
import re

from learnetcd.etcd.store_v2.timestamp import format_ns
from learnetcd.stepping.prompt.cluster import etcdctl_lines
from learnetcd.stepping.prompt.shell import hints
from learnetcd.stepping.prompt.shell.arguments import (
    UsageError,
    open_input,
    parse_number,
    parse_options,
)
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.file_system import Inode
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.prompt.shell.streams import Pipe, last_lines
from learnetcd.util.shell.syntax import NAME, UnsupportedError, unescape
from learnetcd.util.text import bytes_to_text, text_to_bytes

COMPARISONS = {
    "-eq": operator.eq,
    "-ne": operator.ne,
    "-lt": operator.lt,
    "-le": operator.le,
    "-gt": operator.gt,
    "-ge": operator.ge,
}
CONVERSION_OR_ESCAPE = r"(?s)%[-+ #0-9.*]*.?|\\."
MAX_SEQUENCE = 1_000
DAY_MS = 86_400_000
WEEKDAYS = ("Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed")
"""The year 1970 began on a Thursday."""
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


# --- output -------------------------------------------------------------------------------------


def _echo(context: Context, arguments: list[str]) -> int:
    flags = ""
    while arguments and re.fullmatch("-[neE]+", arguments[0]):
        flags += arguments.pop(0)
    text = " ".join(arguments)
    if flags.rfind("e") > flags.rfind("E"):  # the later of -e and -E decides
        text = re.sub(r"\\[\\abceEfnrtuUvx0]", lambda escape: unescape("echo", escape[0]), text)
    if "n" not in flags:
        text += "\n"
    context.stdout.write(text)
    return 0


def _printf(context: Context, arguments: list[str]) -> int:
    if arguments[:1] == ["--"]:
        del arguments[0]
    elif arguments and re.match("-.", arguments[0]):
        raise UnsupportedError(f"`printf {arguments[0]}`", "It has no options here.")
    if not arguments:
        raise UsageError("expected a format")
    template, *values = arguments

    def fill(directive: re.Match[str]) -> str:
        if directive[0] in ("%%", '\\"'):
            return directive[0][1]
        if directive[0].startswith("\\"):
            return unescape("printf", directive[0])
        value = values.pop(0) if values else ""
        return _convert(directive[0], value)

    while True:  # the format is repeated for as long as it consumes values
        count = len(values)
        context.stdout.write(re.sub(CONVERSION_OR_ESCAPE, fill, template))
        if len(values) in (0, count):
            return 0


def _convert(conversion: str, value: str) -> str:
    """Format one value of `printf`."""
    if not re.fullmatch(r"%-?[0-9]{0,3}[sdx]", conversion):
        raise UnsupportedError(f"`printf {conversion}`", "It has %s, %d and %x, with a width.")
    if conversion.endswith("s"):
        return bytes_to_text(conversion.encode() % text_to_bytes(value))  # a width counts bytes
    digits = value or "0"
    is_number = re.fullmatch("-?(0|[1-9][0-9]{0,18})|0x[0-9a-fA-F]{1,16}", digits)
    if not is_number or abs(int(digits, 0)) >= 2**63:
        raise UnsupportedError(f"{value!r} as a number for `printf`")
    number = int(digits, 0)
    if conversion.endswith("x"):
        number %= 2**64  # a negative number prints as its two's complement
    return conversion % number


def _seq(context: Context, arguments: list[str]) -> int:
    if len(arguments) not in (1, 2):
        raise UnsupportedError("this form of `seq`", "Use `seq [FIRST] LAST`.")
    first = parse_number("seq", arguments[0]) if len(arguments) == 2 else 1
    last = parse_number("seq", arguments[-1])
    if last - first >= MAX_SEQUENCE:
        raise UnsupportedError(f"`seq` with more than {MAX_SEQUENCE:,} numbers")
    context.stdout.write("".join(f"{number}\n" for number in range(first, last + 1)))
    return 0


def _date(context: Context, arguments: list[str]) -> int:
    _, operands = parse_options("date", arguments)
    words = operands or ["+%a %b %e %T UTC %Y"]
    if len(words) > 1 or not re.fullmatch(r"\+([^%]|%[FTYmdHMSsabe%])*", words[0]):
        raise UnsupportedError("this form of `date`", "Try `date +%F-%H%M%S` or `date +%s`.")
    world = context.scheduler.world
    context.hint_once(hints.SIMULATED_CLOCK)
    template = words[0].removeprefix("+")
    context.stdout.write(format_time(world.setup.wall_ms + world.now, template) + "\n")
    return 0


def format_time(ms: int, template: str) -> str:
    """Format a time since 1970 as `date` does."""
    seconds = ms // 1000
    date, clock = format_ns(seconds * 10**9).removesuffix("Z").split("T")
    year, month, day = date.split("-")
    hour, minute, second = clock.split(":")
    fields = {
        "%F": date,
        "%Y": year,
        "%m": month,
        "%b": MONTHS[int(month) - 1],
        "%d": day,
        "%e": f"{int(day):2}",
        "%a": WEEKDAYS[ms // DAY_MS % 7],
        "%T": clock,
        "%H": hour,
        "%M": minute,
        "%S": second,
        "%s": str(seconds),
        "%%": "%",
    }
    return re.sub("%.", lambda directive: fields[directive[0]], template)


# --- variables, files and conditions ------------------------------------------------------------


def _export(context: Context, arguments: list[str]) -> int:
    options, words = parse_options("export", arguments)
    if not words:
        raise UnsupportedError("`export` without a name", "Show a variable with `echo $NAME`.")
    for word in words:
        name, equals, value = word.partition("=")
        if not re.fullmatch(NAME, name):
            raise UnsupportedError(f"{name!r} as a name for `export`")
        if "f" in options:
            context.exported.add(f"{name}()")
        else:
            context.exported.add(name)
        if equals:
            context.assign(name, value)
    return 0


def _read(context: Context, arguments: list[str]) -> Steps[int]:
    options, names = parse_options("read", arguments)
    line = yield from open_input(context, "read", []).read_line()
    has_valid_names = bool(names) and all(map(str.isidentifier, names))
    needs_unescaping = "\\" in line and "r" not in options
    if not has_valid_names or needs_unescaping:
        raise UnsupportedError("this form of `read`", "Use `read -r NAME`.")
    words = re.findall(r"[^ \t\n]+[ \t]*", line)
    for number, name in enumerate(names):  # the last name gets the rest of the line
        end = None if number == len(names) - 1 else number + 1
        context.assign(name, "".join(words[number:end]).rstrip(" \t"))
    return 0 if line.endswith("\n") else 1


def _unset(context: Context, arguments: list[str]) -> int:
    options, names = parse_options("unset", arguments)
    for name in filter(str.isidentifier, names):
        if "f" in options or name not in context.variables:
            context.functions.pop(name, None)
        if "f" not in options:
            context.variables.pop(name, None)
            context.exported.discard(name)
    return 0


def _test(context: Context, arguments: list[str]) -> int:
    return 0 if _is_true(context, arguments) else 1


def _is_true(context: Context, arguments: list[str]) -> bool:
    match arguments:
        case []:
            return False
        case [text] | ["-n", text]:
            return text != ""
        case ["-z", text]:
            return text == ""
        case [left, "=" | "==", right]:
            return left == right
        case [left, "!=", right]:
            return left != right
        case [left, relation, right] if relation in COMPARISONS:
            return bool(COMPARISONS[relation](_integer(left), _integer(right)))
        case ["!", *rest] if len(rest) <= 3:
            return not _is_true(context, rest)
        case ["-d" | "-e" | "-f" | "-s" as test, name]:
            inode = context.tree().find(name)
            return inode is not None and _passes(inode, test)
        case [first, _] if first in COMPARISONS or first in ("=", "==", "!="):
            raise UsageError(f"{first}: unary operator expected")
    advice = "It has = != -eq -ne -lt -le -gt -ge -n -z -d -e -f -s and !."
    raise UnsupportedError(f"the test `{' '.join(arguments)}`", advice)


def _integer(text: str) -> int:
    if not re.fullmatch(r"\s*[-+]?[0-9]{1,19}\s*", text):
        raise UsageError(f"{text}: integer expression expected")
    return int(text)


def _passes(inode: Inode, test: str) -> bool:
    if test == "-d":
        return inode.is_folder
    if test == "-f":
        return not inode.is_folder
    if test == "-s" and isinstance(inode.content, Pipe):
        return inode.content.text != ""
    return True


def _bracket(context: Context, arguments: list[str]) -> int:
    if arguments[-1:] != ["]"]:
        raise UsageError("missing `]'")
    return _test(context, arguments[:-1])


def _alias(context: Context, arguments: list[str]) -> int:
    """Accept the one alias that the prompt already has."""
    if arguments in ([], ["k"]):
        context.stdout.write("alias k='kubectl'\n")
    elif arguments != ["k=kubectl"]:
        advice = (
            "`k` stands for kubectl. For etcdctl's flags, export variables such as ETCDCTL_CERT."
        )
        raise UnsupportedError("this `alias`", advice)
    return 0


def _clear(context: Context, arguments: list[str]) -> int:
    if arguments:
        raise UnsupportedError(f"`clear {arguments[0]}`")
    context.transcript.clear()
    return 0


def _history(context: Context, arguments: list[str]) -> int:
    ps1 = f"{context.scheduler.current.job.terminal}$ "
    typed = [line.text for line in context.transcript.lines if line.ps1 == ps1 and line.text]
    rows = [f"{number:5}  {text}\n" for number, text in enumerate(typed, 1)]
    count = len(rows)
    if limit := " ".join(arguments):
        count = parse_number("history", limit, "[0-9]{1,9}")
    context.stdout.write("".join(last_lines(rows, count)))
    return 0


def _help(context: Context, arguments: list[str]) -> Steps[int]:
    if arguments and etcdctl_lines.etcdctl_arguments(arguments) is not None:
        return (yield from context.run(["etcdctl", "help", *arguments]))
    if arguments[:1] in (["etcd"], ["etcdutl"]):
        return (yield from context.run([*arguments, "--help"]))
    context.stdout.write(hints.HELP)
    return 0


COMMANDS: dict[str, Builtin] = {
    "alias": _alias,
    "echo": _echo,
    "printf": _printf,
    "seq": _seq,
    "date": _date,
    "export": _export,
    "read": _read,
    "unset": _unset,
    "test": _test,
    "[": _bracket,
    "clear": _clear,
    "history": _history,
    "help": _help,
    "man": _help,
    ":": lambda context, arguments: 0,
    "true": lambda context, arguments: 0,
    "false": lambda context, arguments: 1,
}
