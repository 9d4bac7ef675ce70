"""Findings: the output of `learnetcd check model`.

    $ learnetcd check model --broken own-term
    ...
    L1 current-term commit was broken, by 16 steps (found with 41, in 0.9 s):

       1  S1 starts an election ...
       ...
      16  S2 committed entry 1 ...

      learnetcd tui --recording search-own-term.recording --step 15
      learnetcd replay LE1-eNpV...

Each finding is shrunk, described step by step, saved as a recording and given a share code. A
control run then verifies that the same steps violate nothing when the rule is enabled.

The exit code is 1 if a broken rule goes undetected, or if a violation is found with all rules
enabled.
"""

from argparse import Namespace
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from learnetcd.checks.jobs import runner
from learnetcd.checks.jobs.pool import UNMODIFIED, Report
from learnetcd.checks.shrinking import (
    ViolatingRun,
    replay_until_violation,
    shrink,
    to_portable,
)
from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES, BrokenRule
from learnetcd.stepping.simulator.decisions import Decision, parse
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner
from learnetcd.stepping.simulator.recording import make_recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code
from learnetcd.student_code.adapters import with_student_code
from learnetcd.student_code.file import StudentCode
from learnetcd.student_code.trial import load_after_trial
from learnetcd.util.platforms import shell_command
from learnetcd.util.progress import ProgressLine
from learnetcd.util.text import count

MAX_SENTENCE_LENGTH = 240
"""Sentences longer than this are shortened in the middle."""

ALL = "all"
"""Selects every broken rule in turn."""
SEARCHED_RULES = {
    name: rule for name, rule in BROKEN_RULES.items() if rule.rule != "commit_backend"
}
"""The search writes only to the v2 store, which has no backend."""


@dataclass(frozen=True, slots=True)
class ShrunkFinding:
    """A finding after shrinking."""

    setup: Setup
    run: ViolatingRun
    original_length: int
    """The number of decisions before shrinking."""

    @property
    def invariant_label(self) -> str:
        """The violated invariant's ID and title."""
        return f"{self.run.violation.invariant} {self.run.violation.title}"


def run_search(args: Namespace) -> int:
    """`learnetcd check model`: does any order of events violate an invariant?"""
    if args.broken not in (None, ALL, *BROKEN_RULES):
        raise unknown_name_error("rule", args.broken, [ALL, *BROKEN_RULES])
    if args.broken not in (None, ALL, *SEARCHED_RULES):
        raise UserError(
            f"The search makes no backend commits, so the rule {args.broken} never applies in it. "
            "Chapter 22 shows what goes wrong without that rule: `learnetcd lesson 22`."
        )
    if args.broken and args.own:
        raise UserError(
            "--impl cannot be used with --broken, because a violation could then come from either "
            "your code or the disabled rule."
        )
    runner.reject_remote_student_code(args.own, args.on)
    if args.scene:
        load_scene(args.scene)  # a mistake in it is reported here, not by the children
    student_code = load_after_trial(Path(args.own)) if args.own else None
    if args.broken == ALL:
        return search_each_broken_rule(args)
    statistics = search_with_progress(args, args.broken or UNMODIFIED)
    if statistics.found is None:
        print(format_statistics(statistics))
        if args.broken is None:
            print("Every invariant held in every state.")
            return 0
        print(f"Found no run that violates an invariant with the rule {args.broken} disabled.")
        return 1
    shrunk = shrink_finding(statistics.found, student_code)
    print(f"Found in {statistics.elapsed:.1f} s. {format_statistics(statistics)}")
    print_finding(shrunk, BROKEN_RULES.get(args.broken), student_code)
    return 0 if args.broken else 1


def search_each_broken_rule(args: Namespace) -> int:
    """Search for each broken rule, printing one line per rule."""
    missing = []
    for rule in SEARCHED_RULES.values():
        statistics = search_with_progress(args, rule.name)
        if statistics.found is None:
            missing.append(rule.name)
            print(f"{rule.name:<24} NOTHING FOUND in {statistics.elapsed:.0f} s", flush=True)
            continue
        shrunk = shrink_finding(statistics.found)
        print(
            f"{rule.name:<24} {shrunk.invariant_label:<32} {statistics.elapsed:5.1f} s "
            f"{statistics.transitions:>9,} steps   {shrunk.original_length:>3} -> "
            f"{len(shrunk.run.decisions):>3} steps",
            flush=True,
        )
    total = len(SEARCHED_RULES)
    print(f"Found counterexamples for {total - len(missing)} of {total} rules.")
    if missing:
        print(f"Nothing was found for: {', '.join(missing)}.")
        return 1
    return 0


def search_with_progress(args: Namespace, rule: str) -> runner.SearchStatistics:
    """Search, with a progress line on the terminal."""
    statistics = runner.SearchStatistics()
    progress = ProgressLine()
    for statistics in runner.run_model_search(
        rule,
        members=args.members,
        depth=args.depth,
        seconds=60 * args.minutes,
        seed=args.seed,
        scene=args.scene or "",
        own=args.own or "",
        on=args.on,
    ):
        progress.show(statistics.elapsed, f"{rule}: {format_statistics(statistics)}")
    progress.end()
    return statistics


def format_statistics(progress_stats: runner.SearchStatistics) -> str:
    """Format the statistics so far."""
    spread = progress_stats.spread
    random_walk = progress_stats.random_walk
    rate = progress_stats.transitions / progress_stats.elapsed if progress_stats.elapsed else 0.0
    depth = spread.get("complete", 0)
    steps = f"{progress_stats.transitions:,} steps, {rate:,.0f} steps/s"
    if progress_stats.searches:  # they share no memory, so their distinct states can't be added up
        return f"{count(progress_stats.searches, 'seed')} (all states to depth {depth}); {steps}."
    return (
        f"{spread.get('states', 0):,} distinct states breadth-first (all states to depth "
        f"{depth}), {random_walk.get('states', 0):,} in random walks; {steps}."
    )


def shrink_finding(report: Report, student_code: StudentCode | None = None) -> ShrunkFinding:
    """Shrink a finding."""
    setup = Setup.parse(report["setup"])
    if student_code is not None:
        setup = with_student_code(setup, student_code)
    decisions = [parse(line) for line in report["decisions"]]
    return ShrunkFinding(setup, shrink(setup, decisions, report["invariant"]), len(decisions))


# -- reporting -----------------------------------------------------------------------------------


def print_finding(
    shrunk: ShrunkFinding, rule: BrokenRule | None, student_code: StudentCode | None = None
) -> None:
    """Print a finding step by step, and the commands that replay it."""
    setup = shrunk.setup
    decisions = shrunk.run.decisions
    if rule is not None:
        print(f"\nDisabled: {rule.name}. {rule.sentence}")
    print(
        "\n"
        f"{shrunk.invariant_label} was violated in {len(decisions)} steps (minimized from "
        f"{shrunk.original_length}):\n"
    )
    for number, sentences in enumerate(narrate(setup, decisions), 1):
        for position, sentence in enumerate(sentences):
            label = str(number) if position == 0 else ""
            print(f"  {label:>3}  {shorten(sentence)}")
    print(f"\n  {shrunk.run.violation}.")
    if rule is not None or student_code is not None:
        print(f"  {describe_control_run(setup, decisions)}")
    print(f"\n{save_for_replay(shrunk, rule, student_code)}")


def shorten(sentence: str) -> str:
    """Shorten a long sentence by omitting its middle."""
    if len(sentence) < MAX_SENTENCE_LENGTH:
        return sentence
    return f"{sentence[:60]} ... {sentence[-30:]}"


def narrate(setup: Setup, decisions: Sequence[Decision]) -> list[tuple[str, ...]]:
    """The sentences of each decision."""
    scene_runner = SceneRunner(setup)
    for decision in decisions:
        scene_runner.decide(decision)
    return [moment.sentences for moment in scene_runner.moments]


def describe_control_run(setup: Setup, decisions: Sequence[Decision]) -> str:
    """The result of the same decisions with the rule on, and with the reference code."""
    steps = to_portable(setup, decisions)
    if setup.parts:
        otherwise = "With the reference instead of your code"
    else:
        otherwise = "With the rule enabled"
    if replay_until_violation(replace(setup, broken_rules=(), parts=()), steps) is None:
        return f"{otherwise}, the same steps violate nothing."
    return f"{otherwise}, the same steps also violate an invariant. That is a bug in learnetcd."


def save_for_replay(
    shrunk: ShrunkFinding, rule: BrokenRule | None, student_code: StudentCode | None = None
) -> str:
    """Write the recording, and return the commands that open it."""
    title = shrunk.invariant_label
    if rule:
        title += f" without {rule.name}"
        path = Path(f"search-{rule.name}.recording")
    elif student_code:
        path = Path("search-own.recording")
    else:
        path = Path("search-finding.recording")
    decisions = shrunk.run.decisions
    replay_command = f"  learnetcd replay {make_share_code(shrunk.setup, decisions)}"
    try:
        path.write_text(make_recording(shrunk.setup, decisions, title).text(), encoding="utf-8")
    except OSError as error:
        return f"{replay_command}\n  Cannot write {path}: {error.strerror}."
    step_before_violation = len(decisions) - 1
    tui_command = (
        f"  learnetcd tui --recording {shell_command(path)} --step {step_before_violation}"
    )
    if student_code:
        return f"{tui_command} --impl {shell_command(student_code.path)}"
    return f"{tui_command}\n{replay_command}"
