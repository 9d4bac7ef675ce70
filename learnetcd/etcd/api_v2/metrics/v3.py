"""Metrics of the v3 store: its keys, watchers, leases and database."""

from dataclasses import replace

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.metrics.exposition import Metric
from learnetcd.etcd.raft.config import UNLIMITED

WATCH = ("/etcdserverpb.Watch/Watch", "bidi_stream")
"""The Watch method's key in `Meters.calls`."""


def watch_streams(call: Call) -> int:
    """Count the open watch streams, each of which may carry many watchers."""
    counts = call.facts.meters.calls.get(WATCH)
    return 0 if counts is None else counts.started - counts.handled.total()


def slow_watchers(call: Call) -> int:
    """Count what etcd calls unsynced watchers and victims."""
    return call.member.v3.watchers.unsynced_count + len(call.facts.meters.paused_watchers)


def quota(call: Call) -> int:
    """Return the database quota in bytes, or -1 for none, as in `--quota-backend-bytes`."""
    quota_bytes = call.member.config.quota_bytes
    return -1 if quota_bytes == UNLIMITED else quota_bytes


# fmt: off
RENAMED = (
    Metric("etcd_mvcc_db_total_size_in_bytes", "gauge",
        "The size of the database file.",
        lambda call: call.member.v3.database_bytes),
    Metric("etcd_mvcc_delete_total", "counter",
        "Delete operations applied by this member.",
        lambda call: call.facts.meters.store.deletes),
    Metric("etcd_mvcc_put_total", "counter",
        "Put operations applied by this member.",
        lambda call: call.facts.meters.store.puts),
    Metric("etcd_mvcc_range_total", "counter",
        "Range operations served by this member.",
        lambda call: call.facts.meters.store.ranges),
    Metric("etcd_mvcc_txn_total", "counter",
        "Transactions with more than one operation.",
        lambda call: call.facts.meters.store.transactions),
)
"""etcd 3.4 also serves these under their earlier names, which older dashboards read."""

METRICS = (
    *RENAMED,
    *(replace(metric, name=metric.name.replace("etcd_", "etcd_debugging_")) for metric in RENAMED),
    Metric("etcd_mvcc_db_total_size_in_use_in_bytes", "gauge",
        "The size of the database file without its free pages.",
        lambda call: call.member.v3.database_bytes_in_use),
    Metric("etcd_server_quota_backend_bytes", "gauge",
        "The database size at which writes are rejected.",
        quota),
    Metric("etcd_debugging_mvcc_keys_total", "gauge",
        "Keys that exist at the current revision.",
        lambda call: call.member.v3.store.keys.key_count),
    Metric("etcd_debugging_mvcc_current_revision", "gauge",
        "The current revision.",
        lambda call: call.member.v3.store.revision),
    Metric("etcd_debugging_mvcc_compact_revision", "gauge",
        "The revision of the last compaction.",
        lambda call: call.member.v3.store.keys.compact_revision),
    Metric("etcd_debugging_mvcc_watch_stream_total", "gauge",
        "Open watch streams.",
        watch_streams),
    Metric("etcd_debugging_mvcc_watcher_total", "gauge",
        "Watchers on this member.",
        lambda call: len(call.member.v3.watchers)),
    Metric("etcd_debugging_mvcc_slow_watcher_total", "gauge",
        "Watchers that are catching up, or whose client is not reading.",
        slow_watchers),
    Metric("etcd_debugging_lease_granted_total", "counter",
        "Leases granted.",
        lambda call: call.facts.meters.store.leases_granted),
    Metric("etcd_debugging_lease_revoked_total", "counter",
        "Leases revoked, including expired ones.",
        lambda call: call.facts.meters.store.leases_revoked),
    Metric("etcd_disk_backend_commit_duration_seconds", "histogram",
        "The latency of database commits.",
        lambda call: call.facts.meters.backend_commit),
    Metric("etcd_disk_backend_defrag_duration_seconds", "histogram",
        "The duration of defragmentations.",
        lambda call: call.facts.meters.defragmentation),
)
# fmt: on
