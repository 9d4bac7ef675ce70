"""Raft's two visible guarantees: one leader in a term, and no committed entry is ever lost."""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.stage.drawing import command_text
from learnetcd.tiny.raft import Entry
from learnetcd.tiny_cluster.state import State


class Safety:
    """Remembers the leaders and the committed entries of a run."""

    def __init__(self) -> None:
        self._leaders: dict[int, str] = {}
        self._committed: dict[int, tuple[Entry, int]] = {}
        """By index: the entry, and the term in which it was first seen to be committed."""
        self._two_leaders = ""
        self._lost_write = ""
        self._lost_no_op = ""

    @property
    def violation(self) -> str:
        """What has gone wrong so far, or ""."""
        return f"{self._lost_write or self._lost_no_op} {self._two_leaders}".strip()

    def check(self, states: Sequence[State]) -> None:
        """Check the cluster after a step."""
        for state in states:
            if state.role == "leader":
                first = self._leaders.setdefault(state.term, state.name)
                if first != state.name and not self._two_leaders:
                    both = f"{first} and {state.name}"
                    self._two_leaders = f"Two leaders were elected in term {state.term}: {both}."
            for entry in state.log.entries:
                if entry.index <= state.commit_index:
                    committed, _ = self._committed.setdefault(entry.index, (entry, state.term))
                    if committed != entry:
                        self._lose(committed, f"{state.name} committed another in its place")
        compacted = min(state.log.snapshot.index for state in states)
        for index in range(compacted + 1, max(self._committed, default=0) + 1):
            if index in self._committed:
                self._check_survival(*self._committed[index], states)

    def _check_survival(self, entry: Entry, term: int, states: Sequence[State]) -> None:
        lacking = [state for state in states if not state.log.holds(entry)]
        if len(lacking) == len(states):
            self._lose(entry, "no member has it any more")
        for state in lacking:
            if state.role == "leader" and state.term >= term:  # Raft §5.4: leader completeness
                self._lose(entry, f"{state.name} leads without it")

    def _lose(self, entry: Entry, reason: str) -> None:
        text = command_text(entry.command)
        if entry.command and not text.startswith("get "):
            self._lost_write = self._lost_write or f"The committed write {text} is lost: {reason}."
        elif not self._lost_no_op:
            self._lost_no_op = f"Committed entry {entry.index} is lost: {reason}."
