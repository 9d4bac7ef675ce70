"""A protocol rule, expressed as a tuple of named clauses.

    GRANT_VOTE = Rule("grant a vote", ..., clauses=(FREE_TO_VOTE, LOG_IS_UP_TO_DATE))

    GRANT_VOTE.allows(facts)     # the decision: does every clause hold?
    GRANT_VOTE.verdict(facts)    # the explanation: why each clause does or does not hold
    GRANT_VOTE.without("log is up to date")   # a deliberately broken rule, for a lesson

`facts` is a small value containing only what the clauses examine. A rule can therefore evaluate
hypothetical states too: the *why not* feature changes one fact and evaluates the rule again.
"""

from collections.abc import Callable
from dataclasses import replace

from learnetcd.old_files.names import CLAUSES
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Clause[Facts]:
    """One condition of a rule, with an explanation for each outcome."""

    name: str
    """What must hold, in a few words: "log is up to date"."""

    holds: Callable[[Facts], bool]
    """The condition itself."""

    met: Callable[[Facts], str]
    """The explanation if it holds, without a period: "both logs are empty"."""

    unmet: Callable[[Facts], str]
    """The explanation if it does not hold, stating what was found and what was required."""


@fast_dataclass(frozen=True, slots=True)
class Verdict[Facts]:
    """The result of evaluating a rule on some facts, clause by clause."""

    rule: Rule[Facts]
    facts: Facts

    @property
    def allowed(self) -> bool:
        """The decision itself."""
        return self.rule.allows(self.facts)

    @property
    def unmet(self) -> tuple[Clause[Facts], ...]:
        """The clauses that do not hold, in evaluation order."""
        return tuple(clause for clause in self.rule.clauses if not clause.holds(self.facts))

    @property
    def evaluated(self) -> tuple[Clause[Facts], ...]:
        """The clauses up to the last that fails. Any after it had no part in the decision."""
        clauses = self.rule.clauses
        if unmet := self.unmet:
            return clauses[: clauses.index(unmet[-1]) + 1]
        return clauses

    def reasons(self) -> tuple[tuple[bool, str], ...]:
        """A (holds, explanation) pair for each clause."""
        reasons = []
        for clause in self.rule.clauses:
            if clause.holds(self.facts):
                reasons.append((True, clause.met(self.facts)))
            else:
                reasons.append((False, clause.unmet(self.facts)))
        return tuple(reasons)

    def because(self) -> str:
        """Explain the decision: the unmet clauses if it is a rejection, otherwise all of them."""
        sentences = "; ".join(text for held, text in self.reasons() if held == self.allowed)
        return sentences or "the rule is disabled"


@fast_dataclass(frozen=True, slots=True)
class Rule[Facts]:
    """A rule, which allows an action only if all of its clauses hold."""

    name: str
    """The action that it guards, as a verb phrase: "grant a vote"."""

    source: str
    """The code that evaluates it, as `module:qualified.name`."""

    citation: str
    """Where the rule comes from."""

    clauses: tuple[Clause[Facts], ...]

    def allows(self, facts: Facts) -> bool:
        """Whether every clause holds."""
        for clause in self.clauses:  # noqa: SIM110 (a loop is twice as fast as all() of a generator here)
            if not clause.holds(facts):
                return False
        return True

    def verdict(self, facts: Facts) -> Verdict[Facts]:
        """Pair the rule with the facts, so that its decision can be explained."""
        return Verdict(self, facts)

    def clause(self, name: str) -> Clause[Facts]:
        """Find a clause by its name."""
        current_name = CLAUSES.get(name, name)
        return next(clause for clause in self.clauses if clause.name == current_name)

    def without(self, *names: str) -> Rule[Facts]:
        """Return a deliberately broken copy of the rule that omits the named clauses."""
        omitted = {CLAUSES.get(name, name) for name in names}
        unknown = omitted - {clause.name for clause in self.clauses}
        assert not unknown, f"rule {self.name!r} has no clause {sorted(unknown)}"
        remaining = tuple(clause for clause in self.clauses if clause.name not in omitted)
        return replace(self, clauses=remaining)
