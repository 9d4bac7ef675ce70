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

`_etcd-server-ssl` is the equivalent for https, and records from both are used. As in etcd, a record
whose host does not resolve is skipped, and a short domain is completed from the search list.

Source: RFC 2782; etcd 3.4 pkg/srv/srv.go, GetCluster. dnspython queries this machine's name
servers.

Differs: if SRV records list one address under both schemes, a member uses only its own scheme. It
checks a peer's certificate against that peer's host name; without `--peer-trusted-ca-file`, etcd
checks it against the domain of `--discovery-srv`.
"""

from typing import NamedTuple
from urllib.parse import urlsplit

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.net.http_client import PORTS
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.options.settings import InitialMember, Settings

Addresses = frozenset[tuple[str, str, int]]
"""What a URL resolves to: its scheme, an IP address and its port."""


class Record(NamedTuple):
    """The host and port in an SRV record, and the scheme of its service."""

    host: str
    port: int
    scheme: str

    @property
    def url(self) -> str:
        """The record as a peer URL."""
        return f"{self.scheme}://{self.host}:{self.port}"


async def members_from_srv(settings: Settings) -> tuple[InitialMember, ...]:
    """Look up the members in DNS, and check that this member is one of them."""
    own_urls = settings.initial_advertise_peer_urls
    own_addresses: Addresses = frozenset()
    for url in own_urls:
        own_addresses |= await resolve_addresses(url)
    own_schemes = {urlsplit(url).scheme for url in own_urls}
    records = await fetch_records(settings)
    ports = {(record.host, record.port) for record in records if record.scheme in own_schemes}
    resolved = []
    for record in records:
        # A port serves only one scheme, so it cannot be two members.
        is_duplicate = record.scheme not in own_schemes and (record.host, record.port) in ports
        if not is_duplicate and (addresses := await resolve_addresses(record.url)):
            resolved.append((record, addresses))
    if not any(own_addresses & addresses for _, addresses in resolved):
        raise UserError(
            f"--discovery-srv: none of the {len(records)} records of {settings.discovery_srv} "
            f"matches this member's URL, {', '.join(own_urls)}. They list "
            f"{', '.join(record.url for record in records)}."
        )
    return assign_names(settings.name, own_addresses, resolved)


async def fetch_records(settings: Settings) -> list[Record]:
    """Fetch the records of both services, at least one of which must exist."""
    from dns.asyncresolver import resolve  # slow to load, and rarely needed
    from dns.exception import DNSException

    suffix = f"-{settings.discovery_srv_name}" if settings.discovery_srv_name else ""
    records: set[Record] = set()
    problems = []
    for scheme, service in (("http", "_etcd-server"), ("https", "_etcd-server-ssl")):
        name = f"{service}{suffix}._tcp.{settings.discovery_srv}"
        try:
            for found in await resolve(name, "SRV", search=True):
                records.add(Record(str(found.target).rstrip("."), found.port, scheme))
        except DNSException as error:
            problems.append(f"{name} has no records: {error}")
    if not records:
        raise UserError(f"--discovery-srv: {' '.join(problems)}")
    return sorted(records)


def assign_names(
    own_name: str, own: Addresses, records: list[tuple[Record, Addresses]]
) -> tuple[InitialMember, ...]:
    """Give our name to the records of our own address, and numbers to the others."""
    own_urls = sorted(record.url for record, resolved in records if own & resolved)
    others = [record.url for record, resolved in records if not own & resolved]
    members = [InitialMember(str(number), (url,)) for number, url in enumerate(others)]
    return (InitialMember(own_name, tuple(own_urls)), *members)


async def resolve_addresses(url: str) -> Addresses:
    """Resolve a URL's host. If that fails, log a warning and return no addresses."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    port = parts.port or PORTS.get(parts.scheme, 0)
    try:
        results = await trio.socket.getaddrinfo(host, port, type=trio.socket.SOCK_STREAM)
    except OSError as error:
        server_log.warn(f"--discovery-srv: cannot resolve {host}", reason=error.strerror)
        return frozenset()
    return frozenset((parts.scheme, str(address[0]), port) for *_, address in results)
