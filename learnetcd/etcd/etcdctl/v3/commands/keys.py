r"""The key-value commands: put, get and del.

    get /a                 one key               key=/a
    get /a /c              from /a up to /c      key=/a  range_end=/c
    get --prefix /a        keys with prefix /a   key=/a  range_end=/b
    get --from-key /a      /a and all after it   key=/a  range_end=\0

Because `put`, `get` and `del` also appear in transactions, building a request is separate from
sending it.

Source: etcd 3.4 etcdctl/ctlv3/command/put_command.go, get_command.go, del_command.go.
"""

from collections.abc import Iterator, Sequence

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import print_error
from learnetcd.etcd.etcdctl.flags import go_quote
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.failures import BAD_FEATURE, bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.numbers import parse_lease_id
from learnetcd.etcd.etcdctl.v3.output import format_bytes, show
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    SortOrder,
    SortTarget,
)
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.text import text_to_bytes

FIRST_KEY = b"\0"
"""The lowest possible key, since the empty key cannot be written."""
OPEN_RANGE_END = b"\0"
"""As the end of a range, this means that it has no upper bound."""
RANGE_DELAY_S = 2

TARGETS = {
    "": SortTarget.KEY,
    "CREATE": SortTarget.CREATE,
    "KEY": SortTarget.KEY,
    "MODIFY": SortTarget.MOD,
    "VALUE": SortTarget.VALUE,
    "VERSION": SortTarget.VERSION,
}
ORDERS = {"": SortOrder.NONE, "ASCEND": SortOrder.ASCEND, "DESCEND": SortOrder.DESCEND}


def put(call: Call) -> None:
    """Write a key."""
    response = send_request(call.client, "kv/put", put_request(call), PutResponse)
    show(call, response, format_response(call, response))


def get(call: Call) -> None:
    """Read keys."""
    request = get_request(call)
    if call.bool_flag("print-value-only") and call.output_format != "simple":
        raise bad_arguments_error("print-value-only is only for `--write-out=simple`")
    if call.bool_flag("count-only") and call.output_format != "fields":
        raise bad_arguments_error("--count-only is only for `--write-out=fields`")
    if call.bool_flag("decode") and call.output_format != "simple":
        raise bad_arguments_error("decode is only for `--write-out=simple`")
    if call.text("snapshot"):
        from learnetcd.etcd.etcdctl.v3.commands.restore import (
            read_snapshot,  # few commands need the store
        )

        response = read_snapshot(call.text("snapshot"), request)
    else:
        response = send_request(call.client, "kv/range", request, RangeResponse)
    show(call, response, format_response(call, response))


def delete(call: Call) -> None:
    """Delete keys."""
    request = delete_request(call)
    if call.emulates_etcd_3_6 and len(call.arguments) > 1 and not call.bool_flag("range"):
        first, end = map(go_quote, call.arguments)
        print_error(
            f"Warning: the keys from {first} up to {end} will be deleted in {RANGE_DELAY_S} "
            "seconds. Press Ctrl+C to cancel. Use --range to skip this delay.\n"
        )
        host().sleep(RANGE_DELAY_S)
    response = send_request(call.client, "kv/deleterange", request, DeleteRangeResponse)
    show(call, response, format_response(call, response))


# --- requests -----------------------------------------------------------------------------------


def put_request(call: Call) -> PutRequest:
    """Return the request of `put`."""
    keeps_value = call.bool_flag("ignore-value")
    if not call.arguments:
        raise bad_arguments_error(
            "put command needs 1 argument and input from stdin or 2 arguments"
        )
    if keeps_value and len(call.arguments) > 1:
        raise bad_arguments_error("put command needs only 1 argument when 'ignore-value' is set")
    value = b"" if keeps_value else read_value(call)
    return PutRequest(
        text_to_bytes(call.arguments[0]),
        value,
        lease=parse_lease_id(str(call.flags.get("lease", "0")), "bad lease ID"),
        prev_kv=call.bool_flag("prev-kv"),
        ignore_value=keeps_value,
        ignore_lease=call.bool_flag("ignore-lease"),
    )


def read_value(call: Call) -> bytes:
    """Return the second argument, or all of stdin without one."""
    if len(call.arguments) > 1:
        return text_to_bytes(call.arguments[1])
    if data := host().read_all():
        return data
    raise bad_arguments_error("put command needs 1 argument and input from stdin or 2 arguments")


def get_request(call: Call) -> RangeRequest:
    """Return the request of `get`."""
    key, range_end = key_range(call, "get")
    serializable = is_serializable(call)
    if call.bool_flag("keys-only") and call.bool_flag("count-only"):
        raise bad_arguments_error(
            "`--keys-only` and `--count-only` cannot be set at the same time, choose one"
        )
    for kind in ("create", "mod"):
        lowest = call.number(f"min-{kind}-rev")
        highest = call.number(f"max-{kind}-rev")  # 0 means no limit
        if 0 < highest < lowest:
            raise error(f"--min-{kind}-rev is greater than --max-{kind}-rev", BAD_FEATURE)
    order = call.text("order")
    target = call.text("sort-by")
    if order.upper() not in ORDERS:
        raise error(f"bad sort order {order}", BAD_FEATURE)
    if target.upper() not in TARGETS:
        raise error(f"bad sort target {target}", BAD_FEATURE)
    return RangeRequest(
        key,
        range_end,
        limit=call.number("limit"),
        revision=max(call.number("rev"), 0),
        sort_order=ORDERS[order.upper()],
        sort_target=TARGETS[target.upper()],
        serializable=serializable,
        keys_only=call.bool_flag("keys-only"),
        count_only=call.bool_flag("count-only"),
        min_mod_revision=max(call.number("min-mod-rev"), 0),
        max_mod_revision=max(call.number("max-mod-rev"), 0),
        min_create_revision=max(call.number("min-create-rev"), 0),
        max_create_revision=max(call.number("max-create-rev"), 0),
    )


def is_serializable(call: Call, default: str = "l") -> bool:
    """Whether `--consistency` allows a stale read."""
    consistency = call.text("consistency") or default
    if consistency not in ("l", "s"):
        raise error(f"unknown consistency flag {go_quote(consistency)}", BAD_FEATURE)
    return consistency == "s"


def delete_request(call: Call) -> DeleteRangeRequest:
    """Return the request of `del`."""
    return DeleteRangeRequest(*key_range(call, "del"), prev_kv=call.bool_flag("prev-kv"))


def key_range(call: Call, verb: str) -> tuple[bytes, bytes]:
    """Return the key and the range end of `get` or `del`."""
    is_prefix = call.bool_flag("prefix")
    is_open = call.bool_flag("from-key")
    if not call.arguments or (verb == "del" and len(call.arguments) > 2):
        raise bad_arguments_error(
            f"{verb} command needs one argument as key and an optional argument as range_end"
        )
    if is_prefix and is_open:
        raise bad_arguments_error(
            "`--prefix` and `--from-key` cannot be set at the same time, choose one",
        )
    if len(call.arguments) > 1 and (is_prefix or is_open):
        raise bad_arguments_error(
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set"
        )
    return select_range(call, call.arguments)


def select_range(call: Call, args: Sequence[str]) -> tuple[bytes, bytes]:
    """Return the key and the range end that `args`, `--prefix` or `--from-key` select."""
    key, *ends = map(text_to_bytes, args)
    if call.bool_flag("prefix"):
        return key or FIRST_KEY, end_of_prefix(key)
    if call.bool_flag("from-key"):
        return key or FIRST_KEY, OPEN_RANGE_END
    range_end = ends[0] if ends else b""
    return key, range_end


def end_of_prefix(prefix: bytes) -> bytes:
    """Return the range end that covers all keys with this prefix."""
    from learnetcd.etcd.store_v3 import key_range  # lazy import: few commands need the store

    return key_range.end_of_prefix(prefix)


# --- output -------------------------------------------------------------------------------------


def format_response(call: Call, response: Message) -> Iterator[str]:
    """Format a put, get or del response in the simple format."""
    match response:
        case PutResponse():
            yield "OK"
            if response.prev_kv:
                yield from format_key_value(call, response.prev_kv)
        case RangeResponse():
            for kv in response.kvs:
                yield from format_key_value(call, kv)
        case DeleteRangeResponse():
            yield str(response.deleted)
            for kv in response.prev_kvs:
                yield from format_key_value(call, kv)


def format_key_value(call: Call, kv: KeyValue) -> Iterator[str]:
    """Return a key and its value, a line each."""
    if call.bool_flag("decode"):
        from learnetcd.etcd.etcdctl.v3.kubernetes_output import (
            format_decoded,  # few commands need it
        )

        yield from format_decoded(kv, with_key=not call.bool_flag("print-value-only"))
        return
    if not call.bool_flag("print-value-only"):
        yield format_bytes(call, kv.key)
    yield format_bytes(call, kv.value)
