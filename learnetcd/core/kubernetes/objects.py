"""Short descriptions of stored Kubernetes objects and of changes to them.

    name_of(key, value)       ConfigMap default/hello
    contents(value)           data.greeting=world
    changes(before, after)    spec.replicas: 1 → 3
    writer(after, before)     kubectl-scale

All results are printable, whatever the bytes contain.
"""

from __future__ import annotations

import json
from base64 import b64decode
from collections.abc import Iterable, Iterator
from contextlib import suppress

from learnetcd.core.kubernetes.keys import ObjectName, parse_key
from learnetcd.core.kubernetes.values import Encrypted, Object, decode
from learnetcd.text import printable

MOST_FIELDS = 4
LONGEST_VALUE = 60
LONGEST_NAME = 120
DEEPEST = 8
"""Deeper levels of an object are not shown."""


def name_of(key: bytes, value: bytes) -> str:
    """Name the object that is stored under a key. Empty unless the value is from Kubernetes."""
    found, name = decode(value), parse_key(key)
    if isinstance(found, dict):
        metadata = found["metadata"]
        own = metadata.get("name") or (name.name if name else "")
        name = ObjectName(found["kind"], str(metadata.get("namespace", "")), str(own))
    return shorten(str(name), LONGEST_NAME) if found and name else ""


def contents(value: bytes) -> str:
    """List the main fields of an object, without its metadata."""
    found = decode(value)
    if not isinstance(found, dict):
        return str(found or "")
    fields = (
        f"{path}={text}"
        for path, text in main_fields(found).items()
        if not path.startswith("metadata.")
    )
    return ("not encrypted: " if is_secret(found) else "") + listed(fields)


def changes(before: bytes, after: bytes) -> str:
    """List what an update changed. Empty if the change is outside the decoded fields."""
    old, new = decode(before), decode(after)
    if not isinstance(old, dict) or not isinstance(new, dict):
        return str(new) if isinstance(new, Encrypted) else ""
    was, now = main_fields(old), main_fields(new)
    # The metadata comes last, because it mostly follows from the other changes.
    paths = sorted(now | was, key=lambda path: path.startswith("metadata."))
    return listed(
        f"{path}: {was.get(path, '(none)')} → {now.get(path, '(none)')}"
        for path in paths
        if was.get(path) != now.get(path)
    )


def writer(value: bytes, before: bytes = b"") -> str:
    """Name the program that wrote a value, according to its `managedFields`.

    Their times are in whole seconds, so the previous value is needed to tell apart two programs
    that wrote in the same second. Empty if the write left no trace there.
    """
    old = managed_fields(before)
    entries = [entry for entry in managed_fields(value) if entry not in old]
    latest = max((str(entry.get("time")) for entry in entries), default="")
    names = {str(entry.get("manager", "")) for entry in entries if str(entry.get("time")) == latest}
    return shorten(" or ".join(sorted(names)), LONGEST_NAME)


def summary(value: bytes, before: bytes = b"") -> str:
    """Describe a version and its writer: the contents of the first, the changes of a later one."""
    what = (changes(before, value) or "other fields changed") if before else contents(value)
    who = writer(value, before)
    return f"{what} (by {who})".lstrip() if who else what


def managed_fields(value: bytes) -> list[Object]:
    """Return the entries that record which program owns which fields."""
    found = decode(value)
    entries = found["metadata"].get("managedFields") if isinstance(found, dict) else None
    return [one for one in entries if isinstance(one, dict)] if isinstance(entries, list) else []


def is_secret(found: Object) -> bool:
    """Whether the object is a Secret."""
    return (found["apiVersion"], found["kind"]) == ("v1", "Secret")


def readable(found: Object) -> Object:
    """Return an object without its bookkeeping, and with a Secret's data as etcd stores it."""
    metadata = {name: one for name, one in found["metadata"].items() if name != "managedFields"}
    found = found | {"metadata": metadata}
    if is_secret(found) and isinstance(found.get("data"), dict):
        with suppress(ValueError, TypeError):  # base64 exists only in Kubernetes' JSON
            found["data"] = {
                name: b64decode(text).decode("utf-8", "backslashreplace")
                for name, text in found["data"].items()
            }
    return found


def main_fields(found: Object) -> dict[str, str]:
    """Flatten an object to short values by path."""
    fields = flatten(readable(found))
    return {
        shorten(path, LONGEST_NAME): shorten(text, LONGEST_VALUE)
        for path, text in fields
        if path not in ("apiVersion", "kind")
    }


def flatten(value: object, path: str = "", depth: int = 0) -> Iterator[tuple[str, str]]:
    """Yield each leaf with its path: `("spec.containers[0].image", "nginx")`."""
    if isinstance(value, dict) and depth < DEEPEST:
        for name, item in value.items():
            yield from flatten(item, f"{path}.{name}" if path else name, depth + 1)
    elif isinstance(value, list) and depth < DEEPEST:
        for index, item in enumerate(value):
            yield from flatten(item, f"{path}[{index}]", depth + 1)
    elif isinstance(value, dict | list):
        yield path, "..."
    else:
        yield path, value if isinstance(value, str) and value else json.dumps(value)


def listed(items: Iterable[str]) -> str:
    """Join the first few items, and count the rest."""
    found = list(items)
    more = f" and {len(found) - MOST_FIELDS} more" if len(found) > MOST_FIELDS else ""
    return ", ".join(found[:MOST_FIELDS]) + more


def shorten(text: str, length: int) -> str:
    """Escape and truncate user text."""
    return printable(text[:length]) + ("..." if len(text) > length else "")
