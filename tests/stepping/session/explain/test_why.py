"""Why, and why not: the answers are those of the rules, and turn when their clauses turn."""

from dataclasses import replace

import pytest

from learnetcd import Cluster
from learnetcd.errors import UserError
from learnetcd.etcd.raft.messages import AppendEntriesReply, RequestVote
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing.elections import VoteGranted, VoteRefused
from learnetcd.stepping.session.session import Session, StepSize, Subject
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage import Stage

STATES = 200


def sentences(explanation) -> list[str]:
    return [f"{symbol} {sentence}" for symbol, sentence, _ in explanation.lines]


# --- entries -------------------------------------------------------------------------------


def test_an_entry_only_on_the_leader_needs_one_more_acknowledgment(elected: Session):
    elected.put(1, "z", "4")
    found = elected.why_not(Subject.entry(1, 1))
    assert found.title == "z=4 is not committed."
    assert sentences(found) == [
        "- so far, S1 has it on disk (2 needed)",
        "+ it is from the current term",
        "  S2 or S3 must acknowledge it",
        "  S2: the AppendEntries that carries it is in flight",
        "  S3: the AppendEntries that carries it is in flight",
    ]
    assert found.needs == (2, 3)
    assert found.lines[0][2] == "Raft §5.3, §5.4.2; Figure 2, rules for leaders"


def test_why_not_names_cut_links_and_crashed_members(elected: Session):
    elected.cut("1|23")
    elected.put(1, "z", "4")
    elected.advance(50)
    assert "  S3: the link is cut" in sentences(elected.why_not(Subject.entry(1, 1)))
    elected.heal()
    elected.crash(2)
    assert "  S2: it is down" in sentences(elected.why_not(Subject.entry(1, 1)))


def test_why_not_explains_that_a_follower_has_not_learned_of_the_commit(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("S1 committed 1")
    found = elected.why_not(Subject.entry(2, 1))
    assert found.title == "x=1 is committed, but S2 does not know that yet."
    assert sentences(found) == [
        "+ the leader, S1, has committed it",
        "- S2 has not learned that yet",
        "  S1's messages will carry commit index 1",
    ]


def test_why_an_entry_is_committed(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("all applied 1")
    assert (
        elected.why(Subject.entry(1, 1)).title == "x=1 is committed on S1, so it can never be lost."
    )
    assert sentences(elected.why(Subject.entry(2, 1))) == [
        "+ S2 has learned that the commit index is 1",
        "+ it is applied, so S2's clients can see it",
    ]


def test_why_not_names_the_term_of_an_old_entry_on_a_majority():
    """Raft §5.4.2, Figure 8."""
    session = Session.open("fig8")
    script = "T1 n C1|23 Pb T3 n C1|2|3 Pc C12|3 n T1 n n"
    for token in script.split():
        if token[0] == "T":
            session.time_out(int(token[1]))
        elif token[0] == "C":
            session.cut(token[1:])
        elif token[0] == "P":
            session.put(1 if token[1] == "b" else 3, token[1])
        else:
            session.forward(StepSize.CHANGE)
    session.set_rule("own-term", True)
    assert session.state_lines()[:2] == ("S1 L t3 v1 c0 [b@1]", "S2 F t3 v1 c0 [b@1]")
    found = session.why_not(Subject.entry(1, 1))
    assert sentences(found) == [
        "- it is from term 1, not term 3",
        "+ S1 and S2 have it (2 needed)",
        "  write to S1: committing a new entry also commits this one",
    ]
    assert session.why_not(Subject.entry(3, 1)).title == "c is not committed."


def test_an_entry_that_conflicts_will_be_removed():
    session = Session.open("cut-leader")
    session.cut("1|23")
    session.put(1, "x", "A")
    session.run_until("S2 leads or S3 leads")
    leader = 2 if session.view().members[1].role == "leader" else 3
    session.put(leader, "x", "B")
    session.run_until(f"S{leader} committed 2")
    assert session.why_not(Subject.entry(1, 2)).finding == "ruled out"
    session.heal()
    session.run_until("S1 is follower")
    session.crash(1)
    assert session.why_not(Subject.entry(1, 2)).title == (
        "x=A is not committed, and will be overwritten."
    )
    session.restart(1)
    assert sentences(session.why_not(Subject.entry(1, 2))) == [
        "- x=B@2 is committed at that index",
        "  S1 keeps it until a later leader's entries arrive",
    ]


def test_why_not_explains_a_missing_entry(elected: Session):
    assert elected.why_not(Subject.entry(1, 5)).title == "S1 has no entry 5: its log ends at 0."
    elected.put(1, "x", "1")
    assert sentences(elected.why_not(Subject.entry(3, 1))) == [
        "  S3: the AppendEntries that carries it is in flight"
    ]


# --- the clauses are the decision ------------------------------------------------------------

MAKE_TRUE = {
    "a quorum has stored it": lambda facts: replace(facts, quorum_index=facts.index),
    "entry is from the current term": lambda f: replace(f, entry_term=f.current_term),
    "one vote per term": lambda facts: replace(facts, vote=0, leader=0),
    "candidate's log is up to date": lambda facts: replace(
        facts, candidate_last_index=facts.last_index, candidate_last_term=facts.last_term
    ),
}


def allowed_after_fixing_all_but(verdict, left_out: str | None) -> bool:
    """Make all unmet clauses true but one, and ask again."""
    facts = verdict.facts
    for clause in verdict.unmet:
        if clause.name != left_out:
            facts = MAKE_TRUE[clause.name](facts)
    return verdict.rule.allows(facts)


def test_why_not_names_exactly_the_clauses_that_block_the_outcome(make_random_session):
    """On 200 random states: entries that wait, and votes that are not given."""
    counts = {"entry": 0, "vote": 0}
    for seed in range(STATES):
        session = make_random_session(seed, 8 + seed % 16)
        world = session._world
        for member in world.alive_ids:
            raft = world.member(member).raft
            for index in range(raft.log.commit_index + 1, raft.log.last_index + 1):
                check_an_entry(session, world, member, index)
                counts["entry"] += 1
            for candidate in world.alive_ids:
                if candidate != member:
                    check_a_vote(session, world, member, candidate)
                    counts["vote"] += 1
    assert counts["entry"] > 50
    assert counts["vote"] > 300


def check_an_entry(session: Session, world: World, member: int, index: int) -> None:
    found = session.why_not(Subject.entry(member, index))
    assert found.title
    if found.verdict is None:
        return
    assert not found.verdict.allowed
    assert allowed_after_fixing_all_but(found.verdict, None)
    for clause in found.verdict.unmet:
        assert not allowed_after_fixing_all_but(found.verdict, clause.name)
    if isinstance(world.member(member).raft.role, Leader):
        check_that_the_named_members_commit_it(world, member, index, found)


def check_that_the_named_members_commit_it(world: World, member: int, index: int, found) -> None:
    """Let those members acknowledge it, and it is committed, unless its term is in the way."""
    leader = world.member(member).fork(lambda member, event: None).raft
    facts = found.verdict.facts
    enough = found.needs[: max(0, facts.needed - len(facts.copies))]
    for voter in enough:
        assert leader.log.commit_index < index
        leader.step(AppendEntriesReply(voter, member, leader.term, index))
    old_term = facts.entry_term != facts.current_term
    assert (leader.log.commit_index >= index) != old_term
    if old_term:
        leader.propose(b"")
        for voter in leader.configuration.voters:
            leader.step(AppendEntriesReply(voter, member, leader.term, leader.log.last_index))
        assert leader.log.commit_index >= index


def check_a_vote(session: Session, world: World, voter: int, candidate: int) -> None:
    """The answer about a vote is the one that the voter gives when it is asked."""
    found = session.why_not(Subject.vote(voter, candidate))
    candidate_raft, events = world.member(candidate).raft, []
    is_candidate = type(candidate_raft.role).__name__ == "Candidate"
    term = candidate_raft.term if is_candidate else candidate_raft.term + 1
    log = candidate_raft.log
    voter_raft = world.member(voter).fork(lambda member, event: events.append(event)).raft
    voter_raft.step(RequestVote(candidate, voter, term, log.last_index, log.last_term))
    granted = any(isinstance(event, VoteGranted) for event in events)
    rejected = any(isinstance(event, VoteRefused) for event in events)
    if found.verdict is None:
        assert not granted
        assert not rejected
        return
    assert found.verdict.allowed == granted
    assert found.title.startswith(f"S{voter} would vote" if granted else f"S{voter} does not vote")
    if rejected:
        assert allowed_after_fixing_all_but(found.verdict, None)
        for clause in found.verdict.unmet:
            assert not allowed_after_fixing_all_but(found.verdict, clause.name)


# --- votes, roles, terms -----------------------------------------------------------------------


def test_why_a_member_is_the_leader():
    session = Session.open("first-leader")
    session.run_until("S2 leads")
    found = session.why(Subject.role(2))
    assert found.title == "S2 is the leader of term 1."
    assert sentences(found) == ["+ S1 and S2 voted for it in term 1 (2 needed)"]


def test_why_a_candidate_does_not_lead_yet():
    session = Session.open("split")
    session.forward(StepSize.CHANGE)
    found = session.why_not(Subject.role(1))
    assert found.title == "S1 is not the leader yet: it has 1 vote in term 1, and a majority is 2."
    assert sentences(found) == [
        "  S2 has not responded yet",
        "  S3 has not responded yet",
        "+ it voted for itself",
    ]


def test_why_a_vote_was_rejected():
    session = Session.open("lost-vote")
    session.time_out(1)
    session.run_until("S1 leads")
    session.time_out(3)
    found = session.why_not(Subject.vote(2, 3))
    assert found.title == "S2 does not vote for S3 in term 1."
    assert sentences(found)[0] == "- it already voted for S1 in term 1"
    assert session.why_not(Subject.vote(2)).title == found.title
    assert session.why(Subject.vote(2)).title == "S2 voted for S1 in term 1."


def test_why_a_term_had_no_leader():
    session = Session.open("split")
    session.run_until("leader")
    found = session.why_not(Subject.term(1))
    assert found.title == "Term 1 had no leader: no candidate got 2 votes."
    assert sentences(found) == [f"- S{n} got 1 vote (its own)" for n in (1, 2, 3)]
    assert session.why(Subject.term(2)).title == "S3 was the leader of term 2."
    assert session.why(Subject.term(9)).title == "There is no term 9 yet: the highest is 2."


def test_why_explains_followers_and_crashed_members(elected: Session):
    assert elected.why(Subject.role(2)).title == "S2 follows S1, the leader of term 1."
    elected.crash(2)
    assert elected.why(Subject.role(2)).title.startswith("S2 is down")
    assert elected.why_not(Subject.vote(2, 3)).title.startswith(
        "S2 is down. Its disk has a vote for"
    )


def test_with_check_quorum_a_member_with_a_live_leader_ignores_candidates():
    session = Session.open(profile="etcd-3.3")
    session.time_out(1)
    session.run_until("S1 leads and quiet")
    session.run_until("all committed 1")
    found = session.why_not(Subject.vote(2, 3))
    assert "it ignores candidates" in sentences(found)[0]


def test_time_passes_for_a_follower_that_receives_nothing():
    session = Session.open(profile="etcd-3.3")
    for line in ("elect S1", "settle", "timer S2 19", "timer S3 19", "crash S1", "run 500 ms"):
        session.act(line)
    assert "heard from S1 5 ticks ago" in sentences(session.why(Subject.role(2)))[0]
    assert "heard from S1 5 ticks ago" in sentences(session.why_not(Subject.vote(2, 3)))[0]
    session.act("run 700 ms")
    assert session.why_not(Subject.vote(2, 3)).title.startswith("S2 would vote for S3")


def test_the_election_timer_counts_down_before_any_message_arrives():
    session = Session.open()
    session.act("timer S2 19")
    session.act("run 500 ms")
    assert "  its election timer expires in 14 ticks" in sentences(session.why(Subject.role(2)))


# --- causes ------------------------------------------------------------------------------------


def test_an_event_is_traced_back_to_the_timer_that_caused_it():
    session = Session.open("first-leader")
    session.run_until("S2 leads")
    step = session.view().step
    event = next(sentence for sentence in session.narration(step, step) if sentence.landmark)
    found = session.why(Subject.event(event.event_id))
    assert found.title == event.text
    lines = "\n".join(sentences(found))
    assert "S1 completes an fsync" in lines
    assert "S1 votes for S2 in term 1" in lines
    assert "its election timer expired" in lines


def test_why_explains_events_from_long_ago():
    session = Session.open(seed=2)
    session.run_until("time 20 s")
    early = session.narration(3, 3)[-1]
    for first in range(1, session.view().length, 300):
        session.narration(first, first + 250)
    assert session.why(Subject.event(early.event_id)).title == early.text
    with pytest.raises(UserError, match="did not happen"):
        session.why(Subject.event((1, 10**6, 1)))


def test_why_gives_a_messages_sender_and_effect():
    session = Session.open("first-leader")
    session.forward()
    found = session.why(Subject.message(2, 1, 1))
    assert found.title.endswith("of term 1 is on its way to S1.")
    assert sentences(found) == [
        "  It says that S2's log is empty.",
        "  If it arrives now, S1 will grant it.",
        "+ it has not voted in this term",
        "+ both logs are empty",
    ]
    session.cut("2>1")
    assert sentences(session.why(Subject.message(2, 1, 1)))[-1].startswith("- it will be lost")


def test_a_message_is_not_explained_by_another_of_the_same_step(elected: Session):
    elected.put(1, "z", "4")
    (packet,) = [packet for packet in elected.view().packets if packet.link == (1, 3)]
    found = elected.why(Subject.message(1, 3, packet.number))
    assert "S1 appends entry 1" in str(found.causes)
    assert "S2" not in str(found)


@pytest.mark.parametrize("scene", ["fig8", "snapshot", "pre-vote-stale-term"])
def test_a_message_is_rejected_exactly_if_its_last_condition_fails(scene):
    session = Stage.open(scene).session
    decisions = 0
    for step in range(session.view().length):
        session.seek(step)
        for packet in session.view().packets:
            lines = sentences(session.why(Subject.message(*packet.link, packet.number)))
            if lines[1].endswith(("will accept it.", "will grant it.", "will reject it.")):
                assert lines[-1].startswith("-") == lines[1].endswith("reject it."), lines
                decisions += 1
    assert decisions


def test_an_election_and_a_commit_are_explained_with_the_members_of_their_time():
    cluster = Cluster(3)
    cluster.put("x", "1")
    cluster.add_member()
    cluster.put("x", "2")
    assert "(2 needed at that time)" in str(cluster.why(cluster.leader))
    assert "(2 needed)" in str(cluster.why(cluster.leader, 2))
    assert "(3 needed)" in str(cluster.why(cluster.leader, 4))


def test_why_explains_a_message_at_a_held_gate():
    session = Session.open("first-leader")
    session.forward()
    session.hold_gate(1, "delivered")
    lines = sentences(session.why(Subject.message(2, 1, 1)))
    assert lines[-1].startswith("- it is waiting, because S1 is being held up")


def test_why_explains_when_a_timer_fires_and_what_resets_it(elected: Session):
    found = elected.why(Subject.timer(2))
    assert "will start an election in" in found.title
    assert any("resets the timer" in line for line in sentences(found))
    assert "next heartbeats" in elected.why(Subject.timer(1)).title


def test_why_warns_that_a_local_read_may_be_stale():
    session = Session.open("cut-leader")
    session.cut("1|23")
    session.run_until("S2 leads or S3 leads")
    leader = 2 if session.view().members[1].role == "leader" else 3
    session.put(leader, "x", "B")
    session.run_until(f"S{leader} applied x=B")
    request = session.get(1, "x")
    found = session.why(Subject.client(request))
    assert sentences(found)[:2] == [
        "+ it was served from S1's local store at etcd index 1",
        "- the result may be stale: S1 cannot tell if it is behind",
    ]
    assert found.lines[2] == (
        "~",
        "every member returns the latest value",
        "false: Raft §8",
    )
    assert session.view().clients[-1].truth == "stale: misses c2's put x=B"


def test_every_subject_has_an_explanation_in_every_state(make_random_session):
    for seed in range(10):
        session = make_random_session(seed, 16)
        view = session.view()
        subjects = [Subject.term(n) for n in range(4)]
        subjects += [Subject.client(client.id) for client in view.clients]
        subjects += [
            Subject.message(*packet.link, packet.number, packet.copy_number)
            for packet in view.packets
        ]
        subjects += [
            Subject.event(sentence.event_id)
            for sentence in session.narration(view.step - 5, view.step)
        ]
        for member in view.members:
            subjects += [Subject.role(member.id), Subject.vote(member.id)]
            subjects += [Subject.entry(member.id, n) for n in range(1, member.last_index + 2)]
            subjects += [Subject.timer(member.id)] if member.alive else []
        for subject in subjects:
            for explanation in (session.why(subject), session.why_not(subject)):
                assert explanation.title.endswith((".", "!"))
                assert all(symbol in "+-~ " and text for symbol, text, _ in explanation.lines)


def test_why_explains_a_candidates_vote_for_itself():
    session = Session.open("split")
    session.run_until("S3 leads")
    assert any(
        "a candidate votes for itself" in line for line in sentences(session.why(Subject.vote(3)))
    )
    assert any(
        "S1, S2 and S3 voted for it (2 needed)" in line
        for line in sentences(session.why(Subject.term(2)))
    )


def test_a_restarted_leader_has_voted_for_itself():
    cluster = Cluster(3)
    leader = cluster.wait_for_leader()
    leader.crash()
    leader.restart()
    assert "it voted for itself in term 1" in str(cluster.why(leader))
