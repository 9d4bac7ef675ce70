"""Checks the words on the client's card and on the tally's slots against messages, logs and terms.

Each label is read as a user reads it, and must be one of those below, so a new one needs a check.
`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import re

from learnetcd.stepping.session.build_views.request_outcomes import (
    entry_request_id,
    payload_request_id,
)
from learnetcd.view_model.facts.quorum import slots_of


class Facts:
    """What the test's record has about the members."""

    def __init__(self, record):
        self.record = record
        self.world = world = record.world
        self.rafts = {member: world.member(member).raft for member in world.alive_ids}
        self.leaders = [self.rafts[member] for member in record.leaders()]

    def in_flight(self, *names, **fields):
        return [
            message
            for message in (packet.message for packet in self.world.packets())
            if type(message).__name__ in names
            and all(getattr(message, field) == value for field, value in fields.items())
        ]

    def term(self, member):
        if member in self.rafts:
            return self.rafts[member].term
        return self.world.disk(member).recovered().hard_state.term

    def is_replaced(self, leader):
        """Whether there is proof that a later term has had a leader."""
        logs = map(self.record.log, self.world.member_ids)
        terms = [entry.term for log in logs for entry in log.values()]
        return max(terms + [raft.term for raft in self.leaders]) > self.term(leader)

    def has_followers(self, leader):
        """Whether a majority would still accept a leader's messages."""
        voters = leader.configuration.voters
        started = set(self.world.member_ids)
        loyal = [one for one in voters if one not in started or self.term(one) <= leader.term]
        return 2 * len(loyal) > len(voters)


class Request(Facts):
    """Where a request is."""

    def __init__(self, record, request_id):
        super().__init__(record)
        self.id = request_id
        self.member = self.world.clients[request_id].member
        self.asks = self.in_flight("ForwardRead", context=request_id)
        self.replies = self.in_flight("ForwardReadReply", context=request_id)
        self.forwards = [
            message
            for message in self.in_flight("ForwardProposal")
            if request_id in map(payload_request_id, message.payloads)
        ]
        self.read_index = self.world.member(self.member).fresh_reads.get(request_id)
        self.is_committed = request_id in map(entry_request_id, record.committed.values())

    def entries_at(self, member):
        return [one for one in self.record.log(member).values() if entry_request_id(one) == self.id]

    def is_counted_by(self, leader):
        """Whether a leader has it as a read, or as an entry of its own term."""
        reads = [read.context for read in leader.role.pending_reads]
        reads += (context for _, context in leader.role.early_reads)
        return self.id in reads or any(e.term == leader.term for e in self.entries_at(leader.id))

    def counters(self):
        return [leader.id for leader in self.leaders if self.is_counted_by(leader)]

    def has_current_counter(self):
        return not all(map(self.is_replaced, self.counters()))

    def is_on_a_majority(self):
        voters = self.rafts[self.counters()[0]].configuration.voters
        disks = (self.record.disk(one).values() for one in voters if one in self.world.member_ids)
        return 2 * sum(self.id in map(entry_request_id, disk) for disk in disks) > len(voters)

    def goes_to(self, peer):
        return any(message.receiver == peer for message in self.forwards)

    def is_nowhere(self):
        return not (self.asks or self.replies or self.counters() or self.read_index)

    def awaits_first_commit(self):
        latest = max(map(self.rafts.get, self.counters()), key=lambda raft: raft.term)
        return self.id in [context for _, context in latest.role.early_reads]

    def is_from_an_earlier_term(self):
        """Its entry may be only in a message, or on the disk of a running member."""
        entries = [entry for member in self.world.member_ids for entry in self.entries_at(member)]
        return any(all(one.term < raft.term for one in entries) for raft in self.leaders)


NEEDS = {
    r"while S\d asks S(\d)": lambda it, peer: any(one.receiver == peer for one in it.asks),
    r"for S(\d)'s reply": lambda it, peer: any(one.sender == peer for one in it.replies),
    r"for S(\d) to retry": lambda it, member: member == it.member and it.is_nowhere(),
    r"to reach S(\d)": lambda it, peer: it.goes_to(peer) and it.world.alive(peer),
    r"for crashed S(\d)": lambda it, peer: it.goes_to(peer) and not it.world.alive(peer),
    r"while S(\d) has no leader": lambda it, member: it.leaders and not it.rafts[member].leader,
    "for a leader": lambda it: not it.leaders,
    "for a new leader": lambda it: it.leaders and not any(map(it.has_followers, it.leaders)),
    "for a majority": lambda it: it.has_current_counter() and not it.awaits_first_commit(),
    "for acks": lambda it: it.has_current_counter() and it.is_on_a_majority(),
    r"on outdated S(\d)": lambda it, peer: peer in it.counters() and it.is_replaced(peer),
    "for a commit": lambda it: it.counters() and it.awaits_first_commit(),
    "for its commit": lambda it: it.is_from_an_earlier_term() and not it.is_committed,
    r"for S\d to apply": lambda it: it.is_committed or it.read_index,
    r"for S(\d) to resume": lambda it, member: it.world.paused(member),
    "for an fsync": lambda it: any(it.world.member(one).unsaved for one in it.rafts),
    "for the backend": lambda it: it.world.machine(it.member).backend,
    r"\(request lost\)": lambda it: it.is_nowhere() and not (it.forwards or it.is_committed),
    r"\(can't commit\)": lambda it: not it.has_current_counter() and not it.is_committed,
}
"""By a need's longest wording: what must be true of its request."""


class Voter(Facts):
    """A member that a meter has not counted."""

    def __init__(self, record, meter, member):
        super().__init__(record)
        self.meter = meter
        self.id = member
        self.route = {"sender": member, "receiver": meter.owner}

    def has_entry(self):
        index = self.meter.index
        raft = self.rafts[self.id]
        is_compacted = index <= raft.log.snapshot_index
        entry = self.record.log(self.meter.owner).get(index)
        return is_compacted or self.record.log(self.id).get(index) == entry

    def may_reply(self):
        """With "yet", a label says that the voter has not left the count's term."""
        return not self.meter.term or self.term(self.id) <= self.meter.term

    def sends_ack(self):
        acks = self.in_flight("AppendEntriesReply", rejected=False, **self.route)
        return any(ack.term == self.meter.term and ack.index >= self.meter.index for ack in acks)

    def sends_vote(self):
        if not self.meter.term:
            return self.in_flight("RequestPreVoteReply", granted=True, **self.route)
        return self.in_flight("RequestVoteReply", granted=True, term=self.meter.term, **self.route)

    def sends_refusal(self):
        return self.in_flight("RequestVoteReply", granted=False, term=self.meter.term, **self.route)

    def has_voted_for(self, candidate):
        return (self.term(self.id), self.rafts[self.id].vote) == (self.meter.term, candidate)

    def is_linked(self):
        return not {(self.id, self.meter.owner), (self.meter.owner, self.id)} & self.world.cuts


SLOTS = {
    "ack on the way": Voter.sends_ack,
    "vote on the way": Voter.sends_vote,
    "saving": lambda it: it.world.member(it.id).unsaved,
    "no copy yet": lambda it: it.may_reply() and not it.has_entry(),
    "not counted": lambda it: (
        it.has_entry() if it.meter.index else it.has_voted_for(it.meter.owner)
    ),
    "has not voted": lambda it: it.may_reply() and not (it.rafts[it.id].vote or it.sends_refusal()),
    '"no" on the way': Voter.sends_refusal,
    "no reply yet": lambda it: not it.meter.term or it.term(it.id) < it.meter.term,
    r"in term (\d+)": lambda it, term: it.term(it.id) == term > it.meter.term,
    r"voted for S(\d)": Voter.has_voted_for,
    "late vote": lambda it: it.has_voted_for(it.meter.owner),
    "voted no|not needed": lambda it: it.id not in it.meter.yes,
    "cut off|out of reach|replies cut off": lambda it: not it.is_linked(),
    "paused": lambda it: it.world.paused(it.id),
    "down|removed|not started": lambda it: not it.world.alive(it.id),
}
"""By a slot's longest remark: what must be true of its voter."""


def check_labels(beat, record, expect):
    frame = beat.after
    for need in frame.needs:
        request = Request(record, need.client)
        check_label("need", NEEDS, need.wordings[0], request, expect, beat)
        check_cause(need, request, expect)
    ids = {member.name: member.id for member in frame.members}
    for meter in frame.meters:
        for slot in slots_of(meter, frame) if meter.owner else ():
            if slot.remarks:
                voter = Voter(record, meter, ids[slot.name])
                check_label("slot", SLOTS, slot.remarks[0], voter, expect, beat)


def check_cause(need, request, expect):
    """The sentences after the first name only what holds the request up."""
    _, _, facts = need.cause.partition(". ")
    if counters := request.counters():
        blamed = re.findall(r"S(\d) (?:knows of no|is out of contact)|link from S(\d)", facts)
        are_leaders = all(int(a or b) in counters for a, b in blamed)
        expect("need's cause", are_leaders or request.is_committed or request.read_index, need)
    entries = request.entries_at(request.member)
    if entries and entries[0].index <= request.rafts[request.member].log.commit_index:
        expect("need's cause", not re.search("link|contact|leader", facts), need)


def check_label(place, conditions, words, subject, expect, beat):
    for pattern, holds in conditions.items():
        if match := re.fullmatch(pattern, words):
            kind = f"{place} {re.sub('[0-9]+', '', words)}"
            expect(kind, holds(subject, *map(int, match.groups())), words, beat.caption)
            return
    expect(f"{place} has a check", False, words, beat.caption)
