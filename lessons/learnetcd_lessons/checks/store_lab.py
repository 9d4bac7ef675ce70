"""The store lab: a copy of the tiny edition whose v3 store and watcher have only signatures.

Each stage admits more kinds of request to the comparison with the full edition's store. The last
one replays the recorded `kubectl`.
"""

from __future__ import annotations

import ast
import traceback
from collections.abc import Iterator
from contextlib import suppress
from itertools import chain, count
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

from learnetcd.checks.tiny.v3_difference import Difference
from learnetcd.checks.tiny.v3_steps import POLL, operations, random_steps
from learnetcd.checks.tiny.v3_store import (
    RUNS,
    NewCopy,
    copies_of,
    describe_exception,
    find_reason,
    play,
    shrink,
)
from learnetcd.errors import UserError
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.tiny_judge import implementation
from learnetcd.util.edits import released_texts
from learnetcd.view_model.code import Call, record
from learnetcd.view_model.model import Beat
from learnetcd_lessons.grading.methods.store_film import film
from learnetcd_lessons.grading.methods.store_runs import SHORT_RUNS

STAGES = {
    "keys": "put, get and delete, also at a past revision",
    "transactions": "conditions, and several operations in one revision",
    "watches": "every change, in order and exactly once",
    "compaction": "dropping what no read or watch can see",
    "leases": "keys that are deleted together, and restarts",
}
"""Those that compare the store with etcd's, and what is new in each."""
EARLY_RUNS = 30
"""The random runs of each of these stages but the last, which has all of them."""
GIVEN = ("__init__", "apply", "current", "snapshot", "restore")
"""The methods that keep their bodies. The recorded `kubectl` starts from a snapshot."""
UNWRITTEN_CLASSES = {"v3/store.py": "Store", "v3/watch.py": "Watcher"}
OPERATION_METHODS: dict[type, str] = {
    kv.RangeRequest: "range",
    kv.PutRequest: "put",
    kv.DeleteRangeRequest: "delete",
}


class Failure(NamedTuple):
    """The shortest run that was found, and the rule that it breaks, if one fits."""

    difference: Difference
    reason: str = ""
    method: str = ""
    """The one that keeps the rule."""


def skeleton() -> dict[str, str]:
    """The text of each file of the lab, by its path."""
    texts = dict(released_texts())
    for name, class_name in UNWRITTEN_CLASSES.items():
        texts[name] = _without_bodies(texts[name], class_name)
    return texts


def _without_bodies(text: str, class_name: str) -> str:
    lines = text.split("\n")
    classes = {each.name: each for each in ast.parse(text).body if isinstance(each, ast.ClassDef)}
    for method in reversed(classes[class_name].body):
        if isinstance(method, ast.FunctionDef) and method.name not in GIVEN:
            docstring = method.body[0]
            lines[docstring.end_lineno : method.end_lineno] = ["        raise NotImplementedError"]
    return "\n".join(lines)


def load(folder: Path) -> NewCopy:
    """Import the learner's files, or raise `UserError`."""
    implementation.load(folder)  # it reports a missing file or a syntax error
    new_copy = copies_of(folder)
    try:
        new_copy()
    except Exception as error:  # a student's code may raise anything
        raise UserError(f"Creating a store raises {describe_exception(error)}") from None
    return new_copy


def find_failure(new_copy: NewCopy, stage: str) -> Failure | None:
    """Test one stage, with only the requests that it and the earlier ones have introduced."""
    difference = next(filter(None, (play(new_copy, run) for run in _runs(stage))), None)
    if difference is None:
        return None
    difference = shrink(new_copy, difference)
    if name := _unwritten_method(new_copy, difference):
        return Failure(difference, f"Write `{name}` next.", name)
    reason = find_reason(new_copy, difference)
    return Failure(difference, reason.text, reason.method) if reason else Failure(difference)


def _unwritten_method(new_copy: NewCopy, difference: Difference) -> str:
    copy = new_copy()
    with suppress(Exception):  # the difference already reports any other
        try:
            for step in difference.steps:
                copy.try_step(step)
        except NotImplementedError as error:
            return traceback.extract_tb(error.__traceback__)[-1].name
    return ""


def _runs(stage: str) -> Iterator[list[Any]]:
    names = list(STAGES)
    allowed = names[: names.index(stage) + 1]
    for run in chain.from_iterable(SHORT_RUNS.values()):
        if stage in map(_stage_of, run) and all(_stage_of(step) in allowed for step in run):
            yield run
    for seed in range(RUNS if allowed == names else EARLY_RUNS):
        yield [step for step in random_steps(Random(seed)) if _stage_of(step) in allowed]


def _stage_of(step: object) -> str:
    parts = *operations(step, True), *operations(step, False)
    if any(getattr(part, "lease", 0) for part in parts):
        return "leases"
    match step:
        case kv.RangeRequest() | kv.PutRequest() | kv.DeleteRangeRequest():
            return "keys"
        case kv.TxnRequest():
            return "transactions"
        case kv.CompactionRequest():
            return "compaction"
    return "watches" if step == POLL or isinstance(step, WatchCreateRequest) else "leases"


def film_failure(failure: Failure, new_copy: NewCopy, folder: Path) -> list[Beat]:
    """Play a failure, with the call that is most worth reading in each step."""
    copy = new_copy()
    files = [folder.resolve() / name for name in UNWRITTEN_CLASSES]
    positions = count()

    def take(step: object) -> Call | None:
        with record(files, only=lambda code: code.co_name not in GIVEN) as calls:
            outcome = copy.respond(step)
        is_cause = next(positions) == failure.difference.cause
        # The text of an exception quotes its line.
        raised = [call for call in calls if any(f"line {n}:" in outcome.text for n in call.lines)]
        blamed = [call for call in calls if is_cause and call.function == failure.method]
        own = [call for call in calls if call.function == OPERATION_METHODS.get(type(step))]
        return next(reversed(raised or blamed or own or calls[:1]), None)

    return film(failure.difference, copy, take, failure.reason)
