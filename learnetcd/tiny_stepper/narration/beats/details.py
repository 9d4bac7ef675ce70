"""A member's store, disk and tasks, as lines of text."""

import re
import sys
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import lru_cache
from pathlib import PurePosixPath

import trio

from learnetcd.tiny.codec import decode
from learnetcd.tiny.raft import Entry, HardState, Snapshot
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.narration.captions.words import writes_among
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.tiny_stepper.simulator.system.disk import FileState
from learnetcd.tiny_stepper.simulator.tasks import is_held, task_name, waiting_frames
from learnetcd.util.text import count, describe_entries, printable
from learnetcd.view_model.run import Topic

LINE_START = re.compile(rb"[0-9a-f]+\s\{")
PATH_LENGTH = 2


@dataclass(frozen=True, slots=True)
class Details:
    """A member at one moment. Its store and its disk are put into words only when asked for."""

    state: State
    files: tuple[FileState, ...]
    tasks: tuple[str, ...]
    now_ms: int
    uses_v3: bool
    has_frequent_snapshots: bool

    def __getitem__(self, topic: Topic) -> list[str]:
        match topic:
            case "store":
                return _store(self.state, self.now_ms, uses_v3=self.uses_v3)
            case "disk":
                return _disk(self.files)
            case "tasks":
                return list(self.tasks)


def details_of(machine: Machine) -> Details:
    """Describe a member as it is now."""
    tasks = tuple(map(sys.intern, _tasks(machine)))  # most steps repeat the same lines
    world = machine.world
    is_frequent = world.sources.snapshot_count is not None
    return Details(machine.state, machine.files, tasks, world.now_ms, world.uses_v3, is_frequent)


def _store(state: State, now_ms: int, *, uses_v3: bool) -> list[str]:
    if not state.is_up:
        return [f"{state.name} is down, and its store was only in memory."]
    pairs = [f"{key} = {value}" for key, value in sorted(state.store.items())]
    if state.keyspace:
        pairs = _both_stores(state, state.keyspace, now_ms, uses_v3=uses_v3)
    unapplied = [entry for entry in state.log.entries if entry.index > state.applied_index]
    if writes_among(unapplied):  # after a restart, the store alone would look like data loss
        entries = describe_entries(unapplied[0].index, unapplied[-1].index)
        note = f"{state.name} has {entries} in its log, waiting to be applied."
        if state.commit_index <= state.applied_index:
            note += " It applies only what it knows to be committed."
        return [*pairs, note] if pairs else [f"No keys yet. {note}"]
    return pairs or ["No keys."]


def _both_stores(state: State, keyspace: Keyspace, now_ms: int, *, uses_v3: bool) -> list[str]:
    """The store that is in use, and then the other unless that is empty."""
    v2 = list(_tree(state, now_ms))
    v3 = list(_v3_store(state, keyspace))
    has_v3 = keyspace.revision > 1 or keyspace.leases or state.watchers
    if uses_v3 and not v2:
        return v3
    if not (uses_v3 or has_v3):
        return v2
    v2 = ["The v2 store:", *(f"  {line}" for line in v2 or ["No keys."])]
    v3 = ["The v3 store:", *(f"  {line}" for line in v3)]
    return v3 + v2 if uses_v3 else v2 + v3


def _tree(state: State, now_ms: int) -> Iterator[str]:
    """Each name below its directory. A directory that the core has only implied is shown too."""
    paths = {PurePosixPath(path) for path in (*state.store, *(state.directories or ()))}
    paths |= {parent for path in paths for parent in path.parents[:-1]}
    for path in sorted(paths):
        value = state.store.get(str(path))
        line = f"{path.name}/" if value is None else f"{path.name} = {value}"
        if (deadline_ms := state.deadlines_ms.get(str(path))) is not None:
            left = f"{(deadline_ms - now_ms) / 1000:.1f} s left"
            line += f"  ({left if deadline_ms > now_ms else 'overdue'})"
        yield "  " * (len(path.parts) - 1) + line


def _v3_store(state: State, store: Keyspace) -> Iterator[str]:
    compacted = f", compacted at {store.compacted}" if store.compacted else ""
    yield f"Revision {store.revision}{compacted}, with {count(len(store.history), 'version')}."
    keys = state.keys_of(v3=True)
    for key, value in sorted(keys.values.items()):
        yield f"{key} = {value}  (revision {keys.versions[key]})"
    for id_, lease in store.leases.items():
        yield f"lease {id_:016x}: TTL {lease.ttl_s} s"
    for revision in state.watchers:
        yield f"a watcher with next_revision {revision}"


def _disk(files: Iterable[FileState]) -> list[str]:
    lines = []
    for file in files:
        lines.append(
            file.name if file.has_durable_name else f"{file.name} (a new file, not synced)"
        )
        lines += _records(file) or ["  empty"]
    return lines or ["No files."]


def _records(file: FileState) -> list[str]:
    """The lines of a file in the tiny edition's format, or else only its size."""
    if file.data and not LINE_START.match(file.data):
        size = f"  {len(file.data)} bytes"
        return [size if file.data == file.durable else f"{size} (not synced)"]
    *lines, tail = file.data.split(b"\n")
    durable_lines = file.durable.count(b"\n") if file.data.startswith(file.durable) else 0
    texts = [f"  {_record(line)}" for line in lines[:durable_lines]]
    texts += [f"  {_record(line)} (not synced)" for line in lines[durable_lines:]]
    if tail:
        texts.append(f"  torn: {printable(tail.decode(errors='replace'))}")
    return texts


@lru_cache(maxsize=1024)
def _record(line: bytes) -> str:
    try:
        record = decode(line[line.index(b"{") :])
    except ValueError:
        record = None
    match record:
        case HardState(term, voted_for):
            return f"HardState: term {term}, voted for {voted_for or 'nobody'}"
        case Entry(index, term, command):
            return f"Entry {index}: term {term}, {command_text(command)}"
        case Snapshot(index, term):
            return f"Snapshot up to entry {index}: term {term}"
        case _:
            return printable(line.decode(errors="replace"))


def _tasks(machine: Machine) -> list[str]:
    """Where each task waits, with each task below the one that started it."""
    if machine.failure:
        return f"{machine.name} has stopped: {machine.failure}".split("\n")
    lines = []

    def add(task: trio.lowlevel.Task, branch: str, indent: str) -> None:
        lines.append(f"{branch}{task_name(machine, task)}: {_waiting_place(machine, task)}")
        children = [other for other in machine.tasks if _parent(other) is task]
        for child in children[:-1]:
            add(child, f"{indent}├─ ", f"{indent}│  ")
        for child in children[-1:]:
            add(child, f"{indent}└─ ", f"{indent}   ")

    for task in machine.tasks:
        if _parent(task) not in machine.tasks:
            add(task, "", "")
    return lines or [f"{machine.name} is down."]


def _parent(task: trio.lowlevel.Task) -> trio.lowlevel.Task | None:
    """The simulator borrows the loop's nursery for handlers, which a real listener would start."""
    if task.parent_nursery is None or task.name.startswith("learnetcd.tiny_stepper."):
        return None
    return task.parent_nursery.parent_task


def _waiting_place(machine: Machine, task: trio.lowlevel.Task) -> str:
    frames = waiting_frames(machine, task)
    if not frames:
        return "waits"
    path = " › ".join(frame.f_code.co_name for frame in frames[-PATH_LENGTH:])
    verb = "is about to resume" if is_held(machine, task) else "waits"
    return f"{verb} in {path} ({file_name(frames[-1].f_code.co_filename)}:{frames[-1].f_lineno})"
