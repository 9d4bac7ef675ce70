"""The store adapter: makes a member execute commands with your `apply`.

    the core                            the adapter                       your function
    result_of(store, request)           Key("1", 7), Command("set", ...)  ->   apply(...)
    an event, or an error               Write("2")                        <-

Left out: directories and TTLs, which our own code handles.
"""

from collections.abc import Callable

from learnetcd.etcd.member import namespace
from learnetcd.etcd.member.execution import result_of
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import split_key
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import Directory, Item, find
from learnetcd.student_code import reference
from learnetcd.student_code.feedback import CallResult
from learnetcd.student_code.values import Command, Key, Refuse, Remove, Write

Invoker = Callable[..., CallResult]
"""`invoke(name, *arguments)` calls the named function and returns its result."""


def build_store_adapter(invoke: Invoker) -> Callable[..., Event | EtcdError]:
    """Build a function that executes a command on a key by delegating to `invoke`."""

    def execute(
        store: Store, request: KeyRequest, *, expires_ns: int | None = None, now_ns: int = 0
    ) -> Event | EtcdError:
        path = namespace.to_store_key(request.path)
        if is_simple_write(request) and is_file_path(store, path):
            existing = key_at(store, path)
            command = command_of(request)
            result = invoke("apply", existing, command)
            if result != reference.apply(existing, command):
                return apply_divergent_result(store, path, existing, result)
        # Where you agree with the reference, our store makes the change and builds the event.
        return result_of(store, request, expires_ns=expires_ns, now_ns=now_ns)

    return execute


def is_simple_write(request: KeyRequest) -> bool:
    """Whether a request writes or deletes a single key, with no options except conditions."""
    others = set(request.options) - {"prev_exist", "prev_value", "prev_index"}
    return request.method in (Method.PUT, Method.DELETE) and not others


def is_file_path(store: Store, path: str) -> bool:
    """Whether a file exists at `path` or could be created there."""
    item: Item | None = store.root
    for name in split_key(path):
        if not isinstance(item, Directory):
            return False
        item = item.children.get(name)
        if item is None:
            return True
    return isinstance(item, Node)


def key_at(store: Store, path: str) -> Key | None:
    """Return the key in the form that your function receives."""
    item = find(store.root, path)
    if not isinstance(item, Node):
        return None
    return Key(item.value or "", item.modified_index)


def command_of(request: KeyRequest) -> Command:
    """Convert a request to a `Command`; see `learnetcd.etcd.member.execution`."""
    action = _action_of(request)
    if action in ("compareAndSwap", "compareAndDelete"):
        return Command(action, request.key, request.value, request.prev_value, request.prev_index)
    return Command(action, request.key, request.value, prev_value="", prev_index=0)


def _action_of(request: KeyRequest) -> str:
    compares = bool(request.prev_value or request.prev_index)
    if request.method is Method.DELETE:
        return "compareAndDelete" if compares else "delete"
    if request.prev_exist is False:
        return "create"
    if compares:
        return "compareAndSwap"
    return "update" if request.prev_exist else "set"


def apply_divergent_result(
    store: Store, path: str, existing: Key | None, result: Write | Remove | Refuse
) -> Event | EtcdError:
    """Apply a result that differs from the reference's."""
    match result:
        case Refuse(code):
            return EtcdError(code, path, store.etcd_index)
        case Write(value):
            return store.set(path, value)
        case Remove():
            assert existing is not None, f"your apply deleted {path}, which does not exist"
            return store.delete(path)
