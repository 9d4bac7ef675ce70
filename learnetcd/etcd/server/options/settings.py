"""The settings of a server: its name, its data directory, its addresses, and the rest of its flags.

    learnetcd serve --name infra0 --data-dir /var/lib/etcd --max-wals 0

becomes a single value that never changes while the server runs. Each field has the name of etcd's
flag (`--max-wals` is `max_wals`) and etcd's default, so `Settings()` is `etcd` with no flags.
Durations have their unit as a suffix. The table in `flags` says what each setting does.

Source: etcd 3.4 embed/config.go.
"""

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
    data_dir: str = "default.etcd"
    wal_dir: str = ""
    """The folder of the log; by default it is in `data_dir`."""
    snapshot_count: int = 100_000
    max_snapshots: int = 5
    max_wals: int = 5
    quota_backend_bytes: int = 0
    """v3 writes are rejected at this database size (0: 2 GiB, negative: no limit)."""
    backend_batch_interval: str = ""
    """The time between two commits of the v3 store; by default, 100 ms."""
    auto_compaction_mode: str = "periodic"
    auto_compaction_retention: str = "0"
    max_txn_ops: int = 128
    max_request_bytes: int = 1536 * 1024
    grpc_keepalive_min_time: str = "5s"
    grpc_keepalive_interval: str = "2h"
    grpc_keepalive_timeout: str = "20s"
    experimental_watch_progress_notify_interval: str = "10m"
    heartbeat_interval_ms: int = 100
    """The time between a leader's heartbeats: one tick."""
    election_timeout_ms: int = 1000
    listen_peer_urls: tuple[str, ...] = ("http://localhost:2380",)
    listen_client_urls: tuple[str, ...] = ("http://localhost:2379",)

    # --- the cluster ----------------------------------------------------------------------------

    initial_advertise_peer_urls: tuple[str, ...] = ("http://localhost:2380",)
    advertise_client_urls: tuple[str, ...] = ("http://localhost:2379",)
    initial_cluster: tuple[InitialMember, ...] = (
        InitialMember("default", ("http://localhost:2380",)),
    )
    """All members of a new cluster, including this one."""
    discovery: str = ""
    discovery_fallback: str = "proxy"
    discovery_proxy: str = ""
    """The HTTP proxy on the way to the registry, as `http://HOST:PORT`."""
    discovery_srv: str = ""
    discovery_srv_name: str = ""
    """`a` for records of `_etcd-server-a` in place of `_etcd-server`."""
    initial_cluster_state: str = "new"
    initial_cluster_token: str = "etcd-cluster"
    """Part of all ids, so that two clusters with the same URLs differ."""
    force_new_cluster: bool = False
    strict_reconfig_check: bool = True
    pre_vote: bool = False

    peer_cert_file: str = ""
    peer_key_file: str = ""
    peer_client_cert_auth: bool = False
    peer_trusted_ca_file: str = ""
    peer_crl_file: str = ""
    peer_cert_allowed_cn: str = ""
    peer_cert_allowed_hostname: str = ""
    peer_auto_tls: bool = False
    experimental_peer_skip_client_san_verification: bool = False

    # --- for clients ----------------------------------------------------------------------------

    enable_v2: bool = True
    """Serve the v2 API. Differs: the v2 API is on by default; etcd 3.4 needs `--enable-v2`."""
    opens_v2_reads: bool = False
    """Whether `--enable-v2` was given, so that v3's authentication does not cover v2 reads."""
    enable_grpc_gateway: bool = True
    cert_file: str = ""
    key_file: str = ""
    client_cert_auth: bool = False
    """Whether clients must present a certificate, whose common name is the user name."""
    trusted_ca_file: str = ""
    client_crl_file: str = ""
    client_cert_allowed_hostname: str = ""
    auto_tls: bool = False
    cipher_suites: tuple[str, ...] = ()
    cors: tuple[str, ...] = ("*",)
    host_whitelist: tuple[str, ...] = ("*",)

    bcrypt_cost: int = 10
    auth_token_ttl: int = 300

    # --- monitoring -----------------------------------------------------------------------------

    listen_metrics_urls: tuple[str, ...] = ()
    metrics: str = "basic"

    # --- the proxy ------------------------------------------------------------------------------

    proxy: str = "off"
    proxy_failure_wait_ms: int = 5000
    proxy_refresh_interval_ms: int = 30_000
    proxy_dial_timeout_ms: int = 1000
    proxy_write_timeout_ms: int = 5000
    proxy_read_timeout_ms: int = 0

    # --- logging --------------------------------------------------------------------------------

    logger: str = "capnslog"
    log_outputs: tuple[str, ...] = ("default",)
    """`stdout`, `stderr` or files; `default` is stderr."""
    log_level: str = "info"

    # --- ours, not etcd's -----------------------------------------------------------------------

    profile: str = "etcd-3.3"
    """The variant of Raft, one of `learnetcd.etcd.raft.config.PROFILES`. All of them are sound: a
    server can't be started with a broken rule."""
    peer_routes: tuple[tuple[str, str], ...] = ()
    """Pairs of URLs: a member's peer URL, and the address to connect to instead."""
    own: str = ""
    """`--impl`: a student's file whose functions replace some of the member's; "" for none."""
    record: str = ""
    trace_stream: bool = False
    allow_hold: bool = False
    slow_disk: str = "0s"
