"""The kinds of exercise, which an author instantiates in a chapter's `exercises.py`.

    Code            write a function that is compared with the reference    grant_vote.py
    Method          write a method of the tiny edition, for `my_etcd`       vote.py
    ClientProgram   write a client that tolerates faults                    claim.py
    OwnMember       run whole clusters on the combined parts                raft.py
    Extension       extend the tiny edition, which the harness then runs    pre_vote.py
    LabStage        write a stage of the tiny edition's Raft from scratch   mine/raft.py
    Commands        start real servers, which are then queried              three_members.txt
    Predict         predict a run, which is played after the answer         next_leader.txt
    MakeIt          make something happen, by any route                     split_vote.txt
    BreakIt         violate an invariant while one rule is off              two_leaders.txt
    Quiz            choose; a wrong choice leads to a run that refutes it   quiz.txt

Longer texts are stored as files in a folder named after the exercise:

    split_vote/stub.txt       for scenes: the scene header that the learner starts from
    split_vote/near.txt       for scenes: the last hint, one command short of the goal
    grant_vote/stub.py        for code without a `part`: the function to write
    grant_vote/solution.py    shown after success
    grant_vote/second.py      another solution; its docstring compares the two
    grant_vote/right/*.py     other solutions that must pass
    grant_vote/wrong/*.py     mistakes; a `# gets: ...` line quotes the expected feedback

**Authors never write down an answer that can be computed.** Each option of a `Predict` is a
condition, and the correct option is the one that holds after the run.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING, ClassVar

from learnetcd.util import platforms

if TYPE_CHECKING:
    from learnetcd.student_code import StudentCode
    from learnetcd_lessons.checks.client_programs.faults import RandomFaults, Schedule
    from learnetcd_lessons.checks.own_member import MemberFailure
    from learnetcd_lessons.checks.run import Run
    from learnetcd_lessons.checks.servers import Servers
    from learnetcd_lessons.checks.verdict import ExerciseResult

NOT_SHOWN = "nowhere"
"""The `shown_in` of an exercise that is kept only for the folders and assignments that have it."""


@dataclass(frozen=True, slots=True)
class Hints:
    """Three hints, revealed one at a time on request."""

    question: str
    """A question that shows where to look."""
    rule: str
    """The rule of the paper or of etcd, with its citation."""
    near_solution: str
    """Nearly the solution: the learner only has to write it down."""

    @property
    def levels(self) -> tuple[str, str, str]:
        """All three, in their order."""
        return self.question, self.rule, self.near_solution


@dataclass(frozen=True, slots=True)
class Exercise:
    """The fields that all kinds have."""

    name: str
    """In lower case with underscores; its file and its folder have the same name."""
    title: str
    task: str
    """What to do, in a few sentences of Markdown."""
    hints: Hints
    number: int = field(default=0, kw_only=True)
    """Its number in the chapter: 2 for exercise 3.2. Without one, an exercise keeps its number from
    the first edition, or else is numbered by its position in the text.
    """
    letter: str = field(default="", kw_only=True)
    """In a lettered chapter: its letter, if that must not follow from its place in the text."""
    known_as: str = field(default="", kw_only=True)
    """The name that readers see and type, if a released `name` also means something else."""
    optional: bool = field(default=False, kw_only=True)
    """Whether the chapter is complete without it."""
    required_on: str = field(default="", kw_only=True)
    """For an optional exercise: a path that requires it anyway, such as `operator`."""
    optional_on: str = field(default="", kw_only=True)
    """For a required exercise: a path that does without it, such as `operator`."""
    shown_in: str = field(default="", kw_only=True)
    """The chapter or tutorial that presents it, such as `17` or `wal`, if its own does not."""

    @property
    def public_name(self) -> str:
        """The name that readers see and type. No other exercise has it."""
        return self.known_as or self.name

    def is_optional_on(self, route: str) -> bool:
        """Whether a learner on this path can complete the chapter without it."""
        if self.required_on and self.required_on == route:
            return False
        if self.optional_on and self.optional_on == route:
            return True
        return self.optional


@dataclass(frozen=True, slots=True)
class Code(Exercise):
    """Write a function: a part of a member, or one that is checked by itself."""

    part: str = ""
    """The part of a member that the function replaces, as in `learnetcd exercise`, or ""."""
    deferred_cases: tuple[str, ...] = ()
    """For a part: the kinds of cases that are deferred to a later chapter
    (`learnetcd.student_code.cases:EXCLUDABLE_CASES`).
    """
    reference_symbols: tuple[str, ...] = field(default=(), kw_only=True)
    """The symbols of our own code for the same job, whose listings are folded."""
    check: Callable[[ModuleType], str] | None = None
    """For code without a part: takes the learner's module and describes its first mistake, or
    returns "". The message gives the input, the result and what was expected (`mismatch`).
    """


@dataclass(frozen=True, slots=True, kw_only=True)
class Method(Code):
    """Correct a naive method, which is tested in place of the tiny edition's (`grading.methods`).

    For Raft, `check` gets the resulting module after the lab's tests, to try what they leave open.
    Without a `solution.py`, the tiny edition's method is the solution.
    """

    class_name: str
    function: str
    succeeds: str = ""
    """The exercise of this chapter that earlier versions required instead. It still counts."""
    only_tests: tuple[str, ...] = ()
    """If a later chapter adds a rule to the method: the lab's tests that pass without that rule."""

    @property
    def module(self) -> str:
        """The module of the tiny edition that has the method, as a path without `.py`."""
        modules = {
            "Log": "raft",
            "Store": "v3/store",
            "Watcher": "v3/watch",
            "Reads": "v3/reads",
            "Clocks": "v3/leases",
        }
        return modules.get(self.class_name, self.class_name.lower())

    @property
    def is_v3(self) -> bool:
        """Whether it belongs to the v3 API, which only whole members run."""
        return self.module.startswith("v3/")

    @property
    def is_store(self) -> bool:
        """Whether it belongs to the v3 store or its watchers, which are tested without a member."""
        return self.class_name in ("Store", "Watcher")

    @property
    def qualified_name(self) -> str:
        """The method with its class: `Wal.recover`."""
        return f"{self.class_name}.{self.function}"

    @property
    def is_final(self) -> bool:
        """Whether a solution is safe in every run, so that it can become a part of `my_etcd`."""
        return not self.only_tests


@dataclass(frozen=True, slots=True)
class ClientScenario:
    """A scenario for a client program: a cluster, and the faults that occur in it."""

    name: str
    start: str
    """Semicolon-separated commands to run before the program starts."""
    scheduled_commands: tuple[tuple[str, str], ...] = ()
    """Commands to run after the program sends a request, as pairs of (`write 1` or `request 3`,
    commands). In the commands, `{index}` is the latest etcd index and `{revision}` the latest
    revision.
    """
    setup: str = ""
    """Semicolon-separated lines of a `Setup`."""
    balanced: bool = False
    """Whether each request goes to a different member from the previous one."""
    late_after: int = 0
    """If not 0, the first write times out, but commits after this many further responses."""
    faults: Schedule = ()
    """What happens just before a request, or to it (`client_programs.faults`)."""


@dataclass(frozen=True, slots=True)
class ClientProgram(Code):
    """Write a program that is a client of a cluster, while faults happen (`client_programs`)."""

    scenarios: tuple[ClientScenario, ...] = ()
    check_run: Callable[[Run, object], str] | None = None
    """Takes the whole run and the program's result; returns a sentence about a mistake, or ""."""
    play: Callable[[ClientScenario, Callable[..., object]], tuple[str, Run | None]] | None = field(
        default=None, kw_only=True
    )
    """Replaces `check_run` for a program with another client, such as the apiserver. It runs the
    program in one scenario, and returns the mistake and its run, or ("", None).
    """
    random_faults: RandomFaults | None = field(default=None, kw_only=True)
    """The faults that the task allows, for the seeded runs. With them, the program gets an `Etcd`
    (`etcd_client`), and without them the v2 `Client`.
    """
    explain: Callable[[Run], str] | None = field(default=None, kw_only=True)
    """Takes a failed run, even one in which the program was stopped; names the cause, or ""."""


@dataclass(frozen=True, slots=True)
class OwnMember(Code):
    """Run clusters of the learner's complete member.

    All exercises of this kind share one file, `raft.py`, which `learnetcd lesson assemble` builds
    from the parts. Their reference solution is likewise assembled from the parts' solutions.
    """

    run_simulation: Callable[[StudentCode], MemberFailure | None] | None = None
    """Runs simulated clusters of such members, and returns the first failure."""
    success_message: str = ""
    """The feedback on success, including what success does not prove."""
    run_servers: Callable[[Path], ExerciseResult] | None = None
    """An alternative to `run_simulation` that starts real servers with the file."""


@dataclass(frozen=True, slots=True)
class Extension(Code):
    """Extend the tiny edition. Its `check` runs the learner's class in the harness, on trio."""

    subclass: str = ""
    """The name of the class that the learner writes."""


@dataclass(frozen=True, slots=True)
class LabStage(Code):
    """A stage of the Raft lab. Its name selects the tests (`learnetcd.checks.raft_lab`).

    The stages that edit Raft share `mine/raft.py`, in a copy of the tiny edition. It starts as the
    chapter's `lab/stub.py`, and its reference solution is the tiny edition's own `raft.py`.
    """

    starts_servers: bool = False
    """Whether it runs real processes instead of simulated tests."""
    has_own_file: bool = False
    """Whether it has a file, a stub and a solution of its own, like other `Code`."""


def can_run_here(exercise: Exercise | None) -> bool:
    """Whether this platform can check an exercise. Real servers and their files need Unix."""
    match exercise:
        case Commands() | Extension() | LabStage(starts_servers=True):
            return platforms.IS_UNIX
        case Method(class_name="Wal" | "Member"):
            return platforms.IS_UNIX
        case OwnMember(run_servers=run_servers) if run_servers is not None:
            return platforms.IS_UNIX
        case _:
            return True


def is_full_edition_part(exercise: Exercise | None) -> bool:
    """Whether an exercise asks for a function of the full edition."""
    return isinstance(exercise, Code) and bool(exercise.part)


def edits_raft(exercise: Exercise | None) -> bool:
    """Whether an exercise's file is the lab's `mine/raft.py`."""
    return isinstance(exercise, LabStage) and not exercise.has_own_file


@dataclass(frozen=True, slots=True)
class Option:
    """One possible answer of a `Predict`."""

    text: str
    holds: str
    """A condition on the cluster at the end of the run; the option is right if it holds."""
    why: str = field(default="", kw_only=True)
    """Replaces the round's `why` for a learner who selects this option."""


@dataclass(frozen=True, slots=True)
class Round:
    """One question of a `Predict`: a cluster, the commands to run, and the possible outcomes."""

    question: str
    options: tuple[Option, ...]
    setup: str = ""
    """Semicolon-separated lines of a `Setup`. The course's own get `with_course_defaults`."""
    start: str = ""
    """Semicolon-separated commands to run before the question."""
    then: str = "run until leader"
    """The commands to run after the question."""
    why: str = field(default="", kw_only=True)
    """The reason for the correct answer, as a clause that follows "because"."""
    picture: str = field(default="raft", kw_only=True)
    """The picture that the question is about, as in a scene's header. The learner cannot switch."""
    outcome: str = field(default="", kw_only=True)
    """A caption that shows the whole replay as one step, if its last step would hide the answer."""
    decided_by: str = field(default="", kw_only=True)
    """The condition that ends the replay's closing wait. By default, the correct option's."""


def with_course_defaults(setup: str) -> str:
    """Add `api v3` to the setup of a round, unless it names an API."""
    return setup if "api v" in setup else f"{setup}; api v3".removeprefix("; ")


@dataclass(frozen=True, slots=True)
class Predict(Exercise):
    """Predict the end of some runs."""

    rounds: tuple[Round, ...]
    question: str = field(default="", kw_only=True)
    """What is asked in every round, if the rounds only describe their situations."""

    def question_of(self, number: int) -> str:
        """A round's whole question, for a view that shows it without the task."""
        return f"{self.rounds[number - 1].question} {self.question}".rstrip()


@dataclass(frozen=True, slots=True)
class MakeIt(Exercise):
    """Make something happen. The run starts as in the stub, and every route to the goal counts."""

    goal: Callable[[Run], str]
    """Takes the whole run and returns a sentence about what is missing, or ""."""
    hidden_rule: ClassVar[str] = ""
    """Always empty, because only a `BreakIt` can hide a disabled rule."""


@dataclass(frozen=True, slots=True)
class Commands(Exercise):
    """Write commands for real servers and their files (`servers`)."""

    check_servers: Callable[[Servers], str]
    """Queries the running servers, and returns a description of what is wrong, or ""."""
    before: str = ""
    """Setup commands that run before the learner's."""
    corrupt_files: Callable[[Path], None] | None = None
    """Corrupts files in the exercise's folder after `before` has run."""
    prepare: Callable[[Servers], None] | None = field(default=None, kw_only=True)
    """Causes the incident on the running servers, just before the learner's commands."""
    must_keep_quorum: bool = field(default=False, kw_only=True)
    """Whether it is a mistake to lose the quorum, even until the next command."""


@dataclass(frozen=True, slots=True)
class BreakIt(Exercise):
    """Violate an invariant with one rule disabled, using faults that a correct build survives."""

    disabled_rule: str
    """The name of the only rule that may be disabled."""
    invariant: str
    """The name of the invariant that must be violated."""
    max_commands: int
    """The maximum number of commands that a run may use."""
    is_rule_hidden: bool = False
    """Whether the learner must discover which rule is disabled. If so, neither the stub nor the TUI
    names it, and violating any invariant counts.
    """
    progress: Callable[[Run], str] | None = field(default=None, kw_only=True)
    """Describes a run in which the invariant still holds, or returns "". It affects no verdict."""

    @property
    def hidden_rule(self) -> str:
        """The rule that is secretly disabled, or ""."""
        return self.disabled_rule if self.is_rule_hidden else ""


@dataclass(frozen=True, slots=True)
class Right:
    """The right answer of a quiz, and why it is right."""

    text: str
    because: str = ""
    """The explanation as complete sentences. By default, it is made from `why`."""
    why: str = field(default="", kw_only=True)
    """The reason that this answer is correct, as a clause that follows "because"."""

    def __post_init__(self) -> None:
        """Derive `because` if it is missing."""
        if self.why and not self.because:
            object.__setattr__(self, "because", f"This is because {self.why}.")


@dataclass(frozen=True, slots=True)
class Wrong:
    """A wrong answer, the belief that leads to it, and a run that refutes it."""

    text: str
    belief: str
    """An id of `beliefs`, such as `M4`, or "" if none of them leads to this answer."""
    refuted_by: str
    """The name of a scene in the chapter or the library."""
    because: str
    """What the run shows."""
    why: str = field(default="", kw_only=True)
    """Replaces the correct option's `why` for a learner who selects this one."""
    correction: str = field(default="", kw_only=True)
    """A true sentence that refutes this answer without the run, for a slide in class."""


@dataclass(frozen=True, slots=True)
class Quiz:
    """A question with one right answer. The answers are shown in a random order."""

    name: str
    question: str
    options: tuple[Right | Wrong, ...]
    optional: bool = field(default=False, kw_only=True)
    """Whether it may be left unanswered. To retire it, also remove it from the text."""
    background: tuple[str, ...] = field(default=(), kw_only=True)
    """The facts from the chapter's prose that it relies on. A review in class shows them first."""

    @property
    def heading(self) -> str:
        """What to call it above its question."""
        return "Optional quiz" if self.optional else "Quiz"


@dataclass(frozen=True, slots=True)
class Statement:
    """A statement that a reader can defend after finishing the chapter."""

    text: str
    scene: str
    """The name of a scene, in the chapter or the library, that demonstrates it."""
