"""What a learner's Ready loop is given: a batch of work, and the member that does it."""

from dataclasses import dataclass, field


@dataclass(frozen=True, slots=True)
class Ready:
    """A batch of work, named as in etcd's Raft library."""

    entries: list[str]
    messages: list[str]
    committed: list[str]


@dataclass(slots=True)
class Host:
    """The rest of a member. It only records what the learner asks of it."""

    calls: list[tuple[str, object]] = field(default_factory=list)

    def save(self, entries: object) -> None:
        """Write entries to the WAL, and wait for the fsync."""
        self.calls.append(("save", entries))

    def send(self, messages: object) -> None:
        """Hand messages to the transport."""
        self.calls.append(("send", messages))

    def apply(self, committed: object) -> None:
        """Apply entries, and wait until that is done."""
        self.calls.append(("apply", committed))

    def queue(self, committed: object) -> None:
        """Hand entries to the applier."""
        self.calls.append(("queue", committed))

    def advance(self) -> None:
        """Tell Raft that the batch has been handled."""
        self.calls.append(("advance", None))
