"""The statements that captions and reasons make about a run, each with its test.

A statement is found by its words, as a reader would find it. Its test receives a `Moment` and the
values in those words, and must pass at some step of the beat.
"""

import re

from learnetcd.etcd.member.leases import now_ns
from tests.stepping.stage.claims.moment import are_in_contact

PLACEHOLDERS = {
    "member": (r"S\d", lambda text: int(text[1:])),
    "members": (r"S\d(?:(?:, | and )S\d)*", lambda text: [*map(int, re.findall(r"\d", text))]),
    "number": (r"\d+", int),
    "lease": (r"…?[0-9a-f]+", lambda text: int(text.lstrip("…"), 16)),
    "word": (r'[^\s"]+', str),
}

PREMISES = []
RECENT_MESSAGES = 20


def premise(words):
    """Register the test of a statement. `<member>` and the like stand for its arguments."""
    parsers = [PLACEHOLDERS[name][1] for name in re.findall(r"<(\w+)>", words)]
    pattern = re.compile(re.sub(r"<(\w+)>", lambda name: f"({PLACEHOLDERS[name[1]][0]})", words))

    def register(test):
        PREMISES.append((pattern, parsers, test))
        return test

    return register


def find_premises(text):
    """Yield the test and the arguments of each statement in a text."""
    for pattern, parsers, test in PREMISES:
        for match in pattern.finditer(text):
            yield test, [parse(group) for parse, group in zip(parsers, match.groups(), strict=True)]


# -- members and links ----------------------------------------------------------------------------


@premise("(?<!and )<member>(?: is down| was not running|, which is down)")
def is_down(now, member):
    return not now.world.alive(member)


@premise("<member> (?:responds to|rejects|receives|acknowledges(?! nothing)|executes)")
def is_running(now, member):
    return now.world.alive(member)


@premise("<member> is paused")
def is_paused(now, member):
    return now.world.paused(member)


@premise("link from <member> to <member> is cut")
@premise("Messages from <member> no longer reach <member>")
def is_cut(now, sender, receiver):
    return (sender, receiver) in now.world.cuts


@premise("link between <member> and <member> heals, but others stay down")
def only_this_link_works(now, one, other):
    return now.world.cuts and now.world.cuts.isdisjoint({(one, other), (other, one)})


@premise("partition separates <members> from <members>")
def are_separated(now, side, others):
    return all({(a, b), (b, a)} <= now.world.cuts for a in side for b in others)


@premise("<member> is out of contact with <members>, and a majority is <number> of <number>")
def lacks_a_majority(now, member, others, needed, size):
    raft = now.raft(member)
    if not raft or any(are_in_contact(now.world, member, other) for other in others):
        return False
    halves = (raft.configuration.voters, raft.configuration.outgoing)
    are_voters = any(len(half) == size and set(others) <= set(half) for half in halves)
    return are_voters and size - len(others) < needed == size // 2 + 1


# -- elections ------------------------------------------------------------------------------------


@premise("<member>(?:, which)? knows of no leader")
def knows_no_leader(now, member):
    return now.raft(member) and not now.raft(member).leader


@premise("<member> is the leader, so")
def leads(now, member):
    return any(leader.id == member for leader in now.leaders())


@premise("Without a leader there are no heartbeats")
def has_no_leader(now):
    return not now.leaders()


@premise("<member> leads the majority")
@premise("The majority still follows <member>")
def is_followed(now, leader):
    voters = now.raft(leader).configuration.voters
    followers = [raft for raft in now.rafts() if raft.leader == leader and raft.id in voters]
    return 2 * len(followers) > len(voters)


@premise("<member>'s log is empty")
@premise("<member>'s log ends with entry <number> from term <number>")
def log_ends(now, member, index=0, term=0):
    # A candidate's log may have grown since it asked for the vote.
    denials = [event for _, event in now.events if type(event).__name__ == "VoteRefused"]
    facts = [event.verdict.facts for event in denials if event.candidate == member]
    requested = [(one.candidate_last_index, one.candidate_last_term) for one in facts]
    return (index, term) in (now.log_end(member), *requested)


@premise("entry <number> from term <number>, but .* entry <number> from term <number>")
def is_behind(now, index, term, other_index, other_term):
    return (term, index) < (other_term, other_index)


@premise("<member> has voted for <word> in term <number>")
def has_voted(now, voter, whom, term):
    candidate = voter if whom == "itself" else int(whom[1:])
    raft = now.raft(voter)
    return raft and (raft.vote, raft.term) == (candidate, term)


@premise("<member> (?:would )?votes? for <member> in term <number>")
def grants_vote(now, voter, candidate, term):
    return now.has("VoteGranted", voter, candidate=candidate, term=term)


@premise("the vote is split")
def is_split(now):
    term = max(raft.term for raft in now.rafts())
    candidates = {raft.vote for raft in now.rafts() if raft.term == term and raft.vote}
    return len(candidates) > 1 and all(leader.term < term for leader in now.leaders())


@premise("<members> rejected <member>")
def have_rejected(now, voters, candidate):
    return all(now.had("VoteCounted", candidate, voter=one, granted=False) for one in voters)


@premise("<member> has a majority: the votes of <members>")
def is_elected_by(now, leader, voters):
    return now.has("BecameLeader", leader, voters=tuple(voters))


@premise("<member> first has to commit an entry of term <number>")
def has_not_committed(now, leader, term):
    raft = now.raft(leader)
    return raft and raft.term == term != raft.log.term_at(raft.log.commit_index)


@premise(r"reset the\selection timers? of <members>")
def have_election_timers(now, members):
    return all(now.raft(one) and now.raft(one).configuration.is_voter(one) for one in members)


@premise("from <member> reach <members>, whose replies are lost")
def cannot_reply(now, leader, members):
    return all(is_cut(now, member, leader) for member in members)


@premise("With CheckQuorum")
def checks_quorum(now):
    return any(raft.config.check_quorum for raft in now.rafts())


# -- the log and the disks ------------------------------------------------------------------------


@premise("has counted <members> for entry <number>, and needs <number> more")
@premise("has counted <members> for entry <number>, which is enough")
def has_counted(now, members, index, missing=0):
    for leader in now.leaders():
        configuration = leader.configuration
        progress = leader.role.progress
        voters = filter(configuration.is_voter, sorted(progress))
        counted = [voter for voter in voters if progress[voter].match_index >= index]
        size = max(len(configuration.voters), len(configuration.outgoing))
        if counted == members and missing == max(0, size // 2 + 1 - len(counted)):
            return True
    return False


@premise("A majority has .* on disk, so <member> commits")
def is_on_a_majority_of_disks(now, leader):
    if not now.has("EntryCommitted", leader):
        return False
    (index,) = {event.last for _, event in now.events if type(event).__name__ == "EntryCommitted"}
    if not now.raft(leader):
        return False
    voters = now.raft(leader).configuration.voters
    started = [voter for voter in voters if voter in now.world.member_ids]
    return 2 * sum(now.has_saved(voter, index) for voter in started) > len(voters)


@premise("<members> saves? .* to disk and acknowledge")
def have_honest_disks(now, members):
    return "lying" not in map(now.disk_fault, members)


@premise("Entry <number> is not on <member>'s disk")
def is_not_saved(now, index, member):
    return not now.has_saved(member, index)


@premise("only <number> disks? really saved .*\nEntry <number>")
def is_on_this_many_disks(now, copies, index):
    return copies <= sum(now.has_saved(member, index) for member in now.world.member_ids)


@premise("<member>'s disk (?:has lied|has saved nothing|now reports)")
def disk_lies(now, member):
    return member in now.liars


@premise("An fsync takes <word> ms on <members>")
def disks_are_slow(now, duration, members):
    return all(f"{min(now.world.machine(one).disk_ms):,}" == duration for one in members)


@premise("<member>'s disk is full")
def disk_is_full(now, member):
    return now.disk_fault(member) == "full"


@premise("never be lost|stays committed|That is safe|at most one leader.$|cannot make it vote")
def is_guaranteed(now):
    return now.is_sound()


@premise('The rule "<word>" is off')
def rule_is_off(now, name):
    return name in now.rules_off()


@premise("votes at most once per term")
def voting_rules_are_on(now):
    return not now.rules_off() & {"one-vote", "up-to-date", "vote-memory"}


@premise("only after (?:the )?sync|they wait for the sync")
def promises_wait(now):
    return "sync-before-reply" not in now.rules_off()


@premise("checks that a majority still follows")
def reads_are_confirmed(now):
    return "read-quorum" not in now.rules_off()


# -- messages that wait for a disk ----------------------------------------------------------------


def _has_sent(now, sender, name, **fields):
    return any(
        type(message).__name__ == name
        and message.sender == sender
        and all(getattr(message, field) == value for field, value in fields.items())
        for message in (*now.sent, *now.earlier_sent[-RECENT_MESSAGES:])
    )


@premise("<members> rejects? AppendEntries")
def have_sent_rejections(now, members):
    return all(_has_sent(now, member, "AppendEntriesReply", rejected=True) for member in members)


@premise("<members> rejects? <member>[:,]")
def have_sent_denials(now, voters, candidate):
    names = "RequestVoteReply", "RequestPreVoteReply"
    return all(
        any(_has_sent(now, voter, name, receiver=candidate, granted=False) for name in names)
        for voter in voters
    )


@premise("<member> (?:times out|is forced)[^.]* requests votes for term <number>")
def has_sent_vote_requests(now, candidate, term):
    is_alone = len(now.world.member_ids) == 1
    return is_alone or _has_sent(now, candidate, "RequestVote", term=term)


@premise("<members> (?:saves?|fsyncs?) [^.]* and acknowledges? (?:it|them)")
def have_sent_acknowledgments(now, members):
    return all(_has_sent(now, member, "AppendEntriesReply", rejected=False) for member in members)


@premise("<member>'s rejection waits for its disk")
@premise("<member> will reject [^.]* after an fsync")
@premise("<member> starts term [^.]* vote requests must wait for an fsync")
@premise("<member> has a majority, but cannot lead until its own vote")
@premise("<member>(?: receives an acknowledgment)?, but its own [^.]* waits for its disk")
def has_unsaved_promise(now, member):
    return now.waiting(member)


@premise("<member>, which holds it while its disk is busy")
def has_busy_disk(now, member):
    return now.has("ProposalHeld", member, reason="its disk is busy")


@premise("<member> acknowledges [^.]* again, so <member> commits")
def has_acknowledged_twice(now, follower, leader):
    commit_index = now.raft(leader).log.commit_index if now.raft(leader) else 0
    replies = [sent for sent in now.earlier_sent if type(sent).__name__ == "AppendEntriesReply"]
    own = [reply for reply in replies if reply.sender == follower and not reply.rejected]
    has_repeated = sum(reply.index >= commit_index for reply in own) > 1
    return now.has("EntryCommitted", leader) and has_repeated


@premise("reach(?:es)? <member>, but a majority takes <number>")
def lacks_votes(now, candidate, needed):
    votes = getattr(now.raft(candidate).role, "votes", {}) if now.raft(candidate) else {}
    voters = {candidate, *(voter for voter, is_granted in votes.items() if is_granted)}
    return now.has("VoteCounted", candidate) and len(voters) < needed


@premise("<member> receives an acknowledgment, but cannot commit [^:.]* yet\\.")
def lacks_copies(now, leader):
    """If its own fsync is all that is missing, the caption must say so."""
    raft = now.raft(leader)
    if not now.has("MatchAdvanced", leader) or raft not in now.leaders():
        return False
    (index, *_) = [event.match_index for _, event in now.events if hasattr(event, "match_index")]
    voters = raft.configuration.voters
    progress = raft.role.progress
    holders = [voter for voter in voters if voter == leader or progress[voter].match_index >= index]
    return 2 * len(holders) <= len(voters) or raft.log.term_at(index) != raft.term


@premise("the leader awaits acknowledgments")
def awaits_acknowledgments(now):
    return any(
        progress.match_index < leader.log.last_index
        for leader in now.leaders()
        for member, progress in leader.role.progress.items()
        if member != leader.id
    )


@premise("After the split vote")
def follows_split_vote(now):
    """Votes that are only late, on a slow link or a slow disk, are not a split."""
    started = [event for _, event in now.events if type(event).__name__ == "ElectionStarted"]
    term = started[0].term - 1 if started else 0
    elections = [
        (member, event) for member, event in now.earlier_events if hasattr(event, "needed")
    ]
    rivals = {
        member
        for member, event in elections
        if type(event).__name__ == "ElectionStarted" and event.term == term
    }
    return len(rivals) > 1


# -- membership -----------------------------------------------------------------------------------


@premise("<member> is a learner")
@premise(r"<member> restarts as a\slearner")
def is_learner(now, member):
    return any(member in raft.configuration.learners for raft in now.rafts())


@premise("<member> (?:receives an acknowledgment, but cannot commit|cannot commit it yet)")
def hears_from_a_voter(now, leader):
    voters = now.raft(leader).configuration.voters if now.raft(leader) else ()
    return any(now.has("MatchAdvanced", leader, member=voter) for voter in voters)


@premise("Entry <number> may still change which voters <member> counts")
def has_unapplied_change(now, index, member):
    raft = now.raft(member)
    if not raft or not raft.log.applied_index < index <= raft.log.last_index:
        return False
    return type(raft.log.entry(index).payload).__name__ == "ConfigChange"


@premise("<member> has not applied the latest change of voters")
def has_old_voters(now, member):
    own = now.raft(member)
    ahead = [raft for raft in now.rafts() if own and raft.log.applied_index > own.log.applied_index]
    return any(raft.configuration.voters != own.configuration.voters for raft in ahead)


@premise("For <member>, a majority is <number> of <members>")
def has_voters(now, member, needed, voters):
    raft = now.raft(member)
    return raft and list(raft.configuration.voters) == voters and needed == len(voters) // 2 + 1


@premise("<members> adopts? the new membership: <number> voter")
def have_this_many_voters(now, members, size):
    rafts = [now.raft(member) for member in members]
    return all(raft and len(raft.configuration.voters) == size for raft in rafts)


# -- the store ------------------------------------------------------------------------------------


@premise("The put of <word> has created revision <number>")
def has_put(now, key, revision):
    puts = now.responses("PutResponse")
    return (key.encode(), revision) in [(put.key, result.header.revision) for put, result in puts]


@premise("The deletion has created revision <number>")
def has_deleted(now, revision):
    results = [result for _, result in now.responses("DeleteRangeResponse")]
    return any(result.deleted and result.header.revision == revision for result in results)


@premise("comparison fails")
def took_else(now):
    return any(not result.succeeded for _, result in now.responses("TxnResponse"))


@premise("[Ee]very comparison holds|transaction succeeds")
def took_then(now):
    return any(result.succeeded for _, result in now.responses("TxnResponse"))


@premise("replaced or deleted at revision <number>")
@premise("history before revision <number>")
def is_compacted(now, revision):
    return any(store.keys.compact_revision == revision for store in _stores(now))


@premise("Lease <lease> has a TTL of <number> s")
@premise("lease <lease> starts again at <number> s")
def has_ttl(now, lease, ttl):
    found = [store.leases.by_id.get(lease) for store in _stores(now)]
    return ttl in [one.TTL for one in found if one]


@premise("attaches <word> to lease <lease>")
def is_attached(now, key, lease):
    puts = now.responses("PutResponse")
    return (key.encode(), lease) in [(put.key, put.lease) for put, _ in puts]


@premise("detaches <word> from lease <lease>")
def is_detached(now, key, lease):
    histories = [store.keys.history(key.encode()) for store in _stores(now)]
    had_it = any(record.kv.lease == lease for history in histories for record in history)
    return had_it and is_attached(now, key, 0)


@premise("has already ended lease <lease>")
@premise("Lease <lease> has expired, was revoked, or was never granted")
def is_missing(now, lease):
    for member in map(now.world.member, now.world.alive_ids):
        clock = member.v3.lease_clock
        if clock and lease in clock.expired(now_ns(member)):
            return True  # its revocation is not committed yet
    return any(store.leases.by_id.get(lease) is None for store in _stores(now))


@premise("No renewal of lease <lease> reached")
def has_expired(now, lease):
    return now.had("LeaseTimeUp", lease=lease)


@premise("A client has revoked lease <lease>")
def was_revoked(now, lease):
    sent = [getattr(record.request, "message", None) for record in now.world.clients.values()]
    return lease in [one.ID for one in sent if type(one).__name__ == "LeaseRevokeRequest"]


@premise("By <member>'s clock, lease <lease> expires")
def counts_down(now, leader, lease):
    if now.raft(leader) not in now.leaders():
        return False
    return now.world.member(leader).v3.store.leases.by_id.get(lease) is not None


def _stores(now):
    return [now.world.member(member).v3.store for member in now.world.alive_ids]
