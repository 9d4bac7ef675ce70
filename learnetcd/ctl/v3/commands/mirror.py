"""Mirroring: copy one cluster's keys to another, then forward each change.

    $ learnetcd etcdctl make-mirror --prefix /jobs/ 10.0.0.9:2379        until Ctrl+C

    1. read      the keys at one revision, in batches      put each in the destination
    2. watch     starting at the next revision             apply each change to the destination

Changes made by one transaction in the source are also applied in one transaction in the
destination. Revisions and leases are not preserved. A key that was deleted while no mirror was
running remains in the destination.

Source: etcd 3.4 etcdctl/ctlv3/command/make_mirror_command.go; clientv3/mirror/syncer.go.

Differs: a deletion of more keys than a transaction allows is split into several transactions.
etcdctl exits with an error.
"""

from __future__ import annotations

import threading
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import groupby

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
from learnetcd.ctl.endpoints import InvalidUrlError
from learnetcd.ctl.host import host
from learnetcd.ctl.v3.commands import keys, watch_command
from learnetcd.ctl.v3.failures import bad_arguments_error, error
from learnetcd.ctl.v3.gateway import send_request
from learnetcd.ctl.v3.line import log_in, prompt_for_missing_password
from learnetcd.ctl.v3.output import print_lines
from learnetcd.ctl.v3.settings import check_certificates, parse_endpoint
from learnetcd.text import text_to_bytes

READ_BATCH_SIZE = 1000
"""The number of keys read per batch."""
MAX_TXN_OPERATIONS = 128
"""The server's default limit on operations per transaction."""
REPORT_S = 30


def make_mirror(call: Call) -> None:
    """Copy all keys, then each change, until Ctrl+C."""
    prefix = text_to_bytes(call.text("prefix"))
    dest_prefix = text_to_bytes(call.text("dest-prefix"))
    drops_prefix = call.bool_flag("no-dest-prefix")
    if dest_prefix and drops_prefix:
        problem = "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time"
        raise bad_arguments_error(f"{problem}, choose one")
    batch_size = int(call.flags.get("max-txn-ops", MAX_TXN_OPERATIONS))
    if batch_size < 1:
        raise bad_arguments_error(f"--max-txn-ops must be positive, not {batch_size}")
    if not dest_prefix and not drops_prefix:
        dest_prefix = prefix
    mirror = Mirror(destination_client(call), prefix, dest_prefix, batch_size=batch_size)
    has_ended = threading.Event()
    threading.Thread(target=mirror.report_progress, args=(has_ended,), daemon=True).start()
    try:
        copy_and_follow(call, mirror)
    finally:
        has_ended.set()


def copy_and_follow(call: Call, mirror: Mirror) -> None:
    """Copy the keys, unless `--rev` is above 1, and then each change."""
    everything = RangeRequest(
        mirror.prefix or keys.FIRST_KEY, keys.end_of_prefix(mirror.prefix), limit=READ_BATCH_SIZE
    )
    start_revision = call.number("rev")
    if start_revision <= 1:
        copied_revision = copy(call.client, everything, mirror)
        start_revision = copied_revision + 1
    request = WatchCreateRequest(everything.key, everything.range_end, start_revision)
    for response in watch_command.watch_responses(call, request):
        if response.canceled:
            raise error(watch_command.cancel_reason(response))
        for _, events in groupby(response.events, _revision_of):
            mirror.apply_events(list(events))


def _revision_of(event: Event) -> int:
    return event.kv.mod_revision if event.kv else 0


def destination_client(call: Call) -> EndpointClient:
    """Return a client for the other cluster."""
    ca, cert, key = (call.text(f"dest-{name}") for name in ("cacert", "cert", "key"))
    files = check_certificates(Certificates(ca, cert, key))
    is_secure = bool(ca or cert or key) or not call.flags.get("dest-insecure-transport", True)
    try:
        dest_endpoint = parse_endpoint(call.arguments[0], is_secure=is_secure)
    except InvalidUrlError as failure:
        raise bad_arguments_error(str(failure)) from None
    user = call.text("dest-user")
    if call.text("dest-password") and not user:
        raise bad_arguments_error("--dest-password requires --dest-user")
    settings = replace(call.settings, endpoints=(dest_endpoint,), certificates=files, username=user)
    client = host().connect(settings)
    if user:
        flags = prompt_for_missing_password({"user": user, "password": call.text("dest-password")})
        log_in(replace(call, settings=settings, flags=flags, client=client))
    return client


def copy(client: EndpointClient, request: RangeRequest, mirror: Mirror) -> int:
    """Copy all keys at a single revision, and return that revision."""
    revision = 0
    while True:
        response = send_request(client, "kv/range", request, RangeResponse)
        if not revision:
            revision = (response.header or ResponseHeader()).revision
        for kv in response.kvs:
            mirror.apply_events([Event(EventType.PUT, kv)])
        if not response.more:
            return revision
        next_key = response.kvs[-1].key + b"\0"  # the lowest key after the last one read
        request = replace(request, key=next_key, revision=revision)


@dataclass(slots=True)
class Mirror:
    """Applies the source cluster's events to the destination cluster."""

    client: EndpointClient
    prefix: bytes
    """The key prefix in the source cluster."""
    dest_prefix: bytes
    """The key prefix in the destination cluster."""
    changes: int = 0
    """The number of changes applied so far."""
    batch_size: int = MAX_TXN_OPERATIONS

    def apply_events(self, events: Sequence[Event]) -> None:
        """Apply the events of one revision."""
        for first in range(0, len(events), self.batch_size):
            batch = events[first : first + self.batch_size]
            request = TxnRequest(success=tuple(map(self.operation, batch)))
            send_request(self.client, "kv/txn", request, TxnResponse)
            self.changes += len(batch)

    def operation(self, event: Event) -> RequestOp:
        """Return the operation that makes the same change in the destination."""
        kv = event.kv or KeyValue()
        key = self.dest_prefix + kv.key.removeprefix(self.prefix)
        if event.type is EventType.DELETE:
            return RequestOp(request_delete_range=DeleteRangeRequest(key))
        return RequestOp(request_put=PutRequest(key, kv.value))

    def report_progress(self, has_ended: threading.Event) -> None:
        """Periodically print the number of changes applied."""
        while not has_ended.wait(REPORT_S):
            print_lines([str(self.changes)])
