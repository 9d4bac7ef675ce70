"""Wait for events, and print each one or run a command for it.

    $ learnetcd ctl watch /k                        one event, then it ends
    $ learnetcd ctl watch --forever --recursive /   until Ctrl+C
    $ learnetcd ctl watch --after-index 7 /k        the next event after index 7

Each request returns one event, and the next request resumes after that event's index. The watch
therefore misses nothing unless more than 1,000 events occur between two requests.

`exec-watch` sets four environment variables: ETCD_WATCH_ACTION, _KEY, _VALUE and _MODIFIED_INDEX.

    exec-watch --recursive /k -- sh -c 'echo $ETCD_WATCH_VALUE'     the usual form
    exec-watch /k -- sh -c ls                                       watches /ls, and runs `/k sh -c`

The second form is an etcdctl quirk that scripts may rely on: without a flag before the key, the
`--` is dropped and the last word becomes the key.

Source: etcd 3.4 etcdctl/ctlv2/command/watch_command.go, exec_watch_command.go, client/keys.go.
"""

from collections.abc import Iterator, Sequence

from learnetcd.etcd.etcdctl import keys, output
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import (
    BAD_USAGE,
    CommandEnded,
    RequestError,
    error,
    print_error,
    usage_error,
)
from learnetcd.etcd.etcdctl.host import host, print_line


def watch(call: Call) -> None:
    """Show the next event of a key, or all of them. Ctrl+C ends it with exit code 0."""
    recursive = call.bool_flag("recursive")
    try:
        for event in watch_events(call, call.key(), call.number("after-index"), recursive):
            if event.node.is_dir:
                continue
            if recursive:
                print_line(f"[{event.action}] {event.node.key}")
            output.show(event, call.output_format)
            if not call.bool_flag("forever"):
                return
    except KeyboardInterrupt:
        raise CommandEnded(0) from None


def watch_events(call: Call, key: str, after: int, recursive: bool) -> Iterator[keys.Result]:
    """Iterate over the events; each step sends one request."""
    wait_index = keys.to_uint64(after + 1) if after else 0
    while True:
        request = keys.watch(key, wait_index=wait_index, recursive=recursive)
        try:
            response = call.client.send_request(request)
            if not response.body:
                continue  # a server that stops ends its watches without an event
            event = keys.parse_result(response)
        except RequestError as failure:
            raise error(failure) from None
        yield event
        wait_index = event.node.modified_index + 1


# --- exec-watch ---------------------------------------------------------------------------------


def exec_watch(call: Call) -> None:
    """Start a command for each event, without waiting for it to finish."""
    key, command = split_key_and_command(call.arguments)
    events = watch_events(call, key, call.number("after-index"), call.bool_flag("recursive"))
    try:
        for event in events:
            if event.node.is_dir:
                print_error(f"Ignored dir {event.node.key} change\n")
            else:
                run(command, event)
    except KeyboardInterrupt:
        raise CommandEnded(0) from None


def split_key_and_command(arguments: Sequence[str]) -> tuple[str, Sequence[str]]:
    """Split the arguments into the key and the command."""
    # Either `KEY -- COMMAND...` or, by etcdctl's quirk, `COMMAND... KEY`.
    has_separator = "--" in arguments[1:]
    command = arguments[2:] if has_separator else arguments[:-1]
    if not command:
        raise usage_error("key and command to exec required")
    key = arguments[0] if has_separator else arguments[-1]
    return key, command


def run(command: Sequence[str], event: keys.Result) -> None:
    """Start the command, with the event in its environment."""
    variables = {
        "ETCD_WATCH_ACTION": event.action,
        "ETCD_WATCH_MODIFIED_INDEX": str(event.node.modified_index),
        "ETCD_WATCH_KEY": event.node.key,
        "ETCD_WATCH_VALUE": event.node.value,
    }
    try:
        host().start_command(command, variables)
    except (OSError, IndexError, ValueError) as failure:
        reason = getattr(failure, "strerror", None) or str(failure)
        raise CommandEnded(BAD_USAGE, f"{' '.join(command)}: {reason}\n") from None
