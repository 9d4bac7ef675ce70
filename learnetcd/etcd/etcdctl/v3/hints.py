"""Hints about verbs and flags that belong to v2 or are not supported: what to type instead.

    $ learnetcd etcdctl set /msg hello
    ...
    `set` belongs to the v2 API. In v3, `set KEY VALUE` is `put KEY VALUE`.

Users follow a hint literally, so it offers only a command with the same effect. Most of v2 has
none: `put` overwrites a key that `mk` would keep, `del --prefix /dir` also deletes /dir2, and
`snapshot save` omits the keys that `backup` saves.
"""

import re
from collections.abc import Mapping, Sequence

from learnetcd.etcd.etcdctl import flags as v2_flags
from learnetcd.etcd.etcdctl import verbs as v2_verbs
from learnetcd.etcd.etcdctl.failures import print_error
from learnetcd.etcd.etcdctl.flags import UsageError, Value
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.v3.failures import BAD_FEATURE, error

V3_EQUIVALENTS = {
    "set KEY VALUE": "put KEY VALUE",
    "rm KEY": "del KEY",
    "cluster-health": "endpoint health --cluster",
}
"""The v2 commands that v3 has under another name."""
SYNTAX_ERROR = re.compile(r"Error: (unknown (command|flag|shorthand flag)|too many arguments)")
UNSUPPORTED_VERBS = {
    "migrate": "it converts data between etcd versions, and learnetcd writes only 3.4's format",
    "downgrade": "it changes the cluster's version, and learnetcd members always run as 3.4",
}
"""Verbs that only etcd's own tools have, and why."""
UNSUPPORTED_FLAGS = ("discovery-srv", "discovery-srv-name", "insecure-discovery")
"""Ignoring one of these would send requests to the wrong cluster."""
IGNORED_FLAGS = {
    "keepalive-time": "this client checks its member at fixed intervals",
    "keepalive-timeout": "this client checks its member at fixed intervals",
    "initial-memory-map-size": "learnetcd does not map the database into memory",
}
"""Tuning flags that cannot change a command's result."""
V3_FLAG_NAMES = {
    "--ca-file": "--cacert",
    "--cert-file": "--cert",
    "--key-file": "--key",
    "--username": "--user",
    "--total-timeout": "--command-timeout",
}
"""Flags of the v2 API, and their names in v3."""
V3_CONCEPTS = {
    "--ttl": "a key expires with its lease: see `lease grant` and `put --lease`",
    "--recursive": "there are only prefixes, and `--prefix /dir` also matches /dir2",
    "--swap-with-value": "a comparison is part of a transaction: see `txn`",
    "--swap-with-index": "a comparison is part of a transaction: see `txn`",
}
"""Flags of the v2 API that have no equivalent, and how v3 differs."""


def hint(name: str, program: str = "ctl") -> str:
    """Return a line about a verb that belongs to the v2 API or is not supported, or nothing."""
    if name == "restore":
        return "To restore a v3 snapshot, type `snapshot restore FILE`.\n"
    if v2_verbs.find(name) and program != "etcdutl":
        for old, new in V3_EQUIVALENTS.items():
            if old.split()[0] == name:
                return f"`{name}` belongs to the v2 API. In v3, `{old}` is `{new}`.\n"
        return f"`{name}` belongs to the v2 API.\n"
    if name in UNSUPPORTED_VERBS:
        return (
            f"learnetcd does not support `{name}`: {UNSUPPORTED_VERBS[name]}. Use etcd's own "
            "tool.\n"
        )
    return ""


def flag_hint(spelling: str) -> str:
    """Return another line about a flag of the v2 API, or nothing."""
    if spelling in V3_FLAG_NAMES:
        return f"\n`{spelling}` belongs to the v2 API; in v3, type `{V3_FLAG_NAMES[spelling]}`."
    if spelling in V3_CONCEPTS:
        return f"\n`{spelling}` belongs to the v2 API; in v3, {V3_CONCEPTS[spelling]}."
    return ""


def is_meant_for_v2(arguments: Sequence[str], v3_error: str) -> bool:
    """Whether a command line that has failed in v3 has the syntax of v2 instead."""
    if not SYNTAX_ERROR.match(v3_error):
        return False
    try:
        _, words = v2_flags.parse(GLOBAL_FLAGS, arguments)
    except UsageError:
        return False
    for verb in v2_verbs.VERBS:
        name = verb.name.split()
        if words[: len(name)] == name:
            flags = [word for word in words if re.match("--?[a-z]", word)]
            return not flags or _has_v2_flag(verb, flags[0]) or "unknown command" in v3_error
    return False


def _has_v2_flag(verb: v2_verbs.Verb, word: str) -> bool:
    name, _, _ = word.lstrip("-").partition("=")
    return any(name in flag.names for flag in verb.flags)


def report_unsupported_flags(flags: Mapping[str, Value], *, needs_server: bool) -> None:
    """Reject the flags that cannot be honored, and warn about those that have no effect."""
    for name in UNSUPPORTED_FLAGS:
        if name in flags and needs_server:
            variable = f"ETCDCTL_{name.upper().replace('-', '_')}"
            raise error(
                f"--{name} ({variable}) is not supported: learnetcd does not look up members in "
                "DNS. List them with --endpoints.",
                BAD_FEATURE,
            )
    for name, reason in IGNORED_FLAGS.items():
        if name in flags:
            print_error(f"Warning: --{name} has no effect, because {reason}.\n")
