from learnetcd.tiny.v3.messages import ConfirmLeader, ForwardRead, ForwardReadReply
from learnetcd.tiny.v3.reads import Reads


async def read_index(self: Reads) -> int:
    """Find out how much of the log is committed, from whichever member leads."""
    raft, peers = self.member.raft, self.peers
    while True:
        if raft.role == "leader":
            return raft.commit_index
        if raft.leader in raft.peers:  # we are a follower, so ask the leader
            replies = await peers.ask([raft.leader], ForwardRead(peers.new_id()), count=1)
            match [*replies.values()]:
                case [ForwardReadReply(index=index)]:
                    return index
        else:
            await self.member.stepped.wait()  # until the member has handled its next input
