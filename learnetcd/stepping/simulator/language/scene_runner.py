"""The scene runner, which plays a scene and compares the run with the expected lines.

    result = play(parse("first-leader", text))
    result.ok              whether the scene shows its claim
    result.mismatches      what was expected, and what was found, line by line
    result.stale_quotes    `|` lines that the trace no longer contains; see `quotes`
    result.decisions       the whole run: with the setup, a recording

Invariants are checked in every run, so a scene that never says `! violated` must not violate any.
`updated` replaces the expected lines with the actual results, which makes a change in behavior
appear as a reviewable change to the scenes.

It also expands a bare `>` to the state lines of all members, and a bare `|` to all sentences since
the last command. An author can therefore write just the commands and generate the rest.
"""

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import field, replace
from difflib import get_close_matches

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.old_files.wording import result_spellings, state_line_spellings
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.invariants import InvariantChecker, title_of
from learnetcd.stepping.simulator.language import conditions, quotes
from learnetcd.stepping.simulator.language.scene_commands import SceneCommand
from learnetcd.stepping.simulator.language.scene_file import Scene, SceneLine, render
from learnetcd.stepping.simulator.sentences import (
    arrival_sentence,
    event_sentence,
    intervention_sentence,
)
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.statelines import state_lines
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import strictly_printable

MAX_LISTED = 5
"""The maximum number of actual lines shown for a mismatch."""


@fast_dataclass(frozen=True, slots=True)
class Mismatch:
    """An expected line of a scene, and what was found instead."""

    line: SceneLine
    found: tuple[str, ...]

    def __str__(self) -> str:
        """Describe the mismatch in a few lines."""
        expected = " ".join(word for word in (self.line.symbol, self.line.text) if word)
        nearest = self.found
        if len(nearest) > MAX_LISTED:  # for a long run, show the closest matches
            nearest = tuple(get_close_matches(self.line.text, nearest, MAX_LISTED, cutoff=0.0))
        found = [f"    found: {text}" for text in nearest]
        if unlisted := len(self.found) - len(nearest):
            found.append(f"    and {unlisted} more")
        where = f"line {self.line.number}: " if self.line.number else ""
        return "\n".join([f"{where}{expected}", *found])


@fast_dataclass(slots=True)
class SceneResult:
    """The outcome of playing a scene."""

    scene: Scene
    decisions: list[Decision] = field(default_factory=list)
    mismatches: list[Mismatch] = field(default_factory=list)
    checked: int = 0
    """How many expected lines were compared."""
    stopped: bool = False
    """Whether an impossible command ended the run, invalidating the remaining lines."""
    updated: list[str] = field(default_factory=list)
    """The scene's lines with the results in place of the expected ones."""
    stale_quotes: list[quotes.StaleQuote] = field(default_factory=list)
    """These are also mismatches only if the scene is strict."""

    @property
    def ok(self) -> bool:
        """Whether the scene shows its claim."""
        return not self.mismatches

    @property
    def updated_text(self) -> str:
        """The scene's file with the results in place of the expected lines."""
        return render(self.updated)


@fast_dataclass(frozen=True, slots=True)
class NarratedStep:
    """One executed decision, and the sentences that describe it."""

    step: int
    now: int
    sentences: tuple[str, ...]


class SceneRunner:
    """Runs commands on a world, collects the trace, and checks the invariants."""

    def __init__(self, setup: Setup) -> None:
        """Build the world; nothing has happened yet."""
        self._traced: list[str] = []
        self.judge = InvariantChecker()
        self.world = World(setup, tracer=self._trace, judge=self.judge)
        self.decisions: list[Decision] = []
        self.moments: list[NarratedStep] = []
        """The decisions since the last command."""
        self.began = 0
        """The time at which the last command began."""

    def _trace(self, member: int, event: TraceEvent) -> None:
        self._traced.append(event_sentence(event, member))

    @property
    def recent_sentences(self) -> list[str]:
        """The sentences since the last command."""
        return [sentence for step in self.moments for sentence in step.sentences]

    def execute(self, act: SceneCommand, grain: StepSize) -> None:
        """Execute a command, or raise `UserError` without executing any of it."""
        self.began = self.world.now
        decisions = act.plan(self.world, grain)
        self.moments = []
        for decision in decisions:
            self.decide(decision)

    def decide(self, decision: Decision) -> None:
        """Execute one decision and record its sentences."""
        intervention = intervention_sentence(self.world, decision)
        self._traced = []
        fallback = arrival_sentence(self.world, decision)
        self.world.decide(decision)
        self.decisions.append(decision)
        if intervention:
            sentences = [intervention, *self._traced]
        elif self._traced:
            sentences = self._traced
        else:
            sentences = [fallback]
        self.moments.append(NarratedStep(self.world.step, self.world.now, tuple(sentences)))


SceneObserver = Callable[[SceneRunner, SceneLine | None, str], None]
"""Called after `start` (with no line) and after each note and command. The string is the error
message if a command was impossible.
"""


def no_observer(runner: SceneRunner, line: SceneLine | None, trouble: str) -> None:
    """Do nothing. This is the default `SceneObserver`."""


def play(scene: Scene, watch: SceneObserver = no_observer) -> SceneResult:
    """Play a scene from its start to its last line, and compare."""
    runner, error_text = start_scene(scene, watch)
    result = SceneResult(scene)
    if error_text:
        start = SceneLine(number=0, symbol="", text="start:")
        result.mismatches.append(Mismatch(start, (error_text,)))
        result.updated = list(scene.source)
        return result
    lines = {line.number: line for line in scene.body}
    for number, source in enumerate(scene.source, 1):
        line = lines.get(number)
        if line is None:  # the header, or a blank line
            result.updated.append(source)
        elif line.is_expected:
            corrected = _check_line(runner, line, result)
            result.updated += corrected or [source]
        else:
            _play_line(runner, line, result, watch)
            result.updated.append(source)
        if result.stopped:
            result.updated += scene.source[number:]
            break
    _report_violations(runner, result)
    result.decisions = runner.decisions
    return result


def play_unchecked(scene: Scene, watch: SceneObserver = no_observer) -> SceneResult:
    """Run as many of a scene's commands as possible in another setup, ignoring expectations."""
    runner, _ = start_scene(scene, watch)
    for line in scene.body:
        error_text = _try_command(runner, line.command, scene.grain) if line.command else ""
        if not line.is_expected:
            watch(runner, line, error_text)
    return SceneResult(scene, runner.decisions)


def start_scene(scene: Scene, watch: SceneObserver = no_observer) -> tuple[SceneRunner, str]:
    """Build a scene's world and run its `start` commands. Return the runner and any errors."""
    runner = SceneRunner(scene.setup)
    errors = [_try_command(runner, command, scene.grain) for command in scene.start]
    error_text = " ".join(filter(None, errors))
    watch(runner, None, error_text)
    return runner, error_text


def _try_command(runner: SceneRunner, command: SceneCommand, step_size: StepSize) -> str:
    """Execute a command. Return the error message if it was impossible, otherwise ""."""
    try:
        runner.execute(command, step_size)
    except UserError as error:
        runner.moments = []
        return str(error)
    return ""


def _play_line(
    runner: SceneRunner, line: SceneLine, result: SceneResult, observer: SceneObserver
) -> None:
    """Run a line's command, if it has one. Record in `result` if the command is impossible."""
    error_text = _try_command(runner, line.command, result.scene.grain) if line.command else ""
    if error_text:
        result.mismatches.append(Mismatch(line, (error_text,)))
        result.stopped = True
    observer(runner, line, error_text)


def _check_line(runner: SceneRunner, line: SceneLine, result: SceneResult) -> list[str]:
    """Check an expected line. If it is wrong, record that in `result` and return its correction."""
    result.checked += 1
    found = compare(runner, line)
    if found is None:
        return []
    is_stale_quote = bool(line.symbol == "|" and line.text and found)
    if is_stale_quote:
        current = quotes.closest_sentence(line.text, found)
        result.stale_quotes.append(quotes.StaleQuote(line.number, line.text, current))
    if result.scene.strict or not is_stale_quote:
        result.mismatches.append(Mismatch(line, tuple(found) or ("nothing",)))
    return [f"{line.symbol} {text}" for text in _corrected_lines(line, found)]


def _report_violations(runner: SceneRunner, result: SceneResult) -> None:
    """Report invariant violations as mismatches, unless the scene expects one."""
    if result.scene.expects_violation:
        return
    end = SceneLine(len(result.scene.source) + 1, "!", "safe")
    for violation in runner.judge.violations:
        found = f"violated: {violation.title}. {violation}."
        result.mismatches.append(Mismatch(end, (found,)))


# --- comparing ------------------------------------------------------------------------------------


def compare(runner: SceneRunner, line: SceneLine) -> Sequence[str] | None:
    """Return None if the expected line matches, otherwise the actual results."""
    match line.symbol:
        case ">":
            return find_state_mismatch(runner.world, line.text)
        case "|":
            return find_mismatch(line.text, [*map(strictly_printable, runner.recent_sentences)])
        case "=":
            return find_result_mismatch(runner.world, line.text)
        case "?":
            holds = conditions.parse(line.text, runner.world.member_ids).holds(runner.world)
            return None if holds else ["the condition is false", *state_lines(runner.world)]
        case _:
            return find_verdict_mismatch(line.text, verdicts(runner.judge))


def find_mismatch(expected: str, found: Sequence[str]) -> Sequence[str] | None:
    """Return None if any text in `found` matches `expected`, otherwise `found`."""
    parts = re.split(r"…|\.\.\.", expected)
    pattern = ".*".join(re.escape(part) for part in parts)
    if expected and any(re.fullmatch(pattern, text) for text in found):
        return None
    return found


def find_state_mismatch(world: World, expected: str) -> Sequence[str] | None:
    """Like `find_mismatch`, for the state line of one member, or of all if `expected` is empty."""
    name = expected.split(" ")[0]
    members = [member for member in world.member_ids if name in ("", member_name(member))]
    lines = [state_line_spellings(world, member) for member in members]
    return _match_any_spelling(expected, lines)


def find_result_mismatch(world: World, expected: str) -> Sequence[str] | None:
    """Like `find_mismatch`, for the state of a request."""
    name, _, _ = expected.partition(" ")
    record = world.clients.get(int(name[1:]))
    if record is None:
        return []
    return _match_any_spelling(expected, [result_spellings(record)])


def _match_any_spelling(expected: str, lines: Sequence[Sequence[str]]) -> Sequence[str] | None:
    """Return None if any spelling of any line matches, otherwise their current spellings."""
    if any(find_mismatch(expected, spellings) is None for spellings in lines):
        return None
    return [spellings[0] for spellings in lines]


def verdicts(judge: InvariantChecker) -> list[str]:
    """The verdict on a run: `safe`, or the name of each violated invariant."""
    return [f"violated: {violation.name}" for violation in judge.violations] or ["safe"]


def find_verdict_mismatch(expected: str, found: Sequence[str]) -> Sequence[str] | None:
    """Like `find_mismatch`, for a `!` line, which may give an invariant's name or its title."""
    titled = [
        re.sub("(?<=violated: ).*", lambda name: title_of(name[0]), verdict) for verdict in found
    ]
    return None if find_mismatch(expected, [*titled, *found]) is None else titled


# --- rewriting ------------------------------------------------------------------------------------


def _corrected_lines(line: SceneLine, found: Sequence[str]) -> Iterable[str]:
    """The corrected lines. A line that cannot be derived from the run is left unchanged."""
    if line.symbol == "?" or not found:
        return [line.text]
    if line.symbol == "|" and line.text:
        return [quotes.closest_sentence(line.text, found)]
    if not line.text or line.symbol == ">":
        return found
    return found[:1]


def with_broken_rule(scene: Scene, rule: str) -> Scene:
    """Return the scene with a safety rule disabled on all members."""
    broken = tuple(sorted({*scene.setup.broken_rules, rule}))
    return replace(scene, setup=replace(scene.setup, broken_rules=broken))
