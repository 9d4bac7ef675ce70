"""The members and the messages that a `TinyCluster` hands to a program."""

from __future__ import annotations

from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.cluster.entry import Entry
from learnetcd.stepping.cluster.guesses.errors import corrects_guesses, with_advice
from learnetcd.stepping.cluster.member import Member
from learnetcd.stepping.cluster.message import Message
from learnetcd.stepping.tiny_cluster.api.alternatives import missing_attribute_error
from learnetcd.stepping.tiny_cluster.events import decode_entry
from learnetcd.stepping.tiny_cluster.moment import Command
from learnetcd.stepping.tiny_cluster.state import State
from learnetcd.view_model import model

if TYPE_CHECKING:
    from learnetcd.stepping.tiny_cluster.api.cluster import TinyCluster


class TinyMember:
    """One member of a `TinyCluster`, as it is at the cluster's current step."""

    def __init__(self, cluster: TinyCluster, name: str) -> None:
        self._cluster = cluster
        self._name = name

    @property
    def name(self) -> str:
        """`S1`, `S2` or `S3`."""
        return self._name

    @property
    def role(self) -> str:
        """`leader`, `follower`, `candidate`, `down`, or a role that your copy has added."""
        return self._state.role

    @property
    def term(self) -> int:
        """The latest term that it has seen."""
        return self._state.term

    @property
    def log(self) -> list[Entry]:
        """Its entries after the snapshot. While it is down, those that it would recover."""
        return [decode_entry(entry) for entry in self._state.log.entries]

    @property
    def commit_index(self) -> int:
        """The last index that it knows to be committed."""
        return self._state.commit_index

    @property
    def snapshot_index(self) -> int:
        """The last index that its latest snapshot covers, or 0 if it has none."""
        return self._state.log.snapshot.index

    @property
    def store(self) -> dict[str, str]:
        """A copy of the keys and values that it has applied. Empty while it is down."""
        return dict(self._state.store)

    @corrects_guesses
    def crash(self) -> None:
        """Cut its power. It loses its memory, and everything that it has not synced."""
        if self.role == "down":
            raise UserError(f"{self} is already down.")
        self._cluster._perform(Command("crash", self.name))

    @corrects_guesses
    def restart(self) -> None:
        """Start a member that is down, from its disk."""
        if self.role != "down":
            raise UserError(f"{self} is running. Crash it first.")
        self._cluster._perform(Command("restart", self.name))

    def campaign(self) -> None:
        """Make its election timer run out. Any fsync that it waits for completes first."""
        cluster = self._cluster
        cluster._run_until(lambda: self.name not in cluster._run.moment.busy, f"{self} stayed busy")
        if self.role in ("down", "leader"):
            raise UserError(f"Only a follower or a candidate can time out, but {self} is not one.")
        cluster._perform(Command("time_out", self.name))

    @property
    def _state(self) -> State:
        return self._cluster._run.moment.states[self.name]

    def __eq__(self, other: object) -> bool:
        if isinstance(other, str):
            return self.name == other
        return isinstance(other, TinyMember) and vars(self) == vars(other)

    def __hash__(self) -> int:
        return hash(self.name)

    def __repr__(self) -> str:
        return self.name

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise with_advice(missing_attribute_error(self, Member, name), self, name)


class TinyMessage:
    """A message between two members of a `TinyCluster`."""

    def __init__(self, cluster: TinyCluster, message: model.Message) -> None:
        self._cluster = cluster
        self._message = message

    @property
    def kind(self) -> str:
        """The name of its body's class, such as `AppendEntries`."""
        return self._message.detail.partition("(")[0]

    @property
    def sender(self) -> TinyMember:
        """The member that sent it."""
        return self._cluster.members[self._message.sender - 1]

    @property
    def receiver(self) -> TinyMember:
        """The member to which it is addressed."""
        return self._cluster.members[self._message.receiver - 1]

    def drop(self) -> None:
        """Lose the message."""
        messages = self._cluster._run.moment.beat.after.messages
        if (self._message.id, self._message.detail) not in {
            (message.id, message.detail) for message in messages
        }:
            raise UserError("That message is no longer in flight.")
        self._cluster._perform(Command("drop", message=self._message.id))

    def __repr__(self) -> str:
        return f"{self.sender} → {self.receiver}: {self._message.detail}"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            raise missing_attribute_error(self, Message, name)
