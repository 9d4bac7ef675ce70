"""What a student has after the first stage: no log, and nothing on disk."""

from learnetcd.tiny.raft import (  # noqa: F401 (the tests look for the records)
    ELECTION_TICKS,
    AppendEntries,
    Entry,
    HardState,
    Message,
    RequestVote,
    RequestVoteReply,
    Snapshot,
)


class Raft:
    def __init__(self, name, peers, saved, random):
        self.name, self.peers, self.random = name, peers, random
        self.role, self.term, self.leader, self.commit_index = "follower", 0, "", 0
        self.unsaved, self.outbox = [], []
        self.vote, self.voters = None, set()
        self.rewind()

    def rewind(self):
        self.countdown = self.random.randint(ELECTION_TICKS, 2 * ELECTION_TICKS)

    def broadcast(self, body):
        self.outbox += [Message(self.name, peer, self.term, body) for peer in set(self.peers)]

    def tick(self):
        self.countdown -= 1
        if self.role == "leader":
            self.broadcast(AppendEntries(0, 0, [], 0))
        elif self.countdown <= 0:
            self.term += 1
            self.role, self.leader, self.vote = "candidate", "", self.name
            self.voters = set()
            self.rewind()
            self.broadcast(RequestVote(0, 0))
            self.count(self.name)

    def count(self, voter):
        self.voters.add(voter)
        if 2 * len(self.voters) > len(self.peers) + 1:
            self.role, self.leader = "leader", self.name

    def step(self, message):
        if message.term > self.term:
            self.role, self.term, self.leader, self.vote = "follower", message.term, "", None
            self.rewind()
        if message.term < self.term:
            return
        match message.body:
            case RequestVote() if self.vote in (None, message.sender):
                self.vote = message.sender
                self.outbox.append(Message(self.name, self.vote, self.term, RequestVoteReply(True)))
            case RequestVoteReply(True) if self.role == "candidate":
                self.count(message.sender)
            case AppendEntries():
                self.role, self.leader = "follower", message.sender
                self.rewind()
