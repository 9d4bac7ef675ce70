"""The client interface that mirrors and recipes use: hierarchical keys and watches.

    Client(["http://127.0.0.1:2379"])                   supported natively by the v2 API
    v3.Files(v3.Client(["http://127.0.0.1:2379"]))      built on v3 transactions and leases

See `learnetcd.client.client` for a description of each method.
"""

from collections.abc import AsyncIterator
from typing import Protocol

from learnetcd.client.results import Change, Node


class AnyClient(Protocol):
    """A client for a key space that is organized into directories."""

    async def get(self, key: str, *, quorum: bool = False) -> Change:
        """Read a key. Raise `KeyNotFoundError` if it does not exist."""

    async def files(self, directory: str, *, quorum: bool = False) -> tuple[list[Node], int]:
        """List the files under a directory recursively, along with the index of the read."""

    async def now(self) -> int:
        """Return the current index."""

    def watch(self, key: str, *, after: int) -> AsyncIterator[Change]:
        """Iterate over changes to a key and its descendants after the index `after`."""

    async def set(self, key: str, value: str) -> Change:
        """Write a key, overwriting any existing value."""

    async def create(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a key. Raise `KeyExistsError` if it already exists."""

    async def append(self, directory: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a key in a directory that sorts after all previously appended keys."""

    async def swap(
        self, key: str, value: str, *, index: int | None = None, ttl_s: int | None = None
    ) -> Change:
        """Write a key if it was last modified at `index`.

        Otherwise, raise `CompareFailedError` or `KeyNotFoundError`.
        """

    async def refresh(self, key: str, ttl_s: int, *, previous: str | None = None) -> Change:
        """Reset a key's TTL, provided that its value is `previous`, if given."""

    async def delete(
        self,
        key: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        recursive: bool = False,
    ) -> Change:
        """Delete a key, provided that it matches `index` and `previous`, if given."""
