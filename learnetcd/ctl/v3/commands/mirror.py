"""A mirror: all keys of one cluster, also in another one, and each change as it comes.

    $ learnetcd ctl make-mirror --prefix /jobs/ 10.0.0.9:2379        until Ctrl+C

    1. read      the keys as they are at one revision, some at a time        put each over there
    2. watch     from the next revision on                                   do the same over there

What one transaction changed here, one changes there, too. The revisions over there are others, and
keys have no leases. A key that was deleted while no mirror ran stays.

Source: etcd 3.4 etcdctl/ctlv3/command/make_mirror_command.go; clientv3/mirror/syncer.go.

Differs: a deletion of more keys than a transaction may have becomes several. etcdctl ends there.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from threading import Thread

from learnetcd.core.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.core.wire.rpcpb.values import Event, EventType, KeyValue, ResponseHeader
from learnetcd.core.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.ctl.call import Call
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.credentials import Certificates
from learnetcd.ctl.endpoints import BadUrl
from learnetcd.ctl.v3.commands import keys, watching
from learnetcd.ctl.v3.failures import error, misused
from learnetcd.ctl.v3.gateway import ask
from learnetcd.ctl.v3.output import print_lines
from learnetcd.ctl.v3.settings import endpoint, usable
from learnetcd.text import text_to_bytes

AT_ONCE = 1000
"""Keys that are read at once."""
MOST_OPERATIONS = 128
"""What a transaction may have, unless a server says otherwise."""
REPORT_S = 30


def make_mirror(call: Call) -> None:
    """Copy all keys, then each change, until Ctrl+C."""
    prefix, there = text_to_bytes(call.text("prefix")), text_to_bytes(call.text("dest-prefix"))
    is_at_the_root = call.is_on("no-dest-prefix")
    if there and is_at_the_root:
        what = "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time"
        raise misused(f"{what}, choose one")
    mirror = Mirror(destination(call), prefix, b"" if is_at_the_root else there or prefix)
    Thread(target=mirror.keep_counting, daemon=True).start()
    everything = RangeRequest(prefix or keys.FIRST_KEY, keys.end_of_prefix(prefix), limit=AT_ONCE)
    revision = copy(call.client, everything, mirror)
    request = WatchCreateRequest(everything.key, everything.range_end, start_revision=revision + 1)
    for answer in watching.answers(call, request):
        if answer.canceled:
            raise error(watching.why(answer))
        for _, events in groupby(
            answer.events, lambda event: (event.kv or KeyValue()).mod_revision
        ):
            mirror.change(list(events))


def destination(call: Call) -> EndpointClient:
    """Return a client for the other cluster."""
    ca, cert, key = (call.text(f"dest-{name}") for name in ("cacert", "cert", "key"))
    files = usable(Certificates(ca, cert, key))
    is_secure = files != Certificates() or not call.flags.get("dest-insecure-transport", True)
    try:
        there = endpoint(call.arguments[0], is_secure=is_secure)
    except BadUrl as trouble:
        raise misused(str(trouble)) from None
    return EndpointClient(replace(call.settings, endpoints=(there,), certificates=files))


def copy(client: EndpointClient, request: RangeRequest, mirror: Mirror) -> int:
    """Copy all keys as they are at one revision, and return that."""
    revision = 0
    while True:
        answer = ask(client, "kv/range", request, RangeResponse)
        revision = revision or (answer.header or ResponseHeader()).revision
        for kv in answer.kvs:
            mirror.change([Event(EventType.PUT, kv)])
        if not answer.more:
            return revision
        request = replace(request, key=answer.kvs[-1].key + b"\0", revision=revision)


@dataclass(slots=True)
class Mirror:
    """The keys in the other cluster."""

    client: EndpointClient
    prefix: bytes
    """What the keys begin with here."""
    there: bytes
    """What they begin with there."""
    changes: int = 0
    """So many are done."""

    def change(self, events: Sequence[Event]) -> None:
        """Do what was done in one revision."""
        for first in range(0, len(events), MOST_OPERATIONS):
            some = events[first : first + MOST_OPERATIONS]
            request = TxnRequest(success=tuple(map(self.operation, some)))
            ask(self.client, "kv/txn", request, TxnResponse)
            self.changes += len(some)

    def operation(self, event: Event) -> RequestOp:
        """Return the operation that makes the same change there."""
        kv = event.kv or KeyValue()
        key = self.there + kv.key.removeprefix(self.prefix)
        if event.type is EventType.DELETE:
            return RequestOp(request_delete_range=DeleteRangeRequest(key))
        return RequestOp(request_put=PutRequest(key, kv.value))

    def keep_counting(self) -> None:
        """Print now and then how many changes are done."""
        while True:
            time.sleep(REPORT_S)
            print_lines([str(self.changes)])
