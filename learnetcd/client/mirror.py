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

from __future__ import annotations

from typing import Self

import trio

from learnetcd.client.any_client import AnyClient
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
        self._changed = trio.Condition()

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
        await self._notify()

    async def follow(self) -> None:
        """Apply changes as they arrive, until cancelled."""
        while True:
            try:
                async for change in self._client.watch(self._directory, after=self.etcd_index):
                    await self.apply(change)
            except HistoryCompactedError:
                await self.read(quorum=True)  # a local read might be as stale as the mirror

    async def apply(self, change: Change) -> None:
        """Apply one change."""
        key = change.node.key
        if change.is_removal:
            self.files = {
                file_key: file
                for file_key, file in self.files.items()
                if file_key != key and not file_key.startswith(f"{key}/")
            }
        elif change.node.value is not None:
            self.files[key] = change.node
        self.etcd_index = change.node.modified_index
        await self._notify()

    async def changed(self) -> None:
        """Wait until the mirror next changes."""
        async with self._changed:
            await self._changed.wait()

    async def _notify(self) -> None:
        async with self._changed:
            self._changed.notify_all()

    def values(self) -> list[str]:
        """Return the values of all files, ordered by key."""
        return [self.files[key].value or "" for key in sorted(self.files)]
