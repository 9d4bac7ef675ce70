"""The first response that some code gets wrong, and the method that is to blame for it.

The request does not tell which method that is: `txn` calls `range`, and a wrong `compact` shows
only in a later read. So each released method is swapped in, until the difference disappears.
"""

from bisect import bisect_left
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import NamedTuple

from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_judge.recording import HISTORY, Message, Recording, record_of
from learnetcd.tiny_judge.replay import UNWRITTEN, Replay, Step
from learnetcd.util.text import join_with_and


class Cause(NamedTuple):
    """One call of the guilty method."""

    number: int
    """That of its step."""
    call: int
    """Its position among the method's calls in that step."""


def find_difference(recording: Recording, code: Implementation) -> Difference | None:
    """Play a recording on some code and on the released code, until their outcomes differ."""
    agreed = []
    ours, theirs = (Replay(recording.snapshot, one) for one in (released(), code))
    for expected, found in zip(*(one.play(recording.items) for one in (ours, theirs)), strict=True):
        agreed.append(expected)
        if not found.outcome.matches(expected.outcome):
            return Difference(recording, code, agreed, found)
    return None


def play(code: Implementation, messages: Iterable[Message]) -> Difference | None:
    """Judge a run that begins with a new store, and ends with a look at what that has kept."""
    return find_difference(Recording("", [*map(record_of, [*messages, HISTORY])]), code)


@dataclass(frozen=True, repr=False)
class Difference:
    """A wrong response."""

    recording: Recording
    code: Implementation
    steps: list[Step]
    """Those of the released code, up to and including the one that differs."""
    found: Step

    @property
    def expected(self) -> Step:
        """What the released code does in place of `found`."""
        return self.steps[-1]

    @property
    def messages(self) -> list[Message]:
        """The requests, and the other steps."""
        return [step.record.message for step in self.steps]

    @property
    def is_unwritten(self) -> bool:
        """Whether the code has only reached a method that is still an exercise."""
        return self.found.outcome.crash.endswith(UNWRITTEN)

    @property
    def has_other_snapshots(self) -> bool:
        """Whether the code only stores its data in another form, and so may well be right."""
        return self.found.number == 0 and "Store.snapshot" in self.code.edited

    @cached_property
    def methods(self) -> list[str]:
        """The guilty method, such as `Watcher.poll`. Two bugs may share one response."""
        suspects = [name for name in self.code.edited if name in released().methods]
        for name in suspects:
            if self._is_fixed_by([name]):
                return [name]
        if len(suspects) < 2 or not self._is_fixed_by(suspects):
            return []
        return [name for name in suspects if not self._is_fixed_by(set(suspects) - {name})]

    @cached_property
    def cause(self) -> Cause | None:
        """The call that does the damage: after it, the released method no longer helps."""
        if not self.methods or self.found.outcome.crash:
            return None
        _, calls = self._play_with_switch(None)
        fails = bisect_left(range(len(calls)), True, key=lambda n: not self._play_with_switch(n)[0])
        return calls[fails - 1]

    @property
    def blame(self) -> str:
        """Where to look."""
        places = []
        for name in self.methods:
            file = Path(self.code.methods[name].__code__.co_filename).name
            places.append(f"{name} (v3/{file})" if self.code.texts else name)
        if not places:
            return "No single method is to blame. Check what the methods share."
        return f"The bug is in {join_with_and(places)}: with ours, the response is right."

    def _is_fixed_by(self, names: Iterable[str]) -> bool:
        code = self.code.with_methods({name: self.code.borrow(name) for name in names})
        return self._agrees(Replay(self.recording.snapshot, code))

    def _agrees(self, replay: Replay) -> bool:
        pairs = zip(self.steps, replay.play(self.recording.items), strict=False)
        return all(theirs.outcome.matches(ours.outcome) for ours, theirs in pairs)

    def _play_with_switch(self, own_calls: int | None) -> tuple[bool, list[Cause]]:
        """Switch to the released method after some calls. Return whether that is soon enough."""
        name, *others = self.methods
        theirs, ours = self.code.methods[name], self.code.borrow(name)
        calls: list[Cause] = []

        def switch(*arguments: object, **options: object) -> object:
            method = theirs if own_calls is None or len(calls) < own_calls else ours
            is_same_step = calls and calls[-1].number == replay.number
            calls.append(Cause(replay.number, calls[-1].call + 1 if is_same_step else 0))
            return method(*arguments, **options)

        methods = {name: switch} | {other: self.code.borrow(other) for other in others}
        replay = Replay(self.recording.snapshot, self.code.with_methods(methods))
        return self._agrees(replay), calls
