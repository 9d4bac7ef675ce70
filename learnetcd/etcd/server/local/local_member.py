"""A local member: the command line that starts one member of a cluster on this machine.

    LocalMember("m1", "http://127.0.0.1:2379", ("learnetcd", "serve", "--name=m1", ...))

The command line holds all of the member's settings and its directory holds all of its data, so the
same command restarts the same member. A real etcd accepts the same flags.
"""

import os
import re
import shutil
import socket
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from random import randrange
from urllib.parse import urlsplit

from learnetcd.errors import UserError

LEARNETCD_SERVE = (sys.executable, "-m", "learnetcd", "serve")
ETCD_PROGRAM = "etcd"
ENABLE_V2 = "--enable-v2"
ETCD = (ETCD_PROGRAM, ENABLE_V2)
"""The command for an etcd that has the v2 API; see `etcd_has_v2`."""
VERSION_TIMEOUT_S = 30

LOOPBACK = "127.0.0.1"
PORT_RANGE = (15_000, 32_000)


@dataclass(frozen=True, slots=True)
class LocalMember:
    """A member's name, its client URL and the command that starts it."""

    name: str
    """Its name, for people."""
    client_url: str
    """Its URL for clients."""
    command: tuple[str, ...]
    """The command that starts it, the first time and again."""


@dataclass(frozen=True, slots=True)
class Address:
    """The URLs of a member."""

    client_url: str
    """For clients."""
    peer_url: str
    """The URL at which it listens for other members."""
    advertised_url: str = ""
    """The URL that other members use, if it differs from `peer_url`."""

    @property
    def public_url(self) -> str:
        """The URL that other members use."""
        return self.advertised_url or self.peer_url


def localhost_url(port: int, scheme: str = "http") -> str:
    """The URL of a port of this machine."""
    return f"{scheme}://{LOOPBACK}:{port}"


def port_of(url: str) -> int:
    """Reverse `localhost_url`."""
    return int(url.rpartition(":")[2])


def free_urls(count: int) -> list[str]:
    """The URLs of `free_ports`."""
    return [localhost_url(port) for port in free_ports(count)]


def consecutive_addresses(first_port: int, count: int, scheme: str = "http") -> list[Address]:
    """Two ports in a row for each member: one for clients, one for other members."""
    starts = range(first_port, first_port + 2 * count, 2)
    return [
        Address(localhost_url(port, scheme), localhost_url(port + 1, scheme)) for port in starts
    ]


def free_addresses(count: int) -> list[Address]:
    """Like `consecutive_addresses`, but with arbitrary free ports."""
    urls = free_urls(2 * count)
    return [
        Address(client_url=urls[index], peer_url=urls[index + 1])
        for index in range(0, len(urls), 2)
    ]


def local_members(
    folder: Path,
    addresses: Sequence[Address],
    program: Sequence[str] = LEARNETCD_SERVE,
    options: Sequence[str] = (),
) -> list[LocalMember]:
    """The members m1, m2 ... of a new cluster, each with its data in a folder of its name."""
    named = {f"m{number}": address for number, address in enumerate(addresses, 1)}
    initial_cluster = ",".join(f"{name}={address.public_url}" for name, address in named.items())

    def member(name: str, address: Address) -> LocalMember:
        flags = (
            f"--name={name}",
            f"--data-dir={folder / name}",
            f"--listen-client-urls={address.client_url}",
            f"--advertise-client-urls={address.client_url}",
            f"--listen-peer-urls={address.peer_url}",
            f"--initial-advertise-peer-urls={address.public_url}",
            f"--initial-cluster={initial_cluster}",
        )
        return LocalMember(name, address.client_url, (*program, *flags, *options))

    return [member(name, address) for name, address in named.items()]


# --- what a process needs -----------------------------------------------------------------------


def environment() -> dict[str, str]:
    """Our environment without etcd's variables, which would be settings of the member."""
    return {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}


def free_ports(count: int) -> list[int]:
    """Free ports of this machine, in rising order.

    They are outside the ephemeral port range, so that an outgoing connection cannot take a member's
    port while the member is down.
    """
    free: set[int] = set()
    while len(free) < count:
        port = randrange(*PORT_RANGE)
        with suppress(OSError), socket.create_server((LOOPBACK, port)):
            free.add(port)
    return sorted(free)


def require_etcd() -> None:
    """Raise `UserError` if etcd is not installed."""
    if shutil.which(ETCD_PROGRAM) is None:
        raise UserError(
            "--etcd requires the `etcd` program, which is not installed. Install it (on Debian: "
            "apt-get install etcd-server), or omit --etcd."
        )


def etcd_has_v2() -> bool:
    """Whether an etcd is installed that accepts `--enable-v2`, which 3.6 has removed."""
    try:
        output = subprocess.run(
            (ETCD_PROGRAM, "--version"),
            capture_output=True,
            env=environment(),
            timeout=VERSION_TIMEOUT_S,
            check=False,
        ).stdout
    except OSError, subprocess.TimeoutExpired:
        return False
    version = re.search(rb"etcd Version: (\d+)\.(\d+)", output)
    if version is None:
        return False
    major, minor = map(int, version.groups())
    return (major, minor) < (3, 6)


def require_compatible_etcd() -> None:
    """Raise `UserError` unless the installed etcd can be in one cluster with learnetcd members."""
    require_etcd()
    if not etcd_has_v2():
        raise UserError(
            "A cluster of both learnetcd and etcd members needs etcd 3.4, but `etcd --version` "
            "does not report a version before 3.6. Put etcd 3.4 first on PATH, or omit --etcd."
        )


def require_free_ports(urls: Sequence[str], advice: str) -> None:
    """Raise one clear error if a port is in use, rather than one from each member."""
    for url in urls:
        parts = urlsplit(url)
        try:
            socket.create_server((parts.hostname or "", parts.port or 0)).close()
        except OSError as error:
            reason = os.strerror(error.errno) if error.errno else str(error)
            raise UserError(f"Cannot listen on {url}: {reason}. {advice}") from error
