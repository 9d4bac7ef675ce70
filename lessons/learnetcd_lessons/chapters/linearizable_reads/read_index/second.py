"""This version has a helper for each role, and notes the commit index after the confirmation."""

from learnetcd.tiny.v3.messages import ConfirmLeader, ForwardRead, ForwardReadReply
from learnetcd.tiny.v3.reads import Reads


async def read_index(self: Reads) -> int:
    """Try until one attempt succeeds."""
    raft = self.member.raft
    index = None
    while index is None:
        if raft.role == "leader":
            index = await as_leader(self)
        elif raft.leader:
            question = ForwardRead(self.peers.new_id())
            for reply in (await self.peers.ask([raft.leader], question, 1)).values():
                index = reply.index if isinstance(reply, ForwardReadReply) else None
        else:
            await self.member.stepped.wait()
    return index


async def as_leader(reads: Reads) -> int | None:
    """Return the commit index, unless it is too early or a majority does not confirm us."""
    raft = reads.member.raft
    if raft.term != raft.log.term_at(raft.commit_index):
        await reads.member.stepped.wait()
        return None
    others = raft.quorum - 1
    answers = await reads.peers.ask(raft.peers, ConfirmLeader(reads.peers.new_id()), others)
    return raft.commit_index if len(answers) >= others else None
