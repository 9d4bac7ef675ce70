"""Single calls of a student's Raft method, for what its task requires beyond the lab's tests.

Those tests accept any design that is safe and makes progress. A voter that never resets its timer
is such a design, although it causes needless elections. Each check takes the student's `raft.py`,
and describes the first mistake or returns "". It sets up its calls for one of the `CALL_CHECKS`,
which can also check the calls in a cluster's run.
"""

from collections.abc import Callable
from itertools import product
from random import Random
from types import ModuleType
from typing import Any, TypeAlias

from learnetcd.util.text import join_with_and

Instance: TypeAlias = Any
"""An object of a class in the student's module."""
BoundMethod: TypeAlias = Callable[..., object]

TAKEN_BACK = "A commit is never taken back, because members may have applied the entry."
TERM = 3
LOG = (1, 1, 3, 3)
"""The terms of the entries that the member under test has."""


def check_vote(module: ModuleType) -> str:
    """Every request gets the right reply, and only a granted vote restarts the timer."""
    # A wrong reply comes first: it can stall every election, and no change to the timer cures that.
    timer_mistakes = []
    for voted_for, last_term, last_index in product(("", "S2", "S3"), (2, 3, 4), (3, 4, 5)):
        raft = new_raft(module)
        raft.load(module.HardState(5, voted_for))
        raft.election_elapsed = 1
        request = module.RequestVote(last_index, last_term)
        situation = _describe_vote(raft, "S2", request)
        if mistake := _check_vote_call(module, raft, raft.handle_vote_request, "S2", request):
            return mistake
        granted = raft.outbox[0].body.granted
        if granted and raft.election_elapsed:
            timer_mistakes.append(
                f"{situation} S1 grants its vote, but does not reset its election timer."
            )
        if not granted and not raft.election_elapsed:
            timer_mistakes.append(f"{situation} S1 denies its vote, but resets its election timer.")
    return timer_mistakes[0] if timer_mistakes else ""


def _check_vote_call(
    module: ModuleType, raft: Instance, method: BoundMethod, candidate: str, request: Instance
) -> str:
    situation = _describe_vote(raft, candidate, request)
    rule = _voting_rule(raft, request)
    voted_for = raft.voted_for
    last = raft.log.last
    is_up_to_date = (request.last_term, request.last_index) >= (last.term, last.index)
    granted = voted_for in ("", candidate) and is_up_to_date
    method(candidate, request)
    if problem := _check_reply(raft, candidate, module.RequestVoteReply(granted)):
        return f"{situation} {problem} {rule}"
    if granted and raft.outbox[0].body.granted is not True:
        return f"{situation} `step` counts only `granted=True`, not {raft.outbox[0].body}."
    if not granted and raft.voted_for != voted_for:
        return f"{situation} {raft.name} denies its vote, but changes `voted_for`."
    return ""


def _describe_vote(raft: Instance, candidate: str, request: Instance) -> str:
    last = raft.log.last
    log = f"ends with entry {last.index} of term {last.term}" if last.index else "is empty"
    return (
        f"{raft.name}'s `voted_for` is {raft.voted_for!r}, and its log {log}. "
        f"{candidate} sends {request}."
    )


def _voting_rule(raft: Instance, request: Instance) -> str:
    """State the rule that decides a request."""
    if raft.voted_for:
        return "A member votes for one candidate per term, and may repeat that vote (§5.2)."
    if (request.last_term, request.last_index) == (raft.log.last.term, raft.log.last.index):
        return "A member that has not voted yet accepts a log that equals its own (§5.4.1)."
    if request.last_term == raft.log.last.term:
        return "If the last terms are equal, the candidate's log must be at least as long (§5.4.1)."
    return "The log with the later last term is more up to date, whatever its length (§5.4.1)."


def check_commit(module: ModuleType) -> str:
    """The commit index reaches what a majority has, never decreases, and is announced."""
    cases = [each for peers in range(5) for each in product((0, 3, 4), repeat=peers)]
    for matches, before in product(cases, (0, 2, 3)):
        raft = new_raft(module, size=len(matches) + 1)
        raft.role = "leader"
        raft.match_index = dict(zip(raft.peers, matches, strict=True))
        raft.next_index = dict.fromkeys(raft.peers, len(LOG) + 1)
        raft.commit_index = before
        if mistake := _check_commit_call(module, raft, raft.advance_commit):
            return mistake
    return _check_removed_leader(module)


def _check_removed_leader(module: ModuleType) -> str:
    """Only here does `quorum` differ from a majority of the leader and its peers."""
    raft = new_raft(module, size=5)
    raft.set_voters(raft.peers)
    raft.role = "leader"
    raft.match_index = dict(zip(raft.peers, (len(LOG), len(LOG), 0, 0), strict=True))
    raft.next_index = dict.fromkeys(raft.peers, len(LOG) + 1)
    raft.advance_commit()
    if not raft.commit_index:
        return ""
    return (
        "S1 has been removed from the cluster (chapter 14), but leads for a moment. It commits "
        f"entry {raft.commit_index}, which only S2 and S3 of the four members have. That is no "
        f"majority. Use `self.quorum`, which is {raft.quorum} here, so that S1's log can't help."
    )


def _check_commit_call(_module: ModuleType, raft: Instance, method: BoundMethod) -> str:
    before = raft.commit_index
    last_index = raft.log.last.index
    expected = max(before, sorted([last_index, *raft.match_index.values()])[-raft.quorum])
    situation = (
        f"The quorum is {raft.quorum} of {len(raft.peers) + 1}. The leader's log ends with entry "
        f"{last_index}, its commit index is {before}, and `match_index` is {raft.match_index}."
    )
    method()
    if expected > before:
        if raft.log.term_at(expected) != raft.term:
            return ""  # chapter 5's method commits such an entry, and chapter 8's does not
        situation += f" Entry {expected} is from its own term."
    if raft.commit_index != expected:
        mistake = f"Expected commit index {expected}, but got {raft.commit_index}."
        return f"{situation} {mistake} {_explain_commit(raft, before, expected)}"
    told = [getattr(message.body, "commit_index", None) for message in raft.outbox]
    if expected > before and told.count(expected) < len(raft.peers):
        return f"{situation} It does not tell its followers the new commit index, {expected}."
    return ""


def _explain_commit(raft: Instance, before: int, expected: int) -> str:
    """Count the copies of the entry that decides. Not every miscount has a run that shows it."""
    if raft.commit_index < before:
        return TAKEN_BACK
    index = max(expected, raft.commit_index)
    logs = {raft.name: raft.log.last.index, **raft.match_index}
    holders = [name for name, last_index in logs.items() if last_index >= index]
    copies = f"Entry {index} is on {join_with_and(holders) or 'no member'}"
    if index == expected:
        return f"{copies}, a majority, so its client need not wait any longer."
    if 2 * len(holders) == len(logs):
        return f"{copies}, only half of the members. A majority is more than half."
    return f"{copies}, so the others could elect a leader that lacks it."


def check_append(module: ModuleType) -> str:
    """A late request removes nothing, and vouches only for the entries that it covers."""
    for leader_commit in 0, 1, 4:
        raft = new_raft(module)
        raft.leader = "S2"
        raft.commit_index = 1
        request = module.AppendEntries(1, LOG[0], raft.log.entries[1:2], leader_commit)
        if mistake := _check_append_call(module, raft, raft.handle_append, request):
            return mistake
    return ""


def _check_append_call(
    module: ModuleType, raft: Instance, method: BoundMethod, request: Instance
) -> str:
    log = raft.log
    last_index = log.last.index
    before = raft.commit_index
    previous = request.previous_index
    matches = log.term_at(previous) == request.previous_term
    is_known = all(entry in log.entries for entry in request.entries)
    covered = previous + len(request.entries)
    expected = max(before, min(request.commit_index, covered))
    situation = (
        f"{raft.name} has {_name_entries(log.entries)}, and commit index {before}. A request "
        f"carries {_name_entries(request.entries)}, and commit index {request.commit_index}."
    )
    method(request)
    if previous < before or not matches:
        return ""  # several replies are correct
    if is_known and log.last.index != last_index:
        return f"{situation} Nothing conflicts, but {raft.name} removes entries."
    if raft.commit_index != expected:
        reason = _explain_follower_commit(raft.commit_index, before, request.commit_index, covered)
        mistake = f"Expected commit index {expected}, but got {raft.commit_index}."
        return f"{situation} {mistake} {reason}"
    situation += f" It shows only that the logs match up to index {covered}."
    if problem := _check_reply(raft, raft.leader, module.AppendEntriesReply(True, covered)):
        return f"{situation} {problem}"
    return ""


def _explain_follower_commit(found: int, before: int, leader_commit: int, covered: int) -> str:
    if found < before:
        return TAKEN_BACK
    if found > leader_commit:
        return f"The leader has not said that entry {found} is committed."
    if found > covered:
        return f"The request shows only that the logs match up to index {covered}."
    return f"Entry {found + 1} is committed and matches the leader's, so it can be applied."


def check_compact(module: ModuleType) -> str:
    """A log keeps the entries after a snapshot, unless it disagrees with that snapshot."""
    own = [(2, 1), (3, 3), (4, 3)]
    from_a_leader = [(6, 3), (3, 2), (3, 4), (4, 4)]
    for start, (index, term) in product((0, 1), own + from_a_leader):
        log = new_raft(module).log
        log.snapshot = module.Snapshot(start, log.term_at(start), "")
        del log.entries[:start]
        snapshot = module.Snapshot(index, term, "the store")
        if mistake := _check_compact_call(module, log, log.compact, snapshot):
            return mistake
    return ""


def _check_compact_call(
    _module: ModuleType, log: Instance, method: BoundMethod, snapshot: Instance
) -> str:
    expected = log.after(snapshot.index) if log.term_at(snapshot.index) == snapshot.term else []
    contents = _name_entries(log.entries)
    if log.snapshot.index:
        contents = f"an earlier snapshot and {contents}"
    if log.entries:
        contents += f", with the terms {[entry.term for entry in log.entries]}"
    situation = (
        f"The log has {contents}. "
        f"The new snapshot ends with entry {snapshot.index} of term {snapshot.term}."
    )
    method(snapshot)
    if log.snapshot != snapshot:
        return f"{situation} Expected that in `self.snapshot`, but found {log.snapshot}."
    if not isinstance(log.entries, list):
        return f"{situation} Expected a list in `self.entries`, but found {log.entries!r}."
    if log.entries != expected:
        kept = _name_entries(log.entries)
        return f"{situation} Expected it to keep {_name_entries(expected)}, but it keeps {kept}."
    return ""


CALL_CHECKS: dict[str, Callable[..., str]] = {
    "handle_vote_request": _check_vote_call,
    "advance_commit": _check_commit_call,
    "handle_append": _check_append_call,
    "compact": _check_compact_call,
}
"""Each takes the module, an object, its method and the arguments, and makes that call once."""


def _name_entries(entries: list[Any]) -> str:
    if not entries:
        return "no entries"
    noun = "entry" if len(entries) == 1 else "entries"
    return f"{noun} {', '.join(str(entry.index) for entry in entries)}"


def new_raft(module: ModuleType, size: int = 3) -> Instance:
    """S1 as a follower in `TERM`, with the entries of `LOG`."""
    peers = [f"S{number}" for number in range(2, size + 1)]
    entries = [module.Entry(index, term, f"x={index}") for index, term in enumerate(LOG, 1)]
    return module.Raft("S1", peers, [module.HardState(TERM, ""), *entries], Random(1))


def _check_reply(raft: Instance, receiver: str, expected: object) -> str:
    replies = [message.body for message in raft.outbox if message.receiver == receiver]
    if replies == [expected]:
        return ""
    return f"Expected the reply {expected}, but got {' and '.join(map(str, replies)) or 'none'}."
