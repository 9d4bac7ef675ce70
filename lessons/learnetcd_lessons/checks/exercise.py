"""Exercise: the kinds of exercises as values, which an author writes in a chapter's `exercises.py`.

    Code            write a function; its answers are compared with ours    grant_vote.py
    ClientProgram   write a client, which meets faults                      claim.py
    OwnMember       let the parts together run whole clusters               raft.py
    Extension       extend the tiny edition, which the harness then runs    pre_vote.py
    Commands        start real servers, which are then asked                three_members.txt
    Predict         predict a run, which is played after the answer         next_leader.txt
    MakeIt          make something happen, by any route                     split_vote.txt
    BreakIt         break an invariant while one rule is off                two_leaders.txt
    Quiz            choose; a wrong choice leads to a run that refutes it   quiz.txt

Longer texts are files, in a folder with the name of the exercise:

    split_vote/stub.txt       for acts: the head of the scene with which the learner begins
    split_vote/near.txt       for acts: the last hint, one act short of the goal
    grant_vote/stub.py        for code without a `part`: the function to write
    grant_vote/solution.py    shown after success
    grant_vote/second.py      another solution; its docstring compares the two
    grant_vote/right/*.py     more ways that must pass
    grant_vote/wrong/*.py     mistakes; the line `# gets: ...` has a part of what the check must say

**Authors write down no answer that can be computed.** Each option of a `Predict` is a condition.
The right option is the one that holds after the run.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, ClassVar

if TYPE_CHECKING:
    from learnetcd.session.student_code import StudentCode
    from learnetcd_lessons.checks.own_member import Fall
    from learnetcd_lessons.checks.run import Run
    from learnetcd_lessons.checks.servers import Servers
    from learnetcd_lessons.checks.verdict import ExerciseResult


@dataclass(frozen=True, slots=True)
class Hints:
    """Three hints; the learner gets the next one with each request."""

    question: str
    """A question that shows where to look."""
    rule: str
    """The rule of the paper or of etcd, with its citation."""
    near: str
    """Nearly the solution: the learner only has to write it down."""

    @property
    def levels(self) -> tuple[str, str, str]:
        """All three, in their order."""
        return self.question, self.rule, self.near


@dataclass(frozen=True, slots=True)
class Exercise:
    """The fields that all kinds have."""

    name: str
    """In lower case with underscores; its file and its folder have the same name."""
    title: str
    task: str
    """What to do, in a few sentences of Markdown."""
    hints: Hints


@dataclass(frozen=True, slots=True)
class Code(Exercise):
    """Write a function: a part of a member, or one that is checked by itself."""

    part: str = ""
    """The part of a member that the function replaces, as in `learnetcd exercise`, or ""."""
    without: tuple[str, ...] = ()
    """For a part: kinds of questions that a later chapter asks
    (`learnetcd.session.student_code.cases:LATER`)."""
    our_code: tuple[str, ...] = field(default=(), kw_only=True)
    """The symbols of our own code that answer it. Texts show them folded until it is solved."""
    check: Callable[[ModuleType], str] | None = None
    """Without a part: takes the learner's module and returns a sentence about its first mistake, or
    "". The sentence has the arguments and the answer, but not the right answer."""


@dataclass(frozen=True, slots=True)
class Weather:
    """A cluster for a client program, and the faults that it will meet."""

    name: str
    start: str
    """Acts before the program begins, with semicolons between them."""
    meanwhile: tuple[tuple[str, str], ...] = ()
    """What happens after the program has sent a request: (`write 1` or `request 3`, acts). In the
    acts, `{index}` is the latest etcd index."""
    setup: str = ""
    """Lines of a `Setup`, with semicolons between them."""
    balanced: bool = False
    """Whether each request goes to another member than the one before."""


@dataclass(frozen=True, slots=True)
class ClientProgram(Code):
    """Write a program that is a client of a cluster, while faults happen (`clients`)."""

    weathers: tuple[Weather, ...] = ()
    judge: Callable[[Run, object], str] | None = None
    """Takes the whole run and the program's result; returns a sentence about a mistake, or ""."""


@dataclass(frozen=True, slots=True)
class OwnMember(Code):
    """Let the learner's whole member work.

    All exercises of this kind have one file, `raft.py`, which `learnetcd lesson gather` makes of
    the parts. Their solution is made of those of the parts.
    """

    faces: Callable[[StudentCode], Fall | None] | None = None
    """Plays simulated clusters of such members; returns the first thing that goes wrong."""
    praise: str = ""
    """What the check says if nothing goes wrong, and what that does not prove."""
    serves: Callable[[Path], ExerciseResult] | None = None
    """Or starts real servers with the file."""


@dataclass(frozen=True, slots=True)
class Extension(Code):
    """Extend the tiny edition. Its `check` runs the learner's class in the harness, on trio."""

    subclass: str = ""
    """The name of the class that the learner writes."""


@dataclass(frozen=True, slots=True)
class Option:
    """One possible answer of a `Predict`."""

    text: str
    holds: str
    """A condition on the cluster at the end of the run; the option is right if it holds."""


@dataclass(frozen=True, slots=True)
class Round:
    """One question of a `Predict`: a cluster, the acts to come, and possible results."""

    question: str
    options: tuple[Option, ...]
    setup: str = ""
    """Lines of a `Setup`, with semicolons between them."""
    start: str = ""
    """Acts before the question, with semicolons between them."""
    then: str = "run until leader"
    """Acts after it."""


@dataclass(frozen=True, slots=True)
class Predict(Exercise):
    """Predict the end of some runs."""

    rounds: tuple[Round, ...]


@dataclass(frozen=True, slots=True)
class MakeIt(Exercise):
    """Make something happen. The run starts as in the stub, and every route to the goal counts."""

    goal: Callable[[Run], str]
    """Takes the whole run and returns a sentence about what is missing, or ""."""
    hidden_rule: ClassVar[str] = ""
    """All rules are as the stub says (`BreakIt`)."""


@dataclass(frozen=True, slots=True)
class Commands(Exercise):
    """Write commands for real servers and their files (`servers`)."""

    judge: Callable[[Servers], str]
    """Asks the running servers; returns a sentence about what is wrong, or ""."""
    before: str = ""
    """Commands that make the situation, before those of the learner."""
    spoil: Callable[[Path], None] | None = None
    """Damages files in the folder of the exercise, after `before`."""


@dataclass(frozen=True, slots=True)
class BreakIt(Exercise):
    """Break an invariant with one rule switched off."""

    twin: str
    """The only rule that may be off, by the name of its broken rule."""
    breaks: str
    """The invariant that must break, by its name."""
    most_acts: int
    """A run with more acts does not count."""
    unknown: bool = False
    """Whether the learner must find out which rule is off: neither the stub nor the screen names
    it, and any broken invariant counts."""

    @property
    def hidden_rule(self) -> str:
        """The rule that is off though no text says so, or ""."""
        return self.twin if self.unknown else ""


@dataclass(frozen=True, slots=True)
class Right:
    """The right answer of a quiz, and why it is right."""

    text: str
    because: str


@dataclass(frozen=True, slots=True)
class Wrong:
    """A wrong answer, the belief behind it, and a run that refutes it."""

    text: str
    belief: str
    """An id of `beliefs`: `M4`."""
    refuted_by: str
    """A scene, by its name: of the chapter, or of the library."""
    because: str
    """What the run shows."""


@dataclass(frozen=True, slots=True)
class Quiz:
    """A question with one right answer. The answers are shown in a random order."""

    name: str
    question: str
    options: tuple[Right | Wrong, ...]


@dataclass(frozen=True, slots=True)
class Statement:
    """What a reader can defend after the chapter."""

    text: str
    scene: str
    """A run that shows it: of the chapter, or of the library."""
