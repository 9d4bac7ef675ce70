# gets: test your role again
async def read_index(self) -> int:
    raft, peers = self.member.raft, self.peers
    while True:
        if raft.role == "leader":
            while raft.log.term_at(raft.commit_index) != raft.term:
                await self.member.stepped.wait()
            index, quorum = raft.commit_index, raft.quorum
            question = ConfirmLeader(peers.new_id())
            replies = await peers.ask(raft.peers, question, count=quorum - 1)
            if len(replies) + 1 >= quorum:
                return index
        elif raft.leader in raft.peers:
            replies = await peers.ask([raft.leader], ForwardRead(peers.new_id()), count=1)
            match [*replies.values()]:
                case [ForwardReadReply(index=index)]:
                    return index
        else:
            await self.member.stepped.wait()
