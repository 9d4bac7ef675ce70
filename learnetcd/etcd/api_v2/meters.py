"""Meters: counters and histograms of a running server, for its operators.

    counter       how many times something happened   requests received: 17
    histogram     how long something took             fsync: 3 within 1 ms, 2 more within 2 ms ...

A histogram stores only the number of observations in each bucket, not the observations themselves.
It therefore stays small and can be added to another histogram, yet still gives an estimate of the
99th percentile.

The member itself does no counting for this module. `metrics` reads its state (the commit index, the
number of waiting clients) on demand.

Source: etcd 3.4 etcdserver/metrics.go, wal/metrics.go, etcdserver/api/v2http/metrics.go;
etcdserver/api/v2stats/leader.go.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator
from dataclasses import field
from math import sqrt

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.wire.rpcpb.errors import Code, Status
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeResponse,
    PutResponse,
    RangeResponse,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantResponse, LeaseRevokeResponse
from learnetcd.util.fast_dataclass import fast_dataclass


class Histogram:
    """A distribution of durations, in buckets whose upper bounds double."""

    __slots__ = ("_counts", "bounds", "total")

    def __init__(self, first: float, bounds: int) -> None:
        """Create an empty histogram with `bounds` upper bounds, starting at `first` seconds."""
        self.bounds = tuple(first * 2**power for power in range(bounds))
        self.total = 0.0
        self._counts = [0] * (bounds + 1)  # the last bucket has no upper bound

    def observe(self, seconds: float) -> None:
        """Record one duration."""
        self._counts[bisect_left(self.bounds, seconds)] += 1
        self.total += seconds

    @property
    def count(self) -> int:
        """The total number of observations."""
        return sum(self._counts)

    def cumulative_counts(self) -> Iterator[tuple[float, int]]:
        """Yield each bound with the number of observations that did not exceed it."""
        so_far = 0
        for bound, count in zip(self.bounds, self._counts[:-1], strict=True):
            so_far += count
            yield bound, so_far


def fsync_histogram() -> Histogram:
    """Buckets from 1 ms to 8 s, as in etcd."""
    return Histogram(0.001, 14)


def request_histogram() -> Histogram:
    """Buckets from 0.5 ms to 2 s, as in etcd."""
    return Histogram(0.0005, 13)


def defragmentation_histogram() -> Histogram:
    """Buckets from 0.1 s to 7 minutes, as in etcd."""
    return Histogram(0.1, 13)


class CallCounts:
    """The calls of one gRPC method, including those that came through the JSON gateway."""

    def __init__(self) -> None:
        self.started = 0
        self.handled: Counter[Code] = Counter()
        self.received = 0
        self.sent = 0
        self.received_bytes = 0
        self.sent_bytes = 0
        self.duration = Histogram(0.005, 11)
        # Prometheus's default buckets, which do not double.
        self.duration.bounds = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0)

    def record_received(self, size: int, messages: int = 1) -> None:
        """Count request messages totaling `size` bytes."""
        self.received += messages
        self.received_bytes += size

    def record_sent(self, size: int) -> None:
        """Count a response message."""
        self.sent += 1
        self.sent_bytes += size

    def record_end(self, status: Status | None, seconds: float) -> None:
        """Count a finished call; it has no status if the client canceled it."""
        code = Code.CANCELED if status is None else status.code
        self.handled[code] += 1
        self.duration.observe(seconds)


class SendStats:
    """The number of appends sent to one follower, and the time taken to send them."""

    __slots__ = ("_squares", "_total", "current", "failed", "maximum", "minimum", "succeeded")

    def __init__(self) -> None:
        """Start with no observations. Times are in milliseconds."""
        self.failed = 0
        self.succeeded = 0
        self.current = 0.0
        self.minimum = float(1 << 63)  # what etcd reports before the first send
        self.maximum = 0.0
        self._total = 0.0
        self._squares = 0.0

    def observe(self, took_ns: int) -> None:
        """Record a successful send."""
        self.current = took_ns / 1_000_000
        self.succeeded += 1
        self.minimum = min(self.minimum, self.current)
        self.maximum = max(self.maximum, self.current)
        self._total += self.current
        self._squares += self.current**2

    @property
    def average(self) -> float:
        """The mean time."""
        return self._total / max(self.succeeded, 1)

    @property
    def standard_deviation(self) -> float:
        """The standard deviation of the send times."""
        variance = self._squares / max(self.succeeded, 1) - self.average**2
        return sqrt(max(variance, 0.0))  # rounding can make the variance slightly negative


class PeerCounts:
    """The traffic with one other member."""

    def __init__(self) -> None:
        self.sent_bytes = 0
        self.received_bytes = 0
        self.disconnections = 0
        self.round_trip = Histogram(0.0001, 16)


class StoreCounts:
    """The operations on the v3 store, counted from their responses."""

    def __init__(self) -> None:
        self.ranges = 0
        self.puts = 0
        self.deletes = 0
        self.transactions = 0
        self.leases_granted = 0
        self.leases_revoked = 0

    def record_applied(self, result: object) -> None:
        """Count the result of a log entry if it wrote. Every member counts the same ones."""
        if isinstance(result, LeaseGrantResponse):
            self.leases_granted += 1
        elif isinstance(result, LeaseRevokeResponse):
            self.leases_revoked += 1
        else:
            ranges, puts, deletes = count_operations(result)
            if puts or deletes:
                self._add(ranges, puts, deletes)

    def record_served(self, response: object) -> None:
        """Count the response to a client if it only read; `record_applied` has the others."""
        ranges, puts, deletes = count_operations(response)
        if not (puts or deletes):
            self._add(ranges, puts=0, deletes=0)

    def _add(self, ranges: int, puts: int, deletes: int) -> None:
        self.ranges += ranges
        self.puts += puts
        self.deletes += deletes
        if ranges + puts + deletes > 1:  # etcd 3.4 mvcc/metrics_txn.go
            self.transactions += 1


def count_operations(response: object) -> tuple[int, int, int]:
    """The numbers of ranges, puts and deletes that led to a response."""
    if not isinstance(response, TxnResponse):
        return (
            int(isinstance(response, RangeResponse)),
            int(isinstance(response, PutResponse)),
            int(isinstance(response, DeleteRangeResponse)),
        )
    ranges = puts = deletes = 0
    for operation in response.responses:
        more_ranges, more_puts, more_deletes = count_operations(operation.response)
        ranges += more_ranges
        puts += more_puts
        deletes += more_deletes
    return ranges, puts, deletes


@fast_dataclass(slots=True)
class Meters:
    """All of a server's counters and histograms."""

    fsync: Histogram = field(default_factory=fsync_histogram)
    """The duration of each fsync."""
    received: Counter[str] = field(default_factory=Counter)
    """Key requests by method. Watches are counted separately."""
    succeeded: dict[str, Histogram] = field(default_factory=dict)
    """The latency of successful key requests, by method."""
    failed: Counter[tuple[str, int]] = field(default_factory=Counter)
    """Failed key requests, by method and status."""
    watches: int = 0
    """Watch requests."""
    appends_received: int = 0
    """Appends received from a leader, with or without entries."""
    appends_sent: int = 0
    """Appends that were sent to followers."""
    followers: dict[int, SendStats] = field(default_factory=dict)
    """Send statistics for each peer that is still a member."""
    leader: int = NO_MEMBER
    """The most recently known leader."""
    leader_since_ns: int = 0
    """The wall-clock time at which that leader was first seen."""
    leader_changes: int = 0
    health_checks: Counter[bool] = field(default_factory=Counter)
    """Requests for `/health`, by their result."""
    calls: dict[tuple[str, str], CallCounts] = field(default_factory=dict)
    """By the path of a gRPC method and its type, such as `unary`."""
    peers: dict[int, PeerCounts] = field(default_factory=dict)
    store: StoreCounts = field(default_factory=StoreCounts)
    backend_commit: Histogram = field(default_factory=fsync_histogram)
    snapshot_save: Histogram = field(default_factory=fsync_histogram)
    defragmentation: Histogram = field(default_factory=defragmentation_histogram)
    failed_proposals: int = 0
    """Writes of the v3 API that timed out or lost their client."""
    failed_reads: int = 0
    late_heartbeats: int = 0
    slow_applies: int = 0
    paused_watchers: set[int] = field(default_factory=set)
    """The last request ID of each watcher that is waiting for its client to read."""
    last_heartbeats: dict[int, tuple[int, int]] = field(default_factory=dict)
    """The term and the time of the latest heartbeat to each peer."""

    def record_heartbeat(self, heartbeat: Heartbeat, now_ms: int, interval_ms: int) -> int:
        """Count a heartbeat if it is late, and return by how much (etcd 3.4 etcdserver/raft.go)."""
        previous_term, previous_ms = self.last_heartbeats.get(heartbeat.receiver, (0, now_ms))
        self.last_heartbeats[heartbeat.receiver] = heartbeat.term, now_ms
        if previous_term != heartbeat.term:
            return 0  # the first heartbeat of a term cannot be late
        deadline_ms = previous_ms + 2 * interval_ms
        late_ms = max(0, now_ms - deadline_ms)
        if late_ms > 0:
            self.late_heartbeats += 1
        return late_ms

    def record_response(self, method: str, status: int, seconds: float) -> None:
        """Record the status and latency of a key request."""
        if status >= 400:
            self.failed[method, status] += 1
            return
        histogram = self.succeeded.get(method)
        if histogram is None:
            histogram = self.succeeded[method] = request_histogram()
        histogram.observe(seconds)

    def refresh_leader(self, member: Member) -> None:
        """Record a leader change. Once per tick is enough, since an election takes longer."""
        leader = member.raft.leader
        if leader not in (NO_MEMBER, self.leader):
            self.leader = leader
            self.leader_since_ns = member.wall_ns
            self.leader_changes += 1
