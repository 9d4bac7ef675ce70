"""Decodes a recording's JSON, which may have been edited. A `ValueError` names the wrong field."""

import json
from functools import cache
from typing import Any, Literal, get_args, get_origin, get_type_hints

from learnetcd.tiny.v3 import api

type_hints = cache(get_type_hints)


def decode_checked(text: Any, expected: object, name: str) -> Any:  # noqa: ANN401 (`expected`)
    """Like `api.decode`, but check the type of the value, and of each field in it."""

    def build_tagged(values: dict[str, Any]) -> object:
        tag = values.pop("type", None)
        if not isinstance(tag, str) or tag not in api.TYPES:
            raise ValueError(f"`type` is {tag!r:.40}, but must name a class of v3/api.py")
        return build(api.TYPES[tag], values)

    check(text, str, name)
    value = json.loads(text, object_hook=build_tagged)
    check(value, expected, name)
    return value


def build(kind: Any, values: dict[str, Any]) -> Any:  # noqa: ANN401 (a dataclass, and an instance)
    """Create a dataclass from its fields."""
    hints = type_hints(kind)
    for name, value in values.items():
        if name not in hints:
            raise ValueError(f"a {kind.__name__} has no field {name!r:.40}")
        check(value, hints[name], f"{kind.__name__}.{name}")
    try:
        return kind(**values)
    except TypeError as error:  # it names the missing fields
        raise ValueError(error) from None


def check(value: object, hint: object, name: str) -> None:
    """Raise `ValueError` unless a value has a type."""
    if not _conforms(value, hint):
        expected = hint.__name__ if isinstance(hint, type) else str(hint)
        expected = expected.replace(f"{api.__name__}.", "").removeprefix("typing.")
        raise ValueError(f"`{name}` is {value!r:.40}, but must be {expected}")


def _conforms(value: object, hint: object) -> bool:
    parts = get_args(hint)
    if get_origin(hint) is Literal:
        return value in parts
    if get_origin(hint) is list:
        return isinstance(value, list) and all(_conforms(item, parts[0]) for item in value)
    return any(type(value) is option for option in parts or [hint])
