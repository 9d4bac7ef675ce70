"""A student's `Raft` with a disk and a state machine, used as `learnetcd/tiny/member.py` uses it.

This is the only module that touches the student's object. It copies what the interface shows into
plain fields, which the properties and the film then read.
"""

import json
from collections.abc import Callable
from copy import copy
from dataclasses import is_dataclass
from functools import lru_cache
from random import Random
from typing import Any, get_type_hints

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.tiny.codec import conforms, encode
from learnetcd.tiny.raft import Entry, Message, Record, Snapshot

ROLES = ("follower", "candidate", "leader")
NO_SNAPSHOT = Snapshot(0, 0, "")
INTERFACE = "Interface"

field_types: Callable[[Any], dict[str, Any]] = lru_cache(get_type_hints)


class Member:
    """One member. Without `has_log`, as in the first stage, its log is never looked at."""

    def __init__(self, program: Program, name: str, peers: list[str], has_log: bool) -> None:
        self.module = program.module
        self.name = name
        self.peers = peers
        self.has_log = has_log
        self.raft: Any = None
        self.disk: list[Record] = []
        self.role = "follower"
        self.term = 0
        self.leader = ""
        self.commit_index = 0
        self.snapshot = NO_SNAPSHOT
        self.entries: list[Entry] = []
        self.applied_index = 0
        self.state = ""
        """The state machine: all applied commands, in order."""
        self._unsaved_snapshot = 0
        """The index of a snapshot that the member took, until its next write."""

    @property
    def last(self) -> Entry | Snapshot:
        """The end of the log."""
        return self.entries[-1] if self.entries else self.snapshot

    @property
    def saved_vote(self) -> str:
        """The vote in the current term that a restart can find on the disk."""
        states = self._saved_records(self.module.HardState)
        if not states or states[-1].term != self.term:
            return ""
        vote: str = states[-1].voted_for
        return vote

    def holds(self, entry: Entry) -> bool:
        """Whether an entry is in the log, or covered by the snapshot."""
        position = entry.index - self.snapshot.index - 1
        if position < 0:
            return True
        return entry in self.entries[position : position + 1]  # empty beyond the end of the log

    def start(self, random: Random) -> None:
        """Start from the disk."""
        saved = [self._read_back(record) for record in self.disk]
        self.raft = self.module.Raft(self.name, list(self.peers), saved, random)
        self.applied_index = 0
        self.state = ""
        self._unsaved_snapshot = 0
        self.observe()

    def _read_back(self, record: Record) -> object:
        """Pass a record through JSON, as the student's copy of `codec.py` does."""

        def build(fields: dict[str, Any]) -> object:
            kind: Any = getattr(self.module, fields.pop("type", ""), None)
            if not is_dataclass(kind):
                raise ValueError("it may hold only strings, numbers, lists and dataclasses")
            for name, hint in field_types(kind).items():
                if not conforms(fields[name], hint):
                    expected = getattr(hint, "__name__", hint)
                    raise ValueError(f"`{name}` is declared as {expected}")
            return kind(**fields)  # type: ignore[operator]

        try:
            return json.loads(encode(record), object_hook=build)
        except (KeyError, TypeError, ValueError) as error:
            raise self._misuse(f"the WAL cannot read back {record!r}: {error}.") from None

    def handle(self, method: str, *arguments: object) -> tuple[list[Record], list[Message]]:
        """Pass one input to Raft, and take the records and the messages that it has queued."""
        raft = self.raft
        getattr(raft, method)(*arguments)
        records = raft.unsaved
        messages = raft.outbox
        raft.unsaved = []
        raft.outbox = []
        self._check_output(records, messages)
        self.observe()
        return records, messages

    def _check_output(self, records: list[Any], messages: list[Any]) -> None:
        module = self.module
        for record in records:
            if not isinstance(record, (module.HardState, module.Entry, module.Snapshot)):
                raise self._misuse(f"`unsaved` holds {record!r}, which is not a record.")
        for message in messages:
            if not isinstance(message, module.Message):
                raise self._misuse(f"`outbox` holds {message!r}. Wrap it in a Message.")
            if message.sender != self.name or message.receiver not in self.peers:
                raise self._misuse(f"`outbox` holds {message!r}, which is not from it to a peer.")

    def save(self, records: list[Record], limit: int | None = None) -> None:
        """Write records as the WAL does. A crash keeps `limit` of them, but never half a file."""
        if records and isinstance(records[0], self.module.Snapshot):
            if limit != 0:  # a snapshot starts a new file, which replaces the old one atomically
                self.disk = list(records)
        else:
            self.disk += records[:limit]

    def check_disk_shrank(self) -> None:
        """The first write after `compact` must replace the file, or the WAL grows forever."""
        index = self._unsaved_snapshot
        self._unsaved_snapshot = 0
        if not index:
            return
        first = self.disk[0]
        if not isinstance(first, self.module.Snapshot) or first.index < index:
            problem = "`unsaved` did not begin with it"
        elif any(0 < entry.index < index for entry in self._saved_records(self.module.Entry)):
            problem = "the entries that it covers were saved again"
        else:
            return
        raise self._misuse(
            f"`compact` got a snapshot at index {index}, but {problem}, so the WAL never shrinks."
        )

    def compact(self) -> None:
        """Take a snapshot. As in the server, its records are saved after the next input."""
        index = self.applied_index
        term = self.raft.log.term_at(index)
        self.raft.compact(self.module.Snapshot(index, term, self.state))
        self._unsaved_snapshot = index
        self.observe()
        if self.snapshot.index != index:
            raise self._misuse(f"`log.snapshot` is not the one that `compact` got, at {index}.")

    def apply(self) -> list[Entry]:
        """Bring the state machine up to the commit index, and return the new entries."""
        if self.applied_index < self.snapshot.index:
            self.applied_index = self.snapshot.index
            self.state = self.snapshot.data
        if self.applied_index >= self.commit_index:
            return []
        entries = self.entries[self.applied_index - self.snapshot.index :]
        if list(self.raft.log.after(self.applied_index)) != entries:
            raise self._misuse(
                f"`log.after({self.applied_index})` must return the entries from index "
                f"{self.applied_index + 1} to the end."
            )
        entries = entries[: self.commit_index - self.applied_index]
        self.state += "".join(f"{entry.command};" for entry in entries)
        self.applied_index += len(entries)
        return entries

    def observe(self) -> None:
        """Check the public attributes of the student's Raft, and copy them into this object."""
        raft = self.raft
        if raft.role not in ROLES:
            raise self._misuse(f"`role` is {raft.role!r}; expected one of {', '.join(ROLES)}.")
        if not (isinstance(raft.term, int) and isinstance(raft.commit_index, int)):
            raise self._misuse("`term` and `commit_index` must be integers.")
        self.role = raft.role
        self.term = raft.term
        self.leader = raft.leader or ""
        if not self.has_log:
            return
        snapshot = raft.log.snapshot
        entries = list(raft.log.after(snapshot.index))
        has_changed = entries != self.entries
        if has_changed and not all(isinstance(entry, self.module.Entry) for entry in entries):
            raise self._misuse(f"`log.after` returned {entries!r}; expected a list of Entry.")
        self.commit_index = raft.commit_index
        self.snapshot = snapshot
        self.entries = entries

    def _saved_records(self, kind: type) -> list[Any]:
        return [record for record in self.disk if isinstance(record, kind)]

    def _misuse(self, problem: str) -> PropertyError:
        return PropertyError(INTERFACE, f"on {self.name}, {problem}")


def detach(message: Message) -> Message:
    """Copy a message's lists. On a real network, the sender and the receiver share nothing."""
    fields = getattr(message.body, "__dict__", {})
    lists = {name: list(value) for name, value in fields.items() if type(value) is list}
    if not lists:
        return message
    body = copy(message.body)
    vars(body).update(lists)
    return type(message)(message.sender, message.receiver, message.term, body)
