"""Figure 2, word for word, with no optimization.

There is no no-op, and the leader sends only on every third tick. It backs up by one entry at a
time. The log is a dictionary, and the records are found by comparing it with the disk.
"""

from learnetcd.tiny.raft import (
    ELECTION_TICKS,
    MAX_ENTRIES,
    AppendEntries,
    AppendEntriesReply,
    Entry,
    ForwardProposal,
    HardState,
    InstallSnapshot,
    Message,
    Record,  # noqa: F401 (codec.py and wal.py need it)
    RequestVote,
    RequestVoteReply,
    Snapshot,
)


class Log:
    def __init__(self):
        self.snapshot, self.at = Snapshot(0, 0, ""), {}

    def end(self):
        return self.snapshot.index + len(self.at)

    def after(self, index):
        return [self.at[i] for i in range(index + 1, self.end() + 1)]

    def term_at(self, index):
        if index == self.snapshot.index:
            return self.snapshot.term
        return self.at[index].term if index in self.at else None

    def put(self, entry):
        self.at = {i: old for i, old in self.at.items() if i < entry.index} | {entry.index: entry}

    def install(self, snapshot):
        kept = self.after(snapshot.index) if self.term_at(snapshot.index) == snapshot.term else []
        self.snapshot, self.at = snapshot, {entry.index: entry for entry in kept}


class Raft:
    def __init__(self, name, peers, saved, random):
        self.name, self.peers, self.random = name, peers, random
        self.role, self.term, self.leader, self.vote, self.log = "follower", 0, "", "", Log()
        for record in saved:
            if isinstance(record, HardState):
                self.term, self.vote = record.term, record.voted_for
            elif isinstance(record, Entry):
                self.log.put(record)
            else:
                self.log.install(record)
        self.commit_index, self.now = 0, 0
        self.unsaved, self.outbox = [], []
        self.on_disk = self.durable_state()
        self.set_deadline()

    def durable_state(self):
        return self.log.snapshot, HardState(self.term, self.vote), dict(self.log.at)

    def persist(self):
        old_snapshot, old_state, old_entries = self.on_disk
        snapshot, state, entries = self.on_disk = self.durable_state()
        if snapshot != old_snapshot:
            self.unsaved = [snapshot, state, *entries.values()]
        else:
            self.unsaved += [entry for i, entry in entries.items() if old_entries.get(i) != entry]
            self.unsaved += [state] * (state != old_state)

    def set_deadline(self):
        self.deadline = self.now + self.random.uniform(ELECTION_TICKS, 2 * ELECTION_TICKS)

    def send(self, peer, body):
        self.outbox.append(Message(self.name, peer, self.term, body))

    def is_majority(self, count):
        return count > (len(self.peers) + 1) / 2

    def tick(self):
        self.now += 1
        if self.role != "leader" and self.now >= self.deadline:
            self.role, self.leader, self.vote = "candidate", "", self.name
            self.term += 1
            self.ballots = {self.name: True}
            self.set_deadline()
            for peer in self.peers:
                self.send(peer, RequestVote(self.log.end(), self.log.term_at(self.log.end())))
        elif self.role == "leader" and self.now % 3 == 0:
            for peer in self.peers:
                self.replicate(peer)
        self.follow_rules()

    def replicate(self, peer):
        previous, log = self.next[peer] - 1, self.log
        if previous < log.snapshot.index:
            self.send(peer, InstallSnapshot(log.snapshot))
        else:
            entries = log.after(previous)[:MAX_ENTRIES]
            self.send(
                peer, AppendEntries(previous, log.term_at(previous), entries, self.commit_index)
            )

    def follow_rules(self):
        if self.role == "candidate" and self.is_majority(sum(self.ballots.values())):
            self.role, self.leader = "leader", self.name
            self.next = dict.fromkeys(self.peers, self.log.end() + 1)
            self.match = dict.fromkeys(self.peers, 0)
        if self.role == "leader":
            for n in range(self.commit_index + 1, self.log.end() + 1):
                copies = 1 + sum(match >= n for match in self.match.values())
                if self.is_majority(copies) and self.log.term_at(n) == self.term:
                    self.commit_index = n
        self.persist()

    def propose(self, command):
        if self.role == "leader":
            self.log.put(Entry(self.log.end() + 1, self.term, command))
        elif self.leader:
            self.send(self.leader, ForwardProposal(command))
        self.follow_rules()

    def compact(self, snapshot):
        self.log.install(snapshot)
        self.persist()

    def step(self, message):
        if message.term > self.term:
            self.role, self.term, self.leader, self.vote = "follower", message.term, "", ""
        if message.term == self.term:
            getattr(self, f"on_{type(message.body).__name__}")(message.sender, message.body)
        self.follow_rules()

    def on_RequestVote(self, sender, request):
        ours = self.log.term_at(self.log.end()), self.log.end()
        if not self.vote and (request.last_term, request.last_index) >= ours:
            self.vote = sender
            self.set_deadline()
        self.send(sender, RequestVoteReply(self.vote == sender))

    def on_RequestVoteReply(self, sender, reply):
        if self.role == "candidate":
            self.ballots[sender] = reply.granted

    def on_ForwardProposal(self, sender, request):
        if self.role == "leader":
            self.propose(request.command)

    def on_AppendEntries(self, sender, request):
        self.role, self.leader, log = "follower", sender, self.log
        self.set_deadline()
        is_covered = request.previous_index < log.snapshot.index
        if not is_covered and log.term_at(request.previous_index) != request.previous_term:
            self.send(sender, AppendEntriesReply(False, request.previous_index - 1))
            return
        for entry in request.entries:
            if entry.index > log.snapshot.index and log.term_at(entry.index) != entry.term:
                log.put(entry)
        last_new = request.previous_index + len(request.entries)
        if request.commit_index > self.commit_index:
            self.commit_index = min(request.commit_index, last_new)  # this may lower it
        self.send(sender, AppendEntriesReply(True, last_new))

    def on_InstallSnapshot(self, sender, request):
        self.role, self.leader = "follower", sender
        self.set_deadline()
        if request.snapshot.index > self.log.snapshot.index:
            self.log.install(request.snapshot)
        self.send(sender, AppendEntriesReply(True, request.snapshot.index))

    def on_AppendEntriesReply(self, sender, reply):
        if self.role == "leader" and reply.success:
            self.match[sender] = max(self.match[sender], reply.index)
            self.next[sender] = self.match[sender] + 1
        elif self.role == "leader":
            self.next[sender] = max(self.match[sender] + 1, self.next[sender] - 1)
