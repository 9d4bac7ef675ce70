"""Which changes a watcher of the tree must see.

    a watcher of         wakes when
    /jobs                /jobs changes
    /jobs, recursively   /jobs or /jobs/1 changes, but not the hidden /jobs/_lock
    /jobs/1              /jobs/1 changes, or /jobs is deleted

etcd's counterparts are v2store/watcher_hub.go and event_history.go.
"""

from posixpath import join

from ..member import Member
from ..store import Event
from .tree import TreeNode, is_hidden


async def watch(member: Member, key: str, since: int, recursive: bool) -> Event:
    """Wait for the first change that concerns a path, at index `since` or later."""
    store = member.store
    while True:
        while since > store.index:
            await member.stepped.wait()
        age = store.index - since  # the history has an event for each index, the newest last
        if age >= len(store.history):
            store.first_change(key, since)  # it raises the error for a history that is too short
        event = store.history[-1 - age]
        if concerns(event, key, recursive):
            return event
        since += 1


def concerns(event: Event, key: str, recursive: bool) -> bool:
    """Whether a watcher of a key must see an event.

    Differs: etcd has two rules. Only a watcher that was already waiting skips hidden keys, and it
    wakes for a deleted directory only if its own key was in there.
    """
    node = event.node
    if event.action == "refresh":
        return False
    if recursive and node.key.startswith(join(key, "")):
        return not is_hidden(node.key, key)
    if isinstance(node, TreeNode) and node.is_directory and key.startswith(join(node.key, "")):
        return event.action in ("delete", "expire")
    return node.key == key
