"""Run whole clusters of a learner's members until something goes wrong.

    run_smoke_test(own)           three members elect a leader, write, lose the leader and recover
    run_fault_tests(own)          random faults, with all invariants checked after each step
    check_known_bugs(own)         the scenes that detect known bugs, and then the model checker
    compare_with_reference(own)   the first result that differs from the reference implementation's

Each function returns a `MemberFailure` with a run that can be opened, or None. All runs use fixed
seeds, so the same file always gets the same result.

Left out: real time, disks and sockets, which `own_server` covers.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from itertools import islice

from learnetcd.checks.model.model_checker import Search
from learnetcd.checks.model.moves import Bounds
from learnetcd.checks.model.start_states import start_states
from learnetcd.checks.random_runs import swarm
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.errors import UserError
from learnetcd.stepping.simulator.invariants import catalogue
from learnetcd.stepping.simulator.invariants.invariant import Violation
from learnetcd.stepping.simulator.language.library import load_scene, scene_names
from learnetcd.stepping.simulator.language.scene_commands import parse
from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, play
from learnetcd.stepping.simulator.recording import Recording, make_recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.student_code import StudentCode, first_divergence
from learnetcd.student_code.adapters import with_student_code
from learnetcd.util.text import join_with_and
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.checks.run import REJECTIONS_HEADING, Run


@dataclass(frozen=True, slots=True)
class MemberFailure:
    """The first failure, and the run that led to it."""

    sentence: str
    recording: Recording | None = None

    @property
    def step(self) -> int:
        """The step before the failure."""
        return max(0, len(self.recording.decisions) - 1) if self.recording else 0


def describe_share(functions: Iterable[str]) -> str:
    """Say which of a member's functions are the learner's, so that a pass claims no more."""
    names = join_with_and([f"`{name}`" for name in functions])
    return f"You wrote {names or 'what your file imports'}; the rest of the member is learnetcd's."


# --- basic operation ------------------------------------------------------------------------------

SMOKE_TEST_STEPS = (
    ("run until leader; settle", "no member is ever elected"),
    ("put S1 x=1; run until c1 done", "the first write is never acknowledged"),
    (
        "elect S1; settle; crash S1; run until leader; settle",
        "no leader is elected after the leader crashes",
    ),
    ("put S2 x=2; run until c2 done", "after the leader's crash no write is answered"),
    ("restart S1; run until S1 applied x=2", "a restarted member misses a write"),
)
"""Pairs of commands and the message to report if they cannot be completed."""


def run_smoke_test(code: StudentCode) -> MemberFailure | None:
    """Check that three members elect a leader, accept writes, and survive its crash."""
    runner = SceneRunner(with_student_code(Setup(members=(1, 2, 3), seed=1), code))
    for commands, message in SMOKE_TEST_STEPS:
        for command in commands.split("; "):
            try:
                runner.execute(parse(command), StepSize.MESSAGE)
            except UserError:
                with suppress(UserError):  # so that the run shows how nothing happens
                    runner.execute(parse("run 3 s"), StepSize.MESSAGE)
                return stall_failure(runner, message)
            if runner.judge.violations:
                return violation_failure(runner)
    return None


def stall_failure(runner: SceneRunner, message: str) -> MemberFailure:
    """Report a cluster that makes no progress, along with the rules that blocked it."""
    if runner.judge.violations:
        return violation_failure(runner)
    setup = runner.world.setup
    obstacles = Run(setup, runner.decisions).recent_rejections()
    reasons = [REJECTIONS_HEADING, *obstacles] if obstacles else []
    summary = f"In a cluster of three of your members, {message}."
    return MemberFailure(
        "\n".join([summary, *reasons]), make_recording(setup, runner.decisions, message)
    )


def violation_failure(runner: SceneRunner) -> MemberFailure:
    """Report a cluster that violated an invariant."""
    violation = runner.judge.violations[0]
    recording = make_recording(runner.world.setup, runner.decisions, violation.title)
    return MemberFailure(
        f"In a cluster of three of your members, {describe_violation(violation)}", recording
    )


def describe_violation(violation: Violation) -> str:
    """What a member did, and the invariant that it broke."""
    breaks = f"That breaks {violation.invariant}, {violation.title}"
    lines = [f"{breaks}: {each.sentence}" for each in catalogue() if each.id == violation.invariant]
    return "\n".join([f"{violation}.", *lines])


# --- random fault tests ---------------------------------------------------------------------------

FAULT_TEST_SEEDS = 1, 6, 8, 12
"""Seeds that together cover crashes, partitions, lost messages, slow disks and snapshots."""


def run_fault_tests(
    code: StudentCode, seeds: Sequence[int] = FAULT_TEST_SEEDS
) -> MemberFailure | None:
    """Play random runs, as `learnetcd check swarm` does."""
    for seed in (*seeds, *personal_seeds()):
        plan = draw_plan(seed, "any")
        plan.student_code = code
        run = swarm.run(plan)
        if run.finding is not None:
            if run.checker.violations:
                description = describe_violation(run.checker.violations[0])
            else:
                description = f"{run.finding.check}: {run.finding.sentence}"
            faults = ", ".join(plan.features)
            return MemberFailure(
                f"After {run.steps:,} steps of random fault test {seed} ({faults}), {description}",
                run.recording(),
            )
    return None


# --- scenes and the search ------------------------------------------------------------------------

ROUNDS = 300
"""The number of search rounds."""

LEARNER_MUTANTS = {
    "B01", "B02", "B03", "B04", "B08", "B09", "B10", "B11", "B22", "B25", "B40", "B41", "B42",
}  # fmt: skip
"""The IDs of the mutants (deliberate bugs) that are in a function that learners write."""


def check_known_bugs(code: StudentCode) -> MemberFailure | None:
    """Run the scenes that detect known bugs, and then search for others."""
    for scene in bug_detecting_scenes():
        if failure := check_scene(code, scene):
            return failure
    return run_model_checker(code)


def bug_detecting_scenes() -> Iterator[Scene]:
    """Yield the scenes that detect such a mutant or a broken safety rule with all rules enabled.

    The remaining scenes would also fail for members that are merely slower than the reference.
    """
    for name in scene_names():
        scene = load_scene(name)
        is_sound = not (scene.setup.broken_rules or scene.expects_violation)
        detects_bug = any(
            mutant in LEARNER_MUTANTS or "rule " in mutant for mutant in scene.fails_under
        )
        if is_sound and detects_bug:
            yield scene


def check_scene(code: StudentCode, scene: Scene) -> MemberFailure | None:
    """Run a scene with a learner's members, ignoring trace lines, which quote our own rules."""
    body = tuple(line for line in scene.body if line.symbol != "|")
    result = play(replace(scene, setup=with_student_code(scene.setup, code), body=body))
    if result.ok:
        return None
    return MemberFailure(
        f'The scene {scene.name} should show: "{scene.claim}" With your members, it differs at '
        f"{result.mismatches[0]}",
        make_recording(result.scene.setup, result.decisions, scene.name),
    )


def run_model_checker(code: StudentCode) -> MemberFailure | None:
    """Explore event orderings, as `learnetcd check model` does."""
    starts = start_states(Setup(members=(1, 2, 3)))
    own_starts = [replace(start, setup=with_student_code(start.setup, code)) for start in starts]
    search = Search(depth=60)
    for _ in islice(search.rounds(own_starts, Bounds(), seed=1), ROUNDS):
        pass  # the search is lazy: each iteration runs one round
    example = search.counterexample
    if example is None:
        return None
    return MemberFailure(
        f"The model checker found a run of {len(example.decisions)} steps in which "
        f"{describe_violation(example.violation)}",
        make_recording(example.setup, example.decisions, example.violation.title),
    )


# --- the reference --------------------------------------------------------------------------------


def compare_with_reference(code: StudentCode) -> MemberFailure | None:
    """Compare every result with the reference implementation's."""
    divergence = first_divergence(code)
    if divergence is None:
        return None
    return MemberFailure(divergence.sentence, divergence.recording())
