"""One request of a recording, prepared for three simulated members, so that Raft can be watched."""

from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.recording import Record, Recording
from learnetcd.tiny_judge.replay import Replay
from learnetcd.tiny_stepper.frontends.kubectl.replay import checkpoint
from learnetcd.tiny_stepper.frontends.kubectl.story import describe, key_of
from learnetcd.tiny_stepper.simulator.loading.recording import RecordedRequests


def excerpt(recording: Recording, number: int) -> RecordedRequests:
    """The request at a position, with the store before it, and the watcher that it concerns."""
    replay = Replay(recording.snapshot, released())
    for item in recording.items[:number]:
        replay.take(item)
    before = checkpoint(replay)
    step = replay.take(recording.items[number])
    assert step is not None
    key = key_of(step.record)
    watchers = (item.message for item in before.items if isinstance(item, Record))
    watches = [one for one in watchers if isinstance(one, api.Watch) and key in one.keys]
    return RecordedRequests(
        describe(step).text,
        before.snapshot,
        tuple(api.encode(replace(watch, wants_progress=False)) for watch in watches[:1]),
        (step.record.request,),
    )
