"""Writing: the verbs that change keys, and the condition under which each succeeds.

    set        always                          setdir      if there is no directory
    mk         if the key does not exist       mkdir       if the key does not exist
    update     if the key exists               updatedir   if the key or directory exists
    rm         if the key exists               rmdir       if it is a key, or an empty directory

`set --swap-with-value` and `rm --with-value` compare first: if two clients read `free`, only one of
them can swap it for `taken`. Locks are built on this.

Source: etcd 3.4 etcdctl/ctlv2/command, a file for each verb.
"""

from learnetcd.etcd.etcdctl import keys, output
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.exchange import Request


def set_key(call: Call) -> None:
    """Write a key, overwriting any existing value."""
    key = call.key()
    value = call.value()
    ttl = call.number("ttl")
    prev_value = call.text("swap-with-value")
    prev_index = call.number("swap-with-index")
    write(call, keys.put(key, value, ttl=ttl, prev_value=prev_value, prev_index=prev_index))


def mk(call: Call) -> None:
    """Create a new key, or with `--in-order` the next one in a directory."""
    key = call.key()
    value = call.value()
    ttl = call.number("ttl")
    if call.bool_flag("in-order"):
        write(call, keys.post(key, value, ttl=ttl))
    else:
        write(call, keys.put(key, value, ttl=ttl, prev_exist=False))


def update(call: Call) -> None:
    """Update an existing key."""
    key = call.key()
    value = call.value()
    write(call, keys.put(key, value, ttl=call.number("ttl"), prev_exist=True))


def rm(call: Call) -> None:
    """Remove a key, or a directory."""
    remove(
        call,
        keys.delete(
            call.key(),
            is_dir=call.bool_flag("dir"),
            recursive=call.bool_flag("recursive"),
            prev_value=call.text("with-value"),
            prev_index=call.number("with-index"),
        ),
    )


def rmdir(call: Call) -> None:
    """Remove a key, or an empty directory."""
    remove(call, keys.delete(call.key(), is_dir=True))


def mkdir(call: Call) -> None:
    """Create a new directory."""
    write_directory(call, prev_exist=False)


def setdir(call: Call) -> None:
    """Create a directory, replacing any key with the same name."""
    write_directory(call, prev_exist=None)


def updatedir(call: Call) -> None:
    """Give a directory a new time to live."""
    write_directory(call, prev_exist=True)


def write_directory(call: Call, *, prev_exist: bool | None) -> None:
    """Write a directory. The simple output shows nothing for it."""
    ttl = call.number("ttl")
    result = call.send_request(keys.put(call.key(), ttl=ttl, is_dir=True, prev_exist=prev_exist))
    if call.output_format != "simple":
        output.show(result, call.output_format)


def write(call: Call, request: Request) -> None:
    """Write, and show the new node."""
    output.show(call.send_request(request), call.output_format)


def remove(call: Call, request: Request) -> None:
    """Remove, and show the old value. The simple output shows nothing for a directory."""
    result = call.send_request(request)
    if not result.node.is_dir or call.output_format != "simple":
        output.show(result, call.output_format)
