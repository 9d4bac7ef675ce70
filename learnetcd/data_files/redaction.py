"""Hiding secrets in stored values.

A Kubernetes Secret is recognized by its kind. Anything else is recognized by a word in its key, its
field name or its text, or by its format, so a secret with an unremarkable name is not hidden.
"""

from __future__ import annotations

import json
import re
from base64 import b64encode
from functools import lru_cache

from learnetcd.core.kubernetes.objects import is_secret
from learnetcd.core.kubernetes.values import Encrypted, Json, decode

HIDDEN = "(hidden)"

SENSITIVE = re.compile(
    r"secret|passw|passphrase|pwd|token|credential|bearer|(?:private|api|access|client)[ _.-]?key"
    r"|(?:\b|_)pass\b|\.key$"
    r"|\$(?:2[abxy]?|[156y]|argon2\w{1,2})\$"  # a password hash
    r"|eyJ[\w-]{8}"  # a JSON Web Token
    r"|://[^/\s:@]{0,256}:[^/\s@]{1,256}@",  # a URL with a password
    re.IGNORECASE,
)

IDENTIFYING_FIELDS = ("apiVersion", "kind", "name", "namespace", "type", "secretName")
MAX_DEPTH = 32
MAX_SHOWN_BYTES = 64 * 1024
"""No view shows more than this of a plain value, so the rest need not be searched."""


@lru_cache(maxsize=32)  # a picture is drawn again after each key
def redact(key: bytes, value: bytes) -> bytes:
    """Return a value without its secrets. A Kubernetes object remains one, encoded as JSON."""
    obj = decode(value)
    if isinstance(obj, Encrypted) or not value:
        return value
    if obj is None:
        texts = key, value[: MAX_SHOWN_BYTES + 1024]
        is_sensitive = any(SENSITIVE.search(text.decode("latin-1")) for text in texts)
        return HIDDEN.encode() if is_sensitive else value
    redacted = _redact_field(obj, is_sensitive=False, depth=0)
    if is_secret(obj):
        redacted = {name: obj[name] for name in ("apiVersion", "kind", "type") if name in obj} | {
            "metadata": redacted["metadata"] | _hide_all(obj["metadata"], "annotations", HIDDEN),
            **_hide_all(obj, "data", b64encode(HIDDEN.encode()).decode()),
        }
    return json.dumps(redacted).encode()


def _hide_all(parent: Json, name: str, replacement: str) -> Json:
    found = parent.get(name)
    return {name: dict.fromkeys(found, replacement)} if isinstance(found, dict) else {}


def _redact_field(value: Json, *, is_sensitive: bool, depth: int) -> Json:
    if depth > MAX_DEPTH:
        return HIDDEN
    if isinstance(value, list):
        # In a command line, the argument after `--password` is the secret.
        after_flag = [False, *(str(item)[:1] == "-" and _is_sensitive(item) for item in value)]
        return [
            _redact_field(item, is_sensitive=is_sensitive or hides, depth=depth + 1)
            for item, hides in zip(value, after_flag, strict=False)
        ]
    if not isinstance(value, dict):
        is_flag = isinstance(value, bool)
        return HIDDEN if (is_sensitive and not is_flag) or _is_sensitive(value) else value
    redacted = dict(value)
    for name, item in value.items():
        is_identity = name in IDENTIFYING_FIELDS and isinstance(item, str)
        if not is_identity and name != "managedFields":
            label = value.get("name") if name == "value" else name  # as in a container's `env`
            hides = is_sensitive or _is_sensitive(label)
            redacted[name] = _redact_field(item, is_sensitive=hides, depth=depth + 1)
    return redacted


def _is_sensitive(text: Json) -> bool:
    return isinstance(text, str) and SENSITIVE.search(text) is not None
