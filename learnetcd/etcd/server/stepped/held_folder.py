"""The folder of a held cluster: the data of its members, and their addresses.

    DIR/addresses      S1 http://127.0.0.1:2379 http://127.0.0.1:2380
                       S2 http://127.0.0.1:22379 http://127.0.0.1:22380
    DIR/S1/member/...  a data directory like any other

Members are identified by the peer URLs in the log, so a reopened cluster needs the same ports and
the same number of members.

The preferred ports are those in etcd's own examples, so that `curl 127.0.0.1:2379` and etcdctl
without flags reach the first member. If any of them is in use, the cluster uses arbitrary free
ports.
"""

import socket
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.util.text import numbered_lines

ADDRESSES = "addresses"
MAX_MEMBERS = 7
"""The TUI has no room for more."""

DEFAULT_PROXY_PORT = 23790
"""The port of the proxy in etcd's Procfile."""


class Address(NamedTuple):
    """A line of the addresses file."""

    name: str
    client_url: str
    peer_url: str


def load_or_create_settings(
    folder: Path, size: int | None, profile: str, *, default_ports: bool = True
) -> list[Settings]:
    """The settings of all members: those of an existing folder, or new ones."""
    addresses = read_addresses(folder)
    if not addresses:
        new_size = 3 if size is None else size
        addresses = new_addresses(folder, new_size, default_ports=default_ports)
    if size is not None and size != len(addresses):
        raise UserError(
            f"The cluster in {folder} has {len(addresses)} members, not {size}. Omit --size, or "
            "choose another folder."
        )
    initial_cluster = tuple(InitialMember(name, (peer,)) for name, _, peer in addresses)
    return [
        Settings(
            name=name,
            data_dir=str(folder / name),
            listen_client_urls=(client,),
            advertise_client_urls=(client,),
            listen_peer_urls=(peer,),
            initial_advertise_peer_urls=(peer,),
            initial_cluster=initial_cluster,
            profile=profile,
        )
        for name, client, peer in addresses
    ]


def proxy_settings(folder: Path, members: Sequence[Settings]) -> Settings:
    """Build the settings for a proxy in front of these members. Its port may vary."""
    (port,) = free_ports([DEFAULT_PROXY_PORT])
    return Settings(
        data_dir=str(folder / "P"),
        listen_client_urls=(f"http://127.0.0.1:{port}",),
        initial_cluster=members[0].initial_cluster,
        proxy="on",
    )


def read_addresses(folder: Path) -> list[Address]:
    """The addresses of an existing cluster; none if the folder has none."""
    path = folder / ADDRESSES
    try:
        text = path.read_text(encoding="utf-8")
    except FileNotFoundError:
        return []
    except (OSError, ValueError) as error:
        raise UserError(f"Cannot read {path}: {error}.") from None
    addresses = []
    for number, line in numbered_lines(text):
        if len(line.split()) != 3:
            raise UserError(f"Line {number} of {path} is damaged. Expected a name and two URLs.")
        addresses.append(Address(*line.split()))
    return addresses


def new_addresses(folder: Path, size: int, *, default_ports: bool = True) -> list[Address]:
    """Choose ports for a new cluster, and write them into the folder."""
    if not 1 <= size <= MAX_MEMBERS:
        raise UserError(f"A cluster must have 1 to {MAX_MEMBERS} members, not {size}.")
    ports = free_ports(_procfile_ports(size)) if default_ports else any_free_ports(2 * size)
    urls = (f"http://127.0.0.1:{port}" for port in ports)
    addresses = [
        Address(f"S{number}", client_url=next(urls), peer_url=next(urls))
        for number in range(1, size + 1)
    ]
    try:
        folder.mkdir(parents=True, exist_ok=True)
        text = "".join(f"{' '.join(address)}\n" for address in addresses)
        (folder / ADDRESSES).write_text(text, encoding="utf-8")
    except OSError as error:
        raise UserError(f"Cannot write to {folder}: {error.strerror}.") from None
    return addresses


def _procfile_ports(size: int) -> list[int]:
    """Each member's client and peer port, as in etcd's Procfile: 2379, 2380, 22379, 22380 ..."""
    ports = [2379, 2380]
    for number in range(2, size + 1):
        ports += [10_000 * number + 2379, 10_000 * number + 2380]
    return ports


def free_ports(preferred: list[int]) -> list[int]:
    """Return the preferred ports if they are all free, or else the same number of others."""
    # OverflowError: the seventh member's preferred port, 72379, does not exist.
    with ExitStack() as opened, suppress(OSError, OverflowError):
        for port in preferred:
            opened.enter_context(socket.create_server(("127.0.0.1", port)))
        return preferred
    return any_free_ports(len(preferred))


def any_free_ports(count: int) -> list[int]:
    """Return ports that the system chooses."""
    with ExitStack() as opened:
        servers = [
            opened.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)
        ]
        return [server.getsockname()[1] for server in servers]
