"""Hints for users who type a v3 command while `ctl` uses the v2 API.

    $ learnetcd ctl snapshot save x.db
    No help topic for 'snapshot'
    `snapshot` belongs to the v3 API: use `learnetcd etcdctl` or set ETCDCTL_API=3.

Differs: in v2 mode, etcdctl silently ignores a flag that follows a command's arguments if the
command does not have it, so that `set /k v --endpoints URL` writes to the default endpoint. `ctl`
rejects such a flag if that could change the result, and otherwise ignores it with a warning.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import chain, pairwise

from learnetcd.ctl.endpoints import Endpoint
from learnetcd.ctl.failures import BAD_USAGE, CommandEnded, print_error
from learnetcd.ctl.flags import with_dashes
from learnetcd.ctl.settings import GLOBAL_FLAGS
from learnetcd.ctl.verbs import HINTS, Verb

USE_V3 = "belongs to the v3 API: use `learnetcd etcdctl` or set ETCDCTL_API=3"
V2_EQUIVALENTS = {"put": "set", "del": "rm", "endpoint": "cluster-health"}
"""The v3 verbs that have a v2 equivalent."""
FLAG = re.compile(r"--?(?P<name>[A-Za-z][\w-]*)(?:=(?P<value>.*))?", re.DOTALL)
HARMLESS_FLAGS = {
    "output",
    "o",
    "write-out",
    "w",
    "debug",
    "explain",
    "no-sync",
    "timeout",
    "total-timeout",
    "command-timeout",
    "dial-timeout",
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
ENDPOINT_FLAGS = ("endpoints", "endpoint", "peers", "C")


def verb_hint(name: str) -> str:
    """Return a line about a verb that v2 does not have, or ""."""
    from learnetcd.ctl.v3.lookup import split_verb  # lazy imports: only mistakes need them
    from learnetcd.ctl.v3.programs import ETCDCTL

    if (name,) in HINTS:
        return f"{HINTS[(name,)]}\n"
    v3_name, _ = split_verb(ETCDCTL, name.split())
    if not (ETCDCTL.find(v3_name) or ETCDCTL.is_group(v3_name)):
        return ""
    alternative = f", or type `{V2_EQUIVALENTS[name]}`" if name in V2_EQUIVALENTS else ""
    return f"`{v3_name}` {USE_V3}{alternative}.\n"


def flag_hint(verb: str, name: str) -> str:
    """Return a line about a flag that a v2 verb does not have, or ""."""
    from learnetcd.ctl.v3.programs import ETCDCTL  # lazy import: only mistakes need it

    flag = with_dashes(name)
    if (verb, name) in HINTS:
        return f"{HINTS[verb, name]}\n"
    if any(name in candidate.names for candidate in GLOBAL_FLAGS):
        return f"{flag} is a global flag: put it before `{verb}`.\n" if verb else ""
    v3_flags = chain(ETCDCTL.flags, *(v3_verb.flags for v3_verb in ETCDCTL.verbs))
    if any(name in candidate.names for candidate in v3_flags):
        return f"{flag} {USE_V3}.\n"
    return ""


def find_ignored_flag(verb: Verb, arguments: Sequence[str]) -> str:
    """Return the name of a flag that the verb would silently drop, or "".

    A value may look like a flag, as in `set /k -v`, provided that no argument is left over.
    """
    if "..." in verb.arguments or verb.name == "completion":
        return ""
    if len(arguments) <= count_arguments(verb):
        return ""
    for argument in arguments:
        if match := FLAG.fullmatch(argument):
            return match["name"]
    return ""


def count_arguments(verb: Verb) -> int:
    """Return how many arguments a verb uses. `updatedir` lists a value, but takes none."""
    return 1 if verb.name == "updatedir" else len(verb.arguments.split())


def check_ignored_flags(verb: Verb, arguments: Sequence[str], in_use: Sequence[Endpoint]) -> None:
    """Warn about each flag that the verb drops, or reject it if that could change the result."""
    if not find_ignored_flag(verb, arguments):
        return
    warnings = ""
    for position, (word, following) in enumerate(pairwise([*arguments, ""])):
        match = FLAG.fullmatch(word)
        if not match:
            continue
        name = match["name"]
        value = following if match["value"] is None else match["value"]
        hint = flag_hint(verb.name, name)
        is_taken_as_argument = position < count_arguments(verb)
        if is_taken_as_argument or not _is_safe_to_ignore(verb, name, value, in_use):
            raise CommandEnded(BAD_USAGE, f"flag provided but not defined: -{name}\n{hint}")
        spelling, _, _ = word.partition("=")
        warnings += f"Warning: {spelling} is ignored. {hint}".rstrip() + "\n"
    print_error(warnings)


def _is_safe_to_ignore(verb: Verb, flag: str, value: str, in_use: Sequence[Endpoint]) -> bool:
    if flag in ENDPOINT_FLAGS:
        return names_same_member(value, in_use)
    return flag in HARMLESS_FLAGS or flag in HARMLESS_FOR_VERB.get(verb.name, ())


def names_same_member(urls: str, in_use: Sequence[Endpoint]) -> bool:
    """Whether a list of URLs includes the endpoint that the command tries first."""
    given = [_normalize_url(url) for url in urls.split(",")]
    return _normalize_url(in_use[0].text) in given


def _normalize_url(url: str) -> str:
    return url.rstrip("/").replace("//localhost:", "//127.0.0.1:")
