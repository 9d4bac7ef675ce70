"""The checks of the learner's key index, which compare it with the full edition's `KeySpace`.

They try every history of one key up to a length, the shortest first, so a mistake is reported with
its smallest example.
"""

from collections.abc import Iterator
from copy import deepcopy
from itertools import product
from types import ModuleType

from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.views.figures.key_index import Record
from learnetcd_lessons.checks.verdict import mismatch

MAX_CHANGES = 6
KEY = "x"
OTHER_KEY = "y"
NEVER_WRITTEN = "z"

Generations = list[list[int]]


def check_build_index(module: ModuleType) -> str:
    """Check `build_index`, and then `find` at every revision."""
    for keys in histories():
        records = records_of(keys)
        expected = {record.key: generations_of(keys, record.key) for record in records}
        index = module.build_index(list(records))
        if index != expected:
            call = f"build_index({[tuple(record) for record in records]})"
            return mismatch(call, index, expected, _explain_index(index, expected))
    for keys in histories():
        index = {record.key: generations_of(keys, record.key) for record in records_of(keys)}
        for key, revision in product((*index, NEVER_WRITTEN), range(1, keys.revision + 1)):
            pair = keys.get(key.encode(), revision)
            wanted = None if pair is None else pair.mod_revision
            found = module.find(deepcopy(index), key, revision)
            if found != wanted:
                cause = _explain_lookup(index.get(key, []), revision, found, wanted)
                return mismatch(f"find({index}, {key!r}, {revision})", found, wanted, cause)
    return ""


def check_compact_index(module: ModuleType) -> str:
    """Check `compact_index` at every revision."""
    for keys in histories():
        before = generations_of(keys, KEY)
        if before == [[]]:
            continue
        for revision in range(2, keys.revision + 1):
            compacted = keys.fork()
            compacted.compact(revision)
            expected = generations_of(compacted, KEY)
            result = module.compact_index(deepcopy(before), revision)
            is_gone = result == [] and expected == [[]]  # both say that nothing is left
            if result != expected and not is_gone:
                cause = _explain_compaction(before, revision, result, expected)
                return mismatch(f"compact_index({before}, {revision})", result, expected, cause)
    return ""


def histories() -> Iterator[KeySpace]:
    """Yield a store for each sequence of puts and deletes of `KEY`, and puts of `OTHER_KEY`."""
    stores = [KeySpace()]
    for _ in range(MAX_CHANGES):
        stores = [successor for keys in stores for successor in _successors(keys)]
        yield from stores


def _successors(keys: KeySpace) -> Iterator[KeySpace]:
    for key in KEY, OTHER_KEY:
        written = keys.fork()
        written.put(key.encode(), b"")
        written.finish()
        yield written
    if keys.get(KEY.encode()) is not None:
        deleted = keys.fork()
        deleted.delete(KEY.encode())
        deleted.finish()
        yield deleted


def records_of(keys: KeySpace) -> list[Record]:
    """Return a store's records, oldest first."""
    return [
        Record(record.revision.main, record.kv.key.decode(), record.is_tombstone)
        for record in keys.changes(0)
    ]


def generations_of(keys: KeySpace, key: str) -> Generations:
    """Return what etcd's `keyIndex` would hold for a key."""
    generations: Generations = [[]]
    for record in reversed(list(keys.history(key.encode()))):
        generations[-1].append(record.revision.main)
        if record.is_tombstone:
            generations.append([])
    return generations


# --- feedback -------------------------------------------------------------------------------------


def _explain_index(index: object, expected: dict[str, Generations]) -> str:
    if not isinstance(index, dict) or index.keys() != expected.keys():
        return "The index must be a dict with every key that has a record, even a deleted one."
    key = next(key for key in expected if index[key] != expected[key])
    revisions = _revisions_in(index[key])
    if revisions is None:
        return f"The entry of {key} must be a list of generations, each a list of revisions."
    if _tombstones(expected[key]) - revisions:
        return "A tombstone has a revision too, which tells a read when the key stopped existing."
    if revisions != _revisions_in(expected[key]):
        return f"The entry of {key} must list all of its own revisions, and no others."
    if len(index[key]) < len(expected[key]):
        return "A tombstone must start an empty generation, or it would look like a put."
    return "A generation has all revisions from a key's creation to its tombstone, oldest first."


def _explain_lookup(
    generations: Generations, revision: int, found: object, wanted: int | None
) -> str:
    if not isinstance(found, int):
        if found is None:
            return f"The key existed at revision {revision}: it was written at {wanted}."
        return "The result must be one revision, or None."
    if found > revision:
        return f"Revision {found} is in the future for a read at revision {revision}."
    if found in _tombstones(generations):
        return (
            f"Revision {found} is a tombstone, because it ends a generation that is not the last."
        )
    if wanted is None:
        return f"The key did not exist at revision {revision}."
    return f"A read at revision {revision} must see the latest put up to that revision."


def _explain_compaction(
    before: Generations, revision: int, result: object, expected: Generations
) -> str:
    kept, needed = _revisions_in(result), _revisions_in(expected)
    if kept is None or needed is None:
        return "The result must be a list of generations, each a list of revisions."
    if lost := needed - kept:
        first = min(lost)
        if first in _tombstones(before):
            return f"A watch from revision {revision} must still report the delete at {first}."
        return f"You lost data: a read at revision {max(first, revision)} needs revision {first}."
    if extra := kept - needed:
        return f"No read or watch from revision {revision} onward needs revision {min(extra)}."
    return "Only the last generation may be empty, and it must stay if the key is deleted."


def _tombstones(generations: Generations) -> set[int]:
    return {generation[-1] for generation in generations[:-1]}


def _revisions_in(generations: object) -> set[int] | None:
    """Return all revisions, or None if the learner's value has another shape."""
    if not isinstance(generations, list):
        return None
    if not all(isinstance(generation, list) for generation in generations):
        return None
    revisions = [revision for generation in generations for revision in generation]
    return set(revisions) if all(isinstance(revision, int) for revision in revisions) else None
