"""Watch keys and print each change, until Ctrl+C.

    $ learnetcd etcdctl watch --prefix /jobs/
    $ learnetcd etcdctl watch /k --rev 7                     replay history, starting at revision 7
    $ learnetcd etcdctl watch /k -- sh -c 'echo $ETCD_WATCH_KEY $ETCD_WATCH_VALUE'

If its member fails, a watch resumes at the next endpoint from the last revision it saw, plus one.
It therefore misses no events unless that revision has been compacted. A member that has no leader
may be missing events, so it ends the watch.

With `--interactive`, each line of stdin, such as `watch --prefix /jobs/`, begins another watch.

Source: etcd 3.4 etcdctl/ctlv3/command/watch_command.go; clientv3/watch.go.

Left out: the interactive `progress` command, which requests the store's current revision.
"""

import shlex
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from threading import Thread
from typing import NoReturn

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError, print_error
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.shell import execute
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.failures import (
    BAD_INPUT,
    INTERRUPTED,
    REJECTED,
    bad_arguments_error,
    error,
)
from learnetcd.etcd.etcdctl.v3.gateway import stream_responses
from learnetcd.etcd.etcdctl.v3.go_fields import format_value
from learnetcd.etcd.etcdctl.v3.output import as_json, print_lines, show
from learnetcd.etcd.etcdctl.v3.programs import PROGRAMS
from learnetcd.etcd.wire.rpcpb.errors import NO_LEADER
from learnetcd.etcd.wire.rpcpb.values import Event, KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchRequest, WatchResponse
from learnetcd.util.text import go_quote

PAUSE_S = 0.2


def watch(call: Call) -> None:
    """Show each change, and run the command for it if there is one."""
    if call.bool_flag("interactive"):
        watch_interactively(call)  # never returns
    args, command = split_keys_and_command(call.arguments)
    call.client.headers["Grpc-Metadata-hasleader"] = "true"
    for response in watch_responses(call, create_request(call, args)):
        if response.canceled:
            print_error(f"watch was canceled ({cancel_reason(response)})\n")
        elif not response.events:
            header = response.header or ResponseHeader()
            print_lines([f"progress notify: {header.revision}"])
        show(call, response, format_events(call, response), watch_json(response))
        if command:
            for event in response.events:
                run(command, event, response)
        if response.canceled:
            raise error("watch is canceled by the server", INTERRUPTED)


def watch_interactively(call: Call) -> NoReturn:
    """Start a watch for each line of stdin. All watches end when stdin is closed."""
    from learnetcd.etcd.etcdctl.v3 import line  # a circular import, through the verb table

    program = PROGRAMS[call.program]
    names = {flag.name for flag in program.flags}
    global_flags = {name: value for name, value in call.global_flags.items() if name in names}
    run_command = partial(line.execute, global_flags=global_flags, program=program)
    for input_line in sys.stdin:
        try:
            args = shlex.split(input_line)
            if args == ["progress"]:
                raise ValueError("not supported: use watch --progress-notify")
            if args[:1] != ["watch"]:
                raise ValueError("only support watch")
        except ValueError as problem:
            print_error(f"Invalid command {input_line.strip()} ({problem})\n")
        else:
            Thread(target=execute, args=(args, run_command), daemon=True).start()
    raise error("Error reading watch request line: EOF", BAD_INPUT)


def split_keys_and_command(arguments: Sequence[str]) -> tuple[Sequence[str], Sequence[str]]:
    """Split the arguments at `--` into the keys and the command.

    As in etcdctl, ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END may give the keys instead.
    """
    args = arguments
    command: Sequence[str] = []
    if "--" in arguments:
        separator = list(arguments).index("--")
        args = arguments[:separator]
        command = arguments[separator + 1 :]
        if not command:
            raise bad_arguments_error(
                "bad number of arguments (found separator --, but no commands)"
            )
    key = host().environment.get("ETCDCTL_WATCH_KEY", "")
    range_end = host().environment.get("ETCDCTL_WATCH_RANGE_END", "")
    if args and key:
        raise bad_arguments_error("bad number of arguments (found conflicting environment key)")
    if not args:
        args = [value for value in (key, range_end) if value]
    return args, command


def create_request(call: Call, args: Sequence[str]) -> WatchCreateRequest:
    """Return the request for a watcher."""
    if not 1 <= len(args) <= 2:
        raise bad_arguments_error("bad number of arguments")
    if len(args) > 1 and call.bool_flag("prefix"):
        raise bad_arguments_error("`range_end` and `--prefix` are mutually exclusive")
    key, range_end = keys.select_range(call, args)
    return WatchCreateRequest(
        key or keys.FIRST_KEY,
        range_end,
        start_revision=call.number("rev"),
        prev_kv=call.bool_flag("prev-kv"),
        progress_notify=call.bool_flag("progress-notify"),
    )


def watch_responses(call: Call, request: WatchCreateRequest) -> Iterator[WatchResponse]:
    """Yield responses with events, resuming at the next endpoint if the connection breaks."""
    give_up_at = host().now() + call.settings.total_timeout
    while True:
        has_received = False
        watch_request = WatchRequest(create_request=request)
        try:
            for response in stream_responses(call.client, "watch", watch_request, WatchResponse):
                has_received = True
                is_progress = request.progress_notify and not response.created
                if response.events or response.canceled or is_progress:
                    yield response
                request = replace(request, start_revision=next_revision(request, response))
        except RequestError as failure:
            if str(failure) == NO_LEADER.message:
                yield WatchResponse(canceled=True, cancel_reason=NO_LEADER.message)
                return
            is_broken = failure.may_have_been_received or failure.is_connection_error
            if not is_broken:
                raise
            if not has_received and host().now() > give_up_at:
                raise
        if has_received:
            give_up_at = host().now() + call.settings.total_timeout
        host().sleep(PAUSE_S)


def next_revision(request: WatchCreateRequest, response: WatchResponse) -> int:
    """Return the first revision that the watch has not seen."""
    if response.events:
        return max(event.kv.mod_revision for event in response.events if event.kv) + 1
    if response.header and not request.start_revision:  # a watch from the current revision
        return response.header.revision + 1
    return request.start_revision


# --- output -------------------------------------------------------------------------------------


def format_events(call: Call, response: WatchResponse) -> Iterator[str]:
    """Return the events in the simple format."""
    for event in response.events:
        yield event.type.name
        if event.prev_kv:
            yield from keys.format_key_value(call, event.prev_kv)
        yield from keys.format_key_value(call, event.kv or KeyValue())


def watch_json(response: WatchResponse) -> dict[str, object]:
    """Return the JSON form, using the field names of etcd's Go client."""
    return {
        "Header": as_json(response.header or ResponseHeader()),
        "Events": [as_json(event) for event in response.events],
        "CompactRevision": response.compact_revision,
        "Canceled": response.canceled,
        "Created": response.created,
    }


def cancel_reason(response: WatchResponse) -> str:
    """Return why the member ended the watch."""
    if response.compact_revision:
        return "etcdserver: mvcc: required revision has been compacted"
    return response.cancel_reason or "etcdserver: mvcc: required revision is a future revision"


def run(command: Sequence[str], event: Event, response: WatchResponse) -> None:
    """Run the command with the event in its environment, and wait for it to finish."""
    changed = event.kv or KeyValue()
    variables = {
        "ETCD_WATCH_REVISION": str((response.header or ResponseHeader()).revision),
        "ETCD_WATCH_EVENT_TYPE": f'"{event.type.name}"',
        "ETCD_WATCH_KEY": format_value(changed.key),
        "ETCD_WATCH_VALUE": format_value(changed.value),
    }
    try:
        exit_code = host().run_command(command, variables, lease_session=None)
    except FileNotFoundError:
        reason = f"exec: {go_quote(command[0])}: executable file not found in $PATH"
    except (OSError, ValueError) as failure:
        reason = getattr(failure, "strerror", None) or str(failure)
    else:
        if exit_code == 0:
            return
        reason = f"exit status {exit_code}"
    args = " ".join(map(go_quote, command))
    raise CommandEnded(REJECTED, f"command [{args}] error ({reason})\n")
