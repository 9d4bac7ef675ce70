"""The v2 client: reading, writing and watching keys.

    await etcd.set("/x", "1")                write the key, overwriting any existing value
    await etcd.create("/x", "1", ttl_s=10)   raises KeyExistsError if the key exists
    await etcd.swap("/x", "2", index=7)      raises CompareFailedError unless its index is 7
    await etcd.delete("/x", index=8)         delete, with the same kind of condition
    await etcd.append("/jobs", "one")        create an in-order key: /jobs/00000000000000000009
    await etcd.get("/x")                     a local read from one member, which may be stale
    await etcd.get("/x", quorum=True)        a linearizable read, through the Raft log

A failed request raises a subclass of `ClientError`. The `results` module describes them.

Source: etcd's Documentation/v2/api.md.
"""

from collections.abc import Mapping, Sequence
from copy import copy
from typing import Self
from urllib.parse import quote, urlencode, urlsplit

from learnetcd.client.failover import Members, Transport, require_trio
from learnetcd.client.http_transport import HttpTransport
from learnetcd.client.results import Change, KeyNotFoundError, Node
from learnetcd.client.watch import Watch
from learnetcd.errors import UserError
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import NO_CREDENTIALS
from learnetcd.etcd.store_v2.path import clean

RESPONSE_TIMEOUT_S = 8.0
"""The timeout for a single response. A member that can't commit a write reports an error after 7 s
(5 s plus twice the election timeout)."""
TIMEOUT_S = 10.0
"""How long the client keeps retrying when no member responds."""


class Client:
    """A client for a single cluster."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Transport | None = None,
        *,
        timeout_s: float = TIMEOUT_S,
        credentials: Credentials = NO_CREDENTIALS,
    ) -> None:
        """Create a client from the members' client URLs. Pass several to enable failover.

        The `http://` prefix is optional, and a string may contain several comma-separated URLs.
        `credentials` holds the certificates, user name and password, if the cluster requires them.
        """
        if transport is None:
            transport = HttpTransport(RESPONSE_TIMEOUT_S, credentials=credentials)
        self._members = Members(parse_urls(urls), transport, timeout_s)

    async def __aenter__(self) -> Self:
        """Return the client."""
        require_trio()
        return self

    async def __aexit__(self, *_: object) -> None:
        """Close all connections."""
        self._members.transport.close()

    # -- reading ------------------------------------------------------------------------------

    async def get(
        self, key: str, *, recursive: bool = False, in_order: bool = False, quorum: bool = False
    ) -> Change:
        """Read a key, or a directory and its children. Raise `KeyNotFoundError` if it is absent."""
        return await self._request(
            "GET", key, {"recursive": recursive, "sorted": in_order, "quorum": quorum}
        )

    async def files(self, directory: str, *, quorum: bool = False) -> tuple[list[Node], int]:
        """Return all files under a directory, sorted by key, and the etcd index of the read."""
        try:
            read = await self.get(directory, recursive=True, in_order=True, quorum=quorum)
        except KeyNotFoundError as missing:
            return [], missing.etcd_index
        return list(read.node.files()), read.etcd_index

    async def now(self) -> int:
        """Return the current etcd index. A watch from this index sees every later change."""
        return (await self.get("/")).etcd_index

    def watch(self, key: str, *, after: int, recursive: bool = True) -> Watch:
        """Iterate over changes after the index `after` to a key and, by default, its subtree."""
        # An idle watch rotates through the members, so it gets its own copy. Other requests stay
        # with the member that last responded.
        return Watch(copy(self._members), key_path(key), after, recursive)

    # -- writing ------------------------------------------------------------------------------

    async def set(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a key, overwriting any existing value."""
        return await self._request("PUT", key, {}, value=value, ttl=ttl_s)

    async def create(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a key, or raise `KeyExistsError` if it exists.

        Only one competing client succeeds.
        """
        return await self._request("PUT", key, {"prevExist": False}, value=value, ttl=ttl_s)

    async def append(self, directory: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a key in a directory that sorts after all previously appended keys."""
        return await self._request("POST", directory, {}, value=value, ttl=ttl_s)

    async def swap(
        self,
        key: str,
        value: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        ttl_s: int | None = None,
    ) -> Change:
        """Compare-and-swap: write a key only if it matches `index` and `previous`, if given."""
        condition = {"prevIndex": index, "prevValue": previous}
        return await self._request("PUT", key, condition, value=value, ttl=ttl_s)

    async def refresh(
        self, key: str, ttl_s: int, *, previous: str | None = None, index: int | None = None
    ) -> Change:
        """Reset the TTL of an existing key without notifying watchers."""
        condition = {"prevExist": True, "prevValue": previous, "prevIndex": index}
        return await self._request("PUT", key, condition, ttl=ttl_s, refresh=True)

    async def delete(
        self,
        key: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        recursive: bool = False,
    ) -> Change:
        """Delete a key, optionally with a condition. With `recursive`, delete a directory."""
        query = {"prevIndex": index, "prevValue": previous, "recursive": recursive}
        return await self._request("DELETE", key, query)

    async def _request(
        self, method: str, key: str, query: Mapping[str, object], **form: object
    ) -> Change:
        """Send a request with `query` in its URL and `form` in its body."""
        if query.get("prevIndex") == 0:  # etcd would take this for no condition at all
            raise UserError("No key has the index 0. To write a key that is absent, use `create`.")
        # False is every flag's default, except in a PUT, where `prevExist=false` is a condition.
        query_string = encode_form(query, omit_false=method != "PUT")
        path = f"{key_path(key)}?{query_string}"
        return await self._members.request(method, path, encode_form(form).encode())


def parse_urls(urls: Sequence[str]) -> list[str]:
    """Split and validate member URLs. Raise `UserError` if any is invalid."""
    text = urls if isinstance(urls, str) else ",".join(urls)
    return [parse_url(url.strip()) for url in text.split(",")]


def parse_url(text: str) -> str:
    """Validate a URL, adding `http://` if it has no scheme."""
    url = text if "://" in text else f"http://{text}"
    try:
        parts = urlsplit(url)
        is_valid = parts.scheme in {"http", "https"} and parts.hostname and parts.port != 0
    except ValueError:  # an impossible port, or a single bracket
        is_valid = False
    if not is_valid:
        raise UserError(
            f"{text!r} is not a member URL. Expected one such as 'http://127.0.0.1:2379'."
        )
    return url


def key_path(key: str) -> str:
    """Return a key's URL path, normalized because the server would redirect `/a//b`."""
    return "/v2/keys" + quote(clean(key))


def encode_form(fields: Mapping[str, object], *, omit_false: bool = False) -> str:
    """URL-encode fields for a query string or form, omitting any that are None."""
    given: dict[str, object] = {}
    for name, value in fields.items():
        if value is None or (omit_false and value is False):
            continue
        given[name] = str(value).lower() if isinstance(value, bool) else value
    return urlencode(given)
