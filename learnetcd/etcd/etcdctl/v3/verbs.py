"""The table of v3 verbs, in the same format as the v2 table.

Source: etcd 3.4 etcdctl/ctlv3/ctl.go. It includes the verbs and flags
that 3.6 has added, except `downgrade`.
"""

from learnetcd.etcd.etcdctl.flags import Flag, integer, switch, text
from learnetcd.etcd.etcdctl.v3.account_verbs import ACCOUNTS, FROM_KEY, PREFIX
from learnetcd.etcd.etcdctl.verbs import NEW_CLUSTER, NO_ARGUMENTS, Verb

PREV_KV = switch("prev-kv", "also show the previous key-value pair")
CLUSTER = switch("cluster", "use all endpoints from the cluster member list")
PEER_URLS = text("peer-urls", "the member's peer URLs, separated by commas")
DECODE = switch("decode", "print Kubernetes objects in a readable form")
REV = integer("rev", "the revision to read or start at", "0")
CONSISTENCY = text("consistency", "l: linearizable; s: serializable (may be stale)")


def lease_verb(verb: str, usage: str, function: str, required: str, *flags: Flag) -> Verb:
    """Return a verb with one argument: the id of a lease, or its time to live."""
    argument = "<ttl>" if verb == "grant" else "<leaseID>"
    handler = f"v3.commands.leases:{function}"
    error = f"lease {verb} command needs {required}"
    return Verb(f"lease {verb}", usage, argument, handler, flags, argument_error=error)


def member_verb(verb: str, usage: str, *flags: Flag) -> Verb:
    """Return a verb with one argument: the id of a member."""
    handler = f"v3.commands.members:{verb}"
    error = "member ID is not provided"
    return Verb(f"member {verb}", usage, "<memberID>", handler, flags, argument_error=error)


def alarm_verb(verb: str, usage: str, function: str) -> Verb:
    """Return a verb without arguments."""
    error = f"alarm {verb} command accepts no arguments"
    handler = f"v3.commands.maintenance:{function}"
    return Verb(f"alarm {verb}", usage, NO_ARGUMENTS, handler, argument_error=error)


def make_check_verb(verb: str, usage: str) -> Verb:
    """Return a verb that writes many keys and then deletes them."""
    flags = (
        text("load", "the workload: s(small), m(medium), l(large), xl(xLarge)", '"s"'),
        text("prefix", f"the prefix of the test keys (default: /etcdctl-check-{verb}/)"),
        switch("auto-compact", "compact afterward"),
        switch("auto-defrag", "defragment afterward"),
    )
    return Verb(f"check {verb}", usage, NO_ARGUMENTS, f"v3.commands.check:{verb}", flags)


VERBS = (
    Verb(
        "put",
        "write a key",
        "<key> <value> (<value> can also be given from stdin)",
        "v3.commands.keys:put",
        (
            text("lease", "lease ID (in hexadecimal) to attach to the key"),
            PREV_KV,
            switch("ignore-value", "keep the key's current value"),
            switch("ignore-lease", "keep the key's current lease"),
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
            integer("limit", "the maximum number of keys", "0"),
            text("order", "ASCEND or DESCEND"),
            text("sort-by", "CREATE, KEY, MODIFY, VALUE or VERSION"),
            switch("keys-only", "show only the keys"),
            switch("print-value-only", "show only the values"),
            switch("count-only", "show only the number of keys; needs --write-out=fields"),
            integer("min-create-rev", "only keys created at or after this revision"),
            integer("max-create-rev", "only keys created at or before this revision"),
            integer("min-mod-rev", "only keys last modified at or after this revision"),
            integer("max-mod-rev", "only keys last modified at or before this revision"),
            CONSISTENCY,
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
            switch("range", "delete from <key> up to [range_end] without a warning"),
        ),
    ),
    Verb(
        "txn",
        "run several requests as one atomic transaction",
        NO_ARGUMENTS,
        "v3.commands.txn:txn",
        (switch("interactive, i", "prompt for each part"),),
        description="""\
Reads three lists from stdin, each ending with an empty line: comparisons, the
requests to run if they all succeed, and the requests to run otherwise:

mod("a") > "0"

put a "overwritten"

del b""",
    ),
    Verb(
        "watch",
        "watch a key or a range of keys for changes",
        "<key> [range_end] [-- command args...]",
        "v3.commands.watch_command:watch",
        (
            PREFIX,
            REV,
            PREV_KV,
            DECODE,
            switch("progress-notify", "print the current revision periodically while idle"),
            switch("interactive, i", "start a watch for each line of stdin"),
        ),
    ),
    lease_verb("grant", "grant a lease", "grant", "TTL argument"),
    lease_verb("revoke", "revoke a lease and delete its keys", "revoke", "1 argument"),
    lease_verb(
        "timetolive",
        "show a lease's remaining TTL",
        "time_to_live",
        "lease ID as argument",
        switch("keys", "also show its keys"),
    ),
    Verb("lease list", "list all leases", NO_ARGUMENTS, "v3.commands.leases:list_leases"),
    lease_verb(
        "keep-alive",
        "renew a lease until Ctrl+C",
        "keep_alive",
        "lease ID as argument",
        switch("once", "renew it once"),
    ),
    Verb(
        "lock",
        "acquire a lock, and hold it while a command runs or until Ctrl+C",
        "<lockname> [exec-command arg1 arg2 ...]",
        "v3.commands.locks:lock",
        (integer("ttl", "release the lock this many seconds after a crash", "10"),),
        description="""\
When the command has flags, insert '--' before it:

$ lock <lockname> -- make -j 4""",
    ),
    Verb(
        "elect",
        "campaign in an election, and stay the leader until Ctrl+C",
        "<election-name> [proposal]",
        "v3.commands.locks:elect",
        (switch("listen, l", "observe the election instead"),),
    ),
    Verb(
        "member list",
        "list the members",
        NO_ARGUMENTS,
        "v3.commands.members:show_members",
        (CONSISTENCY,),
    ),
    Verb(
        "member add",
        "add a member",
        "<memberName>",
        "v3.commands.members:add",
        (PEER_URLS, switch("learner", "add it as a non-voting learner")),
    ),
    member_verb("remove", "remove a member permanently"),
    member_verb("update", "update a member's peer URLs", PEER_URLS),
    member_verb("promote", "promote a learner to a voting member"),
    Verb(
        "move-leader",
        "transfer leadership to another member",
        "<transferee-member-id>",
        "v3.commands.members:move_leader",
        argument_error="move-leader command needs 1 argument",
    ),
    Verb(
        "endpoint health",
        "check each endpoint's health",
        NO_ARGUMENTS,
        "v3.commands.cluster:health",
        (CLUSTER,),
    ),
    Verb(
        "endpoint hashkv",
        "show a hash of each endpoint's key history",
        NO_ARGUMENTS,
        "v3.commands.cluster:hash_keys",
        (CLUSTER, integer("rev", "hash the keys up to this revision", "all")),
    ),
    Verb(
        "endpoint status",
        "show each endpoint's status",
        NO_ARGUMENTS,
        "v3.commands.cluster:status",
        (CLUSTER,),
    ),
    Verb(
        "compaction",
        "discard the history before a revision",
        "<revision>",
        "v3.commands.maintenance:compaction",
        (switch("physical", "wait until the old revisions are removed from the database"),),
        argument_error="compaction command needs 1 argument",
    ),
    Verb(
        "defrag",
        "defragment the members' databases to release free space",
        NO_ARGUMENTS,
        "v3.commands.maintenance:defragment",
        (CLUSTER, text("data-dir", "defragment this stopped member's data directory")),
    ),
    Verb(
        "snapshot save",
        "save a member's database to a file",
        "<filename>",
        "v3.commands.snapshot:save",
        argument_error="snapshot save expects one argument",
    ),
    Verb(
        "snapshot status",
        "show a snapshot file's status",
        "<filename>",
        "v3.commands.snapshot:status",
        description="In the simple format: hash, revision, total keys, total size.",
        argument_error="snapshot status requires exactly one argument",
        endpoint_mode="none",
    ),
    Verb(
        "snapshot restore",
        "create a new member's data directory from a snapshot",
        "<filename>",
        "v3.commands.restore:restore",
        (
            text("data-dir", "the new data directory (default: NAME.etcd)"),
            text("wal-dir", "the WAL directory, if it is separate"),
            *NEW_CLUSTER,
            text(
                "initial-advertise-peer-urls",
                "this member's peer URLs, which must match --initial-cluster",
            ),
            switch("skip-hash-check", "accept a file without a checksum, such as member/snap/db"),
            integer("bump-revision", "add this to the latest revision", "0"),
            switch(
                "mark-compacted", "compact up to that revision, so that watchers must list again"
            ),
            integer("initial-memory-map-size", "has no effect, because the file is not mapped"),
        ),
        argument_error="snapshot restore requires exactly one argument",
        endpoint_mode="none",
    ),
    Verb(
        "make-mirror",
        "copy all keys to another cluster, and mirror changes until Ctrl+C",
        "<destination>",
        "v3.commands.mirror:make_mirror",
        (
            text("prefix", "mirror only keys with this prefix"),
            text("dest-prefix", "replace the prefix with this one in the destination cluster"),
            switch("no-dest-prefix", "remove the prefix in the destination cluster"),
            integer("rev", "skip the initial copy, and mirror the changes from this revision"),
            integer("max-txn-ops", "the most operations in one transaction (default: 128)"),
            text("dest-user", "username[:password] for the destination cluster"),
            text("dest-password", "the password, if --dest-user does not include one"),
            text("dest-cacert", "verify the destination's certificates using this CA bundle"),
            text("dest-cert", "the TLS certificate file for the destination cluster"),
            text("dest-key", "the TLS key file for the destination cluster"),
            switch(
                "dest-insecure-transport",
                "do not use TLS for the destination unless a TLS file is given",
            ),
        ),
        argument_error="make-mirror takes one destination argument",
    ),
    make_check_verb("perf", "check performance by writing 150 keys per second for a minute"),
    make_check_verb("datascale", "write many keys, and report how much memory they use"),
    alarm_verb("list", "list the alarms", "list_alarms"),
    alarm_verb("disarm", "disarm all alarms", "disarm"),
    *ACCOUNTS,
    Verb(
        "shell",
        "an interactive shell with completion, which shows each request as a curl command",
        NO_ARGUMENTS,
        "v3.shell:shell",
    ),
    Verb(
        "completion",
        "print the completion script for bash, zsh or fish",
        "<shell>",
        "v3.completion:completion",
        endpoint_mode="none",
    ),
    Verb("version", "print the version", NO_ARGUMENTS, "v3.line:version", endpoint_mode="none"),
)


def find(name: str) -> Verb | None:
    """Return the verb with this name, or None."""
    return next((verb for verb in VERBS if verb.name == name), None)
