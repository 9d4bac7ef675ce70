"""HTTP requests to the servers of an exercise: a judge's v3 calls, and a learner's `curl`.

    post_v3(url, "kv/put", key=b"x", value=b"1")    a call to the JSON gateway
    fetch(url + "/metrics")                         curl URL

Both are written in Python, so that the exercises need no other program.
"""

from __future__ import annotations

import json
import urllib.error
import urllib.request
from base64 import b64encode
from typing import Any

DIRECT_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
"""Ignores the proxy settings in the environment, because the servers are local."""
TIMEOUT_S = 20


def post_v3(url: str, method: str, **fields: object) -> dict[str, Any]:
    """Call a v3 method. If it is rejected, the response has the field `error`."""
    body = {
        name: b64encode(value).decode() if isinstance(value, bytes) else value
        for name, value in fields.items()
    }
    response: dict[str, Any] = json.loads(fetch(f"{url}/v3/{method}", json.dumps(body).encode()))
    return response


def fetch(url: str, body: bytes | None = None, timeout_s: float = TIMEOUT_S) -> str:
    """Return a response's body, whatever its status is; raise `OSError` if there is none."""
    try:
        with DIRECT_OPENER.open(url, body, timeout=timeout_s) as response:
            content: bytes = response.read()
    except urllib.error.HTTPError as error:
        with error:
            content = error.read()
    return content.decode(errors="replace")
