"""Finding the verb on a v3 command line.

    --data-dir new snapshot restore s.db       a verb's flags may precede it
    compact 50                                 an unambiguous prefix names a verb: `compaction`

Source: spf13/cobra 1.1, command.go (Find, stripFlags).
"""

from collections.abc import Collection, Sequence
from itertools import chain

from learnetcd.etcd.etcdctl.flags import FlagKind
from learnetcd.etcd.etcdctl.v3.flags import split
from learnetcd.etcd.etcdctl.v3.programs import Program
from learnetcd.etcd.etcdctl.verbs import HELP


def split_verb(program: Program, args: Sequence[str]) -> tuple[str, list[str]]:
    """Return the verb's full name, or what was typed in its place, and all other words."""
    switches: set[str] = set()
    value_flags: set[str] = set()
    for flag in chain(program.flags, [HELP], *(verb.flags for verb in program.verbs)):
        if flag.kind is FlagKind.SWITCH:
            switches.update(flag.names)
        else:
            value_flags.update(flag.names)
    # `--prefix` is a switch for `get`, but takes a value for `make-mirror`. The verb is not known
    # yet, so try both readings of such flags.
    attempts = [scan(program, args, value_flags - switches), scan(program, args, value_flags)]
    for name, rest in attempts:
        if program.find(name):
            return name, rest
    return attempts[0]


def scan(
    program: Program, args: Sequence[str], value_flags: Collection[str]
) -> tuple[str, list[str]]:
    """Like `split_verb`, assuming that the flags in `value_flags` take a value."""
    name = ""
    skipped: list[str] = []
    rest = list(args)
    while rest and (not name or program.is_group(name)):
        word = rest.pop(0)
        if word == "help" and not name:
            skipped.append("--help")
        elif word == "-" or not word.startswith("-"):
            matches = find_matching_verbs(program, name, word)
            completed = matches[0] if len(matches) == 1 else word
            name = f"{name} {completed}".lstrip()
        elif word != "--":
            skipped.append(word)
            flag, has_value, _ = split(word)
            if rest and not has_value and flag.lstrip("-") in value_flags:
                skipped.append(rest.pop(0))
    return name, skipped + rest


def find_matching_verbs(program: Program, group: str, word: str) -> list[str]:
    """Return the verbs of a group that a word may stand for."""
    names = program.subcommands(group)
    if word in names:
        return [word]
    return [name for name in names if word and name.startswith(word)]
