"""The flags of etcd 3.6.5, which the node runs, where they differ from those of our server.

Source: etcd 3.6.5 server/embed/config.go, server/etcdmain/config.go.

Left out: checking the values of the added flags, none of which has an effect here.
"""

from collections.abc import Sequence

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.replaced_flags import NEWER_FLAGS

# fmt: off
ADDED_SWITCHES = {
    "discovery-insecure-skip-tls-verify", "discovery-insecure-transport",
    "enable-distributed-tracing", "enable-log-rotation", "experimental-compact-hash-check-enabled",
    "experimental-enable-distributed-tracing", "experimental-memory-mlock",
    "experimental-stop-grpc-service-on-defrag", "experimental-txn-mode-write-with-shared-buffer",
    "memory-mlock", "socket-reuse-address", "socket-reuse-port",
}
ADDED = ADDED_SWITCHES | {
    "bootstrap-defrag-threshold-megabytes", "client-cert-file", "client-key-file",
    "compact-hash-check-time", "compaction-sleep-interval", "discovery-cacert", "discovery-cert",
    "discovery-dial-timeout", "discovery-endpoints", "discovery-keepalive-time",
    "discovery-keepalive-timeout", "discovery-key", "discovery-password",
    "discovery-request-timeout", "discovery-token", "discovery-user", "distributed-tracing-address",
    "distributed-tracing-instance-id", "distributed-tracing-sampling-rate",
    "distributed-tracing-service-name", "downgrade-check-time",
    "experimental-bootstrap-defrag-threshold-megabytes", "experimental-compact-hash-check-time",
    "experimental-compaction-sleep-interval", "experimental-distributed-tracing-address",
    "experimental-distributed-tracing-instance-id",
    "experimental-distributed-tracing-sampling-rate",
    "experimental-distributed-tracing-service-name", "experimental-downgrade-check-time",
    "experimental-snapshot-catchup-entries", "experimental-warning-unary-request-duration",
    "listen-client-http-urls", "log-format", "log-rotation-config-json", "max-learners",
    "peer-client-cert-file", "peer-client-key-file", "raft-read-timeout", "raft-write-timeout",
    "self-signed-cert-validity", "snapshot-catchup-entries", "tls-max-version", "tls-min-version",
    "v2-deprecation", "warning-unary-request-duration",
}
MISSING = {
    "allow-hold", "debug", "enable-v2", "environment-file",
    "experimental-backend-bbolt-freelist-type", "experimental-enable-v2v3", "impl", "log-output",
    "log-package-levels", "own", "peer-routes", "profile", "proxy", "proxy-dial-timeout",
    "proxy-failure-wait", "proxy-read-timeout", "proxy-refresh-interval", "proxy-write-timeout",
    "record", "slow-disk", "trace-stream",
}
# fmt: on
"""The flags that etcd has removed since 3.4, and those that only our server has."""


def without_added(arguments: Sequence[str]) -> list[str]:
    """Return the arguments for our server to check. Raise `UserError` if etcd lacks a flag."""
    kept = []
    rest = list(arguments)
    while rest:
        word = rest.pop(0)
        name, equals, _ = word.lstrip("-").partition("=")
        if not word.startswith("-"):
            kept.append(word)
        elif name in ADDED:
            if not equals and name not in ADDED_SWITCHES:
                _skip_value(name, rest)
        elif name in MISSING or name.removeprefix("experimental-") in NEWER_FLAGS:
            raise UserError(f"flag provided but not defined: -{name}")
        else:
            kept.append(word)
    return kept


def _skip_value(name: str, rest: list[str]) -> None:
    if not rest:
        raise UserError(f"flag needs an argument: -{name}")
    del rest[0]
