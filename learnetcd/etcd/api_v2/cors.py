"""CORS: which web pages may use the server.

A browser lets a web page's script read responses from another server only if that server allows it
(*cross-origin resource sharing*). The browser first sends an OPTIONS request and looks for these
headers:

    Access-Control-Allow-Origin: http://a.example:8080    or *, for pages from anywhere
    Access-Control-Allow-Methods: POST, GET, OPTIONS, PUT, DELETE

With `--cors`, only the listed origins receive them. This protects browser users rather than the
server, since other programs ignore the headers.

*DNS rebinding* gets around this check: a web page points its own host name at our address, so the
browser treats us as that page's origin. With `--host-whitelist`, the server prevents this by
accepting only requests addressed to a listed host name.

Source: the Fetch standard, §3.2; etcd 3.4 embed/serve.go (accessController); CVE-2018-5702.
"""

from learnetcd.etcd.api_v2.http import Headers, HttpRequest, HttpResponse
from learnetcd.etcd.api_v2.responses import plain_error


def cors_headers(origins: frozenset[str], request: HttpRequest) -> Headers:
    """Return the CORS headers for the request's origin, or none if it is not allowed."""
    if "*" in origins:
        return ALLOW_ALL_HEADERS
    origin = request.headers.get("origin", "")
    return headers_for_origin(origin) if origin in origins else ()


def headers_for_origin(origin: str) -> Headers:
    """The headers for one origin."""
    return (
        ("Access-Control-Allow-Headers", "accept, content-type, authorization"),
        ("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"),
        ("Access-Control-Allow-Origin", origin),
    )


ALLOW_ALL_HEADERS = headers_for_origin("*")


def is_allowed_host(hosts: frozenset[str], request: HttpRequest) -> bool:
    """Whether the request is for a host name on the list."""
    return "*" in hosts or request_host(request) in hosts


def request_host(request: HttpRequest) -> str:
    """The host name in the request, without its port."""
    host = request.headers.get("host", "")
    name, colon, port = host.rpartition(":")
    # In a bracketed IPv6 address such as [::1], the last colon is not a port separator.
    if colon and "]" not in port:
        host = name
    return host.strip("[]")


def misdirected_response(host: str) -> HttpResponse:
    """Reject a request addressed to a host name that is not allowed."""
    # RFC 9110 §15.5.20
    return plain_error(
        421,
        f"The host name {host!a} is not allowed. Start the server with --host-whitelist {host!a}, "
        "or use a name that is already listed.",
    )
