"""Trying credentials before an attachment uses them, for a user who has given two sets."""

import json
from collections.abc import Sequence
from contextlib import suppress

import trio

from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server.observe.endpoint import OBSERVATION_ERRORS, Endpoint
from learnetcd.etcd.server.observe.gateway import AUTHENTICATE

TIMEOUT_S = 5


def accepts_certificates(urls: Sequence[str], credentials: Credentials) -> bool:
    """Whether any server responds to a client with these certificates."""
    return any(trio.run(_responds, url, credentials) for url in urls)


def accepts_password(urls: Sequence[str], credentials: Credentials) -> bool | None:
    """Whether either API accepts the password; None if no server checks it."""
    for url in urls:
        with suppress(*OBSERVATION_ERRORS):
            verdicts = trio.run(_try_both_apis, url, credentials)
            if verdicts != (None, None):
                return any(verdicts)
    return None


async def _responds(url: str, credentials: Credentials) -> bool:
    # This takes a request, because in TLS 1.3, even a rejected client completes its handshake.
    async with HttpClient(TIMEOUT_S, credentials=credentials.certificates) as client:
        with suppress(NoResponseError):
            await client.request(url, "GET", "/version")
            return True
    return False


async def _try_both_apis(url: str, credentials: Credentials) -> tuple[bool | None, bool | None]:
    async with HttpClient(TIMEOUT_S, credentials=credentials.certificates) as client:
        endpoint = Endpoint(url, client, credentials)
        return await _try_v2(endpoint), await _try_v3(endpoint)


async def _try_v2(endpoint: Endpoint) -> bool | None:
    if await endpoint.get_json("/v2/auth/enable") != {"enabled": True}:
        return None
    headers = endpoint.credentials.headers
    response = await endpoint.client.request(endpoint.url, "GET", "/v2/keys/", headers)
    return response.status == 200


async def _try_v3(endpoint: Endpoint) -> bool | None:
    user = endpoint.credentials
    body = json.dumps({"name": user.username, "password": user.password}).encode()
    response = await endpoint.client.request(endpoint.url, "POST", AUTHENTICATE, {}, body)
    if response.status == 200:
        return True
    return False if b"authentication failed" in response.body else None
