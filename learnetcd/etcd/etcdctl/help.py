"""Help: the output of `--help`, built from the table of verbs in etcdctl's form.

    NAME:
       learnetcd ctl get - retrieve the value of a key

    USAGE:
       learnetcd ctl get [command options] <key>

    OPTIONS:
       --sort        returns result in sorted order
       --quorum, -q  require quorum for get request

Source: urfave/cli 1.22, template.go.
"""

from collections.abc import Sequence

from learnetcd.etcd.etcdctl.flags import Flag, FlagKind, with_dashes
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.verbs import GROUPS, HELP, VERBS, VERSION, Verb, verbs_in_group

PROGRAM = "learnetcd ctl"

EMULATED_VERSION = "3.4.23"
"""The etcdctl version whose output `ctl` reproduces."""

VERSION_TEXT = f"etcdctl version: {EMULATED_VERSION}\nAPI version: 2"


def program_help() -> str:
    """Return the top-level help, which lists all verbs and global flags."""
    rows = {verb.name: verb.usage for verb in verbs_in_group("")} | GROUPS
    table_order = [verb.name.split()[0] for verb in VERBS]
    names = sorted(rows, key=table_order.index)
    commands = [(name, rows[name]) for name in names]
    commands.append(("help, h", "Shows a list of commands or help for one command"))
    return format_sections(
        ("NAME", f"{PROGRAM} - A simple command line client for etcd."),
        ("API", "These commands use the v2 API. For the v3 API, use `learnetcd etcdctl`."),
        ("USAGE", f"{PROGRAM} [global options] command [command options] [arguments...]"),
        ("VERSION", EMULATED_VERSION),
        ("COMMANDS", format_columns(commands)),
        ("GLOBAL OPTIONS", format_options([*GLOBAL_FLAGS, HELP, VERSION])),
    )


def group_help(group: str) -> str:
    """Return a group's help, which lists its verbs."""
    commands = [(verb.last_word, verb.usage) for verb in verbs_in_group(group)]
    return format_sections(
        ("NAME", f"{PROGRAM} {group} - {GROUPS[group]}"),
        ("USAGE", f"{PROGRAM} {group} command [command options] [arguments...]"),
        ("COMMANDS", format_columns(commands)),
        ("OPTIONS", f"{format_options([HELP])}\n"),
    )


def verb_help(verb: Verb, program: str = PROGRAM) -> str:
    """Return a verb's help, which lists its flags and arguments."""
    options = " [command options]" if verb.flags else ""
    texts = [
        ("NAME", f"{program} {verb.name} - {verb.usage}"),
        ("USAGE", f"{program} {verb.name}{options} {verb.arguments}"),
    ]
    if verb.description:
        texts.append(("DESCRIPTION", verb.description))
    if verb.flags:
        texts.append(("OPTIONS", f"{format_options(verb.flags)}\n"))
    return format_sections(*texts)


def format_sections(*texts: tuple[str, str]) -> str:
    """Return titles, each with its text indented below it."""
    return "\n\n".join(f"{title}:\n{indent_text(text)}" for title, text in texts)


def indent_text(text: str) -> str:
    """Indent a text by three columns, except for its inner empty lines, as etcdctl does."""
    lines = text.split("\n")
    for number, line in enumerate(lines):
        if line or number in (0, len(lines) - 1):
            lines[number] = f"   {line}"
    return "\n".join(lines)


def format_options(flags: Sequence[Flag]) -> str:
    """Format the flags and their descriptions."""
    return format_columns([(format_flag_names(flag), describe_flag(flag)) for flag in flags])


def format_flag_names(flag: Flag) -> str:
    """Return the names of a flag with its value: `--output simple, -o simple`."""
    if flag.kind is FlagKind.SWITCH:
        return ", ".join(map(with_dashes, flag.names))
    placeholder = "value"
    if "`" in flag.usage:  # a word in backquotes names the value
        placeholder = flag.usage.split("`")[1]
    return ", ".join(f"{with_dashes(name)} {placeholder}" for name in flag.names)


def describe_flag(flag: Flag) -> str:
    """Return a flag's description and default value."""
    default = f" (default: {flag.default})" if flag.default else ""
    return flag.usage.replace("`", "") + default


def format_columns(rows: Sequence[tuple[str, str]]) -> str:
    """Return two columns, with two spaces between them."""
    width = max(len(left) for left, _ in rows)
    return "\n".join(f"{left:<{width}}  {right}" for left, right in rows)
