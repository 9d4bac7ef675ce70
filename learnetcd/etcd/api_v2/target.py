"""Request targets: extracting the path from any form of target.

    target                        path                        outcome
    /v2/keys/a%2Fb                /v2/keys/a/b                routed
    /v2/keys//a/../b              /v2/keys//a/../b            redirected to /v2/keys/b
    http://infra0:2379/version    /version                    routed
    /v2/keys/%zz                  none                        400 Bad Request

A path is decoded before it is normalized, so `%2F` acts as an ordinary slash and cannot be part of
a key's path segment. A request for a path that is not normalized is redirected to the normalized
one.

Paths are decoded as UTF-8. Invalid bytes are preserved (as lone surrogates, using Python's
`surrogateescape`), because etcd accepts arbitrary bytes in a key and returns them unchanged.

Source: RFC 3986 §2.1, §5.2.4; RFC 9112 §3.2 (forms of a target); Go's net/url and the `ServeMux` of
its net/http.
"""

import re
from urllib.parse import quote, unquote_to_bytes

from learnetcd.etcd.api_v2.http import HttpRequest
from learnetcd.etcd.store_v2.path import clean

_PLAIN_PATH = re.compile(r"(?:/[\w-][\w.~-]*+)+/?", re.ASCII)
"""The common case: a path that needs neither decoding nor normalizing."""

_ABSOLUTE_FORM = re.compile(r"https?://[^/]*", re.IGNORECASE)
"""The absolute form, which is meant for proxies but which every server must accept."""

BAD_ESCAPE = re.compile(r"%(?![0-9A-Fa-f]{2})")
"""A percent sign that is not followed by two hexadecimal digits."""

_CONTROL = re.compile(r"[\x00-\x1f\x7f]")
"""Control characters, which are not allowed in a target."""


def parse_paths(request: HttpRequest) -> tuple[str, str] | None:
    """Return the decoded path and its normalized form, or None if the target is malformed."""
    target = request.path
    if request.query and _CONTROL.search(request.query):
        return None
    if _PLAIN_PATH.fullmatch(target):
        return target, target
    if not target.startswith("/"):
        host = _ABSOLUTE_FORM.match(target)
        if host is None:
            return None
        target = target[host.end() :]
    if BAD_ESCAPE.search(target) or _CONTROL.search(target):
        return None
    path = percent_decode(target)
    return path, normalize_path(path)


def percent_decode(text: str) -> str:
    """Decode percent escapes, leaving invalid ones unchanged."""
    return unquote_to_bytes(text.encode("iso-8859-1")).decode("utf-8", "surrogateescape")


def normalize_path(path: str) -> str:
    """Resolve `//`, `.` and `..`, preserving a trailing slash."""
    normalized = clean(path)
    return f"{normalized}/" if path.endswith("/") and normalized != "/" else normalized


def location(path: str, query: str) -> str:
    """Encode a path as a request target and append the query string unchanged."""
    encoded = quote(path.encode("utf-8", "surrogateescape"), safe="/-_.~$&+,:;=@")
    return f"{encoded}?{query}" if query else encoded
