"""The settings of a server: its name, its data directory, its addresses, and the rest of its flags.

    learnetcd serve --name infra0 --data-dir /var/lib/etcd --max-wals 0

becomes a single value that never changes while the server runs. Each field has the name of etcd's
flag (`--max-wals` is `max_wals`) and etcd's default, so `Settings()` is `etcd` with no flags.
Durations have their unit as a suffix.

Source: etcd 3.4 embed/config.go.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class InitialMember:
    """One member of a new cluster."""

    name: str
    """Its `--name`."""
    peer_urls: tuple[str, ...]
    """The URLs at which the others reach it; its id is a hash of them."""

    def __str__(self) -> str:
        """The form of `--initial-cluster`."""
        return ",".join(f"{self.name}={url}" for url in self.peer_urls)


@dataclass(frozen=True, slots=True)
class Settings:
    """All settings of a server."""

    # --- the member -----------------------------------------------------------------------------

    name: str = "default"
    """The name of the member, for people."""
    data_dir: str = "default.etcd"
    """The folder with its data; by default NAME.etcd."""
    wal_dir: str = ""
    """The folder of the log; by default it is in `data_dir`."""
    snapshot_count: int = 100_000
    """A snapshot is taken when more entries than this were applied since the last one."""
    max_snapshots: int = 5
    """The number of snapshot files to keep (0: all)."""
    max_wals: int = 5
    """The number of log files to keep (0: all)."""
    quota_backend_bytes: int = 0
    """v3 writes are rejected at this database size (0: 2 GiB, negative: no limit)."""
    auto_compaction_mode: str = "periodic"
    """What `auto_compaction_retention` counts: `periodic` (time), or `revision`."""
    auto_compaction_retention: str = "0"
    """How much v3 history to keep: hours, `30m`, or revisions (0: all)."""
    max_txn_ops: int = 128
    """The most operations in a v3 transaction."""
    max_request_bytes: int = 1536 * 1024
    """The largest v3 write."""
    grpc_keepalive_min_time: str = "5s"
    """How long a v3 client must wait before it pings again."""
    grpc_keepalive_interval: str = "2h"
    """How long a v3 client may be idle before it is pinged."""
    grpc_keepalive_timeout: str = "20s"
    """How long the client then has to respond."""
    experimental_watch_progress_notify_interval: str = "10m"
    """How often an idle watcher gets a progress notification, if it asks for them."""
    heartbeat_interval_ms: int = 100
    """The time between a leader's heartbeats: one tick."""
    election_timeout_ms: int = 1000
    """How long a follower waits for a heartbeat, at least."""
    listen_peer_urls: tuple[str, ...] = ("http://localhost:2380",)
    """The addresses at which it listens for other members."""
    listen_client_urls: tuple[str, ...] = ("http://localhost:2379",)
    """The addresses at which it listens for clients."""

    # --- the cluster ----------------------------------------------------------------------------

    initial_advertise_peer_urls: tuple[str, ...] = ("http://localhost:2380",)
    """The URLs at which other members reach it."""
    advertise_client_urls: tuple[str, ...] = ("http://localhost:2379",)
    """The URLs at which clients reach it."""
    initial_cluster: tuple[InitialMember, ...] = (
        InitialMember("default", ("http://localhost:2380",)),
    )
    """All members of a new cluster, including this one."""
    discovery: str = ""
    """The URL of a registry, in place of a list of members."""
    discovery_fallback: str = "proxy"
    """What a member does if it finds its cluster full: `proxy` or `exit`."""
    discovery_proxy: str = ""
    """The HTTP proxy on the way to the registry, as `http://HOST:PORT`."""
    discovery_srv: str = ""
    """A domain whose SRV records list the members."""
    discovery_srv_name: str = ""
    """`a` for records of `_etcd-server-a` in place of `_etcd-server`."""
    initial_cluster_state: str = "new"
    """`new`, or `existing` for a member that was added to a running cluster."""
    initial_cluster_token: str = "etcd-cluster"
    """Part of all ids, so that two clusters with the same URLs differ."""
    force_new_cluster: bool = False
    """Start a new cluster of this member alone, with its data: all others are lost."""
    strict_reconfig_check: bool = True
    """Reject membership changes that would cause a loss of quorum."""
    pre_vote: bool = False
    """Before an election, ask whether it can be won; only then raise the term."""

    peer_cert_file: str = ""
    """The certificate for other members."""
    peer_key_file: str = ""
    """Its key."""
    peer_client_cert_auth: bool = False
    """Whether peers must present a certificate."""
    peer_trusted_ca_file: str = ""
    """The authority that must have signed members' certificates."""
    peer_crl_file: str = ""
    """A list of revoked certificates of members."""
    peer_cert_allowed_cn: str = ""
    """The common name that members' certificates must have."""
    peer_cert_allowed_hostname: str = ""
    """The host for which members' certificates must be issued."""
    peer_auto_tls: bool = False
    """Make a self-signed certificate for other members at the first start."""
    experimental_peer_skip_client_san_verification: bool = False
    """Whether members may connect from other addresses than those in their certificates."""

    # --- for clients ----------------------------------------------------------------------------

    enable_v2: bool = True
    """Serve the v2 API. Differs: the v2 API is on by default; etcd 3.4 needs `--enable-v2`."""
    enable_grpc_gateway: bool = True
    """Serve the v3 API as JSON, below `/v3`."""
    cert_file: str = ""
    """The certificate for clients."""
    key_file: str = ""
    """Its key."""
    client_cert_auth: bool = False
    """Whether clients must present a certificate, whose common name is the user name."""
    trusted_ca_file: str = ""
    """The authority that must have signed client certificates."""
    client_crl_file: str = ""
    """A list of revoked client certificates."""
    client_cert_allowed_hostname: str = ""
    """The host for which client certificates must be issued."""
    auto_tls: bool = False
    """Make a self-signed certificate for clients at the first start."""
    cipher_suites: tuple[str, ...] = ()
    """The allowed TLS cipher suites, for clients and peers; empty for the defaults."""
    cors: tuple[str, ...] = ("*",)
    """The origins allowed to read responses (CORS); `*` allows all."""
    host_whitelist: tuple[str, ...] = ("*",)
    """Host names that clients may use; `*` is every name."""

    bcrypt_cost: int = 10
    """The bcrypt cost. Each increment doubles the time to hash, or guess, a password."""
    auth_token_ttl: int = 300
    """How long a v3 token stays valid after its last use, in seconds."""

    # --- monitoring -----------------------------------------------------------------------------

    listen_metrics_urls: tuple[str, ...] = ()
    """More addresses at which it serves `/metrics` and `/health`, and nothing else."""
    metrics: str = "basic"
    """`extensive` adds a latency histogram for each gRPC method."""

    # --- the proxy ------------------------------------------------------------------------------

    proxy: str = "off"
    """`on` or `readonly`: run a proxy without data, which forwards requests."""
    proxy_failure_wait_ms: int = 5000
    """How long a member that failed is avoided."""
    proxy_refresh_interval_ms: int = 30_000
    """How often the list of members is fetched."""
    proxy_dial_timeout_ms: int = 1000
    """The time limit to connect to a member (0: none)."""
    proxy_write_timeout_ms: int = 5000
    """The time limit to send it a request (0: none)."""
    proxy_read_timeout_ms: int = 0
    """The read timeout for a member's response (0: none)."""

    # --- the journal ----------------------------------------------------------------------------

    logger: str = "capnslog"
    """`capnslog` for plain lines, `zap` for one JSON object a line."""
    log_outputs: tuple[str, ...] = ("default",)
    """`stdout`, `stderr` or files; `default` is stderr."""
    log_level: str = "info"
    """The least important level that is logged: debug, info, warn, error, panic or fatal."""

    # --- ours, not etcd's -----------------------------------------------------------------------

    profile: str = "etcd-3.3"
    """The variant of Raft, one of `learnetcd.core.raft.config.PROFILES`. All of them are sound: a
    server can't be started with a broken rule."""
    peer_routes: tuple[tuple[str, str], ...] = ()
    """Pairs of URLs: a member's peer URL, and the address to connect to instead."""
    own: str = ""
    """A learner's file with parts of a member, in place of ours; "" for none."""
    record: str = ""
    """The file for a recording, which `learnetcd replay` reads; "" for none."""
    trace_stream: bool = False
    """Whether clients may watch the member at work."""
    allow_hold: bool = False
    """Whether watchers may also stop it."""
    slow_disk: str = "0s"
    """An artificial delay for each fsync of the WAL."""
