"""Settings shared by all verbs, read from the global flags and the environment.

    learnetcd ctl --endpoints http://10.0.0.1:2379 -o json get /k
    ETCDCTL_ENDPOINTS=http://10.0.0.1:2379 learnetcd ctl get /k

A flag takes precedence over its environment variable. `--endpoint`, `--peers` and `-C` are older
names for `--endpoints` and have their own variables; the newest name in use wins.

    --timeout 2s          how long to wait for an endpoint's first byte before trying the next
    --total-timeout 5s    the timeout for the whole command (a watch has none)

Source: etcd 3.4 etcdctl/ctlv2/ctl.go, command/util.go. Left out: DNS discovery of endpoints.
"""

import shlex
from collections.abc import Mapping
from dataclasses import dataclass

from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.credentials import Certificates
from learnetcd.etcd.etcdctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.etcd.etcdctl.failures import plain_error
from learnetcd.etcd.etcdctl.flags import Value, duration, switch, text

TIMEOUT_S = 2
TOTAL_TIMEOUT_S = 5

GLOBAL_FLAGS = (
    switch("debug", "output cURL commands which can be used to reproduce the request"),
    switch("explain", "explain what the cluster did for this command"),
    switch("no-sync", "don't synchronize cluster information before sending request"),
    text(
        "output, o", "output response in the given format (`simple`, extended or json)", '"simple"'
    ),
    text("peers, C", 'DEPRECATED - "--endpoints" should be used instead'),
    text("endpoint", 'DEPRECATED - "--endpoints" should be used instead'),
    text(
        "endpoints",
        "a comma-delimited list of machine addresses in the cluster",
        f'"{endpoints.DEFAULT}"',
    ),
    text("cert-file", "identify HTTPS client using this SSL certificate file"),
    text("key-file", "identify HTTPS client using this SSL key file"),
    text("ca-file", "verify certificates of HTTPS-enabled servers using this CA bundle"),
    text("username, u", "provide username[:password] and prompt if password is not supplied."),
    duration("timeout", "connection timeout per request", f"{TIMEOUT_S}s"),
    duration(
        "total-timeout", "timeout for the command execution (except watch)", f"{TOTAL_TIMEOUT_S}s"
    ),
)

ENDPOINT_SOURCES = (
    ("endpoints", "ETCDCTL_ENDPOINTS"),
    ("endpoint", "ETCDCTL_ENDPOINT"),
    ("peers", "ETCDCTL_PEERS"),
)
"""Flags and their variables; the first that is not empty wins."""

CREDENTIALS = {
    "ca-file": "ETCDCTL_CA_FILE",
    "cert-file": "ETCDCTL_CERT_FILE",
    "key-file": "ETCDCTL_KEY_FILE",
    "username": "ETCDCTL_USERNAME",
}
"""The flags for the user and for certificates, with their variables."""

UNSUPPORTED_FLAGS = {"discovery-srv": "ETCDCTL_DISCOVERY_SRV"}
"""Unsupported etcdctl flags and their variables. Ignoring one would send requests to the wrong
cluster.
"""


@dataclass(frozen=True, slots=True)
class Settings:
    """The settings for all verbs."""

    endpoints: tuple[Endpoint, ...]
    output: str
    """`simple`, `extended` or `json`. Other values fail only when the result is printed."""
    sync: bool
    """Whether to use the URLs that the members advertise."""
    timeout: float
    """The limit in seconds for the first byte from one endpoint; 0 or less for none."""
    total_timeout: float
    """The limit in seconds for the whole command."""
    debug: bool
    explain: bool
    curl: bool
    """Whether to show each request as a curl line. The shell sets this; users have no such flag."""
    username: str
    """The user: `alice:secret`, or `alice`; "" for no user."""
    certificates: Certificates
    connect_timeout: float = 0
    """The connection timeout in seconds, used if it is shorter than `timeout`."""
    max_request_bytes: int = 0
    """The size limit of a v3 request; 0 for none."""
    max_response_bytes: int = 0
    """The size limit of a v3 response; 0 for none."""

    @property
    def curl_options(self) -> str:
        """The equivalent curl options. curl prompts for the password itself."""
        options = self.certificates.curl_options()
        name, _, _ = self.username.partition(":")
        if name:
            options += f" -u {shlex.quote(name)}"
        return options


def settings(flags: Mapping[str, Value], environment: Mapping[str, str]) -> Settings:
    """Combine the flags and the environment."""
    for name, variable in UNSUPPORTED_FLAGS.items():
        if environment.get(variable):
            raise plain_error(
                f"{variable} is set, but learnetcd ctl does not support --{name}. Unset it."
            )
    if environment.get("ETCDCTL_API", "2") not in ("2", ""):
        raise plain_error(
            f"ETCDCTL_API={environment['ETCDCTL_API']} is not supported. Set it to 2 or 3."
        )
    credentials = {
        flag: str(flags.get(flag, "")) or environment.get(variable, "")
        for flag, variable in CREDENTIALS.items()
    }
    return Settings(
        endpoints=parse_endpoints(flags, environment),
        output=str(flags.get("output", "simple")),
        sync=not flags.get("no-sync", False),
        timeout=float(flags.get("timeout", TIMEOUT_S)),
        total_timeout=float(flags.get("total-timeout", TOTAL_TIMEOUT_S)),
        debug=bool(flags.get("debug", False)),
        explain=bool(flags.get("explain", False)),
        curl=bool(flags.get("curl", False)),
        username=credentials["username"],
        certificates=Certificates(
            credentials["ca-file"], credentials["cert-file"], credentials["key-file"]
        ),
    )


def parse_endpoints(
    flags: Mapping[str, Value], environment: Mapping[str, str]
) -> tuple[Endpoint, ...]:
    """Parse the given endpoints; raise `CommandEnded` if one is not a URL."""
    for flag, variable in ENDPOINT_SOURCES:
        if urls := str(flags.get(flag, "")) or environment.get(variable, ""):
            break
    else:
        urls = endpoints.DEFAULT
    try:
        return tuple(endpoints.parse(url) for url in urls.split(","))
    except InvalidUrlError as error:
        raise plain_error(str(error)) from None
