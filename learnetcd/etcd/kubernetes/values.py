r"""The three formats in which kube-apiserver stores an object.

    k8s\0...                     protobuf, for built-in kinds: an envelope with the type and object
    {"apiVersion": ...           JSON, for custom resources
    k8s:enc:aescbc:v1:key1:...   encrypted at rest: only the provider and the key's name are visible

`decode` returns a dictionary in the form of `kubectl get -o json`. Of a protobuf value, it contains
only the fields in `schema`.

    >>> hello = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "hello"}}
    >>> encode(hello)[:4], decode(encode(hello)) == hello, decode(b"anything else")
    (b'k8s\x00', True, None)

Source: k8s.io/apimachinery pkg/runtime/serializer/protobuf; k8s.io/apiserver pkg/storage/value.
"""

import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator
from typing import Any, NamedTuple, TypeAlias

from learnetcd.etcd.kubernetes.schema import SCHEMAS, ListOf, MapOf, Scalar, Schema, Type, schema_of
from learnetcd.etcd.store_v2 import timestamp
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.etcd.wire import varint
from learnetcd.etcd.wire.protobuf import LENGTH_DELIMITED, VARINT

Json: TypeAlias = Any
Object: TypeAlias = dict[str, Json]
"""Has at least the strings `apiVersion` and `kind`, and the dictionary `metadata`."""

MAGIC = b"k8s\0"
ENCRYPTED = re.compile(rb"k8s:enc:(\w{1,32}):v\d:([ -9;-~]{1,253}):")
"""Captures the provider and the key's name, which is printable ASCII without a colon."""
TYPE_META: Schema = {1: ("apiVersion", Scalar.STRING), 2: ("kind", Scalar.STRING)}
NUMBERS = (Scalar.BOOL, Scalar.INT, Scalar.OPTIONAL_INT)
MAX_TIMESTAMP_S = 253_402_300_799
"""The end of the year 9999."""

# The field numbers of the messages that wrap other values.
ENVELOPE_TYPE, ENVELOPE_OBJECT = 1, 2
MAP_KEY, MAP_VALUE = 1, 2
RAW_JSON = 1
TIMESTAMP: Schema = {1: ("seconds", Scalar.OPTIONAL_INT), 2: ("nanos", Scalar.INT)}


class Encrypted(NamedTuple):
    """A value that kube-apiserver encrypted before it stored it."""

    provider: str
    key_name: str

    def __str__(self) -> str:
        """`encrypted with aescbc, key key1`."""
        return f"encrypted with {self.provider}, key {self.key_name}"


# --- decoding -------------------------------------------------------------------------------------


def decode(value: bytes) -> Object | Encrypted | None:
    """Decode a stored value. Return None if it is malformed or not from Kubernetes."""
    if match := ENCRYPTED.match(value):
        return Encrypted(match[1].decode(), match[2].decode())
    try:
        if value.startswith(MAGIC):
            obj = read_envelope(value[len(MAGIC) :])
        elif value.startswith(b"{") and b'"apiVersion"' in value:
            obj = json.loads(value)
        else:
            return None
    except ValueError, RecursionError:
        return None
    required = {"apiVersion": str, "kind": str, "metadata": dict}
    is_object = all(isinstance(obj.get(name), kind) for name, kind in required.items())
    return obj if is_object and obj["kind"] else None


def read_envelope(data: bytes) -> Object:
    """Decode the type, and then the object with that type's schema."""
    envelope = dict(iter_fields(data))
    obj: Object = read_value(TYPE_META, envelope.get(ENVELOPE_TYPE, b""))
    schema = schema_of(obj.get("apiVersion", ""), obj.get("kind", ""))
    obj["metadata"] = {}
    obj.update(read_value(schema, envelope.get(ENVELOPE_OBJECT, b"")))
    return obj


def iter_fields(data: int | bytes) -> Iterator[tuple[int, int | bytes]]:
    """Yield the number and the content of each field of a protobuf message."""
    if isinstance(data, int):
        raise ValueError("expected a message, found a number")
    offset = 0
    while offset < len(data):
        tag, offset = varint.read(data, offset, len(data))
        number, wire_type = divmod(tag, 8)  # the lowest three bits are the wire type
        value_or_length, offset = varint.read(data, offset, len(data))
        end = offset + value_or_length
        if wire_type == VARINT:
            yield number, value_or_length
        elif wire_type == LENGTH_DELIMITED and end <= len(data):
            yield number, data[offset:end]
            offset = end
        else:
            raise ValueError(f"field {number} is truncated or has an unexpected wire type")


def read_value(kind: Type, data: int | bytes) -> Json:
    """Decode one value. Empty fields are stored, but left out here as they are in JSON."""
    if isinstance(kind, Scalar):
        return read_scalar(kind, data)
    assert isinstance(kind, dict), "lists and maps are read item by item"
    obj: Object = {}
    for number, content in iter_fields(data):
        if number not in kind:
            continue
        name, field = kind[number]
        if isinstance(field, ListOf):
            obj.setdefault(name, []).append(read_value(field.item, content))
        elif isinstance(field, MapOf):
            pair = dict(iter_fields(content))
            key = read_value(Scalar.STRING, pair.get(MAP_KEY, b""))
            obj.setdefault(name, {})[key] = read_value(field.item, pair.get(MAP_VALUE, b""))
        elif (value := read_value(field, content)) or field is Scalar.OPTIONAL_INT:
            obj[name] = value
    return obj


def read_scalar(kind: Scalar, data: int | bytes) -> object:
    """Convert a field's content to its JSON form."""
    match kind, data:
        case Scalar.STRING, bytes(text):
            return text.decode("utf-8", "backslashreplace")
        case Scalar.BYTES, bytes(content):
            return b64encode(content).decode()
        case Scalar.BOOL, int(number):
            return bool(number)
        case Scalar.INT | Scalar.OPTIONAL_INT, int(number):
            sign_bit = number >> 63  # negative numbers are in 64-bit two's complement
            return number - (sign_bit << 64)
        case Scalar.JSON, bytes():
            wrapper = dict(iter_fields(data))
            return json.loads(read_value(Scalar.STRING, wrapper.get(RAW_JSON, b"null")))
        case Scalar.TIME, bytes(content):
            return _read_time(content)
    raise ValueError(f"a field of type {kind.name} has the wrong wire type")


def _read_time(data: bytes) -> str | None:
    """Format a timestamp, or return None if it is unset or out of range."""
    time = read_value(TIMESTAMP, data)
    if "seconds" not in time:
        return None
    seconds = time["seconds"]
    nanoseconds = time.get("nanos", 0)
    if 0 <= seconds <= MAX_TIMESTAMP_S and 0 <= nanoseconds < SECOND_NS:
        return timestamp.format_ns(seconds * SECOND_NS + nanoseconds)
    return None


# --- encoding -------------------------------------------------------------------------------------


def encode(obj: Object) -> bytes:
    """Encode an object: as protobuf if its kind has a schema, otherwise as JSON.

    Raise `ValueError` for a field that the schema does not have.
    """
    api_version, kind = obj["apiVersion"], obj["kind"]
    if (api_version, kind) not in SCHEMAS:
        return json.dumps(obj, sort_keys=True, separators=(",", ":")).encode() + b"\n"
    body = {name: value for name, value in obj.items() if name not in ("apiVersion", "kind")}
    type_meta = write_field(ENVELOPE_TYPE, TYPE_META, {"apiVersion": api_version, "kind": kind})
    return MAGIC + type_meta + write_field(ENVELOPE_OBJECT, schema_of(api_version, kind), body)


def write_field(number: int, kind: Type, value: Json) -> bytes:
    """Encode one field with its tag."""
    if isinstance(kind, ListOf):
        return b"".join(write_field(number, kind.item, item) for item in value)
    if isinstance(kind, MapOf):
        pair: Schema = {MAP_KEY: ("key", Scalar.STRING), MAP_VALUE: ("value", kind.item)}
        entries = [{"key": key, "value": value[key]} for key in sorted(value)]
        return b"".join(write_field(number, pair, entry) for entry in entries)
    if kind in NUMBERS:
        unsigned = value % (1 << 64)
        return varint.write(number << 3 | VARINT) + varint.write(unsigned)
    content = write_content(kind, value)
    return varint.write(number << 3 | LENGTH_DELIMITED) + varint.write(len(content)) + content


def write_content(kind: Scalar | Schema, value: Json) -> bytes:
    """Encode the content of a length-delimited field."""
    if isinstance(kind, dict):
        if unknown := sorted(set(value) - {name for name, _ in kind.values()}):
            known = ", ".join(name for name, _ in kind.values())
            raise ValueError(f"Can't encode the field {unknown[0]!r}. Expected one of: {known}.")
        return b"".join(
            write_field(number, field, value[name])
            for number, (name, field) in kind.items()
            if value.get(name) is not None
        )
    if kind is Scalar.TIME:
        seconds, nanoseconds = divmod(timestamp.parse_ns(value), SECOND_NS)
        return write_content(TIMESTAMP, {"seconds": seconds, "nanos": nanoseconds})
    if kind is Scalar.JSON:
        return write_field(RAW_JSON, Scalar.STRING, json.dumps(value, separators=(",", ":")))
    return b64decode(value) if kind is Scalar.BYTES else str(value).encode()
