"""Test `Wal.recover` on a file that is torn at every byte, and on one with each bit flipped."""

import io
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from importlib import import_module
from itertools import product
from pathlib import Path
from types import ModuleType
from typing import Any
from unittest.mock import patch

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.checks.tiny import editions
from learnetcd.tiny.raft import Log
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.drawing.frames.journal import Journal, Status
from learnetcd.util.text import count
from learnetcd.view_model import code as code_view
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.kinds import BeatKind
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.grading.methods.mistake import Mistake

TITLE = "Recovery goes wrong"
ENTRIES = 3


@dataclass(frozen=True, slots=True)
class _Case:
    """A file that a member finds when it starts."""

    story: str
    data: bytes | None
    """None if there is no file."""
    acknowledged: int
    """How many entries were saved completely."""
    is_corrupt: bool = False


def find_mistake(_exercise: Method, path: Path) -> Mistake | None:
    """Test the `wal.py` at this path."""
    raft = editions.load(path.parent).raft
    module = import_module(f"{raft.__package__}.wal")
    entries = [raft.Entry(index, 1, f"x={index}") for index in range(1, ENTRIES + 1)]
    program = Program(module)
    with (
        program.watchdog(),
        patch("os.fsync"),
        closing(module.Wal(path.parent / "data")) as wal,
        patch.object(wal, "replace", wraps=wal.replace),  # to count its calls
    ):
        restarts = _Restarts(module, wal, entries, program)
        for case in _cases(b"".join(map(restarts.line_of, entries))):
            try:
                with muted():  # only the filmed run may print
                    problem = restarts.check(case)
            except PropertyError as error:  # such as an endless loop
                return Mistake(f"{case.story}\n{error.detail}{_quote('The file was:', case.data)}")
            if problem:
                text = f"{case.story} {problem}{_quote('The file was:', case.data)}"
                if wal.path.exists() and wal.path.read_bytes() != case.data:
                    text += _quote("It is now:", wal.path.read_bytes())
                return Mistake(text, TITLE, restarts.film(case, problem, path))
        if problem := restarts.check_order(_all_kinds(raft)):
            return Mistake(problem + _quote("The file was:", wal.path.read_bytes()))
    return None


def _all_kinds(raft: ModuleType) -> list[object]:
    """The records of a whole member, whose second entry has been replaced."""
    return [
        raft.Snapshot(1, 1, "x=1"),
        raft.HardState(1, "S2"),
        raft.Entry(2, 1, "x=2"),
        raft.HardState(2, ""),
        raft.Entry(2, 2, "x=3"),
        raft.Commit(2),
    ]


def _cases(saved: bytes) -> Iterator[_Case]:
    """Yield the files. The first is corrupt where a student can see it: `x=2` becomes `x=6`."""
    for position, bit in [(saved.index(b"x=2") + 2, 2), *product(range(len(saved)), range(8))]:
        data = bytearray(saved)
        data[position] ^= 1 << bit
        place = "the newline of line" if saved[position] == ord("\n") else "line"
        line = saved.count(b"\n", 0, position) + 1
        yield _Case(f"A bit flips in {place} {line}.", bytes(data), ENTRIES, is_corrupt=True)
    blank = saved.replace(b"\n", b"\n\n", 1)
    yield _Case("Line 2 is empty, so it has no checksum.", blank, ENTRIES, is_corrupt=True)
    for end in [len(saved) - 10, *range(len(saved))]:
        whole = saved.count(b"\n", 0, end)
        when = "while" if end and saved[end - 1] != ord("\n") else "just before"
        yield _Case(f"The power fails {when} S1 writes line {whole + 1}.", saved[:end], whole)
    yield _Case("S1 is killed, and its file is intact.", saved, ENTRIES)
    yield _Case("S1 has no file yet.", None, 0)


def _quote(heading: str, data: bytes | None) -> str:
    if not data:
        return ""
    lines = (repr(line)[2:-1] for line in io.BytesIO(data))  # without b'...'
    return "\n    ".join([f"\n{heading}", *lines])


@dataclass(frozen=True, slots=True)
class _Restarts:
    """A student's `Wal`, and the entries that its file should hold."""

    module: Any
    wal: Any
    entries: list[Any]
    program: Program

    def line_of(self, entry: object) -> bytes:
        return bytes(self.module.with_checksum(self.module.encode(entry))) + b"\n"

    def check(self, case: _Case) -> str:
        """Restart from a file, and describe what goes wrong."""
        self._prepare(case)
        earlier_replacements = self.wal.replace.call_count
        found = self._recover()
        has_replaced = self.wal.replace.call_count > earlier_replacements
        if isinstance(found, self.module.WalError):
            if not case.is_corrupt:
                return "Nothing that it has acknowledged is damaged, but S1 refuses to start."
            if self.wal.path.read_bytes() != case.data:
                return "S1 refuses to start, but it has changed the file."
            return ""
        if isinstance(found, Exception):
            raise found
        if not isinstance(found, list):
            return f"Expected a list of records, but `recover` returns {found!r}."
        expected = self.entries[: case.acknowledged]
        if lost := [entry for entry in expected if entry not in found]:
            return f"S1 starts without {lost[0].command}, which it has acknowledged."
        if case.is_corrupt:
            return "S1 starts, although its file is corrupt."
        if found != expected:
            return f"Expected {count(len(expected), 'record')}, but S1 recovers {len(found)}."
        added = replace(self.entries[0], index=len(found) + 1, command="y=1")
        self.wal.append(self.line_of(added))
        if self._recover() != [*found, added]:
            return "S1 starts and saves y=1, but cannot read its log at the second restart."
        if not has_replaced:
            self._prepare(case)  # so that the report does not quote our y=1
            return (
                "S1 starts without calling `replace`, so a power failure can still harm its file."
            )
        return ""

    def check_order(self, records: list[object]) -> str:
        """Restart from an intact file, and describe how the recovered records differ."""
        self._prepare(_Case("", b"".join(map(self.line_of, records)), 0))
        with muted():
            found = self._recover()
        if isinstance(found, Exception):
            raise found
        if not isinstance(found, list):
            return f"Expected a list of records, but `recover` returns {found!r}."
        if found == records:
            return ""
        lost = [record for record in records if record not in found]
        problem = f"without {lost[0]}" if lost else "with other records, or in another order"
        return f"S1's file is intact, but it starts {problem}. Return every record, oldest first."

    def film(self, case: _Case, problem: str, path: Path) -> list[Beat]:
        """Show the log before and after the restart, with the lines that ran."""
        self._prepare(case)
        with code_view.record([path], only="recover") as calls:
            found = self._recover()
        before = self.entries[: case.acknowledged]
        shots: list[tuple[BeatKind, str, str, list[Any]]] = [
            ("start", f"S1 has acknowledged {count(len(before), 'write')}.", "follower", before),
            ("crash", case.story, "down", before),
        ]
        if isinstance(found, list):
            after = [record for record in found if isinstance(record, type(self.entries[0]))]
            shots.append(("restart", problem, "follower", after))
        else:
            shots.append(("crash", problem, "down", before))
        animation = Animation(["S1"])
        journal = Journal(animation.ids)
        beats = []
        for kind, caption, role, entries in shots:
            log = Log()
            log.entries = entries
            frame = animation.frame([animation.member("S1", role, 1, "", log, 0)])
            animation.add(kind, caption, frame, why="", label="", focus="S1")
            if role == "down":
                journal.stop("S1")
            else:
                journal.observe("S1", Status(term=1, entries=entries, saved=entries))
            beats.append(replace(animation.beats[-1], occurrences=journal.end_beat()))
        last = beats.pop()
        return [*beats, replace(last, code=code_view.view_of(calls[0], "S1") if calls else None)]

    def _prepare(self, case: _Case) -> None:
        self.wal.path.unlink(missing_ok=True)
        if case.data is not None:
            self.wal.path.write_bytes(case.data)

    def _recover(self) -> object:
        """Return the records, or the exception. Raise `PropertyError` if it never returns."""
        return self.program.call(self._recover_unguarded)

    def _recover_unguarded(self) -> object:
        try:
            return self.wal.recover()
        except Exception as error:  # a student's code may raise anything
            return error
