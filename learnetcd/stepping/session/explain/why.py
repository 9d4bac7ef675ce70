"""Why and why not: explanations based on the rules that applied and the steps that led there.

    why_not(entry 4 at S1)    the clauses of COMMIT, applied to S1's present state
    why(S2 leads)             the votes that it counted
    why_not(vote of S2)       the clauses of GRANT_VOTE, applied as if the candidate asked now
    why(a sentence)           the step that caused it, the cause of that step ...

An explanation runs the same code that the member uses to decide, so it cannot contradict the
member's behavior. A rule is a tuple of clauses (`etcd/raft/rules.py`), and `collect_commit_facts`
and `vote_facts` gather its inputs. Where a member's knowledge differs from `ground_truth`, the
explanation gives both.

This module only dispatches each question:

    commits      whether an entry is present, committed and applied, and what is missing
    votes        votes, roles and terms
    causes       narration sentences, timers and clients
    messages     messages in flight
    waits        what a pending request needs
    v3_causes    responses to v3 clients, revisions and leases
"""

from learnetcd.errors import UserError
from learnetcd.stepping.session.build_views.narration import TimelineNarrator
from learnetcd.stepping.session.explain import causes, commits, messages, v3_causes, votes
from learnetcd.stepping.session.explain.subjects import Explanation, Subject
from learnetcd.stepping.simulator.timeline import Timeline


def why(timeline: Timeline, narrator: TimelineNarrator, subject: Subject) -> Explanation:
    """Explain how the subject reached its current state."""
    world = timeline.world
    match subject.kind, subject.numbers:
        case "entry", (member, index):
            return commits.explain_entry(world, member, index, timeline)
        case "role", (member,):
            return votes.explain_role(world, narrator, member)
        case "vote", (voter, candidate):
            return votes.explain_vote(world, voter, candidate)
        case "term", (term,):
            return votes.explain_term(world, narrator, term)
        case "message", (sender, receiver, number, copy):
            return messages.explain_message(world, narrator, (sender, receiver, number, copy))
        case "timer", (member,):
            return causes.explain_timer(world, narrator, member)
        case "event", (member, number, ordinal):
            return causes.explain_event(timeline, narrator, (member, number, ordinal))
        case "client", (request_id,):
            return causes.explain_client(timeline, narrator, request_id)
        case "revision", (member, revision):
            return v3_causes.explain_revision(world, member, revision)
        case "lease", (member, lease_id):
            return v3_causes.explain_lease(world, member, lease_id)
        case _:
            raise UserError(f"There is no explanation for {subject.kind} {subject.numbers}.")


def why_not(timeline: Timeline, narrator: TimelineNarrator, subject: Subject) -> Explanation:
    """Explain why something has not happened, such as a commit, election, vote or response."""
    world = timeline.world
    match subject.kind, subject.numbers:
        case "entry", (member, index):
            return commits.explain_stalled_entry(world, member, index, timeline)
        case "role", (member,):
            return votes.explain_not_leader(world, narrator, member)
        case "vote", (voter, candidate):
            return votes.explain_withheld_vote(world, voter, candidate)
        case _:
            # For all other subjects, `why` and `why not` have the same answer.
            return why(timeline, narrator, subject)
