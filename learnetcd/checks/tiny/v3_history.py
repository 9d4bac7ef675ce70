"""What v3 clients saw during a run, judged against the history of changes that the run left.

Every response names its revision, so no search for an order is needed. The requests are
linearizable if their revisions agree with real time, and each response agrees with the history at
its revision.

Keys, requests and responses belong to the copy under test, so they have no static types here.
"""

from dataclasses import dataclass, field
from typing import Any

from learnetcd.checks.tiny.conflicts import ViolationError


@dataclass(frozen=True)
class Call:
    """A request for one key, which has got its response."""

    member: str
    key: str
    value: str | None
    """What it writes, which no other request does. A read has None."""
    condition: int | None
    """The `mod_revision` that the key must have for a transaction to write it."""
    sent: int
    answered: int
    """The steps at which it began and ended."""
    response: Any

    @property
    def has_written(self) -> bool:
        """Whether it is an acknowledged write."""
        return self.value is not None and bool(self.response.succeeded)

    def __str__(self) -> str:
        if self.value is None:
            values = [kv.value for kv in self.response.results[0].kvs]
            text = f"get {self.key}: {values[0] if values else 'not found'}"
        elif self.condition is None:
            text = f"put {self.key} {self.value}: OK"
        else:
            outcome = "SUCCESS" if self.response.succeeded else "FAILURE"
            text = f"if mod({self.key}) = {self.condition}, put {self.key} {self.value}: {outcome}"
        steps = f"steps {self.sent} to {self.answered}"
        return f"  {steps}, at {self.member}: {text} (revision {self.response.revision})"


@dataclass
class Observations:
    """What the clients of one run have seen."""

    calls: list[Call] = field(default_factory=list)
    watched: list[Any] = field(default_factory=list)
    """The versions that a watcher of all keys has received."""
    promised_until_s: dict[int, float] = field(default_factory=dict)
    """For each lease, the time of its last acknowledged grant or renewal, plus its TTL."""
    applied_at_s: dict[int, float] = field(default_factory=dict)
    """When the first member reached each revision."""


def check_calls(calls: list[Call], history: list[Any]) -> None:
    """Raise `ViolationError` unless the calls are linearizable. `history` has every version."""
    for call in calls:
        revision = call.response.revision
        before = revision - 1 if call.has_written else revision
        for earlier in calls:
            if earlier.answered < call.sent and earlier.response.revision > before:
                raise ViolationError(
                    f"Linearizability: a request misses an earlier one.\n{earlier}\n{call}"
                )
        kv = _version_at(history, call.key, revision)
        if call.value is None and call.response.results[0].kvs != ([kv] if kv else []):
            raise ViolationError(f"Linearizability: at that revision, {_describe(kv)}.\n{call}")
        if call.has_written and (not kv or (kv.value, kv.mod_revision) != (call.value, revision)):
            raise ViolationError(f"Durability: an acknowledged write is lost.\n{call}")
        old = _version_at(history, call.key, before)
        holds = call.condition == (old.mod_revision if old else 0)
        if call.condition is not None and call.response.succeeded != holds:
            raise ViolationError(
                f"Linearizability: a transaction ignores that {_describe(old)}.\n{call}"
            )
    values = [kv.value for kv in history if kv.version]
    if len(set(values)) < len(values):
        raise ViolationError("Linearizability: a write has taken effect twice.")


def check_watch(watched: list[Any], history: list[Any]) -> None:
    """Raise `ViolationError` unless the watcher has received each change once, and in order."""
    for position, kv in enumerate(history):
        change = f"the change to {kv.key} at revision {kv.mod_revision}"
        if position == len(watched):
            raise ViolationError(f"Watch: a watcher never received {change}.")
        if watched[position] != kv:
            raise ViolationError(
                f"Watch: a watcher expected {change}, "
                f"but received one at revision {watched[position].mod_revision}."
            )
    if len(watched) > len(history):
        raise ViolationError("Watch: a watcher received more changes than there were.")


def check_leases(seen: Observations, history: list[Any]) -> None:
    """Raise `ViolationError` if a key was deleted before its lease had run out."""
    leases = {kv.key: kv.lease for kv in history if kv.lease}
    for kv in history:
        if not kv.version and kv.key in leases:
            deleted_s = seen.applied_at_s[kv.mod_revision]
            promised_s = seen.promised_until_s[leases[kv.key]]
            if deleted_s < promised_s:
                raise ViolationError(
                    f"Leases: {kv.key} was deleted at {deleted_s:.3f} s, "
                    f"but its lease had been promised until {promised_s:.3f} s."
                )


def _version_at(history: list[Any], key: str, revision: int) -> Any:  # noqa: ANN401
    versions = [kv for kv in history if kv.key == key and kv.mod_revision <= revision]
    return versions[-1] if versions else None


def _describe(kv: Any) -> str:  # noqa: ANN401
    if not kv:
        return "the key did not exist"
    return f"{kv.key} was {kv.value}, written at revision {kv.mod_revision}"
