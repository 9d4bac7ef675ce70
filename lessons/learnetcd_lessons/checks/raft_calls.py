"""Single calls of a student's Raft method, for what its task requires beyond the lab's tests.

Those tests accept any design that is safe and makes progress. A voter that never resets its timer
is such a design, although it causes needless elections. Each check takes the student's `raft.py`,
and describes the first mistake or returns "".
"""

from __future__ import annotations

from itertools import product
from random import Random
from types import ModuleType
from typing import Any

TERM = 3
LOG = (1, 1, 3, 3)
"""The terms of the entries that the member under test has."""


def check_vote(module: ModuleType) -> str:
    """Every request gets the right reply, and only a granted vote restarts the timer."""
    # A wrong reply comes first: it can stall every election, and no change to the timer cures that.
    timer_mistakes = []
    for voted_for, last_term, last_index in product(("", "S2", "S3"), (2, 3, 4), (3, 4, 5)):
        raft = _new_raft(module)
        raft.load(module.HardState(5, voted_for))
        raft.election_elapsed = 1
        request = module.RequestVote(last_index, last_term)
        raft.handle_vote_request("S2", request)
        granted = voted_for != "S3" and (last_term, last_index) >= (LOG[-1], len(LOG))
        situation = (
            f"S1's `voted_for` is {voted_for!r}, and its log ends with entry {len(LOG)} of "
            f"term {LOG[-1]}. S2 sends {request}."
        )
        if problem := _check_reply(raft, module.RequestVoteReply(granted)):
            return f"{situation} {problem} {_voting_rule(voted_for, last_term)}"
        if granted and raft.outbox[0].body.granted is not True:
            return f"{situation} `step` counts only `granted=True`, not {raft.outbox[0].body}."
        if not granted and raft.voted_for != voted_for:
            return f"{situation} S1 denies its vote, but changes `voted_for`."
        if granted and raft.election_elapsed:
            timer_mistakes.append(
                f"{situation} S1 grants its vote, but does not reset its election timer."
            )
        if not granted and not raft.election_elapsed:
            timer_mistakes.append(f"{situation} S1 denies its vote, but resets its election timer.")
    return timer_mistakes[0] if timer_mistakes else ""


def _voting_rule(voted_for: str, last_term: int) -> str:
    """State the rule that decides a request."""
    if voted_for:
        return "A member votes for one candidate per term, and may repeat that vote (§5.2)."
    if last_term == LOG[-1]:
        return "If the last terms are equal, the candidate's log must be at least as long (§5.4.1)."
    return "The log with the later last term is more up to date, whatever its length (§5.4.1)."


def check_commit(module: ModuleType) -> str:
    """The commit index reaches what a majority has, never decreases, and is announced."""
    cases = [each for peers in range(5) for each in product((0, 3, 4), repeat=peers)]
    for matches, before in product(cases, (0, 2, 3)):
        raft = _new_raft(module, size=len(matches) + 1)
        raft.role = "leader"
        raft.match_index = dict(zip(raft.peers, matches, strict=True))
        raft.next_index = dict.fromkeys(raft.peers, len(LOG) + 1)
        raft.commit_index = before
        expected = max(before, sorted([len(LOG), *matches])[-raft.quorum])
        situation = (
            f"The quorum is {raft.quorum} of {len(matches) + 1}. The leader has {len(LOG)} "
            f"entries, the last two from its own term. Its commit index is {before}, and "
            f"`match_index` is {raft.match_index}."
        )
        raft.advance_commit()
        if raft.commit_index != expected:
            return f"{situation} Expected commit index {expected}, but got {raft.commit_index}."
        told = [message.body.commit_index for message in raft.outbox]
        if expected > before and told.count(expected) < len(matches):
            return f"{situation} It does not tell its followers the new commit index, {expected}."
    return ""


def check_append(module: ModuleType) -> str:
    """A late request removes nothing, and vouches only for the entries that it covers."""
    for leader_commit, expected in (0, 1), (1, 1), (4, 2):
        raft = _new_raft(module)
        raft.leader = "S2"
        raft.commit_index = 1
        request = module.AppendEntries(1, LOG[0], raft.log.entries[1:2], leader_commit)
        raft.handle_append(request)
        situation = (
            f"S1 has {len(LOG)} entries, and commit index 1. A request repeats entry 2, and "
            f"carries commit index {leader_commit}."
        )
        if raft.log.last.index != len(LOG):
            return f"{situation} Nothing conflicts, but S1 removes entries."
        situation += " It shows only that the logs match up to entry 2."
        if raft.commit_index != expected:
            return f"{situation} Expected commit index {expected}, but got {raft.commit_index}."
        if problem := _check_reply(raft, module.AppendEntriesReply(True, 2)):
            return f"{situation} {problem}"
    return ""


def check_compact(module: ModuleType) -> str:
    """A log keeps the entries after a snapshot, unless it disagrees with that snapshot."""
    own = [(2, 1), (3, 3), (4, 3)]
    from_a_leader = [(6, 3), (3, 2), (3, 4), (4, 4)]
    for start, (index, term) in product((0, 1), own + from_a_leader):
        log = _new_raft(module).log
        expected = log.entries[index:] if (index, term) in own else []
        log.snapshot = module.Snapshot(start, log.term_at(start), "")
        del log.entries[:start]
        earlier = "an earlier snapshot and " if start else ""
        situation = (
            f"A log has {earlier}{_name_entries(log.entries)}, with the terms {LOG[start:]}. "
            f"The new snapshot ends with entry {index} of term {term}."
        )
        snapshot = module.Snapshot(index, term, "the store")
        log.compact(snapshot)
        if log.snapshot != snapshot:
            return f"{situation} Expected that in `self.snapshot`, but found {log.snapshot}."
        if not isinstance(log.entries, list):
            return f"{situation} Expected a list in `self.entries`, but found {log.entries!r}."
        if log.entries != expected:
            kept = _name_entries(log.entries)
            return (
                f"{situation} Expected it to keep {_name_entries(expected)}, but it keeps {kept}."
            )
    return ""


def _name_entries(entries: list[Any]) -> str:
    if not entries:
        return "no entries"
    noun = "entry" if len(entries) == 1 else "entries"
    return f"{noun} {', '.join(str(entry.index) for entry in entries)}"


def _new_raft(module: ModuleType, size: int = 3) -> Any:  # noqa: ANN401 (a student's class)
    peers = [f"S{number}" for number in range(2, size + 1)]
    entries = [module.Entry(index, term, f"x={index}") for index, term in enumerate(LOG, 1)]
    return module.Raft("S1", peers, [module.HardState(TERM, ""), *entries], Random(1))


def _check_reply(raft: Any, expected: object) -> str:  # noqa: ANN401 (a student's class)
    replies = [message.body for message in raft.outbox if message.receiver == "S2"]
    if replies == [expected]:
        return ""
    return f"Expected the reply {expected}, but got {' and '.join(map(str, replies)) or 'none'}."
