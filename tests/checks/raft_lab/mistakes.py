"""Mistakes that students make, each as edits to the tiny edition's `raft.py`."""

from typing import NamedTuple

from learnetcd.checks.raft_lab import rules


class Mistake(NamedTuple):
    stage: str
    rule: str
    """The rule that the failure must cite."""
    edits: dict[str, str]


NEW_TERM = 'self.save(HardState(message.term, voted_for=""))'
OLD_TERM = "if message.term < self.term:"
OLD_REQUEST = "case AppendEntries() | InstallSnapshot():"
CAN_VOTE = 'self.voted_for in ("", candidate)'
UP_TO_DATE = "(request.last_term, request.last_index) >= (last.term, last.index)"
CAMPAIGN = "self.save(HardState(self.term + 1, voted_for=self.name))"
CHECK = "elif self.log.term_at(index) != request.previous_term:"
CONFLICT = "if self.log.term_at(entry.index) != entry.term:"
STORE = "            for entry in request.entries:\n"
COMMIT = "min(request.commit_index, index)"
MATCH = "self.match_index = dict.fromkeys(self.peers, 0)"
PUT = "self.entries[entry.index - self.snapshot.index - 1 :] = [entry]"
RECOVER = "for record in saved:\n            self.load(record)"
REWRITE = "[snapshot, HardState(self.term, self.voted_for), *self.log.entries]"

NO_NO_OP = {'self.propose("")': "self.broadcast_append()"}
EMPTY_HEARTBEATS = {
    "            self.send(peer, AppendEntries(index, term, entries,": (
        "            self.send(peer, AppendEntries(index, term, [], self.commit_index))\n"
        "            if entries:\n"
        "                self.send(peer, AppendEntries(index, term, entries,"
    )
}
"""Two correct variations. The reference's own design happens to mask some mistakes."""
INDEX_COMMENT = "  # the last entry known to match; after a rejection, the `previous_index` to try"
AS_IN_ETCD = {
    "    last_term: int\n": "    last_term: int\n    pre: bool = False\n",
    "    granted: bool\n": "    granted: bool\n    pre: bool = False\n",
    f"    success: bool\n    index: int{INDEX_COMMENT}\n": """    rejected: bool
    index: int
    success = property(lambda self: not self.rejected)

    def __post_init__(self):
        object.__setattr__(self, "rejected", not self.rejected)
""",
    "            self.start_election()": """            self.reset_election_timer()
            self.leader, self.polled, last = "", {self.name}, self.log.last
            poll = RequestVote(last.index, last.term, True)
            self.outbox += [Message(self.name, peer, self.term + 1, poll) for peer in self.peers]
            if not self.peers:
                self.start_election()""",
    '"""Handle a message from a peer."""': """body, last = message.body, self.log.last
        if getattr(body, "pre", False):
            if message.term > self.term and type(body) is RequestVote:
                if (body.last_term, body.last_index) >= (last.term, last.index):
                    reply = RequestVoteReply(True, True)
                    self.outbox.append(Message(self.name, message.sender, message.term, reply))
            elif type(body) is RequestVote:
                self.send(message.sender, RequestVoteReply(False))
            elif message.term == self.term + 1 and not self.leader:
                self.polled = getattr(self, "polled", {self.name}) | {message.sender}
                if len(self.polled) >= self.quorum:
                    self.start_election()
            return""",
}
"""Also correct: a pre-vote in the usual messages with the next term, and an inverted flag."""

ELECTIONS = {
    "votes twice in a term": (rules.VOTE_ONCE, {CAN_VOTE: "True"}),
    "does not record its own vote": (
        rules.VOTE_ONCE,
        {CAMPAIGN: 'self.save(HardState(self.term + 1, ""))'},
    ),
    "keeps its vote in a new term": (
        rules.GRANT_VOTE,
        {NEW_TERM: "self.save(HardState(message.term, self.voted_for))"},
    ),
    "forgets its vote on a heartbeat": (
        rules.VOTE_ONCE,
        {'= "follower", leader\n': '= "follower", leader\n        self.voted_for = ""\n'}
        | NO_NO_OP,
    ),
    "forgets its vote on a heartbeat, and appends a no-op": (
        rules.VOTE_ONCE,
        {'= "follower", leader\n': '= "follower", leader\n        self.voted_for = ""\n'},
    ),
    "forgets its vote on storing entries": (
        rules.VOTE_ONCE,
        {"self.save(entry)": 'self.save(entry); self.voted_for = ""'},
    ),
    "campaigns without a new term": (
        rules.ELECTIONS,
        {CAMPAIGN: "self.save(HardState(self.term, self.name))"},
    ),
    "stays a candidate under a leader": (
        rules.FOLLOW,
        {'self.role, self.leader = "follower", leader': "self.leader = leader"},
    ),
    "has a fixed timeout": (
        rules.RANDOM_TIMEOUT,
        {"self.random.randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)": "ELECTION_TICKS"},
    ),
    "never retries an election": (
        rules.ELECTIONS,
        {">= self.election_timeout:": '>= self.election_timeout and self.role == "follower":'},
    ),
    "keeps its timer running on a heartbeat": (
        rules.RESET_TIMER,
        {'"follower", leader\n        self.reset_election_timer()': '"follower", leader'},
    ),
    "restarts its timer on a deposed leader's heartbeat": (
        rules.CURRENT_LEADER,
        {OLD_REQUEST: f"{OLD_REQUEST}\n                self.reset_election_timer()"},
    ),
    "sends only one heartbeat": (
        rules.HEARTBEATS,
        {"self.broadcast_append()\n            return": "return"},
    ),
    "takes half for a majority": (
        rules.COUNT_VOTES,
        {"(len(peers) + 1) // 2 + 1": "len(peers) // 2 + 1"},
    ),
    "counts a repeated vote twice": (
        rules.COUNT_VOTES,
        {"self.votes.add(voter)": "self.votes.add(len(self.votes))"},
    ),
    "counts a denied vote": (
        rules.COUNT_VOTES,
        {"RequestVoteReply(granted=True)": "RequestVoteReply()"},
    ),
    "keeps the votes of its last campaign": (
        rules.COUNT_VOTES,
        {'"candidate", "", set()': '"candidate", "", self.votes'},
    ),
    "counts a vote of an earlier term": (
        rules.COUNT_VOTES,
        {OLD_TERM: "if message.term < self.term and type(message.body) is not RequestVoteReply:"},
    ),
    "follows a leader of an earlier term": (
        rules.OLDER_TERM,
        {OLD_TERM: "if message.term < self.term and type(message.body) is not AppendEntries:"},
    ),
    "adopts a term without stepping down": (
        rules.NEWER_TERM,
        {'self.role, self.leader = "follower", ""': 'self.leader = ""'},
    ),
    "waits for a reply before it counts votes": (
        rules.WIN,
        {"self.count_vote(self.name)": "self.votes.add(self.name)"},
    ),
}
REPLICATION = {
    "votes for any log": (rules.UP_TO_DATE, {UP_TO_DATE: "True"}),
    "votes for the longer log": (
        rules.UP_TO_DATE,
        {UP_TO_DATE: "request.last_index >= last.index"},
    ),
    "compares only the last terms": (
        rules.UP_TO_DATE,
        {UP_TO_DATE: "request.last_term >= last.term"},
    ),
    "checks the previous index but not its term": (
        rules.CONSISTENCY_CHECK,
        {CHECK: "elif index > self.log.last.index:"},
    ),
    "accepts a heartbeat without the consistency check": (
        rules.CONSISTENCY_CHECK,
        {CHECK: "elif request.entries and self.log.term_at(index) != request.previous_term:"}
        | EMPTY_HEARTBEATS,
    ),
    "truncates its log on every request": (
        rules.TRUNCATE,
        {STORE: f"            del self.log.entries[index - self.log.snapshot.index :]\n{STORE}"},
    ),
    "never replaces an entry": (
        rules.REPLACE_CONFLICT,
        {CONFLICT: "if entry.index > self.log.last.index:"},
    ),
    "keeps the entries after a conflict": (
        rules.REPLACE_CONFLICT,
        {PUT: "i = entry.index - self.snapshot.index; self.entries[i - 1 : i] = [entry]"},
    ),
    "copies the leader's commit index": (rules.FOLLOWER_COMMIT, {COMMIT: "request.commit_index"}),
    "commits up to the end of its own log": (
        rules.FOLLOWER_COMMIT,
        {COMMIT: "min(request.commit_index, self.log.last.index)"} | EMPTY_HEARTBEATS,
    ),
    "commits up to the end of its own log, and its heartbeats carry entries": (
        rules.FOLLOWER_COMMIT,
        {
            COMMIT: "min(request.commit_index, self.log.last.index)",
            "AppendEntriesReply(False, self.log.last.index)": "AppendEntriesReply(False, 0)",
        }
        | NO_NO_OP,
    ),
    "acknowledges its whole log": (
        rules.ACKNOWLEDGE,
        {"AppendEntriesReply(True, index)": "AppendEntriesReply(True, self.log.last.index)"}
        | NO_NO_OP,
    ),
    "acknowledges its whole log, and its heartbeats carry entries": (
        rules.ACKNOWLEDGE,
        {"AppendEntriesReply(True, index)": "AppendEntriesReply(True, self.log.last.index)"},
    ),
    "commits an earlier term by counting": (
        rules.OWN_TERM,
        {" and self.log.term_at(index) == self.term:": ":"},
    ),
    "commits with one replica too few": (
        rules.LEADER_COMMIT,
        {"stored[self.quorum - 1]": "stored[max(0, self.quorum - 2)]"},
    ),
    "waits for all members": (rules.COMMIT_MAJORITY, {"stored[self.quorum - 1]": "stored[-1]"}),
    "keeps the match indexes of its last term": (
        rules.LEADER_COMMIT,
        {MATCH: "self.match_index = dict.fromkeys(self.peers, 0) | self.match_index"},
    ),
    "counts an acknowledgment of an earlier term": (
        rules.LEADER_COMMIT,
        {OLD_TERM: "if message.term < self.term and type(message.body) is not AppendEntriesReply:"},
    ),
    "takes a reply for an acknowledgment of its latest entry": (
        rules.LEADER_COMMIT,
        {"max(self.match_index[peer], reply.index)": "self.log.last.index"},
    ),
    "never moves a next index back": (
        rules.BACK_UP,
        {"if next_index < self.next_index[peer]:": "if False:"},
    ),
    "sends its last term as the previous term": (
        rules.APPEND_REQUEST,
        {"term, entries = self.log.term_at(index),": "term, entries = self.log.last.term,"},
    ),
    "does not answer entries that it already has": (
        rules.ANSWER,
        {
            STORE: "            if request.entries and request.entries[-1] in self.log.entries:\n"
            f"                return\n{STORE}"
        },
    ),
    "does not forward commands": (rules.FORWARD, {"elif self.leader:": "elif False:"}),
}
PERSISTENCE = {
    "ignores the saved records": (rules.RECOVER, {RECOVER: "pass"}),
    "does not save a granted vote": (
        rules.PERSIST,
        {"self.save(HardState(self.term, voted_for=candidate))": "self.voted_for = candidate"},
    ),
    "does not save its own vote": (
        rules.PERSIST,
        {CAMPAIGN: 'self.save(HardState(self.term + 1, "")); self.voted_for = self.name'}
        | NO_NO_OP,
    ),
    "does not save a term that it learns": (
        rules.PERSIST,
        {NEW_TERM: NEW_TERM.replace("save", "load")},
    ),
    "does not save the leader's entries": (rules.PERSIST, {"self.save(Entry(": "self.load(Entry("}),
    "does not save a follower's entries": (rules.PERSIST, {"self.save(entry)": "self.load(entry)"}),
    "erases its saved vote on a heartbeat": (
        rules.VOTE_ONCE,
        {'"follower", leader': '"follower", leader; self.unsaved += [HardState(self.term, "")]'},
    ),
    "recovers replaced entries": (
        rules.RECOVER,
        {RECOVER: f"{RECOVER}\n        self.log.entries = [r for r in saved if type(r) is Entry]"},
    ),
    "takes its saved log for committed": (
        rules.VOLATILE,
        {"self.commit_index = self.recover_commit()": "self.commit_index = self.log.last.index"},
    ),
    "saves its whole log again for each entry": (
        rules.PERSIST,
        {"d.append(record)": "d += self.log.entries if type(record) is Entry else [record]"},
    ),
}
SNAPSHOTS = {
    "never sends a snapshot": (
        rules.SEND_SNAPSHOT,
        {"self.send(peer, InstallSnapshot(snapshot))": "pass"},
    ),
    "discards the entries after its snapshot": (
        rules.COMPACT,
        {"self.after(snapshot.index) if agrees else []": "[]"},
    ),
    "keeps entries that conflict with a snapshot": (
        rules.DISCARD_LOG,
        {"self.after(snapshot.index) if agrees else []": "self.after(snapshot.index)"},
    ),
    "installs an old snapshot": (
        rules.OLD_SNAPSHOT,
        {"if snapshot.index > self.commit_index:": "if True:"},
    ),
    "takes a compacted log for an empty one when it votes": (
        rules.UP_TO_DATE,
        {"= self.log.last\n": '= self.log.last if self.log.entries else Entry(0, 0, "")\n'},
    ),
    "forgets its vote on a snapshot": (
        rules.VOTE_ONCE,
        {"self.handle_snapshot(snapshot)": 'self.handle_snapshot(snapshot); self.voted_for = ""'},
    ),
    "saves a snapshot without the term": (
        rules.SAVE_SNAPSHOT,
        {REWRITE: "[snapshot, *self.log.entries]"},
    ),
    "saves a snapshot without the vote": (
        rules.SAVE_SNAPSHOT,
        {REWRITE: REWRITE.replace("self.voted_for", '""')},
    ),
    "saves a snapshot without the later entries": (
        rules.SAVE_SNAPSHOT,
        {REWRITE: "[snapshot, HardState(self.term, self.voted_for)]"},
    ),
    "does not save the leader's snapshot": (
        rules.SAVE_SNAPSHOT,
        {"                self.compact(snapshot)": "                self.load(snapshot)"},
    ),
}

MISTAKES = {
    name: Mistake(stage, rule, edits)
    for stage, mistakes in {
        "elections": ELECTIONS,
        "replication": REPLICATION,
        "persistence": PERSISTENCE,
        "snapshots": SNAPSHOTS,
    }.items()
    for name, (rule, edits) in mistakes.items()
}

BACK_UP = "self.next[sender] = max(self.match[sender] + 1, self.next[sender] - 1)"
ANSWER_SNAPSHOT = "self.send(sender, AppendEntriesReply(True, request.snapshot.index))"
LAST_TERM = "ours = self.log.term_at(self.log.end())"
LITERAL = {
    "clears its vote on a heartbeat": Mistake(
        "elections", rules.VOTE_ONCE, {"sender, self.log\n": 'sender, self.log; self.vote = ""\n'}
    ),
    "answers every rejection with the same request": Mistake(
        "replication", rules.BACK_UP, {BACK_UP: "self.replicate(sender)"}
    ),
    "does not answer a repeated snapshot": Mistake(
        "snapshots", rules.ANSWER, {ANSWER_SNAPSHOT: f"    {ANSWER_SNAPSHOT}"}
    ),
    "takes a compacted log's last term for 0 when it votes": Mistake(
        "snapshots", rules.UP_TO_DATE, {LAST_TERM: f"{LAST_TERM} if self.log.at else 0"}
    ),
    "clears its log on any snapshot": Mistake(
        "snapshots",
        rules.KEEP_TAIL,
        {"self.log.install(request.snapshot)": "self.log.at = {}; self.compact(request.snapshot)"},
    ),
}
PIPELINED = {
    "votes twice": Mistake("elections", rules.VOTE_ONCE, {" and not self.hard.voted_for:": ":"}),
    "clears its vote on a heartbeat": Mistake(
        "elections",
        rules.VOTE_ONCE,
        {"Follower(self, sender)": 'Follower(self, sender); self.hard = HardState(self.term, "")'},
    ),
    "votes for any log": Mistake(
        "replication",
        rules.UP_TO_DATE,
        {"(poll.term, poll.index) < (last.term, last.index)": "False"},
    ),
    "acknowledges its whole log": Mistake(
        "replication",
        rules.ACKNOWLEDGE,
        {"return Position(True, index)": "return Position(True, self.log.items[-1].index)"},
    ),
    "keeps entries that conflict with a snapshot": Mistake(
        "snapshots",
        rules.DISCARD_LOG,
        {"elif self.term_at(item.index) == item.term:": "elif True:"},
    ),
}
LEADS = 'self.role == "candidate" and self.is_majority'
MATCH_REPLY = "self.match[sender] = max(self.match[sender], reply.index)"
LITERAL |= {
    "credits an acknowledgment with its present snapshot": Mistake(
        "snapshots",
        rules.CREDIT_REQUEST,
        {
            MATCH_REPLY: f"{MATCH_REPLY}\n            if getattr(reply, 'is_snapshot', False):\n"
            "                self.match[sender] = max(self.match[sender], self.log.snapshot.index)",
            "class Log:": "class Installed(AppendEntriesReply):\n    is_snapshot = True\n"
            "class Log:",
            ANSWER_SNAPSHOT: ANSWER_SNAPSHOT.replace("AppendEntriesReply", "Installed"),
            "    def on_AppendEntriesReply": "    on_Installed = property("
            "lambda self: self.on_AppendEntriesReply)\n    def on_AppendEntriesReply",
        },
    ),
    "wins again with its old ballots": Mistake(
        "elections",
        rules.FORGET_VOTES,
        {
            LEADS: 'self.role != "leader" and self.is_majority',
            "self.now = 0, 0": "self.now, self.ballots = 0, 0, {}",
        },
    ),
}
OTHER_DESIGNS = {
    (design, name): mistake
    for design, mistakes in {"literal": LITERAL, "pipelined": PIPELINED}.items()
    for name, mistake in mistakes.items()
}
"""Edits to the files in `solutions`, whose messages and habits differ from the reference's."""
