"""The network of a `TinyCluster`: its links, and the messages on them."""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from learnetcd.errors import TimeLimitError, UserError
from learnetcd.hooks.guesses.errors import corrects_guesses
from learnetcd.tiny_stepper.frontends.api.base import MAX_STEPS, TinyBase
from learnetcd.tiny_stepper.frontends.api.handles import TinyMember, TinyMessage
from learnetcd.tiny_stepper.narration.beats.moment import Command, cutting, finishing
from learnetcd.tiny_stepper.narration.events.recorded import SentMessage
from learnetcd.tiny_stepper.simulator.faults import both_ways

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.programs import TinyClient

type LinkEnd = Any
"""A member or a client, or the name of either."""


class TinyNetwork(TinyBase):
    """The methods that cut links, and that decide when messages arrive."""

    @property
    def messages(self) -> list[TinyMessage]:
        """The messages in flight, in order of arrival, except for idle heartbeats."""
        moment = self._run.moment
        ids = (message.id for message in moment.beat.after.messages)
        return [TinyMessage(self, SentMessage(id_, moment.wire[id_][0])) for id_ in ids]

    @corrects_guesses
    def partition(self, *groups: Iterable[TinyMember | str] | TinyMember | str) -> None:
        """Split the network into groups. Omitted members form another group."""
        sides = []
        for group in groups:
            members = (
                [group] if isinstance(group, str) or not isinstance(group, Iterable) else group
            )
            sides.append(tuple(self[member].name for member in members))
        names = [name for side in sides for name in side]
        if not names or len(names) != len(set(names)):
            raise UserError(
                'Expected groups without a common member, such as ["S1"], ["S2", "S3"].'
            )
        self._perform(Command("partition", groups=tuple(sides)))

    @corrects_guesses
    def isolate(self, member: LinkEnd) -> None:
        """Cut a member or a client off from the members, in addition to an earlier partition."""
        if client := self._client_of(member):
            client.cuts.update(*(both_ways(client.name, name) for name in self._run.names))
            return
        self._perform(cutting(self._run.moment.isolating(self[member].name)))

    @corrects_guesses
    def cut(self, sender: LinkEnd, receiver: LinkEnd, *, one_way: bool = False) -> None:
        """Cut a member's link to another member or a client, in addition to earlier cuts."""
        if client := self._client_of(sender):
            link = client.name, self[receiver].name
        elif client := self._client_of(receiver):
            link = self[sender].name, client.name
        else:
            link = self[sender].name, self[receiver].name
        if len(set(link)) == 1:
            raise UserError(f"A link needs two members, but both are {sender}.")
        cuts = {link} if one_way else both_ways(*link)
        if client:
            client.cuts.update(cuts)
        else:
            self._perform(cutting(self._run.moment.faults.cuts | cuts))

    @corrects_guesses
    def heal(self, *members: LinkEnd) -> None:
        """Restore all links, those of one member or client, or those among several."""
        clients = [client for end in members if (client := self._client_of(end))]
        names = {self[end].name for end in members if not self._client_of(end)}
        if clients or len(names) < 2:
            for client in clients or self._clients.values():
                for name in names or self._run.names:
                    client.cuts -= both_ways(client.name, name)
        if clients and len(names) < 2:
            return
        names = names or set(self._run.names)
        heals = names.intersection if len(names) == 1 else names.issuperset
        cuts = self._run.moment.faults.cuts
        self._perform(cutting(frozenset(link for link in cuts if not heals(link))))

    def hold(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Hold every message from one member to another, also those that it has yet to send."""
        self._perform(Command("hold", self[sender].name, subject=self[receiver].name))

    def release(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Undo `hold`."""
        self._perform(Command("release", self[sender].name, subject=self[receiver].name))

    def deliver(self, sender: TinyMember | str, receiver: TinyMember | str) -> None:
        """Deliver the oldest message on a link, even a held one, with a `sync` before and after."""
        self._forbid_hook()
        self.sync()
        message = self._run.moment.oldest_message(self[sender].name, self[receiver].name)
        if not message:
            raise UserError(f"No message from {sender} to {receiver} is in flight.")
        self._perform(Command("deliver", message=message))
        self.sync()

    def sync(self) -> None:
        """Let the members finish their inputs and fsyncs. No message moves, and no time passes."""
        for _ in range(MAX_STEPS):
            if not self._run.moment.is_working:
                return
            self._perform(finishing(self._run.moment))
        raise TimeLimitError(f"The members took {MAX_STEPS} steps without a pause.")

    def _client_of(self, end: LinkEnd) -> TinyClient | None:
        return self._clients.get(str(end))
