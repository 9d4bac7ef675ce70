"""Parsing a member's peer URLs from a client's JSON request.

    {"peerURLs":["http://10.0.0.2:2380"]}     one URL or more, each a scheme, a host and a port

Source: etcd 3.4 pkg/types/urls.go (NewURLs), etcdserver/api/v2http/client.go (unmarshalRequest).

Differs: the error messages for invalid JSON or an invalid URL in a request to add a member are not
the same as etcd's. We also reject a peer URL with a port above 65535, because no member can be
reached there; etcd accepts it.
"""

import json
import re

from learnetcd.etcd.api_v2.http import HttpRequest

SCHEMES = {"http", "https", "unix", "unixs"}
MAX_PORT = 65535

_URL = re.compile(r"(?:([A-Za-z][A-Za-z0-9+.-]*)://)?([^/?#]*)([^?#]*).*", re.DOTALL)
"""Captures the scheme, the authority (`user@host:port`) and the path."""
_HOST_AND_PORT = re.compile(r"(?:\[[^\[\]]*\]|[^:\[\]\\^`{|}]*):(?P<port>[^:\[\]]*)")
"""`[::1]:2380` or `infra0:2380`."""
_NOT_IN_A_URL = re.compile(r"[\x00-\x20\x7f\ud800-\udfff]|%(?![0-9A-Fa-f]{2})")
"""A space, a control character, a lone surrogate, or a malformed percent escape."""


class BadRequestError(Exception):
    """A malformed request, with the HTTP status to return."""

    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


def parse_peer_urls(request: HttpRequest) -> tuple[str, ...]:
    """Return the validated peer URLs in the request body, sorted."""
    content_type = request.headers.get("content-type", "")
    name, semicolon, _ = content_type.partition(";")
    # etcd's comparison is case-sensitive unless parameters follow the media type.
    if semicolon:
        content_type = name.lower().strip()
    if content_type != "application/json":
        raise BadRequestError(415, f"Bad Content-Type {content_type}, accept application/json")
    urls = peer_urls_field(parse_object(request.body))
    if not urls:
        raise BadRequestError(400, "no valid URLs given")
    return tuple(sorted(map(validate_url, urls)))


def parse_object(body: bytes) -> dict[str, object]:
    """Parse a body as a JSON object. `null` counts as an empty object."""
    text = body.decode("utf-8", "replace")
    try:
        value = json.loads(text)
    except RecursionError:
        raise BadRequestError(400, "exceeded max depth") from None
    except json.JSONDecodeError as error:
        is_truncated = not text[error.pos :].strip() or error.msg.startswith("Unterminated string")
        if is_truncated:
            raise BadRequestError(400, "unexpected end of JSON input") from None
        raise BadRequestError(400, f"invalid character {text[error.pos]!r} in JSON input") from None
    except ValueError as error:  # a number with too many digits for Python
        raise BadRequestError(400, str(error)) from None
    if not isinstance(value, dict | None):
        raise BadRequestError(400, f"expected a JSON object, found {json.dumps(value)[:40]}")
    return value or {}


def peer_urls_field(document: dict[str, object]) -> list[str]:
    """Return the peerURLs list, matching its name case-insensitively."""
    urls: object = None
    for name, value in document.items():
        if name.lower() == "peerurls":
            urls = value
    if urls is None:
        return []
    if not isinstance(urls, list) or not all(isinstance(url, str) for url in urls):
        raise BadRequestError(400, "expected a list of strings in peerURLs")
    return urls


def validate_url(url: str) -> str:
    """Validate and normalize a peer URL."""
    url = url.strip()
    if _NOT_IN_A_URL.search(url):
        raise BadRequestError(400, f"parse {url!r}: invalid character in URL")
    parts = _URL.fullmatch(url)
    assert parts is not None, "everything in the pattern is optional"
    scheme, authority, path = parts.groups()
    if (scheme or "").lower() not in SCHEMES:
        raise BadRequestError(400, f"URL scheme must be http, https, unix, or unixs: {url}")
    _, _, host_and_port = authority.rpartition("@")
    address = _HOST_AND_PORT.fullmatch(host_and_port)
    if not address:
        raise BadRequestError(400, f'URL address does not have the form "host:port": {url}')
    port = address["port"]
    if not is_port(port):
        raise BadRequestError(400, f"parse {url!r}: invalid port {port!r} after host")
    if path:
        raise BadRequestError(400, f"URL must not contain a path: {url}")
    return scheme.lower() + url[len(scheme) :]


def is_port(text: str) -> bool:
    """Whether a port is valid. An empty port means the scheme's default."""
    return re.fullmatch("[0-9]{0,5}", text) is not None and int(text or 0) <= MAX_PORT
