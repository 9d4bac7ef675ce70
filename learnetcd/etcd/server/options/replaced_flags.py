"""Hints for unknown settings: what to use instead.

    --ca-file             use --trusted-ca-file with --client-cert-auth instead
    --log-format          a flag of a later etcd: leave it out
    --max-wal             did you mean '--max-wals'?
    ETCD_OPTS             flags that a systemd unit passes to etcd
    ETCD_SERVICE_HOST     the address of a service named etcd, set by Kubernetes in each container

Suggesting the closest spelling helps with typos, but is misleading for renamed flags. The closest
match for `--ca-file` is `--cert-file`, which would present the CA's certificate as the server's
own. Renamed flags are therefore listed in a table.

Source: etcd 2.3 Documentation/configuration.md; kubernetes.io, Service, environment variables.
"""

import re
from collections.abc import Callable, Iterable

from learnetcd.errors import closest_match
from learnetcd.etcd.server.options.flags import FLAGS, REMOVED_IN_2, env_variable_name

SUCCESSORS = {
    "addr": ("advertise-client-urls",),
    "bind-addr": ("listen-client-urls",),
    "ca-file": ("trusted-ca-file", "client-cert-auth"),
    "peer-addr": ("initial-advertise-peer-urls",),
    "peer-bind-addr": ("listen-peer-urls",),
    "peer-ca-file": ("peer-trusted-ca-file", "peer-client-cert-auth"),
    "peers": ("initial-cluster",),
    "peers-file": ("initial-cluster",),
}
"""Removed flags, each with its replacements."""

# fmt: off
NEWER_FLAGS = {
    "bootstrap-defrag-threshold-megabytes", "client-cert-file",
    "client-key-file", "compact-hash-check-time",
    "compaction-sleep-interval", "discovery-cacert", "discovery-cert",
    "discovery-dial-timeout", "discovery-endpoints", "discovery-insecure-skip-tls-verify",
    "discovery-insecure-transport", "discovery-keepalive-time", "discovery-keepalive-timeout",
    "discovery-key", "discovery-password", "discovery-request-timeout", "discovery-token",
    "discovery-user", "distributed-tracing-address", "distributed-tracing-instance-id",
    "distributed-tracing-sampling-rate", "distributed-tracing-service-name",
    "downgrade-check-time", "enable-distributed-tracing", "enable-log-rotation",
    "listen-client-http-urls", "log-format", "log-rotation-config-json", "max-learners",
    "memory-mlock", "peer-client-cert-file", "peer-client-key-file",
    "raft-read-timeout", "raft-write-timeout",
    "self-signed-cert-validity", "snapshot-catchup-entries", "socket-reuse-address",
    "socket-reuse-port", "tls-max-version", "tls-min-version", "v2-deprecation",
    "warning-unary-request-duration",
    # These exist only with the prefix `experimental-`.
    "compact-hash-check-enabled", "set-member-localaddr", "stop-grpc-service-on-defrag",
    "txn-mode-write-with-shared-buffer", "wait-cluster-ready-timeout",
}
# fmt: on
"""Unsupported flags that etcd added after 3.4.23. Many began with the prefix `experimental-`."""

HOLDS_FLAGS = re.compile(r"ETCD_(\w+_)?(ARGS|FLAGS|OPTIONS|OPTS)")
"""Variables with flags, in units and scripts that start etcd: `ExecStart=/usr/bin/etcd
$ETCD_OPTS`."""


def unknown_flag_hint(name: str, format_name: Callable[[str], str]) -> str:
    """A hint for an unknown flag; `format_name` puts a flag's name in the form of its source."""
    if name.removeprefix("experimental-") in NEWER_FLAGS:
        return " It was added after etcd 3.4.23; remove it."
    current_names = [flag.name for flag in FLAGS if flag.group != REMOVED_IN_2]
    closest = closest_match(name, [*SUCCESSORS, *current_names])
    if closest in SUCCESSORS:
        successors = " with ".join(map(format_name, SUCCESSORS[closest]))
        return f" Use {successors} instead."
    return f" Did you mean {format_name(closest)!r}?" if closest else ""


def unknown_variable_warnings(variables: Iterable[str]) -> list[str]:
    """Warnings for variables that look like etcd's but set nothing."""
    unknown = sorted(variables)
    prefixes = service_prefixes(unknown)
    service_variables = [variable for variable in unknown if variable.startswith(prefixes)]
    warnings = [
        f"{variable} is not a setting, and is ignored.{unknown_variable_hint(variable)}"
        for variable in unknown
        if variable not in service_variables
    ]
    if service_variables:
        names = ", ".join(service_variables)
        warnings.append(
            f"Ignoring variables that Kubernetes sets for a service named etcd: {names}."
        )
    return warnings


def service_prefixes(variables: Iterable[str]) -> tuple[str, ...]:
    """The prefixes of the variables that Kubernetes sets for each service."""
    prefixes = []
    for name in variables:
        if name.endswith("_SERVICE_HOST"):
            service = name.removesuffix("_SERVICE_HOST")
            prefixes += [f"{service}_SERVICE_", f"{service}_PORT"]
    return tuple(prefixes)


def unknown_variable_hint(variable: str) -> str:
    """A hint for an unknown variable."""
    if HOLDS_FLAGS.fullmatch(variable):
        return f" If it contains flags, pass them on the command line: learnetcd serve ${variable}"
    name = variable.removeprefix("ETCD_").lower().replace("_", "-")
    return unknown_flag_hint(name, env_variable_name)
