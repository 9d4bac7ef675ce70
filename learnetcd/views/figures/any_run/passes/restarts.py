"""Restarts: adds to the captions what a restarted member does not know yet.

    S2 restarts with its saved log. It then learns of term 2.
    S1 returns no value, which is stale: it misses put x=1. Its restart has erased what it knew to
    be committed.

A player shows both in the member's card. A figure has cards only at its start and at its end.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.sentence import Sentence
from learnetcd.views.figures.sequence.steps import Step, changes_in, sent_in

FORGOTTEN_COMMITS = " Its restart has erased what it knew to be committed."


def explain_restarts(steps: Sequence[Step], stale: frozenset[str]) -> Iterator[Step]:
    """Complete the captions that no author has written. `stale` has the IDs of stale responses."""
    highest_commits: dict[int, int] = {}
    for step in steps:
        beat = step.beat
        for member in beat.before.members:
            highest_commits[member.id] = max(highest_commits.get(member.id, 0), member.commit_index)
        addition = ""
        if beat.kind == "restart":
            addition = _later_term(beat)
        elif _answers_after_forgetting(beat, stale, highest_commits):
            addition = FORGOTTEN_COMMITS
        if addition and not (step.is_written or step.is_current):
            step = step._replace(beat=replace(beat, caption=Sentence(beat.caption, addition)))
        yield step


def _later_term(beat: Beat) -> str:
    """Whether the member has learned of the elections that it missed, by the end of its step."""
    changes = changes_in(beat)
    restarted = next((change.party for change in changes if change.kind == "started"), None)
    for change in changes:
        if (change.kind, change.party) == ("entered-term", restarted):
            return f" It then learns of term {change.object}."
    terms = {member.id: member.term for member in beat.after.members if member.up}
    latest = max(terms.values(), default=0)
    if any(id_ == restarted and 0 < term < latest for id_, term in terms.items()):
        return f" It has yet to learn of term {latest}."
    return ""


def _answers_after_forgetting(beat: Beat, stale: frozenset[str], highest: dict[int, int]) -> bool:
    responders = {sent.sender for sent in sent_in(beat) if sent.id in stale}
    members = (member for member in beat.after.members if member.id in responders)
    return any(member.commit_index < highest.get(member.id, 0) for member in members)
