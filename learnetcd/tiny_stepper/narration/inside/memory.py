"""The picture Memory for the tiny edition: the facts that `view_model.memory` draws.

They come from comparing a member's states, so they hold for any format of WAL. The snapshot has a
row of its own, although it is only the first record of the WAL's file.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from itertools import pairwise, takewhile

from learnetcd.tiny.raft import Entry, Snapshot
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.inside.recovery import moves_between, recovery_start
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.tiny_stepper.simulator.state import Log, State
from learnetcd.util.text import describe_entries
from learnetcd.view_model.facts.boards import build_card
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.labels import Label, pair_label
from learnetcd.view_model.memory.board import LOST_WRITE, draw_memory
from learnetcd.view_model.memory.facts import (
    Disk,
    MemoryFacts,
    Move,
    Peer,
    Record,
    SavedKeys,
    Transfer,
    TransferStatus,
    Volatile,
    choose_columns,
)
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.board import BoardRow, Text

ARROW_LABELS = {
    "load": "load the snapshot",
    "read": "read the WAL",
    "commit": "“committed up to {last}”",
    "fetch": "send {entries}",
    "transfer": "send the snapshot",
    "install": "install the snapshot",
    "apply": "apply",
}
STATUSES = {
    "waiting": Text("waiting", "active"),
    "unknown": Text("unknown", "bad"),
    "failed": Text("✕ rejected", style="refusal"),
}


def with_memory(beat: Beat, moments: Sequence[Moment], member: str) -> Beat:
    """Give a beat the board of a member: by default the last to crash, or else the first."""
    crashes = (one.command.name for one in reversed(moments) if one.command.verb == "crash")
    name = member if member in moments[-1].states else next(crashes, next(iter(moments[0].states)))
    earlier = moments[: beat.first]
    if not (earlier and name in earlier[-1].states):
        earlier = moments
    before = _Reader(earlier, name, len(earlier)).facts()
    after = _Reader(moments, name, len(earlier)).facts()
    return with_boards(beat, draw_memory(before), draw_memory(after))


class _Reader:
    """One member at the last of some moments. The beat has begun with the step `since`."""

    def __init__(self, moments: Sequence[Moment], name: str, since: int) -> None:
        self._moments = moments
        self._name = name
        self._since = since
        self._now = moments[-1]
        self._state = self._now.states[name]
        self._states = [moment.state_of(name) for moment in moments]
        self._memory = next((state for state in reversed(self._states) if state.is_up), None)
        self._committed = max(state.commit_index for state in self._all_states())
        self._peer = self._find_peer()
        self._start = recovery_start(moments, name, since)
        self._restart = recovery_start(moments, name, since=0)
        """Like `_start`, but even if the member has caught up. Its rows then stay as they are."""

    def facts(self) -> MemoryFacts:
        """All that the picture shows."""
        now, state = self._now, self._state
        transfer = self._transfer(self._peer.name) if self._peer else None
        return MemoryFacts(
            now.id_of(self._name),
            role=state.role if state.is_up else "",
            term=state.term,
            columns=self._columns,
            memory=self._volatile(self._memory) if self._memory else None,
            disk=self._disk(),
            has_leader=bool(now.leader),
            is_leader=now.leader == self._name,
            peer=self._describe_peer(self._peer, transfer) if self._peer else None,
            client=self._client_row(),
            has_restarted=self._restart is not None,
            is_recovering=self._start is not None,
            is_missing_entries=not (state.is_up or self._states[self._since - 1].is_up)
            and self._committed > state.log.last_index,
            has_skipped_snapshot=bool(
                transfer and transfer.status == "not needed" and not transfer.is_outgoing
            ),
            moves=self._moves(),
        )

    def _all_states(self) -> Iterator[State]:
        """Every member of this cluster at every moment, latest first."""
        states = (state for moment in reversed(self._moments) for state in moment.states.values())
        return (state for state in states if state.cluster == self._state.cluster)

    @cached_property
    def _columns(self) -> range:
        last_index = max(self._state.log.last_index, (self._memory or self._state).log.last_index)
        recovery = None
        if self._restart is not None:
            goal = max(self._committed, *(state.log.last_index for state in self._states))
            recovery = range(self._states[self._restart].log.last_index, goal)
        return choose_columns(last_index, self._peer.log.last_index if self._peer else 0, recovery)

    def _records(self, entries: Iterable[Entry], owner: State) -> list[Record]:
        before = {entry.index: entry for entry in self._states[self._since - 1].log.entries}
        records = []
        for entry in entries:
            if entry.index in self._columns:
                old = before.get(entry.index, entry)
                was = "" if old.term == entry.term else _text(old)
                is_committed = entry.index <= owner.commit_index
                records.append(Record(entry.index, _text(entry), is_committed, was))
        return records

    def _keys(self, state: State) -> list[str]:
        values = state.keys_of(v3=self._now.uses_v3).values
        return [pair_label(key, value) for key, value in values.items()]

    def _volatile(self, memory: State) -> Volatile:
        log = memory.log
        return Volatile(
            self._records(log.entries, memory),
            log.snapshot.index + 1,
            log.last_index,
            memory.applied_index,
            {"store": self._keys(memory)},
            revision=memory.keyspace.revision if memory.keyspace and self._now.uses_v3 else 0,
            ends_uncommitted=log.last_index > self._committed,
        )

    def _disk(self) -> Disk:
        state, memory = self._state, self._memory or self._state
        saved = state.durable
        # What the latest snapshot has replaced stays in the picture, as gone.
        older = (one.durable for one in reversed(self._states))
        replaced = next((log for log in older if log.snapshot != saved.snapshot), saved)
        entries = [entry for entry in replaced.entries if entry.index <= saved.snapshot.index]
        entries += (entry for entry in saved.entries if entry.index <= state.log.snapshot.index)
        entries += state.log.entries
        lost = [entry for entry in memory.log.entries if entry.index > state.log.last_index]
        fault = self._now.faults.disk_of(self._name)
        return Disk(
            self._records(entries, memory),
            self._saved_keys(saved.snapshot.index),
            replaced_index=saved.snapshot.index,
            synced_index=_synced_index(state.log, self._truly_saved()),
            reported_index=_synced_index(state.log, saved),
            fault="" if fault == "sound" else fault,
            lost=self._records(lost, memory),
            reported_before_crash=_synced_index(memory.log, memory.durable),
            is_torn=self._is_torn(self._now),
            has_dropped_tear=self._is_torn(self._moments[self._since - 1])
            and not self._is_torn(self._now),
            expects_snapshot=self._now.details[self._name].has_frequent_snapshots,
        )

    def _truly_saved(self) -> Log:
        """A lying disk has only what it had when it began to lie."""
        lying = takewhile(
            lambda moment: moment.faults.disk_of(self._name) == "lying", reversed(self._moments)
        )
        *_, first = self._now, *lying
        return first.states[self._name].durable

    def _is_torn(self, moment: Moment) -> bool:
        """Whether a file ends in a part of a line."""
        files = moment.details[self._name].files
        return any(b"\n" in file.durable and not file.durable.endswith(b"\n") for file in files)

    def _saved_keys(self, index: int) -> SavedKeys:
        """A snapshot holds what a store did when it had applied as much."""
        for state in self._all_states():
            if state.applied_index == index:
                is_first = state.roster and index == 1  # a whole member begins with a snapshot
                return SavedKeys(index, self._keys(state) or (["members"] if is_first else []))
        return SavedKeys(index, [f"up to {index}"])

    def _moves(self) -> list[Move]:
        """What the beat has done for a recovery. A move that happens twice is drawn once."""
        if self._start is None:
            return []
        done: dict[str, range] = {}
        for old, new in pairwise(self._states[max(self._start, self._since) - 1 :]):
            for name, indexes in moves_between(old, new):
                done[name] = range(done.get(name, indexes).start, indexes.stop)
        return [Move(name, indexes, self._label(name, indexes)) for name, indexes in done.items()]

    def _label(self, move: str, indexes: range) -> str:
        if not indexes or (move == "commit" and self._state.role == "leader"):
            return ""
        entries = describe_entries(indexes[0], indexes[-1])
        return ARROW_LABELS[move].format(entries=entries, last=indexes[-1])

    def _find_peer(self) -> State | None:
        """The member's leader or, if it is the leader, the running follower that has the least."""
        states, leader = self._now.states, self._now.leader
        if leader != self._name:
            return states.get(leader)
        names = reversed([name for name in self._state.roster or states if name != leader])
        running = (states[name] for name in names if self._now.state_of(name).is_up)
        return min(running, key=lambda state: state.log.last_index, default=None)

    def _describe_peer(self, peer: State, transfer: Transfer | None) -> Peer:
        now = self._now
        matches = peer.match_index or {}
        return Peer(
            now.id_of(peer.name),
            self._keys(peer),
            self._records(peer.log.entries, peer),
            peer.log.snapshot.index + 1,
            peer.log.last_index,
            _synced_index(peer.log, peer.durable),
            match_index=matches.get(self._name, 0) if peer.name == now.leader else None,
            is_separated=now.faults.separates(self._name, peer.name),
            reaches_majority=now.reaches_majority(peer.name),
            transfer=transfer,
        )

    def _transfer(self, peer: str) -> Transfer | None:
        """The latest snapshot between the member and its peer during the beat."""
        for moment in reversed(self._moments[self._since - 1 :]):
            for message, _ in moment.wire.values():
                snapshot = getattr(message.body, "snapshot", None)
                if snapshot and {message.sender, message.receiver} == {self._name, peer}:
                    status = self._fate(snapshot, message.receiver)
                    if status == "on its way" and moment is not self._now:  # it has been lost
                        return None
                    return Transfer(snapshot.index, status, message.sender == self._name)
        return None

    def _fate(self, snapshot: Snapshot, receiver: str) -> TransferStatus:
        new = self._now.states[receiver]
        if new.commit_index < snapshot.index:
            return "on its way"
        old = self._moments[self._since - 1].state_of(receiver).log.entries
        if any((entry.index, entry.term) == (snapshot.index, snapshot.term) for entry in old):
            return "not needed"
        return "installed" if new.applied_index >= snapshot.index else "received"

    def _client_row(self) -> BoardRow | None:
        """The latest request. In a scene, one whose client has no name is only a preparation."""
        for request in reversed(self._now.requests):
            if request.verb != "watch" and not (request.client == CLIENT and self._now.is_scripted):
                card = build_card(Text(request.label, style="code"), self._status(request))
                return BoardRow(f"client {request.client}", request.client, card)
        return None

    def _status(self, request: Request) -> Text:
        response = request.response
        if request.verb == "get" and response.state in ("ok", "failed"):
            return Text(response.label)
        if response.state != "ok":
            return STATUSES[response.state]
        leader = self._now.states.get(self._now.leader)
        entries = (entry for state in self._all_states() for entry in state.log.entries)
        own = next((entry for entry in entries if entry.command == request.command != ""), None)
        if leader and own and leader.term >= own.term and not leader.log.holds(own):
            return LOST_WRITE
        return Text("OK", "good")


def _synced_index(log: Log, saved: Log) -> int:
    """How far what is saved agrees with a log."""
    unsaved = (entry.index for entry in log.entries if not saved.holds(entry))
    return min(saved.last_index, next(unsaved, log.last_index + 1) - 1)


def _text(entry: Entry) -> Label:
    return Label(command_text(entry.command)).abbreviated
