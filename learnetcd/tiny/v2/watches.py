"""The clients that wait for a change of the tree, and which changes each must see.

    a watcher of         wakes when
    /jobs                /jobs changes
    /jobs, recursively   /jobs or /jobs/1 changes, but not the hidden /jobs/_lock
    /jobs/1              /jobs/1 changes, or /jobs is deleted

A watcher first searches the history, and then waits under a few labels. A watcher of /jobs/1 waits
under "/jobs/1", and under "inside /jobs" in case that directory is deleted. A change looks up only
the labels that can concern it, so watchers of other keys cost it nothing.

etcd's counterparts are v2store/watcher_hub.go and event_history.go.
"""

from dataclasses import dataclass, field
from posixpath import dirname, join

import trio

from ..store import EtcdError, Event, Store
from .tree import TreeNode, is_hidden


@dataclass(eq=False)
class Watcher:
    """A client that waits for one change, at index `since` or later."""

    key: str
    since: int
    recursive: bool
    event: Event | None = None
    woken: trio.Event = field(default_factory=trio.Event)


class Watchers:
    """One member's watchers. They are not replicated."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.waiting: dict[str, dict[Watcher, None]] = {}  # by label, in the order of arrival

    async def wait(self, watcher: Watcher) -> Event:
        """Return the first change that a watcher must see."""
        self.store.first_change(watcher.key, watcher.since)  # it fails if the history is too short
        for event in self.store.history:
            if concerns(event, watcher):
                return event
        labels = [watcher.key, *(f"inside {path}" for path in path_to(dirname(watcher.key)))]
        for label in labels:
            self.waiting.setdefault(label, {})[watcher] = None
        try:
            await watcher.woken.wait()
        finally:
            for label in labels:
                del self.waiting[label][watcher]
                if not self.waiting[label]:
                    del self.waiting[label]
        if not watcher.event:
            raise EtcdError(401, "The event in requested index is outdated and cleared", "")
        return watcher.event

    def notify(self, event: Event) -> None:
        """Hand a change to the watchers that it concerns."""
        labels = path_to(event.node.key)
        if deletes_directory(event):
            labels.append(f"inside {event.node.key}")
        for label in labels:
            for watcher in self.waiting.get(label, ()):
                if not watcher.woken.is_set() and concerns(event, watcher):
                    watcher.event = event
                    watcher.woken.set()

    def interrupt(self) -> None:
        """Wake all watchers, because a snapshot has skipped changes that they may have to see."""
        for watcher in self.waiting.get("inside /", ()):  # every key is inside the root
            watcher.woken.set()


def concerns(event: Event, watcher: Watcher) -> bool:
    """Whether a watcher must see an event.

    Differs: etcd has two rules. Only a watcher that was already waiting skips hidden keys, and it
    wakes for a deleted directory only if its own key was in there.
    """
    changed, watched = event.node.key, watcher.key
    if event.index < watcher.since or event.action == "refresh":
        return False
    if watcher.recursive and changed.startswith(join(watched, "")):
        return not is_hidden(changed, watched)
    if watched.startswith(join(changed, "")):
        return deletes_directory(event)
    return changed == watched


def deletes_directory(event: Event) -> bool:
    """Whether an event stands for the deletion of everything below its key, too."""
    is_directory = isinstance(event.node, TreeNode) and event.node.is_directory
    return is_directory and event.action in ("delete", "expire")


def path_to(key: str) -> list[str]:
    """A key and the directories above it."""
    keys = [key]
    while keys[-1] != "/":
        keys.append(dirname(keys[-1]))
    return keys
