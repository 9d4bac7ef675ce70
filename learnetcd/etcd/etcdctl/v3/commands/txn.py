r"""Transactions: conditions and requests read from stdin and executed atomically.

    mod("a") > "0"              conditions, up to an empty line
    value("a") = "hello"

    put a "two words"           what to do if all of them hold
    get a

    del a                       what to do otherwise

Source: etcd 3.4 etcdctl/ctlv3/command/txn_command.go, util.go.

Differs: a string in single quotes counts as one word; etcdctl uses only its first word.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.flags import UsageError
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.failures import BAD_INPUT, bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_int64
from learnetcd.etcd.etcdctl.v3.output import show
from learnetcd.etcd.etcdctl.v3.verbs import find
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.util.text import bytes_to_text, text_to_bytes

TEXT = r'"((?:[^"\\]|\\.)*)"'
"""A string in double quotes, with backslash escapes. The group is its contents."""
CONDITION = re.compile(rf"(\w+)\({TEXT}\)\s*(=|!=|<|>)\s*{TEXT}")
"""`target("key") operator "operand"`"""
RESULTS = {
    "=": CompareResult.EQUAL,
    "!=": CompareResult.NOT_EQUAL,
    "<": CompareResult.LESS,
    ">": CompareResult.GREATER,
}
REQUESTS: dict[str, Callable[[Call], RequestOp]] = {
    "put": lambda call: RequestOp(request_put=keys.put_request(call)),
    "get": lambda call: RequestOp(request_range=keys.get_request(call)),
    "del": lambda call: RequestOp(request_delete_range=keys.delete_request(call)),
}


def txn(call: Call) -> None:
    """Read a transaction and execute it."""
    if call.arguments:
        raise bad_arguments_error("txn command does not accept argument")
    conditions = tuple(parse_condition(line) for line in read_section(call, "compares:"))
    success = _read_operations(call, "success")
    failure = _read_operations(call, "failure")
    request = TxnRequest(conditions, success, failure)
    response = send_request(call.client, "kv/txn", request, TxnResponse)
    show(call, response, format_response(call, response))


def _read_operations(call: Call, branch: str) -> tuple[RequestOp, ...]:
    lines = read_section(call, f"{branch} requests (get, put, del):")
    return tuple(parse_operation(call, line) for line in lines)


def read_section(call: Call, prompt: str) -> Iterator[str]:
    """Read lines up to an empty one."""
    if call.bool_flag("interactive"):
        host().write(f"{prompt}\n")
    while True:
        line = bytes_to_text(host().read_line())
        if not line.endswith("\n"):
            raise error("EOF", BAD_INPUT)
        if not line.strip():
            return
        yield line.strip()


def format_response(call: Call, response: TxnResponse) -> Iterator[str]:
    """Format the response in the simple format."""
    yield "SUCCESS" if response.succeeded else "FAILURE"
    for op_response in response.responses:
        yield ""
        if op_response.response:
            yield from keys.format_response(call, op_response.response)


# --- conditions ---------------------------------------------------------------------------------


def parse_condition(line: str) -> Compare:
    """Parse `mod("a") > "0"`."""
    match = CONDITION.fullmatch(line)
    if not match:
        raise error(f"malformed comparison: {line}", BAD_INPUT)
    target, key, operator, text = match.groups()
    compare = partial(Compare, RESULTS[operator], key=unescape(key))
    try:
        match target:
            case "ver" | "version":
                return compare(CompareTarget.VERSION, version=parse_int64(text))
            case "c" | "create":
                return compare(CompareTarget.CREATE, create_revision=parse_int64(text))
            case "m" | "mod":
                return compare(CompareTarget.MOD, mod_revision=parse_int64(text))
            case "val" | "value":
                return compare(CompareTarget.VALUE, value=unescape(text))
            case "lease":
                return compare(CompareTarget.LEASE, lease=parse_int64(text, 16))
    except InvalidNumberError:
        raise error(f"invalid txn compare request: {line}", BAD_INPUT) from None
    raise error(f"malformed comparison: {line} (unknown target {target})", BAD_INPUT)


# --- requests -----------------------------------------------------------------------------------

WORD = re.compile(rf"{TEXT}|'([^']*)'|(\S+)")
"""A word in double quotes, in single quotes, or without quotes."""


def parse_operation(call: Call, line: str) -> RequestOp:
    """Parse `put a "two words" --lease=7`, accepting the verb's usual flags."""
    name, *rest = map(unquote_word, WORD.finditer(line))
    if not rest:
        raise error(f"invalid txn compare request: {line}", BAD_INPUT)
    verb = find(name)
    if verb is None or name not in REQUESTS:
        raise error(f"invalid txn request: {line}", BAD_INPUT)
    try:
        flags, arguments = parse(verb.flags, rest)
    except UsageError as failure:
        raise error(f"invalid txn request: {line} ({failure})", BAD_INPUT) from None
    for flag in ("snapshot", "decode"):
        if flag in flags:
            raise error(f"invalid txn request: {line} (--{flag} is only for `get`)", BAD_INPUT)
    return REQUESTS[name](replace(call, flags=flags, arguments=arguments))


def unquote_word(match: re.Match[str]) -> str:
    """Return a word without its quotes."""
    in_double, in_single, plain = match.groups()
    if in_double is not None:
        return bytes_to_text(unescape(in_double))
    return plain if in_single is None else in_single


ESCAPE = re.compile(rb"\\(?:x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|(.))", re.DOTALL)
"""A backslash and then a byte (`x41`), a code point (`u00e9`) or any one character."""
SHORT_ESCAPES = dict(zip(b"abfnrtv", b"\a\b\f\n\r\t\v", strict=True))


def unescape(text: str) -> bytes:
    r"""Decode a double-quoted string, which may contain escapes such as `\n` or `\x00`."""

    def decode_escape(match: re.Match[bytes]) -> bytes:
        byte, code_point, character = match.groups()
        if byte:
            return bytes([int(byte, 16)])
        if code_point:
            return chr(int(code_point, 16)).encode("utf-8", "replace")
        code = ord(character)
        return bytes([SHORT_ESCAPES.get(code, code)])

    return ESCAPE.sub(decode_escape, text_to_bytes(text))
