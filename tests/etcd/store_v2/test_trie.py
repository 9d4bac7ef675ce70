"""The hash trie against a dict, also where keys collide."""

from collections.abc import Callable

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.store_v2 import trie
from learnetcd.etcd.store_v2.trie import HashTrie

CHANGES = st.lists(st.tuples(st.integers(0, 120), st.booleans()), max_size=300)


@pytest.mark.parametrize(
    "place_of",
    [
        trie.hash_key,
        lambda key: 7,  # all in one leaf, at the deepest place
        lambda key: int(key) % 3,  # three leaves that grow for ever
        lambda key: int(key) << 28,  # apart only by the last bits that are looked at
    ],
)
def test_trie_matches_a_dict_model(place_of: Callable[[str], int], monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(trie, "hash_key", place_of)

    @given(CHANGES)
    def check(changes: list[tuple[int, bool]]):
        tree: HashTrie[int] = HashTrie()
        model: dict[str, int] = {}
        for number, (key_number, adds) in enumerate(changes):
            key = str(key_number)
            if adds:
                tree = tree.with_item(key, number)
                model[key] = number
            elif key in model:
                tree = tree.without(key)
                del model[key]
            assert tree.get(key) == model.get(key)
        assert tree.items() == sorted(model.items())
        assert tree.count == len(model)

    check()


def test_large_trie_finds_and_removes_its_keys():
    tree: HashTrie[int] = HashTrie()
    for number in range(5_000):
        tree = tree.with_item(str(number), number)
    assert [tree.get(str(number)) for number in range(5_000)] == list(range(5_000))
    assert tree.items() == sorted((str(number), number) for number in range(5_000))
    for number in range(0, 5_000, 2):
        tree = tree.without(str(number))
    assert [number for number in range(5_000) if tree.get(str(number)) is None] == list(
        range(0, 5_000, 2)
    )
    assert tree.count == 2_500


@given(CHANGES)
def test_older_trie_versions_are_immutable(changes: list[tuple[int, bool]]):
    tree: HashTrie[int] = HashTrie()
    versions = []
    model: dict[str, int] = {}
    for number, (key_number, _) in enumerate(changes):
        tree = tree.with_item(str(key_number), number)
        model[str(key_number)] = number
        versions.append((tree, sorted(model.items())))
    for version, items in versions:
        assert version.items() == items


def test_falsy_values_can_be_stored():
    tree: HashTrie[int] = HashTrie().with_item("x", 0).with_item("x", 0)
    assert tree.count == 1
    assert tree.get("x") == 0
