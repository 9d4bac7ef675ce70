"""One request of a recording, prepared for three simulated members, so that Raft can be watched."""

from __future__ import annotations

from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.kubectl.implementation import released
from learnetcd.tiny_stepper.kubectl.recording import Record, Recording
from learnetcd.tiny_stepper.kubectl.replay import Replay
from learnetcd.tiny_stepper.kubectl.story import describe, key_of
from learnetcd.tiny_stepper.v3.recording import Recording as Excerpt


def excerpt(recording: Recording, number: int) -> Excerpt:
    """The request at a position, with only the keys, the lease and the watcher that concern it."""
    replay = Replay(recording.snapshot, released())
    for item in recording.items[:number]:
        replay.take(item)
    before = replay.checkpoint()
    step = replay.take(recording.items[number])
    assert step is not None
    request = step.record.request
    revision, compacted, history, leases = api.decode(before.snapshot)
    leases = [lease for lease in leases if str(lease.id) in request]
    keys = {event.kv.key for event in history if event.kv.lease in (one.id for one in leases)}
    key = key_of(step)
    named = getattr(step.record.message, "keys", api.only(key))
    if isinstance(step.record.message, api.Compact):
        keys = {event.kv.key for event in history if event.previous}
    history = [event for event in history if event.kv.key in keys or event.kv.key in named]
    watchers = (item.message for item in before.items if isinstance(item, Record))
    watches = [one for one in watchers if isinstance(one, api.Watch) and key in one.keys]
    return Excerpt(
        describe(step).text,
        api.encode([revision, compacted, history, leases]),
        tuple(api.encode(replace(watch, wants_progress=False)) for watch in watches[:1]),
        (request,),
    )
