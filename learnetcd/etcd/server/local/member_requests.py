"""Blocking HTTP requests to local members, which need no other program.

post_v3(url, "kv/put", key=b"x", value=b"1")    a call to the JSON gateway
try_v2(url + "/v2/keys/x", value="1")           a write, or {} if the member is down
fetch(url + "/metrics")                         curl URL
"""

import json
import urllib.error
import urllib.request
from base64 import b64encode
from http.client import HTTPException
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


def try_v2(url: str, value: str | None = None, timeout_s: float = TIMEOUT_S) -> dict[str, Any]:
    """GET a URL, or PUT a value to it. Return the response's JSON, or {} if there is none."""
    try:
        return dict(json.loads(fetch(v2_request(url, value), timeout_s=timeout_s)))
    except OSError, HTTPException, ValueError:
        return {}


def v2_request(url: str, value: str | None) -> urllib.request.Request:
    """A GET, or with a value a PUT."""
    if value is None:
        return urllib.request.Request(url)
    return urllib.request.Request(url, data=f"value={value}".encode(), method="PUT")


def is_leader(url: str) -> bool:
    """Whether a member of the full edition, or of etcd, believes that it is the leader."""
    return try_v2(f"{url}/v2/stats/self", timeout_s=5).get("state") == "StateLeader"


def fetch(
    url: str | urllib.request.Request, body: bytes | None = None, timeout_s: float = TIMEOUT_S
) -> str:
    """Return a response's body, whatever its status is; raise `OSError` if there is none."""
    try:
        with DIRECT_OPENER.open(url, body, timeout=timeout_s) as response:
            content: bytes = response.read()
    except urllib.error.HTTPError as error:
        with error:
            content = error.read()
    return content.decode(errors="replace")
