"""Stores: equal content at equal indexes, and no watcher that misses an event.

    S1   applied 7   etcd index 4   /x=1
    S2   applied 7   etcd index 3   (empty)           /x expired here by S2's own clock: different

All members apply the same entries (G4). That makes their stores equal only if the effect of an
entry depends on the content and the entry alone: on no clock, no order of a set, nothing that a
snapshot left out. So the digests of the contents are compared each time an entry was applied or a
snapshot replaced a store. The same goes for the v3 store (`v3`), which is looked at after its own
entries alone.

Watchers are no part of the content. But each of them waits for the next event, and must get it in
the step that applies it.

Source: Raft Figure 3, State Machine Safety; etcd #2802 for keys that expired by a member's own
clock.

Left out: a member that is more than 200 applied entries behind all others, because the end of a run
compares all stores; recursive watches of the v2 store, and those for events of its past.
"""

from __future__ import annotations

from learnetcd.core.member.effects import NotifyWatcher
from learnetcd.core.member.namespace import outside
from learnetcd.core.raft.config import UNLIMITED
from learnetcd.core.store.event import Event
from learnetcd.core.store.watch import Watcher
from learnetcd.core.tracing import member_name
from learnetcd.simulator.invariants.invariant import Invariant
from learnetcd.simulator.invariants.step import APPLIED, DURABLE, STARTED, WATCHED, Step
from learnetcd.simulator.invariants.v3 import (
    first_wanted,
    key_without_its_lease,
    revisions_since,
    wrongly_told,
)

KEPT = 200
"""How many of the last contents are kept."""


class SameContent(Invariant):
    """Ghost: by index, the digest of the first store that reached it, and its member; the same by
    revision for the v3 store; and how far that store was at each member.
    """

    id = "G9"
    name = "same content"
    sentence = (
        "Two stores that have applied the same entries have the same content. "
        "A revision never changes, and no key outlives its lease."
    )
    citation = "Raft Figure 3, State Machine Safety; §2: deterministic state machines"
    wakes = APPLIED | STARTED

    def __init__(self) -> None:
        """Begin without stores."""
        super().__init__()
        self.contents: dict[int, tuple[str, int]] = {}
        self.revisions: dict[int, tuple[str, int]] = {}
        self.seen: dict[int, tuple[int, int]] = {}
        """By member: the last entry and the last revision of its v3 store."""

    def check(self, step: Step) -> str:
        """Compare a store with the others at this index."""
        self.checked += 1
        index, content = step.member.applied_index, step.member.store.digest()
        if whose := first_with_another(self.contents, index, content, step.id):
            return f"its store at entry {index} is not the one that {whose} then"
        return self._check_v3(step)

    def _check_v3(self, step: Step) -> str:
        store = step.member.v3.store
        index, revision = self.seen.get(step.id, (0, 0))
        if store.consistent_index == index:
            return ""
        self.seen[step.id] = store.consistent_index, store.revision
        for number, content in revisions_since(store, revision):
            if whose := first_with_another(self.revisions, number, content, step.id):
                return f"its v3 store has another revision {number} than {whose}"
        return key_without_its_lease(store)

    def crashed(self, member: int) -> None:
        """It begins again, from its disk."""
        self.seen.pop(member, None)


def first_with_another(
    contents: dict[int, tuple[str, int]], number: int, content: str, member: int
) -> str:
    """The member that had another content there before, in words; empty if there is none."""
    expected, other = contents.setdefault(number, (content, member))
    if len(contents) > KEPT:
        del contents[next(iter(contents))]
    if content == expected:
        return ""
    return "it had itself" if other == member else f"{member_name(other)} had"


class CompleteWatches(Invariant):
    """Ghost: up to which etcd index the watchers of each member were looked at; and the next
    revision that each watcher of the v3 store wants.
    """

    id = "L11"
    name = "complete watches"
    sentence = (
        "A client that watches a key is told of the next event there, in the step that applies it; "
        "in the v3 store of all events, once and in order."
    )
    citation = "etcd v2: wait=true; etcd v3: Watch"
    wakes = APPLIED | STARTED | DURABLE | WATCHED
    """A store also moves on when a snapshot has got to the disk and takes its place."""

    def __init__(self) -> None:
        """Begin without watchers."""
        super().__init__()
        self.seen: dict[int, int] = {}
        self.wanted: dict[int, dict[int, int]] = {}
        """By member and request. The inner ones are never changed in place."""

    def check(self, step: Step) -> str:
        """Look for watchers that missed an event of this step."""
        if len(step.member.v3.watchers) and (found := self._check_v3(step)):
            return found
        store, watchers = step.member.store, step.member.watchers
        seen = self.seen.get(step.id, store.etcd_index)
        self.seen[step.id] = store.etcd_index
        if not len(watchers) or step.input is None:
            return ""
        history = store.history
        for index in range(max(seen + 1, history.start_index), store.etcd_index + 1):
            self.checked += 1
            event = history.event(index)
            for watcher in watchers:
                if concerns(watcher, event) and not was_told(step.notices, watcher, index):
                    key = outside(watcher.key)
                    return f"request {watcher.id} watches {key}, and was not told of event {index}"
        return ""

    def _check_v3(self, step: Step) -> str:
        keys, before = step.member.v3.store.keys, self.wanted.get(step.id, {})
        after = self.wanted[step.id] = {}
        for watcher, seen in step.member.v3.watchers.progress_of_all():
            self.checked += 1
            first = before.get(watcher.id) or first_wanted(step, keys)
            # A member that limits the work of a step may deliver the rest in later steps.
            last = keys.revision if step.member.config.step_work == UNLIMITED else seen
            after[watcher.id] = max(first, last + 1)
            if found := wrongly_told(step, watcher, first, keys, last):
                return found
        return ""

    def crashed(self, member: int) -> None:
        """Its watchers are gone."""
        self.seen.pop(member, None)
        self.wanted.pop(member, None)


def concerns(watcher: Watcher, event: Event) -> bool:
    """Whether a watcher must get an event."""
    index = event.node.modified_index
    at_the_key = watcher.key == event.node.key and not event.is_refresh
    return at_the_key and index >= watcher.since_index


def was_told(notices: tuple[NotifyWatcher, ...], watcher: Watcher, index: int) -> bool:
    """Whether a stream got the event; any other watcher must be gone after it."""
    told = [notice.event for notice in notices if notice.request_id == watcher.id]
    return watcher.stream and any(one and one.node.modified_index == index for one in told)
