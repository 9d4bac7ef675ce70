"""Settings for the v3 verbs, read from the global flags and the environment.

    learnetcd etcdctl --endpoints 10.0.0.1:2379,10.0.0.2:2379 -w json get /k
    ETCDCTL_ENDPOINTS=10.0.0.1:2379 learnetcd etcdctl get /k

Every flag has an environment variable, such as ETCDCTL_COMMAND_TIMEOUT for `--command-timeout`. The
`http://` prefix of an endpoint is optional.

Source: etcd 3.4 etcdctl/ctlv3/ctl.go, command/global.go. Left out: finding endpoints by DNS.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.credentials import Certificates
from learnetcd.etcd.etcdctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.flags import Flag, UsageError, Value, duration, switch, text
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.etcd.etcdctl.v3.failures import BAD_FEATURE, bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.flags import parse_value

DEFAULT = "127.0.0.1:2379"

GLOBAL_FLAGS = (
    text("endpoints", "the members to try, in order", DEFAULT),
    text(
        "write-out, w",
        "set the output format (fields, json, protobuf, `simple`, table)",
        '"simple"',
    ),
    switch("hex", "print byte strings as hex encoded strings"),
    text("cacert", "verify server certificates using this CA bundle"),
    text("cert", "identify this client using this TLS certificate file"),
    text("key", "identify this client using this TLS key file"),
    switch("insecure-transport", "do not use TLS for HOST:PORT unless a TLS file is given", "true"),
    switch(
        "insecure-skip-tls-verify", "skip server certificate verification (CAUTION: for tests only)"
    ),
    text("user", "username[:password] (prompt if no password is given)"),
    text("password", "the password; with it, --user is only a name"),
    duration("command-timeout", "timeout for a command (except watch)", "5s"),
    duration("dial-timeout", "timeout for connecting", "2s"),
    duration("keepalive-time", "has no effect", "2s"),
    duration("keepalive-timeout", "has no effect", "6s"),
    switch("debug", "show each request as a curl command"),
    switch("explain", "explain what the cluster did for this command"),
)

FORMATS = ("simple", "json", "fields", "protobuf", "table")


def fill_flags_from_environment(
    given: Mapping[str, Value],
    environment: Mapping[str, str],
    flags: Sequence[Flag] = GLOBAL_FLAGS,
) -> dict[str, Value]:
    """Return the given flags, filling in missing ones from the environment."""
    values = dict(given)
    for flag in flags:
        variable = variable_of(flag.name)
        if flag.name not in given and (setting := environment.get(variable)):
            try:
                values[flag.name] = parse_value(flag, setting)
            except UsageError as failure:
                raise bad_arguments_error(f"{variable}: {failure}") from None
    return values


def conflict_warnings(given: Iterable[str], environment: Mapping[str, str]) -> str:
    """Return a line for each of the given global flags whose variable is also set.

    Differs: if both a flag and its `ETCDCTL_` variable are set, the flag wins, with a warning.
    etcdctl exits with "conflicting environment variable".
    """
    return "".join(
        f"Warning: --{name} overrides {variable_of(name)}. etcd's own etcdctl fails with "
        f'"conflicting environment variable": type `unset {variable_of(name)}`.\n'
        for name in given
        if environment.get(variable_of(name))
    )


def variable_of(flag: str) -> str:
    """Return the name of a global flag's environment variable."""
    return f"ETCDCTL_{flag.upper().replace('-', '_')}"


def settings(given: Mapping[str, Value]) -> Settings:
    """Build the settings from the given flags."""
    output_format = str(given.get("write-out", "simple"))
    if output_format not in FORMATS:
        raise error("unsupported output format", BAD_FEATURE)
    ca, cert, key = (str(given.get(name, "")) for name in ("cacert", "cert", "key"))
    verifies_server = not given.get("insecure-skip-tls-verify", False)
    is_secure = bool(ca or cert or key) or not given.get("insecure-transport", True)
    urls = str(given.get("endpoints", DEFAULT)).split(",")
    try:
        parsed_endpoints = tuple(parse_endpoint(url, is_secure=is_secure) for url in urls)
    except InvalidUrlError as failure:
        raise bad_arguments_error(str(failure)) from None
    return Settings(
        parsed_endpoints,
        output=output_format,
        sync=False,
        timeout=0,
        total_timeout=float(given.get("command-timeout", 5)),
        debug=bool(given.get("debug", False)),
        explain=bool(given.get("explain", False)),
        curl=bool(given.get("curl", False)),
        username=str(given.get("user", "")),
        certificates=check_certificates(Certificates(ca, cert, key, verifies_server)),
        connect_timeout=float(given.get("dial-timeout", 2)),
        max_request_bytes=int(given.get("max-request-bytes", 0)),
        max_response_bytes=int(given.get("max-recv-bytes", 0)),
    )


def check_certificates(files: Certificates) -> Certificates:
    """Check that the certificate files are usable, even if no endpoint needs them, like etcdctl.

    Differs: `ctl` rejects a `--cacert` file that contains no certificate. etcdctl accepts it, and
    then trusts no member.
    """
    if files.ca_file or files.cert_file or files.key_file:
        try:
            _ = files.context  # loading the files checks them
        except CommandEnded as ended:
            raise bad_arguments_error(ended.text.strip()) from None
    return files


def parse_endpoint(url: str, *, is_secure: bool) -> Endpoint:
    """Parse an endpoint. If it has no scheme, `is_secure` selects https or http."""
    if "://" in url:
        return endpoints.parse(url)
    address = f"127.0.0.1{url}" if url.startswith(":") else url  # `:2379` is this machine
    if is_secure:
        return endpoints.parse(f"https://{address}")
    return replace(endpoints.parse(f"http://{address}"), text=url)  # output shows it as typed
