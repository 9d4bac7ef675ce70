"""The JSON of etcd's gateway, as the recorded cases have it: from and to our messages.

`b64:TEXT` stands for the base64 of TEXT, and revisions count from the start of a case (`@+2`).
Without a `base` it is the gateway's own form.
"""

import base64
from enum import IntEnum

from learnetcd.etcd.wire.proto3 import (
    BOOL,
    BYTES,
    STRING,
    UINT32,
    Message,
    Presence,
    field_specs_of,
)

REVISIONS = {"revision", "create_revision", "mod_revision", "compact_revision"}


def parse_message(kind, fields):
    """The message that some JSON stands for."""
    values = {}
    for row in field_specs_of(kind):
        if row.name in fields:
            raw = fields[row.name]
            if row.presence is Presence.REPEATED:
                values[row.name] = tuple(parse_value(row.type, item) for item in raw)
            else:
                values[row.name] = parse_value(row.type, raw)
    return kind(**values)


def parse_value(kind, raw):
    if isinstance(kind, type) and issubclass(kind, Message):
        return parse_message(kind, raw)
    if isinstance(kind, type) and issubclass(kind, IntEnum):
        return kind[raw] if isinstance(raw, str) else kind(raw)
    if kind is BYTES:
        text = raw.removeprefix("b64:")
        return base64.b64decode(raw) if text == raw else text.encode()
    return raw if kind in {BOOL, STRING} else int(raw)


def to_gateway_json(proto_message, base=None):
    """What the gateway would write: nothing that is 0, and 64-bit numbers as text."""
    result = {}
    for row in field_specs_of(type(proto_message)):
        field_value = getattr(proto_message, row.name)
        if field_value is None or (row.presence is not Presence.UNION and not field_value):
            continue
        if row.presence is Presence.REPEATED:
            result[row.name] = [json_value(row, item, base) for item in field_value]
        else:
            result[row.name] = json_value(row, field_value, base)
    return result


def json_value(row, field_value, base):
    if isinstance(field_value, Message):
        return to_gateway_json(field_value, base)
    if isinstance(field_value, IntEnum):
        return field_value.name
    if isinstance(field_value, bytes) and base is None:
        return base64.b64encode(field_value).decode()
    if isinstance(field_value, bytes):
        text = field_value.decode("utf-8", "replace")
        readable = text.isprintable() and text.encode() == field_value
        return f"b64:{text}" if readable else base64.b64encode(field_value).decode()
    if row.name in REVISIONS and base is not None:
        return f"@{field_value - base:+}"
    return field_value if row.type in {BOOL, STRING, UINT32} else str(field_value)
