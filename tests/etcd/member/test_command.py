"""Requests on their way through the log: in etcd's own bytes, and out again as they went in."""

import json
from itertools import product

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from learnetcd.errors import UserError
from learnetcd.etcd.member.command import (
    COMMAND_CACHE,
    MAX_CACHED_BYTES,
    Command,
    Expiry,
    UnknownCommand,
    decode_command,
    decode_uncached,
    expiration_time_ns,
)
from learnetcd.etcd.member.request import AuthRequest, ClusterRequest, KeyRequest, Method, ReadKind
from learnetcd.etcd.store_v2.path import clean
from learnetcd.etcd.wire import etcdserverpb
from tests.support.paths import VECTORS

ANY_TEXT = st.text(st.characters(), max_size=20)  # what a terminal gives need not be valid text
SECOND = 1_000_000_000


def valid_request(*args, **options):
    """A request, or an example that does not count because it can't be asked."""
    try:
        return KeyRequest(*args, **options)
    except UserError:
        assume(False)


@given(st.integers(0, (1 << 64) - 1), st.sampled_from(Method), st.text(max_size=20), st.text())
def test_command_round_trips(request_id, method, path, value):
    read = ReadKind.QUORUM if method is Method.GET else ReadKind.LOCAL
    command = Command(request_id, KeyRequest(method, clean(path), value, read))
    assert decode_uncached(command.encode()) == command


@given(st.booleans(), st.booleans(), st.none() | st.booleans(), ANY_TEXT, st.integers(0, 1 << 63))
def test_optional_request_fields_round_trip(is_dir, recursive, prev_exist, prev_value, prev_index):
    request = valid_request(
        Method.PUT,
        "/a/b",
        "1",
        is_dir=is_dir,
        recursive=recursive,
        prev_exist=prev_exist,
        prev_value=prev_value,
        prev_index=prev_index,
        refresh=is_dir,
    )
    for command in (Command(7, request), Command(7, request, expires_ns=SECOND)):
        assert decode_uncached(command.encode()) == command


def test_cached_command_equals_the_decoded_command():
    paths = ("/a", "a/", "/", "/\xe9", "/\udcc3\udca9")  # the last two are the same bytes
    texts = ("", "1", "\xe9", "\udcc3\udca9")
    times = ((None, None), (None, SECOND), (None, 0), (5, SECOND), (5, None))
    for method, path, value, prev_value, read, (ttl, expires_ns) in product(
        Method, paths, texts, texts, ReadKind, times
    ):
        request = KeyRequest(method, path, value, read, prev_value=prev_value, ttl=ttl)
        payload = Command(7, request, expires_ns).encode()
        assert decode_command(payload) == decode_uncached(payload)
    auth_payload = Command(7, AuthRequest(KeyRequest(Method.PUT, "/users/alice", "1"))).encode()
    assert decode_command(auth_payload) == decode_uncached(auth_payload)


def test_long_commands_are_not_cached():
    for value, is_cached in (("1", True), ("1" * MAX_CACHED_BYTES, False)):
        payload = Command(7, KeyRequest(Method.PUT, "/x", value)).encode()
        decode_command(payload)
        assert (payload in COMMAND_CACHE) is is_cached


@given(st.binary(max_size=30))
def test_non_utf8_value_round_trips(data):
    value = data.decode("utf-8", "surrogateescape")
    command = Command(7, KeyRequest(Method.PUT, "/x", value))
    assert decode_uncached(command.encode()).request.value == value
    assert data in command.encode()


def test_expiry_and_cluster_commands_round_trip():
    version = Command(7, ClusterRequest("/0/version", "3.4.0"))
    for command in (version, Expiry(1_500_000_000 * SECOND)):
        assert decode_uncached(command.encode()) == command


HTTP_EXCHANGES = json.loads((VECTORS / "single" / "http.json").read_text(encoding="utf-8"))
ENTRIES = [
    exchange["entry"]
    for exchange in HTTP_EXCHANGES
    if exchange.get("entry") and exchange["entry"].get("data_hex")
]


@pytest.mark.parametrize("entry", ENTRIES, ids=lambda entry: f"entry-{entry['index']}")
def test_request_recorded_from_etcd_round_trips(entry):
    payload = bytes.fromhex(entry["data_hex"])
    command = decode_command(payload)
    assert isinstance(command, Command)
    assert command.encode() == payload


@pytest.mark.parametrize(
    "payload",
    [
        b"",
        b"\x08",
        b"\x08\xff",
        b"no request at all",
        # v3, from a later release: the version of the cluster
        bytes.fromhex("a206020807a25100"),
        bytes.fromhex("08071200"),
        # etcd asks itself whether it is healthy
        etcdserverpb.Request(id=7, method="QGET", quorum=True).encode(),
    ],
)
def test_unrecognized_payload_decodes_as_foreign(payload):
    assert decode_command(payload) == UnknownCommand()


def test_ttl_deadline_overflows_64_bits_as_in_etcd():
    assert expiration_time_ns(10 * SECOND, 5) == 15 * SECOND
    assert expiration_time_ns(10 * SECOND, 0) == 10 * SECOND
    assert expiration_time_ns(10 * SECOND, 1 << 62) == 10 * SECOND
    assert expiration_time_ns(0, (1 << 63) // SECOND + 1) < 0
