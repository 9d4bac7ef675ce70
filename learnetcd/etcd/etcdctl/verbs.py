"""The table of `learnetcd ctl` verbs.

Each row holds a verb's help text, arguments and flags, and names the function that implements it.
That function's module is imported only when the verb runs.

Source: etcd 3.4 etcdctl/ctlv2/ctl.go. `restore`, `shell` and `completion` are learnetcd additions;
etcd 2's `import` no longer exists in 3.4.
"""

from collections.abc import Callable
from dataclasses import dataclass
from importlib import import_module

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.flags import Flag, integer, switch, text


@dataclass(frozen=True, slots=True)
class Verb:
    """A subcommand of `ctl`, such as `get`."""

    name: str
    """`get`, or `member list` for a verb of a group."""
    usage: str
    """Its line in help."""
    arguments: str
    """The arguments, as help shows them."""
    handler: str
    """`module:function` below `learnetcd.etcd.etcdctl`."""
    flags: tuple[Flag, ...] = ()
    description: str = ""
    argument_error: str = ""
    """The error for the wrong number of arguments, for verbs where etcdctl checks that first."""
    endpoint_mode: str = "synced"
    """Its endpoints: `synced` (the URLs that members advertise), `given` (by flags) or `none`."""

    @property
    def last_word(self) -> str:
        """The name without its group: `list` for `member list`."""
        return self.name.split()[-1]

    @property
    def argument_count(self) -> int | None:
        """One for each `<name>` in `arguments`, or None if the handler checks them itself."""
        return self.arguments.count("<") if self.argument_error else None

    def load_handler(self) -> Callable[[Call], None]:
        """Import the function that implements the verb."""
        module, name = self.handler.split(":")
        function: Callable[[Call], None] = getattr(
            import_module(f"learnetcd.etcd.etcdctl.{module}"), name
        )
        return function


NO_ARGUMENTS = " "
"""etcdctl's help prints a space in place of the arguments of a verb that has none."""

TTL = integer("ttl", "key time-to-live in seconds", "0")
SORT = switch("sort", "returns result in sorted order")
QUORUM = switch("quorum, q", "require quorum for get request")
AFTER_INDEX = integer("after-index", "watch after the given index", "0")
HELP = switch("help, h", "show help")
VERSION = switch("version, v", "print the version")


NEW_CLUSTER = (
    text("name", "name of this member", '"default"'),
    text(
        "initial-cluster",
        "all members of the new cluster, as NAME=PEER-URL, separated by commas",
        '"NAME=http://localhost:2380"',
    ),
    text(
        "initial-cluster-token",
        "a token that distinguishes this cluster from others",
        '"etcd-cluster"',
    ),
)
"""The flags, shared by both `restore` verbs, that describe the restored member's cluster."""


ROLES = (text("roles", "List of roles to grant or revoke"),)


def account_verb(name: str, usage: str, arguments: str = NO_ARGUMENTS) -> Verb:
    """Return a verb about accounts, whose only argument, if any, is a user or a role."""
    errors = {"<user>": "Please provide a username", "<role>": "Please provide a role name"}
    argument_error = errors.get(arguments, "No arguments accepted")
    handler = f"accounts:{name.replace(' ', '_')}"
    return Verb(name, usage, arguments, handler, argument_error=argument_error)


VERBS = (
    Verb(
        "backup",
        "backup an etcd directory",
        NO_ARGUMENTS,
        "backup:backup",
        (
            text("data-dir", "Path to the etcd data dir"),
            text("wal-dir", "Path to the etcd wal dir"),
            text("backup-dir", "Path to the backup dir"),
            text("backup-wal-dir", "Path to the backup wal dir"),
            switch("with-v3", "Backup v3 backend data"),
        ),
        endpoint_mode="none",
    ),
    Verb(
        "restore",
        "create a new member's data directory from a backup",
        NO_ARGUMENTS,
        "restore:restore",
        (
            text("backup-dir", "Path to the backup dir"),
            text("backup-wal-dir", "Path to the backup wal dir"),
            text("data-dir", "Path to the new etcd data dir (default: NAME.etcd)"),
            *NEW_CLUSTER,
        ),
        endpoint_mode="none",
    ),
    Verb(
        "cluster-health",
        "check the health of the etcd cluster",
        NO_ARGUMENTS,
        "health:cluster_health",
        (switch("forever, f", "forever check the health every 10 second until CTRL+C"),),
        endpoint_mode="given",
    ),
    Verb(
        "mk",
        "make a new key with a given value",
        "<key> <value>",
        "write_commands:mk",
        (switch("in-order", "create in-order key under directory <key>"), TTL),
    ),
    Verb("mkdir", "make a new directory", "<key>", "write_commands:mkdir", (TTL,)),
    Verb(
        "rm",
        "remove a key or a directory",
        "<key>",
        "write_commands:rm",
        (
            switch("dir", "removes the key if it is an empty directory or a key-value pair"),
            switch("recursive, r", "removes the key and all child keys(if it is a directory)"),
            text("with-value", "previous value"),
            integer("with-index", "previous index", "0"),
        ),
    ),
    Verb(
        "rmdir",
        "removes the key if it is an empty directory or a key-value pair",
        "<key>",
        "write_commands:rmdir",
    ),
    Verb("get", "retrieve the value of a key", "<key>", "read_commands:get", (SORT, QUORUM)),
    Verb(
        "ls",
        "retrieve a directory",
        "[key]",
        "read_commands:ls",
        (
            SORT,
            switch("recursive, r", "returns all key names recursively for the given path"),
            switch("p", "append slash (/) to directories"),
            QUORUM,
        ),
    ),
    Verb(
        "set",
        "set the value of a key",
        "<key> <value>",
        "write_commands:set_key",
        (
            TTL,
            text("swap-with-value", "previous value"),
            integer("swap-with-index", "previous index", "0"),
        ),
        description="""\
Set sets the value of a key.

When <value> begins with '-', <value> is interpreted as a flag.
Insert '--' for workaround:

$ set -- <key> <value>""",
    ),
    Verb(
        "setdir",
        "create a new directory or update an existing directory TTL",
        "<key>",
        "write_commands:setdir",
        (TTL,),
    ),
    Verb(
        "update",
        "update an existing key with a given value",
        "<key> <value>",
        "write_commands:update",
        (TTL,),
    ),
    Verb(
        "updatedir",
        "update an existing directory",
        "<key> <value>",
        "write_commands:updatedir",
        (TTL,),
    ),
    Verb(
        "watch",
        "watch a key for changes",
        "<key>",
        "watch_commands:watch",
        (
            switch("forever, f", "forever watch a key until CTRL+C"),
            AFTER_INDEX,
            switch("recursive, r", "returns all values for key and child keys"),
        ),
    ),
    Verb(
        "exec-watch",
        "watch a key for changes and exec an executable",
        "<key> <command> [args...]",
        "watch_commands:exec_watch",
        (AFTER_INDEX, switch("recursive, r", "watch all values for key and child keys")),
    ),
    Verb(
        "shell",
        "an interactive shell with completion, which shows each request as a curl command",
        NO_ARGUMENTS,
        "shell:shell",
    ),
    Verb(
        "completion",
        "print the completion script for bash, zsh or fish",
        "<shell>",
        "completion:completion",
        endpoint_mode="none",
    ),
    Verb(
        "member list",
        "enumerate existing cluster members",
        NO_ARGUMENTS,
        "members:member_list",
        argument_error="No arguments accepted",
    ),
    Verb(
        "member add",
        "add a new member to the etcd cluster",
        "<name> <peerURL>",
        "members:member_add",
        argument_error="Provide a name and a single member peerURL",
    ),
    Verb(
        "member remove",
        "remove an existing member from the etcd cluster",
        "<memberID>",
        "members:member_remove",
        argument_error="Provide a single member ID",
    ),
    Verb(
        "member update",
        "update an existing member in the etcd cluster",
        "<memberID> <peerURLs>",
        "members:member_update",
        argument_error="Provide an ID and a list of comma separated peerURL "
        "(0xabcd http://example.com,http://example1.com)",
    ),
    account_verb("user add", "add a new user for the etcd cluster", "<user>"),
    account_verb("user get", "get details for a user", "<user>"),
    account_verb("user list", "list all current users"),
    account_verb("user remove", "remove a user for the etcd cluster", "<user>"),
    Verb("user grant", "grant roles to an etcd user", "<user>", "accounts:user_grant", ROLES),
    Verb("user revoke", "revoke roles for an etcd user", "<user>", "accounts:user_revoke", ROLES),
    account_verb("user passwd", "change password for a user", "<user>"),
    account_verb("role add", "add a new role for the etcd cluster", "<role>"),
    account_verb("role get", "get details for a role", "<role>"),
    account_verb("role list", "list all roles"),
    account_verb("role remove", "remove a role from the etcd cluster", "<role>"),
    Verb(
        "role grant",
        "grant path matches to an etcd role",
        "<role>",
        "accounts:role_grant",
        (
            text("path", "Path granted for the role to access"),
            switch("read", "Grant read-only access"),
            switch("write", "Grant write-only access"),
            switch("readwrite, rw", "Grant read-write access"),
        ),
    ),
    Verb(
        "role revoke",
        "revoke path matches for an etcd role",
        "<role>",
        "accounts:role_revoke",
        (
            text("path", "Path revoked for the role to access"),
            switch("read", "Revoke read access"),
            switch("write", "Revoke write access"),
            switch("readwrite, rw", "Revoke read-write access"),
        ),
    ),
    account_verb("auth enable", "enable auth access controls"),
    account_verb("auth disable", "disable auth access controls"),
)

GROUPS = {
    "member": "member add, remove and list subcommands",
    "user": "user add, grant and revoke subcommands",
    "role": "role add, grant and revoke subcommands",
    "auth": "overall auth controls",
}
"""The first word of verbs with two words, and its line in the help."""

HINTS: dict[tuple[str, ...], str] = {
    ("get", "consistent"): (
        "--consistent existed in etcdctl 0.4. It sent the read to the leader, which might "
        "have been deposed without knowing it. Use --quorum instead, which sends the read "
        "through the log and is linearizable."
    ),
    ("import",): (
        "`import` existed in etcdctl 2, to load an etcd 0.4 snapshot into a running cluster. "
        "It is not in etcdctl 3.4. Use `restore` for a backup from etcd 2 or newer."
    ),
}
"""Verbs and flags that etcdctl 3.4 lacks in v2 mode, and what to use instead."""


def verbs_in_group(group: str) -> list[Verb]:
    """Return a group's verbs, or the top-level verbs if `group` is ""."""
    return [verb for verb in VERBS if verb.name.rpartition(" ")[0] == group]


def find(name: str) -> Verb | None:
    """Return the verb with this name, or None."""
    return next((verb for verb in VERBS if verb.name == name), None)
