"""Metrics of the member as a whole: Raft, its log on disk, and the process."""

from __future__ import annotations

from learnetcd.core.member import cluster
from learnetcd.core.member.version import SERVER_VERSION
from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.raft.roles import Leader
from learnetcd.core.store.node import SECOND_NS
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.metrics.exposition import Labelled, Metric


def cluster_version(call: Call) -> Labelled:
    """The agreed cluster version, if any, as major.minor (3.4 for 3.4.0)."""
    version = cluster.version(call.member.store).rpartition(".")[0]
    return {f'cluster_version="{version}"': 1} if version else {}


def failed_proposals(call: Call) -> int:
    """Count failed v3 proposals and v2 requests that ended with status 500."""
    meters = call.facts.meters
    of_v2 = sum(count for (_, status), count in meters.failed.items() if status == 500)
    return meters.failed_proposals + of_v2


def pending_proposals(call: Call) -> int:
    """Count pending requests, excluding reads that need no log entry."""
    member = call.member
    return len(member.waiting) - len(member.asked_reads) - len(member.fresh_reads)


# fmt: off
METRICS = (
    Metric("etcd_cluster_version", "gauge",
        "The version that the members agreed on.",
        cluster_version),
    Metric("etcd_debugging_snap_save_total_duration_seconds", "histogram",
        "How long it took to save a snapshot.",
        lambda call: call.facts.meters.snapshot_save),
    Metric("etcd_disk_wal_fsync_duration_seconds", "histogram",
        "How long the disk took to make sure of the write-ahead log.",
        lambda call: call.facts.meters.fsync),
    Metric("etcd_server_has_leader", "gauge",
        "Whether a leader is known: 1 if so, 0 if not.",
        lambda call: int(call.member.raft.leader != NO_MEMBER)),
    Metric("etcd_server_health_failures", "counter",
        "Health checks that failed.",
        lambda call: call.facts.meters.health_checks[False]),
    Metric("etcd_server_health_success", "counter",
        "Health checks that passed.",
        lambda call: call.facts.meters.health_checks[True]),
    Metric("etcd_server_heartbeat_send_failures_total", "counter",
        "Heartbeats that left more than two intervals after the one before.",
        lambda call: call.facts.meters.late_heartbeats),
    Metric("etcd_server_id", "gauge",
        "The id of this member.",
        lambda call: {f'server_id="{cluster.name_of(call.member.id)}"': 1}),
    Metric("etcd_server_is_leader", "gauge",
        "Whether this member leads: 1 if so, 0 if not.",
        lambda call: int(isinstance(call.member.raft.role, Leader))),
    Metric("etcd_server_is_learner", "gauge",
        "Whether this member is a learner: 1 if so, 0 if not.",
        lambda call: int(call.member.id in call.member.raft.configuration.learners)),
    Metric("etcd_server_leader_changes_seen_total", "counter",
        "How often another member began to lead.",
        lambda call: call.facts.meters.leader_changes),
    Metric("etcd_server_proposals_applied_total", "gauge",
        "The last entry that the store has.",
        lambda call: call.member.applied_index),
    Metric("etcd_server_proposals_committed_total", "gauge",
        "The last entry that is committed.",
        lambda call: call.member.raft.log.commit_index),
    Metric("etcd_server_proposals_failed_total", "counter",
        "Proposals that timed out or lost their client.",
        failed_proposals),
    Metric("etcd_server_proposals_pending", "gauge",
        "Proposals that wait to be applied.",
        pending_proposals),
    Metric("etcd_server_read_indexes_failed_total", "counter",
        "Linearizable v3 reads that timed out or lost their client.",
        lambda call: call.facts.meters.failed_reads),
    Metric("etcd_server_slow_apply_total", "counter",
        "Applies that took more than 100 ms.",
        lambda call: call.facts.meters.slow_applies),
    Metric("etcd_server_version", "gauge",
        "The version that this server speaks.",
        lambda call: {f'server_version="{SERVER_VERSION}"': 1}),
    Metric("os_fd_limit", "gauge",
        "The limit of file descriptors.",
        lambda call: call.facts.usage().most_open_files),
    Metric("os_fd_used", "gauge",
        "File descriptors in use.",
        lambda call: call.facts.usage().open_files),
    Metric("process_cpu_seconds_total", "counter",
        "Time that processors spent on this process.",
        lambda call: call.facts.usage().cpu_seconds),
    Metric("process_max_fds", "gauge",
        "How many files and connections may be open.",
        lambda call: call.facts.usage().most_open_files),
    Metric("process_open_fds", "gauge",
        "How many files and connections are open.",
        lambda call: call.facts.usage().open_files),
    Metric("process_resident_memory_bytes", "gauge",
        "Memory that this process has.",
        lambda call: call.facts.usage().resident_bytes),
    Metric("process_start_time_seconds", "gauge",
        "When this process was started, in seconds since 1970.",
        lambda call: call.facts.started_ns / SECOND_NS),
    Metric("process_virtual_memory_bytes", "gauge",
        "Addresses that this process could use.",
        lambda call: call.facts.usage().virtual_bytes),
)
# fmt: on
