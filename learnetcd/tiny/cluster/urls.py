"""A member's URLs. The roster compares them as text, so each has only one spelling.

>>> normalize_url("http://Node-1:2380/")
'http://node-1:2380'
>>> address_of(_)
('node-1', 2380)
"""

import re
from contextlib import suppress
from urllib.parse import urlsplit

from ..server import Address

URL = re.compile(r"http://([\w.-]+|\[[\da-f:.]+\]):\d+/?", re.ASCII | re.IGNORECASE)


def normalize_url(text: str) -> str:
    """Spell a URL in the usual way, or raise `ValueError` if nobody could connect to it."""
    if text.startswith("https:"):
        raise ValueError(f"the tiny edition does not support TLS, got {text!r}")
    if URL.fullmatch(text):
        with suppress(ValueError):
            host, port = address_of(text)
            if port and host.encode("idna"):  # which rejects an empty or overlong label
                return format_url(host, port)
    raise ValueError(f"expected http://HOST:PORT, got {text!r}")


def address_of(url: str) -> Address:
    """Split a URL into its host and its port."""
    parts = urlsplit(url)
    return parts.hostname or "", parts.port or 0


def format_url(host: str, port: int) -> str:
    """Reverse `address_of`."""
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
