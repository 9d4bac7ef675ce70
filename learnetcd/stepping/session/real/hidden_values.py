"""Hiding the values of a real etcd, any of which may be a secret.

    m1 has applied put db/password=hunter2 at revision 7.
    m1 has applied put db/password=(hidden) at revision 7.

Every view and export is made from a session's steps, so hiding the values there hides them all.
A member with a trace stream was started in order to show everything, and is left as it is.
"""

from dataclasses import replace
from functools import lru_cache

from learnetcd.stepping.session.real.remote_events import MAX_STEPS, RemoteEvents, RemoteStep
from learnetcd.stepping.session.views import KeyspaceView, MemberView
from learnetcd.stepping.session.views.v3_store import V3KeyView, V3StoreView
from learnetcd.util.text import printable

HIDDEN = "(hidden)"


def without_values(events: RemoteEvents) -> RemoteEvents:
    """Return a copy of a history in which no value of an etcd appears."""
    copy = events.fork()
    copy.steps = [_hide_in_step(step) for step in events.steps]
    return copy


@lru_cache(maxsize=2 * MAX_STEPS)  # the stage's caches recognize a step by its identity
def _hide_in_step(step: RemoteStep) -> RemoteStep:
    step = replace(step, members=tuple(map(_hide_in_member, step.members)))
    if line := step.line.get("without_value"):
        narration = replace(step.narration, text=printable(line["sentence"]))
        return replace(step, narration=narration, line={**step.line, **line})
    return step


def _hide_in_member(view: MemberView) -> MemberView:
    if view.reports_log:
        return view
    return replace(
        view,
        keyspace=lambda count: _hide_in_v2(view.keyspace(count)),
        v3_store=lambda count: _hide_in_v3(view.v3_store(count)),
    )


def _hide_in_v2(keyspace: KeyspaceView) -> KeyspaceView:
    keys = tuple(key if key.is_dir else replace(key, value=HIDDEN) for key in keyspace.keys)
    return replace(keyspace, keys=keys)


def _hide_in_v3(store: V3StoreView) -> V3StoreView:
    return replace(store, keys=tuple(map(_hide_in_key, store.keys)))


def _hide_in_key(key: V3KeyView) -> V3KeyView:
    """Even the name of a Kubernetes object is decoded from its value."""
    versions = tuple(replace(version, value=HIDDEN) for version in key.versions)
    return replace(key, versions=versions, object_name="")
