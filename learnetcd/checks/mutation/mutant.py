"""Mutants: classic bugs, expressed as small edits to our own source.

    - return theirs >= (facts.last_term, facts.last_index)
    + return True                                           B03: a leader without committed entries

A check that never fails might be confirming correct code, or might be checking nothing. To find
out, we deliberately break one rule at a time and see whether a test, a scene or an invariant in a
random run detects it. A mutant that goes undetected *survives*, revealing a gap in the checks.

All of these bugs have occurred in real programs, and `known_from` cites one where we know of it.
Many are one-line changes. Our design rules out some bugs (votes are stored in a dictionary, so a
voter can't be counted twice), and in those cases the mutant adds the faulty code.

Each `old` string occurs exactly once in its module, so it also locates the edit.
"""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Edit:
    """A replacement of a piece of text in a module."""

    module: str
    """The module's name within `learnetcd`, such as `etcd.raft.election`."""
    old: str
    """The text to replace, which must occur exactly once in the module."""
    new: str

    def apply(self, source: str) -> str:
        """Return the module's source with the edit applied."""
        found = source.count(self.old)
        assert found == 1, f"{self.old!r} occurs {found} times in learnetcd.{self.module}, not once"
        return source.replace(self.old, self.new)

    def diff(self) -> str:
        """The change as a unified diff."""
        old = [f"- {line}" for line in self.old.splitlines()]
        new = [f"+ {line}" for line in self.new.splitlines()]
        return "\n".join([f"  learnetcd.{self.module}", *old, *new])


@dataclass(frozen=True, slots=True)
class Mutant:
    """A bug. Its `module`, `old` and `new` are those of its first `Edit`, usually its only one."""

    id: str
    name: str
    """Its name on the command line."""
    title: str
    """What the broken member does: "votes twice in a term"."""
    breaks: str
    """The property that it violates: a safety property, durability or progress."""
    module: str
    old: str
    new: str
    further_edits: tuple[Edit, ...] = ()
    hint: str = "any"
    """The kind of random run that detects it fastest: one of `swarm_plans.HINTS`, or `NO_RUN`."""
    known_from: str = ""
    """A program or an issue with this bug."""
    tests: tuple[str, ...] = ("tests/etcd/paper", "tests/etcd/raft", "tests/etcd/member")
    """The unit tests to run if random runs and scenes don't detect it."""

    @property
    def edits(self) -> tuple[Edit, ...]:
        """All of its edits, in order."""
        return (Edit(self.module, self.old, self.new), *self.further_edits)

    @property
    def modules(self) -> frozenset[str]:
        """The modules that it changes."""
        return frozenset(f"learnetcd.{edit.module}" for edit in self.edits)

    def diff(self) -> str:
        """All of its edits as a unified diff."""
        return "\n".join(edit.diff() for edit in self.edits)


NO_RUN = ""
"""The hint for a mutant that random runs can't detect, such as one that involves bit flips."""

# The violated properties. The first four are from Figure 3 of the Raft paper.
ELECTION_SAFETY = "election safety"
LOG_MATCHING = "log matching"
LEADER_COMPLETENESS = "leader completeness"
STATE_MACHINE_SAFETY = "state machine safety"
DURABILITY = "durability"
LINEARIZABILITY = "linearizability"
LIVENESS = "liveness"
WATCHES = "watch guarantees"
API_SEMANTICS = "API semantics"
"""Every response to a client is correct and complete."""
ACCESS_CONTROL = "access control"
"""A client can read and write only what its user has permission for."""
