"""The sorted map against a dict, with forks taken in between."""

from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.core.mvcc import sorted_map
from learnetcd.core.mvcc.sorted_map import SortedMap

STEP = st.tuples(st.sampled_from(["set", "set", "set", "delete", "fork"]), st.integers(0, 30))


@settings(max_examples=3 * settings.default.max_examples)
@given(st.lists(STEP, max_size=80), st.integers(-1, 31), st.integers(-1, 31))
def test_it_holds_what_a_dict_would_hold_and_forks_stay_as_they_were(steps, low, high):
    longest, sorted_map.LONGEST_ROW = sorted_map.LONGEST_ROW, 4  # so that there are many rows
    try:
        tried, model, forks = SortedMap(), {}, []
        for number, (action, key) in enumerate(steps):
            if action == "set":
                tried[key] = model[key] = (number,)
            elif action == "delete" and key in model:
                del tried[key], model[key]
            elif action == "fork":
                forks.append((tried.fork(), model.copy()))
    finally:
        sorted_map.LONGEST_ROW = longest
    assert list(tried.items(-1)) == sorted(model.items())
    assert len(tried) == len(model)
    within = [(key, value) for key, value in sorted(model.items()) if low <= key < high]
    assert list(tried.items(low, high)) == within
    assert tried.values(low, high) == [value for _, value in within]
    assert tried.count(low, high) == len(within)
    assert tried.count(low) == len(tried.values(low)) == sum(key >= low for key in model)
    for fork, then in forks:
        assert list(fork.items(-1)) == sorted(then.items())
        for key, value in tried.changes_since(fork):
            assert then.get(key) != value
            if value is None:
                del then[key]
            else:
                then[key] = value
        assert then == model
