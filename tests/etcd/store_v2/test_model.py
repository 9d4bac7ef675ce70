"""All commands against a simple model: a dict from keys to values, None being a directory.

The model knows nothing of events, deadlines or shared trees. And in every case, what the store
keeps in several places (tree, count, checksum, deadlines, history, JSON) must say the same.
"""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.store_v2 import EtcdError, Event, Store
from learnetcd.etcd.store_v2.node import SECOND_NS
from learnetcd.etcd.store_v2.snapshot_json import decode_store, snapshot_json

NOW = 1_700_000_000 * SECOND_NS
NAMES = st.sampled_from(["a", "b", "_h", "ü"])
KEYS = st.lists(NAMES, min_size=1, max_size=3).map(lambda names: "/" + "/".join(names))
VALUES = st.sampled_from(["", "1", "2", "<&>\u2028"])
EXPIRY = st.fixed_dictionaries(
    {"expires_ns": st.sampled_from([None, None, NOW, NOW + 1, NOW + 7 * SECOND_NS])}
)
REFRESH = st.fixed_dictionaries({"refresh": st.sampled_from([False, False, True])})
PREVIOUS = st.fixed_dictionaries(
    {"prev_value": st.sampled_from(["", "1", "2"]), "prev_index": st.sampled_from([0, 1, 2, 3])}
)
IS_DIR = st.fixed_dictionaries({"is_dir": st.booleans()})


def options(*parts):
    return st.tuples(*parts).map(
        lambda dicts: {name: part[name] for part in dicts for name in part}
    )


COMMAND = st.one_of(
    st.tuples(st.just("set"), KEYS, VALUES, options(IS_DIR, EXPIRY, REFRESH)),
    st.tuples(st.just("set"), KEYS, VALUES, options(IS_DIR, EXPIRY)),
    st.tuples(st.just("create"), KEYS, VALUES, options(IS_DIR, EXPIRY)),
    st.tuples(st.just("create"), KEYS, VALUES, options(st.just({"in_order": True}), EXPIRY)),
    st.tuples(st.just("update"), KEYS, VALUES, options(EXPIRY, REFRESH)),
    st.tuples(st.just("compare_and_swap"), KEYS, VALUES, options(PREVIOUS, EXPIRY, REFRESH)),
    st.tuples(
        st.just("delete"),
        KEYS,
        st.none(),
        options(IS_DIR, st.fixed_dictionaries({"recursive": st.booleans()})),
    ),
    st.tuples(st.just("compare_and_delete"), KEYS, st.none(), PREVIOUS),
    st.tuples(st.just("expire_next"), st.just(""), st.none(), st.just({})),
)
COMMANDS = st.lists(COMMAND, max_size=25)


def run(store, command):
    action, key, value, given_options = command
    try:
        if action == "expire_next":
            return store.expire_next(NOW + 1)
        method = getattr(store, action)
        return (
            method(key, **given_options) if value is None else method(key, value, **given_options)
        )
    except EtcdError as error:
        return error


def model_after(model, command, event):
    """What the dict holds after a command that was done."""
    action, key, value, given_options = command
    key = event.node.key
    if action in {"delete", "compare_and_delete", "expire_next"}:
        return {
            path: old_value
            for path, old_value in model.items()
            if not (path + "/").startswith(key + "/")
        }
    changed = dict(model)
    names = key.split("/")
    for end in range(2, len(names)):
        changed["/".join(names[:end])] = None
    if given_options.get("refresh"):
        value = model[key] or ""
    is_dir = given_options.get("is_dir", key in model and model[key] is None)
    changed[key] = None if is_dir else value
    return changed


def expected_error_code(model, command):
    """The code that a command is refused with by the dict alone; 0 if it is not."""
    action, key, value, given_options = command
    names = key.split("/")
    ancestors = ["/".join(names[:end]) for end in range(2, len(names))]
    if given_options.get("in_order"):
        ancestors.append(key)
        key = "/no/such/key"
    if any(model.get(path) is not None for path in ancestors):
        return 104
    exists, is_dir = key in model, key in model and model[key] is None
    must_exist = action in {"update", "compare_and_swap", "delete", "compare_and_delete"}
    if (must_exist or given_options.get("refresh")) and not exists:
        return 100
    match action:
        case "create" if exists:
            return 105
        case "set" | "compare_and_swap" | "compare_and_delete" if is_dir:
            return 102
        case "update" if is_dir and value:
            return 102
        case "delete" if is_dir and not given_options["is_dir"] | given_options["recursive"]:
            return 102
        case "delete" if is_dir and not given_options["recursive"]:
            return 108 if any(path.startswith(key + "/") for path in model) else 0
    return 0


@settings(max_examples=3 * settings.default.max_examples)
@given(COMMANDS)
def test_store_matches_a_dict_model_in_contents_and_errors(commands):
    store, model = Store(), {}
    for command in commands:
        writes = store.etcd_index
        result = run(store, command)
        if result is None:
            continue
        if isinstance(result, EtcdError):
            assert result.index == store.etcd_index == writes
            assert result.code in {expected_error_code(model, command), 101}
            if result.code == 101:
                assert expected_error_code(model, command) == 0
                assert command[0] in {"compare_and_swap", "compare_and_delete"}
        else:
            assert command[0] == "expire_next" or expected_error_code(model, command) == 0
            assert result.node.modified_index == store.etcd_index == writes + 1
            before, model = model, model_after(model, command, result)
            if result.prev_node is not None:
                assert result.prev_node.value == before[result.prev_node.key]
        assert {node.key: node.value for node in store.nodes()} == model
    check(store)


@given(COMMANDS, COMMANDS, COMMANDS)
def test_store_fork_is_independent_of_the_original(before, original_commands, fork_commands):
    store, expected_original, expected_fork = Store(), Store(), Store()
    for command in before:
        run(store, command)
    store.digest()  # from now on each write brings it up to date; the expected ones are made anew
    fork = store.fork()
    for command in [*before, *original_commands]:
        run(expected_original, command)
    for command in [*before, *fork_commands]:
        run(expected_fork, command)
    # In turns, so that a shared part that is written by one would be seen by the other.
    for number in range(max(len(original_commands), len(fork_commands))):
        for target, commands in ((store, original_commands), (fork, fork_commands)):
            if number < len(commands):
                run(target, commands[number])
    for actual, expected in ((store, expected_original), (fork, expected_fork)):
        assert snapshot_json(actual) == snapshot_json(expected)
        assert actual.digest() == expected.digest()
        check(actual)


def check(store):
    """What is kept in several places says the same."""
    nodes = store.nodes()
    assert len(store) == len(nodes)
    due = sorted((node.expires_ns, node.key) for node in nodes if node.expires_ns is not None)
    assert [deadline for row in store.deadlines._rows for deadline in row] == due
    assert store.deadlines.first() == (due[0] if due else None)
    assert [event.node.modified_index for event in store.history] == list(
        range(1, store.etcd_index + 1)
    )
    for node in nodes:
        assert 1 <= node.created_index <= node.modified_index <= store.etcd_index
        assert node.ttl == 0
        assert not node.nodes
    files = [node.modified_index for node in nodes if not node.is_dir]
    assert len(set(files)) == len(files)
    reloaded = decode_store(snapshot_json(store))
    assert reloaded.digest() == store.digest()
    assert snapshot_json(reloaded) == snapshot_json(store)
    assert list(reloaded.history) == list(store.history)


@pytest.mark.parametrize("recursive", [False, True])
@given(commands=COMMANDS)
@settings(max_examples=settings.default.max_examples // 2)
def test_directory_listing_is_sorted_and_omits_hidden_keys(commands, recursive):
    store = Store()
    for command in commands:
        run(store, command)
    event = store.get("/", recursive=recursive)
    assert isinstance(event, Event)
    listed = [node for node in walk(event.node) if node.key != "/"]
    assert [node.key for node in listed] == [
        node.key
        for node in store.nodes()
        if "/_" not in node.key and (recursive or node.key.count("/") == 1)
    ]


def walk(node):
    yield node
    for child in node.nodes:
        yield from walk(child)
