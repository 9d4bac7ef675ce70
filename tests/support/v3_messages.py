"""Any message of the v3 API, and the same in Google's own library for Protocol Buffers."""

import re
from enum import IntEnum
from functools import cache
from random import Random

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from learnetcd.etcd.wire.proto3 import CODECS, Message, Presence, Row, Scalar
from learnetcd.etcd.wire.rpcpb import (
    auth,
    cluster,
    election,
    health,
    internal,
    kv,
    lease,
    lock,
    maintenance,
    values,
    watch,
)
from tests.support.paths import ROOT

TYPES = {"b": "BYTES", "s": "STRING", "i": "INT64", "u": "UINT64", "u32": "UINT32", "t": "BOOL"}
FIELD = re.compile(r"(\d+) (\w+) (\*?)(E\{.*?\}|\w+)( \|)?(?:, |$)")
GoogleField = descriptor_pb2.FieldDescriptorProto


def parse_descriptor(line: str) -> descriptor_pb2.DescriptorProto:
    """One line of `v3_messages.txt`."""
    name, _, fields = line.partition(":")
    message = descriptor_pb2.DescriptorProto(name=name.replace("H", "ResponseHeader", name == "H"))
    for number, field_name, star, kind, bar in FIELD.findall(fields.strip()):
        field = message.field.add(name=field_name, number=int(number))
        field.label = GoogleField.LABEL_REPEATED if star else GoogleField.LABEL_OPTIONAL
        if bar:
            if not message.oneof_decl:
                message.oneof_decl.add(name="union")
            field.oneof_index = 0
        if kind in TYPES:
            field.type = getattr(GoogleField, f"TYPE_{TYPES[kind]}")
        elif kind.startswith("E{"):
            names = message.enum_type.add(name=f"Names_{field_name}")
            for item in kind[2:-1].split():
                value, _, value_number = item.partition("=")
                names.value.add(name=value, number=int(value_number))
            field.type, field.type_name = GoogleField.TYPE_ENUM, f".{message.name}.{names.name}"
        else:
            field.type = GoogleField.TYPE_MESSAGE
            field.type_name = f".{'ResponseHeader' if kind == 'H' else kind}"
    return message


@cache
def google_classes() -> dict[str, type]:
    """Its class for each message, by name."""
    lines = (ROOT / "tests/vectors/v3_messages.txt").read_text(encoding="utf-8").splitlines()
    file = descriptor_pb2.FileDescriptorProto(name="v3.proto", syntax="proto3")
    file.message_type.extend(parse_descriptor(line) for line in lines if line and line[0] != "#")
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return {
        message.name: message_factory.GetMessageClass(pool.FindMessageTypeByName(message.name))
        for message in file.message_type
    }


MODULES = (values, kv, watch, lease, cluster, maintenance, auth, lock, election, health, internal)
OUR_CLASSES = {
    name: value
    for module in MODULES
    for name, value in vars(module).items()
    if isinstance(value, type)
    and issubclass(value, Message)
    and value not in (Message, values.Response)
}
"""Our classes, by name."""

NUMBERS = {"int64": (-(2**63), 2**63 - 1), "uint64": (0, 2**64 - 1), "uint32": (0, 2**32 - 1)}


def random_message(message: type[Message], rng: Random, depth: int = 0) -> Message:
    """One with some of its fields set, and not too deep."""
    rows = CODECS[message].rows
    union = [row for row in rows if row.presence is Presence.UNION]
    selected = {row.name for row in rows if row.presence is not Presence.UNION}
    if union:
        selected.add(rng.choice(union).name)
    present = [row for row in rows if row.name in selected and rng.random() < 0.7]
    return message(
        **{row.name: random_field_value(row, rng, depth) for row in present if depth < 6}
    )


def random_field_value(row: Row, rng: Random, depth: int) -> object:
    """What one field may hold."""
    if row.presence is Presence.REPEATED:
        return tuple(random_single_value(row, rng, depth) for _ in range(rng.randrange(3)))
    return random_single_value(row, rng, depth)


def random_single_value(row: Row, rng: Random, depth: int) -> object:
    """One value of its type."""
    if not isinstance(row.type, Scalar):
        if issubclass(row.type, IntEnum):
            return rng.choice(list(row.type))
        return random_message(row.type, rng, depth + 1)
    if row.type.name in NUMBERS:
        return rng.choice([0, 1, 127, 128, 300, rng.randint(*NUMBERS[row.type.name])])
    if row.type.name == "bool":
        return rng.random() < 0.5
    if row.type.name == "string":
        return rng.choice(["", "a", "é", '"<&>\n', "x" * 200])
    return rng.randbytes(rng.choice([0, 1, 2, 3, 200]))
