"""The keys that are listed for an attached etcd: read once, and then updated from its watch.

A range request counts every key, even with a limit, and a recursive v2 request returns them all.
So only a store that is known to be small is ever listed a second time. Of a larger store, the list
keeps the first keys, until those that change take their place.

Source: etcd 3.4 to 3.7 mvcc/index.go (Revisions).
"""

from collections.abc import Iterator
from contextlib import suppress

from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.server.observe.endpoint import Endpoint, Json
from learnetcd.etcd.server.observe.gateway import ALL_KEYS, RANGE, Gateway

MAX_KEYS = 60
KEYS = "/v2/keys/?recursive=true&sorted=true"
V2_REMOVALS = ("delete", "expire", "compareAndDelete")


class KnownKeys:
    """Some of a store's keys."""

    def __init__(self) -> None:
        self._items: dict[str, Json] = {}
        """The next to be dropped comes first."""
        self._is_complete = True

    def _replace_all(self, items: list[Json], *, has_more: bool) -> None:
        self._items = {item["key"]: item for item in reversed(items[:MAX_KEYS])}
        self._is_complete = not has_more and len(items) <= MAX_KEYS

    def _put(self, item: Json) -> None:
        self._items.pop(item["key"], None)
        self._items[item["key"]] = item
        if len(self._items) > MAX_KEYS:
            del self._items[next(iter(self._items))]
            self._is_complete = False


class V3Keys(KnownKeys):
    """The latest versions of some v3 keys."""

    def __init__(self) -> None:
        super().__init__()
        self._revision = 0
        self._listed_at = 0

    def revisions_missed(self, revision: int) -> int:
        """How many revisions lie between the last watch and one that starts after `revision`."""
        return max(revision - self._revision, 0) if self._revision else 0

    async def catch_up(self, gateway: Gateway, revision: int) -> None:
        """Bring the keys up to date for a new watch, which starts after `revision`."""
        if revision == self._revision:
            return
        self._listed_at = 0
        if self._is_complete:
            self._is_complete = False  # first: a request that times out must not be repeated
            with suppress(NoResponseError):
                request = {**ALL_KEYS, "limit": MAX_KEYS, "serializable": True}
                response = await gateway.call(RANGE, request)
                self._replace_all(response.get("kvs", []), has_more=bool(response.get("more")))
                self._revision = self._listed_at = int(response["header"]["revision"])
                return
        for key in list(self._items):
            response = await gateway.read_key(key)
            if response.get("kvs"):
                self._items[key] = response["kvs"][0]
            else:
                del self._items[key]
        self._revision = revision

    def apply(self, event: Json) -> None:
        """Apply a watch event, unless the list already includes it."""
        kv = event["kv"]
        revision = int(kv["mod_revision"])
        if revision <= self._listed_at:
            return
        self._revision = revision
        if event.get("type") == "DELETE":
            self._items.pop(kv["key"], None)
        else:
            self._put(kv)

    def as_response(self) -> Json:
        """The keys in the form of a range response, but unsorted."""
        kvs = list(self._items.values())
        return {"header": {"revision": self._revision}, "kvs": kvs, "more": not self._is_complete}


class V2Keys(KnownKeys):
    """Some nodes of the v2 tree."""

    async def catch_up(self, endpoint: Endpoint) -> None:
        """Bring the keys up to date for a new watch."""
        self._items = {}
        if self._is_complete:
            self._is_complete = False  # first: a request that times out must not be repeated
            with suppress(NoResponseError):
                if tree := await endpoint.get_json(KEYS):
                    self._replace_all(list(flatten(tree["node"])), has_more=False)

    def apply(self, event: Json) -> None:
        """Apply a watch event."""
        node = event["node"]
        path = node["key"]
        if event["action"] in V2_REMOVALS:
            for key in [key for key in self._items if f"{key}/".startswith(f"{path}/")]:
                del self._items[key]
            return
        self._put(node)
        index = node["modifiedIndex"]
        while path := path.rpartition("/")[0]:  # a write creates the missing directories
            created = {"key": path, "dir": True, "createdIndex": index, "modifiedIndex": index}
            self._put(self._items.get(path, created))

    def as_response(self) -> Json:
        """The nodes as if all were in the root, with each directory before its contents."""
        nodes = sorted(self._items.values(), key=lambda node: node["key"].split("/"))
        return {"node": {"nodes": nodes}, "more": not self._is_complete}


def flatten(directory: Json) -> Iterator[Json]:
    """The nodes below a directory, each without its children."""
    for node in directory.get("nodes", []):
        yield {name: value for name, value in node.items() if name != "nodes"}
        yield from flatten(node)
