"""SRV discovery: the members of a new cluster are listed in the Domain Name System.

    _etcd-server._tcp.example.com.    SRV 0 0 2380 infra0.example.com.
                                      SRV 0 0 2380 infra1.example.com.
                                      SRV 0 0 2380 infra2.example.com.

    --discovery-srv example.com   is   --initial-cluster infra0=http://infra0.example.com:2380,
                                                         0=http://infra1.example.com:2380, ...

The administrator who assigns host names can also use DNS to list the machines that form the
cluster. An SRV record has a host and a port, but no member name. Each member therefore assigns its
own name to the record with its address, and numbers the others. This is harmless, because IDs do
not depend on names and every member publishes its real name when it starts.

Source: RFC 2782; etcd 3.4 pkg/srv/srv.go, GetCluster. dnspython queries this machine's name
servers.

`_etcd-server-ssl` is the equivalent for https. Records from both are used.
"""

from __future__ import annotations

from typing import NamedTuple
from urllib.parse import urlsplit

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.net.http_client import PORTS
from learnetcd.etcd.server.options.settings import InitialMember, Settings

Addresses = frozenset[tuple[str, int]]
"""The IP addresses that a URL resolves to, each with its port."""


class Record(NamedTuple):
    """The host and port in an SRV record, and the scheme of its service."""

    host: str
    port: int
    scheme: str = "http"

    @property
    def url(self) -> str:
        """The record as a peer URL."""
        return f"{self.scheme}://{self.host}:{self.port}"


async def members_from_srv(settings: Settings) -> tuple[InitialMember, ...]:
    """Look up the members in DNS, and check that this member is one of them."""
    suffix = f"-{settings.discovery_srv_name}" if settings.discovery_srv_name else ""
    http_name = f"_etcd-server{suffix}._tcp.{settings.discovery_srv}"
    https_name = f"_etcd-server-ssl{suffix}._tcp.{settings.discovery_srv}"
    records = await _fetch_records(https_name, http_name)
    own_addresses: Addresses = frozenset()
    for url in settings.initial_advertise_peer_urls:
        own_addresses |= await resolve_addresses(url)
    resolved = [(record, await resolve_addresses(record.url)) for record in records]
    members = assign_names(settings.name, own_addresses, resolved)
    if all(member.name != settings.name for member in members):
        raise UserError(
            f"--discovery-srv: none of the {len(records)} records for {http_name} matches this "
            f"member's address, {', '.join(settings.initial_advertise_peer_urls)}."
        )
    return members


async def _fetch_records(https_name: str, http_name: str) -> list[Record]:
    """Fetch the records of both services, at least one of which must exist."""
    https_records = await optional_srv_records(https_name)
    if not https_records:
        return await srv_records(http_name)
    records = [record._replace(scheme="https") for record in https_records]
    return records + await optional_srv_records(http_name)


def assign_names(
    own_name: str, own: Addresses, records: list[tuple[Record, Addresses]]
) -> tuple[InitialMember, ...]:
    """Give our name to the records of our own address, and numbers to the others."""
    own_urls = sorted(record.url for record, resolved in records if own & resolved)
    others = [record.url for record, resolved in records if not own & resolved]
    members = [InitialMember(str(number), (url,)) for number, url in enumerate(others)]
    if own_urls:
        members.insert(0, InitialMember(own_name, tuple(own_urls)))
    return tuple(members)


async def resolve_addresses(url: str) -> Addresses:
    """The addresses, with port, of a URL's host."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    port = parts.port or PORTS.get(parts.scheme, 0)
    try:
        results = await trio.socket.getaddrinfo(host, port, type=trio.socket.SOCK_STREAM)
    except OSError as error:
        raise UserError(f"--discovery-srv: cannot resolve {host}: {error.strerror}.") from error
    socket_addresses = [address for *_, address in results]
    return frozenset((str(ip), int(port)) for ip, port, *_ in socket_addresses)


async def optional_srv_records(request: str) -> list[Record]:
    """Fetch SRV records that may be missing."""
    try:
        return await srv_records(request)
    except UserError:
        return []


async def srv_records(request: str) -> list[Record]:
    """Fetch the SRV records of the DNS name `request`, raising `UserError` if it has none."""
    from dns.asyncresolver import resolve  # slow to load, and rarely needed
    from dns.exception import DNSException

    try:
        response = await resolve(request, "SRV")
    except DNSException as error:
        raise UserError(f"--discovery-srv: {request} has no records: {error}") from error
    return sorted(Record(str(record.target).rstrip("."), record.port) for record in response)
