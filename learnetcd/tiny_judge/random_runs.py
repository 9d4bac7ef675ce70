"""Random requests for a store, and the search for the shortest run that it fails.

find_failure(load(Path("my_etcd")), all_runs())      None, or a `Difference`
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import chain
from random import Random
from typing import Any, get_args, get_type_hints

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import RELATIONS
from learnetcd.tiny_judge.comparison import Difference, play
from learnetcd.tiny_judge.contents import find_origin, step_pairs
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import HISTORY, POLL, RESTART, Message
from learnetcd.tiny_judge.short_runs import SHORT_RUNS

RUNS = 200
STEPS = 40
KEY_SETS = (
    ("a", "b", "c"),
    ("B", "a", "ab"),
    ("/pods/Web", "/pods/web", "/pods/web-1"),
    ("/jobs", "/jobs/10", "/jobs/9"),
    ("a b", "a\xff", "\xc3\xa9"),
)
"""Each run uses one set, which is sorted. Some keys are prefixes of others, or differ in case."""
VALUES = ("1", "2", "10", "", "k8s\0\n\xff")
TARGETS = get_args(get_type_hints(api.Compare)["target"])
PLAIN_FIELDS = {"value": "1", "lease": 0, "limit": 0, "wants_previous": False}


def all_runs(method: str = "") -> Iterator[list[Message]]:
    """The short runs for one method or for all, and then random ones for what those miss."""
    yield from SHORT_RUNS[method] if method else chain(*SHORT_RUNS.values())
    for seed in range(RUNS):
        yield list(random_steps(Random(seed)))


def random_steps(random: Random) -> Iterator[Message]:
    """Use few keys and leases, so that the steps often affect each other."""
    pick = random.choice
    names = pick(KEY_SETS)

    def keys() -> api.Keys:
        key = pick(names)
        ranges = [api.Keys(key, key + "~"), api.Keys(key), api.Keys(names[0], names[-1])]
        return pick([api.only(key), api.only(key), api.Keys(), *ranges])

    def put() -> api.Put:
        return api.Put(pick(names), pick(VALUES), pick([0, 0, 7, 8]))

    def operation() -> api.Operation:
        choices: list[api.Operation] = [api.Range(keys()), api.Delete(keys()), put(), put()]
        return pick(choices)

    def compare() -> api.Compare:
        target = pick(TARGETS)
        operand = pick(VALUES) if target == "value" else pick([0, 0, 1, 2, 3, 7])
        relation: Any = pick(list(RELATIONS))
        return api.Compare(pick(names), target, relation, operand)

    def some[Item](make: Callable[[], Item]) -> list[Item]:
        return [make() for _ in range(random.randrange(3))]

    def txn() -> api.Txn:
        return _unchecked_txn(
            compares=some(compare), success=some(operation), failure=some(operation)
        )

    yield api.Watch(api.Keys(), wants_previous=True)
    for number in range(STEPS):
        revision, lease = random.randint(1, 3 + number // 4), pick([7, 8])
        steps: list[Message] = [
            put(), put(), put(), txn(), txn(), POLL, POLL, RESTART,
            api.Range(keys(), pick([0, revision]), limit=pick([0, 1, 2])),
            api.Range(api.Keys(), revision),
            api.Delete(keys()),
            api.Compact(revision),
            api.Watch(keys(), pick([0, revision, revision]), pick([True, True, False])),
            api.Grant(60, lease), api.Grant(60, lease), api.Revoke(lease),
        ]  # fmt: skip
        yield pick(steps)
    # Chance seldom makes a transaction fail after several writes, all of which it must undo.
    *first, last = names
    yield api.Txn(success=[*(api.Put(name, "1") for name in first), api.Put(last, "1", lease=9)])


def _unchecked_txn(**parts: object) -> api.Txn:
    """It may write a key twice, which the code under test must reject."""
    txn = api.Txn()
    vars(txn).update(parts)
    return txn


def find_failure(code: Implementation, runs: Iterable[list[Message]]) -> Difference | None:
    """Find the first run that fails, and remove steps for as long as it still does."""
    for run in runs:
        if difference := play(code, run):
            is_handwritten = run in chain(*SHORT_RUNS.values())  # each of its steps shows something
            while not is_handwritten and (shorter := _shorten(difference)):
                difference = shorter
            return _as_read(difference)
    return None


def _shorten(difference: Difference) -> Difference | None:
    """A wrong response says more than a wrong history does, so it is never given up for one."""
    steps = [step for step in difference.messages if step != HISTORY]
    for run in _shorter_runs(steps):
        shorter = play(difference.code, run)
        if shorter and (HISTORY in difference.messages or HISTORY not in shorter.messages):
            return shorter
    return None


def _shorter_runs(steps: list[Message]) -> Iterator[list[Message]]:
    """Omit each step. If it made a revision, the later steps must ask for earlier revisions."""
    for index in reversed(range(len(steps))):
        before, after = steps[:index], steps[index + 1 :]
        yield before + after
        yield before + [_one_earlier(step) for step in after]
        yield [_one_earlier(step) for step in before + after]
        for simpler in _simpler_steps(steps[index]):
            yield [*before, simpler, *after]


def _one_earlier(step: Any) -> Any:  # noqa: ANN401 (a message of the same type)
    for name in "revision", "start_revision":
        if getattr(step, name, 0) > 1:
            return replace(step, **{name: getattr(step, name) - 1})
    return step


def _simpler_steps(step: Any) -> Iterator[Message]:  # noqa: ANN401 (a message)
    """Whatever is unusual in a shrunk run is then a part of the cause."""
    for name, plain in PLAIN_FIELDS.items():
        if getattr(step, name, plain) != plain:
            yield replace(step, **{name: plain})
    if isinstance(step, api.Txn):
        yield from step.success + step.failure
        for name, part in vars(step).items():
            for at in range(len(part)):
                yield _unchecked_txn(**vars(step) | {name: part[:at] + part[at + 1 :]})


def _as_read(difference: Difference) -> Difference:
    """Every request reads keys. If that is where one goes wrong, show the read alone."""
    if difference.methods != ["Store.range"]:
        return difference
    *earlier, step = difference.messages[: find_origin(list(step_pairs(difference))) + 1]
    others = (play(difference.code, [*earlier, read]) for read in _reads_within(step))
    return next(filter(None, others), difference)


def _reads_within(step: object) -> Iterator[api.Range]:
    match step:
        case api.Put(key) | api.Compare(key):
            yield api.Range(api.only(key))
        case api.Delete(keys):
            yield api.Range(keys)
        case api.Txn(compares, success, failure):
            for part in *compares, *success, *failure:
                yield from _reads_within(part)
        case api.Compact() | api.Revoke():
            yield api.Range(api.Keys(), getattr(step, "revision", 0))
