"""Print a response in the requested format.

    simple    /msg                            for people; each verb has its own lines
              hello
    json      {"header":{...},"kvs":[{"key":"L21zZw==",...}],"count":1}
    fields    "Key" : "/msg"                  a line for each field: `go_fields`
    protobuf  the message in its binary form
    table     for members, endpoints and snapshots only

In JSON, keys and values are in base64, because they may be any bytes.

Source: etcd 3.4 etcdctl/ctlv3/command/printer*.go; Go's encoding/json.
"""

import dataclasses
from base64 import b64encode
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import IntEnum
from typing import Any

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import CommandEnded
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.output import format_go_json
from learnetcd.etcd.etcdctl.v3.failures import BAD_FEATURE, error
from learnetcd.etcd.etcdctl.v3.go_fields import Field, Unquoted, fields_of, format_fields
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import ResponseOp
from learnetcd.util.text import bytes_to_text

HEX_FORMATS = {
    "ClusterID": "x",
    "MemberID": "x",
    "ID": "016x",
    "Lease": "016x",
    "PrevLease": "016x",
}
"""How `--hex` prints IDs in the `fields` format. `ID` is a lease's, except in a list of members."""


def show(
    call: Call, response: Message, simple: Iterable[str], json: dict[str, Any] | None = None
) -> None:
    """Print a response.

    `simple` holds its lines in the simple format. `json`, if given, replaces its usual JSON form.
    """
    match call.output_format:
        case "simple":
            print_lines(simple)
        case "json":
            if json is None:
                json = as_json(response)
            print_lines([format_go_json(json)])
        case "fields":
            formats = dict(HEX_FORMATS)
            if hasattr(response, "members"):
                formats["ID"] = "x"
            print_fields(call, fields_of(response), formats)
        case "protobuf":
            host().write_bytes(response.encode())
        case other:
            raise unsupported_format_error(other)


def show_rows(
    call: Call,
    header: Sequence[str],
    rows: Sequence[Sequence[str]],
    json: object,
    fields: Iterable[Field],
) -> None:
    """Print tabular results that do not correspond to a single API message."""
    match call.output_format:
        case "simple":
            print_lines(map(", ".join, rows))
        case "json":
            print_lines([format_go_json(json)])
        case "fields":
            print_fields(call, fields, HEX_FORMATS)
        case "table":
            print_lines(table(header, rows))
        case other:
            raise unsupported_format_error(other)


def print_fields(call: Call, fields: Iterable[Field], hex_formats: Mapping[str, str]) -> None:
    """Print fields. etcdctl 3.6 omits a header's missing revision, and applies `--hex` to IDs."""
    if call.program == "etcdctl":
        formats = hex_formats if call.global_flags.get("hex") else {}
        fields = _as_in_etcdctl_3_6(fields, formats)
    print_lines(format_fields(fields))


def _as_in_etcdctl_3_6(fields: Iterable[Field], formats: Mapping[str, str]) -> Iterator[Field]:
    previous_name = ""
    for name, value in fields:
        is_header_revision = previous_name == "MemberID" and name == "Revision"
        previous_name = name
        if is_header_revision and value == 0:
            continue
        if name in formats:
            yield name, Unquoted(format(value, formats[name]))
        else:
            yield name, value


def unsupported_format_error(output_format: str) -> CommandEnded:
    """Return the error for a format that a verb does not have."""
    return error(f"{output_format} not supported as output format", BAD_FEATURE)


def print_lines(lines: Iterable[str]) -> None:
    """Print lines and flush them, because another program may be reading a watch."""
    host().write("".join(f"{line}\n" for line in lines))


# --- keys and values -----------------------------------------------------------------------------


def format_bytes(call: Call, data: bytes) -> str:
    r"""Return a key or a value for the simple format; with `--hex` as `\x6d\x73\x67`."""
    if call.global_flags.get("hex"):
        return "".join(f"\\x{byte:02x}" for byte in data)
    return bytes_to_text(data)


# --- JSON ---------------------------------------------------------------------------------------


def as_json(message: Message) -> dict[str, Any]:  # Any: it will be JSON
    """Return the fields that are not zero. Unlike in the gateway's JSON, numbers are numbers."""
    json = {
        field.name: to_json_value(value)
        for field in dataclasses.fields(message)  # type: ignore[arg-type]  # it is a dataclass
        if (value := getattr(message, field.name))
    }
    if isinstance(message, ResponseOp):  # Go wraps the union, and each variant, in a type
        return {"Response": {to_go_field_name(name): value for name, value in json.items()}}
    return json


def to_json_value(value: object) -> object:
    """Convert a value as Go's encoding/json does."""
    match value:
        case Message():
            return as_json(value)
        case tuple():
            return [to_json_value(item) for item in value]
        case bytes():
            return b64encode(value).decode()
        case IntEnum():
            return int(value)
    return value


def to_go_field_name(name: str) -> str:
    """Return `response_put` as `ResponsePut`."""
    return "".join(word.capitalize() for word in name.split("_"))


# --- tables -------------------------------------------------------------------------------------


def table(header: Sequence[str], rows: Sequence[Sequence[str]]) -> Iterable[str]:
    """Yield the lines of a table in etcdctl's style."""
    widths = [max(map(len, column)) for column in zip(header, *rows, strict=True)]

    def format_row(cells: Sequence[str], alignment: str) -> str:
        padded = [f"{cell:{alignment}{width}}" for cell, width in zip(cells, widths, strict=True)]
        return "| " + " | ".join(padded) + " |"

    border = "+-" + "-+-".join("-" * width for width in widths) + "-+"
    yield border
    yield format_row(header, alignment="^")
    yield border
    for row in rows:
        yield format_row(row, alignment=">")
    yield border
