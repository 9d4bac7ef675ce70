"""`/metrics`: the server's measurements, for Prometheus.

The names, labels and buckets are etcd's, so its dashboards and alert rules work unchanged. A metric
is a function that reads the member's state or the server's `Meters` when a client asks.

Modules, in reading order: `exposition` (the text format); `server`, `v2`, `v3`, `network` (the
metrics, by subject).

Source: etcd 3.4 Documentation/metrics.md; the dashboard and alerts in etcd's contrib/mixin.

Differs: `/metrics` has the families that etcd's standard dashboard and alert rules read, and some
more; it lacks those of Go's runtime, the gRPC proxy and many debugging histograms.

Differs: `/metrics` counts the operations of the v2 store since the data directory was created, as
`/v2/stats/store` does. etcd counts them since the start of the process.
"""

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.metrics import network, server, v2, v3
from learnetcd.etcd.api_v2.metrics.exposition import CONTENT_TYPE, Metric, metric_lines

METRICS: list[Metric] = sorted(
    [*server.METRICS, *v2.METRICS, *v3.METRICS, *network.METRICS], key=lambda metric: metric.name
)


def metrics(call: Call) -> HttpResponse:
    """GET /metrics."""
    call.facts.meters.refresh_leader(call.member)  # the leader may have changed since the last tick
    return render(METRICS, call)


def render(selected: list[Metric], call: Call) -> HttpResponse:
    """Build a response with the current readings of some metrics."""
    text = "".join(f"{line}\n" for metric in selected for line in metric_lines(metric, call))
    return HttpResponse(200, (CONTENT_TYPE,), text.encode())
