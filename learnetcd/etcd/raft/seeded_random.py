"""Seeded random numbers: each draw is a function of (seed, member, counter).

    draw(7, member=2, counter=5, below=10)    always the same digit, on every machine

With one shared generator, every draw would depend on all earlier ones, so dropping a single message
would change the rest of the run. Here each member counts its own draws, and a run stays almost the
same when a step is removed.

The mixing function is SplitMix64's finalizer (Steele, Lea and Flood, 2014): three rounds of
multiplying and shifting on 64 bits.
"""

from functools import lru_cache

_MASK = (1 << 64) - 1


def draw(seed: int, member: int, counter: int, below: int) -> int:
    """Draw a number from 0 to below - 1."""
    return _mix(_member_seed(seed, member) ^ counter) % below


@lru_cache(maxsize=1024)
def _member_seed(seed: int, member: int) -> int:
    """Return the value that all of one member's draws are derived from."""
    return _mix(_mix(seed) ^ member)


def _mix(value: int) -> int:
    value = (value + 0x9E3779B97F4A7C15) & _MASK
    value = ((value ^ (value >> 30)) * 0xBF58476D1CE4E5B9) & _MASK
    value = ((value ^ (value >> 27)) * 0x94D049BB133111EB) & _MASK
    return value ^ (value >> 31)
