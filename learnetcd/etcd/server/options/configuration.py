"""The configuration: all settings together, checked against each other.

    read_settings(["--name", "infra0"], os.environ, read_file)
    (Settings(name="infra0", data_dir="infra0.etcd", ...), [])

Each flag's value has already been validated on its own; this module checks combinations. If two
settings conflict, the server prints an error and exits, because guessing could start it with an
empty data directory or as a different member.

Differs: conflicting settings are always rejected. etcd accepts some of them if the data directory
is not new. Left out: an advertised `localhost` is not replaced by this machine's address when we
listen on 0.0.0.0.

Source: etcd 3.4 embed/config.go (Validate), etcdserver/config.go.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from ipaddress import ip_address
from typing import Any
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.etcd.net.cipher_suites import check_suites
from learnetcd.etcd.net.forward_proxy import parse_proxy_flag
from learnetcd.etcd.server.bootstrap.first_start import own_entry
from learnetcd.etcd.server.options.flag_values import InvalidValueError, read_urls, split_commas
from learnetcd.etcd.server.options.flags import FlagSupport
from learnetcd.etcd.server.options.retention import retention_from_settings
from learnetcd.etcd.server.options.setting_sources import GivenSetting, gather_settings
from learnetcd.etcd.server.options.settings import InitialMember, Settings

MAX_ELECTION_TIMEOUT_MS = 50_000
BCRYPT_COSTS = range(4, 32)


def read_settings(
    args: Sequence[str], environ: Mapping[str, str], read_file: Callable[[str], str]
) -> tuple[Settings, list[str]]:
    """The settings of a server, and warnings for its operator."""
    given, warnings = gather_settings(args, environ, read_file)
    check_one_bootstrap_method(given)
    settings = with_defaults(given)
    check_addresses(settings)
    check_timers(settings)
    retention_from_settings(settings)  # raises if the auto-compaction flags are invalid
    if settings.proxy == "off":
        check_cluster(settings)
    else:
        check_proxy(settings)
    check_discovery(settings)
    check_log_outputs(settings)
    check_trace_stream(settings)
    check_student_code(settings)
    check_certificates(settings)
    warnings += check_suites(settings.cipher_suites)
    warnings += plain_http_warnings(settings)
    warnings += ignored_value_warnings(settings)
    if settings.bcrypt_cost not in BCRYPT_COSTS:
        settings = replace(settings, bcrypt_cost=Settings().bcrypt_cost)
    return settings, [*warnings, *unused_setting_warnings(given)]


# --- settings that are refused ------------------------------------------------------------------


def check_one_bootstrap_method(given: Iterable[GivenSetting]) -> None:
    """Reject more than one of the three flags that specify the members."""
    methods = [
        setting.origin
        for setting in given
        if setting.flag.name in {"discovery", "discovery-srv", "initial-cluster"} and setting.value
    ]
    if len(methods) > 1:
        raise UserError(
            f"{' and '.join(sorted(methods))} are alternative ways to find the members. Use only "
            "one."
        )


def unused_setting_warnings(given: Iterable[GivenSetting]) -> list[str]:
    """One warning that names all settings without effect, grouped by reason."""
    origins: dict[str, list[str]] = {}
    for setting in given:
        if setting.flag.support is FlagSupport.UNUSED:
            origins.setdefault(setting.flag.help, []).append(setting.origin)
    parts = [f"{', '.join(sorted(names))} ({reason})" for reason, names in sorted(origins.items())]
    return [f"These settings have no effect: {'; '.join(parts)}."] if parts else []


def ignored_value_warnings(settings: Settings) -> Iterator[str]:
    """Name the values that etcd accepts although they have no effect."""
    if settings.bcrypt_cost not in BCRYPT_COSTS:
        yield f"--bcrypt-cost={settings.bcrypt_cost} is ignored: expected a number from 4 to 31."
    if settings.metrics not in {"basic", "extensive"}:
        yield f"--metrics={settings.metrics} is ignored: expected 'basic' or 'extensive'."
    retention = settings.auto_compaction_retention
    if settings.auto_compaction_mode == "revision" and not retention.isdecimal():
        yield (
            f"--auto-compaction-retention={retention} is ignored, so nothing is compacted: "
            "--auto-compaction-mode=revision expects a number of revisions."
        )
    if settings.listen_metrics_urls and settings.proxy != "off":
        yield "--listen-metrics-urls is ignored: a proxy has no metrics."


# --- one set of values --------------------------------------------------------------------------


def with_defaults(given: Iterable[GivenSetting]) -> Settings:
    """The given settings, with etcd's defaults for the rest; some depend on the name."""
    # Any: each value already has its field's type, because the flag's kind parsed it.
    fields: dict[str, Any] = {
        setting.flag.setting: setting.value
        for setting in given
        if setting.flag.support is FlagSupport.HONOURED and setting.value != ""
    }
    for no_field in ("config_file", "environment_file", "version"):
        fields.pop(no_field, None)
    if fields.pop("debug", False):
        fields["log_level"] = "debug"
    if fields.get("snapshot_count") == 0:
        del fields["snapshot_count"]  # as in etcd
    if fields.get("advertise_client_urls") == ():
        del fields["advertise_client_urls"]  # as in etcd, an empty list means the default
    initial_cluster = parse_initial_cluster(fields.pop("initial_cluster", ""))
    settings = replace(Settings(), **fields)
    own = InitialMember(settings.name, settings.initial_advertise_peer_urls)
    return replace(
        settings,
        data_dir=fields.get("data_dir", f"{settings.name}.etcd"),
        initial_cluster=initial_cluster or (own,),
        opens_v2_reads=fields.get("enable_v2", False),
    )


def parse_initial_cluster(text: str) -> tuple[InitialMember, ...]:
    """Parse `a=http://10.0.0.1:2380,b=...`, in which a member with two URLs is named twice."""
    urls: dict[str, list[str]] = {}
    for part in split_commas(text):
        name, equals, url = part.partition("=")
        if not (name and equals and url):
            raise UserError(f"--initial-cluster: expected NAME=URL, not {part!r}.")
        urls.setdefault(name, []).append(url)
    try:
        members = [InitialMember(name, read_urls(",".join(urls[name]))) for name in sorted(urls)]
    except InvalidValueError as error:
        raise UserError(f"--initial-cluster: {error}.") from error
    check_unique_peer_urls(members)
    return tuple(members)


def check_unique_peer_urls(members: Iterable[InitialMember]) -> None:
    """Reject members that share a peer URL, since IDs are derived from URLs."""
    name_at: dict[str, str] = {}
    for member in members:
        for url in member.peer_urls:
            if url in name_at:
                raise UserError(
                    f"--initial-cluster: {name_at[url]!r} and {member.name!r} have the same peer "
                    f"URL, {url}. Each member needs its own."
                )
            name_at[url] = member.name


# --- values that must agree ---------------------------------------------------------------------


def check_addresses(settings: Settings) -> None:
    """Require an IP address or localhost in each URL to listen on, and a host in each other URL."""
    for flag, urls in (
        ("--listen-peer-urls", settings.listen_peer_urls),
        ("--listen-client-urls", settings.listen_client_urls),
        ("--listen-metrics-urls", settings.listen_metrics_urls),
    ):
        for url in urls:
            if url.startswith("unix") and flag != "--listen-peer-urls":
                continue
            reject_unix_sockets(flag, url)
            host = urlsplit(url).hostname or ""
            if host != "localhost" and not is_ip_address(host):
                raise UserError(f"{flag}: the host in {url} must be an IP address or localhost.")
    for flag, urls in (
        ("--listen-client-urls", settings.listen_client_urls),
        ("--initial-advertise-peer-urls", settings.initial_advertise_peer_urls),
        ("--advertise-client-urls", settings.advertise_client_urls),
    ):
        if not urls or not all(url.startswith("unix") or urlsplit(url).hostname for url in urls):
            raise UserError(f"{flag} needs at least one URL, each with a host and a port.")


def reject_unix_sockets(flag: str, url: str) -> None:
    """Differs: members reach each other only by TCP; etcd can also use Unix sockets for that."""
    if url.startswith("unix"):
        raise UserError(
            f"{flag}: {url} is not supported: use http://HOST:PORT or https://HOST:PORT."
        )


def plain_http_warnings(settings: Settings) -> list[str]:
    """Warn about a certificate that is unused because the URL is plain HTTP."""
    warnings = []
    if settings.cert_file:
        urls = settings.listen_client_urls
        warnings += _unused_certificate_warnings("--listen-client-urls", urls, "--cert-file")
    if settings.peer_cert_file:
        urls = settings.listen_peer_urls
        warnings += _unused_certificate_warnings("--listen-peer-urls", urls, "--peer-cert-file")
    return warnings


def _unused_certificate_warnings(flag: str, urls: Iterable[str], cert_flag: str) -> list[str]:
    return [
        f"{flag}: {url} does not use TLS, even though {cert_flag} is set."
        for url in urls
        if url.startswith("http:")
    ]


def check_certificates(settings: Settings) -> None:
    """Differs: `--client-cert-auth` needs `--trusted-ca-file`. Without it, etcd accepts client
    certificates of every authority that the machine trusts.
    """
    for prefix, requires_certificates, ca_file in (
        ("", settings.client_cert_auth, settings.trusted_ca_file),
        ("peer-", settings.peer_client_cert_auth, settings.peer_trusted_ca_file),
    ):
        if requires_certificates and not ca_file:
            raise UserError(
                f"--{prefix}client-cert-auth requires --{prefix}trusted-ca-file, the CA that "
                "signed the certificates."
            )


def check_trace_stream(settings: Settings) -> None:
    """Reject a trace stream that other machines could read without a certificate."""
    if settings.allow_hold and not settings.trace_stream:
        raise UserError("--allow-hold requires --trace-stream.")
    for url in settings.listen_client_urls:
        # TLS alone is not enough: every client could still connect and read.
        is_restricted = url.startswith("https:") and settings.client_cert_auth
        if settings.trace_stream and not is_restricted and not is_loopback(url):
            raise UserError(
                f"--trace-stream shows every key and value to every client, and other machines "
                f"can reach {url}. Listen on 127.0.0.1, or use https with --client-cert-auth."
            )


def check_student_code(settings: Settings) -> None:
    """Reject recording a student's code: a replay would use our code, and diverge."""
    if settings.own and settings.record:
        raise UserError(
            "--impl cannot be used with --record, because recordings are replayed with the "
            "reference implementation."
        )


def is_loopback(url: str) -> bool:
    """Whether only this machine can reach the URL."""
    host = urlsplit(url).hostname or ""
    if url.startswith("unix"):
        return True
    return host == "localhost" or (is_ip_address(host) and ip_address(host).is_loopback)


def is_ip_address(host: str) -> bool:
    """Whether this is an address, not a name."""
    try:
        ip_address(host)
    except ValueError:
        return False
    return True


def check_timers(settings: Settings) -> None:
    """Raft §5.6: a follower must miss several heartbeats before it starts an election."""
    heartbeat = settings.heartbeat_interval_ms
    election = settings.election_timeout_ms
    if heartbeat <= 0:
        raise UserError("--heartbeat-interval must be more than 0 ms.")
    if election <= 0:
        raise UserError("--election-timeout must be more than 0 ms.")
    if election < 5 * heartbeat:
        raise UserError(
            f"--election-timeout ({election} ms) must be at least five times "
            f"--heartbeat-interval ({heartbeat} ms)."
        )
    if election > MAX_ELECTION_TIMEOUT_MS:
        raise UserError(
            f"--election-timeout ({election} ms) must be at most {MAX_ELECTION_TIMEOUT_MS} ms."
        )


def check_cluster(settings: Settings) -> None:
    """A member must find itself in `--initial-cluster`."""
    if "," in settings.name or "=" in settings.name:
        raise UserError(
            f"--name: {settings.name!r} contains a comma or an equals sign, which are separators "
            "in --initial-cluster. Choose a name without them."
        )
    own_entry(settings)  # raises if it is not listed


def check_proxy(settings: Settings) -> None:
    """Reject settings that a proxy cannot use. It need not be in `--initial-cluster`."""
    if settings.proxy_refresh_interval_ms == 0:
        raise UserError("--proxy-refresh-interval must be more than 0 ms.")
    if settings.record or settings.trace_stream or settings.own:
        raise UserError(
            "--record, --trace-stream and --impl cannot be used with --proxy, which runs no member."
        )


def check_discovery(settings: Settings) -> None:
    """Reject invalid discovery settings."""
    url = settings.discovery
    if url:
        reject_unix_sockets("--discovery", url)
        if not is_valid_discovery_url(url):
            raise UserError(
                f"--discovery: expected a URL such as http://HOST:PORT/v2/keys/NAME, not {url!r}."
            )
    parse_proxy_flag("--discovery-proxy", settings.discovery_proxy)  # raises if it is invalid


def is_valid_discovery_url(url: str) -> bool:
    """Whether a URL has a host, a key path and, if it has a port, a valid one."""
    try:
        parts = urlsplit(url)
        port = parts.port  # raises if it is not a port number
    except ValueError:
        return False
    if parts.scheme not in {"http", "https"} or not parts.hostname:
        return False
    return port != 0 and parts.path.strip("/") != ""


def check_log_outputs(settings: Settings) -> None:
    """Refuse an empty list of outputs."""
    if not settings.log_outputs:
        raise UserError("--log-outputs: expected stdout, stderr or a file name.")
