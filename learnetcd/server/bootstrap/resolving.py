"""Resolving: whether peer URLs lead to the same place, with a name or with an address.

    n1=http://infra0.example.com:2380      on the command line of one member
    n1=http://10.0.0.1:2380                as the others know it

If the Domain Name System gives that name that address, both are right. So peer URLs are compared by
their addresses. Only ids are hashes of the URLs as they are written: members that start a cluster
together must all get the same list.

Where machines start together, a name may get its address a little later than its member starts. So
a member waits for it before it compares.

Source: etcd 3.4 pkg/netutil/netutil.go, URLStringsEqual; etcdserver/config.go, for the 30 s.
"""

from __future__ import annotations

import socket
from collections.abc import Collection, Iterable
from functools import lru_cache
from urllib.parse import urlsplit

import trio

from learnetcd.server import journal

WAIT_S = 30
PAUSE_S = 1


async def lead_to_the_same(ours: Collection[str], theirs: Collection[str]) -> bool:
    """Whether both lists have the same addresses; names without one get some time."""
    await wait_for_addresses({*ours} ^ {*theirs})
    return set(ours) == set(theirs) or places(ours) == places(theirs)


async def wait_for_addresses(urls: Iterable[str]) -> None:
    """Wait until the hosts of all URLs have an address, but not for ever."""
    hosts = sorted({urlsplit(url).hostname or "" for url in urls})
    with trio.move_on_after(WAIT_S):
        while missing := [host for host in hosts if not await has_address(host)]:
            journal.warn_rarely("waiting for the address of a member", hosts=missing)
            await trio.sleep(PAUSE_S)


async def has_address(host: str) -> bool:
    """Whether a name has an address now."""
    try:
        await trio.to_thread.run_sync(address_of, host, abandon_on_cancel=True)
    except (OSError, ValueError):
        return False
    return True


@lru_cache  # a name in both lists must mean the same in both; errors are not kept
def address_of(host: str) -> str:
    """The address of a host, the first one if there are several; an error if there is none."""
    found = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
    _, address = min((family, address[0]) for family, *_, address in found)
    return str(address)


def places(urls: Iterable[str]) -> frozenset[str]:
    """The same URLs, with addresses in place of names."""
    return frozenset(map(place, urls))


def place(url: str) -> str:
    """A URL with the address of its host; unchanged if there is none."""
    parts = urlsplit(url)
    host = parts.hostname or ""
    if host == "localhost":  # another place on each machine
        return url
    try:
        return f"{parts.scheme}://{address_of(host)}:{parts.port}"
    except (OSError, ValueError):
        return url
