"""What `ctl` tells users who type a verb or a flag that it does not have in v2 mode.

    $ learnetcd ctl snapshot save x.db
    No help topic for 'snapshot'
    `snapshot` belongs to the v3 API: use `learnetcd etcdctl` or set ETCDCTL_API=3.

Differs: in v2 mode, etcdctl silently ignores a flag that follows a command's arguments if the
command does not have it, so that `set /k v --endpoints URL` writes to the default endpoint. `ctl`
rejects such a flag if that could change the result, and otherwise ignores it with a warning.
"""

import re
from collections.abc import Iterator, Sequence
from itertools import chain
from typing import NamedTuple

from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.etcdctl.failures import BAD_USAGE, CommandEnded, print_error
from learnetcd.etcd.etcdctl.flags import with_dashes
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.verbs import HINTS, Verb

USE_V3 = "belongs to the v3 API: use `learnetcd etcdctl` or set ETCDCTL_API=3"
V2_EQUIVALENTS = {"put": "set", "del": "rm"}
"""The v3 verbs that have a v2 equivalent."""
FLAG = re.compile(r"--?(?P<name>[A-Za-z][\w-]*)(?:=(?P<value>.*))?", re.DOTALL)
"""`-name`, `--name` or `--name=value`."""
HARMLESS_FLAGS = {
    # Output
    "output",
    "o",
    "write-out",
    "w",
    "debug",
    "explain",
    # Connections
    "no-sync",
    "timeout",
    "total-timeout",
    "command-timeout",
    "dial-timeout",
    # Credentials, in their v2 and v3 spellings
    "ca-file",
    "cert-file",
    "key-file",
    "username",
    "u",
    "cacert",
    "cert",
    "key",
    "user",
}
"""Flags that are safe to ignore: the command then either fails, or uses the same data anyway."""
HARMLESS_FOR_VERB = {
    "get": ("recursive", "r", "print-value-only"),
    "ls": ("keys-only",),
    "mkdir": ("p",),
}
"""More such flags, each for one verb. For example, `mkdir` creates parents even without `-p`."""
ENDPOINT_FLAGS = ("endpoints", "endpoint", "peers", "C")
"""Flags that are safe to ignore only if they name the member that the command uses anyway."""


class _StrayFlag(NamedTuple):
    """An argument that looks like a flag."""

    position: int
    spelling: str
    """The name as it was typed, with its dashes."""
    name: str
    value: str
    """The text after `=`, or else the next argument, if any."""


# --- what to type instead -------------------------------------------------------------------------


def verb_hint(name: str) -> str:
    """Return a line about a verb that v2 does not have, or ""."""
    from learnetcd.etcd.etcdctl.v3.lookup import split_verb  # lazy imports: only mistakes need them
    from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL

    if (name,) in HINTS:
        return f"{HINTS[(name,)]}\n"
    v3_name, _ = split_verb(ETCDCTL, name.split())
    if not (ETCDCTL.find(v3_name) or ETCDCTL.is_group(v3_name)):
        return ""
    hint = f"`{v3_name}` {USE_V3}."
    if name in V2_EQUIVALENTS:
        hint += f" For v2's separate keys, type `{V2_EQUIVALENTS[name]}`."
    return f"{hint}\n"


def flag_hint(verb: str, name: str) -> str:
    """Return a line about a flag that a v2 verb does not have, or "".

    `verb` is empty if the flag comes before any verb.
    """
    from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL  # lazy import: only mistakes need it

    flag = with_dashes(name)
    if (verb, name) in HINTS:
        return f"{HINTS[verb, name]}\n"
    if any(name in candidate.names for candidate in GLOBAL_FLAGS):
        return f"{flag} is a global flag: put it before `{verb}`.\n" if verb else ""
    v3_flags = chain(ETCDCTL.flags, *(v3_verb.flags for v3_verb in ETCDCTL.verbs))
    if any(name in candidate.names for candidate in v3_flags):
        return f"{flag} {USE_V3}.\n"
    return ""


# --- flags among the arguments --------------------------------------------------------------------


def check_ignored_flags(verb: Verb, arguments: Sequence[str], in_use: Sequence[Endpoint]) -> None:
    """Warn about each flag that the verb drops, or reject it if that could change the result."""
    if not find_ignored_flag(verb, arguments):
        return
    warnings = ""
    for flag in _stray_flags(arguments):
        hint = flag_hint(verb.name, flag.name)
        if not _is_safe_to_ignore(verb, flag, in_use):
            raise CommandEnded(BAD_USAGE, f"flag provided but not defined: -{flag.name}\n{hint}")
        warnings += f"Warning: {flag.spelling} is ignored. {hint}".rstrip() + "\n"
    print_error(warnings)


def find_ignored_flag(verb: Verb, arguments: Sequence[str]) -> str:
    """Return the name of a flag that the verb would silently drop, or "".

    A value may look like a flag, as in `set /k -v`, provided that no argument is left over.
    """
    if _takes_command_line(verb) or len(arguments) <= count_arguments(verb):
        return ""
    first = next(_stray_flags(arguments), None)
    return "" if first is None else first.name


def _takes_command_line(verb: Verb) -> bool:
    """Whether a verb is given a command to run or to complete, which has flags of its own."""
    is_variadic = "..." in verb.arguments  # as in `<key> <command> [args...]`
    return is_variadic or verb.name == "completion"


def _stray_flags(arguments: Sequence[str]) -> Iterator[_StrayFlag]:
    for position, argument in enumerate(arguments):
        match = FLAG.fullmatch(argument)
        if not match:
            continue
        spelling, equals, value = argument.partition("=")
        if not equals and position + 1 < len(arguments):
            value = arguments[position + 1]
        yield _StrayFlag(position, spelling, match["name"], value)


def _is_safe_to_ignore(verb: Verb, flag: _StrayFlag, in_use: Sequence[Endpoint]) -> bool:
    if flag.position < count_arguments(verb):
        return False  # `set /k --debug v` would write the value `--debug`
    if flag.name in ENDPOINT_FLAGS:
        return names_same_member(flag.value, in_use)
    return flag.name in HARMLESS_FLAGS or flag.name in HARMLESS_FOR_VERB.get(verb.name, ())


def count_arguments(verb: Verb) -> int:
    """Return how many arguments a verb uses."""
    if verb.name == "updatedir":
        return 1  # its help also lists a value, but it takes none
    return len(verb.arguments.split())


def names_same_member(urls: str, in_use: Sequence[Endpoint]) -> bool:
    """Whether a list of URLs includes the endpoint that the command tries first."""
    given = [_normalize_url(url) for url in urls.split(",")]
    return _normalize_url(in_use[0].text) in given


def _normalize_url(url: str) -> str:
    return url.rstrip("/").replace("//localhost:", "//127.0.0.1:")
