"""Successors: what to use instead of a setting that does not exist.

    --ca-file             use --trusted-ca-file with --client-cert-auth instead
    --max-wal             did you mean '--max-wals'?
    ETCD_OPTS             flags, which a unit of systemd types for etcd
    ETCD_SERVICE_HOST     the address of a service named etcd, set by Kubernetes in each container

The nearest spelling helps with typing errors, but misleads where a flag was renamed: `--cert-file`
looks most like `--ca-file`, and would present the authority's certificate as the server's own. So
renamed flags are in a table.

Source: etcd 2.3 Documentation/configuration.md; kubernetes.io, Service, environment variables.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable

from learnetcd.errors import nearest
from learnetcd.server.options.flags import FLAGS, FORMERLY, variable_of

SUCCESSORS = {
    "addr": ("advertise-client-urls",),
    "bind-addr": ("listen-client-urls",),
    "ca-file": ("trusted-ca-file", "client-cert-auth"),
    "peer-addr": ("initial-advertise-peer-urls",),
    "peer-bind-addr": ("listen-peer-urls",),
    "peer-ca-file": ("peer-trusted-ca-file", "peer-client-cert-auth"),
    "peers": ("initial-cluster",),
    "peers-file": ("initial-cluster",),
    # Of etcd 3.5: no flag of 3.4 replaces them, although some look alike.
    "tls-max-version": (),
    "tls-min-version": (),
}
"""Former flags, each with those that replace it here."""

HOLDS_FLAGS = re.compile(r"ETCD_(\w+_)?(ARGS|FLAGS|OPTIONS|OPTS)")
"""Variables with flags, in units and scripts that start etcd: `ExecStart=/usr/bin/etcd
$ETCD_OPTS`."""


def meant(name: str, written: Callable[[str], str]) -> str:
    """A hint for an unknown flag; `written` puts a flag's name in the form of its source."""
    found = nearest(name, [*SUCCESSORS, *(flag.name for flag in FLAGS if flag.group != FORMERLY)])
    if found in SUCCESSORS:
        successors = " with ".join(map(written, SUCCESSORS[found]))
        return f" Use {successors} instead." if successors else ""
    return f" Did you mean {written(found)!r}?" if found else ""


def warnings_of_unknown(variables: Iterable[str]) -> list[str]:
    """Warnings for variables that look like etcd's but set nothing."""
    unknown = sorted(variables)
    of_services = [variable for variable in unknown if variable.startswith(services_in(unknown))]
    warnings = [
        f"{variable} is not a setting, and is ignored.{meaning_of(variable)}"
        for variable in unknown
        if variable not in of_services
    ]
    if of_services:
        names = ", ".join(of_services)
        warnings.append(f"Ignored, because Kubernetes sets them for a service named etcd: {names}.")
    return warnings


def services_in(variables: Iterable[str]) -> tuple[str, ...]:
    """The prefixes of the variables that Kubernetes sets for each service."""
    host = "SERVICE_HOST"
    services = [name.removesuffix(host) for name in variables if name.endswith(f"_{host}")]
    return tuple(service + what for service in services for what in ("SERVICE_", "PORT"))


def meaning_of(variable: str) -> str:
    """A hint for an unknown variable."""
    if HOLDS_FLAGS.fullmatch(variable):
        return f" If it holds flags, type them: learnetcd serve ${variable}"
    return meant(variable.removeprefix("ETCD_").lower().replace("_", "-"), variable_of)
