"""Chance: the same draw on every machine, and evenly spread."""

from collections import Counter

import pytest

from learnetcd.etcd.raft.seeded_random import _mix, draw


@pytest.mark.parametrize(
    ("seed", "first"),
    [(0, 0xE220A8397B1DCDAF), (1234567, 6457827717110365317)],
)
def test_mix_matches_splitmix64(seed, first):
    """The first outputs of the reference generator for these seeds, as published."""
    assert _mix(seed) == first


@pytest.mark.parametrize(
    ("arguments", "drawn"),
    [((7, 1, 1, 10), 6), ((7, 2, 5, 10), 5), ((0, 0, 0, 1000), 433)],
)
def test_draw_returns_the_pinned_values(arguments, drawn):
    """A recorded run stays replayable for ever: these numbers may not change."""
    assert draw(*arguments) == drawn


def test_draws_are_within_bounds_and_evenly_spread():
    counts = Counter(draw(1, 1, counter, 10) for counter in range(10_000))
    assert set(counts) == set(range(10))
    assert max(counts.values()) < 1.15 * min(counts.values())


def test_draws_differ_across_members_and_seeds():
    """Two members that drew the same timeouts would split every vote."""
    first = [draw(1, 1, counter, 10) for counter in range(100)]
    for seed, member in ((1, 2), (2, 1)):
        other = [draw(seed, member, counter, 10) for counter in range(100)]
        assert sum(a == b for a, b in zip(first, other, strict=True)) < 30
