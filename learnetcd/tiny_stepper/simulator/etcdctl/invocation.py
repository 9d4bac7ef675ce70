"""A command's verb, flags and arguments, and which of them exist in a simulated cluster.

    >>> parse_line(CommandLine(("set", "/a", "1", "--ttl", "5"))).flags
    {'ttl': 5}

A saved run can hold any words, so only what is listed here reaches etcdctl. That leaves out every
verb and flag that would touch a real file, socket or process.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl import flags as v2_flags
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import Flag, FlagKind, UsageError, Value
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.v3 import flags as v3_flags
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.verbs import GROUPS, HINTS, Verb, find
from learnetcd.etcd.etcdctl.watch_commands import split_key_and_command
from learnetcd.tiny_stepper.simulator.etcdctl.programs import check_program
from learnetcd.tiny_stepper.simulator.etcdctl.shell import not_at_this_prompt
from learnetcd.tiny_stepper.simulator.jobs import CommandLine
from learnetcd.util.shell.pasted import end_of_flags

KEY_VERBS = (
    "set", "mk", "update", "get", "ls", "watch", "exec-watch", "mkdir", "setdir", "updatedir",
    "rm", "rmdir",
)  # fmt: skip
MEMBER_VERBS = ("member list", "member add", "member update", "member remove")
VERBS = {
    2: (*KEY_VERBS, *MEMBER_VERBS, "cluster-health", "backup", "restore"),
    3: (
        "put", "get", "del", "txn", "watch", "compaction", "lease grant", "lease keep-alive",
        "lease revoke", "lease timetolive", "lease list", "lock", "elect", *MEMBER_VERBS,
        "endpoint status", "endpoint health", "alarm list",
        "snapshot save", "snapshot status", "snapshot restore",
    ),
}  # fmt: skip
"""What a real tiny member serves, by API."""
RESTORE_VERBS = ("restore", "snapshot restore")
FILE_VERBS = ("backup", "snapshot save", "snapshot status", *RESTORE_VERBS)
LEASE_HOLDERS = ("lock", "elect", "lease keep-alive")
FORMAT_FLAGS = ("output", "write-out", "hex")
V2_FORMATS = ("simple", "extended", "json")
ENDPOINT = re.compile(r"(?:http://)?(s[0-9]):2379/?", re.IGNORECASE)
NO_ACCOUNTS = "The tiny edition has no users, roles or authentication. `learnetcd cluster` does."


class Invocation(NamedTuple):
    """A command that can run here."""

    api: int
    verb: Verb
    flags: dict[str, Value]
    arguments: list[str]
    ignored: list[str]
    """The other flags that were given. They concern the connection, or real files."""

    @property
    def backup_name(self) -> str:
        """What one of `FILE_VERBS` calls its backup."""
        return self.arguments[0] if self.api == 3 else str(self.flags["backup-dir"])

    @property
    def title(self) -> str:
        """`lock db`."""
        return " ".join([self.verb.name, *self.arguments[:1]])

    @property
    def holds_lease(self) -> bool:
        """Whether it renews a lease until it ends."""
        is_exception = self.flags.get("once") or self.flags.get("listen")
        return self.verb.name in LEASE_HOLDERS and not is_exception

    @property
    def is_endless(self) -> bool:
        """Whether it may go on until Ctrl+C."""
        is_watch = self.verb.name in ("watch", "exec-watch")
        repeats = self.flags.get("forever") or self.flags.get("listen")
        return is_watch or self.holds_lease or bool(repeats)


def machine_at(endpoint: str) -> str:
    """The machine that a client URL names, or ""."""
    match = ENDPOINT.fullmatch(endpoint)
    return match[1].upper() if match else ""


def find_verb(line: CommandLine) -> tuple[str, list[str]]:
    """Return the name that a line has in the place of a verb, and all its other words."""
    if line.api == 3:
        return split_verb(ETCDCTL, line.words)
    try:
        _, rest = v2_flags.parse(GLOBAL_FLAGS, line.words)
    except UsageError:
        return "", list(line.words)
    length = 2 if rest and rest[0] in GROUPS else 1
    return " ".join(rest[:length]), [*line.words[: len(line.words) - len(rest)], *rest[length:]]


def parse_line(line: CommandLine) -> Invocation:
    """Parse a line, or raise `UserError`."""
    name, rest = find_verb(line)
    verb = ETCDCTL.find(name) if line.api == 3 else find(name)
    if verb is None or name not in VERBS[line.api]:
        raise UserError(f"Here, v{line.api} has no command {name!r}.")
    separator = end_of_flags(rest) if name in ("watch", "exec-watch") else len(rest)
    rest, program = rest[:separator], rest[separator:]
    try:
        flags, arguments = (_parse_v3 if line.api == 3 else _parse_v2)(verb, rest)
    except UsageError as error:
        raise UserError(f"Error: {error}") from None
    if verb.argument_count not in (None, len(arguments)):
        raise UserError(f"Expected: {name} {verb.arguments}")
    if flags.keys() & {"user", "username", "password"}:
        raise UserError(NO_ACCOUNTS)
    arguments += program
    if command := _program_of(name, arguments):
        check_program(command)
    effective = {"backup-dir"} if name in FILE_VERBS else {flag.name for flag in verb.flags}
    effective.update(FORMAT_FLAGS)
    if all(map(machine_at, str(flags.get("endpoints", "")).split(","))):
        effective.add("endpoints")
    kept = {flag: value for flag, value in flags.items() if flag in effective}
    ignored = [flag for flag in flags if flag not in effective]
    return Invocation(line.api, verb, kept, arguments, ignored)


def _parse_v3(verb: Verb, words: list[str]) -> tuple[dict[str, Value], list[str]]:
    flags, arguments = v3_flags.parse((*ETCDCTL.flags, *verb.flags), words)
    for flag in "snapshot", "bump-revision":
        if flag in flags:
            raise not_at_this_prompt(f"--{flag}")
    if verb.name == "del" and len(arguments) > 1:
        flags.setdefault("range", True)  # or etcdctl would warn, and wait 2 s
    if flags.get("count-only"):
        flags.setdefault("write-out", "fields")  # the only format in which etcdctl counts
    is_interactive = flags.pop("interactive", False)  # the prompt asks for a txn's parts itself
    if is_interactive and verb.name == "watch":
        raise UserError("A watch takes no -i here. Type `watch KEY` for each key.")
    return flags, arguments


def _parse_v2(verb: Verb, words: list[str]) -> tuple[dict[str, Value], list[str]]:
    """Differs: etcdctl takes a global flag only before the verb, and ignores further words.

    After a switch and a key, as in `mk --in-order /jobs mail --ttl 5`, it takes `--ttl` for the
    value. In `exec-watch /k -- echo hi`, it takes `hi` for the key.
    """
    name = verb.name
    accepted = (*GLOBAL_FLAGS, *verb.flags)
    for word in words:
        if word.startswith("--") and (hint := HINTS.get((name, word.removeprefix("--")))):
            raise UserError(hint)
    ordered = v2_flags.move_flags_first(accepted, _with_values(accepted, words))
    flags, arguments = v2_flags.parse(accepted, ordered)
    if name in FILE_VERBS and (arguments or not flags.get("backup-dir")):
        raise UserError(f"Expected the backup's name in a flag, as in: {name} --backup-dir saved")
    if name in MEMBER_VERBS and any(word.startswith("--") for word in arguments):
        raise UserError(f"Expected: {name} {verb.arguments}")
    extra = " ".join(arguments[len(verb.arguments.split()) :])
    if extra and name != "exec-watch":
        raise UserError(f"`{name}` has no use for {extra!r}. Expected: {name} {verb.arguments}")
    if (output := flags.get("output", "simple")) not in V2_FORMATS:
        raise UserError(f"Expected -o simple, extended or json, but got {output!r}.")
    return flags, arguments


def _with_values(flags: Sequence[Flag], words: list[str]) -> list[str]:
    """Spell each switch as `--dir=true`, so that the next word is not taken for its value."""
    switches = {name for flag in flags if flag.kind is FlagKind.SWITCH for name in flag.names}
    end = end_of_flags(words)
    spelled = (
        f"{word}=true" if v2_flags.matches_flag(word, switches) and "=" not in word else word
        for word in words[:end]
    )
    return [*spelled, *words[end:]]


def _program_of(name: str, arguments: list[str]) -> Sequence[str]:
    if name == "lock":
        return arguments[1:]
    if name == "watch":
        return arguments[end_of_flags(arguments) + 1 :]
    if name != "exec-watch":
        return []
    try:
        return split_key_and_command(arguments)[1]
    except CommandEnded:
        raise UserError("Expected a key and a command, as in: exec-watch /a -- env") from None
