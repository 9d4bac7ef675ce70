"""Metrics of the v2 store and its HTTP API."""

from collections.abc import Callable

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.metrics.exposition import Labelled, Metric
from learnetcd.etcd.store_v2.statistics import EXPIRED, PREFIXES


def store_counts(suffix: str) -> Callable[[Call], Labelled]:
    """Return a function that counts store writes by action. `suffix` is "Success" or "Fail"."""

    def read(call: Call) -> Labelled:
        counters = call.member.store.statistics.counters
        counts = {action: counters[f"{prefix}{suffix}"] for action, prefix in PREFIXES.items()}
        return {
            f'action="{action}"': count
            for action, count in counts.items()
            if count and action != "get"
        }

    return read


def read_counts(suffix: str) -> Callable[[Call], Labelled]:
    """Return a function that counts store reads. `suffix` is "Success" or "Fail"."""
    return lambda call: {'action="get"': call.member.store.statistics.counters[f"gets{suffix}"]}


def received_requests(call: Call) -> Labelled:
    """Key requests, by method."""
    return {f'method="{method}"': count for method, count in call.facts.meters.received.items()}


def failed_requests(call: Call) -> Labelled:
    """Failed key requests, by status and method."""
    failures = call.facts.meters.failed
    return {
        f'code="{status}",method="{method}"': count for (method, status), count in failures.items()
    }


def success_latencies(call: Call) -> Labelled:
    """The latency of successful key requests, by method."""
    return {
        f'method="{method}"': latency for method, latency in call.facts.meters.succeeded.items()
    }


# fmt: off
METRICS = (
    Metric("etcd_debugging_store_expires_total", "counter",
        "Keys that expired.",
        lambda call: call.member.store.statistics.counters[EXPIRED]),
    Metric("etcd_debugging_store_reads_failed_total", "counter",
        "Failed reads.",
        read_counts("Fail")),
    Metric("etcd_debugging_store_reads_total", "counter",
        "Successful reads.",
        read_counts("Success")),
    Metric("etcd_debugging_store_watch_requests_total", "counter",
        "Watch requests received.",
        lambda call: call.facts.meters.watches),
    Metric("etcd_debugging_store_watchers", "gauge",
        "Active watchers.",
        lambda call: len(call.member.watchers)),
    Metric("etcd_debugging_store_writes_failed_total", "counter",
        "Failed writes.",
        store_counts("Fail")),
    Metric("etcd_debugging_store_writes_total", "counter",
        "Successful writes.",
        store_counts("Success")),
    Metric("etcd_http_failed_total", "counter",
        "Failed v2 key requests.",
        failed_requests),
    Metric("etcd_http_received_total", "counter",
        "v2 key requests received.",
        received_requests),
    Metric("etcd_http_successful_duration_seconds", "histogram",
        "The latency of successful v2 key requests.",
        success_latencies),
)
# fmt: on
