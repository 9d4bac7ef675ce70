"""What `learnetcd kubernetes --tiny` does with its recording. The bundled one supplies requests."""

import sys
from types import SimpleNamespace

import pytest

from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_stepper.frontends.kubectl.live import command
from learnetcd.tiny_stepper.frontends.kubectl.live.session import Tape
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import NO_EFFECT
from learnetcd.tiny_stepper.frontends.kubectl.recording import OUTAGE, read_recording
from learnetcd.util.edits import FOLDER


def console_for(items, when_drained=lambda: None, snapshot=""):
    tape = Tape(released(), Recording(snapshot or read_recording().snapshot))
    waiting = iter(items)

    def follow(delay_s=0):
        yield from (tape.add(item) or item for item in waiting)
        when_drained()

    members = SimpleNamespace(source=FOLDER)
    return command.Console(SimpleNamespace(members=members, tape=tape, follow=follow))


def test_each_run_keeps_its_own_recording(tmp_path, monkeypatch):
    monkeypatch.setattr(command, "user_state_path", lambda _: tmp_path)
    items = read_recording().items
    for own in items, items[:-1]:
        console_for(own).finish()
    first, second = map(read_recording, sorted(tmp_path.iterdir()))
    assert first.items[:-1] == second.items


@pytest.mark.outside
def test_requests_are_recorded_while_the_tui_is_open(tmp_path, monkeypatch):
    monkeypatch.setattr(command, "MAX_HELD_LINES", 4)
    drained = tmp_path / "drained"
    console = console_for(read_recording().items, drained.touch)
    program = f"import os, time\nwhile not os.path.exists({str(drained)!r}): time.sleep(0.01)"
    held = console._follow_during([sys.executable, "-c", program])
    assert list(held) == list(console_for(read_recording().items)._follow())[-4:]
    assert held[-1].startswith("    etcd responds that its mod_revision is")


def test_a_failed_request_is_told_below_its_command_with_its_reason():
    recording = read_recording(OUTAGE)
    lines = list(console_for(recording.items, snapshot=recording.snapshot)._follow())
    start = lines.index("$ kubectl create configmap b")
    assert lines[start + 3 : start + 5] == [
        "kubectl's request to create ConfigMap b times out.",
        f"    {NO_EFFECT}",
    ]
    assert sum(line.startswith("The quorum is lost") for line in lines[:start]) == 1
