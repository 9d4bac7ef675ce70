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

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import field, replace
from difflib import get_close_matches
from itertools import chain

from learnetcd.core.tracing import TraceEvent
from learnetcd.errors import UserError
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.simulator.decisions import Decision
from learnetcd.simulator.grains import Grain
from learnetcd.simulator.invariants import Judge, title_of
from learnetcd.simulator.language import conditions, quotes
from learnetcd.simulator.language.acts import Act
from learnetcd.simulator.language.old_wording import old_wording
from learnetcd.simulator.language.scene_file import Line, Scene, render
from learnetcd.simulator.sentences import act_sentence, arrival_sentence, event_sentence
from learnetcd.simulator.setup import Setup
from learnetcd.simulator.statelines import state_lines
from learnetcd.simulator.words import client_line
from learnetcd.simulator.world import World

SHOWN = 5
"""The maximum number of actual lines shown for a mismatch."""


@fast_dataclass(frozen=True, slots=True)
class Mismatch:
    """An expected line of a scene, and what was found instead."""

    line: Line
    found: tuple[str, ...]

    def __str__(self) -> str:
        """Describe the mismatch in a few lines."""
        words = " ".join(word for word in (self.line.sign, self.line.text) if word)
        nearest = self.found
        if len(nearest) > SHOWN:  # for a long run, show the closest matches
            nearest = tuple(get_close_matches(self.line.text, nearest, SHOWN, cutoff=0.0))
        found = [f"    found: {text}" for text in nearest]
        if len(self.found) > len(nearest):
            found.append(f"    and {len(self.found) - len(nearest)} more")
        where = f"line {self.line.number}: " if self.line.number else ""
        return "\n".join([f"{where}{words}", *found])


@fast_dataclass(slots=True)
class Result:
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
class Moment:
    """One executed decision, and the sentences that describe it."""

    step: int
    now: int
    sentences: tuple[str, ...]


class SceneRunner:
    """Runs commands on a world, collects the trace, and checks the invariants."""

    def __init__(self, setup: Setup) -> None:
        """Build the world; nothing has happened yet."""
        self._traced: list[str] = []
        self.judge = Judge()
        self.world = World(setup, tracer=self._trace, judge=self.judge)
        self.decisions: list[Decision] = []
        self.moments: list[Moment] = []
        """The decisions since the last command."""
        self.began = 0
        """The time at which the last command began."""

    def _trace(self, member: int, event: TraceEvent) -> None:
        self._traced.append(event_sentence(event, member))

    @property
    def sentences_told(self) -> list[str]:
        """The sentences since the last command."""
        return [sentence for moment in self.moments for sentence in moment.sentences]

    def do(self, act: Act, grain: Grain) -> None:
        """Execute a command, or raise `UserError` without executing any of it."""
        self.began = self.world.now
        decisions = act.plan(self.world, grain)
        self.moments = []
        for decision in decisions:
            self.decide(decision)

    def decide(self, decision: Decision) -> None:
        """Execute one decision and record its sentences."""
        act, self._traced = act_sentence(self.world, decision), []
        silence = arrival_sentence(self.world, decision)
        self.world.decide(decision)
        self.decisions.append(decision)
        sentences = [act, *self._traced] if act else self._traced or [silence]
        self.moments.append(Moment(self.world.step, self.world.now, tuple(sentences)))


Watch = Callable[[SceneRunner, Line | None, str], None]
"""Called after `start` (with no line) and after each note and command. The string is the error
message if a command was impossible.
"""


def nobody(runner: SceneRunner, line: Line | None, trouble: str) -> None:
    """Watch nothing."""


def play(scene: Scene, watch: Watch = nobody) -> Result:
    """Play a scene from its start to its last line, and compare."""
    (runner, error_text), result = begin(scene, watch), Result(scene)
    if error_text:
        result.mismatches.append(Mismatch(Line(0, "", "start:"), (error_text,)))
        result.updated = list(scene.source)
        return result
    lines = {line.number: line for line in scene.body}
    for number, source in enumerate(scene.source, 1):
        line = lines.get(number)
        found = [] if line is None else _play_line(runner, line, result, watch)
        result.updated += found or [source]
        if result.stopped:
            result.updated += scene.source[number:]
            break
    _judge_the_end(runner, result)
    result.decisions = runner.decisions
    return result


def improvise(scene: Scene, watch: Watch = nobody) -> Result:
    """Run as many of a scene's commands as possible in another setup, ignoring expectations."""
    runner, _ = begin(scene, watch)
    for line in scene.body:
        error_text = _try(runner, line.act, scene.grain) if line.act else ""
        if not line.is_expected:
            watch(runner, line, error_text)
    return Result(scene, runner.decisions)


def begin(scene: Scene, watch: Watch = nobody) -> tuple[SceneRunner, str]:
    """Build a scene's world and run its `start` commands. Return the runner and any errors."""
    runner = SceneRunner(scene.setup)
    errors = [_try(runner, act, scene.grain) for act in scene.start]
    error_text = " ".join(filter(None, errors))
    watch(runner, None, error_text)
    return runner, error_text


def _try(runner: SceneRunner, act: Act, grain: Grain) -> str:
    """Execute a command. Return the error message if it was impossible, otherwise ""."""
    try:
        runner.do(act, grain)
    except UserError as error:
        runner.moments = []
        return str(error)
    return ""


def _play_line(runner: SceneRunner, line: Line, result: Result, watch: Watch) -> list[str]:
    """Run a command or check an expected line. On a mismatch, return the corrected lines."""
    if not line.is_expected:
        error_text = _try(runner, line.act, result.scene.grain) if line.act else ""
        if error_text:
            result.mismatches.append(Mismatch(line, (error_text,)))
            result.stopped = True
        watch(runner, line, error_text)
        return []
    result.checked += 1
    found = compare(runner, line)
    if found is None:
        return []
    is_stale_quote = bool(line.sign == "|" and line.text and found)
    if is_stale_quote:
        current = quotes.closest(line.text, found)
        result.stale_quotes.append(quotes.StaleQuote(line.number, line.text, current))
    if result.scene.strict or not is_stale_quote:
        result.mismatches.append(Mismatch(line, tuple(found) or ("nothing",)))
    return [f"{line.sign} {text}" for text in _rewritten(line, found)]


def _judge_the_end(runner: SceneRunner, result: Result) -> None:
    """Report invariant violations as mismatches, unless the scene expects one."""
    if result.scene.is_about_a_violation:
        return
    end = Line(len(result.scene.source) + 1, "!", "safe")
    for violation in runner.judge.violations:
        found = f"violated: {violation.title}. {violation}."
        result.mismatches.append(Mismatch(end, (found,)))


# --- comparing ------------------------------------------------------------------------------------


def compare(runner: SceneRunner, line: Line) -> Sequence[str] | None:
    """Return None if the expected line matches, otherwise the actual results."""
    match line.sign:
        case ">":
            return absent(line.text, _states_of(runner.world, line.text))
        case "|":
            return absent(line.text, runner.sentences_told)
        case "=":
            return absent(line.text, _client_of(runner.world, line.text))
        case "?":
            holds = conditions.parse(line.text, runner.world.member_ids).holds(runner.world)
            return None if holds else ["the condition is false", *state_lines(runner.world)]
        case _:
            return wrong_verdict(line.text, verdicts(runner.judge))


def absent(expected: str, found: Sequence[str]) -> Sequence[str] | None:
    """Return None if any text in `found` matches `expected`, otherwise `found`."""
    parts = re.split(r"…|\.\.\.", expected)
    pattern = ".*".join(re.escape(part) for part in parts)
    texts = chain(found, map(old_wording, found))
    return None if expected and any(re.fullmatch(pattern, text) for text in texts) else found


def _states_of(world: World, expected: str) -> Sequence[str]:
    """The state line of the member that `expected` names, or of all members if it is empty."""
    name = expected.split(" ")[0]
    return [line for line in state_lines(world) if not name or line.startswith(f"{name} ")]


def _client_of(world: World, expected: str) -> Sequence[str]:
    name = expected.split(" ")[0]
    record = world.clients.get(int(name[1:]))
    return [client_line(record)] if record is not None else []


def verdicts(judge: Judge) -> list[str]:
    """The verdict on a run: `safe`, or the name of each violated invariant."""
    return [f"violated: {one.name}" for one in judge.violations] or ["safe"]


def wrong_verdict(expected: str, found: Sequence[str]) -> Sequence[str] | None:
    """Like `absent`, for a `!` line, which may give an invariant's name or its title."""
    titled = [re.sub("(?<=violated: ).*", lambda name: title_of(name[0]), one) for one in found]
    return None if absent(expected, [*titled, *found]) is None else titled


# --- rewriting ------------------------------------------------------------------------------------


def _rewritten(line: Line, found: Sequence[str]) -> Iterable[str]:
    """The corrected lines. A line that cannot be derived from the run is left unchanged."""
    if line.sign == "?" or not found:
        return [line.text]
    if line.sign == "|" and line.text:
        return [quotes.closest(line.text, found)]
    return found if not line.text or line.sign == ">" else found[:1]


def with_broken_rule(scene: Scene, rule: str) -> Scene:
    """Return the scene with a safety rule disabled on all members."""
    broken = tuple(sorted({*scene.setup.broken_rules, rule}))
    return replace(scene, setup=replace(scene.setup, broken_rules=broken))
