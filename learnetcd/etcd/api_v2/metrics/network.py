"""Metrics of the network: gRPC calls of clients, and the traffic between members.

Differs: the client traffic in `/metrics` counts a gateway call by its JSON. etcd counts the
protobuf messages that its gateway translates it into.
"""

from collections.abc import Callable, Iterator

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.meters import CallCounts, PeerCounts
from learnetcd.etcd.api_v2.metrics.exposition import Labelled, Metric, Reading
from learnetcd.etcd.member.cluster import format_id
from learnetcd.etcd.wire.rpcpb.errors import Code

CODE_NAMES = {code: code.name.title().replace("_", "") for code in Code} | {Code.OK: "OK"}
"""The status codes as Go spells them, such as "DeadlineExceeded"."""


def methods(call: Call) -> Iterator[tuple[str, CallCounts]]:
    """The labels and the counts of each gRPC method."""
    for (path, kind), counts in call.facts.meters.calls.items():
        _, service, method = path.split("/")
        yield f'grpc_method="{method}",grpc_service="{service}",grpc_type="{kind}"', counts


def per_method_reader(read: Callable[[CallCounts], Reading]) -> Callable[[Call], Labelled]:
    """Return a `Metric.read` function that applies `read` to each gRPC method."""
    return lambda call: {labels: read(counts) for labels, counts in methods(call)}


def handled_calls(call: Call) -> Labelled:
    """Finished calls by status. Zeros are listed, or `rate()` would miss the first failure."""
    return {
        f'grpc_code="{name}",{labels}': counts.handled[code]
        for labels, counts in methods(call)
        for code, name in CODE_NAMES.items()
    }


def latency_histograms(call: Call) -> Labelled:
    """A histogram for each method, with `--metrics=extensive` only."""
    if not call.facts.extensive_metrics:
        return {}
    read_durations = per_method_reader(lambda counts: counts.duration)
    return read_durations(call)


def per_peer_reader(
    label: str, read: Callable[[PeerCounts], Reading]
) -> Callable[[Call], Labelled]:
    """Return a `Metric.read` function that applies `read` to each peer, labelled `To` or `From`."""
    return lambda call: {
        f'{label}="{format_id(peer)}"': read(counts)
        for peer, counts in call.facts.meters.peers.items()
    }


def per_link_reader(read: Callable[[Call, int], Reading]) -> Callable[[Call], Labelled]:
    """Like `per_peer_reader`, but label each reading with both ends of the connection."""
    return lambda call: {
        f'Local="{format_id(call.member.id)}",Remote="{format_id(peer)}"': read(call, peer)
        for peer in call.facts.meters.peers
    }


def send_failures(call: Call) -> Labelled:
    """Undelivered messages, which `/v2/stats/leader` reports too."""
    return {
        f'To="{format_id(to)}"': stats.failed for to, stats in call.facts.meters.followers.items()
    }


# fmt: off
METRICS = (
    Metric("grpc_server_started_total", "counter",
        "The number of RPCs started.",
        per_method_reader(lambda counts: counts.started)),
    Metric("grpc_server_handled_total", "counter",
        "The number of RPCs completed, by status code.",
        handled_calls),
    Metric("grpc_server_handling_seconds", "histogram",
        "The latency of gRPC calls.",
        latency_histograms),
    Metric("grpc_server_msg_received_total", "counter",
        "Messages received in gRPC calls.",
        per_method_reader(lambda counts: counts.received)),
    Metric("grpc_server_msg_sent_total", "counter",
        "Messages sent in gRPC calls.",
        per_method_reader(lambda counts: counts.sent)),
    Metric("etcd_network_client_grpc_received_bytes_total", "counter",
        "Bytes received from gRPC clients.",
        lambda call: sum(counts.received_bytes for counts in call.facts.meters.calls.values())),
    Metric("etcd_network_client_grpc_sent_bytes_total", "counter",
        "Bytes sent to gRPC clients.",
        lambda call: sum(counts.sent_bytes for counts in call.facts.meters.calls.values())),
    Metric("etcd_network_peer_received_bytes_total", "counter",
        "Bytes received from each peer.",
        per_peer_reader("From", lambda counts: counts.received_bytes)),
    Metric("etcd_network_peer_sent_bytes_total", "counter",
        "Bytes sent to each peer.",
        per_peer_reader("To", lambda counts: counts.sent_bytes)),
    Metric("etcd_network_peer_sent_failures_total", "counter",
        "Messages that could not be sent to each peer.",
        send_failures),
    Metric("etcd_network_peer_round_trip_time_seconds", "histogram",
        "The round-trip time of probes to each peer.",
        per_peer_reader("To", lambda counts: counts.round_trip)),
    Metric("etcd_network_active_peers", "gauge",
        "Whether the connection to each peer is active (1) or not (0).",
        per_link_reader(lambda call, peer: int(call.facts.connected_for_s(peer) > 0))),
    Metric("etcd_network_disconnected_peers_total", "counter",
        "The number of times that each peer disconnected.",
        per_link_reader(lambda call, peer: call.facts.meters.peers[peer].disconnections)),
)
# fmt: on
