"""The store against what etcd does, and against the simplest model: a dict."""

import subprocess
import sys

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.store_v2 import EtcdError, Event, Node, Store
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.etcd.store_v2.tree import find, node_of

KEYS = st.sampled_from(["/a", "/b", "/c", "/ü", "/d"])
COMMANDS = st.lists(
    st.one_of(
        st.tuples(st.just("set"), KEYS, st.text(max_size=5)),
        st.tuples(st.just("delete"), KEYS, st.just("")),
        st.tuples(st.just("get"), KEYS, st.just("")),
    ),
    max_size=40,
)


def run(store: Store, command: tuple[str, str, str]) -> Event | EtcdError:
    action, path, value = command
    try:
        match action:
            case "set":
                return store.set(path, value)
            case "delete":
                return store.delete(path)
            case _:
                return store.get(path)
    except EtcdError as error:
        return error


# --- what etcd does -----------------------------------------------------------------------------


def test_a_first_set_makes_the_key_and_has_no_previous_node():
    event = Store().set("/greeting", "hello")
    assert event == Event("set", Node("/greeting", "hello", 1, 1), None)
    assert event.created


def test_a_plain_set_over_an_old_key_gives_it_a_new_created_index():
    """Etcd keeps the created index for update and compare-and-swap only."""
    store = Store()
    store.set("/x", "1")
    event = store.set("/x", "2")
    assert event == Event("set", Node("/x", "2", 2, 2), Node("/x", "1", 1, 1))
    assert not event.created


def test_delete_returns_the_previous_node_and_sets_the_modified_index():
    store = Store()
    store.set("/x", "1")
    assert store.delete("/x") == Event("delete", Node("/x", None, 1, 2), Node("/x", "1", 1, 1))
    assert store.etcd_index == 2


def test_a_get_changes_nothing():
    store = Store()
    store.set("/x", "1")
    before = store.digest()
    assert store.get("/x") == Event("get", Node("/x", "1", 1, 1))
    assert store.digest() == before


@pytest.mark.parametrize("action", ["get", "delete"])
def test_missing_key_gives_error_100_and_does_not_change_the_index(action: str):
    store = Store()
    store.set("/x", "1")
    error = run(store, (action, "/y", ""))
    assert error == EtcdError(100, cause="/y", index=1)
    assert str(error) == "100: Key not found (/y) [1]"
    assert store.etcd_index == 1


def test_empty_value_can_be_stored():
    store = Store()
    store.set("/x", "")
    assert store.get("/x").node.value == ""


@pytest.mark.parametrize("path", ["x", "/x", "//x", "/x/", "/./x", "/y/../x", "/../x"])
def test_every_way_to_write_a_path_names_the_same_key(path: str):
    store = Store()
    assert store.set(path, "1").node.key == "/x"
    assert store.get("/x").node.value == "1"


@pytest.mark.parametrize("path", ["", "/", "/x/.."])
@pytest.mark.parametrize("action", ["set", "create", "update", "compare_and_swap", "delete"])
def test_the_root_cannot_be_changed(path: str, action: str):
    store = Store()
    with pytest.raises(EtcdError) as raised:
        getattr(store, action)(path)
    assert raised.value == EtcdError(107, "/", 0)


def test_initial_directories_are_read_only_and_do_not_raise_the_index():
    store = Store(["0", "1"])
    assert store.etcd_index == 0
    assert [node.key for node in store.nodes()] == ["/0", "/1"]
    for action in (store.set, store.create, store.update, store.compare_and_swap, store.delete):
        with pytest.raises(EtcdError) as raised:
            action("/1", recursive=True) if action == store.delete else action("/1")
        assert raised.value == EtcdError(107, "/", 0)
    with pytest.raises(EtcdError) as raised:
        store.compare_and_delete("/1", prev_index=7)
    assert raised.value.code == 102  # etcd does not think of it there; nothing is lost by it
    assert store.set("/1/x", "1").node.modified_index == 1


def test_key_depth_is_limited_to_200():
    """Etcd takes any depth: a difference that is marked on the page."""
    store = Store()
    store.set("/d" * 200, "deep")
    with pytest.raises(EtcdError) as raised:
        store.set("/d" * 201, "deeper")
    assert raised.value.code in {104, 209}
    with pytest.raises(EtcdError) as raised:
        store.create("/e" * 201, is_dir=True)
    assert raised.value == EtcdError(209, "a key of more than 200 parts", 1)
    assert len(store.get("/d", recursive=True).node.nodes) == 1
    store.delete("/d", recursive=True)
    assert len(store) == 0


# --- times ---------------------------------------------------------------------------------------

NOW = 1_700_000_000 * SECOND_NS


@pytest.mark.parametrize(
    ("left_ns", "ttl"),
    [
        (10 * SECOND_NS, 10),
        (10 * SECOND_NS - 1, 10),
        (9 * SECOND_NS + 1, 10),
        (1, 1),
        (0, 0),
        (-SECOND_NS + 1, 0),
        (-SECOND_NS, -1),
    ],
)
def test_ttl_is_rounded_up_to_whole_seconds(left_ns: int, ttl: int):
    store = Store()
    assert store.set("/x", "1", expires_ns=NOW + left_ns, now_ns=NOW).node.ttl == ttl
    assert store.get("/x", now_ns=NOW).node.ttl == ttl


def test_keys_expire_in_deadline_order_and_each_raises_the_index():
    store = Store()
    for number, key in enumerate(["/c", "/a", "/b"]):
        store.set(key, "v", expires_ns=NOW + number)
    store.set("/stays", "v")
    expired = []
    while event := store.expire_next(NOW + 1):
        expired.append((event.action, event.node.key, event.node.modified_index))
    assert expired == [("expire", "/c", 5), ("expire", "/a", 6)]
    assert [node.key for node in store.nodes()] == ["/b", "/stays"]
    assert store.statistics.counters["expireCount"] == 2


def test_extended_or_removed_ttl_discards_the_old_deadline():
    store = Store()
    store.set("/later", "v", expires_ns=NOW)
    store.set("/never", "v", expires_ns=NOW)
    store.set("/new", "v", expires_ns=NOW)
    store.update("/later", refresh=True, expires_ns=NOW + 10)
    store.update("/never", "v")
    store.set("/new", "v")
    assert store.expire_next(NOW + 9) is None
    event = store.expire_next(NOW + 10)
    assert event is not None
    assert event.node.key == "/later"
    assert store.deadlines.first() is None


def test_expired_directory_removes_the_deadlines_of_its_children():
    store = Store()
    store.set("/d", is_dir=True, expires_ns=NOW)
    store.set("/d/x", "1", expires_ns=NOW + 5)
    store.set("/d/e/y", "2")
    event = store.expire_next(NOW)
    assert event is not None
    assert event.removed_directory
    assert len(store) == len(store.deadlines) == 0


def test_deadline_before_2000_is_ignored_on_create_but_not_on_update():
    """etcd 2.3 store/store.go, minExpireTime, which only internalCreate looks at."""
    store = Store()
    assert store.set("/x", "1", expires_ns=SECOND_NS).node.expires_ns is None
    assert store.update("/x", "1", expires_ns=SECOND_NS).node.expires_ns == SECOND_NS
    assert store.expire_next(2 * SECOND_NS) is not None


# --- statistics ----------------------------------------------------------------------------------


def test_rejections_are_counted_as_etcd_counts_them():
    """Some as success, and a create that finds a file on its way as a failed set as well."""
    store = Store()
    store.set("/f", "1")
    store.set("/d", is_dir=True)
    before = store.fork().statistics.counters
    for failing_call in (
        lambda: store.update("/d", "value"),
        lambda: store.compare_and_delete("/f", prev_value="2"),
        lambda: store.compare_and_delete("/d", prev_index=2),
        lambda: store.delete("/"),
        lambda: store.compare_and_swap("/f", "3", prev_value="2"),
        lambda: store.create("/f/below"),
        lambda: store.set("/f/below"),
        lambda: store.delete("/d"),
        lambda: store.get("/none"),
    ):
        with pytest.raises(EtcdError):
            failing_call()
    increments = {
        name: count - before[name]
        for name, count in store.statistics.counters.items()
        if count != before[name]
    }
    assert increments == {
        "updateSuccess": 1,
        "compareAndDeleteSuccess": 2,
        "deleteSuccess": 1,
        "compareAndSwapFail": 1,
        "createFail": 1,
        "setsFail": 2,
        "deleteFail": 1,
        "getsFail": 1,
    }


# --- against a dict -----------------------------------------------------------------------------


@given(COMMANDS)
def test_store_matches_a_dict_model(commands: list[tuple[str, str, str]]):
    store = Store()
    model: dict[str, str] = {}
    writes = 0
    for action, path, value in commands:
        old_value = model.get(path)
        event = run(store, (action, path, value))
        if action != "set" and old_value is None:
            assert event == EtcdError(100, path, writes)
            continue
        assert isinstance(event, Event)
        if action == "set":
            model[path] = value
        elif action == "delete":
            del model[path]
        if action != "get":
            writes += 1
            assert (event.prev_node.value if event.prev_node else None) == old_value
            assert event.node.modified_index == writes
        else:
            assert event.node.value == old_value
        assert store.etcd_index == writes
    assert {node.key: node.value for node in store.nodes()} == model
    assert len(store) == len(model)


@given(COMMANDS)
def test_modified_indexes_are_unique_and_not_below_created_indexes(
    commands: list[tuple[str, str, str]],
):
    store = Store()
    for command in commands:
        run(store, command)
    indexes = [node.modified_index for node in store.nodes()]
    assert len(set(indexes)) == len(indexes)
    for node in store.nodes():
        assert 1 <= node.created_index <= node.modified_index <= store.etcd_index


# --- the digest ---------------------------------------------------------------------------------


@given(COMMANDS, COMMANDS)
def test_digests_are_equal_exactly_when_contents_are_equal(
    first_commands: list[tuple[str, str, str]], other_commands: list[tuple[str, str, str]]
):
    first, other = Store(), Store()
    for command in first_commands:
        run(first, command)
    for command in other_commands:
        run(other, command)
    same = (first.etcd_index, first.nodes()) == (other.etcd_index, other.nodes())
    assert (first.digest() == other.digest()) == same


def test_a_deleted_key_leaves_nothing_in_the_digest_but_the_index():
    store, other = Store(), Store()
    store.set("/x", "1")
    store.delete("/x")
    other.set("/y", "2")
    other.delete("/y")
    assert store.digest() == other.digest() != Store().digest()


def test_overwritten_value_does_not_affect_the_digest():
    store, other = Store(), Store()
    store.set("/x", "1")
    other.set("/x", "2")
    assert store.digest() != other.digest()
    store.set("/x", "3")
    other.set("/x", "3")
    assert store.digest() == other.digest()


def test_key_and_value_are_not_run_together_in_the_digest():
    first, other = Store(), Store()
    first.set("/ab", "c")
    other.set("/a", "bc")
    assert first.digest() != other.digest()


@pytest.mark.outside
@pytest.mark.parametrize("hash_seed", ["0", "1", "2"])
def test_the_digest_is_the_same_on_every_machine(hash_seed: str):
    """Python hashes strings differently in each process; nothing of that may show."""
    program = (
        "from learnetcd.etcd.store_v2 import Store\n"
        "store = Store()\n"
        "for number in range(100): store.set(f'/k{number}', 'ü' * number)\n"
        "print(store.digest())\n"
    )
    environment = {"PYTHONHASHSEED": hash_seed, "PYTHONPATH": ":".join(sys.path)}
    result = subprocess.run(
        [sys.executable, "-c", program], env=environment, capture_output=True, text=True, check=True
    )
    assert result.stdout.strip() == "d210dbb347e37482180e33f87e395dc3"


# --- its price ----------------------------------------------------------------------------------


def test_fork_shares_all_unmodified_nodes():
    store = Store()
    for number in range(10_000):
        store.set(f"/k{number}", "v")
    fork = store.fork()
    assert fork.root is store.root
    fork.set("/k7", "other")
    assert [node.value for node in store.nodes()] == ["v"] * 10_000
    assert (store.get("/k7").node.value, fork.get("/k7").node.value) == ("v", "other")
    theirs, ours = fork.root.children, store.root.children
    untouched = sum(theirs.get(f"k{number}") is ours.get(f"k{number}") for number in range(10_000))
    assert untouched == 9_999
    # Of the 32 branches below the root, one was made anew.
    assert isinstance(ours._root, tuple)
    assert isinstance(theirs._root, tuple)
    is_copied = [a is not b for a, b in zip(ours._root, theirs._root, strict=True)]
    assert sum(is_copied) == 1


def test_old_root_is_unaffected_by_later_writes():
    store = Store()
    store.set("/d/x", "1")
    before = store.root
    store.delete("/d", recursive=True)
    old_entry = find(before, "/d/x")
    assert old_entry is not None
    assert node_of(old_entry).value == "1"
    assert find(store.root, "/d") is None
