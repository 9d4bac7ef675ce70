"""The flags of `learnetcd serve`: all of etcd 3.4's, and what each of them does here.

An operator can switch a member from etcd to learnetcd without changing its flags, variables or
configuration file. Every flag that etcd accepts therefore has a row here, including those missing
from its help. Each row is one of:

    HONOURED    it does what it does in etcd
    UNUSED      it has no effect here; one warning names all of these, and the server starts

The same row serves the flag `--max-wals`, the variable `ETCD_MAX_WALS` and the line `max-wals:` of
a configuration file.

Source: etcd 3.4 etcdmain/config.go, etcdmain/help.go.
"""

from __future__ import annotations

from dataclasses import replace
from enum import Enum, auto

from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.server.options.flag_values import (
    DURATION,
    IGNORED,
    INTEGER,
    LIST,
    NAMES,
    NUMBER,
    ORIGINS,
    PROFILE,
    ROUTES,
    SWITCH,
    TEXT,
    URLS,
    ValueKind,
    one_of,
)
from learnetcd.server.options.settings import Settings


class Fate(Enum):
    """What a flag does here."""

    HONOURED = auto()
    UNUSED = auto()


@fast_dataclass(frozen=True, slots=True)
class Flag:
    """One setting of a server."""

    group: str
    """The heading in the help."""
    name: str
    """`max-wals` for `--max-wals`."""
    kind: ValueKind
    """The kind of its value."""
    help: str
    """What it does; or, if it is unused, what happens instead."""
    fate: Fate = Fate.HONOURED
    field: str = ""
    """The field of `Settings` that it fills, if that has another name."""
    etcd_default: str = ""
    """Etcd's default as text, for flags that are not in `Settings`."""

    @property
    def variable(self) -> str:
        """Its environment variable."""
        return variable_of(self.name)

    @property
    def setting(self) -> str:
        """The field of `Settings`."""
        return self.field or self.name.replace("-", "_")

    @property
    def default(self) -> str:
        """Its default as text."""
        if self.fate is not Fate.HONOURED or not hasattr(Settings, self.setting):
            return self.etcd_default
        return as_text(getattr(Settings(), self.setting))


def variable_of(name: str) -> str:
    """`ETCD_MAX_WALS` for `max-wals`."""
    return "ETCD_" + name.upper().replace("-", "_")


def as_text(value: object) -> str:
    """A value of `Settings` as a user would type it."""
    match value:
        case bool():
            return str(value).lower()
        case tuple():
            return ",".join(map(str, value))
        case _:
            return str(value)


# --- reasons ------------------------------------------------------------------------------------

SAVED_IN_PARTS = "v3 keys go into the database ten times a second, as many as there are"
NOT_COMPARED = "members don't compare their v3 keys: `etcdctl endpoint hashkv` shows their hashes"
NO_CHECKPOINTS = "a lease lives for its whole time again under each new leader"
LOST_SINCE_2 = "etcd itself has ignored it since 2.0"

MEMBER = "Member"
CLUSTER = "Clustering"
SECURITY = "Security"
AUTH = "Auth"
MONITORING = "Profiling and monitoring"
LOGGING = "Logging"
PROXY = "v2 proxy"
EXPERIMENTAL = "Experimental"
NEWER = "From etcd 3.5 and later"
UNSAFE = "Unsafe"
OURS = "Only here, not in etcd"
SOURCES = "Where settings come from"
FORMERLY = "From before etcd 2.0"


def unused(group: str, name: str, kind: ValueKind, default: str, instead: str) -> Flag:
    """A row for a flag without effect."""
    return Flag(group, name, kind, instead, Fate.UNUSED, etcd_default=default)


# --- the table ----------------------------------------------------------------------------------

# fmt: off
GRADUATED = (
    unused(EXPERIMENTAL, "experimental-corrupt-check-time", DURATION, "0s", NOT_COMPARED),
    unused(EXPERIMENTAL, "experimental-backend-bbolt-freelist-type", TEXT, "array",
        "the list of free pages is an array in the database"),
    unused(EXPERIMENTAL, "experimental-compaction-batch-limit", INTEGER, "1000",
        "a compaction runs in batches of a fixed size"),
    Flag(EXPERIMENTAL, "experimental-peer-skip-client-san-verification", SWITCH,
        "Accept members from other addresses than those in their certificates."),
    Flag(EXPERIMENTAL, "experimental-watch-progress-notify-interval", DURATION,
        "How often an idle watcher gets a progress notification, if it asks for them."),
    unused(EXPERIMENTAL, "experimental-warning-apply-duration", DURATION, "100ms",
        "an apply of more than 100 ms is counted in /metrics, and not logged"),
)
"""Experimental flags that later versions of etcd accept without the prefix."""

FLAGS = (
    Flag(SOURCES, "config-file", TEXT,
        "etcd's YAML file; all other flags and variables are ignored then."),
    Flag(SOURCES, "version", SWITCH, "Print the version.", etcd_default="false"),

    Flag(MEMBER, "name", TEXT, "The name of this member, for people."),
    Flag(MEMBER, "data-dir", TEXT, "The folder of its data (default: NAME.etcd)."),
    Flag(MEMBER, "wal-dir", TEXT, "Another folder for the log, for example on a disk of its own."),
    Flag(MEMBER, "snapshot-count", NUMBER, "Take a snapshot after this many writes."),
    Flag(MEMBER, "heartbeat-interval", NUMBER, "The time between a leader's heartbeats, in ms.",
        field="heartbeat_interval_ms"),
    Flag(MEMBER, "election-timeout", NUMBER,
        "How long a follower waits for a heartbeat, at least, in ms.",
        field="election_timeout_ms"),
    unused(MEMBER, "initial-election-tick-advance", SWITCH, "true",
        "a single member elects itself at once, all others wait a whole timeout for a leader"),
    Flag(MEMBER, "listen-peer-urls", URLS, "The addresses at which it listens for other members."),
    Flag(MEMBER, "listen-client-urls", URLS, "The addresses at which it listens for clients."),
    Flag(MEMBER, "max-snapshots", NUMBER, "The number of snapshot files to keep (0: all)."),
    Flag(MEMBER, "max-wals", NUMBER, "The number of log files to keep (0: all)."),
    Flag(MEMBER, "quota-backend-bytes", INTEGER,
        "Refuse v3 writes when the database has this size (0: 2 GiB, -1: no limit)."),
    unused(MEMBER, "backend-batch-interval", DURATION, "", SAVED_IN_PARTS),
    unused(MEMBER, "backend-batch-limit", INTEGER, "0", SAVED_IN_PARTS),
    Flag(MEMBER, "max-txn-ops", NUMBER, "The most operations in a v3 transaction."),
    Flag(MEMBER, "max-request-bytes", NUMBER,
        "The largest v3 write (a v2 form ends at 10 MiB)."),
    unused(MEMBER, "max-concurrent-streams", NUMBER, "4294967295",
        "a connection may carry any number of calls at once"),
    Flag(MEMBER, "grpc-keepalive-min-time", DURATION,
        "How long a v3 client must wait before it pings again (0: 5 minutes)."),
    Flag(MEMBER, "grpc-keepalive-interval", DURATION,
        "Ping a v3 client that is silent for so long (0: 2 hours)."),
    Flag(MEMBER, "grpc-keepalive-timeout", DURATION,
        "Close its connection after so long without an answer (0: 20 s)."),

    Flag(CLUSTER, "initial-advertise-peer-urls", URLS,
        "The URLs at which other members reach this one."),
    Flag(CLUSTER, "initial-cluster", TEXT, "All members of a new cluster, as NAME=URL,..."),
    Flag(CLUSTER, "initial-cluster-state", one_of("new", "existing"),
        "new: the cluster starts now. existing: this member joins one that runs."),
    Flag(CLUSTER, "initial-cluster-token", TEXT,
        "Tells clusters apart whose members have the same URLs."),
    Flag(CLUSTER, "advertise-client-urls", URLS, "The URLs at which clients reach this member."),
    Flag(CLUSTER, "discovery", TEXT,
        "The URL of a registry, through which members of a new cluster find each other."),
    Flag(CLUSTER, "discovery-fallback", one_of("exit", "proxy"),
        "What a member does that finds its cluster full."),
    Flag(CLUSTER, "discovery-proxy", TEXT, "An HTTP proxy on the way to that registry."),
    Flag(CLUSTER, "discovery-srv", TEXT, "A domain whose SRV records name the members."),
    Flag(CLUSTER, "discovery-srv-name", TEXT,
        "The service name in these records, if there are several clusters."),
    Flag(CLUSTER, "strict-reconfig-check", SWITCH,
        "Refuse a change of members that would lose the quorum."),
    Flag(CLUSTER, "pre-vote", SWITCH,
        "Before an election, ask whether it can be won; only then raise the term."),
    Flag(CLUSTER, "auto-compaction-mode", one_of("periodic", "revision", may_be_empty=True),
        "What is forgotten of v3 keys by itself: all before a time, or before a revision."),
    Flag(CLUSTER, "auto-compaction-retention", TEXT,
        "Keep the past of so many hours (or '30m'), or so many revisions (0: all)."),
    Flag(CLUSTER, "enable-v2", SWITCH, "Serve the v2 API (off in etcd 3.4 by default)."),
    Flag(CLUSTER, "enable-grpc-gateway", SWITCH,
        "Serve the v3 API as JSON below /v3, which `learnetcd ctl` and our client use."),

    Flag(SECURITY, "cert-file", TEXT, "The certificate that it shows to clients, at https."),
    Flag(SECURITY, "key-file", TEXT, "Its key."),
    Flag(SECURITY, "client-cert-auth", SWITCH, "Accept only clients with a certificate."),
    Flag(SECURITY, "client-crl-file", TEXT, "A list of revoked client certificates."),
    Flag(SECURITY, "client-cert-allowed-hostname", TEXT,
        "Accept only client certificates issued for this host."),
    Flag(SECURITY, "trusted-ca-file", TEXT,
        "The authority that must have signed client certificates."),
    Flag(SECURITY, "auto-tls", SWITCH, "Make a self-signed certificate at the first start."),
    Flag(SECURITY, "peer-cert-file", TEXT,
        "The certificate that it shows to other members, as server and as client."),
    Flag(SECURITY, "peer-key-file", TEXT, "Its key."),
    Flag(SECURITY, "peer-client-cert-auth", SWITCH,
        "Accept only members with a certificate."),
    Flag(SECURITY, "peer-trusted-ca-file", TEXT,
        "The authority that must have signed members' certificates."),
    Flag(SECURITY, "peer-cert-allowed-cn", TEXT,
        "The common name that members' certificates must have."),
    Flag(SECURITY, "peer-cert-allowed-hostname", TEXT,
        "Accept only members' certificates issued for this host."),
    Flag(SECURITY, "peer-auto-tls", SWITCH,
        "Make a self-signed certificate for other members at the first start."),
    Flag(SECURITY, "peer-crl-file", TEXT, "A list of revoked certificates of members."),
    Flag(SECURITY, "cipher-suites", LIST,
        "The TLS cipher suites to allow, by their IANA names (default: Python's choice)."),
    Flag(SECURITY, "cors", ORIGINS, "Web origins whose pages may read the answers (*: all)."),
    Flag(SECURITY, "host-whitelist", NAMES, "Host names that clients may use (*: all)."),

    unused(AUTH, "auth-token", TEXT, "simple",
        "clients get 'simple' tokens; there are no signed ones (jwt)"),
    Flag(AUTH, "bcrypt-cost", NUMBER,
        "How slow it is to guess a password from its hash; each step doubles the time."),
    Flag(AUTH, "auth-token-ttl", NUMBER,
        "How long a token of the v3 API is good after its last use, in s."),

    unused(MONITORING, "enable-pprof", SWITCH, "false", "there is no Go runtime to profile"),
    Flag(MONITORING, "metrics", TEXT,
        "basic, or extensive: /metrics also has a latency histogram for each gRPC method."),
    Flag(MONITORING, "listen-metrics-urls", URLS,
        "More addresses that serve only /metrics, /health, /livez and /readyz."),

    Flag(LOGGING, "logger", one_of("capnslog", "zap"),
        "capnslog: plain lines. zap: one JSON object a line."),
    Flag(LOGGING, "log-outputs", LIST, "Where it logs to: stdout, stderr, files."),
    Flag(LOGGING, "log-output", LIST, "The old name of --log-outputs.", field="log_outputs"),
    Flag(LOGGING, "log-level", one_of("debug", "info", "warn", "error", "dpanic", "panic", "fatal"),
        "The least important level that is logged."),
    Flag(LOGGING, "debug", SWITCH, "The old name of --log-level=debug.", etcd_default="false"),
    unused(LOGGING, "log-package-levels", TEXT, "", "all packages log at one --log-level"),

    Flag(PROXY, "proxy", one_of("off", "readonly", "on"),
        "Run a proxy without data, which forwards requests to the members."),
    Flag(PROXY, "proxy-failure-wait", NUMBER, "Avoid a member that failed for this many ms.",
        field="proxy_failure_wait_ms"),
    Flag(PROXY, "proxy-refresh-interval", NUMBER, "Fetch the list of members every so many ms.",
        field="proxy_refresh_interval_ms"),
    Flag(PROXY, "proxy-dial-timeout", NUMBER, "Time limit to connect to a member, in ms (0: none).",
        field="proxy_dial_timeout_ms"),
    Flag(PROXY, "proxy-write-timeout", NUMBER, "Time limit to send it a request, in ms (0: none).",
        field="proxy_write_timeout_ms"),
    Flag(PROXY, "proxy-read-timeout", NUMBER, "Time limit for its answer, in ms (0: none).",
        field="proxy_read_timeout_ms"),

    unused(EXPERIMENTAL, "experimental-initial-corrupt-check", SWITCH, "false", NOT_COMPARED),
    unused(EXPERIMENTAL, "experimental-enable-v2v3", TEXT, "",
        "v2 keys have a store of their own, beside that of the v3 keys"),
    unused(EXPERIMENTAL, "experimental-enable-lease-checkpoint", SWITCH, "false", NO_CHECKPOINTS),
    unused(EXPERIMENTAL, "experimental-enable-lease-checkpoint-persist", SWITCH, "false",
        NO_CHECKPOINTS),
    *GRADUATED,

    unused(NEWER, "feature-gates", LIST, "",
        "the gated features, such as InitialCorruptCheck, are not implemented"),
    *(
        replace(flag, group=NEWER, name=flag.name.removeprefix("experimental-"), field=flag.setting)
        for flag in GRADUATED
    ),

    Flag(UNSAFE, "force-new-cluster", SWITCH,
        "Start a new cluster of this member alone, with its data; all others are lost."),
    unused(UNSAFE, "unsafe-no-fsync", SWITCH, "false",
        "every write is on the disk before it is answered"),

    Flag(OURS, "profile", PROFILE, "The variant of Raft: the paper's, etcd 3.3's, or etcd 3.5's."),
    Flag(OURS, "peer-routes", ROUTES,
        "Other addresses for the peer URLs of other members, as URL=URL,..."),
    Flag(OURS, "own", TEXT,
        "Run your own code in place of parts of this member: a file for `learnetcd exercise`."),
    Flag(OURS, "record", TEXT,
        "Record everything that happens, in a new file for `learnetcd replay`."),
    Flag(OURS, "trace-stream", SWITCH,
        "Let programs on this machine watch the member, such as `learnetcd tui --attach`."),
    Flag(OURS, "allow-hold", SWITCH, "Let them also stop the member, at one of its gates."),
    Flag(OURS, "slow-disk", DURATION,
        "Add this delay to each fsync of the WAL, to practice diagnosing a slow disk."),
    Flag(OURS, "environment-file", TEXT,
        "A file of ETCD_NAME=VALUE lines, read as systemd reads them."),

    *(
        unused(FORMERLY, name, IGNORED, "", LOST_SINCE_2)
        for name in (
            "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config",
            "force", "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval",
            "peer-election-timeout", "retry-interval", "snapshot", "v", "vv",
            "test.coverprofile", "test.outputdir",
        )
    ),
)
# fmt: on

FLAG_OF_NAME = {flag.name: flag for flag in FLAGS}
