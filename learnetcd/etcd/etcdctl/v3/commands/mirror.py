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

import threading
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.credentials import Certificates
from learnetcd.etcd.etcdctl.endpoints import InvalidUrlError
from learnetcd.etcd.etcdctl.exchange import NO_CERTIFICATES
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.settings import Settings
from learnetcd.etcd.etcdctl.v3.commands import keys, watch_command
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.line import log_in, prompt_for_missing_password
from learnetcd.etcd.etcdctl.v3.output import print_lines
from learnetcd.etcd.etcdctl.v3.settings import check_certificates, parse_endpoint
from learnetcd.etcd.wire.rpcpb.kv import (
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.values import Event, EventType, KeyValue, ResponseHeader
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.util.text import text_to_bytes

READ_BATCH_SIZE = 1000
"""The number of keys read per batch."""
MAX_TXN_OPERATIONS = 128
"""The server's default limit on operations per transaction."""
REPORT_S = 30
"""The interval between progress reports."""


@dataclass(slots=True)
class Mirror:
    """Applies the source cluster's events to the destination cluster."""

    client: EndpointClient
    """The client for the destination cluster."""
    prefix: bytes
    """The key prefix in the source cluster."""
    dest_prefix: bytes
    """The key prefix in the destination cluster."""
    changes: int = 0
    """The number of changes applied so far."""
    batch_size: int = MAX_TXN_OPERATIONS
    """The most operations to send in one transaction."""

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


def make_mirror(call: Call) -> None:
    """Copy all keys, then each change, until Ctrl+C."""
    mirror = _mirror_from_flags(call)
    has_ended = threading.Event()
    threading.Thread(target=mirror.report_progress, args=(has_ended,), daemon=True).start()
    try:
        copy_and_follow(call, mirror)
    finally:
        has_ended.set()


# --- reading the source ---------------------------------------------------------------------------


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


def copy(client: EndpointClient, request: RangeRequest, mirror: Mirror) -> int:
    """Copy all keys at a single revision, and return that revision."""
    response = send_request(client, "kv/range", request, RangeResponse)
    revision = (response.header or ResponseHeader()).revision
    while True:
        for kv in response.kvs:
            mirror.apply_events([Event(EventType.PUT, kv)])
        if not response.more:
            return revision
        next_key = response.kvs[-1].key + b"\0"  # the lowest key after the last one read
        next_request = replace(request, key=next_key, revision=revision)
        response = send_request(client, "kv/range", next_request, RangeResponse)


def _revision_of(event: Event) -> int:
    return (event.kv or KeyValue()).mod_revision


# --- setting up the destination -------------------------------------------------------------------


def _mirror_from_flags(call: Call) -> Mirror:
    prefix = text_to_bytes(call.text("prefix"))
    dest_prefix = text_to_bytes(_destination_prefix(call))
    batch_size = int(call.flags.get("max-txn-ops", MAX_TXN_OPERATIONS))
    if batch_size < 1:
        raise bad_arguments_error(f"--max-txn-ops must be positive, not {batch_size}")
    return Mirror(destination_client(call), prefix, dest_prefix, batch_size=batch_size)


def _destination_prefix(call: Call) -> str:
    """Return what replaces `--prefix` in the destination. By default, keys keep their names."""
    dest_prefix = call.text("dest-prefix")
    if call.bool_flag("no-dest-prefix"):
        if dest_prefix:
            problem = "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time"
            raise bad_arguments_error(f"{problem}, choose one")
        return ""
    return dest_prefix or call.text("prefix")


def destination_client(call: Call) -> EndpointClient:
    """Return a client for the destination cluster, logged in if `--dest-user` is given."""
    settings = _destination_settings(call)
    password = call.text("dest-password")
    if password and not settings.username:
        raise bad_arguments_error("--dest-password requires --dest-user")
    client = host().connect(settings)
    if settings.username:
        # Log in as if `--user` and `--password` had been given. The client keeps the token.
        flags = prompt_for_missing_password({"user": settings.username, "password": password})
        log_in(replace(call, settings=settings, flags=flags, client=client))
    return client


def _destination_settings(call: Call) -> Settings:
    """Return the command's settings, with the destination's endpoint, certificates and user."""
    certificates = Certificates(
        ca_file=call.text("dest-cacert"),
        cert_file=call.text("dest-cert"),
        key_file=call.text("dest-key"),
    )
    check_certificates(certificates)
    allows_plain_http = call.flags.get("dest-insecure-transport", True)  # on by default
    is_secure = certificates != NO_CERTIFICATES or not allows_plain_http
    try:
        endpoint = parse_endpoint(call.arguments[0], is_secure=is_secure)
    except InvalidUrlError as failure:
        raise bad_arguments_error(str(failure)) from None
    user = call.text("dest-user")
    return replace(call.settings, endpoints=(endpoint,), certificates=certificates, username=user)
