"""Hints about verbs and flags that belong to v2 or are not supported: what to type instead.

$ learnetcd etcdctl mk /msg hello
...
`mk` belongs to the v2 API; in v3, type `put KEY VALUE`.
"""

from __future__ import annotations

from collections.abc import Mapping

from learnetcd.ctl.failures import print_error
from learnetcd.ctl.flags import Value
from learnetcd.ctl.v3.failures import BAD_FEATURE, error

V3_EQUIVALENTS = {
    "set": "put KEY VALUE",
    "mk": "put KEY VALUE",
    "update": "put KEY VALUE",
    "ls": "get --prefix --keys-only KEY",
    "rm": "del KEY",
    "rmdir": "del --prefix KEY",
    "cluster-health": "endpoint health --cluster",
    "exec-watch": "watch KEY -- COMMAND",
    "backup": "snapshot save FILE",
    "restore": "snapshot restore FILE",
}
"""The v2 verbs and their v3 equivalents."""
NOT_IN_V3 = ("mkdir", "setdir", "updatedir")
"""v3 has no directories."""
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
    "--timeout": "--command-timeout",
    "--total-timeout": "--command-timeout",
    "--output": "--write-out",
    "--recursive": "--prefix",
}
"""Flags of the v2 API, and their names in v3."""


def hint(name: str, program: str = "ctl") -> str:
    """Return a line about a verb that belongs to the v2 API or is not supported, or nothing."""
    if name in V3_EQUIVALENTS and program != "etcdutl":
        return f"`{name}` belongs to the v2 API; in v3, type `{V3_EQUIVALENTS[name]}`.\n"
    if name in NOT_IN_V3:
        return f"`{name}` belongs to the v2 API; v3 has no directories, so just `put` the key.\n"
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
    return ""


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
