"""A recording of Kubernetes, replayed by the judge.

for step in play(read_recording(), Implementation(MyStore)):
    print(step.record.actor, step.outcome.response)
"""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_judge.recording import Record, Recording
from learnetcd.tiny_judge.replay import Replay, Step


def play(recording: Recording, code: Implementation | None = None) -> Iterator[Step]:
    """Yield each request as it is executed, by default by the released code."""
    return Replay(recording.snapshot, code or released()).play(recording.items)


def checkpoint(replay: Replay) -> Recording:
    """An empty recording that starts where a replay is."""
    recording = Recording(replay.store.snapshot() if replay.store else replay.snapshot)
    for name, watcher in replay.watchers.items():
        request = api.encode(replace(watcher.request, start_revision=0))
        recording.items.append(Record(request, name, "kube-apiserver"))
    return recording
