"""A command for each request, which the menu puts into the prompt. Each fits the store."""

import json
import shlex
from collections.abc import Iterator

from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.drawing.frames.v3_labels import lease_name, text_of

EMPTY = Keyspace(revision=1, compacted=0, history=(), leases={})


def example_commands(store: Keyspace | None) -> Iterator[tuple[str, str]]:
    """What each command does, and the command."""
    store = store or EMPTY
    key = shlex.quote(text_of(_latest_key(store)))
    earlier = max(store.compacted, store.revision - 1, 1)
    yield "Run a transaction (txn)", "txn"
    yield "Watch a key", f"watch {key}"
    yield "Grant a lease", "lease grant 5"
    yield "Delete a key", f"del {key}"
    yield "Read an earlier revision", f"get {key} --rev={earlier}"
    yield "Compact the history of revisions", f"compact {store.revision}"
    yield "Set a key with a TTL", "set /a 1 --ttl 30"
    yield "Take a lock", "lock db"
    yield "Add a member", "member add m4 --peer-urls=http://m4:2380"
    yield "Back up the cluster (snapshot save, restore)", "snapshot save b.db"
    for lease in list(store.leases)[-1:]:
        id_ = lease_name(lease).removeprefix("lease ")
        yield "Put a key with a lease", f"put y 1 --lease={id_}"
        yield "Renew a lease (keep-alive)", f"lease keep-alive {id_}"
        yield "Ask for a lease's time (timetolive)", f"lease timetolive {id_}"
        yield "Revoke a lease", f"lease revoke {id_}"


def example_txn(store: Keyspace | None) -> tuple[str, str, str]:
    """A line for each part of a transaction: an update, as Kubernetes makes it."""
    store = store or EMPTY
    key = _latest_key(store)
    version = store.current.get(key)
    quoted = json.dumps(text_of(key), ensure_ascii=False)
    word = quoted if shlex.quote(key) != key else key
    revision = version.revision if version else 0
    return f'mod({quoted}) = "{revision}"', f"put {word} new", f"get {word}"


def _latest_key(store: Keyspace) -> str:
    return store.history[-1].key if store.history else "x"
