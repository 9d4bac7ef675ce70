"""An adapter that provides the v2 client's files and directories on top of the v3 API.

    etcd = Files(Client(["http://127.0.0.1:2379"]))

    v2                                          v3
    create a key with a 6 s TTL                 grant a lease of 6 s; put the key with it, if its
                                                version is 0
    refresh it                                  keep its lease alive
    swap, if its index is 41                    put, if its mod_revision is 41
    the files of /jobs                          all keys that begin with /jobs/
    append to /jobs                             put /jobs/ and /jobs/00000000000000000007, if the
                                                version of /jobs/ is 6 (it acts as a counter)

This lets mirrors and all of the recipes run on either API, with revisions in place of indexes. The
two APIs have separate key spaces, so a lock taken through one does not exclude a program that uses
the other.

Source: etcd 3.4 etcdserver/api/v2v3, which emulates the v2 API on the v3 store.
"""

from __future__ import annotations

from typing import Self

from learnetcd.client.answer import KINDS, Change, Node, Refused
from learnetcd.client.v3.answer import Answer, LeaseMissing, Pair
from learnetcd.client.v3.client import Client
from learnetcd.client.v3.requests import Key, Request, delete, get, put
from learnetcd.client.v3.watch import Watch
from learnetcd.core.store.errors import (
    COMPARE_FAILED,
    KEY_EXISTS,
    KEY_NOT_FOUND,
    MESSAGES,
)
from learnetcd.core.store.path import clean
from learnetcd.core.wire.rpcpb.kv import Compare


class Files:
    """A client for files in directories; see `learnetcd.client.any_client` for its methods."""

    def __init__(self, client: Client) -> None:
        """Wrap a v3 client."""
        self._client = client

    # -- reading ------------------------------------------------------------------------------

    async def get(self, key: str, *, quorum: bool = False) -> Change:
        """Read a file. Raise `KeyMissing` if it does not exist."""
        pair, revision = await self._read(key, quorum)
        return Change("get", node(pair), None, revision)

    async def _read(self, key: str, quorum: bool) -> tuple[Pair, int]:
        found = await self._client.get(clean(key), serializable=not quorum)
        if found.pair is None:
            raise refusal(KEY_NOT_FOUND, key, found.revision)
        return found.pair, found.revision

    async def files(self, directory: str, *, quorum: bool = False) -> tuple[list[Node], int]:
        """Return all files under a directory, sorted by key, and the revision of the read."""
        found = await self._client.get(clean(directory), prefix=True, serializable=not quorum)
        return [node(pair) for pair in found if is_file_in(directory, pair)], found.revision

    async def now(self) -> int:
        """Return the current revision."""
        return (await self._client.get("/", serializable=True)).revision

    def watch(self, key: str, *, after: int) -> Changes:
        """Iterate over changes to a file or directory tree after the revision `after`."""
        return Changes(self._client.watch(clean(key), prefix=True, after=after), key)

    # -- writing ------------------------------------------------------------------------------

    async def set(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a file, overwriting any existing value."""
        lease = await self._lease(ttl_s)
        done = await self._client.put(clean(key), value, lease=lease, previous=True)
        return written("set", key, value, done)

    async def create(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a file. Raise `KeyTaken` if it already exists."""
        lease = await self._lease(ttl_s)
        request = put(clean(key), value, lease=lease, previous=True)
        done = await self._do(key, request, [Key(clean(key)).version == 0], KEY_EXISTS)
        return written("create", key, value, done)

    async def append(self, directory: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a file in a directory that sorts after all previously appended files."""
        lease = await self._lease(ttl_s)
        counter = f"{clean(directory)}/"
        while True:
            last = (await self._client.get(counter)).pair
            version = last.version if last else 0
            key = f"{counter}{version + 1:020}"
            done = await self._client.txn(
                when=[Key(counter).version == version],
                then=[put(counter, ""), put(key, value, lease=lease)],
            )
            if done:  # otherwise, another client got there first
                return written("create", key, value, done.answers[1])

    async def swap(
        self,
        key: str,
        value: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        ttl_s: int | None = None,
    ) -> Change:
        """Compare-and-swap: write a file only if it matches `index` and `previous`, if given."""
        lease = await self._lease(ttl_s)
        request = put(clean(key), value, lease=lease, previous=True)
        done = await self._do(key, request, conditions(key, index, previous))
        return written("compareAndSwap", key, value, done)

    async def refresh(self, key: str, ttl_s: int, *, previous: str | None = None) -> Change:
        """Reset a file's TTL. Watchers are notified only if the file needs a new lease."""
        pair, revision = await self._read(key, quorum=True)
        if previous not in (None, pair.value):
            raise refusal(COMPARE_FAILED, f"[{previous} != {pair.value}]", revision)
        try:
            lives_s = await self._client.lease(pair.lease, ttl_s).renew() if pair.lease else 0
        except LeaseMissing:
            raise refusal(KEY_NOT_FOUND, key, revision) from None
        if lives_s < ttl_s:  # a lease's TTL is fixed when it is granted
            return await self.swap(key, pair.value, index=pair.mod_revision, ttl_s=ttl_s)
        return Change("update", node(pair), None, revision)

    async def delete(
        self,
        key: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        recursive: bool = False,
    ) -> Change:
        """Delete a file, optionally with a condition. With `recursive`, delete a directory."""
        if recursive:
            return await self._delete_all(clean(key))
        request = delete(clean(key), previous=True)
        done = await self._do(key, request, conditions(key, index, previous))
        was = node(done.pair) if done.pair else None
        return Change("delete", Node(clean(key), None, 0, done.revision), was, done.revision)

    async def _delete_all(self, place: str) -> Change:
        below = f"{place.rstrip('/')}/"
        done = await self._client.txn(then=[delete(place), delete(below, prefix=True)])
        if not any(answer.count for answer in done.answers):
            raise refusal(KEY_NOT_FOUND, place, done.revision)
        return Change("delete", Node(place, None, 0, done.revision), None, done.revision)

    async def _lease(self, ttl_s: int | None) -> int:
        """Grant a lease for one file. If the file is never written, the lease simply expires."""
        return 0 if ttl_s is None else (await self._client.grant(ttl_s)).id

    async def _do(
        self, key: str, request: Request, when: list[Compare], code: int = COMPARE_FAILED
    ) -> Answer:
        """Modify a file conditionally, raising the equivalent v2 error if a condition fails."""
        done = await self._client.txn(when=when, then=[request], otherwise=[get(clean(key))])
        if done:
            return done.answers[0]
        is_there = done.answers[0].pair is not None
        raise refusal(code if is_there else KEY_NOT_FOUND, key, done.revision)


class Changes:
    """An async iterator of the changes to a file or directory."""

    def __init__(self, watch: Watch, key: str) -> None:
        """Wrap a v3 watch, and report its events as v2 changes."""
        self._watch = watch
        self._key = key

    def __aiter__(self) -> Self:
        """Iterate over the changes indefinitely."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change."""
        while True:
            change = await anext(self._watch)
            if is_file_in(self._key, change.pair):
                name, revision = change.pair.key, change.pair.mod_revision
                if change.is_removal:
                    return Change("delete", Node(name, None, 0, revision), None, revision)
                return Change("set", node(change.pair), None, revision)


def is_file_in(directory: str, pair: Pair) -> bool:
    """Whether a key is this file or a file under this directory. Counter keys are excluded."""
    place = clean(directory)
    is_there = pair.key == place or pair.key.startswith(f"{place.rstrip('/')}/")
    return is_there and not pair.key.endswith("/")


def conditions(key: str, index: int | None, previous: str | None) -> list[Compare]:
    """Convert v2 conditions to transaction conditions."""
    file = Key(clean(key))
    wanted = [file.version > 0]
    if index is not None:
        wanted.append(file.mod_revision == index)
    if previous is not None:
        wanted.append(file.value == previous)
    return wanted


def node(pair: Pair) -> Node:
    """Convert a key-value pair to a v2 node."""
    return Node(pair.key, pair.value, pair.create_revision, pair.mod_revision)


def written(action: str, key: str, value: str, done: Answer) -> Change:
    """Build the result of a put from a response that includes the previous pair."""
    was = node(done.pair) if done.pair else None
    created = was.created_index if was else done.revision
    return Change(action, Node(clean(key), value, created, done.revision), was, done.revision)


def refusal(code: int, cause: str, revision: int) -> Refused:
    """Build a v2 error."""
    return KINDS[code](code, MESSAGES[code], cause, revision)
