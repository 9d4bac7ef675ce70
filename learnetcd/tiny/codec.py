"""Raft's records and messages as JSON, for the disk and for the network.

>>> encode(raft.HardState(term=2, voted_for="m1"))
b'{"type": "HardState", "term": 2, "voted_for": "m1"}'
>>> decode(_)
HardState(term=2, voted_for='m1')
"""

import json
from dataclasses import is_dataclass
from typing import Any, get_args, get_origin, get_type_hints

from . import raft

TYPES: dict[str, Any] = {name: kind for name, kind in vars(raft).items() if is_dataclass(kind)}


def encode(value: object) -> bytes:
    """Serialize a value as one line, tagging each dataclass with its name."""
    return json.dumps(value, default=lambda v: {"type": type(v).__name__, **vars(v)}).encode()


def decode(data: bytes) -> Any:  # noqa: ANN401 (the data determines the type)
    """Reverse `encode`. Raise `ValueError` if the data is malformed."""
    try:
        return json.loads(data, object_hook=build)
    except (KeyError, TypeError, RecursionError) as error:
        raise ValueError(f"expected a Raft record or message, got {error!r}") from None


def build(fields: dict[str, Any]) -> object:
    """Turn a JSON object into the dataclass that it names."""
    kind = TYPES[fields.pop("type")]
    for name, hint in get_type_hints(kind).items():
        if not conforms(fields[name], hint):
            raise ValueError(f"{kind.__name__}.{name} has the wrong type")
    return kind(**fields)


def conforms(value: object, hint: type) -> bool:
    """Check a value against a type such as `int` or `list[Entry]`."""
    if get_origin(hint) is list:
        return isinstance(value, list) and all(isinstance(item, get_args(hint)) for item in value)
    return isinstance(value, hint)
