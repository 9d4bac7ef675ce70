"""The keys of a reusable barrier: each holds a party's latest round, and its state in that."""

from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple

from learnetcd.client import AnyClient, CompareFailedError, KeyExistsError, Node

WAITING = "waiting"
LEFT = "left"
PASSED = ""


class Arrival(NamedTuple):
    """A party's latest round at a barrier, and its state in that round."""

    generation: int
    state: str


def round_to_join(files: list[Node], key: str, parties: int) -> int:
    """The next round, unless this party has yet to pass the latest complete one."""
    completed = completed_rounds(files, parties)
    own = [_parse_arrival(file) for file in files if file.key == key]
    if any(arrival.generation == completed and arrival.state != PASSED for arrival in own):
        return completed
    return completed + 1


async def record_arrival(client: AnyClient, key: str, arrival: Arrival) -> None:
    """Write a party's key. The writes are conditional, so a delayed one cannot undo a later one."""
    value = f"{arrival.generation} {arrival.state}".rstrip()
    with suppress(KeyExistsError):
        await client.create(key, value)
        return
    while True:
        file = (await client.get(key, quorum=True)).node
        if _parse_arrival(file).generation > arrival.generation:
            return
        # Write even an unchanged value: the new index makes any delayed write fail.
        with suppress(CompareFailedError):
            await client.swap(key, value, index=file.modified_index)
            return


def completed_rounds(files: Iterable[Node], parties: int) -> int:
    """Return the latest round that `parties` parties have reached, or that one has passed."""
    arrivals = list(map(_parse_arrival, files))
    reached = sorted(map(_latest_round_reached, arrivals), reverse=True)
    reached_by_all = reached[parties - 1] if len(reached) >= parties else 0
    return max([reached_by_all, *map(_latest_round_passed, arrivals)])


def _latest_round_passed(arrival: Arrival) -> int:
    # A party joins a round only once the previous one is complete, even if it then leaves.
    return arrival.generation if arrival.state == PASSED else arrival.generation - 1


def _latest_round_reached(arrival: Arrival) -> int:
    return arrival.generation - 1 if arrival.state == LEFT else arrival.generation


def _parse_arrival(file: Node) -> Arrival:
    generation, _, state = (file.value or "").partition(" ")
    if generation.isdecimal():
        return Arrival(int(generation), state)
    return Arrival(1, PASSED)  # earlier versions write "here"
