"""Forward proxy: an HTTP proxy that connects us to servers which we can't reach directly.

    to a server       GET /v2/keys/registry HTTP/1.1                        Host: discovery.etcd.io
    to the proxy      GET http://discovery.etcd.io/v2/keys/registry HTTP/1.1     ... it asks for us
    for https         CONNECT discovery.etcd.io:443 HTTP/1.1       ... and from then on it forwards
                                                                   bytes that it can't read

On many networks, a proxy is the only route to the outside. Cluster members are close to each other,
but the discovery registry may be anywhere, so only discovery uses the proxy.

Source: RFC 9112 §3.2.2, RFC 9110 §9.3.6; etcd 3.4 etcdserver/api/v2discovery/discovery.go,
newProxyFunc.

Differs: members connect to each other directly, whereas etcd's members honor the HTTP_PROXY and
HTTPS_PROXY variables. (For discovery, both use only `--discovery-proxy`.)

Left out: a proxy that speaks TLS itself (`https://PROXY`).
"""

from base64 import b64encode
from dataclasses import field
from urllib.parse import unquote, urlsplit

import trio

from learnetcd.errors import UserError
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_HEAD_BYTES = 1 << 14


class ProxyRejectedError(Exception):
    """The proxy rejected the connection. The message contains its response."""


@fast_dataclass(frozen=True, slots=True)
class ForwardProxy:
    """The address of a proxy, and our credentials for it."""

    host: str
    port: int
    headers: dict[str, str] = field(default_factory=dict)
    """Extra headers for each request to it."""

    async def connect_through(self, stream: trio.SocketStream, host: str, port: int) -> None:
        """Turn a connection to the proxy into a tunnel to a server."""
        target = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        lines = [f"CONNECT {target} HTTP/1.1", f"Host: {target}"]
        lines += [f"{name}: {value}" for name, value in self.headers.items()]
        await stream.send_all(("\r\n".join(lines) + "\r\n\r\n").encode("latin-1"))
        first_line = await _read_status_line(stream)
        _version, _, rest = first_line.partition(" ")
        status, _, _reason = rest.partition(" ")
        if status != "200":
            raise ProxyRejectedError(f"the proxy refused to connect to {target}: {first_line!r}")


async def _read_status_line(stream: trio.SocketStream) -> str:
    """Consume the head of a response, and return its first line."""
    head = b""
    while b"\r\n\r\n" not in head:
        chunk = bytes(await stream.receive_some(MAX_HEAD_BYTES))
        head += chunk
        if not chunk or len(head) > MAX_HEAD_BYTES:
            break
    first_line, _, _ = head.partition(b"\r\n")
    return first_line.decode("latin-1")


def parse_proxy_flag(flag: str, text: str) -> ForwardProxy | None:
    """Parse a proxy flag, returning None if it is empty."""
    if not text:
        return None
    url = text if "://" in text else f"http://{text}"
    try:
        parts = urlsplit(url)
        host = parts.hostname
        port = parts.port or 80
    except ValueError:  # the port is not a number
        host = None
    if host is None or parts.scheme != "http":
        raise UserError(f"{flag}: expected a proxy URL such as http://HOST:PORT, not {text!r}.")
    return ForwardProxy(host, port, authorization_header(parts.username, parts.password))


def authorization_header(user: str | None, password: str | None) -> dict[str, str]:
    """Build the authorization header for the credentials in the proxy's URL."""
    if user is None:
        return {}
    user_and_password = f"{unquote(user)}:{unquote(password or '')}".encode()
    return {"Proxy-Authorization": f"Basic {b64encode(user_and_password).decode()}"}
