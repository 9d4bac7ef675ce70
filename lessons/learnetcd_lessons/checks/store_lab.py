"""The store lab: a copy of the tiny edition whose v3 store and watcher have only signatures.

Each stage admits more kinds of request to the comparison with the released store. The last
one replays the recorded `kubectl`.
"""

import ast
import re
from collections.abc import Iterator
from itertools import islice
from typing import NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge import random_runs
from learnetcd.tiny_judge.comparison import Difference
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.reasons import find_reason
from learnetcd.tiny_judge.recording import POLL, Message, operations
from learnetcd.util.edits import released_texts
from learnetcd.view_model.model import Beat
from learnetcd_lessons.content.chapter.programs import STORE_CLASSES
from learnetcd_lessons.grading.methods.store_film import film

STAGES = {
    "keys": "put, get and delete, also at a past revision",
    "transactions": "conditions, and several operations in one revision",
    "watches": "every change, in order and exactly once",
    "compaction": "dropping what no read or watch can see",
    "leases": "keys that are deleted together, and restarts",
}
"""Those that compare the store with etcd's, and what is new in each."""
EARLY_RUNS = 80
"""The runs of each of these stages but the last, which has all of them."""
GIVEN = ("__init__", "apply", "current", "snapshot", "restore")
"""The methods that keep their bodies. The recorded `kubectl` starts from a snapshot."""


class Failure(NamedTuple):
    """The shortest run that was found, and the rule that it breaks, if one fits."""

    difference: Difference
    reason: str = ""
    method: str = ""
    """The one that keeps the rule."""


def skeleton() -> dict[str, str]:
    """The text of each file of the lab, by its path."""
    texts = dict(released_texts())
    for name, class_name in STORE_CLASSES.items():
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


def find_failure(code: Implementation, stage: str) -> Failure | None:
    """Test one stage, with only the requests that it and the earlier ones have introduced."""
    difference = random_runs.find_failure(code, _runs(stage))
    if difference is None:
        return None
    if difference.is_unwritten:
        [name] = re.findall(r", in (\w+): ", difference.found.outcome.crash)
        return Failure(difference, f"Write `{name}` next.", name)
    reason = find_reason(difference)
    return Failure(difference, reason.text, reason.method) if reason else Failure(difference)


def _runs(stage: str) -> Iterator[list[Message]]:
    names = list(STAGES)
    allowed = names[: names.index(stage) + 1]
    for run in islice(random_runs.all_runs(), None if allowed == names else EARLY_RUNS):
        yield [step for step in run if _stage_of(step) in allowed]


def _stage_of(step: Message) -> str:
    parts = *operations(step, True), *operations(step, False)
    if any(getattr(part, "lease", 0) for part in parts):
        return "leases"
    match step:
        case api.Range() | api.Put() | api.Delete():
            return "keys"
        case api.Txn():
            return "transactions"
        case api.Compact():
            return "compaction"
    return "watches" if step == POLL or isinstance(step, api.Watch) else "leases"


def film_failure(failure: Failure) -> list[Beat]:
    """Play a failure, with the call that is most worth reading in each step."""
    return film(failure.difference, failure.reason, lambda name: name not in GIVEN, failure.method)
