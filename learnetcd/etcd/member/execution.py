"""Execution: mapping a request to a store operation.

    PUT                                    set
    PUT  prev_exist=false                  create
    PUT  prev_exist=true                   update
    PUT  with prev_value or prev_index     compare and swap
    POST                                   create, in order
    DELETE                                 delete
    DELETE with prev_value or prev_index   compare and delete
    GET                                    get

A request's result depends only on the contents of the store, so every member gets the same result
when it applies the entry. A member's own clock affects only the remaining TTL reported in the
response.

Source: etcd 3.4 etcdserver/apply_v2.go. `prev_exist=false` takes precedence over the other two
conditions, and POST and GET ignore all three.
"""

from dataclasses import replace
from typing import assert_never

from learnetcd.etcd.member import namespace
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.store import Store


def result_of(
    store: Store,
    request: KeyRequest,
    *,
    expires_ns: int | None = None,
    now_ns: int = 0,
    prefix: str = namespace.CLIENTS,
) -> Event | EtcdError:
    """Execute a request and return its event or error, using the store's internal keys."""
    try:
        path = namespace.to_store_key(request.path, prefix)
        return execute(store, request, path, expires_ns, now_ns)
    except EtcdError as error:
        # Results are long-lived, and a traceback would keep the whole member alive.
        return error.with_traceback(None)


def to_client_result(result: Event | EtcdError) -> Event | EtcdError:
    """Translate a result's internal keys to client keys."""
    if isinstance(result, EtcdError):
        return namespace.to_client_error(result)
    return namespace.to_client_event(result)


def without_secrets(result: Event | EtcdError) -> Event | EtcdError:
    """Strip the stored values from the result of a user or role request."""
    if isinstance(result, EtcdError):
        return result
    node = replace(result.node, value=None, nodes=())
    return Event(result.action, node, None, result.is_refresh)


def execute(
    store: Store, request: KeyRequest, path: str, expires_ns: int | None, now_ns: int
) -> Event:
    """Execute a request on an internal path, raising `EtcdError` if it is rejected."""
    is_dir = request.is_dir
    recursive = request.recursive
    match request.method:
        case Method.GET:
            return store.get(path, recursive=recursive, now_ns=now_ns)
        case Method.PUT:
            return put(store, path, request, expires_ns, now_ns)
        case Method.POST:
            return store.create(
                path,
                request.value,
                is_dir=is_dir,
                in_order=True,
                expires_ns=expires_ns,
                now_ns=now_ns,
            )
        case Method.DELETE if request.prev_value or request.prev_index:
            return store.compare_and_delete(
                path, prev_value=request.prev_value, prev_index=request.prev_index, now_ns=now_ns
            )
        case Method.DELETE:
            return store.delete(path, is_dir=is_dir, recursive=recursive, now_ns=now_ns)
        case _:
            assert_never(request.method)


def put(store: Store, path: str, request: KeyRequest, expires_ns: int | None, now_ns: int) -> Event:
    """Write a key, subject to the request's conditions."""
    value = request.value
    is_dir = request.is_dir
    refresh = request.refresh
    if request.prev_exist is False:
        return store.create(path, value, is_dir=is_dir, expires_ns=expires_ns, now_ns=now_ns)
    if request.prev_value or request.prev_index:
        return store.compare_and_swap(
            path,
            value,
            prev_value=request.prev_value,
            prev_index=request.prev_index,
            expires_ns=expires_ns,
            refresh=refresh,
            now_ns=now_ns,
        )
    if request.prev_exist:
        return store.update(path, value, expires_ns=expires_ns, refresh=refresh, now_ns=now_ns)
    return store.set(
        path, value, is_dir=is_dir, expires_ns=expires_ns, refresh=refresh, now_ns=now_ns
    )
