"""The table of v3 verbs, in the same format as the v2 table.

Source: etcd 3.4 etcdctl/ctlv3/ctl.go. Left out: `migrate`, which copies
v2 keys into the v3 store.
"""

from __future__ import annotations

from learnetcd.ctl.flags import Flag, FlagKind
from learnetcd.ctl.verbs import NEW_CLUSTER, Verb, switch, text

PREFIX = switch("prefix", "all keys that begin with <key>")
FROM_KEY = switch("from-key", "all keys from <key> on, compared byte by byte")
PREV_KV = switch("prev-kv", "also show the key as it was before")
CLUSTER = switch("cluster", "use all endpoints from the cluster member list")
PEER_URLS = text("peer-urls", "where the other members reach it: URLs, separated by commas")
DECODE = switch("decode", "print Kubernetes objects in a readable form")
REV = Flag(("rev",), FlagKind.NUMBER, "the revision to read, or to begin with", "0")


def about_lease(verb: str, usage: str, work: str, needs: str, *flags: Flag) -> Verb:
    """Return a verb with one argument: the id of a lease, or its time to live."""
    argument = "<ttl>" if verb == "grant" else "<leaseID>"
    otherwise = f"lease {verb} command needs {needs}"
    return Verb(
        f"lease {verb}", usage, argument, f"v3.commands.leases:{work}", flags, "", 1, otherwise
    )


def about_member(verb: str, usage: str, *flags: Flag) -> Verb:
    """Return a verb with one argument: the id of a member."""
    otherwise = "member ID is not provided"
    return Verb(
        f"member {verb}",
        usage,
        "<memberID>",
        f"v3.commands.members:{verb}",
        flags,
        "",
        1,
        otherwise,
    )


def about_alarms(verb: str, usage: str, work: str) -> Verb:
    """Return a verb without arguments."""
    otherwise = f"alarm {verb} command accepts no arguments"
    return Verb(
        f"alarm {verb}", usage, " ", f"v3.commands.maintenance:{work}", (), "", 0, otherwise
    )


def about_accounts(verb: str, usage: str, arguments: str, needs: str, *flags: Flag) -> Verb:
    """Return a user, role or auth verb that requires each `<name>` in `arguments`."""
    group, _, name = verb.partition(" ")
    work = name if group == "auth" else f"{group}_{name.replace('-', '_')}"
    exactly = arguments.count("<") if needs else None
    return Verb(verb, usage, arguments, f"v3.commands.accounts:{work}", flags, "", exactly, needs)


ONE_USER = "command requires user name as its argument"
ONE_ROLE = "command requires role name as its argument"
INTERACTIVE = switch("interactive", "ask at the terminal; =false: read the password from stdin")

ACCOUNTS = (
    about_accounts(
        "auth enable",
        "demand a user from each client",
        " ",
        "auth enable command does not accept any arguments",
    ),
    about_accounts(
        "auth disable",
        "let every client do everything",
        " ",
        "auth disable command does not accept any arguments",
    ),
    about_accounts(
        "user add",
        "add a user",
        "<user name or user:password>",
        f"user add {ONE_USER}",
        text("new-user-password", "the password"),
        switch("no-password", "the user has a certificate in place of a password"),
        INTERACTIVE,
    ),
    about_accounts("user delete", "delete a user", "<user name>", f"user delete {ONE_USER}"),
    about_accounts(
        "user get",
        "show the roles of a user",
        "<user name>",
        f"user get {ONE_USER}",
        switch("detail", "show also the permissions of each role"),
    ),
    about_accounts("user list", "list all users", " ", "user list command requires no arguments"),
    about_accounts(
        "user passwd",
        "change the password of a user",
        "<user name>",
        f"user passwd {ONE_USER}",
        INTERACTIVE,
    ),
    about_accounts(
        "user grant-role",
        "give a user a role",
        "<user name> <role name>",
        "user grant command requires user name and role name as its argument",
    ),
    about_accounts(
        "user revoke-role",
        "take a role from a user",
        "<user name> <role name>",
        "user revoke-role requires user name and role name as its argument",
    ),
    about_accounts("role add", "add a role", "<role name>", f"role add {ONE_ROLE}"),
    about_accounts("role delete", "delete a role", "<role name>", f"role delete {ONE_ROLE}"),
    about_accounts("role get", "show what a role may do", "<role name>", f"role get {ONE_ROLE}"),
    about_accounts("role list", "list all roles", " ", "role list command requires no arguments"),
    about_accounts(
        "role grant-permission",
        "let a role read, write or readwrite keys",
        "<role name> <permission type> <key> [endkey]",
        "",
        PREFIX,
        FROM_KEY,
    ),
    about_accounts(
        "role revoke-permission",
        "take a permission from a role",
        "<role name> <key> [endkey]",
        "",
        PREFIX,
        FROM_KEY,
    ),
)


def a_check(verb: str, usage: str) -> Verb:
    """Return a verb that writes many keys and then deletes them."""
    flags = (
        Flag(
            ("load",), FlagKind.TEXT, "how much: s(small), m(medium), l(large), xl(xLarge)", '"s"'
        ),
        text("prefix", f"what these keys begin with (default: /etcdctl-check-{verb}/)"),
        switch("auto-compact", "then forget the old revisions"),
        switch("auto-defrag", "then give the free space back to the disk"),
    )
    return Verb(f"check {verb}", usage, " ", f"v3.commands.check:{verb}", flags)


VERBS = (
    Verb(
        "put",
        "write a key",
        "<key> <value> (<value> can also be given from stdin)",
        "v3.commands.keys:put",
        (
            text("lease", "lease ID (in hexadecimal) to attach to the key"),
            PREV_KV,
            switch("ignore-value", "keep the value that the key has"),
            switch("ignore-lease", "keep the lease that the key has"),
        ),
        description="""\
When <value> begins with '-', it is read as a flag.
Insert '--' before it:

$ put <key> -- <value>""",
    ),
    Verb(
        "get",
        "read a key or a range of keys",
        "<key> [range_end]",
        "v3.commands.keys:get",
        (
            PREFIX,
            FROM_KEY,
            REV,
            Flag(("limit",), FlagKind.NUMBER, "show no more keys than this", "0"),
            text("order", "ASCEND or DESCEND"),
            text("sort-by", "CREATE, KEY, MODIFY, VALUE or VERSION"),
            switch("keys-only", "show no values"),
            switch("print-value-only", "show no keys"),
            text("consistency", "l: up to date; s: what this member knows"),
            DECODE,
            text("snapshot", "read this snapshot file instead of a server"),
        ),
    ),
    Verb(
        "del",
        "delete a key or a range of keys",
        "<key> [range_end]",
        "v3.commands.keys:delete",
        (
            PREFIX,
            FROM_KEY,
            PREV_KV,
        ),
    ),
    Verb(
        "txn",
        "do several requests at once, under conditions",
        " ",
        "v3.commands.txn:txn",
        (switch("interactive, i", "say what comes next"),),
        description="""\
Reads conditions, requests and other requests from stdin, each list up to
an empty line. If all conditions hold, it does the first list, else the second:

mod("a") > "0"

put a "overwritten"

del b""",
    ),
    Verb(
        "watch",
        "show each change of a key or of a range of keys",
        "<key> [range_end] [-- command args...]",
        "v3.commands.watching:watch",
        (
            PREFIX,
            REV,
            PREV_KV,
            DECODE,
            switch("interactive, i", "begin a watch for each line of stdin"),
        ),
    ),
    about_lease("grant", "make a lease", "grant", "TTL argument"),
    about_lease("revoke", "end a lease, and its keys with it", "revoke", "1 argument"),
    about_lease(
        "timetolive",
        "show how long a lease will live",
        "time_to_live",
        "lease ID as argument",
        switch("keys", "also show its keys"),
    ),
    Verb("lease list", "list all leases", " ", "v3.commands.leases:list_leases"),
    about_lease(
        "keep-alive",
        "renew a lease until Ctrl+C",
        "keep_alive",
        "lease ID as argument",
        switch("once", "renew it once"),
    ),
    Verb(
        "lock",
        "wait for a lock; hold it while a command runs, or until Ctrl+C",
        "<lockname> [exec-command arg1 arg2 ...]",
        "v3.commands.locks:lock",
        (Flag(("ttl",), FlagKind.NUMBER, "so many seconds after a crash the lock is free", "10"),),
        description="""\
When the command has flags, insert '--' before it:

$ lock <lockname> -- make -j 4""",
    ),
    Verb(
        "elect",
        "wait until this client leads, and lead until Ctrl+C",
        "<election-name> [proposal]",
        "v3.commands.locks:elect",
        (switch("listen, l", "show who leads"),),
    ),
    Verb("member list", "list the members", " ", "v3.commands.members:show_members"),
    Verb(
        "member add",
        "add a member",
        "<memberName>",
        "v3.commands.members:add",
        (PEER_URLS, switch("learner", "give it no vote yet")),
        exactly=1,
        otherwise="member name not provided",
    ),
    about_member("remove", "remove a member for good"),
    about_member("update", "tell the cluster the new address of a member", PEER_URLS),
    about_member("promote", "give a learner a vote"),
    Verb(
        "move-leader",
        "let another member lead",
        "<transferee-member-id>",
        "v3.commands.members:move_leader",
        exactly=1,
        otherwise="move-leader command needs 1 argument",
    ),
    Verb("endpoint health", "check each endpoint", " ", "v3.commands.cluster:health", (CLUSTER,)),
    Verb(
        "endpoint hashkv",
        "show a checksum of the keys on each endpoint",
        " ",
        "v3.commands.cluster:hash_keys",
        (CLUSTER, Flag(("rev",), FlagKind.NUMBER, "hash the keys up to this revision", "all")),
    ),
    Verb(
        "endpoint status",
        "show what each endpoint knows of itself",
        " ",
        "v3.commands.cluster:status",
        (CLUSTER,),
    ),
    Verb(
        "compaction",
        "forget what keys were like before a revision",
        "<revision>",
        "v3.commands.maintenance:compaction",
        (switch("physical", "wait until the old values have left the database"),),
        exactly=1,
        otherwise="compaction command needs 1 argument",
    ),
    Verb(
        "defrag",
        "give the free space of the databases back to the disk",
        " ",
        "v3.commands.maintenance:defragment",
        (CLUSTER, text("data-dir", "the data directory of a member that does not run")),
    ),
    Verb(
        "snapshot save",
        "copy the database of a member into a file",
        "<filename>",
        "v3.commands.snapshot:save",
        exactly=1,
        otherwise="snapshot save expects one argument",
    ),
    Verb(
        "snapshot status",
        "show what is in a snapshot",
        "<filename>",
        "v3.commands.snapshot:status",
        description="In the simple format: hash, revision, total keys, total size.",
        exactly=1,
        otherwise="snapshot status requires exactly one argument",
    ),
    Verb(
        "snapshot restore",
        "make the data directory of a new member from a snapshot",
        "<filename>",
        "v3.commands.restore:restore",
        (
            text("data-dir", "the new data directory (default: NAME.etcd)"),
            text("wal-dir", "the directory for the log, if it is another one"),
            *NEW_CLUSTER,
            text("initial-advertise-peer-urls", "the peer URLs of this member, as a check"),
            switch("skip-hash-check", "take a file without checksum, such as member/snap/db"),
            Flag(("bump-revision",), FlagKind.NUMBER, "add this to the latest revision", "0"),
            switch(
                "mark-compacted", "compact up to that revision, so that watchers must list again"
            ),
        ),
        exactly=1,
        otherwise="snapshot restore requires exactly one argument",
    ),
    Verb(
        "make-mirror",
        "copy all keys to another cluster, then each change, until Ctrl+C",
        "<destination>",
        "v3.commands.mirror:make_mirror",
        (
            text("prefix", "only keys that begin so"),
            text("dest-prefix", "what they begin with in the other cluster, in place of this"),
            switch("no-dest-prefix", "leave this out in the other cluster"),
            text("dest-cacert", "verify the certificates of its members by this CA bundle"),
            text("dest-cert", "identify this client there by this TLS certificate file"),
            text("dest-key", "identify this client there by this TLS key file"),
            switch("dest-insecure-transport", "use no TLS there, unless a file is given"),
        ),
        exactly=1,
        otherwise="make-mirror takes one destination argument",
    ),
    a_check("perf", "write 150 keys a second for a minute, and say whether that was quick"),
    a_check("datascale", "write many keys, and say how much memory they take"),
    about_alarms("list", "list the alarms", "list_alarms"),
    about_alarms("disarm", "end all alarms", "disarm"),
    *ACCOUNTS,
    Verb(
        "shell",
        "a prompt for these commands, with completion; shows the curl line of each",
        " ",
        "v3.shell:shell",
    ),
    Verb(
        "completion",
        "print the completion script for bash, zsh or fish",
        "<shell>",
        "v3.completion:completion",
    ),
    Verb("version", "print the version", " ", "v3.line:version"),
)

GROUPS = {verb.name.split()[0] for verb in VERBS if " " in verb.name}
"""The first words of verbs with two words."""


def find(name: str) -> Verb | None:
    """Return the verb with this name, or None."""
    return next((verb for verb in VERBS if verb.name == name), None)
