"""The read-only commands, `get` and `ls`.

    $ learnetcd ctl get /dir                  a directory has no value
    /dir: is a directory                      (stderr; exit code 1)
    $ learnetcd ctl ls --recursive -p /dir
    /dir/sub/
    /dir/sub/key

Without `--quorum`, a member responds from its local store, which may be stale. With it, the read
goes through the Raft log like a write, and is therefore linearizable.

Source: etcd 3.4 etcdctl/ctlv2/command/get_command.go, ls_command.go.
"""

from learnetcd.etcd.etcdctl import keys, output
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import plain_error
from learnetcd.etcd.etcdctl.host import print_line


def get(call: Call) -> None:
    """Show the value of a key."""
    request = keys.get(call.key(), sort=call.bool_flag("sort"), quorum=call.bool_flag("quorum"))
    result = call.send_request(request)
    if result.node.is_dir:
        raise plain_error(f"{result.node.key}: is a directory")
    output.show(result, call.output_format)


def ls(call: Call) -> None:
    """List a directory."""
    key = call.arguments[0] if call.arguments else "/"
    request = keys.get(
        key,
        sort=call.bool_flag("sort"),
        quorum=call.bool_flag("quorum"),
        recursive=call.bool_flag("recursive"),
    )
    result = call.send_request(request)
    if call.output_format != "simple":
        output.show(result, call.output_format)
        return
    for name in output.format_listing(result.node, mark_directories=call.bool_flag("p")):
        print_line(name)
