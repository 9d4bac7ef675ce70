"""The JSON of etcd's snapshots: its own, read and written the same; and what is none, refused."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.store_v2 import EtcdError, Store, event_json, timestamp
from learnetcd.etcd.store_v2.snapshot_json import (
    InvalidStoreSnapshotError,
    decode_store,
    encode_chunks,
    snapshot_json,
)
from learnetcd.etcd.wire import raftpb, snappb
from tests.support.paths import VECTORS

SNAPSHOTS = sorted(VECTORS.glob("*/**/*.snap"))


def read_snapshot_data(path):
    """What a snapshot file of etcd holds."""
    return raftpb.Snapshot.decode(snappb.Snapshot.decode(path.read_bytes()).data).data


# --- what etcd wrote ----------------------------------------------------------------------------


@pytest.mark.parametrize("path", SNAPSHOTS, ids=lambda path: f"{path.parts[-4]}-{path.stem}")
def test_a_store_that_etcd_saved_is_written_the_same_byte_for_byte(path):
    data = read_snapshot_data(path)
    assert snapshot_json(decode_store(data)) == data


def test_replaying_the_etcd_log_reproduces_its_snapshots():
    """The same tree, index, events and statistics; but for reads that etcd makes of its own."""
    log = json.loads((VECTORS / "single/wal.json").read_text(encoding="utf-8"))
    snapshots = {int(path.stem[17:], 16): path for path in SNAPSHOTS if "single" in path.parts}
    store, compared = Store(["0", "1"]), 0
    for record in log["records"]:
        if record["type"] != "entry":
            continue
        apply(store, record["entry"])
        if record["entry"]["index"] in snapshots:
            theirs = decode_store(read_snapshot_data(snapshots[record["entry"]["index"]]))
            store.statistics.counters["getsFail"] = theirs.statistics.counters["getsFail"]
            assert without_ttl(snapshot_json(store)) == without_ttl(snapshot_json(theirs))
            compared += 1
    assert compared == 2


def test_responses_match_the_json_recorded_from_etcd():
    """Requests and answers of the same member, from its HTTP interface."""
    store = Store(["0", "1"])
    for _ in range(3):  # what etcd writes before it is ready: itself, its name, the version
        store.set("/0/before")
    for exchange in json.loads((VECTORS / "store/http.json").read_text(encoding="utf-8")):
        entry = exchange.get("entry")
        if entry is None:  # a local read, after two seconds in which a key expired
            while store.expire_next(1_795_341_448_000_000_000):
                pass
            continue
        result = execute(store, entry["request"])
        if isinstance(result, EtcdError):
            text = event_json.encode_error(replace_prefix(result))
        else:
            text = event_json.encode_event(result).replace('"key":"/1', '"key":"')
        assert without_ttl(text.encode()) == without_ttl(json.dumps(exchange["body"]).encode())


def apply(store, entry):
    if entry["type"] == "conf_change":
        change = entry["conf_change"]
        attributes = json.dumps(
            {"peerURLs": json.loads(change["context"])["peerURLs"]}, separators=(",", ":")
        )
        store.create(f"/0/members/{change['node_id']}/raftAttributes", attributes)
    elif entry.get("request"):
        execute(store, entry["request"])


def execute(store, request):
    """What etcd's apply makes of a request (etcd 3.4 etcdserver/apply_v2.go)."""
    path, value, expiry = (
        request["Path"],
        request["Val"],
        {"expires_ns": request["Expiration"] or None},
    )
    previous = {"prev_value": request["PrevValue"], "prev_index": request["PrevIndex"]}
    is_dir, refresh = {"is_dir": request["Dir"]}, {"refresh": bool(request["Refresh"])}
    try:
        match request["Method"], request["PrevExist"], any(previous.values()):
            case "SYNC", _, _:
                while store.expire_next(request["Time"]):
                    pass
                return None
            case "QGET", _, _:
                return store.get(path, recursive=request["Recursive"])
            case "POST", _, _:
                return store.create(path, value, in_order=True, **is_dir, **expiry)
            case "DELETE", _, True:
                return store.compare_and_delete(path, **previous)
            case "DELETE", _, False:
                return store.delete(path, recursive=request["Recursive"], **is_dir)
            case _, False, _:
                return store.create(path, value, **is_dir, **expiry)
            case _, _, True:
                return store.compare_and_swap(path, value, **previous, **expiry, **refresh)
            case _, True, False:
                return store.update(path, value, **expiry, **refresh)
            case _:
                return store.set(path, value, **is_dir, **expiry, **refresh)
    except EtcdError as error:
        return error


def replace_prefix(error):
    return EtcdError(error.code, error.cause.removeprefix("/1"), error.index)


def without_ttl(text):
    """The document, without the seconds that were left by a member's clock."""

    def strip(value):
        if isinstance(value, dict):
            return {name: strip(item) for name, item in value.items() if name != "ttl"}
        return [strip(item) for item in value] if isinstance(value, list) else value

    return strip(json.loads(text))


# --- what we write ------------------------------------------------------------------------------


@pytest.mark.parametrize("writes", [0, 1, 999, 1000, 1001, 2500])
def test_event_history_ring_buffer_has_the_same_layout_as_in_etcd(writes):
    store = Store(["0", "1"])
    for number in range(writes):
        store.set("/1/x", str(number))
    queue = json.loads(snapshot_json(store))["WatcherHub"]["EventHistory"]["Queue"]
    slots, front, back = [None] * 1000, 0, 0
    for index in range(1, writes + 1):  # etcd 2.3 store/event_queue.go, insert
        front = (front + 1) % 1000 if index > 1000 else front
        slots[back] = index
        back = (back + 1) % 1000
    assert [slot and slot["node"]["modifiedIndex"] for slot in queue["Events"]] == slots
    assert (queue["Size"], queue["Front"], queue["Back"]) == (min(writes, 1000), front, back)
    assert snapshot_json(decode_store(snapshot_json(store))) == snapshot_json(store)


def test_restored_store_behaves_like_the_saved_one():
    store = Store(["0", "1"])
    store.set("/1/x", "1", expires_ns=10**18)
    store.set("/1/d/y", "2")
    reloaded = decode_store(snapshot_json(store))
    for target in (store, reloaded):
        target.update("/1/d/y", "3")
        assert target.expire_next(10**18) is not None
        target.create("/1/d", in_order=True)
    assert snapshot_json(reloaded) == snapshot_json(store)
    assert reloaded.digest() == store.digest()


def test_the_deepest_tree_that_can_be_made_can_be_saved_and_restored():
    store = Store()
    store.set("/d" * 200, "deep")
    assert decode_store(snapshot_json(store)).digest() == store.digest()


def test_refresh_is_marked_in_a_snapshot_but_not_in_a_response():
    store = Store()
    store.set("/x", "1", expires_ns=10**18)
    event = store.update("/x", refresh=True, expires_ns=2 * 10**18)
    assert "refresh" not in event_json.encode_event(event)
    assert list(decode_store(snapshot_json(store)).history)[-1] == event
    assert b'"createdIndex":1},"refresh":true},null' in snapshot_json(store)


# --- words --------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("plain", '"plain"'),
        ('"\\', r'"\"\\"'),
        ("\n\r\t", r'"\n\r\t"'),
        ("\0\b\f\x1f\x7f", r'"\u0000\u0008\u000c\u001f' + '\x7f"'),
        ("<b>&", r'"\u003cb\u003e\u0026"'),
        ("\u2028\u2029", r'"\u2028\u2029"'),
        ("é世😀", '"é世😀"'),
        (b"\xff\xfe\x80".decode("utf-8", "surrogateescape"), r'"\ufffd\ufffd\ufffd"'),
    ],
)
def test_a_string_is_written_as_go_writes_it(text, expected):
    assert event_json.encode_string(text) == expected


@given(st.text())
def test_a_string_can_be_read_back(text):
    read = json.loads(event_json.encode_string(text))
    assert read == "".join(
        "\ufffd" if "\ud800" <= character <= "\udfff" else character for character in text
    )


@pytest.mark.parametrize(
    ("text", "at_ns"),
    [
        ("1970-01-01T00:00:00Z", 0),
        ("2026-11-22T10:05:45.59927163Z", 1_795_341_945_599_271_630),
        ("2262-04-11T23:47:16.854775807Z", (1 << 63) - 1),
        ("1969-12-31T23:59:59.9Z", -100_000_000),
    ],
)
def test_a_time_is_written_with_as_many_digits_as_it_needs(text, at_ns):
    assert timestamp.format_ns(at_ns) == text
    assert timestamp.parse_ns(text) == at_ns


@given(st.integers(-(1 << 63), (1 << 63) - 1))
def test_every_time_that_a_log_can_hold_can_be_written_and_read(at_ns):
    assert timestamp.parse_ns(timestamp.format_ns(at_ns)) == at_ns


@given(st.datetimes(timezones=st.just(UTC)))
def test_timestamps_agree_with_python_datetime(moment):
    """Whose own one the store does without, because it comes with a clock."""
    at_ns = (moment - datetime(1970, 1, 1, tzinfo=UTC)) // timedelta(microseconds=1) * 1000
    assert timestamp.parse_ns(moment.isoformat()) == at_ns
    assert timestamp.format_ns(at_ns).removesuffix("Z")[:19] == moment.isoformat()[:19]


@pytest.mark.parametrize(
    "text",
    ["", "2026-11-22", "2026-02-29T00:00:00Z", "2026-13-01T00:00:00Z", "2026-01-01T24:00:00Z",
     "2026-01-01T00:00:00", "0000-01-01T00:00:00Z", "٢026-01-01T00:00:00Z"],
)  # fmt: skip
def test_invalid_timestamp_is_rejected(text):
    with pytest.raises(ValueError, match="valid"):
        timestamp.parse_ns(text)


def test_timestamp_with_a_zone_offset_parses_to_the_same_instant():
    """Etcd writes deadlines in the zone of the member."""
    assert timestamp.parse_ns("2026-11-22T18:05:45.5+08:00") == timestamp.parse_ns(
        "2026-11-22T10:05:45.5Z"
    )


# --- what is no saved store ---------------------------------------------------------------------


def document():
    store = Store(["0", "1"])
    store.set("/1/x", "1", expires_ns=10**18)
    store.delete("/1/x")
    store.set("/1/d/y", "2", expires_ns=10**18)
    return json.loads(snapshot_json(store))


def value_paths(value, path=()):
    """The way to each value in a document."""
    yield path
    if isinstance(value, dict | list):
        for name, item in list(value.items() if isinstance(value, dict) else enumerate(value))[:9]:
            yield from value_paths(item, (*path, name))


@settings(max_examples=5 * settings.default.max_examples)
@given(st.data())
def test_corrupt_snapshot_is_rejected_or_loads_as_a_valid_store(data):
    corrupt = {"": document()}
    *path, last = data.draw(st.sampled_from([("", *path) for path in value_paths(corrupt[""])]))
    container = corrupt
    for name in path:
        container = container[name]
    other = st.sampled_from([None, True, -1, 7, 1.5, "", "x", [], {}, [{}], {"Path": "/"}])
    if data.draw(st.booleans()):
        container[last] = data.draw(other)
    elif last:
        del container[last]
    try:
        store = decode_store(json.dumps(corrupt[""]).encode())
    except InvalidStoreSnapshotError:
        return
    assert snapshot_json(decode_store(snapshot_json(store))) == snapshot_json(store)


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (b"", "Expecting value"),
        (b"\xff", "decode"),
        (b"null", "NoneType"),
        (b"{}", "'CurrentVersion' is missing"),
        (b'{"CurrentVersion":3}', "found version 3, expected 2"),
        (b'{"CurrentVersion":2,"Root":' + b'{"a":' * 100_000, "nested too deep"),
    ],
)
def test_invalid_snapshot_json_is_rejected(data, reason):
    with pytest.raises(InvalidStoreSnapshotError, match=reason):
        decode_store(data)


def test_events_with_a_gap_are_rejected():
    corrupt = document()
    corrupt["WatcherHub"]["EventHistory"]["Queue"]["Events"][1] = None
    with pytest.raises(
        InvalidStoreSnapshotError, match="its events are not the last 2 up to index 3"
    ):
        decode_store(json.dumps(corrupt).encode())


# --- large stores -------------------------------------------------------------------------------


def test_snapshot_chunk_size_does_not_grow_with_the_store():
    """While one piece is made, the member that serves others stands still."""
    store = Store()
    for number in range(300):
        store.set(f"/directory/{number}", "x" * 1000)
    longest = max(map(len, encode_chunks(store)))
    assert 1000 < longest < 1500
    assert len(snapshot_json(store)) > 300 * longest


def test_long_values_are_read_one_by_one(monkeypatch):
    """Only between two calls of C code other threads have their turn."""
    store, lengths, loads = Store(), [], json.loads
    for number in range(30):
        store.set(f"/{number}", f"{number}" + '\\"<{"":0}\U0001f600' * 10_000)

    def spy(text, **options):
        lengths.append(len(text))
        return loads(text, **options)

    data = snapshot_json(store)
    monkeypatch.setattr(json, "loads", spy)
    reloaded = decode_store(data)
    assert max(lengths) < len(data) / 30
    assert snapshot_json(reloaded) == data


def test_long_key_round_trips_and_an_unterminated_string_is_rejected():
    store = Store()
    store.set("/" + "x" * 100_000, "value")
    data = snapshot_json(store)
    assert snapshot_json(decode_store(data)) == data
    with pytest.raises(InvalidStoreSnapshotError):
        decode_store(data + b'"' + b'\\"' * 100_000)
    with pytest.raises(InvalidStoreSnapshotError):
        decode_store(b'{"CurrentVersion":{"":7}}')


def test_long_string_is_encoded_like_the_concatenation_of_its_parts():
    value = 'x<"\ud800\U0001f600' * 100_000
    assert (
        event_json.encode_string(value)
        == f'"{event_json.encode_string(value[:5])[1:-1] * 100_000}"'
    )
