"""A production design, with messages of its own and an object for each role.

It has PreVote, CheckQuorum and sticky leaders. The leader sends entries without waiting for
replies, and a rejection skips a whole term. The log begins with a sentinel.
"""

from dataclasses import dataclass

from learnetcd.tiny.raft import (
    ELECTION_TICKS,
    MAX_ENTRIES,
    Body,
    Entry,
    HardState,
    InstallSnapshot,  # noqa: F401 (__main__.py needs it)
    Message,
    Record,  # noqa: F401 (codec.py and wal.py need it)
    Snapshot,
)


@dataclass(frozen=True)
class Poll(Body):
    is_trial: bool
    index: int
    term: int


@dataclass(frozen=True)
class Support(Body):
    is_trial: bool


@dataclass(frozen=True)
class Push(Body):
    index: int
    term: int
    batch: list[Entry]
    commit: int


@dataclass(frozen=True)
class Image(Body):
    image: Snapshot


@dataclass(frozen=True)
class Position(Body):
    matches: bool
    index: int


@dataclass(frozen=True)
class Command(Body):
    text: str


class Log:
    def __init__(self):
        self.items = [Snapshot(0, 0, "")]

    @property
    def snapshot(self):
        return self.items[0]

    def after(self, index):
        return [item for item in self.items[1:] if item.index > index]

    def term_at(self, index):
        position = index - self.snapshot.index
        return self.items[position].term if 0 <= position < len(self.items) else -1

    def add(self, item):
        if isinstance(item, Entry):
            del self.items[item.index - self.snapshot.index :]
            self.items.append(item)
        elif self.term_at(item.index) == item.term:
            self.items = [item, *self.after(item.index)]
        else:
            self.items = [item]


class Follower:
    role = "follower"

    def __init__(self, raft, leader=""):
        self.raft, self.leader, self.age = raft, leader, 0
        self.timeout = ELECTION_TICKS + raft.random.randrange(ELECTION_TICKS)

    def tick(self):
        self.age += 1
        if self.age >= self.timeout:
            self.raft.campaign(is_trial=True)

    def receive(self, sender, body):
        pass


class Candidate(Follower):
    role = "candidate"

    def __init__(self, raft, is_trial):
        super().__init__(raft)
        self.is_trial, self.supporters = is_trial, set()

    def receive(self, sender, body):
        if body == Support(self.is_trial):
            self.supporters.add(sender)
            if len(self.supporters) >= self.raft.quorum and self.is_trial:
                self.raft.campaign(is_trial=False)
            elif len(self.supporters) >= self.raft.quorum:
                self.raft.state = Leader(self.raft)
                self.raft.propose("")


class Leader:
    role = "leader"

    def __init__(self, raft):
        self.raft, self.leader, self.age, self.heard = raft, raft.name, 0, set()
        self.sent = dict.fromkeys(raft.peers, raft.log.items[-1].index)
        self.stored = dict.fromkeys(raft.peers, 0)

    def tick(self):
        self.age += 1
        if self.age == ELECTION_TICKS:
            if len(self.heard) + 1 < self.raft.quorum:
                self.raft.state = Follower(self.raft)
                return
            self.age, self.heard = 0, set()
        self.push(*self.raft.peers)

    def push(self, *peers):
        raft, log = self.raft, self.raft.log
        for peer in peers:
            if self.sent[peer] < log.snapshot.index:
                raft.send(peer, Image(log.snapshot))
                self.sent[peer] = log.snapshot.index
            index = self.sent[peer]
            batch = log.after(index)[:MAX_ENTRIES]
            self.sent[peer] += len(batch)
            raft.send(peer, Push(index, log.term_at(index), batch, raft.commit_index))

    def receive(self, sender, body):
        self.heard.add(sender)
        match body:
            case Command(text):
                self.raft.propose(text)
            case Position(True, index):
                self.stored[sender] = max(self.stored[sender], index)
                self.commit()
            case Position(False, index) if index < self.sent[sender]:
                self.sent[sender] = max(index, self.stored[sender])

    def commit(self):
        raft = self.raft
        index = sorted([*self.stored.values(), raft.log.items[-1].index])[-raft.quorum]
        if raft.log.term_at(index) == raft.term:
            raft.commit_index = max(raft.commit_index, index)


class Raft:
    def __init__(self, name, peers, saved, random):
        self.name, self.peers, self.random = name, peers, random
        self.quorum = (len(peers) + 3) // 2
        self.hard, self.log, self.unsaved, self.outbox = HardState(0, ""), Log(), [], []
        for record in saved:
            self.write(record)
        self.unsaved = []
        self.commit_index, self.state = self.log.snapshot.index, Follower(self)

    term = property(lambda self: self.hard.term)
    role = property(lambda self: self.state.role)
    leader = property(lambda self: self.state.leader)

    def write(self, record):
        self.unsaved.append(record)
        if isinstance(record, HardState):
            self.hard = record
        else:
            self.log.add(record)

    def compact(self, snapshot):
        self.log.add(snapshot)
        self.unsaved = [*self.log.items, self.hard]

    def send(self, peer, body):
        self.outbox.append(Message(self.name, peer, self.term, body))

    def tick(self):
        self.state.tick()

    def campaign(self, is_trial):
        if not is_trial:
            self.write(HardState(self.term + 1, self.name))
        self.state, last = Candidate(self, is_trial), self.log.items[-1]
        for peer in self.peers:
            self.send(peer, Poll(is_trial, last.index, last.term))
        self.state.receive(self.name, Support(is_trial))

    def propose(self, command):
        if self.role == "leader":
            self.write(Entry(self.log.items[-1].index + 1, self.term, command))
            self.state.push(*self.peers)
            self.state.commit()
        elif self.leader:
            self.send(self.leader, Command(command))

    def step(self, message):
        sender, body = message.sender, message.body
        if isinstance(body, Poll) and self.leader and self.state.age < ELECTION_TICKS:
            return
        if message.term < self.term:
            if isinstance(body, Push | Poll):
                self.send(sender, Position(False, self.log.items[-1].index))
            return
        if message.term > self.term:
            self.write(HardState(message.term, ""))
            self.state = Follower(self)
        if isinstance(body, Poll):
            self.answer(sender, body)
        elif isinstance(body, Push | Image):
            self.state = Follower(self, sender)
            self.send(sender, self.store(body) if isinstance(body, Push) else self.restore(body))
        else:
            self.state.receive(sender, body)

    def answer(self, sender, poll):
        last = self.log.items[-1]
        if (poll.term, poll.index) < (last.term, last.index):
            return
        if not poll.is_trial and not self.hard.voted_for:
            self.write(HardState(self.term, sender))
            self.state = Follower(self)
        if poll.is_trial or self.hard.voted_for == sender:
            self.send(sender, Support(poll.is_trial))

    def store(self, push):
        if push.index < self.commit_index:
            return Position(True, self.commit_index)
        if (term := self.log.term_at(push.index)) != push.term:
            earlier = [i.index for i in self.log.items if i.index < push.index and i.term != term]
            return Position(False, max([self.commit_index, *earlier]))
        for entry in push.batch:
            if self.log.term_at(entry.index) != entry.term:
                self.write(entry)
        index = push.index + len(push.batch)
        self.commit_index = max(self.commit_index, min(push.commit, index))
        return Position(True, index)

    def restore(self, body):
        if body.image.index > self.commit_index:
            self.compact(body.image)
            self.commit_index = body.image.index
        return Position(True, self.commit_index)
