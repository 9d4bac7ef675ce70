"""Hints for users who know the verbs and flags of v2: what to type instead.

$ ETCDCTL_API=3 learnetcd ctl mk /msg hello
...
`mk` belongs to the v2 API; with ETCDCTL_API=3 type `put KEY VALUE`.
"""

from __future__ import annotations

OF_V2 = {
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
NOT_YET = ("migrate",)
"""Verbs that only etcdctl has."""
FLAGS_OF_V2 = {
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


def hint(name: str) -> str:
    """Return a line about a verb of the v2 API, or nothing."""
    if name in OF_V2:
        return f"`{name}` belongs to the v2 API; with ETCDCTL_API=3 type `{OF_V2[name]}`.\n"
    if name in NOT_IN_V3:
        return f"`{name}` belongs to the v2 API; v3 has no directories, so just `put` the key.\n"
    if name in NOT_YET:
        return f"learnetcd ctl does not support `{name}` in the v3 API; use etcdctl.\n"
    return ""


def flag_hint(shown: str) -> str:
    """Return another line about a flag of the v2 API, or nothing."""
    if shown in FLAGS_OF_V2:
        return f"\n`{shown}` belongs to the v2 API; with ETCDCTL_API=3 type `{FLAGS_OF_V2[shown]}`."
    return ""
