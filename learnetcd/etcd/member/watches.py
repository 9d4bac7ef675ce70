"""Watching: notifying clients of changes to v2 keys.

    watch /x                 Reply(WAITING)                        nothing happened yet
    ... set /x 1 applied     NotifyWatcher(event, done=True)       once, and forgotten
    watch /x stream          Reply(WAITING)
    ... set /x 2 applied     NotifyWatcher(event, done=False)      and so on
    watch /x since 7         Reply(WAITING), NotifyWatcher         it happened already: at 8
    watch /x since 1         Reply(REFUSED, 401)                   too long ago: forgotten

A watcher belongs to the member it connected to, and is notified when *that* member applies the
entry. Watchers on other members may be notified earlier or later, but all of them see the same
events in the same order, because every member applies the same log.

Watchers are not replicated, so they are lost when the member stops. A client that resumes from the
index of its last event plus one misses nothing.

Watchers survive the installation of a snapshot from the leader. They receive the events they missed
from the snapshot's event history.

Source: etcd 3.4 etcdserver/api/v2http/client.go, handleKeyWatch; etcdserver/v2_server.go.
"""

from typing import TYPE_CHECKING

from learnetcd.etcd.member import namespace
from learnetcd.etcd.member.effects import Effect, NotifyWatcher
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.tracing.clients import WatcherTold, WatchLost

if TYPE_CHECKING:
    from learnetcd.etcd.member.member import Member
    from learnetcd.etcd.member.request import WatchRequest
    from learnetcd.etcd.store_v2.tree import Directory
    from learnetcd.etcd.store_v2.watch import Watcher


def register_watcher(member: Member, watcher_id: int, request: WatchRequest) -> Event | None:
    """Register a watcher, and return its event if that has already occurred.

    Raises `EtcdError` if `since_index` is older than the event history.
    """
    notice = member.watchers.watch(
        watcher_id,
        member.store,
        namespace.to_store_key(request.path),
        recursive=request.recursive,
        stream=request.stream,
        since_index=request.since_index,
    )
    return None if notice is None else namespace.to_client_event(notice.event)


def notify_watchers(member: Member, event: Event, before: Directory, effects: list[Effect]) -> None:
    """Notify watchers of an event. `before` is the tree as it was before the event."""
    notices = member.watchers.notify(event, before)
    if notices:
        client_event = namespace.to_client_event(event)
        for notice in notices:
            done = notice.watcher_id not in member.watchers
            notify_watcher(member, notice.watcher_id, client_event, effects, done=done)


def notify_watcher(
    member: Member, watcher_id: int, event: Event, effects: list[Effect], *, done: bool
) -> None:
    """Notify one watcher. The event must already use client keys."""
    effects.append(NotifyWatcher(watcher_id, event, done))
    member.trace(WatcherTold(watcher_id, event.action, event.node.key, event.node.modified_index))


# -- after a snapshot of the leader -----------------------------------------------------------


def catch_up(member: Member, etcd_index: int, effects: list[Effect]) -> None:
    """After a snapshot replaces the store, send watchers the events since `etcd_index`.

    A snapshot holds only the last thousand events. A watcher that needs an older one would wait
    forever without knowing that it had missed something, so its watch is ended.
    """
    # Differs: when an etcd member receives a snapshot from the leader, its watchers stay open and
    # miss the events in the snapshot (etcd 3.4 v2store/store.go, Recovery). Ours receive these
    # events, or their watch ends if the member no longer has them.
    for watcher in tuple(member.watchers):
        since_index = max(watcher.since_index, etcd_index + 1)
        if since_index <= member.store.etcd_index:
            catch_up_watcher(member, watcher, since_index, effects)


def catch_up_watcher(
    member: Member, watcher: Watcher, since_index: int, effects: list[Effect]
) -> None:
    """Send a watcher the events that it missed, or end its watch if they were discarded."""
    history = member.store.history
    if since_index < history.start_index:
        member.watchers.cancel(watcher.id)
        effects.append(NotifyWatcher(watcher.id, None, done=True))
        member.trace(WatchLost(watcher.id, since_index, history.start_index))
        return
    while event := history.scan(watcher.key, since_index, recursive=watcher.recursive):
        if not watcher.stream:
            member.watchers.cancel(watcher.id)
        client_event = namespace.to_client_event(event)
        notify_watcher(member, watcher.id, client_event, effects, done=not watcher.stream)
        if not watcher.stream:
            return
        since_index = event.node.modified_index + 1
