"""Solutions to the course's projects, right and wrong, as edits to the tiny edition.

A design is a list of edits: a module, a text that occurs once in it, and the replacement, in which
`...` stands for that text.
"""

from tests.checks.raft_lab.designs import edit
from tests.tiny_stepper.copies import copy_with


def copy_of(parent, design):
    folder = copy_with(parent, "raft.py", {})
    for module, old, new in design:
        file = folder / f"{module}.py"
        file.write_text(edit(file.read_text("utf-8"), {old: new.replace("...", old)}), "utf-8")
    return folder


def message(name, *fields):
    body = "".join(f"    {field}\n" for field in fields)
    return "raft", "class Message:", f"class {name}(Body):\n{body}\n\n@dataclass(frozen=True)\n..."


def attribute(module, statement):
    anchors = {"raft": "self.random = random", "member": "self.store = store or Store()"}
    return module, anchors[module], f"...\n        {statement}"


def methods(module, text):
    return module, "\n    def step(", f"{text}..."


def cases(text):
    return "raft", "\n            case RequestVote() as request:", f"{text}..."


# --- Keys with a TTL ------------------------------------------------------------------------------

STORED_TTL = [
    ("server", '"ttl", ', ""),
    ("server", 'form.get("prevValue"), index', '..., parse_index(form, "ttl")'),
    ("store", "previous_index: int | None = None", "...\n    ttl: float | None = None"),
    ("store", "modified_index: int", "...\n    ttl: float | None = None"),
    ("store", "request.value, created_index, index", "..., request.ttl"),
]
EXPIRE = 'await self.submit(Request("DELETE", node.key, previous_index=node.modified_index))'
SWEEPER = f"""
    async def expire_keys(self):
        first_seen = dict()
        while True:
            await trio.sleep(0.25)
            for node in list(self.store.nodes.values()):
                age = trio.current_time() - first_seen.setdefault(node, trio.current_time())
                if node.ttl and age >= node.ttl and self.raft.role == "leader":
                    try:
                        {EXPIRE}
                    except EtcdError:
                        pass
"""
START_SWEEPER = "nursery.start_soon(self.expire_keys)"
TTL_BY_TASK = [
    *STORED_TTL,
    methods("member", SWEEPER),
    ("member", "nursery.start_soon(self.run_timer)", f"...\n            {START_SWEEPER}"),
]

# As in etcd's v2 store, the log carries deadlines, and the leader's time.
PROPOSE_SYNC = """...
                due = [n for n in self.store.nodes.values() if n.ttl and n.ttl <= time.time()]
                if due and self.raft.role == "leader":
                    self.raft.propose(json.dumps(["", "SYNC", time.time()]))"""
APPLY_SYNC = """...
        if fields[0] == "SYNC":
            for node in list(self.store.nodes.values()):
                if node.ttl and node.ttl <= fields[1]:
                    self.store.apply(Request("DELETE", node.key))
            return"""
TTL_BY_SYNC = [
    *STORED_TTL,
    ("server", "import json", "..., time"),
    ("server", 'parse_index(form, "ttl")', "(ttl := ...) and time.time() + ttl"),
    ("member", "import json", "..., time"),
    ("member", "self.raft.tick()", PROPOSE_SYNC),
    ("member", "json.loads(command)", APPLY_SYNC),
]

# --- PreVote --------------------------------------------------------------------------------------

POLL = """
    def start_poll(self):
        self.leader, self.supporters = "", {self.name}
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, PreVote(self.log.last.index, self.log.last.term))

    def would_vote(self, poll):
        has_leader = self.role == "leader" or self.leader and self.election_elapsed < ELECTION_TICKS
        is_behind = (poll.last_term, poll.last_index) < (self.log.last.term, self.log.last.index)
        return not has_leader and not is_behind
"""
POLL_CASES = """
            case PreVote() as poll:
                self.send(message.sender, PreVoteReply(self.would_vote(poll)))
            case PreVoteReply(granted=True) if self.supporters and not self.leader:
                self.supporters.add(message.sender)
                if len(self.supporters) >= self.quorum:
                    self.supporters = set()
                    self.start_election()"""
PRE_VOTE_AS_FOLLOWER = [
    ("raft", "self.start_election()", "self.start_poll()"),
    message("PreVote", "last_index: int", "last_term: int"),
    message("PreVoteReply", "granted: bool"),
    attribute("raft", "self.supporters = set()"),
    methods("raft", POLL),
    cases(POLL_CASES),
]

# As in etcd, there is a fourth role, and a poll carries the next term, which nobody adopts.
POLL_IN_NEXT_TERM = """if isinstance(message.body, PreVote):
            granted = message.term > self.term and self.would_vote(message.body)
            self.send(message.sender, PreVoteReply(granted))
            return
        ..."""
PRE_VOTE_WITH_ROLE = [
    *PRE_VOTE_AS_FOLLOWER,
    ("raft", "def start_poll(self):", '...\n        self.role = "pre-candidate"'),
    ("raft", "self.supporters and not self.leader", 'self.role == "pre-candidate"'),
    ("raft", "receiver, self.term", "... + isinstance(body, PreVote)"),
    ("raft", "if message.term < self.term:", POLL_IN_NEXT_TERM),
]

# --- ReadIndex ------------------------------------------------------------------------------------

READ = """
    async def confirm_leadership(self):
        raft, term = self.raft, self.raft.term
        number = raft.start_round()
        while raft.term == term:
            votes = 1 + sum(seen >= number for seen in raft.confirmed.values())
            has_committed = raft.log.term_at(self.applied_index) == term
            if votes >= raft.quorum and has_committed and self.applied_index == raft.commit_index:
                return True
            await self.stepped.wait()
        return False
"""
SKIP_THE_LOG = """if request.method == "GET" and self.raft.role == "leader":
                    if await self.confirm_leadership():
                        return self.store.get(request.key)
                ..."""
START_ROUND = """
    def start_round(self):
        self.round += 1
        return self.round
"""
ROUNDS = [
    attribute("raft", "self.round, self.confirmed = 0, {}"),
    methods("raft", START_ROUND),
    methods("member", READ),
    ("member", "while not self.raft.leader:", SKIP_THE_LOG),
]
CONFIRM_CASES = """
            case Confirm(number):
                self.send(message.sender, ConfirmReply(number))
            case ConfirmReply(number):
                self.confirmed[message.sender] = number"""
SEND_CONFIRM = """...
        for peer in self.peers:
            self.send(peer, Confirm(self.round))"""
READ_INDEX_BY_MESSAGES = [
    *ROUNDS,
    message("Confirm", "number: int"),
    message("ConfirmReply", "number: int"),
    cases(CONFIRM_CASES),
    ("raft", "self.round += 1", SEND_CONFIRM),
]

# Each envelope carries the leader's round, so the next heartbeat confirms a read.
ECHO = "self.round = message.round\n                ..."
NOTE_ECHO = "...\n                self.confirmed[message.sender] = message.round"
READ_INDEX_BY_HEARTBEATS = [
    *ROUNDS,
    ("raft", "    body: Body\n", "...    round: int = 0\n"),
    ("raft", ", body))", ", body, self.round))"),
    ("raft", "self.handle_append(request)", ECHO),
    ("raft", "self.handle_snapshot(snapshot)", ECHO),
    ("raft", "self.handle_append_reply(message.sender, reply)", NOTE_ECHO),
    ("raft", 'self.propose("")', "self.confirmed = {}\n            ..."),
]

ALL_PROJECTS = [*TTL_BY_TASK, *PRE_VOTE_WITH_ROLE, *READ_INDEX_BY_MESSAGES]


PROMOTE = '''async def promote(member, member_id):
    """Make a learner a voter."""
    member.roster.check_exists(member_id)
    if member.raft.match_index.get(member_id, 0) < member.raft.commit_index:
        raise RefusedError(412, "can only promote a learner member which is in sync with leader")
    await member.membership.change("promote", member_id)


...'''
LEARNER_COMMANDS = """case Command("add learner", arguments=[member_id, url]):
                self.roster.add(member_id, url)
                return self.roster.learners.append(member_id)
            case Command("promote", arguments=[member_id]):
                return self.roster.promote(member_id)
            ..."""
FORGET_LEARNER = '''def promote(self, member_id):
        """Let a member vote."""
        self.learners = [each for each in self.learners if each != member_id]

    ...'''
TELL_RAFT = """learners = list(self.roster.learners)
        voters = [each for each in self.roster.urls if each not in learners]
        if (self.voters, self.member.raft.learners) != (voters, learners):
            self.voters, self.member.raft.learners = voters, learners"""
LEARNERS = [
    ("cluster/members", "url: str) -> str:", "url: str, is_learner=False) -> str:"),
    ("cluster/members", 'change("add",', 'change("add learner" if is_learner else "add",'),
    ("cluster/members", "async def update(", PROMOTE),
    ("cluster/members", "urls.keys() - {member_id}", "... - {*member.roster.learners}"),
    (
        "cluster/members",
        '"id": member_id,',
        '... "isLearner": member_id in member.roster.learners,',
    ),
    ("state", 'case Command("update", arguments=[member_id, url]):', LEARNER_COMMANDS),
    (
        "cluster/roster",
        "removed: list[str] = field(default_factory=list)",
        "...\n    learners: list[str] = field(default_factory=list)",
    ),
    ("cluster/roster", "def publish(", FORGET_LEARNER),
    ("cluster/roster", "del self.urls[member_id]", "...\n        self.promote(member_id)"),
    ("cluster/roster", "self.removed])", "self.removed, *self.learners])"),
    ("cluster/roster", "self.removed = json", "self.removed, *self.learners = json"),
    (
        "cluster/membership",
        "if self.voters != list(self.roster.urls):\n"
        "            self.voters = list(self.roster.urls)",
        TELL_RAFT,
    ),
    attribute("raft", "self.learners = []"),
    ("raft", ">= self.election_timeout", "... and self.name not in self.learners"),
    ("raft", "fromkeys(self.peers, self.log", "fromkeys(self.peers + self.learners, self.log"),
    ("raft", "fromkeys(self.peers, 0)", "fromkeys(self.peers + self.learners, 0)"),
    (
        "raft",
        "self.peers:\n            self.send_append",
        "self.peers + self.learners:\n            self.send_append",
    ),
    ("raft", "*self.match_index.values()", "*map(self.match_index.get, self.peers)"),
    ("raft", "start) for peer in self.peers", "... + self.learners"),
    ("raft", "get(peer, 0) for peer in self.peers", "... + self.learners"),
]
