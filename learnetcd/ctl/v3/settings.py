"""Settings for the v3 verbs, read from the global flags and the environment.

    learnetcd etcdctl --endpoints 10.0.0.1:2379,10.0.0.2:2379 -w json get /k
    ETCDCTL_ENDPOINTS=10.0.0.1:2379 learnetcd etcdctl get /k

Every flag has an environment variable, such as ETCDCTL_COMMAND_TIMEOUT for `--command-timeout`. The
`http://` prefix of an endpoint is optional.

Source: etcd 3.4 etcdctl/ctlv3/ctl.go, command/global.go. Left out: finding endpoints by DNS.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from learnetcd.ctl import endpoints
from learnetcd.ctl.credentials import Certificates
from learnetcd.ctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.ctl.failures import CommandEnded
from learnetcd.ctl.flags import Flag, FlagKind, UsageError, Value
from learnetcd.ctl.settings import Settings
from learnetcd.ctl.v3.failures import BAD_FEATURE, bad_arguments_error, error
from learnetcd.ctl.v3.flags import parse_value

DEFAULT = "127.0.0.1:2379"

GLOBAL_FLAGS = (
    Flag(("endpoints",), FlagKind.TEXT, "the members to try, in order", DEFAULT),
    Flag(
        ("write-out", "w"),
        FlagKind.TEXT,
        "set the output format (fields, json, protobuf, `simple`, table)",
        '"simple"',
    ),
    Flag(("hex",), FlagKind.SWITCH, "print byte strings as hex encoded strings"),
    Flag(("cacert",), FlagKind.TEXT, "verify server certificates using this CA bundle"),
    Flag(("cert",), FlagKind.TEXT, "identify this client using this TLS certificate file"),
    Flag(("key",), FlagKind.TEXT, "identify this client using this TLS key file"),
    Flag(
        ("insecure-transport",),
        FlagKind.SWITCH,
        "do not use TLS for HOST:PORT unless a TLS file is given",
        "true",
    ),
    Flag(
        ("insecure-skip-tls-verify",),
        FlagKind.SWITCH,
        "skip server certificate verification (CAUTION: for tests only)",
    ),
    Flag(("user",), FlagKind.TEXT, "username[:password] (prompt if no password is given)"),
    Flag(("password",), FlagKind.TEXT, "the password, if --user does not include one"),
    Flag(("command-timeout",), FlagKind.DURATION, "timeout for a command (except watch)", "5s"),
    Flag(("dial-timeout",), FlagKind.DURATION, "timeout for connecting", "2s"),
    Flag(
        ("keepalive-time",),
        FlagKind.DURATION,
        "has no effect",
        "2s",
    ),
    Flag(
        ("keepalive-timeout",),
        FlagKind.DURATION,
        "has no effect",
        "6s",
    ),
    Flag(("debug",), FlagKind.SWITCH, "show each request as a curl command"),
    Flag(("explain",), FlagKind.SWITCH, "explain what the cluster did for this command"),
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
        variable = f"ETCDCTL_{flag.name.upper().replace('-', '_')}"
        if flag.name not in given and (text := environment.get(variable)):
            try:
                values[flag.name] = parse_value(flag, text)
            except UsageError as failure:
                raise bad_arguments_error(f"{variable}: {failure}") from None
    return values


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
        parsed_endpoints = tuple(parse_endpoint(text, is_secure=is_secure) for text in urls)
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
            _ = files.context
        except CommandEnded as ended:
            raise bad_arguments_error(ended.text.strip()) from None
    return files


def parse_endpoint(text: str, *, is_secure: bool) -> Endpoint:
    """Parse an endpoint. If it has no scheme, `is_secure` selects https or http."""
    if "://" in text:
        return endpoints.parse(text)
    address = f"127.0.0.1{text}" if text.startswith(":") else text  # `:2379` is this machine
    if is_secure:
        return endpoints.parse(f"https://{address}")
    return replace(endpoints.parse(f"http://{address}"), text=text)
