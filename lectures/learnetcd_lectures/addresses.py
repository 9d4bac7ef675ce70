"""Where the room server listens, and which URL the students open.

--host 192.168.1.23                     students open http://192.168.1.23:8000/
--host 0.0.0.0                          the same, with the first address of this machine
--url https://example.edu/raft/         a proxy or a tunnel forwards this to 127.0.0.1:8000
"""

import re
import socket
from collections.abc import Iterator
from urllib.parse import urlsplit

import psutil

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.configuration import is_ip_address

WILDCARDS = {"0.0.0.0": "127.0.0.1", "::": "::1"}
"""The hosts that stand for every interface, each with its loopback address."""

HOST_NAME = re.compile("[A-Za-z0-9.-]+")
PUBLIC_URL = re.compile(r"https?://[^\s/?#@]+(/[^\s?#]*)?", re.IGNORECASE)
ADVICE = (
    "Specify this machine's address on the students' network (see `ip address`, `ifconfig` on "
    "macOS, or `ipconfig` on Windows) and a free port."
)

LOOPBACK_PREFIX = "127."
LINK_LOCAL_PREFIX = "169.254."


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
    """The IPv4 addresses of the connected network interfaces."""
    disconnected = {name for name, status in psutil.net_if_stats().items() if not status.isup}
    for name, addresses in psutil.net_if_addrs().items():
        for address in addresses:
            if address.family == socket.AF_INET and name not in disconnected:
                yield address.address
