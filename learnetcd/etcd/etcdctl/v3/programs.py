"""The three programs that run the v3 verbs.

    ETCDCTL_API=3 learnetcd ctl      etcdctl 3.4
    learnetcd etcdctl                etcdctl 3.6
    learnetcd etcdutl                etcdutl 3.6, which works on files and needs no server

They share the verbs' code. Where etcd has changed a verb's output, the code checks
`Call.emulates_etcd_3_6`.

Source: etcd 3.6 etcdctl/ctlv3/ctl.go; etcdutl/ctl.go.

Differs: `learnetcd etcdctl` still has `snapshot restore`, `snapshot status` and
`defrag --data-dir`, which Kubernetes' guide uses. etcd 3.6 has them only in etcdutl.
"""

from dataclasses import dataclass

from learnetcd.etcd.etcdctl.flags import Flag, integer, switch, text
from learnetcd.etcd.etcdctl.v3.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.v3.verbs import REV, VERBS
from learnetcd.etcd.etcdctl.verbs import NO_ARGUMENTS, Verb


@dataclass(frozen=True, slots=True)
class Program:
    """The verbs and global flags of one program."""

    name: str
    """The word after `learnetcd`."""
    summary: str
    verbs: tuple[Verb, ...]
    flags: tuple[Flag, ...]

    def __str__(self) -> str:
        """Return what the user types to run it."""
        return f"learnetcd {self.name}"

    def find(self, name: str) -> Verb | None:
        """Return the verb with this name, or None."""
        return next((verb for verb in self.verbs if verb.name == name), None)

    def subcommands(self, group: str) -> list[str]:
        """Return the words that may follow a group's name, or the program's if `group` is ""."""
        prefix = f"{group} " if group else ""
        names = (verb.name for verb in self.verbs if verb.name.startswith(prefix))
        return sorted({name.removeprefix(prefix).split()[0] for name in names})

    def is_group(self, word: str) -> bool:
        """Whether this is the first word of verbs with two words."""
        return bool(word and self.subcommands(word))


def select_verbs(*names: str) -> tuple[Verb, ...]:
    """Return these verbs from the table."""
    return tuple(verb for verb in VERBS if verb.name in names)


CLIENT_SUMMARY = "A simple command line client for etcd's v3 API."

CTL = Program("ctl", CLIENT_SUMMARY, VERBS, GLOBAL_FLAGS)

ETCDCTL = Program(
    "etcdctl",
    CLIENT_SUMMARY,
    VERBS,
    (
        *GLOBAL_FLAGS,
        integer("max-request-bytes", "do not send a larger request"),
        integer("max-recv-bytes", "do not accept a larger response"),
        text("discovery-srv, d", "not supported: use --endpoints"),
        text("discovery-srv-name", "not supported: use --endpoints"),
        switch("insecure-discovery", "not supported: use --endpoints"),
    ),
)

ETCDUTL = Program(
    "etcdutl",
    "A command line tool for etcd's data directories and snapshot files.",
    (
        Verb(
            "defrag",
            "defragment a stopped member's database to release free space",
            NO_ARGUMENTS,
            "v3.commands.maintenance:defragment_offline",
            (text("data-dir", "the member's data directory (required)"),),
            argument_error="defrag takes no arguments: name the directory with --data-dir",
            endpoint_mode="none",
        ),
        Verb(
            "hashkv",
            "show a hash of the key history in a snapshot or a member/snap/db file",
            "<filename>",
            "v3.commands.restore:hash_keys",
            (REV,),
            description="In the simple format: hash, hash revision, compact revision.",
            argument_error="hashkv requires exactly one argument",
            endpoint_mode="none",
        ),
        *select_verbs("snapshot status", "snapshot restore", "completion", "version"),
    ),
    tuple(flag for flag in GLOBAL_FLAGS if flag.name == "write-out"),
)

PROGRAMS = {program.name: program for program in (CTL, ETCDCTL, ETCDUTL)}
