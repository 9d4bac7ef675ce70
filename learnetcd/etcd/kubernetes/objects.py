"""Short descriptions of stored Kubernetes objects and of changes to them.

    format_object_name(key, value)   ConfigMap default/hello
    describe_contents(value)         data.greeting=world
    describe_changes(before, after)  spec.replicas: 1 → 3
    writer_name(after, before)       kubectl-scale

All results are printable, whatever the bytes contain.
"""

import json
from base64 import b64decode
from collections.abc import Iterator
from contextlib import suppress

from learnetcd.etcd.kubernetes.keys import ObjectName, parse_key
from learnetcd.etcd.kubernetes.values import Encrypted, Object, decode
from learnetcd.util.text import join_truncated, printable

MAX_FIELDS = 4
MAX_VALUE_LENGTH = 60
MAX_NAME_LENGTH = 120
MAX_DEPTH = 8
"""Deeper levels of an object are not shown."""


def format_object_name(key: bytes, value: bytes) -> str:
    """Name the object that is stored under a key. Empty unless the value is from Kubernetes."""
    obj = decode(value)
    if obj is None:
        return ""
    name = parse_key(key)  # all that is known about an encrypted object
    if isinstance(obj, dict):
        metadata = obj["metadata"]
        name_in_key = name.name if name else ""
        object_name = metadata.get("name") or name_in_key
        name = ObjectName(obj["kind"], str(metadata.get("namespace", "")), str(object_name))
    return shorten(str(name), MAX_NAME_LENGTH) if name else ""


def deployment_replicas(value: bytes) -> str:
    """Return how many replicas a Deployment asks for. Empty for any other value."""
    obj = decode(value)
    if not isinstance(obj, dict) or obj["kind"] != "Deployment":
        return ""
    return flatten_main_fields(obj).get("spec.replicas", "")


def describe_contents(value: bytes) -> str:
    """List the main fields of an object, without its metadata."""
    obj = decode(value)
    if not isinstance(obj, dict):
        return str(obj) if isinstance(obj, Encrypted) else ""
    fields = [
        f"{path}={text}"
        for path, text in flatten_main_fields(obj).items()
        if not path.startswith("metadata.")
    ]
    contents = join_truncated(fields, MAX_FIELDS)
    return f"not encrypted: {contents}" if is_secret(obj) else contents


def describe_changes(before: bytes, after: bytes) -> str:
    """List what an update changed. Empty if the change is outside the decoded fields."""
    old, new = decode(before), decode(after)
    if not isinstance(old, dict) or not isinstance(new, dict):
        return str(new) if isinstance(new, Encrypted) else ""
    old_fields, new_fields = flatten_main_fields(old), flatten_main_fields(new)
    # The metadata comes last, because it mostly follows from the other changes.
    paths = sorted(new_fields | old_fields, key=lambda path: path.startswith("metadata."))
    changes = [
        f"{path}: {old_fields.get(path, '(none)')} → {new_fields.get(path, '(none)')}"
        for path in paths
        if old_fields.get(path) != new_fields.get(path)
    ]
    return join_truncated(changes, MAX_FIELDS)


def writer_name(value: bytes, before: bytes = b"") -> str:
    """Name the program that wrote a value, according to its `managedFields`.

    Their times are in whole seconds, so the previous value is needed to tell apart two programs
    that wrote in the same second. Empty if the write left no trace there.
    """
    old = managed_fields(before)
    entries = [entry for entry in managed_fields(value) if entry not in old]
    latest = max((str(entry.get("time")) for entry in entries), default="")
    names = {str(entry.get("manager", "")) for entry in entries if str(entry.get("time")) == latest}
    return shorten(" or ".join(sorted(names)), MAX_NAME_LENGTH)


def summarize(value: bytes, before: bytes = b"") -> str:
    """Describe a version and its writer: the contents of the first, the changes of a later one."""
    if before:
        description = describe_changes(before, value) or "other fields changed"
    else:
        description = describe_contents(value)
    manager = writer_name(value, before)
    return f"{description} (by {manager})".lstrip() if manager else description


def managed_fields(value: bytes) -> list[Object]:
    """Return the entries that record which program owns which fields."""
    obj = decode(value)
    if not isinstance(obj, dict):
        return []
    entries = obj["metadata"].get("managedFields")
    if not isinstance(entries, list):
        return []
    return [entry for entry in entries if isinstance(entry, dict)]


def is_secret(obj: Object) -> bool:
    """Whether the object is a Secret."""
    return (obj["apiVersion"], obj["kind"]) == ("v1", "Secret")


def to_readable(obj: Object) -> Object:
    """Return an object without its bookkeeping, and with a Secret's data as etcd stores it."""
    metadata = {name: value for name, value in obj["metadata"].items() if name != "managedFields"}
    obj = obj | {"metadata": metadata}
    if is_secret(obj) and isinstance(obj.get("data"), dict):
        with suppress(ValueError, TypeError):  # base64 exists only in Kubernetes' JSON
            obj["data"] = {
                name: b64decode(text).decode("utf-8", "backslashreplace")
                for name, text in obj["data"].items()
            }
    return obj


def flatten_main_fields(obj: Object) -> dict[str, str]:
    """Flatten an object to short values by path."""
    fields = flatten(to_readable(obj))
    return {
        shorten(path, MAX_NAME_LENGTH): shorten(text, MAX_VALUE_LENGTH)
        for path, text in fields
        if path not in ("apiVersion", "kind")
    }


def flatten(value: object, path: str = "", depth: int = 0) -> Iterator[tuple[str, str]]:
    """Yield each leaf with its path: `("spec.containers[0].image", "nginx")`."""
    if isinstance(value, dict) and depth < MAX_DEPTH:
        for name, item in value.items():
            item_path = f"{path}.{name}" if path else name
            yield from flatten(item, item_path, depth + 1)
    elif isinstance(value, list) and depth < MAX_DEPTH:
        for index, item in enumerate(value):
            yield from flatten(item, f"{path}[{index}]", depth + 1)
    elif isinstance(value, dict | list):
        yield path, "..."
    elif isinstance(value, str) and value:
        yield path, value
    else:
        yield path, json.dumps(value)


def shorten(text: str, length: int) -> str:
    """Escape and truncate user text."""
    if len(text) > length:
        return printable(text[:length]) + "..."
    return printable(text)
