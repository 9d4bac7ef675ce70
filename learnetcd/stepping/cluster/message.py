"""A message between two members, and the faults that can befall it."""

from typing import TYPE_CHECKING, cast

from learnetcd.errors import UserError
from learnetcd.etcd.raft import messages
from learnetcd.hooks.entry import Entry
from learnetcd.hooks.literals import Kind
from learnetcd.hooks.wrong_attributes import no_attribute_error
from learnetcd.stepping.cluster.decoding import decode_entry
from learnetcd.stepping.simulator.decisions import Drop, Duplicate, Hold, Release
from learnetcd.stepping.simulator.network import Packet

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.member import Member
    from learnetcd.stepping.cluster.runner import Runner


class Message:
    """A message from one member to another. You can interfere with it while it is in flight."""

    __slots__ = ("_packet", "_runner")

    def __init__(self, runner: "Runner", packet: Packet) -> None:
        self._runner = runner
        self._packet = packet

    @property
    def kind(self) -> Kind:
        """The name of its type, such as `AppendEntries` or `RequestVoteReply`."""
        return cast("Kind", type(self.body).__name__)

    @property
    def sender(self) -> Member:
        """The member that sent it."""
        return self._runner.member(self._packet.sender)

    @property
    def receiver(self) -> Member:
        """The member to which it is addressed."""
        return self._runner.member(self._packet.receiver)

    @property
    def term(self) -> int:
        """The term that it carries. A forwarded request has 0."""
        return self.body.term

    @property
    def entries(self) -> list[Entry]:
        """The entries of an AppendEntries message. Other kinds have none."""
        if not isinstance(self.body, messages.AppendEntries):
            return []
        return [decode_entry(entry) for entry in self.body.entries]

    @property
    def body(self) -> messages.Message:
        """The message as Raft sees it, with fields such as `granted` or `previous_index`."""
        return self._packet.message

    @property
    def sent_ms(self) -> int:
        """When it was sent."""
        return self._packet.sent_at

    @property
    def in_flight(self) -> bool:
        """Whether it has neither arrived nor been dropped."""
        packet = self._runner.world.network.packets.get(self._packet.key)
        # After a rewind, another message may have taken this one's number.
        return packet is not None and Message(self._runner, packet) == self

    @property
    def held(self) -> bool:
        """Whether it is waiting for `release`."""
        return self.in_flight and self._current_packet().held

    def drop(self) -> None:
        """Lose the message."""
        with self._runner.move():
            packet = self._current_packet()
            if isinstance(self._runner.world.arrival(packet), Drop) and not packet.held:
                self.hold()  # or else the clock would jump to when it is due to be lost anyway
            self._runner.execute(Drop(*packet.key))

    def hold(self) -> None:
        """Keep the message in flight, while later ones overtake it."""
        self._runner.execute(Hold(*self._current_packet().key))

    def release(self) -> None:
        """Let a held message travel on."""
        self._runner.execute(Release(*self._current_packet().key))

    def duplicate(self) -> Message:
        """Put a copy in flight, and return it. No member sends it, so it has no `MessageSent`."""
        with self._runner.move():
            packet = self._current_packet()
            self._runner.execute(Duplicate(*packet.key))
            copy_key = (*packet.link, packet.number, packet.copies + 1)
            return Message(self._runner, self._runner.world.packet(copy_key))

    def _current_packet(self) -> Packet:
        if not self.in_flight:
            raise UserError(f"The {self} is no longer in flight.")
        return self._runner.world.packet(self._packet.key)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Message):
            return NotImplemented
        return self._packet.key == other._packet.key and self.sent_ms == other.sent_ms

    def __hash__(self) -> int:
        return hash(self._packet.key)

    def __str__(self) -> str:
        return f"{self.kind} from {self.sender} to {self.receiver}"

    def __repr__(self) -> str:
        return f"<{self}, term {self.term}>"

    if not TYPE_CHECKING:  # a type checker that saw this would accept any attribute

        def __getattr__(self, name: str) -> object:
            if not name.startswith("_") and hasattr(self.body, name):
                raise AttributeError(f"Message has no attribute {name!r}. Use .body.{name}.")
            raise no_attribute_error(self, name)
