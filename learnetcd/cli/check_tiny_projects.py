"""The projects that the TUI cannot step: `sorting`, `index` and `learners`.

The first two call the v3 store directly, and first require that it still responds as etcd's does.
"""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from random import Random
from textwrap import fill
from time import process_time
from typing import Any

from learnetcd.checks.tiny import editions, learners
from learnetcd.checks.tiny.endless_loops import reporting_endless_loops
from learnetcd.cli.check_tiny_v3 import check_store, quoted
from learnetcd.errors import UserError
from learnetcd.tiny.v3 import api, order
from learnetcd.tiny_judge.implementation import Implementation, load, released
from learnetcd.tiny_judge.random_runs import random_steps
from learnetcd.tiny_judge.recording import record_of
from learnetcd.tiny_judge.replay import Outcome, Replay
from learnetcd.tiny_judge.wording import describe, describe_outcome
from learnetcd.util.debuggers import handling_breakpoints

SORT_FIELDS = {
    "sort_order": ("ASCEND", "DESCEND"),
    "sort_target": ("VERSION", "CREATE", "MOD", "VALUE"),
}
FLAGS = {"sort_order": "order", "sort_target": "sort-by"}
SORTING_RUNS = 60
KEYS = 1000
WRITES = 2500
SPEEDUP = 10
"""How many times as fast as the released store an index must be."""
LEARNERS_PASS = (
    "Your learner receives the log, and counts for nothing until it is promoted. Not tested: "
    "removing a member while there is a learner, and a promotion that is sent to a follower."
)


def check(folder: Path, name: str) -> int:
    """Print the verdict on a project, and return the exit code."""
    part = "cluster" if name == "learners" else "v3"
    if not (folder / part).is_dir():
        raise UserError(f"{folder} has no {part}/, which the project {name} changes.")
    if part == "v3" and (code := check_store(folder)):
        return code
    with handling_breakpoints(lambda _frame: None):
        return CHECKS[name](folder)


def check_sorting(folder: Path) -> int:
    """Compare sorted reads with what `v3/order.py` makes of the same keys."""
    code = load(folder)
    if missing := [name for name in SORT_FIELDS if name not in code.api.Range.__dataclass_fields__]:
        print(f"\n`Range` in v3/api.py has no field `{missing[0]}`, so a sorted read is rejected.")
        return 1
    for seed in range(SORTING_RUNS):
        random, replay = Random(seed), Replay("", code)
        for step in random_steps(random):
            replay.take(record_of(step))
            if report := _check_sorted_read(replay, random):
                print(f"\nBut a sorted read differs from etcd's:\n\n{quoted(report)}")
                return 1
    print(f"{SORTING_RUNS} runs with sorted reads: no difference.")
    return 0


def _check_sorted_read(replay: Replay, random: Random) -> str:
    """A client leaves out a field that has etcd's default."""
    chosen = {name: random.choice(["", *values]) for name, values in SORT_FIELDS.items()}
    fields: dict[str, Any] = {name: value for name, value in chosen.items() if value}
    # Given a target without an order, etcd 3.4 mistakenly applies most of the limit first.
    read = api.Range(api.Keys(), limit=random.randrange(3) if "sort_order" in fields else 0)
    request = replay.code.api.Range(read.keys, limit=read.limit, **fields)
    plain, found = replay.play([record_of(api.Range(read.keys)), record_of(request)])
    assert plain.outcome.response
    query = order.Query(read.keys, limit=read.limit, **fields)
    page = order.arrange(query, plain.outcome.response.results[0])
    results = [api.Result(page.kvs, page.count)]
    expected = Outcome(replace(plain.outcome.response, results=results))
    if found.outcome == expected:
        return ""
    flags = "".join(f" --{FLAGS[name]} {value}" for name, value in fields.items())
    ours, theirs = (describe_outcome(read, outcome) for outcome in (expected, found.outcome))
    return f"{describe(read)}{flags}\n    etcd:  {ours}\n    yours: {theirs}"


def check_index(folder: Path) -> int:
    """Time the same requests on a copy and on the released store."""
    released_s, expected = _time_requests(released())
    with reporting_endless_loops(folder):
        own_s, found = _time_requests(load(folder))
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


def check_learners(folder: Path) -> int:
    """Add a learner to a simulated cluster, and promote it."""
    with reporting_endless_loops(folder):
        mistake = learners.find_mistake(editions.load(folder))
    print(fill(f"Learners do not work yet. {mistake}" if mistake else LEARNERS_PASS, 79))
    return 1 if mistake else 0


def _time_requests(code: Implementation) -> tuple[float, list[tuple[str, int]]]:
    """Return the CPU time, and the versions that were read."""
    store, api, random = code.store(), code.api, Random(0)
    requests = []
    for number in range(WRITES):
        written, read = (f"/pods/{random.randrange(KEYS):04}" for _ in range(2))
        requests.append(api.Put(written, str(number)))
        requests.append(api.Range(api.only(read), random.randint(1, number + 2)))
    start = process_time()
    responses = [store.apply(request) for request in requests]
    seconds = max(process_time() - start, 0.001)  # a coarse clock may not have moved
    return seconds, [(kv.value, kv.mod_revision) for one in responses for kv in one.results[0].kvs]


CHECKS: dict[str, Callable[[Path], int]] = {
    "sorting": check_sorting,
    "index": check_index,
    "learners": check_learners,
}
