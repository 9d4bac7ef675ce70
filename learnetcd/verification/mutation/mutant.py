"""A mutant: a classic bug, as a small change of our own source.

    - return theirs >= (facts.last_term, facts.last_index)
    + return True                                           B03: a leader without committed entries

A check that never fails may be a good check of good code, or no check at all. So we break the code
on purpose, one rule at a time, and see whether a check notices: a test, a scene, or an invariant in
a random run. A mutant that no check notices *survives*, and shows a gap in the checks.

Real programs had all of these bugs; `known_from` names one where we know it. Many are one line. For
some bugs our structure has no line to remove (votes are a dictionary, so a voter can't be counted
twice); there the mutant adds the lines that make the mistake.

Each `old` text occurs exactly once in its module, so it also says where the change belongs.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Edit:
    """A replacement of a piece of text in a module."""

    module: str
    """Of `learnetcd`: `raft.election`."""
    old: str
    """Occurs exactly once there."""
    new: str

    def apply(self, source: str) -> str:
        """The module's source with the bug in it."""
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
    """A bug."""

    id: str
    name: str
    """Its name on the command line."""
    title: str
    """What the broken member does: "votes twice in a term"."""
    breaks: str
    """The property that it breaks: a safety property, durability, or progress."""
    edits: tuple[Edit, ...]
    hint: str = "any"
    """The kind of random runs that shows it soonest: of `swarm_plans.HINTS`, or `NO_RUN`."""
    known_from: str = ""
    """A program or an issue with this bug."""
    tests: tuple[str, ...] = ("tests/paper", "tests/core/raft", "tests/core/member")
    """The unit tests to run when random runs and scenes have not noticed it."""

    @property
    def modules(self) -> frozenset[str]:
        """The modules that it changes."""
        return frozenset(f"learnetcd.{edit.module}" for edit in self.edits)

    def diff(self) -> str:
        """All its changes."""
        return "\n".join(edit.diff() for edit in self.edits)


NO_RUN = ""
"""The hint of a mutant that no random run can show, such as one about flipped bits."""

# The broken properties. The first four are from Raft's Figure 3.
ELECTION_SAFETY = "election safety"
LOG_MATCHING = "log matching"
LEADER_COMPLETENESS = "leader completeness"
STATE_MACHINE_SAFETY = "state machine safety"
DURABILITY = "durability"
FRESH_READS = "fresh reads"
PROGRESS = "progress"
WATCHES = "watches"
SERVICE = "answers"
"""Each answer to a client is true and complete."""
PRIVACY = "privacy"
"""A client reads and writes only what its user may."""
