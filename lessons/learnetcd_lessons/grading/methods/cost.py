"""Hints for a method of the v3 store that is right, but would make a large store slow.

The measure is how often it looks at an event of the history, which is the same on every machine.
"""

from contextlib import redirect_stdout, suppress
from importlib import import_module
from io import StringIO
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.util.edits import register, write_released
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.definitions import module_text
from learnetcd_lessons.content.splice import splice
from learnetcd_lessons.old_files.tiny_texts import with_renewals

KEYS = 100
MAX_LOOKS = {"revoke": KEYS * KEYS // 2, "poll": KEYS // 2}
"""Half of a replay for each key, and half of one replay."""
HINTS = {
    "revoke": "Your `revoke` is right, but it replays the history for each key, as `delete` does "
    "in a `txn`. A lease with thousands of keys would stall the member, so append the tombstones "
    "yourself.",
    "poll": "Your `poll` is right, but it reads the whole history, and every watcher polls after "
    "every write. The history is in order, so find your place with `bisect.bisect_left`.",
}


def find_hint(exercise: Method, answer: str) -> str:
    """Return the hint for an answer that has passed, or "" if it needs none."""
    if exercise.function not in HINTS:
        return ""
    # A student's code may raise anything. That is for the tests to report.
    with TemporaryDirectory() as copy, muted(), redirect_stdout(StringIO()), suppress(Exception):
        write_released(Path(copy))
        text = splice(module_text(exercise.module), exercise.class_name, exercise.function, answer)
        Path(copy, f"{exercise.module}.py").write_text(text.text, encoding="utf-8")
        api = Path(copy, "v3/api.py")
        api.write_text(with_renewals(api.read_text("utf-8"), answer), encoding="utf-8")
        looks = _count_looks(register(Path(copy)), exercise.function)
        if looks > MAX_LOOKS[exercise.function]:
            return HINTS[exercise.function]
    return ""


def _count_looks(package: str, function: str) -> int:
    """Revoke a lease with many keys, or poll for the last of their puts."""
    api, watch = import_module(f"{package}.v3.api"), import_module(f"{package}.v3.watch")
    store = watch.Store()
    store.apply(api.Grant(ttl=60, id=1))
    for number in range(KEYS):
        store.apply(api.Put(str(number), "value", lease=1))
    looks = 0

    def look(event: object, name: str) -> object:
        nonlocal looks
        if name == "kv":
            looks += 1
        return object.__getattribute__(event, name)

    api.Event.__getattribute__ = look  # this class belongs to the copy
    if function == "revoke":
        store.apply(api.Revoke(1))
    else:
        watch.Watcher(api.Watch(api.Keys(), start_revision=store.revision), store).poll()
    return looks
