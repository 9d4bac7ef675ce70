"""Gossip: how a roster reaches the members that the log can't.

A member ignores Raft's messages from anyone outside its roster. So one that has missed a change can
be cut off from the very entry that would tell it:

    it was removed while it was down     nobody sends it entries, and it campaigns in vain
    a new member has become the leader   it ignores that leader

Members therefore show each other their rosters, and both keep the later one. That is safe, because
a member only ever goes by a committed roster. Raft never sees these messages.
"""

import json
from collections.abc import Mapping
from dataclasses import astuple, dataclass

import trio

from .. import codec
from ..member import Tick
from ..raft import Body, Message
from . import membership
from .membership import Roster

GOSSIP_SECONDS = 0.5
REPLY_SECONDS = 1  # a peer that takes longer counts as unreachable


@dataclass(frozen=True)
class ShareRoster(Body):
    """A member shows its roster, as JSON. The receiver replies with its own."""

    roster: str
    is_reply: bool


codec.TYPES["ShareRoster"] = ShareRoster


class Member(membership.Member):
    """A member that learns of a change even without the log."""

    heard_of: Mapping[str, str] = {}  # the URLs in others' rosters, so that we can reply to anyone
    replied: frozenset[str] = frozenset()  # the peers that have replied since `find_reachable`

    async def run(self) -> None:
        """Run the inherited loop, and a task that gossips."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.gossip)
            await super().run()

    async def gossip(self) -> None:
        """Share our roster whenever a peer's may differ.

        Differs: etcd answers a removed member's messages with an error, and learns the address of
        an unknown leader from a header.
        """
        raft = self.raft
        while True:
            await trio.sleep(GOSSIP_SECONDS)
            has_lost_leader = raft.term > 0 and not raft.leader  # it may be one that we ignore
            if has_lost_leader or not self.is_listed():
                self.share_roster(raft.peers)
            elif raft.role == "leader" and (index := self.roster.index):
                self.share_roster([peer for peer in raft.peers if raft.match_index[peer] < index])

    def share_roster(self, peers: list[str], is_reply: bool = False) -> None:
        """Send our roster to some members."""
        for peer in peers:
            body = ShareRoster(json.dumps(astuple(self.roster)), is_reply)
            message = Message(self.raft.name, peer, self.raft.term, body)
            self.trace(self, "sends", message)
            self.send(message)

    def step(self, item: Tick | Message | str) -> None:
        """Handle gossip, even from an outsider, and pass any other input on."""
        match item:
            case Message(sender=sender, body=ShareRoster(text, is_reply)):
                self.trace(self, "receives", item)
                theirs = Roster(*json.loads(text))
                self.adopt(theirs)
                if is_reply:
                    self.replied |= {sender}
                else:
                    self.heard_of = {**self.heard_of, **theirs.urls, **theirs.leaving}
                    self.share_roster([sender], is_reply=True)
            case _:
                super().step(item)

    def url_of(self, name: str) -> str | None:
        """Where to send a member's messages, if we know."""
        return self.roster.urls.get(name) or self.heard_of.get(name)

    async def find_reachable(self) -> frozenset[str]:
        """Return the members that reply to us in time, and ourselves."""
        self.replied = frozenset([self.raft.name])
        self.share_roster(self.raft.peers)
        with trio.move_on_after(REPLY_SECONDS):
            while not self.replied.issuperset(self.raft.peers):
                await self.stepped.wait()
        return self.replied
