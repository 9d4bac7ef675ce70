"""Raft's guarantees: one leader in a term, no lost entry or vote, equal stores, no stale read."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.state import Log, State
from learnetcd.view_model.labels import Label, key_label, pair_label

LOST_WRITE = "The committed write"
"""How the worst kind of violation begins."""


class Violation(NamedTuple):
    """What becomes an `events.InvariantViolated`."""

    member: str
    invariant: str
    reason: str


class Safety:
    """Remembers the leaders, the committed entries and the stores of a run."""

    def __init__(self) -> None:
        self.violations: list[Violation] = []
        """The first violation of each invariant."""
        self._leaders: dict[int, str] = {}
        self._leading: set[str] = set()
        """The members that were leaders at the last check."""
        self._logs: dict[str, Log] = {}
        self._committed: dict[int, tuple[Entry, int]] = {}
        """By index: the entry, and the term in which it was first seen to be committed."""
        self._seen: dict[str, tuple[Entry, ...]] = {}
        """By member: the start of its log that has been compared with the committed entries."""
        self._applied: dict[int, State] = {}
        """By index: the first member that had applied exactly the entries up to it."""
        self._previous: dict[str, State] = {}
        """By member: its state at the last check, if it had applied all that was committed."""
        self._synced_votes: dict[str, tuple[int, str]] = {}
        """By member: the latest term and vote that have been durable."""
        self._down: set[str] = set()
        self._two_leaders = ""
        self._lost_write = ""
        self._lost_no_op = ""

    @property
    def violation(self) -> str:
        """The worst that has gone wrong so far, or ""."""
        worst = f"{self._lost_write or self._lost_no_op} {self._two_leaders}".strip()
        return worst or " ".join(violation.reason for violation in self.violations[:1])

    def committed_index(self, command: str) -> int:
        """The index at which any member has committed a command, or 0."""
        entries = (entry for entry, _ in self._committed.values())
        return next((entry.index for entry in entries if entry.command == command), 0)

    def is_ruled_out(self, entry: Entry) -> bool:
        """Whether an entry conflicts with a committed one."""
        if entry.index in self._committed:
            committed, _ = self._committed[entry.index]
            return entry.term != committed.term
        if not self._committed:
            return False
        last, _ = self._committed[max(self._committed)]
        return entry.index > last.index and entry.term < last.term  # terms never decrease in a log

    def check(self, states: Sequence[State]) -> None:
        """Check the cluster after a step."""
        losses = []
        for state in states:
            self._check_leader(state)
            # A sole member raises its commit index before its fsync, but acts on it only after.
            commit_index = state.commit_index
            if len(state.roster or states) == 1:
                commit_index = min(commit_index, max(state.durable.last_index, state.applied_index))
            for entry in self._newly_committed(state, commit_index):
                committed, _ = self._committed.setdefault(entry.index, (entry, state.term))
                if committed != entry:
                    reason = f"{state.name} committed another in its place"
                    losses.append((committed, state.name, "state machine safety", reason))
        safe_index = min(state.log.snapshot.index for state in states)
        if not (losses or self.violations):
            safe_index = max(safe_index, self._safe_index(states))
        for index in range(safe_index + 1, max(self._committed, default=0) + 1):
            if index in self._committed and (loss := self._find_loss(index, states)):
                losses.append(loss)
        for loss in sorted(losses, key=lambda loss: not _is_write(loss[0])):
            self._lose(*loss)
        for state in states:
            self._check_store(state)
            self._check_vote(state)
            self._logs[state.name] = state.log

    def check_read(self, read: Request, missed_writes: Sequence[Request]) -> None:
        """A quorum read must reflect those writes to its key that were acknowledged before it."""
        for write in missed_writes:
            missed = f"write {write.key}={write.value}"
            if write.verb == "delete":
                missed = f"delete of {write.key}"
            reason = f"A quorum read missed the acknowledged {missed}."
            self._report(read.name, "linearizability", reason)

    def report_stale_read(self, read: Request, change: str) -> None:
        """A linearizable v3 read lacks a change that a client had seen before it."""
        self._report(read.name, "linearizability", f"A linearizable read missed {change}.")

    def _newly_committed(self, state: State, commit_index: int) -> tuple[Entry, ...]:
        """A member's committed entries, without those that an earlier check has seen."""
        entries = state.log.with_compacted(self._logs.get(state.name, state.log))
        seen = self._seen.get(state.name, ())
        if entries[: len(seen)] != seen:
            seen = ()
        new = tuple(entry for entry in entries[len(seen) :] if entry.index <= commit_index)
        self._seen[state.name] = seen + new
        return new

    def _safe_index(self, states: Sequence[State]) -> int:
        """How far some member, and every leader, is known to have the committed entries."""

        def last_seen(state: State) -> int:
            seen = self._seen[state.name]
            return seen[-1].index if seen and state.log.holds(seen[-1]) else 0

        leaders = [state for state in states if state.role == "leader"]
        return min(map(last_seen, leaders)) if leaders else max(map(last_seen, states))

    def _check_leader(self, state: State) -> None:
        if state.role != "leader":
            self._leading.discard(state.name)
            return
        was_leading = state.name in self._leading
        self._leading.add(state.name)
        first = self._leaders.setdefault(state.term, state.name)
        if first != state.name and not self._two_leaders:
            both = f"{first} and {state.name}"
            self._two_leaders = f"Two leaders were elected in term {state.term}: {both}."
            if was_leading:
                self._two_leaders = (
                    f"Two leaders are in term {state.term}: {first} was elected, "
                    f"and {state.name} did not step down."
                )
            self._report(state.name, "election safety", self._two_leaders)

    def _check_vote(self, state: State) -> None:
        """A crash must not take away a term or a vote that had been synced."""
        name = state.name
        synced = max(self._synced_votes.get(name, (0, "")), state.durable_vote)
        self._synced_votes[name] = synced
        if state.is_up:
            is_due = name in self._down
            self._down.discard(name)
        else:
            # If its whole log is gone too, wait for the restart: a lost write explains more.
            is_due = state.log.last_index > 0
            self._down.add(name)
        if not is_due:
            return
        term, vote = synced
        if state.term < term:
            reason = (
                f"{name} had synced term {term}, but a crash took it back to term {state.term}."
            )
            self._report(name, "votes are durable", reason)
        elif state.term == term and vote and not state.voted_for:
            reason = f"{name} had synced its vote for {vote} in term {term}, but a crash erased it."
            self._report(name, "votes are durable", reason)

    def _check_store(self, state: State) -> None:
        name = state.name
        index = state.applied_index
        previous = self._previous.pop(name, None)
        if not state.is_up or index != state.commit_index:
            return
        self._previous[name] = state
        first = self._applied.setdefault(index, state)
        self._compare_keys(state, first, previous, v3=False)
        if first.keyspace != state.keyspace:
            self._compare_keys(state, first, previous, v3=True)

    def _compare_keys(
        self, state: State, first: State, previous: State | None, *, v3: bool
    ) -> None:
        name = state.name
        index = state.applied_index
        found, expected = state.keys_of(v3=v3), first.keys_of(v3=v3)
        if (found.values, found.versions) == (expected.values, expected.versions):
            return
        if previous and previous.applied_index == index:
            reason = f"{name} changed its store without a log entry."
        elif first.name == name:
            reason = f"After entry {index}, {name}'s store differs from the one before its restart."
        else:
            reason = (
                f"After entry {index}, {name}'s store differs from the one that {first.name} had."
            )
        reason += _first_difference(found.values, expected.values)
        self._report(name, "state machine safety", reason)

    def _find_loss(self, index: int, states: Sequence[State]) -> tuple[Entry, str, str, str] | None:
        entry, term = self._committed[index]
        lacking = [state for state in states if not state.log.holds(entry)]
        if len(lacking) == len(states):
            last = max(self._logs, key=lambda name: self._logs[name].holds(entry))
            return entry, last, "leader completeness", "no member has it any more"
        for state in lacking:
            if state.role == "leader" and state.term >= term:  # Raft §5.4
                return entry, state.name, "leader completeness", f"{state.name} leads without it"
        return None

    def _lose(self, entry: Entry, member: str, invariant: str, reason: str) -> None:
        if _is_write(entry):
            text = f"{LOST_WRITE} {command_text(entry.command)} is lost: {reason}."
            self._lost_write = self._lost_write or text
        else:
            text = f"Committed entry {entry.index} is lost: {reason}."
            self._lost_no_op = self._lost_no_op or text
        self._report(member, invariant, text)

    def _report(self, member: str, invariant: str, reason: str) -> None:
        if all(violation.invariant != invariant for violation in self.violations):
            self.violations.append(Violation(member, invariant, reason))


def describe_risk(states: Mapping[str, State]) -> str:
    """Say how a power failure could lose an applied entry now, or return "". No member may join."""
    disks = {name: state.durable for name, state in states.items()}
    for state in states.values():
        position = state.applied_index - state.log.snapshot.index
        if not (state.is_up and 0 < position <= len(state.log.entries)):
            continue
        entry = state.log.entries[position - 1]
        holders = [name for name, log in disks.items() if log.holds(entry)]
        for candidate, log in disks.items():
            votes = sum(_last(log) >= _last(other) for other in disks.values())
            if candidate not in holders and 2 * votes > len(disks):
                places = " and ".join(holders) or "no member"
                return (
                    f"Leader completeness: {state.name} applied entry {entry.index} of term "
                    f"{entry.term}, which is on the disk of {places}. "
                    f"After a power failure, {candidate}, whose log ends in term {_last(log)[0]}, "
                    "could win an election without it."
                )
    return ""


def _last(log: Log) -> tuple[int, int]:
    """What a voter compares (§5.4.1)."""
    return (log.entries or (log.snapshot,))[-1].term, log.last_index


def _first_difference(store: Mapping[str, str], expected: Mapping[str, str]) -> str:
    """A sentence about the first key in which two stores differ."""
    for key in sorted(store.keys() | expected.keys()):
        found, wanted = (
            pair_label(key, one[key]) if key in one else f"no {key_label(key)}"
            for one in (store, expected)
        )
        if found != wanted:
            return f" It has {found}, but should have {wanted}."
    return ""


def _is_write(entry: Entry) -> bool:
    return bool(entry.command) and Label(command_text(entry.command)).verb != "get"
