"""The sentences for the conditions of Raft's rules, which Why and Code show in both editions."""

from collections.abc import Sequence

from learnetcd.util.text import join_with_and


def describe_vote(voted_for: str, term: int) -> str:
    """Whether a member's one vote in a term is still free."""
    if voted_for:
        return f"it already voted for {voted_for} in term {term}"
    return "it has not voted in this term"


def compare_logs(candidate: str, theirs: tuple[int, int], own: tuple[int, int]) -> str:
    """Compare a candidate's log with a voter's, given the term and the index at which each ends."""
    ends = [f"entry {index} of term {term}" if index else "empty" for term, index in (theirs, own)]
    if ends == ["empty", "empty"]:
        return "both logs are empty"
    state = "up to date" if theirs >= own else "behind"
    return f"{candidate}'s log is {state} ({' vs. '.join(ends)})"


def describe_previous_entry(index: int, *, is_there: bool) -> str:
    """Whether a follower has an entry at the index before the new ones."""
    if not index:
        return "the start of a log needs no previous entry"
    return f"its log reaches index {index}" if is_there else f"it does not have entry {index}"


def compare_previous_terms(index: int, own: int, theirs: int) -> str:
    """Whether that entry is the leader's."""
    if own == theirs:
        return f"entry {index} has term {own} in both logs"
    return f"its entry {index} has term {own}, not {theirs}"


def describe_conflict(index: int, own: int, theirs: int) -> str:
    """Why a follower overwrites an entry."""
    return f"its entry {index} has term {own}, but the leader's has term {theirs}"


def describe_holders(holders: Sequence[str]) -> str:
    """Whose copies of an entry a leader has counted."""
    return f"{join_with_and(holders) or 'no member'} {'have' if holders[1:] else 'has'} it"


def count_copies(holders: Sequence[str], needed: int, *, is_enough: bool) -> str:
    """Whether those are a quorum."""
    if is_enough:
        return f"{describe_holders(holders)} ({needed} needed)"
    return f"so far, {describe_holders(holders)} on disk ({needed} needed)"


def describe_entry_term(term: int, current_term: int) -> str:
    """Whether a leader may commit an entry by counting."""
    if term == current_term:
        return "it is from the current term"
    return f"it is from term {term}, not term {current_term}"
