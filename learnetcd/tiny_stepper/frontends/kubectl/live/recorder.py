"""Merges three members' requests, the audit log and kubectl's command lines into one sequence.

Each member's tap (`tiny_tap.py`) reports over a Unix socket, so only what `privacy` keeps is ever
stored. Every member reports every write at the same position, so none is lost with a leader.
"""

import json
import os
import shlex
import time
from collections.abc import Iterator
from pathlib import Path
from queue import Queue
from socketserver import StreamRequestHandler, ThreadingUnixStreamServer
from threading import Thread
from typing import NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command, Item, Record
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.tiny_stepper.frontends.kubectl.live.audit import AuditLog
from learnetcd.tiny_stepper.frontends.kubectl.live.privacy import abridge, censor
from learnetcd.tiny_stepper.frontends.kubectl.live.reports import Report, Reports, ticket_of

DELAY_S = 0.3
"""How long a request waits for those that precede it at other members, and for its audit entry."""
EXTRA_DELAYS = 15
"""How many more such delays it waits for a slow write's audit entry."""
AUDIT_MEMORY_S = 2
"""A read is reported a second after it began, when its call may have ended."""
MAX_NOTES = 20_000
"""Far more than a start takes. Beyond it the members wait, since a gap would falsify the story."""
CANCEL = api.encode(api.Cancel(0))


class TapLine(NamedTuple):
    """A line from a tap. Notes sort in the order of the log."""

    era: int
    """How many restores precede it. Each begins a new log."""
    entry: int
    is_read: bool
    number: int
    """A write's position in its batch."""
    time: float
    watcher: str
    request: str
    write_id: str = ""


class TapRecorder:
    """Give its `socket` to the members, and its `flags` to kube-apiserver."""

    def __init__(self, folder: Path) -> None:
        self._audit = AuditLog(folder)
        self.flags = self._audit.flags
        self._commands = folder / "commands"
        self._commands.mkdir(0o700)
        self._timed: list[tuple[float, Command | Report]] = []
        """What has no place in the log, and so goes by its time."""
        self.reports = Reports(lambda request, time: self._audit.cause_of(request, time)[0])
        self._arrived: Queue[TapLine | Report] = Queue(MAX_NOTES)
        self._held: list[TapLine] = []
        self._last_write = 0, 0, False, 0
        self.last_time = 0.0
        """When the latest item that `take` has yielded happened."""
        arrived = self._arrived
        eras: dict[int, int] = {}

        class Handler(StreamRequestHandler):
            def handle(self) -> None:
                for note in _read_notes(iter(self.rfile), eras):
                    arrived.put(note)

        self.socket = folder / "tap"
        self._server = ThreadingUnixStreamServer(str(self.socket), Handler)
        self._server.daemon_threads = True
        Thread(target=self._server.serve_forever, args=[0.1], daemon=True).start()

    def close(self) -> None:
        """Stop listening."""
        self._server.shutdown()
        self._server.server_close()
        self._audit.close()

    def wrap(self, kubectl: Path) -> None:
        """Make the control plane's script leave its arguments in a file, until `take` reads it."""
        note = f"printf '%s\\0' \"$@\" > {shlex.quote(str(self._commands))}/$$"
        kubectl.write_text(kubectl.read_text("utf-8").replace("\n", f"\n{note}\n", 1), "utf-8")

    def take(self, delay_s: float = DELAY_S) -> Iterator[Item]:
        """Yield the new items that are at least so old, in their order."""
        until = time.time() - delay_s
        for note in [self._arrived.get() for _ in range(self._arrived.qsize())]:
            if isinstance(note, TapLine):
                self._held.append(note)
            else:
                self._timed.append((note["time"], note))
        self._read_commands(until)
        self._held.sort(reverse=True)
        self._audit.read(since=self.last_time - AUDIT_MEMORY_S)
        while self._held and self._is_due(self._held[-1], until, delay_s):
            note = self._held.pop()
            if not note.is_read:
                if note[:4] <= self._last_write:
                    continue  # another member has reported it
                self._last_write = note[:4]
            yield from self._timed_until(note.time)
            request = decode_known(note.request)
            actor, status = self._audit.cause_of(request, note.time)
            self.last_time = max(self.last_time, note.time)
            ticket = 0 if note.is_read else ticket_of(note.write_id, note.request)
            yield Record(api.encode(abridge(request)), note.watcher, actor, status, ticket)
        yield from self._timed_until(min([until, *(note.time for note in self._held)]))

    def is_quiet_for(self, seconds: float) -> bool:
        """Whether nothing has happened for so long, and no request is being held back."""
        return not self._held and time.time() - self.last_time > seconds

    def _is_due(self, note: TapLine, until: float, delay_s: float) -> bool:
        if self._audit.is_unfinished(note.time):  # only its status tells a retry from a Conflict
            until -= EXTRA_DELAYS * delay_s
        return note.time <= until or (not note.is_read and note[:4] <= self._last_write)

    def _read_commands(self, until: float) -> None:
        for file in self._commands.iterdir():
            if (typed_at := file.stat().st_mtime) <= until:
                arguments = os.fsdecode(file.read_bytes()).split("\0")[:-1]
                self._timed.append((typed_at, Command(censor(arguments))))
                file.unlink()
        self._timed.sort(key=lambda typed: typed[0])

    def _timed_until(self, until: float) -> Iterator[Item]:
        while self._timed and self._timed[0][0] <= until:
            happened_at, item = self._timed.pop(0)
            if isinstance(item, Command):
                self.last_time = happened_at
                yield item
            else:
                yield from self.reports.read(item)


def _read_notes(lines: Iterator[bytes], eras: dict[int, int]) -> Iterator[TapLine | Report]:
    """Parse one member's lines. When its process ends, so do its watchers.

    `eras` numbers the cluster IDs, and is shared by all members.
    """
    watchers: set[str] = set()
    name = ""
    era = index = 0
    for line in lines:
        if not line.endswith(b"\n"):  # it was killed while it wrote this
            break
        if line.startswith(b"{"):
            report = json.loads(line)
            name = report["member"]
            if "cluster" in report:
                era = eras.setdefault(report["cluster"], len(eras))
            yield report
            continue
        position, number, noted_at, watcher, *rest = line.decode().rstrip().split("\t")
        index = int(position)
        yield TapLine(era, index, not number, int(number or 0), float(noted_at), watcher, *rest)
        if watcher:  # the first line creates it, and the second removes it
            watchers ^= {watcher}
    for watcher in sorted(watchers):
        yield TapLine(era, index, True, 0, time.time(), watcher, CANCEL)
    if name:
        yield {"time": time.time(), "member": name, "has_exited": True}
