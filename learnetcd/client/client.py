"""The client: the requests that a program can send to a cluster.

    await etcd.set("/x", "1")                write the key, also over another value
    await etcd.create("/x", "1", ttl_s=10)   only if there is no such key; else KeyTaken
    await etcd.swap("/x", "2", index=7)      only if it has not changed since index 7; else Changed
    await etcd.delete("/x", index=8)         the same
    await etcd.append("/jobs", "one")        a new key, in order: /jobs/00000000000000000009
    await etcd.get("/x")                     from the store of one member, which may be behind
    await etcd.get("/x", quorum=True)        through the log: the value that the cluster agrees on

Every failure is a `ClientError`; the page `answer` has its kinds.

Source: etcd's Documentation/v2/api.md.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import copy
from typing import Self
from urllib.parse import quote, urlencode, urlsplit

from learnetcd.client.answer import Change, KeyMissing, Node
from learnetcd.client.failover import Members, Transport, require_trio
from learnetcd.client.http_transport import HttpTransport
from learnetcd.client.watch import Watch
from learnetcd.core.store.path import clean
from learnetcd.errors import UserError
from learnetcd.server.http.client import NOTHING_SHOWN
from learnetcd.server.secure.credentials import Credentials

ANSWER_S = 8.0
"""The limit for one answer. A member that can't commit a write says so after 7 s: 5 s and twice the
election timeout."""
TIMEOUT_S = 10.0
"""How long the client goes on trying members while none of them answers."""


class Client:
    """A client of one cluster."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Transport | None = None,
        *,
        timeout_s: float = TIMEOUT_S,
        shown: Credentials = NOTHING_SHOWN,
        patience_s: float | None = None,
    ) -> None:
        """Take the client URLs of members. With several, the client survives the loss of one.

        `http://` may be left out, and one text may hold several URLs, separated by commas.
        `shown`: certificates, user name and password, where the cluster asks for them.
        `patience_s`: old name of `timeout_s`.
        """
        way = transport or HttpTransport(ANSWER_S, shown=shown)
        self._members = Members(
            read_urls(urls), way, timeout_s if patience_s is None else patience_s
        )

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
        """Read a key, or a directory and its nodes; `KeyMissing` if it does not exist."""
        return await self._ask(
            "GET", key, {"recursive": recursive, "sorted": in_order, "quorum": quorum}
        )

    async def files(self, directory: str, *, quorum: bool = False) -> tuple[list[Node], int]:
        """List all files below a directory, sorted by key, with the etcd index of this read."""
        try:
            read = await self.get(directory, recursive=True, in_order=True, quorum=quorum)
        except KeyMissing as missing:
            return [], missing.etcd_index
        return list(read.node.files()), read.etcd_index

    async def now(self) -> int:
        """Read the current etcd index: a watch after it misses no later change."""
        return (await self.get("/")).etcd_index

    def watch(self, key: str, *, after: int, recursive: bool = True) -> Watch:
        """Iterate over the changes of a key, and of all keys below it, after that index."""
        # A quiet watch goes from member to member. Other requests stay at the member that answers.
        return Watch(copy(self._members), address_of(key), after, recursive)

    # -- writing ------------------------------------------------------------------------------

    async def set(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a key, also over another value."""
        return await self._ask("PUT", key, {}, value=value, ttl=ttl_s)

    async def create(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a key that must not exist: if several clients try, one succeeds."""
        return await self._ask("PUT", key, {"prevExist": False}, value=value, ttl=ttl_s)

    async def append(self, directory: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a new key in a directory, greater than all keys that were appended before."""
        return await self._ask("POST", directory, {}, value=value, ttl=ttl_s)

    async def swap(
        self,
        key: str,
        value: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        ttl_s: int | None = None,
    ) -> Change:
        """Write a key if it was last changed at that index, or if it holds that value."""
        condition = {"prevIndex": index, "prevValue": previous}
        return await self._ask("PUT", key, condition, value=value, ttl=ttl_s)

    async def refresh(
        self, key: str, ttl_s: int, *, previous: str | None = None, index: int | None = None
    ) -> Change:
        """Let an existing key live this long from now on; watchers get no event."""
        condition = {"prevExist": True, "prevValue": previous, "prevIndex": index}
        return await self._ask("PUT", key, condition, ttl=ttl_s, refresh=True)

    async def delete(
        self,
        key: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        recursive: bool = False,
    ) -> Change:
        """Remove a key, with or without a condition; or a directory and everything in it."""
        query = {"prevIndex": index, "prevValue": previous, "recursive": recursive}
        return await self._ask("DELETE", key, query)

    async def _ask(
        self, method: str, key: str, query: Mapping[str, object], **form: object
    ) -> Change:
        path = f"{address_of(key)}?{form_of(query, omit_false=method != 'PUT')}"
        return await self._members.ask(method, path, form_of(form).encode())


def read_urls(urls: Sequence[str]) -> list[str]:
    """Split and check the URLs of members; `UserError` if one can't be an address."""
    text = urls if isinstance(urls, str) else ",".join(urls)
    return [read_url(url.strip()) for url in text.split(",")]


def read_url(text: str) -> str:
    """Check one URL, and put `http://` before it if it has no scheme."""
    url = text if "://" in text else f"http://{text}"
    try:
        parts = urlsplit(url)
        is_right = parts.scheme in {"http", "https"} and parts.hostname and parts.port != 0
    except ValueError:  # an impossible port, or a single bracket
        is_right = False
    if not is_right:
        raise UserError(
            f"{text!r} is no address of a member: write one such as 'http://127.0.0.1:2379'."
        )
    return url


def address_of(key: str) -> str:
    """Return the path of a key's page. A server would redirect `/a//b`, so it is cleaned here."""
    return "/v2/keys" + quote(clean(key))


def form_of(fields: Mapping[str, object], *, omit_false: bool = False) -> str:
    """Encode fields for a query or a form, without those that are None."""
    given = {
        name: str(value).lower() if isinstance(value, bool) else value
        for name, value in fields.items()
        if value is not None and not (omit_false and value is False)
    }
    return urlencode(given)
