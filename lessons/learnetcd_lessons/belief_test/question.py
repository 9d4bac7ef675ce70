"""A test question, in one form for before the course and one for after it.

    Question("a_plain_read", "M1", before=BeliefRound(...), after=BeliefRound(...))

Each option is a condition, and the correct one is the one that holds after the run. A wrong option
names the misconception that leads to it. The two forms use different clusters, so that the second
cannot be answered from memory.

Saved answers refer to an option by its position, so never reorder or remove options.
"""

from dataclasses import dataclass

from learnetcd_lessons.checks.exercise import Option, Round, with_course_defaults


@dataclass(frozen=True, slots=True)
class BeliefOption(Option):
    """One possible answer."""

    belief: str = ""
    """The ID of the misconception that leads to it, such as `M4`."""


@dataclass(frozen=True, slots=True)
class BeliefRound(Round):
    """A round whose options name misconceptions."""

    options: tuple[BeliefOption, ...]

    def __post_init__(self) -> None:
        """Use the v3 API, unless the setup says `api v2`."""
        object.__setattr__(self, "setup", with_course_defaults(self.setup))


@dataclass(frozen=True, slots=True)
class Question:
    """One question of the test, in two forms."""

    name: str
    """The stable ID under which answers are saved."""
    belief: str
    """The misconception that it targets. A wrong answer may reveal a different one."""
    before: BeliefRound
    after: BeliefRound
