r"""Code generation: a fast decoder and encoder, generated from a message's field table.

`protobuf` can decode any message: it reads each key, looks up the field, and checks that the field
is in order. However, nearly every message contains all of its fields in order, so the keys are
known in advance. For each table, this module generates a function that expects exactly those keys.
For `HardState`, with fields 1, 2 and 3, it is:

    def read(data, end):
        if data[0] != 0x08: return None
        number = data[1]; at = 2
        if number > 127: number, at = varint(data, 1, end)
        term = number
        if data[at] != 0x10: return None
        ...
        return term, vote, commit

If the function returns None or raises, the input was merely not what it expected. `protobuf` then
decodes the message again, and reports what is wrong and where. The generated decoders are thus
purely an optimization, which matters because a log of 100,000 writes contains 300,000 messages.
They leave repeated fields and nested messages to `protobuf`.

All messages are encoded by generated functions. Most fields are 0 or empty, and their encoding is
also known in advance:

    def write(message):
        out = bytearray()
        value = message.term
        if value:
            out += b"\x08"
            number = pack1(value)
            if number < 128: out.append(number)
            else: out += varint(number)
        else: out += b"\x08\x00"
        value = message.vote
        ...
        return bytes(out)

Source: `dataclasses` and Go's protobuf compiler generate code in the same way.
"""

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any, TypeAlias

from learnetcd.etcd.wire import varint

if TYPE_CHECKING:
    from learnetcd.etcd.wire.protobuf import Field

Reader: TypeAlias = Callable[[bytes, int], "tuple[Any, ...] | None"]
"""A function that takes an encoded message and its length, and returns the field values."""
Writer: TypeAlias = Callable[[Any], bytes]
"""A function that encodes a message whose attributes are named after the fields."""

# --- reading ------------------------------------------------------------------------------------


def generate_reader(fields: tuple[Field, ...]) -> Reader | None:
    """Generate a decoder for these fields, or return None if any is repeated or nested."""
    if any(field.is_list or field.kind.nested is not None for field in fields):
        return None
    namespace: dict[str, Any] = {"varint": varint.read}
    for field in fields:
        namespace[f"zero{field.number}"] = field.kind.zero if field.kind.has_zero_value else None
    lines = ["def read(data, end):", " at = 0"]
    for position, field in enumerate(fields):
        follows_string = position > 0 and fields[position - 1].is_length_delimited
        if follows_string and not field.is_length_delimited:
            lines += generate_trailing_zeros_shortcut(fields, position)
        # The names in a field's generated code end with its field number.
        namespace[f"unpack{field.number}"] = field.kind.unpack
        lines += generate_field_reader(field)
    values = "".join(f"value{field.number}, " for field in fields)
    lines.append(f" return ({values}) if at == end else None")
    exec("\n".join(lines), namespace)  # the source is generated from our own tables
    reader: Reader = namespace["read"]
    return reader


def generate_trailing_zeros_shortcut(fields: tuple[Field, ...], position: int) -> Iterator[str]:
    """Generate a shortcut for the common case that only zeros follow a request's strings."""
    rest = [field for field in fields[position:] if not field.is_optional]
    if rest and all(field.kind.has_zero_value for field in rest):
        zeros = b"".join(varint.write(field.key) + varint.write(0) for field in rest)
        values = [f"value{field.number}" for field in fields[:position]]
        for field in fields[position:]:
            if field.is_optional:
                values.append("None")
            else:
                values.append(f"zero{field.number}")
        yield f" if data[at:end] == {zeros!r}: return {', '.join(values)}"


def generate_field_reader(field: Field) -> Iterator[str]:
    """Generate code that decodes one field, and gives up if a required field is missing."""
    key = varint.write(field.key)
    has_key = f"data[at] == {key[0]}" if len(key) == 1 else f"data[at:at+{len(key)}] == {key!r}"
    if field.is_optional or field.is_defaulted:
        default = "None" if field.is_optional else f"zero{field.number}"
        yield f" value{field.number} = {default}"
        yield f" if at < end and {has_key}:"
        yield from (f"  {line}" for line in generate_value_reader(field, len(key)))
    else:
        yield f" if not {has_key}: return None"
        yield from (f" {line}" for line in generate_value_reader(field, len(key)))


def generate_value_reader(field: Field, key_size: int) -> Iterator[str]:
    """Generate code that decodes the value after a key."""
    yield f"number = data[at+{key_size}]"
    yield f"at += {key_size + 1}"
    yield "if number > 127: number, at = varint(data, at - 1, end)"
    content = "number"
    if field.is_length_delimited:
        yield "start = at"
        yield "at += number"
        yield "if at > end: return None"
        content = "data[start:at]"
    if field.kind.unpack is not None:
        content = f"unpack{field.number}({content})"
        if field.kind.has_zero_value:
            content = f"{content} if number else zero{field.number}"
    yield f"value{field.number} = {content}"


# --- writing ------------------------------------------------------------------------------------


def generate_writer(fields: tuple[Field, ...]) -> Writer:
    """Generate an encoder for these fields."""
    namespace: dict[str, Any] = {f"pack{field.number}": field.kind.pack for field in fields}
    namespace["varint"] = varint.write
    lines = ["def write(message):", " out = bytearray()"]
    for field in fields:
        lines += generate_field_writer(field)
    lines.append(" return bytes(out)")
    exec("\n".join(lines), namespace)  # the source is generated from our own tables
    writer: Writer = namespace["write"]
    return writer


def generate_field_writer(field: Field) -> Iterator[str]:
    """Generate code that encodes one field: each list item, the value, or a zero."""
    value = f"message.{field.name}"
    if field.is_list:
        yield f" for value in {value}:"
    else:
        yield f" value = {value}"
        condition = "value is not None" if field.is_optional else "value"
        yield f" if {condition}:"
    yield from (f"  {line}" for line in generate_value_writer(field))
    if not (field.is_list or field.is_optional):
        encoded_zero = varint.write(field.key) + varint.write(0)
        yield f" else: out += {encoded_zero!r}"


def generate_value_writer(field: Field) -> Iterator[str]:
    """Generate code that encodes a key and its value."""
    yield f"out += {varint.write(field.key)!r}"
    if field.is_length_delimited:
        yield f"data = pack{field.number}(value)"
        yield "number = len(data)"
    else:
        yield f"number = pack{field.number}(value)"
    yield "if number < 128: out.append(number)"
    yield "else: out += varint(number)"
    if field.is_length_delimited:
        yield "out += data"
