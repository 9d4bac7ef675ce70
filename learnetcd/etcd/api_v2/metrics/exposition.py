"""Prometheus's text format.

    # HELP etcd_server_has_leader Whether this member has a leader (1) or not (0).
    # TYPE etcd_server_has_leader gauge
    etcd_server_has_leader 1

A counter only increases, whereas a gauge goes up and down. A histogram is a set of counters: the
number of observations at or below each bound (`le`), their total count, and their sum.

Source: the text format of Prometheus, version 0.0.4.
"""

from collections.abc import Callable, Iterator
from typing import Literal

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.meters import Histogram
from learnetcd.util.fast_dataclass import fast_dataclass

type Reading = float | Histogram
type Labelled = dict[str, Reading]
"""Readings by their labels: `method="GET"`."""

CONTENT_TYPE = ("Content-Type", "text/plain; version=0.0.4; charset=utf-8")


@fast_dataclass(frozen=True, slots=True)
class Metric:
    """A metric's name, type and help text, and the function that reads it."""

    name: str
    kind: Literal["counter", "gauge", "histogram"]
    help: str
    read: Callable[[Call], Reading | Labelled]


def metric_lines(metric: Metric, call: Call) -> Iterator[str]:
    """Yield a metric's lines, or nothing if it has no readings."""
    reading = metric.read(call)
    labelled = reading if isinstance(reading, dict) else {"": reading}
    if labelled:
        yield f"# HELP {metric.name} {metric.help}"
        yield f"# TYPE {metric.name} {metric.kind}"
    for labels, value in labelled.items():
        if isinstance(value, Histogram):
            yield from histogram_lines(metric.name, labels, value)
        else:
            yield format_sample(metric.name, labels, value)


def histogram_lines(name: str, labels: str, histogram: Histogram) -> Iterator[str]:
    """Yield a histogram's bucket, sum and count lines."""
    before = f"{labels}," if labels else ""
    for bound, count in histogram.cumulative_counts():
        yield format_sample(f"{name}_bucket", f'{before}le="{bound:g}"', count)
    yield format_sample(f"{name}_bucket", f'{before}le="+Inf"', histogram.count)
    yield format_sample(f"{name}_sum", labels, histogram.total)
    yield format_sample(f"{name}_count", labels, histogram.count)


def format_sample(name: str, labels: str, value: float) -> str:
    """Format one sample."""
    return f"{name}{{{labels}}} {value}" if labels else f"{name} {value}"
