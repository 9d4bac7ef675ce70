"""The modes and owners that `chmod`, `chown` and `mkdir -m` take. Only `ls -l` shows their effect.

Left out: the set-ID and sticky bits, and a list of users, so any name is accepted.
"""

import re
from dataclasses import replace

from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import Inode
from learnetcd.util.shell.syntax import UnsupportedError

UMASK = 0o022
USERS = {"u": 0o700, "g": 0o070, "o": 0o007, "a": 0o777}
RIGHTS = {"r": 0o444, "w": 0o222, "x": 0o111}
REPORTING_OPTION = re.compile(r"-R?[cfhv][Rcfhv]*|--(changes|quiet|silent|verbose)")


def normalize_arguments(context: Context, arguments: list[str]) -> list[str]:
    """Drop the options that only choose what is reported, and protect modes such as `-x`."""
    words = []
    for word in arguments:
        if REPORTING_OPTION.fullmatch(word):
            context.hint("Of the options of `chmod` and `chown`, only -R has an effect here.")
            if "R" in word:
                words.append("-R")
        elif re.fullmatch("-[rwxX]+", word):
            # getopt would take `-x` for an option. `+,-x` is the same mode.
            words.append(f"+,{word}")
        else:
            words.append(word)
    return words


def changed_mode(inode: Inode, change: str) -> int:
    """An inode's mode after a change such as `700` or `u+x,go-rw`."""
    if re.fullmatch("0*[0-7]{1,3}", change):
        return int(change, 8)
    mode = inode.mode
    for clause in change.split(","):
        found = re.fullmatch("([ugoa]*)([-+=])([rwxX]*)", clause)
        if found is None:
            raise UnsupportedError(f"the mode {change}", "Use one such as 700 or go-rwx.")
        users, operator, rights = found.groups()
        # `X` applies only to folders, and to files that someone can already execute.
        if inode.is_folder or mode & RIGHTS["x"]:
            rights = rights.replace("X", "x")
        affected = _union(USERS, users) if users else ~UMASK
        bits = _union(RIGHTS, rights) & affected
        if operator == "=":
            mode &= ~_union(USERS, users or "a")
        if operator == "-":
            mode &= ~bits
        else:
            mode |= bits
    return mode


def _union(masks: dict[str, int], letters: str) -> int:
    bits = 0
    for letter in letters:
        bits |= masks.get(letter, 0)
    return bits


def with_owner(inode: Inode, owner: str) -> Inode:
    """An inode after a change such as `etcd`, `etcd:etcd`, `etcd:` or `:etcd`."""
    named = re.sub(r"\b0\b", "root", owner)  # root's user and group have the ID 0
    found = re.fullmatch(r"([\w-]*)([:.]?)([\w-]*)", named)
    if found is None:
        raise UnsupportedError(f"the owner {owner}", "Use one such as etcd:etcd.")
    user, separator, group = found.groups()
    if separator and not group:
        group = user
    return replace(inode, owner=user or inode.owner, group=group or inode.group)
