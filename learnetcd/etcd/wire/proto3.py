r"""v3 API messages: dataclasses whose fields carry their protobuf field numbers.

    @fast_dataclass(frozen=True, slots=True)
    class Compare(Message):
        target: CompareTarget = field(2, CompareTarget)
        key: bytes = field(3, BYTES)
        version: int | None = union(4, INT64)

    Compare(key=b"a", version=0).encode()       1a 01 61  20 00

The class doubles as the schema, because each field declares its number and type. A message's
encoder and decoder are generated from the class on first use.

The API is defined in proto3, whereas etcd's file formats use proto2, so the rules differ from those
in `protobuf`:

**Default values are omitted.** These are 0, false, an empty string, and an enum's first value. An
absent nested message is None. At most one field of a union (a `oneof`) is set, and that field is
encoded even if it is 0.

**Decoding is lenient**, because other client versions send different fields. Unknown fields are
skipped, fields may come in any order, the last occurrence of a field wins, and an unknown enum
value is kept as a number. Only input that cannot be parsed at all raises `MalformedMessageError`.

Differs: if a protobuf field that holds a message occurs twice, the last occurrence wins. etcd would
merge the two, but clients never send both.

Source: the Protocol Buffers encoding guide; etcd 3.4 etcdserverpb/rpc.pb.go.
"""

import dataclasses
import sys
from collections.abc import Callable, Iterator
from enum import Enum, IntEnum
from typing import Any, Self, overload

from learnetcd.etcd.wire import varint
from learnetcd.etcd.wire.protobuf import LENGTH_DELIMITED, VARINT, MalformedMessageError
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_NESTING = 300
"""The maximum nesting depth. It allows for 128 nested transactions, the most that etcd accepts."""

# --- declaring fields ---------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Scalar[Value]:
    """A type other than a message or enum. Its two expressions are used in generated code."""

    name: str
    wire_type: int
    zero: Value
    read: str
    """An expression that converts `number` or `content` to a Python value."""
    write: str = "value"
    """An expression that converts `value` to a number below 2^64, or to bytes."""


MAX_UINT64 = (1 << 64) - 1

BYTES = Scalar("bytes", LENGTH_DELIMITED, b"", "content")
# surrogateescape: a client may send arbitrary bytes as text, and they must round-trip.
STRING = Scalar(
    "string",
    LENGTH_DELIMITED,
    "",
    "content.decode('utf-8', 'surrogateescape')",
    "value.encode('utf-8', 'surrogateescape')",
)
BOOL = Scalar("bool", VARINT, False, "number != 0")
UINT64 = Scalar("uint64", VARINT, 0, "number")
UINT32 = Scalar("uint32", VARINT, 0, "number & 0xffffffff")
# A negative number is encoded in two's complement, so it takes all ten bytes.
INT64 = Scalar("int64", VARINT, 0, "number - (number >> 63 << 64)", f"value & {MAX_UINT64}")


class Presence(Enum):
    """How many times a field may occur."""

    ONCE = 1
    UNION = "|"
    """At most one field of the message's union is set; the others are None."""
    REPEATED = "*"
    """A tuple."""


@fast_dataclass(frozen=True, slots=True)
class Row:
    """The description of one field of a message."""

    number: int
    name: str
    type: Scalar[Any] | type[IntEnum] | type[Message]
    presence: Presence


def declare_field(number: int, kind: object, presence: Presence, default: object) -> Any:  # noqa: ANN401
    """Create a dataclass field whose metadata holds its number, type and presence."""
    return dataclasses.field(default=default, metadata={"row": (number, kind, presence)})


@overload
def field[Value](number: int, kind: Scalar[Value]) -> Value: ...
@overload
def field[EnumT: IntEnum](number: int, kind: type[EnumT]) -> EnumT: ...
@overload
def field[MessageT: "Message"](number: int, kind: type[MessageT]) -> MessageT | None: ...
def field(number: int, kind: Any) -> Any:
    """Declare a field. Its default is the type's zero value, or None for a message."""
    if isinstance(kind, Scalar):
        return declare_field(number, kind, Presence.ONCE, kind.zero)
    default = kind(0) if issubclass(kind, IntEnum) else None
    return declare_field(number, kind, Presence.ONCE, default)


@overload
def union[Value](number: int, kind: Scalar[Value]) -> Value | None: ...
@overload
def union[MessageT: "Message"](number: int, kind: type[MessageT]) -> MessageT | None: ...
@overload
def union(number: int, kind: str) -> Any: ...  # noqa: ANN401
def union(number: int, kind: Any) -> Any:
    """Declare a field of the union. Refer to a message that is defined later by its name."""
    return declare_field(number, kind, Presence.UNION, None)


@overload
def repeated[Value](number: int, kind: Scalar[Value]) -> tuple[Value, ...]: ...
@overload
def repeated[Value](number: int, kind: type[Value]) -> tuple[Value, ...]: ...
def repeated(number: int, kind: Any) -> Any:
    """Declare a field that may occur any number of times."""
    return declare_field(number, kind, Presence.REPEATED, ())


def field_specs_of(message: type[Message]) -> Iterator[Row]:
    """Yield a message's fields in encoding order."""
    for dataclass_field in dataclasses.fields(message):  # type: ignore[arg-type]  # always a dataclass
        number, kind, presence = dataclass_field.metadata["row"]
        if isinstance(kind, str):
            kind = getattr(sys.modules[message.__module__], kind)
        yield Row(number, dataclass_field.name, kind, presence)


# --- messages -----------------------------------------------------------------------------------


class Message:
    """A frozen dataclass whose fields are declared with `field`, `union` and `repeated`."""

    __slots__ = ()

    def encode(self) -> bytes:
        """Encode the message."""
        return CODECS[type(self)].write(self)

    @classmethod
    def decode(cls, data: bytes) -> Self:
        """Decode a message, or raise `MalformedMessageError`."""
        try:
            message: Self = CODECS[cls].read(data, 0, len(data), 0)
        except IndexError:  # the generated code does not check bounds before it reads a byte
            reason = "the data ends inside a field"
            raise MalformedMessageError(cls.__name__, len(data), reason) from None
        except FieldDecodeError as error:
            raise MalformedMessageError(cls.__name__, error.offset, error.reason) from None
        return message


class FieldDecodeError(ValueError):
    """The offset and cause of a decoding error. `Message.decode` adds the message's name."""

    def __init__(self, offset: int, reason: str) -> None:
        super().__init__(offset, reason)
        self.offset = offset
        self.reason = reason


class Codec:
    """The encoder and decoder for one class, generated when either is first called.

    Because generation is lazy, a program that reads a single key does not pay for the other ninety
    messages, and messages can be mutually recursive, as transactions are.
    """

    __slots__ = ("message", "read", "rows", "write")

    def __init__(self, message: type[Message]) -> None:
        self.message = message
        self.rows = tuple(field_specs_of(message))
        self.read: Callable[[bytes, int, int, int], Any] = self.generate_and_read
        """Called with the data, the start and end offsets, and the nesting depth."""
        self.write: Callable[[Any], bytes] = self.generate_and_write

    def generate_and_read(self, data: bytes, at: int, end: int, depth: int) -> Any:  # noqa: ANN401
        """Generate the functions, then decode."""
        self.generate()
        return self.read(data, at, end, depth)

    def generate_and_write(self, message: Message) -> bytes:
        """Generate the functions, then encode."""
        self.generate()
        return self.write(message)

    def generate(self) -> None:
        """Generate the functions from the field table, and replace `read` and `write` with them."""
        namespace: dict[str, Any] = {
            "message_class": self.message,
            "read_varint": read_varint,
            "skip_field": skip_field,
            "varint": varint.write,
            "FieldDecodeError": FieldDecodeError,
        }
        for row in self.rows:
            if isinstance(row.type, Scalar):
                continue
            if issubclass(row.type, IntEnum):
                namespace[f"names{row.number}"] = {int(member): member for member in row.type}
            else:
                namespace[f"codec{row.number}"] = CODECS[row.type]
        lines = [*generate_reader_code(self.rows), *generate_writer_code(self.rows)]
        exec("\n".join(lines), namespace)  # the source is generated from our own tables
        self.read = namespace["read"]
        self.write = namespace["write"]


class Codecs(dict[type[Message], Codec]):
    """The codec for each message class, created on demand."""

    def __missing__(self, message: type[Message]) -> Codec:
        self[message] = codec = Codec(message)
        return codec


CODECS = Codecs()

# --- reading ------------------------------------------------------------------------------------


def read_varint(data: bytes, at: int) -> tuple[int, int]:
    """Decode a varint, even if it is not in its shortest form. Return it and its end offset."""
    number = shift = 0
    for offset in range(at, at + varint.MAX_BYTES):
        byte = data[offset]
        if byte < 0x80:
            return (number | byte << shift) & MAX_UINT64, offset + 1
        number |= (byte & 0x7F) << shift
        shift += 7
    raise FieldDecodeError(offset, "a varint is longer than ten bytes")


def skip_field(data: bytes, key: int, at: int) -> int:
    """Return the offset after the value at `at`, whose wire type is in the low 3 bits of `key`."""
    groups = 0
    while True:
        match key & 7:
            case 0:  # a varint
                _, at = read_varint(data, at)
            case 1:  # 64 bits
                at += 8
            case 2:  # length-delimited
                length, at = read_varint(data, at)
                at += length
            case 3:  # the start of a group
                groups += 1
            case 4 if groups:  # the end of a group
                groups -= 1
            case 5:  # 32 bits
                at += 4
            case other:
                raise FieldDecodeError(at, f"invalid wire type {other}")
        if not groups:
            return at
        key, at = read_varint(data, at)


def generate_reader_code(table: tuple[Row, ...]) -> Iterator[str]:
    """Generate a message's decoder, which loops over the fields that are present.

    Each iteration reads a `key` and a `number`, which is either the value or its length. In the
    latter case, the value is `data[start:at]`. Field 3 is collected in the variable `value3`.
    """
    yield "def read(data, at, end, depth):"
    yield f" if depth > {MAX_NESTING}: raise FieldDecodeError(at, 'messages are nested too deeply')"
    for row in table:
        yield f" value{row.number} = {zero_expression(row)}"
    yield " while at < end:"
    yield "  key = data[at]"
    yield "  at += 1"
    yield "  if key > 127: key, at = read_varint(data, at - 1)"
    yield "  if key < 8: raise FieldDecodeError(at, 'a field has the number 0')"
    yield "  if key & 5:"  # neither VARINT nor LENGTH_DELIMITED
    yield "   at = skip_field(data, key, at)"
    yield "   continue"
    yield "  number = data[at]"
    yield "  at += 1"
    yield "  if number > 127: number, at = read_varint(data, at - 1)"
    yield "  if key & 2:"  # LENGTH_DELIMITED
    yield "   start = at"
    yield "   at += number"
    yield "   if at > end: break"
    keyword = "if"
    for row in table:
        yield f"  {keyword} key == {_key(row, wire_type(row))}:"
        yield from (f"   {line}" for line in generate_assignment_code(table, row))
        keyword = "elif"
        if is_packed(row):
            yield f"  elif key == {_key(row, LENGTH_DELIMITED)}:"
            yield "   while start < at:"
            yield "    number, start = read_varint(data, start)"
            yield f"    value{row.number}.append({read_expression(row)})"
    yield " if at > end: raise FieldDecodeError(end, 'the data ends inside a field')"
    for row in table:
        if row.presence is Presence.REPEATED:
            yield f" value{row.number} = tuple(value{row.number})"
    arguments = ", ".join(f"value{row.number}" for row in table)
    yield f" return message_class({arguments})"


def _key(row: Row, encoded_as: int) -> int:
    """The key that precedes a field's value when it is encoded as this wire type."""
    return row.number << 3 | encoded_as


def zero_expression(row: Row) -> str:
    """An expression for a field's value when it is absent."""
    if row.presence is Presence.REPEATED:
        return "[]"
    if row.presence is Presence.UNION:
        return "None"
    if isinstance(row.type, Scalar):
        return repr(row.type.zero)
    return f"names{row.number}[0]" if issubclass(row.type, IntEnum) else "None"


def wire_type(row: Row) -> int:
    """The field's wire type."""
    if isinstance(row.type, Scalar):
        return row.type.wire_type
    return VARINT if issubclass(row.type, IntEnum) else LENGTH_DELIMITED


def is_packed(row: Row) -> bool:
    """Whether the field is a list of numbers that is encoded as a single packed field."""
    return row.presence is Presence.REPEATED and wire_type(row) == VARINT


def generate_assignment_code(table: tuple[Row, ...], row: Row) -> Iterator[str]:
    """Generate code that stores a decoded value."""
    if row.presence is Presence.REPEATED:
        yield f"value{row.number}.append({read_expression(row)})"
        return
    if row.presence is Presence.UNION:
        members = [f"value{other.number}" for other in table if other.presence is Presence.UNION]
        yield f"{' = '.join(members)} = None"
    yield f"value{row.number} = {read_expression(row)}"


def read_expression(row: Row) -> str:
    """An expression that decodes one value of a field."""
    if isinstance(row.type, Scalar):
        return row.type.read.replace("content", "data[start:at]")
    if issubclass(row.type, IntEnum):
        return f"names{row.number}.get(number, number)"
    return f"codec{row.number}.read(data, start, at, depth + 1)"


# --- writing ------------------------------------------------------------------------------------


def generate_writer_code(table: tuple[Row, ...]) -> Iterator[str]:
    """Generate a message's encoder, which writes each field that has a non-default value."""
    yield "def write(message):"
    yield " out = bytearray()"
    for row in table:
        yield f" value = message.{row.name}"
        if is_packed(row):
            yield " if value:"
            yield f"  data = b''.join([varint({write_expression(row)}) for value in value])"
            yield from (f"  {line}" for line in generate_length_delimited_code(row))
            continue
        if row.presence is Presence.REPEATED:
            yield " for value in value:"
        elif zero_expression(row) == "None":
            yield " if value is not None:"
        else:
            yield " if value:"
        if wire_type(row) == LENGTH_DELIMITED:
            yield f"  data = {write_expression(row)}"
            yield from (f"  {line}" for line in generate_length_delimited_code(row))
        else:
            yield f"  number = {write_expression(row)}"
            yield f"  out += {varint.write(_key(row, VARINT))!r}"
            yield "  if number < 128: out.append(number)"
            yield "  else: out += varint(number)"
    yield " return bytes(out)"


def write_expression(row: Row) -> str:
    """An expression for the number or bytes that represent `value`."""
    if isinstance(row.type, Scalar):
        return row.type.write
    if issubclass(row.type, IntEnum):
        return INT64.write
    return f"codec{row.number}.write(value)"


def generate_length_delimited_code(row: Row) -> Iterator[str]:
    """Generate code that writes a key, a length and `data`."""
    yield f"out += {varint.write(_key(row, LENGTH_DELIMITED))!r}"
    yield "number = len(data)"
    yield "if number < 128: out.append(number)"
    yield "else: out += varint(number)"
    yield "out += data"
