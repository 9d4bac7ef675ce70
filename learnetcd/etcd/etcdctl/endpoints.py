"""Endpoints: a cluster's client URLs.

    --endpoints http://10.0.0.1:2379,http://10.0.0.2:2379

One endpoint is enough, because every member forwards writes to the leader. With several, the client
tries each in turn, so commands keep working while a member is down.

URLs are parsed by Go's rules, which have a pitfall: `127.0.0.1:2379` is rejected, and `host:2379`
is treated as a URL with the scheme `host`. Always prefix the address with `http://`.

Differs: etcdctl tries the endpoints in random order to spread clients across the members. `ctl`
tries them in the given order, so that you can predict which member responds.

Source: etcd 3.4 etcdctl/ctlv2/command/util.go, client/client.go; Go's net/url.
"""

import re
from dataclasses import dataclass

from learnetcd.etcd.etcdctl.flags import go_quote

DEFAULT = "http://127.0.0.1:2379,http://127.0.0.1:4001"
"""etcd's client port, and the legacy port used before version 2."""

PORTS = {"http": 80, "https": 443}

_SCHEME = re.compile(r"([A-Za-z][A-Za-z0-9+.-]*):(.*)", re.DOTALL)
_BAD_ESCAPE = re.compile(r"%(?![0-9A-Fa-f]{2}).{0,2}", re.DOTALL)
"""A `%` without two hexadecimal digits, and the characters that stand in their place."""
_NOT_IN_HOST = re.compile(r"[\s<>\"^`{|}\\]")


class InvalidUrlError(ValueError):
    """A string that is not a valid URL."""


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The client URL of one member."""

    scheme: str
    host: str
    """The host name or address, without the brackets of IPv6; "" if there is none."""
    port: int | None
    """None for the default port of the scheme."""
    path: str
    """The path prefix before `/v2/keys`, usually ""."""
    text: str
    """The URL as the output shows it."""

    def __str__(self) -> str:
        """Return the URL as the output shows it."""
        return self.text

    @property
    def address(self) -> tuple[str, int]:
        """The host and the port to connect to."""
        if self.port is None:
            return self.host, PORTS.get(self.scheme, 0)
        return self.host, self.port


def parse(text: str) -> Endpoint:
    """Parse a URL; raise `InvalidUrlError` if it is invalid."""
    scheme = ""
    rest = text
    if match := _SCHEME.fullmatch(text):
        scheme = match[1].lower()
        rest = match[2]
    if escape := _BAD_ESCAPE.search(rest):
        raise invalid_url_error(text, f"invalid URL escape {go_quote(escape[0])}")
    if not rest.startswith("//"):
        if scheme:  # such as host:2379: the connection will be refused
            return Endpoint(scheme, "", None, "", text)
        if ":" in rest.partition("/")[0]:
            raise invalid_url_error(text, "first path segment in URL cannot contain colon")
        rest = f"//{rest}"
    scheme = scheme or "http"
    authority, slash, path = rest.removeprefix("//").partition("/")
    _userinfo, _, host_and_port = authority.rpartition("@")
    host, port = split_host_port(text, host_and_port)
    return Endpoint(scheme, host, port, slash + path, f"{scheme}:{rest}")


def split_host_port(text: str, authority: str) -> tuple[str, int | None]:
    """Split `[::1]:2379` or `host:2379`; `text` is the whole URL, for the error."""
    if forbidden := _NOT_IN_HOST.search(authority):
        raise invalid_url_error(text, f"invalid character {go_quote(forbidden[0])} in host name")
    if authority.startswith("["):  # an IPv6 address, which has colons of its own
        host, bracket, after_host = authority[1:].rpartition("]")
        if not bracket:
            raise invalid_url_error(text, "missing ']' in host")
    elif ":" in authority:
        host, _, _ = authority.rpartition(":")
        after_host = authority.removeprefix(host)
    else:
        return authority, None
    if after_host and not re.fullmatch(r":\d*", after_host):
        raise invalid_url_error(text, f"invalid port {go_quote(after_host)} after host")
    port = after_host.removeprefix(":")
    if not port:
        return host, None
    return host, int(port)


def invalid_url_error(text: str, reason: str) -> InvalidUrlError:
    """Return the error, worded as in Go."""
    return InvalidUrlError(f"parse {go_quote(text)}: {reason}")
