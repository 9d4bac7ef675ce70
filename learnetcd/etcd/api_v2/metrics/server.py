"""Metrics of the member as a whole: Raft, its log on disk, and the process."""

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.metrics.exposition import Labelled, Metric
from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.version import SERVER_VERSION
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.store_v2.node import SECOND_NS


def cluster_version(call: Call) -> Labelled:
    """The agreed cluster version, if any, as major.minor (3.4 for 3.4.0)."""
    version = cluster.version(call.member.store).rpartition(".")[0]
    return {f'cluster_version="{version}"': 1} if version else {}


def failed_proposals(call: Call) -> int:
    """Count failed v3 proposals and v2 requests that ended with status 500."""
    meters = call.facts.meters
    v2_failures = sum(count for (_, status), count in meters.failed.items() if status == 500)
    return meters.failed_proposals + v2_failures


def pending_proposals(call: Call) -> int:
    """Count pending requests, excluding reads that need no log entry."""
    member = call.member
    return len(member.waiting) - len(member.asked_reads) - len(member.fresh_reads)


# fmt: off
METRICS = (
    Metric("etcd_cluster_version", "gauge",
        "The cluster version, in a label.",
        cluster_version),
    Metric("etcd_debugging_snap_save_total_duration_seconds", "histogram",
        "The latency of saving a snapshot.",
        lambda call: call.facts.meters.snapshot_save),
    Metric("etcd_disk_wal_fsync_duration_seconds", "histogram",
        "The latency of WAL fsync calls.",
        lambda call: call.facts.meters.fsync),
    Metric("etcd_server_has_leader", "gauge",
        "Whether this member has a leader (1) or not (0).",
        lambda call: int(call.member.raft.leader != NO_MEMBER)),
    Metric("etcd_server_health_failures", "counter",
        "Health checks that failed.",
        lambda call: call.facts.meters.health_checks[False]),
    Metric("etcd_server_health_success", "counter",
        "Health checks that passed.",
        lambda call: call.facts.meters.health_checks[True]),
    Metric("etcd_server_heartbeat_send_failures_total", "counter",
        "Heartbeats sent more than two intervals after the previous one.",
        lambda call: call.facts.meters.late_heartbeats),
    Metric("etcd_server_id", "gauge",
        "This member's ID, in a label.",
        lambda call: {f'server_id="{cluster.format_id(call.member.id)}"': 1}),
    Metric("etcd_server_is_leader", "gauge",
        "Whether this member is the leader (1) or not (0).",
        lambda call: int(isinstance(call.member.raft.role, Leader))),
    Metric("etcd_server_is_learner", "gauge",
        "Whether this member is a learner (1) or not (0).",
        lambda call: int(call.member.id in call.member.raft.configuration.learners)),
    Metric("etcd_server_leader_changes_seen_total", "counter",
        "The number of leader changes seen.",
        lambda call: call.facts.meters.leader_changes),
    Metric("etcd_server_proposals_applied_total", "gauge",
        "The index of the last applied entry.",
        lambda call: call.member.applied_index),
    Metric("etcd_server_proposals_committed_total", "gauge",
        "The index of the last committed entry.",
        lambda call: call.member.raft.log.commit_index),
    Metric("etcd_server_proposals_failed_total", "counter",
        "Proposals that timed out or whose client disconnected.",
        failed_proposals),
    Metric("etcd_server_proposals_pending", "gauge",
        "Proposals waiting to be applied.",
        pending_proposals),
    Metric("etcd_server_read_indexes_failed_total", "counter",
        "Linearizable v3 reads that timed out or whose client disconnected.",
        lambda call: call.facts.meters.failed_reads),
    Metric("etcd_server_slow_apply_total", "counter",
        "Applies that took more than 100 ms.",
        lambda call: call.facts.meters.slow_applies),
    Metric("etcd_server_version", "gauge",
        "The server version, in a label.",
        lambda call: {f'server_version="{SERVER_VERSION}"': 1}),
    Metric("os_fd_limit", "gauge",
        "The file descriptor limit.",
        lambda call: call.facts.usage().max_open_files),
    Metric("os_fd_used", "gauge",
        "File descriptors in use.",
        lambda call: call.facts.usage().open_files),
    Metric("process_cpu_seconds_total", "counter",
        "User and system CPU time, in seconds.",
        lambda call: call.facts.usage().cpu_seconds),
    Metric("process_max_fds", "gauge",
        "The maximum number of open file descriptors.",
        lambda call: call.facts.usage().max_open_files),
    Metric("process_open_fds", "gauge",
        "The number of open file descriptors.",
        lambda call: call.facts.usage().open_files),
    Metric("process_resident_memory_bytes", "gauge",
        "Resident memory, in bytes.",
        lambda call: call.facts.usage().resident_bytes),
    Metric("process_start_time_seconds", "gauge",
        "The process's start time, in seconds since the Unix epoch.",
        lambda call: call.facts.started_ns / SECOND_NS),
    Metric("process_virtual_memory_bytes", "gauge",
        "Virtual memory, in bytes.",
        lambda call: call.facts.usage().virtual_bytes),
)
# fmt: on
