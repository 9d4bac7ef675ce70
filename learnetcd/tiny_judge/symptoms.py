"""The part of two outcomes that differs. What would follow from it is not known, and not said."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import Outcome
from learnetcd.util.text import count, join_truncated, printable

MAX_LISTED = 3

type Naming = Callable[[str], str]


class Symptom(NamedTuple):
    """The right response and the wrong one."""

    expected: str
    found: str


def show(text: str) -> str:
    """Write a key or a value, in quotes unless it is one plain word."""
    text = ascii(text)[1:-1]
    return text if text and not {" ", "\\"} & set(text) else f'"{text}"'


def version_name(kv: api.KeyValue) -> str:
    """`a@2`."""
    return f"{show(kv.key)}@{kv.mod_revision}"


def symptom_of(ours: Outcome, theirs: Outcome, name: Naming = show) -> Symptom:
    """Describe the first difference between two outcomes of one request. `name` writes a key."""
    if theirs.crash:
        return Symptom("a response", printable(theirs.crash))
    if ours.error != theirs.error:
        return Symptom(_error(ours), _error(theirs))
    if ours.response and theirs.response and ours.response != theirs.response:
        return _wrong_response(ours.response, theirs.response, name)
    if ours.history != theirs.history:
        return _list_both(ours.history or [], theirs.history or [], "version", name)
    watcher = first_wrong_watcher(ours, theirs)
    expected, found = ours.events.get(watcher, []), theirs.events.get(watcher, [])
    wanted, got, noun = [one.kv for one in expected], [one.kv for one in found], "event"
    if wanted == got:
        wanted = [one.previous for one in expected if one.previous]
        got = [one.previous for one in found if one.previous]
        noun = "previous version"
    return Symptom(*(f"the watcher gets {text}" for text in _list_both(wanted, got, noun, name)))


def first_wrong_watcher(ours: Outcome, theirs: Outcome) -> str:
    """The name of a watcher whose events differ, or ""."""
    names = ours.events | theirs.events
    return next((name for name in names if ours.events.get(name) != theirs.events.get(name)), "")


def _error(outcome: Outcome) -> str:
    error = printable(outcome.error.removeprefix("mvcc: "))
    return f"the error “{error}”" if error else "no error"


def _wrong_response(ours: api.Response, theirs: api.Response, name: Naming) -> Symptom:
    both = ours, theirs
    if ours.succeeded != theirs.succeeded:
        return Symptom(*(f"succeeded is {one.succeeded}" for one in both))
    wanted, got = ([kv for result in one.results for kv in result.kvs] for one in both)
    if wanted != got:
        return _list_both(wanted, got, "key", name)
    if ours.revision != theirs.revision:
        return Symptom(*(f"the store is then at revision {one.revision}" for one in both))
    if len(ours.results) != len(theirs.results):
        return Symptom(*(count(len(one.results), "result") for one in both))
    for pair in zip(ours.results, theirs.results, strict=True):
        if pair[0] != pair[1]:
            return Symptom(*(f"{count(len(r.kvs), 'key')}, and count is {r.count}" for r in pair))
    return Symptom(str(ours.lease), printable(str(theirs.lease)))


def _list_both(
    wanted: Sequence[api.KeyValue], got: Sequence[api.KeyValue], noun: str, name: Naming
) -> Symptom:
    """List two lists of versions. If that is ambiguous, show the first pair that differs."""

    def describe(kv: api.KeyValue) -> str:
        return f"{name(kv.key)} {'at' if kv.version else 'deleted at'} {kv.mod_revision}"

    def list_versions(kvs: Sequence[api.KeyValue]) -> str:
        listed = join_truncated(kvs, MAX_LISTED, describe)
        return f"{count(len(kvs), noun)}: {listed}" if kvs else f"no {noun}"

    if list_versions(wanted) == list_versions(got):
        for ours, theirs in zip(wanted, got, strict=True):
            for field, value in vars(ours).items():
                if vars(theirs)[field] != value:
                    both = ours, theirs
                    texts = (f"{name(kv.key)} with {field} {vars(kv)[field]!r:.40}" for kv in both)
                    return Symptom(*texts)
    return Symptom(list_versions(wanted), list_versions(got))
