"""The writes that changed a v3 store during a run, each with the revision that it created.

Responses do not reveal them all: a client may time out, the network may duplicate a forwarded
write, and a lease expires without any request. The simulator sees every store, so it can fill
these gaps in a history.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.inputs import Input, WallClockRead
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.store_v3.key_space import FIRST_REVISION
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from learnetcd.stepping.simulator.world import World


@dataclass(frozen=True, slots=True)
class AppliedWrite:
    """A command that created a revision, and when the first member applied it."""

    command: V3Command
    revision: int
    time_ms: int
    step: int


class WriteRecorder:
    """Observes the members' v3 stores."""

    def __init__(self) -> None:
        self.writes: list[AppliedWrite] = []
        """In revision order, without those that the cluster lost and whose revisions it reused."""
        self.imported_keys: set[bytes] = set()
        """The keys that were written outside this run, for example before it began."""
        self._highest_revision = FIRST_REVISION
        self._seen: set[Entry] = set()
        self._applied_indexes: dict[int, int] = {}
        self._stores: dict[int, Mvcc] = {}  # a fork of each member's store before its next step

    def observe(self, world: World, member_id: int, input: Input) -> None:
        """Record the writes that this member was the first to apply."""
        member = world.member(member_id)
        store = member.v3.store
        if member_id not in self._stores:
            self._stores[member_id] = Mvcc()
        before = self._stores[member_id]
        applied_before = self._applied_indexes.get(member_id, 0)
        self._applied_indexes[member_id] = member.applied_index
        may_have_started = isinstance(input, WallClockRead)  # a member's first input
        if store.consistent_index == before.consistent_index and not may_have_started:
            return
        log = member.raft.log
        first = max(applied_before, before.consistent_index) + 1  # the store ignores no-ops
        last = store.consistent_index
        has_applied = store.revision > before.revision and not may_have_started
        if has_applied and log.first_index <= first <= last <= log.last_index:
            self._record_writes(world, before, log.entries(first, last))
        for record in store.keys.changes(self._highest_revision + 1):
            self.imported_keys.add(record.kv.key)
        self._highest_revision = max(self._highest_revision, store.revision)
        self._stores[member_id] = store.fork()

    def _record_writes(self, world: World, store: Mvcc, entries: Sequence[Entry]) -> None:
        """Apply a step's entries again, one by one, to learn which created which revision."""
        for entry in entries:
            command = v3_command_of(entry)
            if command is None:
                continue
            previous = store.revision
            store.apply(command.raft_request, entry.index)
            if store.revision > previous and entry not in self._seen:
                self._seen.add(entry)
                self._add(AppliedWrite(command, store.revision, world.now, world.step))

    def _add(self, write: AppliedWrite) -> None:
        while self.writes and self.writes[-1].revision >= write.revision:
            self.writes.pop()
        self.writes.append(write)
        self._highest_revision = max(self._highest_revision, write.revision)
