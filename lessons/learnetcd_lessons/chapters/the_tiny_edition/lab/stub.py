"""Your Raft. Build it in four stages, with Figure 2 of https://raft.github.io/raft.pdf at hand.

    learnetcd lesson 18            the instructions; add --text to print them
    learnetcd lesson check 18.a    elections, then 18.b replication, 18.c persistence,
                                   18.d snapshots and 18.e real servers
    learnetcd lesson film 18.a     step through the run that failed

This module does no I/O. After each call of `tick`, `step` or `propose`, its caller (member.py):

    1. writes the records in `unsaved` to disk, and empties that list
    2. sends the messages in `outbox`, and empties that list
    3. applies the entries up to `commit_index`

A message may be lost, delayed, reordered or duplicated. The tests use only the records, `Body`,
`Message`, and what `Log` and `Raft` declare below. Keep these names, and add any attributes and
methods. You may also add messages and fields, of the types int, str, bool, a record, or a list of
one of these. Keep all your code in this file, read no clock, and take random numbers only from
`self.random`.
"""

from dataclasses import dataclass
from random import Random
from typing import Literal

ELECTION_TICKS = 10  # an election timeout is at least this long, and at most twice as long
MAX_ENTRIES = 64  # in one message; some tests lower it


# --- Records: what a member keeps on disk ---------------------------------------------------------


@dataclass(frozen=True)
class HardState:
    """The current term and the vote in it. A member that forgot them could vote twice."""

    term: int
    voted_for: str  # a member's name, or "" for no vote
    # The WAL checks these types, so it does not accept None.


@dataclass(frozen=True)
class Entry:
    """A command in the log, with the term of the leader that appended it."""

    index: int
    term: int
    command: str


@dataclass(frozen=True)
class Snapshot:
    """The state machine after the entry at `index`. It replaces the log up to that entry."""

    index: int
    term: int
    data: str


Record = HardState | Entry | Snapshot


# --- Messages: what members send each other -------------------------------------------------------


class Body:
    """The content of a message."""


@dataclass(frozen=True)
class RequestVote(Body):
    """A candidate asks for a vote, and says where its log ends."""

    last_index: int
    last_term: int


@dataclass(frozen=True)
class RequestVoteReply(Body):
    """A member grants or denies its vote."""

    granted: bool


@dataclass(frozen=True)
class AppendEntries(Body):
    """The leader sends any entries that follow `previous_index`. This is its heartbeat too."""

    previous_index: int
    previous_term: int
    entries: list[Entry]
    commit_index: int


@dataclass(frozen=True)
class AppendEntriesReply(Body):
    """The follower accepts or rejects them. Unlike in Figure 2, it says how far it has come."""

    success: bool
    index: int  # the last entry known to match; after a rejection, the `previous_index` to try


@dataclass(frozen=True)
class InstallSnapshot(Body):
    """The leader sends its snapshot in place of entries that it has discarded."""

    snapshot: Snapshot


@dataclass(frozen=True)
class ForwardProposal(Body):
    """A follower passes a client's command to the leader."""

    command: str


@dataclass(frozen=True)
class Message:
    """The envelope. It carries the sender's term, which is how members learn of new terms."""

    sender: str
    receiver: str
    term: int
    body: Body


# --- The log --------------------------------------------------------------------------------------


class Log:
    """A snapshot and the entries after it. The first entry ever has index 1."""

    def __init__(self) -> None:
        self.snapshot = Snapshot(index=0, term=0, data="")  # it stays like this until stage 4

    def after(self, index: int) -> list[Entry]:
        """Stage 2: all entries that follow `index`, which is at least the snapshot's index."""
        raise NotImplementedError

    def term_at(self, index: int) -> int:
        """Stage 2: the term of the entry at `index`, or the snapshot's term at its index."""
        raise NotImplementedError


# --- The algorithm --------------------------------------------------------------------------------


class Raft:
    """One member's part in the algorithm."""

    def __init__(self, name: str, peers: list[str], saved: list[Record], random: Random) -> None:
        """Start as a follower. `peers` names the other members, of which there may be none.

        Stage 3: `saved` has the records on the disk, oldest first. The last `HardState` counts, and
        an `Entry` replaces the one at its index and all later ones. A crash may have kept only the
        first few of the records that were in `unsaved` together.

        Stage 4: `saved` may begin with a `Snapshot`. Everything that it covers is committed.
        """
        self.name = name
        self.peers = peers
        self.random = random

        self.role: Literal["follower", "candidate", "leader"] = "follower"
        self.term = 0
        self.leader = ""  # the leader of this term, if known; a leader names itself
        self.log = Log()
        self.commit_index = 0

        self.unsaved: list[Record] = []
        self.outbox: list[Message] = []

    def tick(self) -> None:
        """Stage 1: advance the clock by one heartbeat interval.

        Once the faults end, any majority must agree on a leader, keep it, and from stage 2 on,
        commit commands. Ticks are the only clock, so they also drive every retry.
        """
        raise NotImplementedError

    def step(self, message: Message) -> None:
        """Stage 1: handle a message from a peer, by the rules of Figure 2.

        Stage 3: queue a record in `unsaved` for every change to the term, the vote or the log.

        Stage 4: an `InstallSnapshot` follows Figure 13. If the log has the snapshot's last entry,
        with the same index and term, keep the entries after it (rule 6). Otherwise, discard the
        whole log (rule 7). Never go back to an older snapshot, but always reply with success and
        the snapshot's index, even to an old or a repeated one.
        """
        raise NotImplementedError

    def propose(self, command: str) -> None:
        """Stage 2: try to get a command into the log.

        A follower forwards it to the leader, and drops it if it knows none. The empty command is a
        no-op, which a leader may append at any time.
        """
        raise NotImplementedError

    def compact(self, snapshot: Snapshot) -> None:
        """Stage 4: make this the log's snapshot, and discard the entries that it covers.

        The caller passes a snapshot of applied entries, so the later entries stay. For a leader's
        snapshot, they stay only if the log has its last entry (Figure 13, rules 6 and 7).

        Save every snapshot that you adopt, your own too, or the WAL grows forever. If `unsaved`
        begins with a snapshot, its records atomically replace everything on the disk. They must
        therefore include the term, the vote and the remaining entries, and no covered entry.
        """
        raise NotImplementedError
