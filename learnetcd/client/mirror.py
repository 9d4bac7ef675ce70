"""Mirrors: a local copy of a directory, kept up to date by a watch.

    async with trio.open_nursery() as nursery:
        backends = await Mirror.of(etcd, "/services/web")
        nursery.start_soon(backends.follow)
        ...
        print(backends.values())      returns immediately, without a request

The mirror reads the directory once and then watches from the index of that read, so no intervening
change is lost. If the watch falls too far behind (`HistoryCompactedError`), the mirror reloads the
directory.

A mirror can be stale, since it is only as current as the last event it received. A member that is
partitioned from the cluster sends no events, so the watch switches to the next member after 10 s of
silence (see `watch`).
"""

from typing import Self

import trio

from learnetcd.client.any_client import AnyClient
from learnetcd.client.failover import retry_through_outage
from learnetcd.client.results import Change, HistoryCompactedError, Node


class Mirror:
    """A local copy of the files in a directory, indexed by key."""

    def __init__(self, client: AnyClient, directory: str) -> None:
        """Create an empty mirror."""
        self.files: dict[str, Node] = {}
        self.etcd_index = 0
        """The etcd index that `files` reflects."""
        self._client = client
        self._directory = directory
        self._changed = trio.Event()

    @classmethod
    async def of(cls, client: AnyClient, directory: str) -> Self:
        """Create a mirror and load the directory's current contents."""
        mirror = cls(client, directory)
        await mirror.read()
        return mirror

    async def read(self, *, quorum: bool = False) -> None:
        """Reload the entire directory."""
        files, self.etcd_index = await self._client.files(self._directory, quorum=quorum)
        self.files = {file.key: file for file in files}
        self._notify()

    async def follow(self) -> None:
        """Apply changes as they arrive, until cancelled."""
        while True:
            try:
                async for change in self._client.watch(self._directory, after=self.etcd_index):
                    await self.apply(change)
            except HistoryCompactedError:
                # A local read might be as stale as the mirror.
                await retry_through_outage(lambda: self.read(quorum=True))

    async def apply(self, change: Change) -> None:
        """Apply one change.

        This lets no other task run. A watch receives a transaction's changes together, so neither
        a reader nor a cancellation can come between them.
        """
        key = change.node.key
        if change.is_removal and key in self.files:  # in v3, /a/b can exist beside /a
            self.files = self.files.copy()  # a reader may be iterating over them
            del self.files[key]
        elif change.is_removal:  # a v2 directory
            self.files = {
                file_key: file
                for file_key, file in self.files.items()
                if not file_key.startswith(f"{key}/")
            }
        elif change.node.value is not None:
            self.files[key] = change.node
        self.etcd_index = change.node.modified_index
        self._notify()

    async def changed(self) -> None:
        """Wait until the mirror next changes."""
        await self._changed.wait()

    def _notify(self) -> None:
        self._changed.set()
        self._changed = trio.Event()

    def values(self) -> list[str]:
        """Return the values of all files, ordered by key."""
        return [self.files[key].value or "" for key in sorted(self.files)]
