"""Where the room server listens, and which URL the students open.

    --host 192.168.1.23                     students open http://192.168.1.23:8000/
    --host 0.0.0.0                          the same, with the first address of this machine
    --url https://example.edu/raft/         a proxy or a tunnel forwards this to 127.0.0.1:8000

Source: netdevice(7), for the addresses of the network interfaces.
"""

from __future__ import annotations

import fcntl
import re
import socket
import sys
from collections.abc import Iterator
from contextlib import suppress
from urllib.parse import urlsplit

from learnetcd.errors import UserError
from learnetcd.server.options.configuration import is_ip_address

WILDCARDS = {"0.0.0.0": "127.0.0.1", "::": "::1"}
"""The hosts that stand for every interface, each with its loopback address."""

HOST_NAME = re.compile("[A-Za-z0-9.-]+")
PUBLIC_URL = re.compile(r"https?://[^\s/?#@]+(/[^\s?#]*)?", re.IGNORECASE)
ADVICE = (
    "Specify this machine's address on the students' network (see `ip address`, or `ifconfig` on "
    "macOS) and a free port."
)

LOOPBACK_PREFIX = "127."
LINK_LOCAL_PREFIX = "169.254."

SIOCGIFADDR = 0x8915 if sys.platform == "linux" else 0xC0206921
"""The ioctl that gets an interface's IP address. Its number differs between Linux and macOS."""
IFREQ_BYTES = 40
"""Room for its argument and result, a `struct ifreq`."""
IFREQ_IP = slice(20, 24)
"""The IP address follows the interface's name (16 bytes), the address family and the port."""


def http_url(host: str, port: int | None) -> str:
    """The URL of the pages on a host and port. An IPv6 address needs brackets."""
    return f"http://[{host}]:{port}/" if ":" in host else f"http://{host}:{port}/"


def check_host(host: str) -> None:
    """Reject a value of --host that is neither an IP address nor a host name."""
    if not (is_ip_address(host) or HOST_NAME.fullmatch(host)):
        advice = "For the address of a proxy or a tunnel, use --url." if "/" in host else ADVICE
        raise UserError(f"--host expects an IP address or a host name; found {host!r}. {advice}")


def public_url(url: str) -> str:
    """Check a value of --url, and end it with a slash, because the pages use relative links."""
    if _is_public_url(url):
        return url.removesuffix("/") + "/"
    raise UserError(
        "--url expects the address that students open, such as https://example.edu/raft/, without "
        f"a user name, a query or a fragment; found {url!r}."
    )


def _is_public_url(url: str) -> bool:
    if not url.isprintable() or not PUBLIC_URL.fullmatch(url):
        return False
    try:
        parts = urlsplit(url)
        return bool(parts.hostname) and parts.port != 0
    except ValueError:  # a malformed host, or a port that is not a number up to 65535
        return False


def students_address(host: str | None, local_address: str) -> str:
    """The URL that students open if there is no --url; empty if they cannot connect.

    `host` is the value of --host, and `local_address` is the server's URL on this machine.
    """
    if host not in WILDCARDS:
        return local_address if host else ""
    if host == "::":
        raise UserError("With --host ::, specify the address that students open with --url.")
    for ip in interface_addresses():
        if not ip.startswith((LOOPBACK_PREFIX, LINK_LOCAL_PREFIX)):
            return http_url(ip, urlsplit(local_address).port)
    raise UserError(
        "This machine has no IPv4 address that students can connect to. Join their network, or "
        "specify the address that they open with --url."
    )


def interface_addresses() -> Iterator[str]:
    """The IPv4 address of each network interface that has one."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as handle:
        for _, name in socket.if_nameindex():
            request = name.encode().ljust(IFREQ_BYTES, b"\0")
            with suppress(OSError):  # the interface has no IPv4 address
                reply = fcntl.ioctl(handle, SIOCGIFADDR, request)
                yield socket.inet_ntoa(reply[IFREQ_IP])
