"""The answers about a cluster's logs, as sentences."""

from collections.abc import Iterator

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import join_member_names
from learnetcd.stepping.simulator.log_tables.impossibility import MORE_MEMBERS
from learnetcd.stepping.simulator.log_tables.model import format_entries, recency, supporters
from learnetcd.stepping.simulator.log_tables.outlook import EntryRange, Outlook
from learnetcd.stepping.simulator.log_tables.table import Table
from learnetcd.util.text import join_with_and


def describe_outlook(outlook: Outlook) -> list[str]:
    """Say who can win, what is safe, and what can be lost."""
    return [_describe_winners(outlook), *_describe_fates(outlook)]


def describe_candidate(outlook: Outlook, member: int) -> str:
    """Say whether a member's log lets it win an election."""
    voters = supporters(outlook.logs, member)
    if member in outlook.winners:
        return f"S{member}'s log can win an election: {join_member_names(voters)} can vote for it."
    ahead = [other for other in outlook.logs if other not in voters]
    verb = "is" if len(ahead) == 1 else "are"
    return (
        f"S{member}'s log cannot win an election: {join_member_names(ahead)} {verb} more up to "
        f"date, which leaves {len(voters)} of the {majority(len(outlook.logs))} votes needed."
    )


def describe_entry(entries: EntryRange) -> str:
    """Say whether an entry of this range can be lost."""
    if entries.fate == "safe":
        return "It cannot be lost: no member that lacks it can ever be elected."
    if entries.fate == "undecided":
        return "No run was found that loses it, but the logs alone do not prove that it is safe."
    if entries.is_doomed:
        return "It will never be committed: no member that has it can ever be elected."
    return f"It can still be lost {_loss_condition(entries.leaders)}."


def summarize_outlook(outlook: Outlook) -> list[str]:
    """Say briefly who can win now and what can be lost, for a picture that shows the details."""
    winners = join_member_names(outlook.running_winners) if outlook.running_winners else "none"
    condition = " without a restart" if outlook.down else ""
    election = f"Can win{condition}: {winners}. Voters compare last terms, then lengths."
    safe = [entries for entries in outlook.ranges if entries.fate == "safe"]
    lines = [election, _describe_safe_prefix(outlook, safe[-1]) if safe else "No entry is safe."]
    if at_risk := [entries for entries in outlook.ranges if entries.fate == "can be lost"]:
        example = max(at_risk, key=lambda entries: len(entries.holders))
        entry = f"S{example.holders[0]}'s entry {example.first}"
        if outlook.down and not set(example.leaders) <= set(outlook.running_winners):
            entry += " after a restart,"
        lines.append(f"Can be lost: for example, {entry} {_loss_condition(example.leaders)}.")
    return lines


def describe_assumptions(table: Table, hidden_terms: list[int]) -> str:
    """Say what the answers add to a table. The leaders of `hidden_terms` left no entry."""
    text = "A table does not say which of the safe entries are committed."
    if hidden_terms:
        terms = join_with_and(f"term {term}" for term in hidden_terms)
        text += f" These logs need a leader that left no entry, here in {terms}."
    if table.assumed:
        text += f" Term 1 is assumed for {format_entries(1, table.assumed)}."
    if len(table.rows) < 3:
        text += f" {MORE_MEMBERS}"
    return text


def _describe_winners(outlook: Outlook) -> str:
    by_voters: dict[tuple[int, ...], list[int]] = {}
    ranked = sorted(outlook.winners, key=lambda member: recency(outlook.logs[member]), reverse=True)
    for member in ranked:
        by_voters.setdefault(outlook.winners[member], []).append(member)
    parts = []
    for voters, winners in by_voters.items():
        votes = "votes from " + " ".join(f"S{voter}" for voter in voters)
        if len(voters) == len(outlook.logs):
            votes = "all votes"
        parts.append(f"{join_member_names(winners)} with {votes}")
    text = f"Can win: {'; '.join(parts)}."
    if losers := [member for member in outlook.logs if member not in outlook.winners]:
        text += f" Too far behind, by last term and then length: {join_member_names(losers)}."
    return text


def _describe_fates(outlook: Outlook) -> Iterator[str]:
    """Describe the entries that are safe, at risk, doomed and undecided, in that order."""
    safe = [entries for entries in outlook.ranges if entries.fate == "safe"]
    if safe:
        yield _describe_safe_prefix(outlook, safe[-1])
    yield from _describe_risks(outlook)
    if doomed := [entries for entries in outlook.ranges if entries.is_doomed]:
        listed = [text for _, text in _branches(outlook, doomed)]
        yield f"Never committed, whoever wins: {'; '.join(listed)}."
    for entries in outlook.ranges:
        if entries.fate == "undecided":
            indexes = format_entries(entries.first, entries.last)
            holders = join_member_names(entries.holders)
            yield f"Undecided: {indexes} on {holders}. Neither a loss nor a proof was found."
    if len(safe) == len(outlook.ranges):
        yield "No entry can be lost."


def _describe_safe_prefix(outlook: Outlook, last_safe: EntryRange) -> str:
    text = format_entries(1, last_safe.last)
    if len(last_safe.holders) != len(outlook.logs):
        text = f"S{last_safe.holders[0]}'s {text}"
    return f"Safe: {text}, which every future leader will have."


def _describe_risks(outlook: Outlook) -> Iterator[str]:
    """Describe the entries that can be lost, grouped by the leaders that would overwrite them."""
    at_risk = [
        entries
        for entries in outlook.ranges
        if entries.fate == "can be lost" and not entries.is_doomed
    ]
    by_leaders: dict[tuple[int, ...], list[str]] = {}
    for entries, text in _branches(outlook, at_risk):
        by_leaders.setdefault(entries.leaders, []).append(text)
    for leaders, listed in by_leaders.items():
        yield f"Can be lost {_loss_condition(leaders)}: {'; '.join(listed)}."


def _branches(outlook: Outlook, ranges: list[EntryRange]) -> Iterator[tuple[EntryRange, str]]:
    """Name the first of these ranges in each log, since the later ones are lost along with it."""
    covered: set[int] = set()
    for entries in ranges:
        if covered.isdisjoint(entries.holders):
            covered.update(entries.holders)
            text = format_entries(entries.first, entries.last)
            if any(len(outlook.logs[member]) > entries.last for member in entries.holders):
                text = f"entry {entries.first} and any later ones"
            yield entries, f"{text} on {join_member_names(entries.holders)}"


def _loss_condition(leaders: tuple[int, ...]) -> str:
    *earlier, last = leaders
    if not earlier:
        return f"if S{last} wins"
    repairers = join_member_names(dict.fromkeys(earlier))
    return f"if S{last} wins after a partial repair by {repairers}"
