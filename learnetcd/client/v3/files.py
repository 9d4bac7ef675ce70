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

One request covers both the file /jobs and the directory /jobs/. A role that may read only one of
them is denied that request, so it is then repeated for each alone.

Source: etcd 3.4 etcdserver/api/v2v3, which emulates the v2 API on the v3 store.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Self

from learnetcd.client.results import (
    ERROR_CLASSES,
    Change,
    Node,
    PermissionDeniedError,
    RequestRejectedError,
)
from learnetcd.client.v3.client import Client
from learnetcd.client.v3.requests import Key, Request, delete, get, put
from learnetcd.client.v3.results import KeyValueResult, LeaseNotFoundError, Pair
from learnetcd.client.v3.watch import Watch
from learnetcd.etcd.store_v2.errors import (
    COMPARE_FAILED,
    KEY_EXISTS,
    KEY_NOT_FOUND,
    MESSAGES,
)
from learnetcd.etcd.store_v2.path import clean
from learnetcd.etcd.wire.rpcpb.kv import Compare


class Files:
    """A client for files in directories; see `learnetcd.client.any_client` for its methods."""

    def __init__(self, client: Client) -> None:
        """Wrap a v3 client."""
        self.client = client

    @classmethod
    def of[Other](cls, client: Client | Other) -> Files | Other:
        """Wrap a v3 client, and return any other as it is, for a program that runs on both APIs."""
        return cls(client) if isinstance(client, Client) else client

    # -- reading ------------------------------------------------------------------------------

    async def get(self, key: str, *, quorum: bool = False) -> Change:
        """Read a file. Raise `KeyNotFoundError` if it does not exist."""
        pair, revision = await self._read(key, quorum)
        return Change("get", to_node(pair), None, revision)

    async def _read(self, key: str, quorum: bool) -> tuple[Pair, int]:
        result = await self.client.get(clean(key), serializable=not quorum)
        if result.pair is None:
            raise v2_error(KEY_NOT_FOUND, key, result.revision)
        return result.pair, result.revision

    async def files(self, directory: str, *, quorum: bool = False) -> tuple[list[Node], int]:
        """Return all files under a directory, sorted by key, and the revision of the read."""
        result = await self._read_all(directory, quorum)
        return [to_node(pair) for pair in result if is_file_in(directory, pair)], result.revision

    async def _read_all(self, directory: str, quorum: bool) -> KeyValueResult:
        for prefix in (clean(directory), prefix_of(directory)):
            with suppress(PermissionDeniedError):
                return await self.client.get(prefix, prefix=True, serializable=not quorum)
        return await self.client.get(clean(directory), serializable=not quorum)

    async def now(self) -> int:
        """Return the current revision."""
        with suppress(PermissionDeniedError):
            return (await self.client.get("/", serializable=True)).revision
        return (await self.client.txn()).revision  # without keys, it needs no permission

    def watch(self, key: str, *, after: int) -> Changes:
        """Iterate over changes to a file or directory tree after the revision `after`."""
        narrower = (
            self.client.watch(prefix_of(key), prefix=True, after=after),
            self.client.watch(clean(key), after=after),
        )
        return Changes(self.client.watch(clean(key), prefix=True, after=after), key, *narrower)

    # -- writing ------------------------------------------------------------------------------

    async def set(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Write a file, overwriting any existing value."""
        result = await self._with_lease(
            ttl_s, lambda lease: self.client.put(clean(key), value, lease=lease, previous=True)
        )
        return change_for_put("set", key, value, result)

    async def create(self, key: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a file. Raise `KeyExistsError` if it already exists."""
        result = await self._put_if(key, value, ttl_s, [Key(clean(key)).version == 0], KEY_EXISTS)
        return change_for_put("create", key, value, result)

    async def append(self, directory: str, value: str, *, ttl_s: int | None = None) -> Change:
        """Create a file in a directory that sorts after all previously appended files."""
        return await self._with_lease(ttl_s, lambda lease: self._append(directory, value, lease))

    async def _append(self, directory: str, value: str, lease: int) -> Change:
        counter = f"{clean(directory)}/"
        while True:
            last = (await self.client.get(counter)).pair
            version = last.version if last else 0
            number = version + 1
            key = f"{counter}{number:020}"  # padded, so that the keys sort by number
            result = await self.client.txn(
                when=[Key(counter).version == version],
                then=[put(counter, ""), put(key, value, lease=lease)],
            )
            if result.succeeded:  # otherwise, another client got there first
                _, file_result = result.results
                return change_for_put("create", key, value, file_result)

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
        result = await self._put_if(key, value, ttl_s, conditions(key, index, previous))
        return change_for_put("compareAndSwap", key, value, result)

    async def refresh(self, key: str, ttl_s: int, *, previous: str | None = None) -> Change:
        """Reset a file's TTL. Watchers are notified only if the file needs a new lease."""
        pair, revision = await self._read(key, quorum=True)
        if previous not in (None, pair.value):
            raise v2_error(COMPARE_FAILED, f"[{previous} != {pair.value}]", revision)
        remaining_s = 0
        if pair.lease:
            try:
                remaining_s = await self.client.lease(pair.lease, ttl_s).renew()
            except LeaseNotFoundError:
                raise v2_error(KEY_NOT_FOUND, key, revision) from None
        if remaining_s < ttl_s:  # a lease's TTL is fixed when it is granted
            return await self.swap(key, pair.value, index=pair.mod_revision, ttl_s=ttl_s)
        return Change("update", to_node(pair), None, revision)

    async def delete(
        self,
        key: str,
        *,
        index: int | None = None,
        previous: str | None = None,
        recursive: bool = False,
    ) -> Change:
        """Delete a file, optionally with a condition. With `recursive`, delete a directory."""
        if recursive and index is None and previous is None:  # as in v2, a condition needs a file
            return await self._delete_all(clean(key))
        request = delete(clean(key), previous=True)
        result = await self._modify_if(key, request, conditions(key, index, previous))
        previous_node = to_node(result.pair) if result.pair else None
        return _change_for_delete(clean(key), result.revision, previous_node)

    async def _delete_all(self, path: str) -> Change:
        delete_below = delete(prefix_of(path), prefix=True)
        try:
            result = await self.client.txn(then=[delete(path), delete_below])
        except PermissionDeniedError:
            result = await self.client.txn(then=[delete_below])
        if not any(deletion.count for deletion in result.results):
            raise v2_error(KEY_NOT_FOUND, path, result.revision)
        return _change_for_delete(path, result.revision)

    async def _with_lease[ResultT](
        self, ttl_s: int | None, write: Callable[[int], Awaitable[ResultT]]
    ) -> ResultT:
        """Write one file with a new lease. If the write fails, the lease simply expires."""
        if ttl_s is None:
            return await write(0)  # no lease
        while True:
            lease = await self.client.grant(ttl_s)
            # A pause or an outage can outlast the lease. The write is then rejected, so repeat it.
            with suppress(LeaseNotFoundError):
                return await write(lease.id)

    async def _put_if(
        self,
        key: str,
        value: str,
        ttl_s: int | None,
        when: list[Compare],
        code: int = COMPARE_FAILED,
    ) -> KeyValueResult:
        async def write(lease: int) -> KeyValueResult:
            request = put(clean(key), value, lease=lease, previous=True)
            return await self._modify_if(key, request, when, code)

        return await self._with_lease(ttl_s, write)

    async def _modify_if(
        self, key: str, request: Request, when: list[Compare], code: int = COMPARE_FAILED
    ) -> KeyValueResult:
        """Modify a file conditionally, raising the equivalent v2 error if a condition fails."""
        result = await self.client.txn(when=when, then=[request], otherwise=[get(clean(key))])
        if result.succeeded:
            return result.results[0]
        if result.results[0].pair is None:
            raise v2_error(KEY_NOT_FOUND, key, result.revision)
        raise v2_error(code, key, result.revision)


class Changes:
    """An async iterator of the changes to a file or directory."""

    def __init__(self, watch: Watch, key: str, *narrower: Watch) -> None:
        """Report a v3 watch's events as v2 changes. If it is denied, try the `narrower` ones."""
        self._narrower = list(narrower)
        self._watch = watch
        self._key = key

    def __aiter__(self) -> Self:
        """Iterate over the changes indefinitely."""
        return self

    async def __anext__(self) -> Change:
        """Wait for the next change."""
        while True:
            try:
                change = await anext(self._watch)
            except PermissionDeniedError:
                if not self._narrower:
                    raise
                self._narrower[0].after = self._watch.after
                self._watch = self._narrower.pop(0)
                continue
            if is_file_in(self._key, change.pair):
                revision = change.pair.mod_revision
                if change.is_removal:
                    return _change_for_delete(change.pair.key, revision)
                return Change("set", to_node(change.pair), None, revision)


def prefix_of(directory: str) -> str:
    """The prefix of the keys under a directory."""
    return f"{clean(directory).rstrip('/')}/"


def is_file_in(directory: str, pair: Pair) -> bool:
    """Whether a key is this file or a file under this directory. Counter keys are excluded."""
    is_inside = pair.key == clean(directory) or pair.key.startswith(prefix_of(directory))
    return is_inside and not pair.key.endswith("/")


def conditions(key: str, index: int | None, previous: str | None) -> list[Compare]:
    """Convert v2 conditions to transaction conditions."""
    file = Key(clean(key))
    compares = [file.version > 0]
    if index is not None:
        compares.append(file.mod_revision == index)
    if previous is not None:
        compares.append(file.value == previous)
    return compares


def to_node(pair: Pair) -> Node:
    """Convert a key-value pair to a v2 node."""
    return Node(pair.key, pair.value, pair.create_revision, pair.mod_revision)


def change_for_put(action: str, key: str, value: str, result: KeyValueResult) -> Change:
    """Build the result of a put from a response that includes the previous pair."""
    previous_node = to_node(result.pair) if result.pair else None
    created = previous_node.created_index if previous_node else result.revision
    node = Node(clean(key), value, created_index=created, modified_index=result.revision)
    return Change(action, node, previous_node, result.revision)


def _change_for_delete(path: str, revision: int, previous_node: Node | None = None) -> Change:
    return Change("delete", Node(path, modified_index=revision), previous_node, revision)


def v2_error(code: int, cause: str, revision: int) -> RequestRejectedError:
    """Build a v2 error."""
    return ERROR_CLASSES[code](code, MESSAGES[code], cause, revision)
