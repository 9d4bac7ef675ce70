"""Store invariants: stores are identical at the same index, and no watcher misses an event.

    S1   applied 7   etcd index 4   /x=1
    S2   applied 7   etcd index 3   (empty)           /x expired here by S2's own clock: different

All members apply the same entries (G4), but that makes their stores identical only if applying is
deterministic. An entry's effect must depend only on the store and the entry, not on a clock, a
set's iteration order, or state that a snapshot omits. Store digests are therefore compared whenever
an entry is applied or a snapshot is installed. The v3 store is checked in the same way (see `v3`),
but only after v3 entries.

Watchers are not part of the store's contents, but each must receive the next event in the step that
applies it.

Source: Raft Figure 3, State Machine Safety; etcd #2802, on keys that expired according to each
member's own clock.

Left out: members that lag more than 200 applied entries behind the others (all stores are compared
at the end of a run), and v2 watches that are recursive or start at a past index.
"""

from learnetcd.etcd.member.effects import NotifyWatcher
from learnetcd.etcd.member.namespace import to_client_path
from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.raft.feature_rules import COMMIT_BACKEND
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.watch import Watcher
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.invariants.invariant import Finding, Invariant
from learnetcd.stepping.simulator.invariants.step import APPLIED, DURABLE, STARTED, WATCHED, Step
from learnetcd.stepping.simulator.invariants.v3 import (
    LeasedKeys,
    check_notifications,
    find_orphaned_key,
    keys_to_recheck,
    revisions_since,
    start_revision,
)

MAX_DIGESTS = 200
"""The number of recent digests to keep."""


class StoreConsistency(Invariant):
    """Ghost state: the first digest seen at each index and v3 revision, with the member that
    produced it, the progress of each member's v3 store, and the keys of each lease.
    """

    id = "G9"
    name = "same content"
    sentence = (
        "Two stores that have applied the same entries have the same contents. "
        "A revision never changes, and no key outlives its lease."
    )
    citation = "Raft Figure 3, State Machine Safety; §2: deterministic state machines"
    triggers = APPLIED | STARTED

    def __init__(self) -> None:
        super().__init__()
        self.contents: dict[int, tuple[str, int]] = {}
        """By applied index: the digest of the v2 store, and the first member that had it."""
        self.revisions: dict[int, tuple[str, int]] = {}
        """By v3 revision: its changes, and the first member that made them."""
        self.revision_at: dict[int, tuple[str, int]] = {}
        """By consistent index: the v3 revision, and the first member that had it."""
        self.last_checked: dict[int, tuple[int, int]] = {}
        """By member: the last entry and the last revision of its v3 store."""
        self.leased: LeasedKeys = SortedMap()

    def check(self, step: Step) -> Finding | str:
        """Compare a store with the others at this index."""
        self.checked += 1
        index = step.member.applied_index
        content = step.member.store.digest()
        if conflict := describe_conflicting_member(self.contents, index, content, step.id):
            return f"its store at entry {index} differs from {conflict}"
        return self._check_v3(step)

    def _check_v3(self, step: Step) -> Finding | str:
        store = step.member.v3.store
        index, revision = self.last_checked.get(step.id, (0, 0))
        if store.consistent_index == index:
            return ""
        self.last_checked[step.id] = store.consistent_index, store.revision
        if finding := self._check_revision(step):
            return finding
        for number, content in revisions_since(store, revision):
            if conflict := describe_conflicting_member(self.revisions, number, content, step.id):
                return Finding(
                    f"its v3 store at revision {number} differs from {conflict}",
                    f"Two different writes were given revision {number}",
                )
        keys = keys_to_recheck(step, index, revision, self.leased)
        return find_orphaned_key(store, keys, self.leased)

    def _check_revision(self, step: Step) -> Finding | None:
        """Find an entry that was skipped or repeated, without waiting for the next write."""
        store = step.member.v3.store
        index = store.consistent_index
        other = describe_conflicting_member(self.revision_at, index, str(store.revision), step.id)
        # Only these rules can cause that. Other stored runs must keep their first violation.
        if not other or step.member.config.rules.commit_backend == COMMIT_BACKEND:
            return None
        return Finding(
            f"its v3 store at entry {index} differs from {other}",
            f"Two stores differ after entry {index}",
        )

    def handle_crash(self, member: int) -> None:
        """Reset the member's progress, since it will restart from its disk."""
        self.last_checked.pop(member, None)


def describe_conflicting_member(
    contents: dict[int, tuple[str, int]], number: int, content: str, member: int
) -> str:
    """Record `content` if it is the first at `number` (an index or a revision), or compare it.

    Return a description of the member whose earlier content differs, or "" if there is no conflict.
    """
    expected, other = contents.setdefault(number, (content, member))
    if len(contents) > MAX_DIGESTS:
        oldest = next(iter(contents))
        del contents[oldest]
    if content == expected:
        return ""
    return "its own earlier store" if other == member else f"{member_name(other)}'s"


class CompleteWatches(Invariant):
    """Ghost state: the last etcd index checked for each member's watchers, and the next revision
    that each v3 watcher expects.
    """

    id = "L11"
    name = "complete watches"
    sentence = (
        "A watcher is notified of an event in the step that applies it. A v3 watcher receives "
        "every event exactly once and in order."
    )
    citation = "etcd v2: wait=true; etcd v3: Watch"
    triggers = APPLIED | STARTED | DURABLE | WATCHED
    """Includes DURABLE because a store also advances when a saved snapshot replaces it."""

    def __init__(self) -> None:
        super().__init__()
        self.last_checked: dict[int, int] = {}
        self.next_revisions: dict[int, dict[int, int]] = {}
        """Keyed by member, then by request. The inner dicts are never modified in place."""

    def check(self, step: Step) -> str:
        """Look for watchers that missed an event of this step."""
        if len(step.member.v3.watchers) and (violation := self._check_v3(step)):
            return violation
        store = step.member.store
        watchers = step.member.watchers
        last_checked = self.last_checked.get(step.id, store.etcd_index)
        self.last_checked[step.id] = store.etcd_index
        if not len(watchers) or step.input is None:
            return ""
        history = store.history
        for index in range(max(last_checked + 1, history.start_index), store.etcd_index + 1):
            self.checked += 1
            event = history.event(index)
            for watcher in watchers:
                if not should_notify(watcher, event):
                    continue
                if not was_notified(step.notifications, watcher, index):
                    key = to_client_path(watcher.key)
                    return f"it did not notify watcher {watcher.id} of event {index} on {key}"
        return ""

    def _check_v3(self, step: Step) -> str:
        keys = step.member.v3.store.keys
        before = self.next_revisions.get(step.id, {})
        after = self.next_revisions[step.id] = {}
        for watcher, notified_to in step.member.v3.watchers.all_progress():
            self.checked += 1
            first = before.get(watcher.id) or start_revision(step, keys)
            # A member that limits the work of a step may deliver the rest in later steps.
            last = keys.revision if step.member.config.step_work == UNLIMITED else notified_to
            after[watcher.id] = max(first, last + 1)
            if violation := check_notifications(step, watcher, first, keys, last):
                return violation
        return ""

    def handle_crash(self, member: int) -> None:
        """Discard the crashed member's watchers."""
        self.last_checked.pop(member, None)
        self.next_revisions.pop(member, None)


def should_notify(watcher: Watcher, event: Event) -> bool:
    """Whether a watcher must get an event."""
    index = event.node.modified_index
    matches_key = watcher.key == event.node.key and not event.is_refresh
    return matches_key and index >= watcher.since_index


def was_notified(notifications: tuple[NotifyWatcher, ...], watcher: Watcher, index: int) -> bool:
    """Whether a watcher that is still registered received the event at this etcd index."""
    if not watcher.stream:
        return False  # a one-time watcher is removed when it is notified
    for notification in notifications:
        event = notification.event
        if notification.request_id == watcher.id and event and event.node.modified_index == index:
            return True
    return False
