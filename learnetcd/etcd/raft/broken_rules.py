"""Broken rules: Raft's safety rules with one clause removed, for lessons.

    rule own-term off        -> COMMIT without "entry is from the current term"
                             -> sooner or later: state machine safety is violated

The best way to understand a rule is to see what happens without it. Each clause that protects
something can be disabled by name, from the list of rules in the TUI or with `rule NAME off` in a
scene. `learnetcd check model --broken NAME` then finds a run that goes wrong. Each broken rule
names the invariant that it can violate.

Left out: clauses whose absence no invariant can detect, such as leaving a joint configuration
before starting another change.
"""

from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class BrokenRule:
    """A rule with one of its clauses removed."""

    name: str
    """The name that the user types, such as "vote-memory"."""
    rule: str
    """The name of the affected field of `Rules`."""
    clause: str
    sentence: str
    """What goes wrong without the clause."""
    breaks: str
    """The invariant that a run can then violate."""

    def is_active(self, rules: object) -> bool:
        """Whether these `Rules` lack the clause."""
        return all(clause.name != self.clause for clause in getattr(rules, self.rule).clauses)


BROKEN_RULES = {
    rule.name: rule
    for rule in (
        BrokenRule(
            "one-vote",
            "grant_vote",
            "one vote per term",
            "A member votes for every candidate, so two can win the same term.",
            "election safety",
        ),
        BrokenRule(
            "up-to-date",
            "grant_vote",
            "candidate's log is up to date",
            "A candidate that lacks committed entries can win and overwrite them.",
            "leader completeness",
        ),
        BrokenRule(
            "vote-memory",
            "remember_vote",
            "no vote is on disk",
            "A restarted member votes again in a term in which it already voted.",
            "election safety",
        ),
        BrokenRule(
            "previous-entry",
            "accept_append",
            "previous entry has the same term",
            "A follower appends entries even if its log differs before them.",
            "log matching",
        ),
        BrokenRule(
            "truncate-on-conflict",
            "truncate",
            "terms differ",
            "Every AppendEntries truncates the log, so a late one removes acknowledged entries.",
            "durable log",
        ),
        BrokenRule(
            "sync-before-reply",
            "promise",
            "promised state is durable",
            "Votes and acknowledgments are sent before the fsync, so a crash can undo them.",
            "acknowledgements are durable",
        ),
        BrokenRule(
            "sync-before-counting",
            "count_self",
            "leader's copy is durable",
            "The leader counts its own copy before it is on disk.",
            "committed is durable",
        ),
        BrokenRule(
            "own-term",
            "commit",
            "entry is from the current term",
            "An entry from an old term is committed by counting replicas, but can still be lost.",
            "state machine safety",
        ),
        BrokenRule(
            "one-change",
            "start_change",
            "one change at a time",
            "Membership changes can overlap, so two majorities may have no member in common.",
            "one change at a time",
        ),
        BrokenRule(
            "own-entry-before-read",
            "serve_read",
            "an entry from the current term is committed",
            "A new leader serves reads before it knows what is committed.",
            "fresh reads",
        ),
        BrokenRule(
            "read-quorum",
            "serve_read",
            "a quorum confirmed its leadership",
            "A leader serves reads without checking whether it has been replaced.",
            "fresh reads",
        ),
        BrokenRule(
            "leaders-clock",
            "let_expire",
            "the time comes from the log",
            "Each member expires keys by its own clock, so the stores diverge.",
            "same content",
        ),
        BrokenRule(
            "torn-tail",
            "read_record",
            "checksum matches",
            "A torn WAL record is accepted as complete, with zeros in place of the lost data.",
            "log matching",
        ),
        BrokenRule(
            "save-index",
            "commit_backend",
            "the index covers the data",
            "A backend commit saves no consistent index, so a restart applies entries twice.",
            "same content",
        ),
        BrokenRule(
            "index-with-data",
            "commit_backend",
            "the data covers the index",
            "A backend commit can save an entry's index without its data, so a restart skips it.",
            "same content",
        ),
    )
}
"""Every rule, by the name that a reader types."""
