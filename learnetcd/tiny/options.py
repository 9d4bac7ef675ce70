"""The command line. You can skip this module."""

import argparse
from contextlib import suppress
from pathlib import Path
from urllib.parse import urlsplit

from .server import Address

DESCRIPTION = "Run the tiny edition of etcd: one member with --name, or else a process for each."
CLUSTER = "m1=http://127.0.0.1:2380,m2=http://127.0.0.1:2382,m3=http://127.0.0.1:2384"


def parse_options(arguments: list[str], program: str) -> argparse.Namespace:
    """Return the options, or exit with a usage message."""
    parser = argparse.ArgumentParser(program, description=DESCRIPTION)
    add = parser.add_argument
    add("--name", help="the member to run")
    add("--data-dir", type=Path, metavar="DIR", help="default: tiny.etcd/NAME")
    add("--listen-client-urls", type=parse_url, metavar="URL", help="default: the peer port - 1")
    add("--initial-cluster", type=parse_cluster, default=CLUSTER, help="default: %(default)s")
    add("--initial-cluster-state", choices=("new", "existing"), help="existing: after `member add`")
    add("--initial-cluster-token", default="etcd-cluster", help="tells clusters apart")
    add("--restore", type=Path, metavar="FILE", help="fill new data directories from a backup")
    add("--trace", action="store_true", help="print every step")
    add("--v3", action="store_true", help="also serve the v3 API, with its data in tiny-v3.etcd")
    options = parser.parse_args(arguments, argparse.Namespace(arguments=arguments))
    if options.name and options.name not in options.initial_cluster:
        parser.error(f"--name must be one of {', '.join(options.initial_cluster)}")
    if options.listen_client_urls and not options.name:
        parser.error("--listen-client-urls applies to one member, so it needs --name")
    if options.initial_cluster_state == "existing" and not options.name:
        parser.error("only one member can join at a time, so `existing` needs --name")
    if not options.data_dir:  # --v3 has its own, so that tiny.etcd stays usable without it
        options.data_dir = Path("tiny-v3.etcd" if options.v3 else "tiny.etcd", options.name or "")
    if options.name and not options.listen_client_urls:
        host, peer_port = options.initial_cluster[options.name]
        options.listen_client_urls = host, peer_port - 1
    return options


def parse_url(text: str) -> Address:
    """Split `http://HOST:PORT`."""
    with suppress(ValueError):
        url = urlsplit(text)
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
