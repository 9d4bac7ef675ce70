"""No shortcut changes what a view shows. Random runs are played with each one, and without."""

import os
import re
from dataclasses import replace
from itertools import pairwise
from random import Random

import pytest

from learnetcd import TinyCluster
from learnetcd.tiny_stepper.drawing.frames import drawing
from learnetcd.tiny_stepper.narration.beats import recorder
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.edits import watcher
from learnetcd.tiny_stepper.runs.lazy_run import LazyRun
from learnetcd.tiny_stepper.runs.run import TinyRun, open_run
from learnetcd.tiny_stepper.simulator.loading import guard
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.labels import Label, label
from learnetcd.view_model.labels.label import pack_label
from tests.suite.tiers import IS_LONG
from tests.tiny_stepper.copies import copy_with

SEEDS = range(40 if IS_LONG else 2)
TOPICS = ("store", "disk", "tasks")

# After some idle ticks, the leader does what no state announces.
RESTLESS = {
    "    def tick(self) -> None:\n": "    def tick(self) -> None:\n"
    '        self.ticks = getattr(self, "ticks", 0) + 1\n'
    '        if self.role == "leader" and self.ticks == 32:\n'
    '            self.propose("")\n'
}


class Forgetful(dict):
    def __contains__(self, key):
        return False


def play(run, seed, actions=6):
    """Act at random, also after going back, and often wait until the cluster is idle."""
    random = Random(seed)
    for _ in range(actions):
        for _ in range(random.choice([2, 8, 20])):
            run.perform(Command("next"))
            if run.moment.beat.kind == "idle":
                break
        if random.random() < 0.3:
            run.seek(run.number - random.randint(1, 4))
        verb = random.choice(["put", "put", "get", "crash", "restart", "partition", "snapshot"])
        if choices := [action for action in run.actions() if action.verb == verb]:
            action = random.choice(choices)
            action.perform(action.default)
    return run


def without_shortcuts(run, seed, monkeypatch):
    """The same commands, with every line recorded, no rewind, and nothing remembered or shared."""
    with monkeypatch.context() as patch:
        patch.setattr(recorder, "_has_only_routine", lambda world: False)
        patch.setattr(State, "sharing", lambda self, earlier: self)
        patch.setattr(drawing, "_shared_tile", drawing._shared_tile.__wrapped__)
        patch.setattr(label, "_shared_label", label._shared_label.__wrapped__)
        sources = replace(run.sources)
        object.__setattr__(sources, "recovered", Forgetful())
        plain = TinyRun(sources, seed)
        for moment in run.moments[1:]:
            plain.perform(moment.command)
    return plain


def facts(moment):
    requests = [vars(request) for request in moment.requests]
    frame = moment.beat.after
    return (
        moment.states,
        requests,
        [(event.name, event.member) for event in moment.events],
        {id_: data for id_, (_, data) in moment.wire.items()},
        (frame.now_ms, [message.id for message in frame.messages], moment.beat.kind),
        (moment.is_quiet, moment.busy, moment.next_message, moment.next_gate),
    )


def views(moment):
    calls = [item.view() for item in moment.outline.items] if moment.outline else []
    code = repr([moment.beat.code, moment.edited_code, *calls])
    tiles = [tile.text for member in moment.beat.after.members for tile in member.log]
    return (
        replace(moment.beat, code=None),
        [pack_label(text) for text in tiles if isinstance(text, Label)],
        re.sub(r"0x[0-9a-f]+|tiny_run_\w+", "", code),
        [details[topic] for details in moment.details.values() for topic in TOPICS],
        (moment.outline, moment.round_start, moment.ends_round),
    )


def assert_same(run, other, *aspects):
    for number, (moment, expected) in enumerate(zip(run.moments, other.moments, strict=True)):
        for aspect in aspects:
            assert aspect(moment) == aspect(expected), number


@pytest.mark.parametrize("seed", SEEDS)
def test_a_random_run_looks_the_same_without_shortcuts(seed, monkeypatch):
    run = play(open_run(seed=seed, snapshot_count=3, latency_ms=10 * (seed % 2)), seed)
    assert_same(run, without_shortcuts(run, seed, monkeypatch), facts, views)

    lazy = LazyRun(run.sources, seed)
    for moment in run.moments[1:]:
        lazy.perform(moment.command)
    assert not lazy.moment.beat.caption
    assert_same(lazy, run, facts)
    lazy.draw()
    for each in (lazy, run):
        each.perform(Command("next"))
    assert_same(lazy, run, facts, views)


def test_an_edit_that_interrupts_the_heartbeats_is_shown_with_its_code(tmp_path, monkeypatch):
    run = open_run(copy_with(tmp_path, "raft.py", RESTLESS))
    while run.moment.states["S1"].log.last_index < 2:
        run.next()
    assert run.moments[-2].beat.kind == "idle"
    assert run.moment.edited_code.function == "tick"
    assert_same(run, without_shortcuts(run, 1, monkeypatch), facts, views)


def test_a_step_that_is_recorded_afterward_prints_only_once(tmp_path, capsys):
    edits = {old: f'{new}            print("restless")\n' for old, new in RESTLESS.items()}
    run = open_run(copy_with(tmp_path, "raft.py", edits))
    while run.moment.states["S1"].log.last_index < 2:
        run.next()
    assert run.moment.beat.why.endswith("The code printed:\nrestless")
    assert capsys.readouterr().out == "restless\n"


def test_a_copy_that_cannot_be_replayed_goes_on_after_interrupting_the_heartbeats(
    tmp_path, monkeypatch
):
    monkeypatch.setattr("builtins.first_term", 0, raising=False)
    edits = {**RESTLESS, "HardState(self.term + 1,": "HardState(self.term + 1 + first_term,"}
    run = open_run(copy_with(tmp_path, "raft.py", edits))
    while not run.moment.has_caught_up:
        run.next()
    monkeypatch.setattr("builtins.first_term", 5)  # only a new world sees it
    while run.moment.states["S1"].log.last_index < 2:
        run.next()
    assert not run._expects_routine
    assert run.next().beat.code.lines


@pytest.mark.parametrize("file", ["wal.py", "member.py"])
def test_each_start_executes_an_edited_module_again(file, tmp_path):
    folder = copy_with(tmp_path, file, {"import trio\n": "import trio\n\nprint('executed')\n"})
    run = open_run(folder)
    assert run.moment.beat.why.count("executed") == 3


def test_an_election_after_a_crash_needs_no_replay():
    run = open_run()
    while not run.moment.has_caught_up:
        run.next()
    run.perform(Command("crash", run.moment.leader))
    while not run.moment.leader:
        run.next()
    assert run._expects_routine


def test_a_step_switches_tracing_on_only_once(monkeypatch):
    run = open_run()
    is_on = []
    set_trace = guard.set_trace
    monkeypatch.setattr(guard, "set_trace", lambda new: (is_on.append(bool(new)), set_trace(new)))
    run.next()
    assert run.moment.beat.kind == "timeout"
    assert list(pairwise([False, *is_on])).count((False, True)) == 1


def test_a_folder_is_read_only_when_a_time_has_changed(tmp_path, monkeypatch):
    monkeypatch.setattr(watcher, "COARSE_TIME_S", 0)
    folder = copy_with(tmp_path, "raft.py", {})
    wal = (folder / "wal.py").rename(tmp_path / "wal.py")
    watched = watcher.Watcher(folder)
    watched.poll()
    with monkeypatch.context() as patch:
        patch.setattr(watcher, "find_modules", lambda *_, **__: pytest.fail("it reads the folder"))
        assert not watched.poll()
    wal.rename(folder / "wal.py")
    later = folder.stat().st_mtime + 10
    os.utime(folder, (later, later))  # the clock may not have ticked since the first poll
    watched.poll()
    assert not watched.is_current


def test_the_first_file_of_an_empty_subfolder_is_noticed(tmp_path, monkeypatch):
    monkeypatch.setattr(watcher, "COARSE_TIME_S", 0)
    folder = copy_with(tmp_path, "raft.py", {})
    layers = folder / "v2"
    elsewhere = layers.rename(tmp_path / "elsewhere")
    layers.mkdir()
    watched = watcher.Watcher(folder)
    watched.poll()
    (elsewhere / "keys.py").rename(layers / "keys.py")
    later = layers.stat().st_mtime + 10
    os.utime(layers, (later, later))
    watched.poll()
    assert not watched.is_current


def test_only_the_released_code_is_drawn_later(tmp_path):
    edited = open_run(copy_with(tmp_path, "raft.py", RESTLESS)).sources
    assert LazyRun(edited, 1).moment.beat.caption


def test_a_program_draws_nothing_until_it_asks_and_keeps_its_requests():
    cluster = TinyCluster()
    request = cluster.put("x", "1", wait=False)
    cluster.run_until(lambda: request.status == "ok")
    cluster.back(0)
    fork = cluster.fork()
    assert not any(moment.beat.caption for moment in cluster._run.moments)
    assert str(cluster.why(request))
    assert all(moment.beat.caption for moment in cluster._run.moments)
    assert request.result() == 1
    assert fork.step() == cluster.step() != ""
