"""Broken rules: Raft's safety rules with one clause removed, for lessons.

    rule own-term off        -> COMMIT without "entry is of the leader's own term"
                             -> sooner or later: state machine safety is violated

The best way to understand a rule is to see what happens without it. Each clause that protects
something can be disabled by name, from the list of rules in the TUI or with `rule NAME off` in a
scene. `learnetcd check model --broken NAME` then finds a run that goes wrong. Each broken rule
names the invariant that it can violate.

Left out: clauses whose absence no invariant can detect, such as leaving a joint configuration
before starting another change.
"""

from __future__ import annotations

from learnetcd.fast_dataclass import fast_dataclass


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

    def is_in_force(self, rules: object) -> bool:
        """Whether these `Rules` lack the clause."""
        return all(clause.name != self.clause for clause in getattr(rules, self.rule).clauses)


BROKEN_RULES = {
    rule.name: rule
    for rule in (
        BrokenRule(
            "one-vote",
            "grant_vote",
            "one vote a term",
            "A member votes for whoever asks: two candidates may both win a term.",
            "election safety",
        ),
        BrokenRule(
            "up-to-date",
            "grant_vote",
            "candidate's log is up to date",
            "A candidate without the committed entries may win and overwrite them.",
            "leader completeness",
        ),
        BrokenRule(
            "vote-memory",
            "remember_vote",
            "no vote is on the disk",
            "A restarted member votes again in a term in which it already voted.",
            "election safety",
        ),
        BrokenRule(
            "previous-entry",
            "accept_append",
            "previous entry has the same term",
            "Entries are stored after a different history.",
            "log matching",
        ),
        BrokenRule(
            "truncate-on-conflict",
            "truncate",
            "terms differ",
            "Every append removes what follows it: a late one removes acknowledged entries.",
            "durable log",
        ),
        BrokenRule(
            "sync-before-reply",
            "promise",
            "what it promises is durable",
            "Votes and acknowledgements leave before they are on disk: a crash breaks the promise.",
            "acknowledgements are durable",
        ),
        BrokenRule(
            "sync-before-counting",
            "count_self",
            "own copy is durable",
            "The leader counts its own copy before it is on disk.",
            "committed is durable",
        ),
        BrokenRule(
            "own-term",
            "commit",
            "entry is of the leader's own term",
            "An entry of an older term is committed by counting, and may still be overwritten.",
            "state machine safety",
        ),
        BrokenRule(
            "one-change",
            "start_change",
            "one change at a time",
            "Two changes of members are under way: two majorities need not overlap.",
            "one change at a time",
        ),
        BrokenRule(
            "own-entry-before-read",
            "serve_read",
            "an entry of the own term is committed",
            "A new leader answers reads before it knows what is committed.",
            "fresh reads",
        ),
        BrokenRule(
            "read-quorum",
            "serve_read",
            "a quorum confirmed that it leads",
            "A leader that was deposed without knowing it answers reads.",
            "fresh reads",
        ),
        BrokenRule(
            "leaders-clock",
            "let_expire",
            "an entry says the time",
            "Each member removes keys by its own clock: one has a key that is gone at another.",
            "same content",
        ),
        BrokenRule(
            "torn-tail",
            "read_record",
            "its checksum is right",
            "A record that a crash tore passes for whole: with zeros for what is missing.",
            "log matching",
        ),
    )
}
"""Every rule, by the name that a reader types."""
