"""The command line, and etcd's `ETCD_*` variables. You can skip this module."""

import argparse
import os
import sys
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

from .server import Address

DESCRIPTION = "Run the tiny edition of etcd: one member with --name, or else a process for each."
EPILOG = "With ETCD_NAME and ETCD_INITIAL_CLUSTER, etcd's variables can stand in for these flags."
CLUSTER = "m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2382,m3=http://127.0.0.1:2384"

URL_LISTS = {
    "listen-client-urls": "default: the peer port - 1",
    "advertise-client-urls": "default: --listen-client-urls",
    "listen-peer-urls": "default: the member's URL in --initial-cluster",
    "initial-advertise-peer-urls": "if given, it must be that URL",
}
HONORED = "name data-dir initial-cluster initial-cluster-state initial-cluster-token"
# etcd's other settings. To ignore one of these would be unsafe, so it must be empty or false...
UNSUPPORTED = """
    cert-file key-file client-cert-auth trusted-ca-file auto-tls peer-cert-file peer-key-file
    peer-client-cert-auth peer-trusted-ca-file peer-auto-tls cors host-whitelist discovery
    discovery-srv wal-dir force-new-cluster config-file
"""
# ...or else describe what we do anyway.
FIXED = {
    "proxy": "off",
    "auth-token": "simple",
    "enable-v2": "true",
    "strict-reconfig-check": "true",
    "auto-compaction-retention": "0",
}
# These only tune a server, or a feature that is refused above.
IGNORED = """
    max-snapshots max-wals snapshot-count heartbeat-interval election-timeout quota-backend-bytes
    max-request-bytes grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout
    discovery-fallback discovery-proxy proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
    proxy-write-timeout proxy-read-timeout debug log-level log-package-levels log-output log-outputs
    enable-pprof metrics
"""
OTHERS = [*UNSUPPORTED.split(), *FIXED, *IGNORED.split()]


def parse_options(arguments: list[str], program: str) -> argparse.Namespace:
    """Return the options, or exit with a usage message."""
    parser = make_parser(program)
    options = parser.parse_args(arguments)
    try:
        if variables_apply(options):  # a later flag overrides an earlier one
            options = parser.parse_args([*take_variables(), *arguments])
            warn(f"ETCD_* variables configure this member, {options.name}")
        elif names := pop_variables():
            reason = "they need ETCD_NAME and ETCD_INITIAL_CLUSTER, and no flag that differs"
            warn(f"ignoring {', '.join(names)}: {reason}")
        options.arguments = arguments
        check_other_settings(options)
        add_defaults(options)
        check_data_directory(options.data_dir)
    except ValueError as error:
        parser.error(str(error))
    return options


def make_parser(program: str) -> argparse.ArgumentParser:
    """Declare the flags."""
    parser = argparse.ArgumentParser(program, description=DESCRIPTION, epilog=EPILOG)
    add = parser.add_argument
    add("--name", help="the member to run")
    add("--data-dir", type=Path, metavar="DIR", help="default: tiny.etcd/NAME")
    add("--initial-cluster", type=parse_cluster, metavar="NAME=URL,...", help=f"default: {CLUSTER}")
    add("--initial-cluster-state", choices=("new", "existing"), help="existing: after `member add`")
    add("--initial-cluster-token", default="etcd-cluster", help="tells clusters apart")
    for flag, text in URL_LISTS.items():
        add(f"--{flag}", type=parse_urls, metavar="URLS", help=text)
    add("--restore", type=Path, metavar="FILE", help="fill new data directories from a backup")
    add("--trace", action="store_true", help="print every step")
    add("--v3", action="store_true", help="also serve the v3 API, with its data in tiny-v3.etcd")
    for flag in OTHERS:
        add(f"--{flag}", dest=flag, nargs="?", const="true", help=argparse.SUPPRESS)
    return parser


def variables_apply(flags: argparse.Namespace) -> bool:
    """Whether the variables describe a whole member, and the flags describe no other.

    Differs: etcd reads any variable. But one that was meant for etcd, such as `ETCD_DATA_DIR`, must
    not redirect the members of a lesson.
    """
    name = os.environ.get("ETCD_NAME")
    if not name or not os.environ.get("ETCD_INITIAL_CLUSTER"):
        return False
    return flags.name in (None, name) and not flags.initial_cluster


def pop_variables() -> dict[str, str]:
    """Remove the variables, so that no process of ours inherits them. An empty one is not set."""
    variables = {name: os.environ.pop(name) for name in os.environ if name.startswith("ETCD_")}
    return {name: value for name, value in sorted(variables.items()) if value}


def take_variables() -> list[str]:
    """Turn the variables into flags."""
    flags = []
    for name, value in pop_variables().items():
        flag = name.removeprefix("ETCD_").lower().replace("_", "-")
        if flag in (*HONORED.split(), *URL_LISTS, *OTHERS):
            flags.append(f"--{flag}={value}")
        else:
            warn(f"ignoring {name}, which the tiny edition does not know")
    return flags


def check_other_settings(options: argparse.Namespace) -> None:
    """Refuse a setting that we would not honor, unless it is harmless."""
    given = {flag: value for flag in OTHERS if (value := getattr(options, flag))}
    for flag, value in given.items():
        if flag not in IGNORED.split() and value != FIXED.get(flag, "false"):
            variable = "ETCD_" + flag.upper().replace("-", "_")
            advice = "Remove it, or use `learnetcd serve`."
            raise ValueError(f"the tiny edition does not support --{flag} ({variable}). {advice}")
    if ignored := [flag for flag in given if flag in IGNORED.split()]:
        warn(f"these settings have no effect in the tiny edition: {', '.join(ignored)}")


def add_defaults(options: argparse.Namespace) -> None:
    """Fill in the options that depend on others, or raise `ValueError` if they disagree."""
    options.initial_cluster = options.initial_cluster or parse_cluster(CLUSTER)
    if not options.data_dir:  # --v3 has its own, so that tiny.etcd stays usable without it
        options.data_dir = Path("tiny-v3.etcd" if options.v3 else "tiny.etcd", options.name or "")
    if not options.name:
        for flag in URL_LISTS:
            if getattr(options, flag.replace("-", "_")):
                raise ValueError(f"--{flag} applies to one member, so it needs --name")
        if options.initial_cluster_state == "existing":
            raise ValueError("only one member can join at a time, so `existing` needs --name")
        return
    if options.name not in options.initial_cluster:
        raise ValueError(f"--name must be one of {', '.join(options.initial_cluster)}")
    host, port = peer = options.initial_cluster[options.name]
    if options.initial_advertise_peer_urls not in (None, [peer]):
        url = format_url(peer)
        raise ValueError(f"--initial-advertise-peer-urls must be {url}, as in --initial-cluster")
    options.listen_peer_urls = options.listen_peer_urls or [peer]
    options.listen_client_urls = options.listen_client_urls or [(host, port - 1)]
    options.advertise_client_urls = options.advertise_client_urls or options.listen_client_urls


def check_data_directory(directory: Path) -> None:
    """Refuse a file, or a directory in which etcd, or the full edition, has its WAL."""
    if os.path.isfile(directory):
        raise ValueError(f"--data-dir must be a directory, but {directory} is a file")
    if os.path.isdir(directory / "member/wal") and not os.path.isfile(directory / "tiny.wal"):
        raise ValueError(f"{directory} has etcd's data. Choose another --data-dir (ETCD_DATA_DIR).")


def warn(text: str) -> None:
    """Tell the operator what has become of a setting."""
    print(f"note: {text}", file=sys.stderr)


def parse_urls(text: str) -> list[Address]:
    """Split `URL,URL,...`, and drop any repetition."""
    return list(dict.fromkeys(parse_url(url) for url in text.split(",")))


def parse_url(text: str) -> Address:
    """Split `http://HOST:PORT`."""
    with suppress(ValueError):
        url = urlsplit(text)
        if url.scheme == "https":
            raise argparse.ArgumentTypeError(f"the tiny edition does not support TLS, got {text!r}")
        if url.scheme == "http" and url.hostname and url.port and url.hostname.encode("idna"):
            return url.hostname, url.port
    raise argparse.ArgumentTypeError(f"expected http://HOST:PORT, got {text!r}")


def format_url(address: Address) -> str:
    """Reverse `parse_url`."""
    host, port = address
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"


def parse_cluster(text: str) -> dict[str, Address]:
    """Split `NAME=URL,NAME=URL,...`."""
    cluster = {}
    for item in text.split(","):
        name, _, url = item.partition("=")
        if not name or not url or name in cluster:
            raise argparse.ArgumentTypeError(f"expected NAME=URL with a unique name, got {item!r}")
        cluster[name] = parse_url(url)
    return cluster
