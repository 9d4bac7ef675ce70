"""Resolving: whether two peer URLs, given by name or by IP address, are equivalent.

    n1=http://infra0.example.com:2380      on the command line of one member
    n1=http://10.0.0.1:2380                as the others know it

If that name resolves to that address, both forms are correct, so peer URLs are compared after DNS
resolution. IDs, however, are hashes of the URLs as written, so members that start a cluster
together must all use an identical list.

When machines boot together, a name may not resolve until shortly after its member starts. A member
therefore waits for names to resolve before comparing them.

Source: etcd 3.4 pkg/netutil/netutil.go, URLStringsEqual; etcdserver/config.go, for the 30 s.
"""

import socket
from collections.abc import Collection, Iterable
from functools import lru_cache
from urllib.parse import urlsplit

import trio

from learnetcd.etcd.server import server_log

DNS_TIMEOUT_S = 30
RETRY_DELAY_S = 1


async def resolve_to_same_addresses(ours: Collection[str], theirs: Collection[str]) -> bool:
    """Whether both lists resolve to the same addresses, waiting for DNS if necessary."""
    in_one_list_only = set(ours) ^ set(theirs)
    if not in_one_list_only:
        return True
    # This also caches the IP addresses of these hosts, which `resolve_urls` would block to get.
    await wait_for_addresses(in_one_list_only)
    return resolve_urls(ours) == resolve_urls(theirs)


async def wait_for_addresses(urls: Iterable[str]) -> None:
    """Wait a limited time for the hosts of all URLs to resolve."""
    hosts = sorted({urlsplit(url).hostname or "" for url in urls})
    with trio.move_on_after(DNS_TIMEOUT_S):
        while missing := [host for host in hosts if not await is_resolvable(host)]:
            server_log.warn_rarely("waiting for a member's host name to resolve", hosts=missing)
            await trio.sleep(RETRY_DELAY_S)


async def is_resolvable(host: str) -> bool:
    """Whether a host name currently resolves."""
    try:
        await trio.to_thread.run_sync(resolve_host, host, abandon_on_cancel=True)
    except OSError, ValueError:
        return False
    return True


@lru_cache  # a name in both lists must mean the same in both; errors are not kept
def resolve_host(host: str) -> str:
    """Resolve a host to one IP address, raising an error if it has none."""
    results = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
    # `min` prefers IPv4, and makes the choice independent of the order of the DNS response.
    _, ip = min((family, socket_address[0]) for family, *_, socket_address in results)
    return str(ip)


def resolve_urls(urls: Iterable[str]) -> frozenset[str]:
    """Replace the host names in URLs with their addresses."""
    return frozenset(map(resolve_url, urls))


def resolve_url(url: str) -> str:
    """Replace a URL's host with its IP address, unless the host does not resolve."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    if host == "localhost":  # refers to a different host on each machine
        return url
    try:
        return f"{parts.scheme}://{resolve_host(host)}:{parts.port}"
    except OSError, ValueError:
        return url
