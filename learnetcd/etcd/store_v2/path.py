"""Paths: how clients name a key.

    greeting    /greeting    //greeting/    /x/../greeting        all name the key /greeting

A key also names its parent directories: `/queue/urgent/7` is in `/queue/urgent`, which is in
`/queue`, which is in the root, `/`. A component that begins with `_` is hidden: `/queue/_lock` does
not appear in a listing of `/queue`, and watchers of `/queue` are not notified when it changes.

Source: etcd 2.3 store/store.go normalizes every path this way (Go's path.Clean after joining "/");
store/watcher_hub.go, isHidden.
"""

from functools import lru_cache

ROOT = "/"

MAX_DEPTH = 200
"""The maximum depth of a key. The limit makes it safe to walk or load a tree recursively."""

MAX_CACHED_LENGTH = 512
"""Longer paths are not cached, which bounds the memory that the cache can hold."""


def clean(path: str) -> str:
    """Normalize a path: make it absolute, resolve `.` and `..`, and drop extra slashes."""
    if len(path) > MAX_CACHED_LENGTH:
        return _clean(path)
    return _clean_cached(path)


@lru_cache(maxsize=4096)  # every member sees the same few keys in request after request
def _clean_cached(path: str) -> str:
    return _clean(path)


def _clean(path: str) -> str:
    names: list[str] = []
    for name in path.split("/"):
        if name == "..":
            del names[-1:]  # the root is its own parent
        elif name not in {"", "."}:
            names.append(name)
    return "/" + "/".join(names)


def split_key(key: str) -> list[str]:
    """Split a key into its components: `/a/b` gives `a` and `b`."""
    return key.split("/")[1:] if key != ROOT else []


def child(directory: str, name: str) -> str:
    """The key of `name` in a directory."""
    return f"/{name}" if directory == ROOT else f"{directory}/{name}"


def is_below(key: str, directory: str) -> bool:
    """Whether a key is inside a directory, at any depth."""
    prefix = ROOT if directory == ROOT else f"{directory}/"
    return key != directory and key.startswith(prefix)


def is_hidden_from(watched: str, key: str) -> bool:
    """Whether any component of `key` below the watched key begins with `_`."""
    below_watched = key if watched == ROOT else key[len(watched) :]
    return "/_" in below_watched
