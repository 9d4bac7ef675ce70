"""Copies of the tiny edition with roles, messages and tasks that the simulator has not seen."""

from tests.stepping.tiny_cluster.copies import copy_with

PRE_VOTE = """

@dataclass(frozen=True)
class Poll(Body):
    pass


@dataclass(frozen=True)
class PollReply(Body):
    granted: bool


class PreVoteRaft(Raft):
    def start_election(self):
        self.role, self.leader = "pre-candidate", ""
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, Poll())

    def step(self, message):
        super().step(message)
        match message.body:
            case Poll():
                self.send(message.sender, PollReply(not self.leader))
            case PollReply(granted=True) if self.role == "pre-candidate":
                super().start_election()
"""


def with_pre_vote(parent):
    folder = copy_with(parent, "member.py", {"Message, Raft,": "Message, PreVoteRaft as Raft,"})
    with (folder / "raft.py").open("a", encoding="utf-8") as file:
        file.write(PRE_VOTE)
    return folder
