"""The sorted map against a dict, with forks taken in between."""

from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.etcd.store_v3 import sorted_map
from learnetcd.etcd.store_v3.sorted_map import SortedMap

STEP = st.tuples(st.sampled_from(["set", "set", "set", "delete", "fork"]), st.integers(0, 30))


@settings(max_examples=3 * settings.default.max_examples)
@given(st.lists(STEP, max_size=80), st.integers(-1, 31), st.integers(-1, 31))
def test_sorted_map_matches_a_dict_and_forks_are_independent(steps, low, high):
    # So that there are many rows.
    original_limit, sorted_map.MAX_ROW_LENGTH = (
        sorted_map.MAX_ROW_LENGTH,
        4,
    )
    try:
        actual, model, forks = SortedMap(), {}, []
        for number, (action, key) in enumerate(steps):
            if action == "set":
                actual[key] = model[key] = (number,)
            elif action == "delete" and key in model:
                del actual[key], model[key]
            elif action == "fork":
                forks.append((actual.fork(), model.copy()))
    finally:
        sorted_map.MAX_ROW_LENGTH = original_limit
    assert list(actual.items(-1)) == sorted(model.items())
    assert len(actual) == len(model)
    within = [(key, value) for key, value in sorted(model.items()) if low <= key < high]
    assert list(actual.items(low, high)) == within
    assert actual.values(low, high) == [value for _, value in within]
    assert actual.count(low, high) == len(within)
    assert actual.count(low) == len(actual.values(low)) == sum(key >= low for key in model)
    for fork, fork_model in forks:
        assert list(fork.items(-1)) == sorted(fork_model.items())
        for key, value in actual.changes_since(fork):
            assert fork_model.get(key) != value
            if value is None:
                del fork_model[key]
            else:
                fork_model[key] = value
        assert fork_model == model
