"""Hiding what users have stored.

No list of patterns recognizes every secret, so every value is hidden until the user asks for it. A
key can be a secret too, as in `/sessions/4f9a`, so a hidden key keeps only its top-level folder:

    /registry/pods/shop/web     /registry/pods/(hidden)
    /sessions/4f9a              /sessions/(hidden)
    /ann@example.com/cart       (hidden)
"""

import json
import re
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import cast

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.kubernetes.values import ENCRYPTED, decode
from learnetcd.etcd.store_v3.key_range import end_of_prefix

HIDDEN = "(hidden)"

PLAIN_FOLDER = re.compile(rb"/registry/[a-z][a-z0-9.-]{0,62}/|/?[a-z][a-z_-]{0,15}/")
"""A Kubernetes resource or API group, or a short lowercase word."""


@dataclass(slots=True)
class Redaction:
    """What may be shown."""

    shows_keys: bool = False
    """The names of keys, users and roles."""
    shows_values: bool = False

    def key(self, key: bytes) -> bytes:
        """The key to show."""
        if self.shows_keys:
            return key
        match = PLAIN_FOLDER.match(key)
        folder = match[0] if match else b""
        return key if key == folder else folder + HIDDEN.encode()

    def value(self, key: bytes, value: bytes) -> bytes:
        """The value to show. A Kubernetes object keeps only what its key says about it."""
        if self.shows_values or not value:
            return value
        name = parse_key(self.key(key))
        if name is None or decode(value) is None:
            return HIDDEN.encode()
        if encrypted := ENCRYPTED.match(value):
            return encrypted[0]  # only the prefix that names the encryption provider
        metadata = {"namespace": name.namespace, "name": name.name}
        return json.dumps({"apiVersion": HIDDEN, "kind": name.kind, "metadata": metadata}).encode()

    def request[Part](self, part: Part) -> Part:
        """Return a redacted copy of a v3 request or, recursively, of any part of one."""
        if isinstance(part, tuple):
            return cast(Part, tuple(map(self.request, part)))
        if isinstance(part, str) and not self.shows_keys:  # such as the name of a user or role
            return cast(Part, HIDDEN)
        if not is_dataclass(part) or isinstance(part, type):
            return part
        old = {field.name: getattr(part, field.name) for field in fields(part)}
        new = {name: self.request(item) for name, item in old.items()}
        if "key" in old:
            new["key"] = self.key(old["key"])
        if old.get("value"):
            new["value"] = self.value(old["key"], old["value"])
        end = old.get("range_end")
        if end and end != b"\0":  # a zero byte means no upper bound, which reveals nothing
            # Keep a prefix recognizable as one, so that the request is still described that way.
            is_prefix = end == end_of_prefix(old["key"])
            new["range_end"] = end_of_prefix(new["key"]) if is_prefix else self.key(end)
        return replace(part, **new)


def without_credentials(url: str) -> str:
    """A URL without its user name and password, which etcd accepts in a peer URL."""
    return re.sub(r"(?s)//.*@", f"//{HIDDEN}@", url)
