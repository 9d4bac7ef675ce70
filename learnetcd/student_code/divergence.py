"""Divergence: the first step at which your code and the reference differ.

    After message 9 of the scene newer-beats-longer (RequestVote, S2 to S3), yours granted the
    vote, but the reference rejected it, because ...

As long as both implementations return the same results, their runs are identical. A single run is
therefore enough: it calls both on every input and stops at the first disagreement. The preceding
steps form an ordinary run, which can be opened just before the difference.

Scenes and random runs are tried first, because they show how the difference arises. After that,
`cases` covers the small inputs that no run produced.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from learnetcd.errors import UserError
from learnetcd.etcd.raft.overrides import Overrides
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.decisions import Decision, Deliver, ImpossibleDecisionError
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.simulator.recording import Recording, make_recording
from learnetcd.stepping.simulator.setup import V2, Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.student_code import random_workload
from learnetcd.student_code.adapters import build_overrides
from learnetcd.student_code.cases import CASES, EXCLUDABLE_CASES, is_either_result_safe
from learnetcd.student_code.feedback import CallResult
from learnetcd.student_code.file import StudentCode
from learnetcd.student_code.guarded_call import StudentCodeError
from learnetcd.student_code.parts import FUNCTIONS
from learnetcd.util.fast_dataclass import fast_dataclass

SCENES = {
    "grant_vote": (
        "first-leader",
        "newer-beats-longer",
        "empty-log-refused",
        "equal-log-wins",
        "split",
    ),
    "append_entries": ("one-write", "conflict-removed", "late-append", "figure7-f"),
    "advance_commit": ("one-write", "fig8-on", "slow-follower"),
    "quorum": ("first-leader", "no-majority"),
    "commit_index": ("one-write", "slow-follower"),
    "serve_read": ("read-index", "read-new-leader", "read-index-deposed"),
    "start_change": ("add-member", "one-change-at-a-time", "joint-commit"),
    "compact": ("snapshot", "restart-from-snapshot", "slow-follower"),
    "apply": ("one-write", "restart-replays"),
    "write_record": ("one-write",),
    "must_sync": ("one-write", "newer-beats-longer"),
    "read_log": ("restart-replays",),
}
"""The scenes that exercise each function."""

DEFAULT_RANDOM_RUNS = 6
"""The default number of random runs."""


@fast_dataclass(frozen=True, slots=True)
class Divergence:
    """The first difference between your code and the reference."""

    function: str
    sentence: str
    """One sentence stating when the difference occurred, what it was, and why."""
    is_fault: bool = False
    """Whether your function raised an exception, looped forever or returned the wrong type."""
    setup: Setup | None = None
    """The setup of the run; None if the difference was found in `cases`."""
    decisions: tuple[Decision, ...] = ()
    """The simulator's steps, up to and including the one that triggered the call."""
    results: tuple[str, ...] = ()
    """What your function did and what the reference did, if both returned."""

    @property
    def contrast(self) -> dict[str, str] | None:
        """The two results in a run, for the player to show side by side."""
        if not self.results or not self.decisions:
            return None
        last = self.decisions[-1]
        when = "In the next step"
        if isinstance(last, Deliver):
            sender = member_name(last.sender)
            when = f"When the message from {sender} reaches {member_name(last.receiver)}"
        yours, reference = self.results
        return {"moment": f"{when}, {self.function} runs:", "yours": yours, "reference": reference}

    @property
    def step(self) -> int:
        """The last step before the difference."""
        return max(0, len(self.decisions) - 1)

    def recording(self) -> Recording | None:
        """Record the run using the reference implementation."""
        if self.setup is None:
            return None
        title = f"where your {self.function} differs from the reference"
        return make_recording(self.setup, self.decisions, title)


PAYLOAD = re.compile(
    r"""
    payload=b(['"])           # a bytes literal, with either kind of quote
    (?: \\. | (?!\1)[^\\] )+  # escapes, and any characters but that quote
    \1
    """,
    re.VERBOSE,
)
"""Matches an encoded command in an entry's repr, which means nothing to a reader."""

MAX_CALL_LENGTH = 240
"""Longer arguments, such as whole logs, are not shown; the explanation cites what matters."""


@dataclass(eq=False)
class DivergenceFound(Exception):
    """Raised to end a run at the first disagreement."""

    function: str
    description: str
    """For example, "yours granted the vote, but the reference ..."."""
    is_fault: bool
    results: tuple[str, ...] = ()
    call: str = ""


def first_divergence(
    own: StudentCode,
    scenes: Iterable[str | Scene] | None = None,
    storms: int = DEFAULT_RANDOM_RUNS,
    *,
    cases: bool = True,
    without: Collection[str] = (),
    extra_seeds: Iterable[int] = (),
) -> Divergence | None:
    """Return the first difference between your code and the reference, or None.

    This searches scenes, random runs and small cases, in that order, and takes less than a second.
    `own` is your code, and `storms` is the number of random runs.

    A lesson can use `without` to exclude kinds of input that it hasn't covered yet;
    `cases.EXCLUDABLE_CASES` lists their names. Each of `extra_seeds` adds a random run.
    """
    compare = make_comparing_invoker(own, without)
    parts = build_overrides(own.functions, compare)
    if scenes is None:
        scenes = _scenes_for(own.functions)
    seeds = [*range(1, storms + 1), *extra_seeds]
    for title, setup, decisions in runs(scenes, seeds):
        if divergence := find_divergence_in_run(title, setup, decisions, parts):
            return divergence
    return find_divergence_in_cases(own, compare) if cases else None


def _scenes_for(functions: Iterable[str]) -> list[str]:
    """Return the scenes that exercise these functions, without duplicates."""
    names: list[str] = []
    for function in functions:
        names += SCENES.get(function, ())
    return list(dict.fromkeys(names))


def make_comparing_invoker(
    student_code: StudentCode, without: Collection[str] = ()
) -> Callable[..., CallResult]:
    """Return a function that calls both implementations.

    It raises `DivergenceFound` if they disagree.
    """
    exclusions = [EXCLUDABLE_CASES[name] for name in without]

    def invoke(name: str, *args: object) -> CallResult:
        function = FUNCTIONS[name]
        ours = function.reference(*args)
        if any(is_excluded(name, args) for is_excluded in exclusions):
            return ours
        try:
            yours = student_code.invoke(name, *args)
        except StudentCodeError as fault:
            raise DivergenceFound(name, f"{fault}.", is_fault=True) from None
        if yours == ours or is_either_result_safe(name, args):
            return ours
        your_result = function.describe(yours, ours)
        our_result = function.describe(ours, yours)
        reason = function.why(args, yours, ours)
        raise DivergenceFound(
            name,
            f"yours {your_result}, but the reference {our_result}, because {reason}.",
            is_fault=False,
            results=(your_result, our_result),
            call=PAYLOAD.sub("payload=...", _format_call(name, args)),
        )

    return invoke


def _format_call(name: str, args: Iterable[object]) -> str:
    arguments = ", ".join(map(repr, args))
    return f"{name}({arguments})"


# -- runs ----------------------------------------------------------------------------------------

Run = tuple[str, Setup, Callable[[World], Iterator[Decision]]]
"""A title, a setup, and a function that yields the decisions."""


def runs(scenes: Iterable[str | Scene], seeds: Iterable[int]) -> Iterator[Run]:
    """Yield all the runs that exercise your code."""
    for scene_or_name in scenes:
        scene = load_scene(scene_or_name) if isinstance(scene_or_name, str) else scene_or_name
        setup = replace(scene.setup, api=V2)  # only v2 requests reach your store
        decisions = partial(scene_decisions, replace(scene, setup=setup))
        yield f"the scene {scene.name}", setup, decisions
    for seed in seeds:
        decisions = partial(random_workload.decisions, seed=seed)
        yield f"random run {seed}", random_workload.random_setup(seed), decisions


def scene_decisions(scene: Scene, _: World) -> Iterator[Decision]:
    """Plan the decisions for a scene's commands on a copy that runs the reference."""
    world = World(scene.setup)
    body = [line.command for line in scene.body if line.command]
    for command in [*scene.start, *body]:
        try:
            plan = command.plan(world, scene.grain)
        except UserError:
            return
        for decision in plan:
            world.decide(decision)
            yield decision


def find_divergence_in_run(
    title: str, setup: Setup, decisions: Callable[[World], Iterator[Decision]], parts: Overrides
) -> Divergence | None:
    """Play a run until the two implementations disagree."""
    all_members = (*setup.members, *setup.learners)
    world = World(replace(setup, parts=tuple((member, parts) for member in all_members)))
    made: list[Decision] = []
    for decision in decisions(world):
        before = world.fork()
        try:
            world.decide(decision)
        except ImpossibleDecisionError:
            continue
        except DivergenceFound as divergence:
            made.append(decision)
            return _to_divergence(divergence, describe_moment(title, before, made), setup, made)
        made.append(decision)
    return None


def _to_divergence(
    error: DivergenceFound, moment: str, setup: Setup, made: Sequence[Decision]
) -> Divergence:
    separator = ": " if error.is_fault else ", "
    sentence = f"{moment}{separator}{error.description}"
    if 0 < len(error.call) <= MAX_CALL_LENGTH:
        sentence += f" The call was {error.call}."
    return Divergence(error.function, sentence, error.is_fault, setup, tuple(made), error.results)


def describe_moment(title: str, before: World, made: Sequence[Decision]) -> str:
    """Describe a point in a run: "After message 9 of random run 3 (RequestVote, S2 to S3)"."""
    decision = made[-1]
    if not isinstance(decision, Deliver):
        return f"At step {len(made)} of {title} ({decision.text()})"
    number = sum(isinstance(earlier, Deliver) for earlier in made)
    sender, receiver = decision.sender, decision.receiver
    message = before.packet((sender, receiver, decision.number, decision.copy)).message
    link = f"{member_name(sender)} to {member_name(receiver)}"
    return f"After message {number} of {title} ({type(message).__name__}, {link})"


# -- cases ---------------------------------------------------------------------------------------


def find_divergence_in_cases(
    student_code: StudentCode, invoke: Callable[..., CallResult]
) -> Divergence | None:
    """Compare the implementations on every input in `cases`."""
    for name in student_code.functions:
        for args in CASES[name]():
            try:
                invoke(name, *args)
            except DivergenceFound as divergence:
                call = _format_call(name, args)
                if divergence.is_fault:
                    sentence = f"{divergence.description} The call was {call}."
                else:
                    sentence = f"For {call}, {divergence.description}"
                return Divergence(name, sentence, divergence.is_fault)
    return None
