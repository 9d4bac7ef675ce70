"""The two projects on a copy's v3 store: `learnetcd check tiny --scenario sorting` and `index`.

Both call the store directly, and first require that it still responds as etcd's does.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from random import Random
from textwrap import fill, indent
from time import process_time
from typing import Any

from learnetcd.checks.tiny import editions, v3_store
from learnetcd.checks.tiny.endless_loops import reporting_endless_loops
from learnetcd.checks.tiny.v3_steps import NO_END, random_steps
from learnetcd.cli.check_tiny_v3 import check_store
from learnetcd.errors import UserError
from learnetcd.etcd.wire.rpcpb.kv import (
    PutRequest,
    RangeRequest,
    RequestOp,
    SortOrder,
    SortTarget,
    TxnRequest,
)
from learnetcd.util.debuggers import handling_breakpoints

SORTING_RUNS = 60
KEYS = 1000
WRITES = 2500
SPEEDUP = 10
"""How many times as fast as the released store an index must be."""


def check(folder: Path, name: str) -> int:
    """Print the verdict on a project, and return the exit code."""
    if not (folder / "v3").is_dir():
        raise UserError(f"{folder} has no v3/, which the project {name} changes.")
    if code := check_store(folder):
        return code
    with handling_breakpoints(lambda _frame: None), reporting_endless_loops(folder):
        return STORE_PROJECTS[name](folder)


def check_sorting(folder: Path) -> int:
    """Compare sorted reads with the full edition's."""
    new_copy = v3_store.copies_of(folder)
    declared = new_copy().api.Range.__dataclass_fields__
    if missing := [name for name in ("sort_order", "sort_target") if name not in declared]:
        print(f"\n`Range` in v3/api.py has no field `{missing[0]}`, so a sorted read is rejected.")
        return 1
    for seed in range(SORTING_RUNS):
        if difference := v3_store.play(new_copy, list(_with_sorted_reads(Random(seed)))):
            run = indent(str(v3_store.shrink(new_copy, difference)), "  ")
            print(f"\nBut a sorted read differs from etcd's:\n\n{run}")
            return 1
    print(f"{SORTING_RUNS} runs with sorted reads: no difference.")
    return 0


def _with_sorted_reads(random: Random) -> Iterator[Any]:
    for step in random_steps(random):
        yield step
        order, target = random.choice(list(SortOrder)), random.choice(list(SortTarget))
        read = RangeRequest(b"\0", NO_END, sort_order=order, sort_target=target)
        # Given a target without an order, etcd 3.4 mistakenly applies most of the limit first.
        yield replace(read, limit=random.choice([0, 1, 2])) if order else read


def check_index(folder: Path) -> int:
    """Time the same requests on a copy and on the released store."""
    if difference := v3_store.play(v3_store.copies_of(folder), _undone_writes()):
        run = indent(str(difference), "  ")
        print(f"\nBut it differs after a transaction that has failed halfway:\n\n{run}")
        return 1
    with editions.original_folder() as original:
        released_s, expected = _time_requests(original)
    own_s, found = _time_requests(folder)
    if found != expected:
        print(f"\nBut with {KEYS:,} keys, your store's responses differ from the released one's.")
        return 1
    speedup = released_s / own_s
    report = (
        f"{WRITES:,} puts to {KEYS:,} keys, each with a read of the past, take {own_s:.2f} s of "
        f"CPU time. The released store takes {released_s:.2f} s, so yours is {speedup:.1f} times "
        f"as fast. The goal is {SPEEDUP} times."
    )
    print(f"\n{fill(report, 79)}")
    return 0 if speedup >= SPEEDUP else 1


def _undone_writes() -> list[Any]:
    """No random run reads after a transaction that has undone several writes."""
    puts = PutRequest(b"a", b"1"), PutRequest(b"b", b"1"), PutRequest(b"c", b"1", lease=7)
    txn = TxnRequest(success=tuple(RequestOp(request_put=put) for put in puts))
    everything = RangeRequest(b"\0", NO_END)
    return [txn, everything, PutRequest(b"c", b"2"), everything]


def _time_requests(folder: Path) -> tuple[float, list[tuple[str, int]]]:
    """Return the CPU time, and the versions that were read."""
    copy = v3_store.copies_of(folder)()
    api, random = copy.api, Random(0)
    requests = []
    for number in range(WRITES):
        written, read = (f"/pods/{random.randrange(KEYS):04}" for _ in range(2))
        requests.append(api.Put(written, str(number)))
        requests.append(api.Range(api.only(read), random.randint(1, number + 2)))
    start = process_time()
    responses = [copy.store.apply(request) for request in requests]
    seconds = max(process_time() - start, 0.001)  # a coarse clock may not have moved
    return seconds, [(kv.value, kv.mod_revision) for one in responses for kv in one.results[0].kvs]


STORE_PROJECTS: dict[str, Callable[[Path], int]] = {"sorting": check_sorting, "index": check_index}
